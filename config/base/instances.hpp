// Templates that nearly every source uses: g++ compiles them once, in instances.cpp, instead of in
// each. The precompiled headers include this; no source needs to (docs/adr/0013).
#pragma once

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

#if !defined(__clang__)

#if !defined(TROUPE_INSTANCE)
#define TROUPE_INSTANCE extern template
#endif

TROUPE_INSTANCE class std::basic_string<char>;
TROUPE_INSTANCE class std::vector<std::string>;
TROUPE_INSTANCE class std::vector<nlohmann::json>;

TROUPE_INSTANCE class nlohmann::basic_json<>;
TROUPE_INSTANCE class nlohmann::detail::serializer<nlohmann::json>;
TROUPE_INSTANCE class nlohmann::detail::parser<
  nlohmann::json, nlohmann::detail::iterator_input_adapter<const char*>>;
TROUPE_INSTANCE class nlohmann::detail::parser<
  nlohmann::json, nlohmann::detail::iterator_input_adapter<std::string::const_iterator>>;
TROUPE_INSTANCE class nlohmann::detail::lexer<
  nlohmann::json, nlohmann::detail::iterator_input_adapter<const char*>>;
TROUPE_INSTANCE class nlohmann::detail::lexer<
  nlohmann::json, nlohmann::detail::iterator_input_adapter<std::string::const_iterator>>;

#endif
