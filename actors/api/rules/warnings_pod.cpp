// What is odd in a pod, alone or as a template.
#include "actors/api/rules/warnings.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace troupe::rules {
namespace {

struct said_of {
  const char* name;
  const char* text;
};

constexpr std::array<said_of, 9> old_volumes{{
  {"photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+"},
  {"gitRepo", "deprecated in v1.11, and disabled by default in v1.33+"},
  {"scaleIO", "deprecated in v1.16, non-functional in v1.22+"},
  {"flocker", "deprecated in v1.22, non-functional in v1.25+"},
  {"storageos", "deprecated in v1.22, non-functional in v1.25+"},
  {"quobyte", "deprecated in v1.22, non-functional in v1.25+"},
  {"glusterfs", "deprecated in v1.25, non-functional in v1.26+"},
  {"cephfs", "deprecated in v1.28, non-functional in v1.31+"},
  {"rbd", "deprecated in v1.28, non-functional in v1.31+"},
}};

constexpr std::array<said_of, 3> old_annotations{{
  {"scheduler.alpha.kubernetes.io/critical-pod",
   R"(non-functional in v1.16+; use the "priorityClassName" field instead)"},
  {"security.alpha.kubernetes.io/sysctls",
   R"(non-functional in v1.11+; use the "sysctls" field instead)"},
  {"security.alpha.kubernetes.io/unsafe-sysctls",
   R"(non-functional in v1.11+; use the "sysctls" field instead)"},
}};

constexpr std::size_t most_compared = 256; // files of a volume, ports of one number: each with each
constexpr auto no_selector = "a null labelSelector results in matching no pod";

void note_placing(const json& spec, const field_path& at, notes& out) {
  const auto& wanted = member(spec, "nodeSelector");
  if (wanted.is_object())
    for (const auto& [key, value] : wanted.items())
      if (const char* said = old_node_label(key))
        out.at((at / "nodeSelector").key(key), said);
  const auto& affinity = member(spec, "affinity");
  if (affinity.empty() && !spec.contains("topologySpreadConstraints"))
    return;
  constexpr auto required = "requiredDuringSchedulingIgnoredDuringExecution";
  constexpr auto preferred = "preferredDuringSchedulingIgnoredDuringExecution";
  const auto& node = member(affinity, "nodeAffinity");
  auto node_at = at / "affinity" / "nodeAffinity";
  const auto& terms = member(member(node, required), "nodeSelectorTerms");
  for (std::size_t i = 0; i < terms.size(); ++i)
    note_expressions(member(terms[i], "matchExpressions"),
                     (node_at / required / "nodeSelectorTerms")[i] / "matchExpressions", out);
  const auto& wishes = member(node, preferred);
  for (std::size_t i = 0; i < wishes.size(); ++i)
    note_expressions(member(member(wishes[i], "preference"), "matchExpressions"),
                     (node_at / preferred)[i] / "preference" / "matchExpressions", out);
  const auto& spread = member(spec, "topologySpreadConstraints");
  for (std::size_t i = 0; i < spread.size(); ++i) {
    auto here = (at / "topologySpreadConstraints")[i];
    if (auto key = text_of(spread[i], "topologyKey"); const char* said = old_node_label(key))
      out.at(here / "topologyKey", key + " is " + said);
    if (!spread[i].contains("labelSelector"))
      out.at(here / "labelSelector", no_selector);
  }
  for (const char* kind : {"podAffinity", "podAntiAffinity"}) {
    auto here = at / "affinity" / kind;
    const auto& must = member(member(affinity, kind), required);
    for (std::size_t i = 0; i < must.size(); ++i)
      if (!must[i].contains("labelSelector"))
        out.at((here / required)[i] / "labelSelector", no_selector);
    const auto& may = member(member(affinity, kind), preferred);
    for (std::size_t i = 0; i < may.size(); ++i)
      if (!member(may[i], "podAffinityTerm").contains("labelSelector"))
        out.at((here / preferred)[i] / "podAffinityTerm" / "labelSelector", no_selector);
  }
}

/// Entries that say what one before them said.
void note_doubles(const json& list, const char* key, const char* word, const field_path& at,
                  notes& out) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < list.size(); ++i)
    if (auto text = text_of(list[i], key); !seen.insert(text).second)
      out.at(at[i] / key, std::string{word} + " " + in_quotes(text));
}

// -- files of volumes

/// A file within a volume and where it comes from.
struct file {
  std::string path;
  std::string from;
  std::string text() const { return in_quotes(path) + (from.empty() ? "" : " (" + from + ")"); }
};

bool overlap(const std::string& a, const std::string& b) {
  const auto& longer = a.size() < b.size() ? b : a;
  const auto& start = a.size() < b.size() ? a : b;
  return !start.empty() && longer.starts_with(start) && (a == b || longer[start.size()] == '/');
}

/// Files that would lie on or in each other.
void note_overlaps(const std::vector<file>& files, const std::string& volume, notes& out) {
  for (std::size_t i = 0; i < std::min(files.size(), most_compared) && !out.full(); ++i)
    for (std::size_t before = 0; before < i; ++before)
      if (overlap(files[i].path, files[before].path))
        out.add(volume + ": overlapping paths: " + files[i].text() + " with "
                + files[before].text());
}

void add_files(const json& source, const std::string& from, std::vector<file>& to) {
  for (const auto& item : member(source, "items")) {
    auto path = text_of(item, "path");
    path.erase(path.find_last_not_of('/') + 1);
    to.push_back({std::move(path), from});
  }
}

void note_projected(const json& volume, notes& out) {
  auto name = "volume " + in_quotes(text_of(volume, "name")) + " (Projected)";
  std::vector<file> files;
  for (const auto& source : member(volume["projected"], "sources")) {
    if (source.empty())
      out.add(name + " has no sources provided");
    for (auto [key, kind] : {std::pair{"configMap", "ConfigMap"}, {"secret", "Secret"}})
      if (source.contains(key))
        add_files(source[key], kind + std::string{" "} + in_quotes(text_of(source[key], "name")),
                  files);
    if (source.contains("downwardAPI"))
      add_files(source["downwardAPI"], "DownwardAPI", files);
    if (source.contains("serviceAccountToken"))
      files.push_back({text_of(source["serviceAccountToken"], "path"), "ServiceAccountToken"});
  }
  note_overlaps(files, name, out);
}

/// Whether anything about a volume's files may be odd. Every pod has a token's volume: no text is
/// made for it.
bool has_odd_files(const json& volume) {
  std::vector<file> files;
  auto add = [&](const json& source) {
    for (const auto& kind : source) {
      add_files(kind, {}, files);
      if (kind.contains("path"))
        files.push_back({text_of(kind, "path"), {}});
    }
    return !source.empty();
  };
  notes found;
  auto filled =
    add(volume) && std::ranges::all_of(member(member(volume, "projected"), "sources"), add);
  note_overlaps(files, {}, found);
  return !filled || !found.take().empty();
}

void note_volumes(const json& volumes, const field_path& at, notes& out) {
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const auto& volume = volumes[i];
    note_old_sources(volume, at[i], out);
    if (const auto& claim = member(member(volume, "ephemeral"), "volumeClaimTemplate");
        claim.is_object())
      note_claim_spec(member(claim, "spec"), at[i] / "ephemeral" / "volumeClaimTemplate" / "spec",
                      out);
    if (!has_odd_files(volume))
      continue;
    auto name = "volume " + in_quotes(text_of(volume, "name"));
    auto whole = [&](const char* kind, const std::string& shown) {
      std::vector<file> files;
      add_files(member(volume, kind), {}, files);
      note_overlaps(files, name + " (" + shown + ")", out);
    };
    whole("configMap", "ConfigMap " + in_quotes(text_of(member(volume, "configMap"), "name")));
    whole("secret", "Secret " + in_quotes(text_of(member(volume, "secret"), "secretName")));
    whole("downwardAPI", "DownwardAPI");
    if (volume.contains("projected"))
      note_projected(volume, out);
  }
}

// -- containers

/// A variable that stands twice is fine when the second is made of the first.
void note_variables(const json& list, const field_path& at, notes& out) {
  std::set<std::string> seen;
  for (std::size_t i = 0; i < list.size(); ++i) {
    auto name = text_of(list[i], "name");
    if (seen.insert(name).second)
      continue;
    auto value = text_of(list[i], "value");
    auto first = "$(" + name + ")";
    if (list[i].contains("valueFrom") || value == first || value.find(first) == value.npos)
      out.at(at[i], "hides previous definition of " + in_quotes(name)
                      + ", which may be dropped when using apply");
  }
}

class ports {
public:
  explicit ports(notes& out) : out_(out) {}

  void look(const json& list, const field_path& at) {
    for (std::size_t i = 0; i < list.size(); ++i) {
      const auto& port = list[i];
      auto key = std::to_string(number_of(port, "containerPort").value_or(0)) + "/"
                 + text_of(port, "protocol");
      one now{at[i], text_of(port, "hostIP"), number_of(port, "hostPort").value_or(0)};
      if (!now.address.empty() && now.host == 0)
        out_.at(now.at, "hostIP set without hostPort: " + port.dump());
      for (const auto& other : numbers_[key])
        compare(now, other);
      if (numbers_[key].size() < most_compared && !out_.full())
        numbers_[key].push_back(std::move(now));
    }
  }

  void look_at_names(const json& list, const field_path& at) {
    for (std::size_t i = 0; i < list.size(); ++i) {
      auto name = text_of(list[i], "name");
      if (name.empty())
        continue;
      auto [first, fresh] = names_.emplace(name, at[i].text());
      if (!fresh)
        out_.at(at[i], "duplicate port name " + in_quotes(name) + " with " + first->second
                         + ", services and probes that select ports by name will use "
                         + first->second);
    }
  }

private:
  struct one {
    field_path at;
    std::string address; // of the host
    std::int64_t host;
  };

  void compare(const one& now, const one& other) {
    auto say = [&](const char* what) {
      out_.at(now.at, std::string{what} + " port definition with " + other.at.text());
    };
    if (now.address == other.address && now.host == other.host)
      say("duplicate");
    else if (now.host == 0 || other.host == 0)
      say("overlapping");
    else if (now.host == other.host && now.address.empty() != other.address.empty())
      say("dangerously ambiguous");
  }

  notes& out_;
  std::map<std::string, std::vector<one>> numbers_;
  std::map<std::string, std::string> names_;
};

void note_profiles(const json& container, const json& pod, const json& annotations,
                   const field_path& annotated, notes& out) {
  if (annotations.empty())
    return;
  const auto& own = member(container, "securityContext");
  auto name = text_of(container, "name");
  auto seccomp = "container.seccomp.security.alpha.kubernetes.io/" + name;
  if (!own.contains("seccompProfile") && annotations.contains(seccomp))
    out.at(annotated.key(seccomp),
           R"(non-functional in v1.27+; use the "seccompProfile" field instead)");
  auto armor = "container.apparmor.security.beta.kubernetes.io/" + name;
  if (!own.contains("appArmorProfile") && !pod.contains("appArmorProfile")
      && annotations.contains(armor))
    out.at(annotated.key(armor),
           R"(deprecated since v1.30; use the "appArmorProfile" field instead)");
}

void note_containers(const json& spec, const json& annotations, const field_path& at,
                     const field_path& annotated, notes& out) {
  constexpr std::array<const char*, 3> lists{"initContainers", "containers", "ephemeralContainers"};
  auto each = [&](auto look) {
    for (const char* list : lists) {
      const auto& containers = member(spec, list);
      for (std::size_t i = 0; i < containers.size(); ++i)
        look(containers[i], (at / list)[i]);
    }
  };
  std::size_t port_count = 0;
  each([&](const json& c, const field_path& here) {
    port_count += member(c, "ports").size();
    note_profiles(c, member(spec, "securityContext"), annotations, annotated, out);
    for (const char* side : {"limits", "requests"})
      note_fractions(member(member(c, "resources"), side), {"memory", "ephemeral-storage"},
                     here / "resources" / side, out);
    note_variables(member(c, "env"), here / "env", out);
  });
  if (port_count == 0)
    return;
  ports all{out};
  each(
    [&](const json& c, const field_path& here) { all.look(member(c, "ports"), here / "ports"); });
  each([&](const json& c, const field_path& here) {
    all.look_at_names(member(c, "ports"), here / "ports");
  });
}

} // namespace

void note_old_sources(const json& volume, const field_path& at, notes& out) {
  for (const auto& old : old_volumes)
    if (volume.contains(old.name))
      out.at(at / old.name, old.text);
}

void note_pod(const json& pod, const field_path& at, notes& out) {
  const auto& spec = member(pod, "spec");
  const auto& annotations = member(member(pod, "metadata"), "annotations");
  auto here = at / "spec";
  auto annotated = at / "metadata" / "annotations";
  note_placing(spec, here, out);
  for (const auto& old : old_annotations)
    if (annotations.contains(old.name))
      out.at(annotated.key(old.name), old.text);
  note_volumes(member(spec, "volumes"), here / "volumes", out);
  note_doubles(member(spec, "hostAliases"), "ip", "duplicate ip", here / "hostAliases", out);
  const auto& secrets = member(spec, "imagePullSecrets");
  note_doubles(secrets, "name", "duplicate name", here / "imagePullSecrets", out);
  for (std::size_t i = 0; i < secrets.size(); ++i)
    if (text_of(secrets[i], "name").empty())
      out.at((here / "imagePullSecrets")[i] / "name", R"(invalid empty name "")");
  note_fractions(member(spec, "overhead"), {"memory", "ephemeral-storage"}, here / "overhead", out);
  constexpr auto seccomp = "seccomp.security.alpha.kubernetes.io/pod";
  if (!member(spec, "securityContext").contains("seccompProfile") && annotations.contains(seccomp))
    out.at(annotated.key(seccomp),
           R"(non-functional in v1.27+; use the "seccompProfile" field instead)");
  note_containers(spec, annotations, here, annotated, out);
  if (number_of(spec, "terminationGracePeriodSeconds").value_or(0) < 0)
    out.at(here / "terminationGracePeriodSeconds",
           "must be >= 0; negative values are invalid and will be treated as 1");
  const auto& servers = member(member(spec, "dnsConfig"), "nameservers");
  for (std::size_t i = 0; i < servers.size(); ++i)
    note_address(servers[i], (here / "dnsConfig" / "nameservers")[i], out);
  const auto& aliases = member(spec, "hostAliases");
  for (std::size_t i = 0; i < aliases.size(); ++i)
    note_address(member(aliases[i], "ip"), (here / "hostAliases")[i] / "ip", out);
}

} // namespace troupe::rules
