// What a master serves beside Kubernetes' API.
#include "actors/debug/order.hpp"
#include "actors/main/master/master_process.hpp"
#include "actors/main/master/why_page.hpp"
#include "actors/main/process/pages.hpp"

#include <nlohmann/json.hpp>

namespace troupe::program {

master_status master::status() const {
  return {.leadership = leadership_->get(),
          .masters = masters_->get(),
          .store = health_->get(),
          .certificates = certificates_->get()};
}

trace_of_all_dependencies master::trace_everywhere() {
  auto linked = [this] {
    std::vector<std::string> out{with_.name};
    for (const auto& l : host_.links().status())
      if (l.up)
        out.push_back(l.peer.name);
    return out;
  };
  auto reader = [this](const std::string& of) {
    return of == with_.name ? trace_.handle()
                            : host_.links().import <trace_reader_actor>(of, trace_portal);
  };
  return {.process = host_.process(),
          .linked = linked,
          .reader = reader,
          .api = wires_.api.front().handle(),
          .kinds = [kinds = kinds_] { return kinds->newest(); }};
}

std::vector<front::page_entry> master::pages() {
  auto knock = [door = door_.handle()](const http::request& what, const api::user&,
                                       const http::responder& to) {
    kernel::tell(door, join::knocked{std::make_shared<const http::request>(what), to});
  };
  auto out = process_pages(
    host_.process(), host_.archive(),
    [this](nlohmann::json& to) { add_status(to, with_, status(), host_.links()); },
    [this] { return metrics_of(status()) + flows_->text() + meters_->text() + observers_->text(); },
    [d = trace_everywhere()](const http::request& what, const api::user& who) {
      return trace_of_all(d, what, who);
    });
  out.insert(out.begin(), {.prefix = join::path, .anonymous = true, .serve = knock});
  out.insert(out.begin(), why_page(trace_everywhere()));
  auto debug = [gateway = debug_.handle()](const http::request& what, const api::user&,
                                           const http::responder& to) {
    kernel::tell(gateway, debug::requested{std::make_shared<const http::request>(what), to});
  };
  for (auto prefix : {debug::actors_path, debug::debug_prefix})
    out.insert(out.begin(), {.prefix = std::string{prefix}, .anonymous = false, .serve = debug});
  auto of_console = console::pages(usher_.handle());
  out.insert(out.begin(), of_console.begin(), of_console.end());
  auto of_members = members_pages(members_.handle());
  out.insert(out.begin(), of_members.begin(), of_members.end());
  out.insert(out.begin(), backup_page(backups_.handle()));
  return out;
}

} // namespace troupe::program
