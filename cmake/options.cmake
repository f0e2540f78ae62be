# Language, warnings, linker and compiler cache: the same for every target.
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)

add_compile_options(-Wall -Wextra -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual)
if(TROUPE_WERROR)
  add_compile_options(-Werror)
endif()
if(TROUPE_UNITY)
  add_compile_options(-Wno-shadow) # names of other files in the group; `dev` warns of real ones
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>) # takes sources for headers
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # g++ 12 at -O2 reports these falsely on std::vector, std::string and std::variant; `dev` warns of real ones.
  add_compile_options(-Wno-stringop-overflow -Wno-restrict -Wno-array-bounds
                      -Wno-maybe-uninitialized -Wno-dangling-pointer
                      -Wno-missing-field-initializers -fpch-preprocess)
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
    # g++ 14 also these: of every reference that a function returns when given a temporary, and of std::vector.
    add_compile_options(-Wno-dangling-reference -Wno-free-nonheap-object)
  endif()
  # g++ spends a tenth of its time collecting garbage that the machine has room for. It now waits
  # until it holds an eighth of a core's share of the memory.
  cmake_host_system_information(RESULT machine QUERY TOTAL_PHYSICAL_MEMORY NUMBER_OF_LOGICAL_CORES)
  list(JOIN machine " / " mib_for_each_core)
  math(EXPR heap_kib "${mib_for_each_core} / 1024 * 1024 * 128")
  if(heap_kib GREATER 131072) # its default
    add_compile_options(--param=ggc-min-heapsize=${heap_kib})
  endif()
else()
  add_compile_options(-Wconversion -Wno-sign-conversion -Wno-missing-field-initializers
                      "SHELL:-Xclang -fno-pch-timestamp")
endif()
# From g++ 13 on, -O2 implies these on x86, and a header precompiled with them is refused without them.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13
   AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  set(troupe_as_precompiled $<$<CONFIG:Release>:-munroll-only-small-loops> $<$<CONFIG:Release>:-mvzeroupper>)
endif()
if(CMAKE_BUILD_TYPE STREQUAL Release)
  # Debian's hardening (dpkg-buildflags); its compilers make position-independent programs by themselves.
  add_compile_options(-fstack-protector-strong -fstack-clash-protection -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  add_link_options(LINKER:-z,relro,-z,now)
endif()
find_program(TROUPE_MOLD mold)
if(TROUPE_MOLD)
  add_link_options(-fuse-ld=mold)
endif()
find_program(TROUPE_CCACHE ccache)
if(TROUPE_CCACHE)
  # The user's own cache (~/.cache/ccache). With paths relative to the checkout, every checkout finds in it
  # what another has compiled; clang writes absolute paths into precompiled headers, so only for g++.
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_DEPEND=1 CCACHE_INODECACHE=1
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR=${PROJECT_SOURCE_DIR})
  endif()
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${TROUPE_CCACHE})
  set(CMAKE_C_COMPILER_LAUNCHER ${TROUPE_CCACHE})
endif()
if(TROUPE_SANITIZE)
  add_compile_options(-fsanitize=${TROUPE_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=${TROUPE_SANITIZE})
endif()
