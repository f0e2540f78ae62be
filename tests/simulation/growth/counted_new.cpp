// Counts the bytes that this program allocates. That shows copies which no code reports.
#include "config/base/effort.hpp"

#include <cstdlib>
#include <new>

void* operator new(std::size_t bytes) {
  troupe::effort::spent.allocated += bytes;
  if (void* out = std::malloc(bytes == 0 ? 1 : bytes))
    return out;
  throw std::bad_alloc{};
}
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, std::size_t /*bytes*/) noexcept { std::free(memory); }
void* operator new[](std::size_t bytes) { return operator new(bytes); }
void operator delete[](void* memory) noexcept { std::free(memory); }
void operator delete[](void* memory, std::size_t /*bytes*/) noexcept { std::free(memory); }
