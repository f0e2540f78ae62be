#include "config/kubeconfig/user.hpp"

#include "config/base/encoding.hpp"
#include "config/codec/base64.hpp"
#include "config/pki/files.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fcntl.h>
#include <map>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <yaml-cpp/yaml.h>

namespace troupe::kubeconfig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_file = 64U << 20U;
constexpr std::size_t longest_credential = 1U << 20U;

failure unusable(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

/// Null when it is not there.
YAML::Node part(const YAML::Node& of, const char* key) {
  return of.IsMap() && of[key] ? of[key] : YAML::Node{};
}
std::string word(const YAML::Node& of, const char* key) { return part(of, key).Scalar(); }

/// A command without a slash is looked for on the PATH.
void anchor(YAML::Node in, const fs::path& base) {
  for (const auto* key : {"certificate-authority", "client-certificate", "client-key", "tokenFile"})
    if (const auto file = word(in, key); !file.empty())
      in[key] = (base / file).string();
  if (const auto command = word(part(in, "exec"), "command");
      command.find('/') != std::string::npos)
    in["exec"]["command"] = (base / command).string();
}

/// decode() takes the first entry of a name.
result<void> append(YAML::Node& to, const std::string& yaml, const fs::path& base) {
  try {
    const auto root = YAML::Load(yaml);
    if (!root.IsNull() && !root.IsMap())
      return unusable("the kubeconfig is no mapping");
    for (const std::string kind : {"cluster", "user", "context"})
      for (const auto& one : part(root, (kind + "s").c_str())) {
        anchor(part(one, kind.c_str()), base);
        to[kind + "s"].push_back(YAML::Node{one});
      }
    if (word(to, "current-context").empty())
      to["current-context"] = word(root, "current-context");
    return {};
  } catch (const YAML::Exception& why) {
    return unusable(why.what());
  }
}

std::vector<char*> pointers(std::vector<std::string>& texts) {
  std::vector<char*> out(texts.size() + 1);
  std::ranges::transform(texts, out.begin(), [](std::string& one) { return one.data(); });
  return out;
}

/// What it prints. Its standard error is ours.
result<std::string> output_of(std::vector<std::string> words, std::vector<std::string> environment,
                              bool with_input) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0)
    return system_failure("make a pipe", errno);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, ends[1], STDOUT_FILENO);
  if (!with_input)
    posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  pid_t child = 0;
  const int error = posix_spawnp(&child, words[0].c_str(), &files, nullptr, pointers(words).data(),
                                 pointers(environment).data());
  posix_spawn_file_actions_destroy(&files);
  close(ends[1]);
  std::string out;
  std::array<char, 4096> piece{};
  while (error == 0 && out.size() <= longest_credential) {
    const auto n = read(ends[0], piece.data(), piece.size());
    if (n > 0)
      out.append(piece.data(), static_cast<std::size_t>(n));
    else if (n == 0 || errno != EINTR)
      break;
  }
  close(ends[0]);
  if (error != 0)
    return system_failure("start it", error);
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (status != 0)
    return unusable(WIFEXITED(status)
                      ? "it ended with exit code " + std::to_string(WEXITSTATUS(status))
                      : "it was killed");
  return out;
}

std::vector<std::string> environment_for(const YAML::Node& exec, const access& to,
                                         bool interactive) {
  nlohmann::json info{{"apiVersion", word(exec, "apiVersion")}, {"kind", "ExecCredential"}};
  info["spec"]["interactive"] = interactive;
  if (part(exec, "provideClusterInfo").as<bool>(false))
    info["spec"]["cluster"] = {{"server", to.server},
                               {"tls-server-name", to.server_name},
                               {"insecure-skip-tls-verify", to.insecure},
                               {"certificate-authority-data", codec::to_base64(to.ca_pem)}};
  std::map<std::string, std::string> all;
  for (auto** entry = environ; *entry != nullptr; ++entry)
    if (const std::string text{*entry}; text.find('=') != std::string::npos)
      all[text.substr(0, text.find('='))] = text.substr(text.find('=') + 1);
  for (const auto& one : part(exec, "env"))
    all[word(one, "name")] = word(one, "value");
  all["KUBERNETES_EXEC_INFO"] = info.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  std::vector<std::string> out;
  out.reserve(all.size());
  for (const auto& [name, value] : all)
    out.push_back(std::string{name}.append("=").append(value));
  return out;
}

result<void> run_plugin(const YAML::Node& exec, access& into) {
  const auto version = word(exec, "apiVersion");
  if (version != "client.authentication.k8s.io/v1"
      && version != "client.authentication.k8s.io/v1beta1")
    return unusable("its apiVersion must be client.authentication.k8s.io/v1 or v1beta1");
  const auto mode = word(exec, "interactiveMode");
  const bool interactive = mode != "Never" && isatty(STDIN_FILENO) == 1;
  if (mode == "Always" && !interactive)
    return unusable("its interactiveMode is Always, and standard input is no terminal");
  std::vector<std::string> words{word(exec, "command")};
  for (const auto& one : part(exec, "args"))
    words.push_back(one.Scalar());
  OR_RETURN(auto printed,
            output_of(std::move(words), environment_for(exec, into, interactive), interactive));
  const auto said = nlohmann::json::parse(printed, nullptr, false);
  auto text = [&](const char* at) {
    const nlohmann::json::json_pointer where{at};
    return said.is_object() && said.contains(where) && said[where].is_string()
             ? said[where].get<std::string>()
             : std::string{};
  };
  into.token = text("/status/token");
  into.certificate_pem = text("/status/clientCertificateData");
  into.key_pem = text("/status/clientKeyData");
  if (text("/kind") != "ExecCredential" || text("/apiVersion") != version
      || into.certificate_pem.empty() != into.key_pem.empty()
      || (into.token.empty() && into.key_pem.empty()))
    return unusable("it must print an ExecCredential of " + version
                    + " with a token, or with a certificate and its key");
  return {};
}

result<void> add_credentials(const YAML::Node& user, access& into) {
  if (const auto file = word(user, "tokenFile"); !file.empty()) {
    auto bytes = pki::read_file(file);
    if (!bytes && into.token.empty())
      return bytes.error();
    OR_RETURN(into.token, to_utf8(bytes.value_or(std::string{into.token})));
    std::erase_if(into.token,
                  [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    if (into.token.empty())
      return unusable("the tokenFile " + file + " is empty");
  }
  if (!into.token.empty() || !into.certificate_pem.empty())
    return {};
  if (const auto exec = part(user, "exec"); exec.IsMap()) {
    auto done = run_plugin(exec, into);
    if (done)
      return {};
    const auto hint = done.error().message.starts_with("start it") ? word(exec, "installHint") : "";
    return unusable("the exec plugin " + word(exec, "command") + ": " + done.error().message
                    + (hint.empty() ? "" : "; " + hint));
  }
  for (const std::string key : {"auth-provider", "username"})
    if (!part(user, key.c_str()).IsNull())
      return unusable("Troupe does not support " + key
                      + "; use a client certificate, token, tokenFile or exec");
  return {};
}

} // namespace

result<access> load_as_user(const std::vector<fs::path>& files, const std::string& context) {
  YAML::Node all{YAML::NodeType::Map};
  std::string names;
  for (const auto& file : files) {
    OR_RETURN(auto bytes, pki::read_file(file, longest_file));
    std::error_code ignored;
    const auto base = fs::absolute(file, ignored).parent_path();
    CHECK_RETURN(read_text(file.string(), bytes,
                           [&](const std::string& yaml) { return append(all, yaml, base); }));
    names += (names.empty() ? "" : ":") + file.string();
  }
  return read_text(names, "", [&](const std::string&) -> result<access> {
    if (context.empty() && word(all, "current-context").empty())
      return unusable(
        "no current-context is set; choose one with `kubectl config use-context NAME`");
    OR_RETURN(auto out, decode(YAML::Dump(all), context));
    for (const auto& one : part(all, "users")) {
      if (word(one, "name") != out.user)
        continue;
      if (auto added = add_credentials(part(one, "user"), out); !added)
        return unusable("the user " + out.user + ": " + added.error().message);
      break;
    }
    return out;
  });
}

} // namespace troupe::kubeconfig
