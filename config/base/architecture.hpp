// The processor family that this program was built for, by the name that Go and Kubernetes use.
#pragma once

#include <string_view>

namespace troupe {

inline constexpr std::string_view architecture =
#if defined(__x86_64__)
  "amd64";
#elif defined(__aarch64__)
  "arm64";
#elif defined(__powerpc64__) && defined(__LITTLE_ENDIAN__)
  "ppc64le";
#elif defined(__s390x__)
  "s390x";
#elif defined(__riscv) && __riscv_xlen == 64
  "riscv64";
#elif defined(__loongarch64)
  "loong64";
#elif defined(__arm__)
  "arm";
#elif defined(__i386__)
  "386";
#else
#error "add this processor family, by its GOARCH"
#endif

} // namespace troupe
