#include "runtime/host/memory.hpp"

#include <algorithm>
#include <cstddef>

#if TROUPE_TCMALLOC
#include <gperftools/malloc_extension.h>
#else
#include <malloc.h>
#endif

namespace troupe::runtime {

void bound_thread_caches() {
#if TROUPE_TCMALLOC
  constexpr std::size_t step = 4U << 20U;
  constexpr auto bound = "tcmalloc.max_total_thread_cache_bytes";
  auto* allocator = MallocExtension::instance();
  auto read = [allocator](const char* name) {
    std::size_t bytes = 0;
    allocator->GetNumericProperty(name, &bytes);
    return bytes;
  };
  auto heap = read("generic.heap_size");
  heap -= std::min(heap, read("tcmalloc.pageheap_unmapped_bytes"));
  if (auto wanted = std::clamp(heap / 8 / step * step, step, 8 * step); wanted != read(bound))
    allocator->SetNumericProperty(bound, wanted);
#endif
}

std::size_t spare_memory() {
  std::size_t bytes = 0;
#if TROUPE_TCMALLOC
  MallocExtension::instance()->GetNumericProperty("tcmalloc.pageheap_free_bytes", &bytes);
#endif
  return bytes;
}

void give_back_memory() {
#if TROUPE_TCMALLOC
  MallocExtension::instance()->ReleaseFreeMemory();
#else
  malloc_trim(0);
#endif
}

} // namespace troupe::runtime
