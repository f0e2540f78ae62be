#include "config/kubeconfig/webhook.hpp"

#include "config/base/encoding.hpp"
#include "config/codec/strict.hpp"
#include "config/pki/files.hpp"

#include <nlohmann/json.hpp>

#include <initializer_list>

namespace troupe::kubeconfig {
namespace {

constexpr std::string_view webhook_form = R"(
apiVersion: text
kind: text
current-context: text
preferences: any
extensions: any
contexts:
- name: text
  context: {cluster: text, user: text, namespace: text, extensions: any}
clusters:
- name: text
  cluster: {server: text, tls-server-name: text, insecure-skip-tls-verify: boolean,
    certificate-authority: text, certificate-authority-data: text, proxy-url: text,
    disable-compression: boolean, extensions: any}
users:
- name: text
  user: {client-certificate: text, client-certificate-data: text, client-key: text,
    client-key-data: text, token: text, tokenFile: text, username: text, password: text, as: text,
    as-uid: text, as-groups: any, as-user-extra: any, auth-provider: any, exec: any,
    extensions: any}
)";

/// Notes those of `fields` that the cluster or user (`kind`) of this name has.
void note_ignored(const nlohmann::json& tree, const std::string& kind, const std::string& name,
                  std::initializer_list<const char*> fields, std::vector<std::string>& into) {
  for (const auto& entry : tree.value(kind + "s", nlohmann::json{}))
    for (const char* field : fields)
      if (entry.value("name", nlohmann::json{}) == name
          && entry.value(kind, nlohmann::json{}).contains(field))
        into.emplace_back(field);
}

} // namespace

result<webhook> load_webhook(const std::filesystem::path& file) {
  OR_RETURN(auto bytes, pki::read_file(file));
  return read_text(file.string(), bytes, [&](const std::string& text) -> result<webhook> {
    OR_RETURN(auto tree, codec::read_strictly(text, webhook_form));
    webhook out;
    OR_RETURN(out.by, decode(tree.dump(), {}, file.parent_path()));
    note_ignored(tree, "cluster", out.by.cluster, {"proxy-url"}, out.ignored);
    note_ignored(tree, "user", out.by.user,
                 {"tokenFile", "username", "password", "as", "as-uid", "as-groups", "as-user-extra",
                  "auth-provider", "exec"},
                 out.ignored);
    return out;
  });
}

} // namespace troupe::kubeconfig
