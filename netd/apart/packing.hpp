// Orders to a server as bytes. Both ends are the same program, so the form may change at will.
#pragma once

#include "config/base/invariant.hpp"

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace troupe::apart {

/// Writes or reads, so that each type names its members once. `Own` derives from it, and adds a
/// function `one` for each of its types.
template <class Own> struct packing {
  bool reads = false;
  std::string out{};
  std::string_view in{};

  template <class... T> void operator()(T&... all) { (static_cast<Own*>(this)->one(all), ...); }

  void bytes(void* at, std::size_t size) {
    if (!reads) {
      out.append(static_cast<const char*>(at), size);
      return;
    }
    invariant(size <= in.size(), "an order to a server is whole");
    std::memcpy(at, in.data(), size);
    in.remove_prefix(size);
  }
  template <class T> void length_of(T& many) {
    auto size = many.size();
    one(size);
    many.resize(size);
  }

  template <class T>
  requires std::is_arithmetic_v<T> || std::is_enum_v<T>
  void one(T& x) { bytes(&x, sizeof x); }
  void one(std::string& x) {
    length_of(x);
    bytes(x.data(), x.size());
  }
  template <class T> void one(std::vector<T>& x) {
    length_of(x);
    for (auto& element : x)
      (*this)(element);
  }
  template <class T> void one(std::optional<T>& x) {
    bool is_there = x.has_value();
    one(is_there);
    if (is_there)
      (*this)(x ? *x : x.emplace());
  }
};

/// With its length in front, as `next_order` expects it.
inline std::string framed(std::string bytes) {
  const std::uint64_t length = bytes.size();
  return std::move(bytes.insert(0, reinterpret_cast<const char*>(&length), sizeof length));
}

} // namespace troupe::apart
