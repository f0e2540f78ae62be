#include "actors/kubelet/pod/volumes.hpp"

#include "actors/kubelet/pod/huge_pages.hpp"
#include "actors/kubelet/pod/paths.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

failure unusable(const volume& v, const std::string& why) {
  return {.reason = reason::invalid,
          .message = "MountVolume.SetUp failed for volume \"" + v.name + "\" : " + why};
}

/// The user of all containers: whose a token may be, and nobody else's.
std::optional<std::int64_t> common_user(const pod& p) {
  std::optional<std::int64_t> out;
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list) {
      auto user = c.security.run_as_user ? c.security.run_as_user : p.security.run_as_user;
      if (!user || (out && *out != *user))
        return std::nullopt;
      out = user;
    }
  return out;
}

/// Gathers the files of one volume from its sources.
class gatherer {
public:
  gatherer(const pod& p, const volume& v, const references& known, const surroundings& around,
           const held_tokens& tokens, allowance& room)
      : pod_(p), volume_(v), known_(known), around_(around), tokens_(tokens), room_(room) {}

  result<std::vector<runtime::file_to_write>> run() {
    auto source = json::parse(volume_.json, nullptr, false);
    if (source.is_discarded())
      return unusable(volume_, "its source is not readable");
    mode_ = source.value("defaultMode", 0644U);
    if (volume_.source != "projected") {
      CHECK_RETURN(add(volume_.source, source));
    } else {
      for (const auto& part : source.value("sources", json::array()))
        for (const auto& [kind, one] : part.items())
          CHECK_RETURN(add(kind, one));
    }
    return std::move(files_);
  }

private:
  result<void> add(const std::string& kind, const json& source) {
    if (kind == "configMap" || kind == "secret")
      return add_keys(kind == "secret", source);
    if (kind == "downwardAPI")
      return add_fields(source);
    if (kind == "serviceAccountToken")
      return add_token(source);
    return unusable(volume_, "a projected " + kind + " is not supported by this kubelet");
  }

  /// The only way into `files_`.
  result<void> add_file(runtime::file_to_write file) {
    auto done = check_file_path(file.path);
    if (done)
      done = room_.take(file.path.size() + file.content.size(), "file " + file.path);
    if (!done)
      return unusable(volume_, done.error().message);
    files_.push_back(std::move(file));
    return {};
  }

  /// The value of a key, be it text or not; null: there is none.
  const std::string* value_at(reference of, const std::string& key) const {
    for (auto binary : {false, true}) {
      of.binary = binary;
      if (auto keys = known_.find(of); keys != known_.end())
        if (auto found = keys->second.find(key); found != keys->second.end())
          return &found->second;
    }
    return nullptr;
  }

  result<void> add_all_keys(reference of) {
    auto before = std::ssize(files_);
    for (auto binary : {false, true}) {
      of.binary = binary;
      if (auto keys = known_.find(of); keys != known_.end())
        for (const auto& [key, value] : keys->second)
          CHECK_RETURN(add_file({key, *value_at(of, key), mode_}));
    }
    std::ranges::sort(files_.begin() + before, files_.end(), {}, &runtime::file_to_write::path);
    return {};
  }

  result<void> add_keys(bool secret, const json& source) {
    reference ref{secret, source.value("name", std::string())};
    if (ref.name.empty())
      ref.name = source.value("secretName", std::string());
    auto optional = source.value("optional", false);
    if (!known_.contains(ref)) {
      if (optional)
        return {};
      return unusable(volume_, (secret ? "secret \"" : "configmap \"") + ref.name + "\" not found");
    }
    if (!source.contains("items"))
      return add_all_keys(ref);
    for (const auto& item : source["items"]) {
      auto key = item.value("key", std::string());
      const auto* found = value_at(ref, key);
      if (found == nullptr) {
        if (optional)
          continue;
        return unusable(volume_, (secret ? "references non-existent secret key: "
                                         : "references non-existent config key: ")
                                   + key);
      }
      CHECK_RETURN(add_file({item.value("path", key), *found, item.value("mode", mode_)}));
    }
    return {};
  }

  result<void> add_token(const json& source) {
    auto held = tokens_.find(read_wish(source.dump()));
    if (held == tokens_.end() || held->second.text.empty())
      return unusable(volume_,
                      "failed to fetch token: "
                        + (held == tokens_.end() ? "it was not asked for" : held->second.problem));
    auto user = common_user(pod_);
    return add_file({source.value("path", std::string("token")), held->second.text,
                     user || pod_.fs_group ? 0600 : mode_, user.value_or(0)});
  }

  result<void> add_fields(const json& source) {
    for (const auto& item : source.value("items", json::array())) {
      auto path = item.value("path", std::string());
      std::string text;
      if (item.contains("fieldRef")) {
        OR_RETURN(text,
                  field_of(pod_, item["fieldRef"].value("fieldPath", std::string()), around_));
      } else if (item.contains("resourceFieldRef")) {
        const auto& ref = item["resourceFieldRef"];
        from_resource what{ref.value("containerName", std::string()),
                           ref.value("resource", std::string()),
                           ref.value("divisor", std::string())};
        if (pod_.containers.empty())
          return unusable(volume_, "the pod has no container");
        OR_RETURN(text, resource_of(pod_, pod_.containers.front(), what, around_));
      }
      CHECK_RETURN(add_file({path, std::move(text), item.value("mode", mode_)}));
    }
    return {};
  }

  const pod& pod_;
  const volume& volume_;
  const references& known_;
  const surroundings& around_;
  const held_tokens& tokens_;
  allowance& room_;
  std::uint32_t mode_ = 0644;
  std::vector<runtime::file_to_write> files_;
};

bool shows_content(const volume& v) {
  return v.source == "configMap" || v.source == "secret" || v.source == "downwardAPI"
         || v.source == "projected";
}

} // namespace

some_contents available_contents(const pod& p, const node_facts& node, const references& known,
                                 const std::vector<std::string>& addresses,
                                 const held_tokens& tokens) {
  surroundings around{node.name, node.address, addresses, node.allocatable};
  some_contents out;
  auto room = allowance::of_volumes();
  constexpr std::size_t cost_of_volume = 16U << 10U; // bytes: a directory, and often a mount
  if (auto fits = room.take(p.volumes.size() * cost_of_volume,
                            std::to_string(p.volumes.size()) + " volumes, which count 16 KiB each");
      !fits)
    return {{}, fits.error()};
  constexpr int most_failures = 16; // each may have copied a file in vain
  int failures = 0;
  for (const auto& v : p.volumes) {
    if (!shows_content(v) || failures == most_failures)
      continue;
    auto files = gatherer(p, v, known, around, tokens, room).run();
    if (!files) {
      out.problem = out.problem.value_or(files.error());
      ++failures;
      continue;
    }
    if (p.fs_group)
      for (auto& f : *files)
        f.mode |= 0440U; // its group reads all
    out.contents.push_back({volume_directory(p, v, node), std::move(*files),
                            v.source != "configMap", p.fs_group.value_or(-1)});
  }
  return out;
}

result<std::vector<runtime::content_to_show>> contents_of(const pod& p, const node_facts& node,
                                                          const references& known,
                                                          const std::vector<std::string>& addresses,
                                                          const held_tokens& tokens) {
  auto made = available_contents(p, node, known, addresses, tokens);
  if (made.problem)
    return std::move(*made.problem);
  return std::move(made.contents);
}

std::vector<runtime::directory_to_make> directories_of(const pod& p, const node_facts& node) {
  auto own = pod_directory(p, node);
  auto logs = log_directory(p, node);
  std::vector<runtime::directory_to_make> out{{own, 0750}, {own + "/volumes", 0750}, {logs}};
  for (const auto* list : {&p.init, &p.containers})
    for (const auto& c : *list)
      out.push_back({logs + "/" + c.name});
  return out;
}

void leave_out(runtime::preparation& wanted, const runtime::preparation& made) {
  auto drop = [](auto& from, const auto& there) {
    std::map<std::string_view, decltype(there.data())> by_path;
    for (const auto& one : there)
      by_path[one.path] = &one;
    std::erase_if(from, [&](const auto& one) {
      auto found = by_path.find(one.path);
      return found != by_path.end() && *found->second == one;
    });
  };
  drop(wanted.directories, made.directories);
  drop(wanted.contents, made.contents);
  drop(wanted.files, made.files);
}

runtime::preparation put_off(runtime::preparation& wanted, const runtime::preparation& made) {
  runtime::preparation out{.groups = std::exchange(wanted.groups, {})};
  for (auto& file : std::exchange(wanted.files, {})) {
    file.fills = std::ranges::count(made.files, runtime::file_to_write{file.path}) != 0;
    (file.fills ? out : wanted).files.push_back(std::move(file));
  }
  return out;
}

std::string hosts_file(const pod& p, const node_facts& node) {
  return pod_directory(p, node) + "/etc-hosts";
}

result<runtime::preparation> preparation_of(const pod& p, const node_facts& node,
                                            const references& known,
                                            const std::vector<std::string>& addresses,
                                            const held_tokens& tokens) {
  runtime::preparation out{.directories = directories_of(p, node)};
  for (const auto& v : p.volumes) {
    auto path = volume_directory(p, v, node);
    if (v.source == "hostPath") {
      out.paths.push_back({path, v.host_path_type});
    } else if (v.source == "emptyDir") {
      out.directories.push_back(
        {path, 0777, v.medium == "Memory", v.size_limit, p.fs_group.value_or(-1), true});
      if (v.medium.starts_with("HugePages"))
        if (auto backed = back_with_pages(p, v, out.directories.back()); !backed)
          return unusable(v, backed.error().message);
    } else if (!shows_content(v) && v.source != "image") {
      return failure{.reason = reason::method_not_allowed,
                     .message = "volume \"" + v.name + "\" is of the kind " + v.source
                                + ", which this kubelet does not support yet"};
    }
  }
  OR_RETURN(out.contents, contents_of(p, node, known, addresses, tokens));
  if (has_own_hosts(p))
    out.files.push_back({.path = hosts_file(p, node),
                         .content = hosts_text(p, node, addresses),
                         .after = p.host_network ? "/etc/hosts" : ""});
  out.groups = limits_of(p, node);
  return out;
}

runtime::remains remains_of(const pod& p, const node_facts& node) {
  auto above = limits_of(p, node);
  std::erase_if(above, [](const auto& group) { return !group.sum_of_parts; });
  return {{log_directory(p, node), pod_directory(p, node)}, {cgroup_of(p, node)}, above};
}

} // namespace troupe::kubelet
