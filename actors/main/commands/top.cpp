// top: the actors of all processes, live.
#include "actors/api/http/mapping.hpp"
#include "actors/debug/order.hpp"
#include "actors/debug/screen.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/interruption.hpp"
#include "actors/main/process/output.hpp"
#include "actors/main/program.hpp"
#include "config/base/printable.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <sys/ioctl.h>
#include <termios.h>

namespace troupe::program {
namespace {

constexpr duration top_answers_within = 10s;
constexpr duration top_every = 1s;

struct top_wishes {
  debug::screen_form form;
  std::string processes;
  std::string format;
  std::string kubeconfig;
  bool once = false;
};

/// The terminal's second screen, with keys as they are typed, for as long as it lives.
class full_screen {
public:
  full_screen() {
    tcgetattr(STDIN_FILENO, &before_);
    auto direct = before_;
    direct.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
    direct.c_cc[VSUSP] = _POSIX_VDISABLE; // the shell would get this screen
    tcsetattr(STDIN_FILENO, TCSANOW, &direct);
    write_unguarded("\033[?1049h\033[?25l");
  }
  full_screen(const full_screen&) = delete;
  full_screen& operator=(const full_screen&) = delete;
  ~full_screen() {
    write_unguarded("\033[?25h\033[?1049l");
    tcsetattr(STDIN_FILENO, TCSANOW, &before_);
  }

private:
  termios before_{};
};

void draw_top(const nlohmann::json& picture, debug::screen_form& form, const std::string& trouble) {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row < 2 || size.ws_col < 2)
    size = {.ws_row = 24, .ws_col = 80};
  form.rows = size.ws_row - 1U;
  form.columns = size.ws_col;
  std::string last = "sort: b busy, m messages, w waiting, r restarts, t tree | arrows | q quit";
  if (!trouble.empty())
    last = "NO ANSWER, trying again: " + trouble;
  write_unguarded("\033[H" + debug::top_screen(picture, form) // which has ASCII and colors only
                  + printable_line(last.substr(0, form.columns - 1)) + "\033[K");
}

/// False: the user has enough. Arrows and page keys are told by one byte of their sequences.
bool take_key(debug::screen_form& form) {
  static const std::map<char, std::string> sorts{
    {'b', "busy"}, {'m', "rate"}, {'w', "waiting"}, {'r', "restarts"}, {'t', "tree"}};
  char key = 0;
  if (::read(STDIN_FILENO, &key, 1) != 1 || key == 'q')
    return false;
  auto by = key == '5' || key == '6' ? form.rows / 2 : 1;
  if (key == 'B' || key == 'j' || key == '6')
    form.scrolled += by;
  else if (key == 'A' || key == 'k' || key == '5')
    form.scrolled -= std::min(form.scrolled, by);
  else if (sorts.contains(key))
    form.sort = sorts.at(key);
  return true;
}

result<int> run_top(const common_options& common, top_wishes o) {
  interruption user;
  OR_RETURN(auto cluster, o.kubeconfig.empty() ? cluster_client::open(common)
                                               : cluster_client::of_kubeconfig(o.kubeconfig));
  auto target = std::string{debug::actors_path} + "?process=" + http::percent_encoded(o.processes);
  OR_RETURN(auto picture, cluster.api(target, top_answers_within));
  if (o.once || !o.format.empty() || isatty(STDIN_FILENO) == 0 || isatty(STDOUT_FILENO) == 0) {
    std::cout << (o.format.empty() ? debug::top_screen(picture, o.form) : picture.dump(2) + "\n");
    return 0;
  }
  full_screen screen;
  for (std::string trouble;;) {
    o.form.colors = std::getenv("NO_COLOR") == nullptr; // NOLINT(concurrency-mt-unsafe): never set
    draw_top(picture, o.form, trouble);
    auto came = user.wait(top_every, STDIN_FILENO);
    if (came == interruption::event::none) {
      auto next = cluster.api(target, top_answers_within);
      trouble = next ? "" : next.error().message;
      if (next)
        picture = std::move(*next);
    } else if (came == interruption::event::signal || !take_key(o.form)) {
      return 0;
    }
  }
}

} // namespace

command top_command(options& line) {
  auto o = std::make_shared<top_wishes>();
  line.add("filter", o->form.filter, "only actors whose PROCESS/PATH has this");
  line.add("--sort", o->form.sort, "default busy; slow, stuck and paused ones come first")
    .one_of({"busy", "rate", "waiting", "restarts", "tree"});
  line.add("--process", o->processes, "ask only these, as in master-1,node-2");
  line.add("--once", o->once, "print one picture, as without a terminal");
  line.add("--kubeconfig", o->kubeconfig, "ask the API that this file names, as its user")
    .existing_file();
  line.add("-o,--output", o->format, "json").one_of({"json"});
  return [o](const common_options& common) { return run_top(common, *o); };
}

} // namespace troupe::program
