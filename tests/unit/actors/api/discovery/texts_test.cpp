#include "actors/api/discovery/texts.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace troupe;

TEST_CASE("texts: every type and field has a text, and every text a type or field") {
  namespace texts = discovery::texts;
  std::set<const char*> ends_of_used;
  auto use = [&](std::string_view text, const std::string& of) {
    CHECK_MESSAGE(text.ends_with('.'), of, " needs a sentence in actors/api/discovery/texts");
    CHECK_MESSAGE(text.size() <= 140, "the text of ", of, " is too long");
    ends_of_used.insert(text.data() + text.size());
  };
  for (const auto* type : schema::built_in()->definitions()) {
    const std::string name{type->name};
    use(texts::of_type(*type), name);
    for (const auto& field : type->fields)
      use(texts::of_field(*type, field.name), name + "." + std::string{field.name});
  }
  for (auto rest = texts::source(); !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(line.size() + 1);
    if (!line.empty() && !line.starts_with('#') && !line.starts_with('[') && !line.ends_with(':'))
      CHECK_MESSAGE(ends_of_used.contains(line.data() + line.size()),
                    "unused: ", std::string{line});
  }
}

TEST_CASE("texts: a type's own line wins over those that it shares") {
  auto text = [](const std::string& type, std::string_view field) {
    return discovery::texts::of_field(*schema::built_in()->definition("io.k8s.api." + type), field);
  };
  CHECK(text("core.v1.EphemeralContainer", "image") == text("core.v1.Container", "image"));
  CHECK(text("core.v1.EphemeralContainer", "ports") != text("core.v1.Container", "ports"));
  CHECK(text("core.v1.PodList", "metadata") != text("core.v1.Pod", "metadata"));
  CHECK(text("rbac.v1.Subject", "kind") != text("rbac.v1.Role", "kind"));
  CHECK(text("core.v1.Container", "metadata").empty());
}
