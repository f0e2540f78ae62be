// Restricted: what hardened pods do without.
#include "actors/api/pod_security/parts.hpp"

#include <algorithm>
#include <array>

namespace troupe::pod_security {
namespace {

found escalation_1_8(const json&, const json& spec) {
  auto names = containers_where(spec, [](const json& c) {
    return member(context_of(c), "allowPrivilegeEscalation") != json(false);
  });
  if (names.empty())
    return {};
  return violation{"allowPrivilegeEscalation != false",
                   containers(names) + " must set securityContext.allowPrivilegeEscalation=false"};
}

found escalation_1_25(const json& metadata, const json& spec) {
  return on_windows(spec) ? found{} : escalation_1_8(metadata, spec);
}

found drop_capabilities(const json&, const json& spec) {
  text_set added;
  auto bad = containers_where(spec, [&](const json& c) {
    auto more = false;
    for (const auto& name : member(member(context_of(c), "capabilities"), "add"))
      if (name != "NET_BIND_SERVICE") {
        added.insert(name.get<std::string>());
        more = true;
      }
    return more;
  });
  auto keeping = containers_where(spec, [](const json& c) {
    const auto& drop = member(member(context_of(c), "capabilities"), "drop");
    return std::find(drop.begin(), drop.end(), json("ALL")) == drop.end();
  });
  texts what;
  if (!keeping.empty())
    what.push_back(containers(keeping) + " must set securityContext.capabilities.drop=[\"ALL\"]");
  if (!bad.empty())
    what.push_back(containers(bad) + " must not include " + quoted(added)
                   + " in securityContext.capabilities.add");
  if (what.empty())
    return {};
  return violation{"unrestricted capabilities", joined(what, "; ")};
}

found drop_capabilities_1_25(const json& metadata, const json& spec) {
  return on_windows(spec) ? found{} : drop_capabilities(metadata, spec);
}

found volume_types(const json&, const json& spec) {
  constexpr std::array<std::string_view, 8> allowed{
    "configMap", "csi",       "downwardAPI", "emptyDir",
    "ephemeral", "projected", "secret",      "persistentVolumeClaim"};
  texts names;
  text_set types;
  for (const auto& v : member(spec, "volumes")) {
    std::string type;
    auto fine = false;
    for (const auto& [key, value] : v.items()) {
      if (key == "name")
        continue;
      type = key;
      fine = fine || std::find(allowed.begin(), allowed.end(), key) != allowed.end();
    }
    if (fine || type.empty())
      continue;
    names.push_back(text_of(v, "name"));
    types.insert(type);
  }
  if (names.empty())
    return {};
  return violation{"restricted volume types",
                   (names.size() == 1 ? "volume " : "volumes ") + quoted(names)
                     + (names.size() == 1 ? " uses " : " use ")
                     + (types.size() == 1 ? "restricted volume type " : "restricted volume types ")
                     + quoted(types)};
}

/// What containers say themselves, and those that say nothing while the pod does not say it either.
struct said {
  bool pod_bad = false;
  texts bad;
  texts silent;
};

said who_runs_as_root(const json& spec) {
  said out;
  const auto& of_pod = member(context_of(spec), "runAsNonRoot");
  out.pod_bad = of_pod == json(false);
  each_container(spec, [&](const json& c) {
    const auto& own = member(context_of(c), "runAsNonRoot");
    if (own == json(false))
      out.bad.push_back(text_of(c, "name"));
    else if (!own.is_boolean() && of_pod != json(true))
      out.silent.push_back(text_of(c, "name"));
  });
  return out;
}

found non_root(const json&, const json& spec) {
  auto who = who_runs_as_root(spec);
  constexpr auto reason = "runAsNonRoot != true";
  if (who.pod_bad || !who.bad.empty())
    return violation{reason, setters(who.pod_bad, who.bad)
                               + " must not set securityContext.runAsNonRoot=false"};
  if (who.silent.empty())
    return {};
  return violation{reason, "pod or " + containers(who.silent)
                             + " must set securityContext.runAsNonRoot=true"};
}

found not_user_zero(const json&, const json& spec) {
  auto zero = [](const json& of) { return rules::number_of(context_of(of), "runAsUser") == 0; };
  auto pod = zero(spec);
  auto names = containers_where(spec, zero);
  if (!pod && names.empty())
    return {};
  return violation{"runAsUser=0", setters(pod, names) + " must not set runAsUser=0"};
}

found restricted_seccomp(const json&, const json& spec) {
  text_set values;
  auto set = [](const json& of) -> const json& { return member(context_of(of), "seccompProfile"); };
  auto bad = [&](const json& of) {
    auto type = text_of(set(of), "type");
    if (!set(of).is_object() || type == "RuntimeDefault" || type == "Localhost")
      return false;
    values.insert(type);
    return true;
  };
  auto pod = bad(spec);
  auto names = containers_where(spec, bad);
  if (pod || !names.empty())
    return violation{"seccompProfile", setters(pod, names)
                                         + " must not set securityContext.seccompProfile.type to "
                                         + quoted(values)};
  if (set(spec).is_object())
    return {};
  auto silent = containers_where(spec, [&](const json& c) { return !set(c).is_object(); });
  if (silent.empty())
    return {};
  return violation{"seccompProfile",
                   "pod or " + containers(silent)
                     + " must set securityContext.seccompProfile.type to \"RuntimeDefault\" or "
                       "\"Localhost\""};
}

found seccomp_1_25(const json& metadata, const json& spec) {
  return on_windows(spec) ? found{} : restricted_seccomp(metadata, spec);
}

} // namespace

std::vector<check> restricted_checks() {
  return {{"allowPrivilegeEscalation", escalation_1_8, 8, 24},
          {"allowPrivilegeEscalation", escalation_1_25, 25},
          {"capabilities_restricted", drop_capabilities, 22, 24, "capabilities_baseline"},
          {"capabilities_restricted", drop_capabilities_1_25, 25, latest, "capabilities_baseline"},
          {"restrictedVolumes", volume_types, 0, latest, "hostPathVolumes"},
          {"runAsNonRoot", non_root},
          {"runAsUser", not_user_zero, 23},
          {"seccompProfile_restricted", restricted_seccomp, 19, 24, "seccompProfile_baseline"},
          {"seccompProfile_restricted", seccomp_1_25, 25, latest, "seccompProfile_baseline"}};
}

} // namespace troupe::pod_security
