#include "config/codec/dom.hpp"

#include "config/base/effort.hpp"
#include "config/codec/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <tuple>

namespace troupe::codec {
namespace {

constexpr std::size_t kept_capacity = 32 * 1024;

/// What the last reader of this thread read with: to make one costs more than a short text does.
thread_local std::unique_ptr<simdjson::dom::parser> spare;

/// Where a text stops being JSON, and why: the fast reader cannot tell. Nothing where the other one
/// finds no fault.
std::optional<std::string> place_of_error(std::string_view text, std::size_t lines) {
  try {
    std::ignore = nlohmann::json::parse(text);
  } catch (const nlohmann::json::parse_error& wrong) {
    auto before = text.substr(0, wrong.byte == 0 ? 0 : wrong.byte - 1);
    auto line = lines + 1 + static_cast<std::size_t>(std::ranges::count(before, '\n'));
    auto column = before.size() - (before.rfind('\n') + 1) + 1; // npos + 1 is 0
    std::string_view why{wrong.what()};
    if (auto dash = why.find(" - "); dash != why.npos)
      why.remove_prefix(dash + 3);
    why = why.substr(0, why.find("; last read")); // which may be anything
    return "line " + std::to_string(line) + ", column " + std::to_string(column) + ": "
           + std::string{why};
  } catch (const nlohmann::json::exception&) { // a number beyond all bounds
    return std::nullopt;
  }
  return std::nullopt;
}

} // namespace

dom_reader::dom_reader()
    : parser_(spare ? std::move(spare) : std::make_unique<simdjson::dom::parser>()) {}

dom_reader::~dom_reader() {
  if (parser_->capacity() <= kept_capacity)
    spare = std::move(parser_);
}

result<simdjson::dom::element> dom_reader::read(std::string_view text) {
  if (text.size() > max_body_bytes)
    return failure{reason::too_large, "the body has " + std::to_string(text.size())
                                        + " bytes, more than the allowed "
                                        + std::to_string(max_body_bytes)};
  return parse(text, 0);
}

result<simdjson::dom::element> dom_reader::read_own(std::string_view text, std::size_t lines) {
  return parse(text, lines);
}

result<simdjson::dom::element> dom_reader::parse(std::string_view text, std::size_t lines) {
  effort::parsed(text.size());
  simdjson::dom::element root;
  auto error = parser_->allocate(std::max(text.size(), parser_->capacity()), max_depth);
  if (error == simdjson::SUCCESS)
    error = parser_->parse(text.data(), text.size(), true).get(root);
  if (error == simdjson::DEPTH_ERROR)
    return failure{reason::bad_request,
                   "the body is nested deeper than " + std::to_string(max_depth) + " levels"};
  if (error != simdjson::SUCCESS)
    return failure{reason::bad_request,
                   "the body is not valid JSON: "
                     + place_of_error(text, lines).value_or(simdjson::error_message(error))};
  return root;
}

} // namespace troupe::codec
