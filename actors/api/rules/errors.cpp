#include "actors/api/rules/errors.hpp"

#include "actors/api/rules/rules.hpp"
#include "config/base/shorten.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::rules {

using json = nlohmann::json;

namespace {

constexpr std::size_t most_causes_noted = 10'000;
constexpr std::size_t most_causes_told = 100;
constexpr std::size_t longest_cause = 4096; // bytes of its field, and of its message

/// `said`: how many causes there are. A long list may be named by an error of each of its items.
std::string shown(const json& value, std::size_t said) {
  if (said >= 10 && value.is_array() && value.size() > 10)
    return "[...]";
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

void note_cause(std::vector<cause>& all, const cause& one) {
  if (all.size() < most_causes_noted)
    all.push_back(
      {shortened(one.field, longest_cause), one.type, shortened(one.message, longest_cause)});
}

} // namespace

field_path field_path::operator/(std::string_view member) const {
  if (text_.empty())
    return field_path{member};
  field_path out;
  out.text_.resize(text_.size() + 1 + member.size(), '.');
  std::ranges::copy(member, std::ranges::copy(text_, out.text_.begin()).out + 1);
  return out;
}
field_path field_path::operator[](std::size_t index) const { return key(std::to_string(index)); }
field_path field_path::key(std::string_view name) const {
  field_path out;
  out.text_.reserve(text_.size() + name.size() + 2);
  out.text_.append(text_).append("[").append(name).append("]");
  return out;
}

void field_errors::required(const field_path& at, std::string_view detail) {
  note_cause(causes_, {at.text(), "FieldValueRequired",
                       "Required value" + (detail.empty() ? "" : ": " + std::string{detail})});
}
void field_errors::invalid(const field_path& at, const json& value, std::string_view detail) {
  note_cause(causes_, {at.text(), "FieldValueInvalid",
                       "Invalid value: " + shown(value, causes_.size())
                         + (detail.empty() ? "" : ": " + std::string{detail})});
}
void field_errors::not_supported(const field_path& at, const json& value,
                                 std::span<const std::string_view> supported) {
  std::string list;
  for (auto s : supported)
    list += (list.empty() ? "\"" : ", \"") + std::string{s} + "\"";
  note_cause(causes_, {at.text(), "FieldValueNotSupported",
                       "Unsupported value: " + shown(value, causes_.size())
                         + ": supported values: " + list});
}
void field_errors::duplicate(const field_path& at, const json& value) {
  note_cause(causes_, {at.text(), "FieldValueDuplicate",
                       "Duplicate value: " + shown(value, causes_.size())});
}
void field_errors::forbidden(const field_path& at, std::string_view detail) {
  note_cause(causes_, {at.text(), "FieldValueForbidden", "Forbidden: " + std::string{detail}});
}
void field_errors::too_long(const field_path& at, std::size_t most_bytes) {
  note_cause(causes_, {at.text(), "FieldValueTooLong",
                       "Too long: may not be more than " + std::to_string(most_bytes) + " bytes"});
}
void field_errors::too_many(const field_path& at, std::size_t actual, std::size_t most) {
  note_cause(causes_, {at.text(), "FieldValueTooMany",
                       "Too many: " + std::to_string(actual) + ": must have at most "
                         + std::to_string(most) + " items"});
}
void field_errors::not_found(const field_path& at, const json& value) {
  note_cause(causes_,
             {at.text(), "FieldValueNotFound", "Not found: " + shown(value, causes_.size())});
}
void field_errors::type_invalid(const field_path& at, const json& value, std::string_view detail) {
  note_cause(causes_,
             {at.text(), "FieldValueTypeInvalid",
              "Invalid value: " + shown(value, causes_.size()) + ": " + std::string{detail}});
}

failure invalid(const schema::resource& of, std::string_view name, const field_errors& errors) {
  std::string kind{of.kind};
  if (!of.group.empty())
    kind.append(".").append(of.group);
  const auto& all = errors.causes();
  auto told = std::span{all}.first(std::min(all.size(), most_causes_told));
  std::string list;
  for (const auto& c : told)
    list += (list.empty() ? "" : ", ") + c.field + ": " + c.message;
  if (told.size() < all.size())
    list += ", and at least " + std::to_string(all.size() - told.size()) + " more errors";
  if (errors.causes().size() > 1)
    list = "[" + list + "]";
  return {.reason = reason::invalid,
          .message = kind + " \"" + std::string{name} + "\" is invalid: " + list,
          .causes = {told.begin(), told.end()}};
}

} // namespace troupe::rules
