// console: prints the console's address with a one-time code, and opens it on a desktop.
#include "actors/main/commands/own_access.hpp"
#include "actors/main/program.hpp"
#include "config/api/peek.hpp"

#include <array>
#include <cstdlib>
#include <iostream>
#include <spawn.h>
#include <unistd.h>

namespace troupe::program {
namespace {

struct console_options {
  std::string kubeconfig;
  std::string context;
  bool no_open = false;
};

/// The body of a good answer.
result<std::string> ask_console(const kubeconfig::access& as, const char* method,
                                const char* path) {
  OR_RETURN(auto server, client_for(as));
  auto said =
    server->ask({.method = method, .target = path, .fields = {}, .body = {}, .from = {}}, 15s);
  auto failed = [&](const std::string& why) {
    return failure{.reason = reason::unavailable,
                   .message = "ask " + as.server + path + ": " + why};
  };
  if (!said)
    return failed(said.error().message + "; `troupe status` says whether the cluster runs");
  std::string body{said->body ? *said->body : std::string_view{}};
  if (said->code == 200)
    return body;
  return failed(body.starts_with('{') ? api::peek_text(body, {"message"})
                                      : body.substr(0, body.find('\n')));
}

/// Does not wait for the browser. Scripts that read the address keep its code for themselves.
void open_on_desktop(std::string address) {
  if (isatty(STDOUT_FILENO) == 0
      || (std::getenv("DISPLAY") == nullptr && std::getenv("WAYLAND_DISPLAY") == nullptr))
    return;
  std::string opener = "xdg-open";
  std::array<char*, 3> words{opener.data(), address.data(), nullptr};
  if (posix_spawnp(nullptr, words[0], nullptr, nullptr, words.data(), environ) != 0)
    std::cerr << "There is no xdg-open: copy the address into a browser." << std::endl;
}

result<int> run_console(const common_options& common, const console_options& o) {
  OR_RETURN(auto as, own_access(common, o.kubeconfig, o.context));
  while (as.server.ends_with('/'))
    as.server.pop_back();
  if (auto page = ask_console(as, "GET", "/console/"); !page)
    return page.error();
  auto address = as.server + "/console/";
  std::string hint = "Sign in at this address with your token.";
  if (!as.certificate_pem.empty()) {
    OR_RETURN(auto given, ask_console(as, "POST", "/troupe/console/code"));
    address += "#code=" + api::peek_text(given, {"code"});
    hint = "This address signs you in once, until " + api::peek_text(given, {"expires"}) + ".";
  }
  std::cerr << hint << " A browser that does not know the cluster's CA warns first." << std::endl;
  std::cout << address << std::endl;
  if (!o.no_open)
    open_on_desktop(address);
  return 0;
}

} // namespace

command console_command(options& line) {
  auto o = std::make_shared<console_options>();
  line.add("--kubeconfig", o->kubeconfig,
           "who signs in (default: KUBECONFIG, DATA_DIR/kubeconfig, ~/.kube/config)");
  line.add("--context", o->context, "a context of that file");
  line.add("--no-open", o->no_open, "only print the address");
  return [o](const common_options& common) { return run_console(common, *o); };
}

} // namespace troupe::program
