// What a master serves beside Kubernetes' API.
#include "actors/chaos/record/host.hpp"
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

kernel::master_test master::is_master() const {
  return [own = with_.name, board = masters_](const std::string& name) {
    return name == own || std::ranges::count(board->get().all, name, &settings::peer::name) > 0;
  };
}

trace_of_all_dependencies master::trace_everywhere() {
  auto linked = [this] {
    std::vector<std::string> out{with_.name};
    for (const auto& [name, link] : kernel::by_process(host_.links(), is_master()))
      if (link.up)
        out.push_back(name);
    return out;
  };
  auto reader = [this](const std::string& of) {
    if (of == with_.name)
      return trace_.handle();
    auto peer = kernel::link_name_of(host_.links(), is_master(), of);
    return host_.links().import <trace_reader_actor>(peer, trace_portal);
  };
  return {.process = host_.process(),
          .linked = linked,
          .reader = reader,
          .api = wires_.api.front().handle(),
          .kinds = [kinds = kinds_] { return kinds->newest(); }};
}

std::vector<front::page_entry> master::pages() {
  auto knock = [door = door_.handle()](const http::request& what, const api::user& who,
                                       const http::responder& to) {
    kernel::tell(door, join::knocked{std::make_shared<const http::request>(what), to, who.name});
  };
  auto out = process_pages(
    host_.process(), host_.archive(),
    [this](nlohmann::json& to) {
      add_status(to, with_, status(), host_.links());
      to["findings"] = checkup::as_json(checkup_.now());
    },
    [this] {
      return metrics_of(status()) + flows_->text() + meters_->text() + observers_->text()
             + checkup::metrics_of(checkup_.now());
    },
    [d = trace_everywhere()](const http::request& what, const api::user& who) {
      return trace_of_all(d, what, who);
    });
  auto debug = [gateway = debug_.handle()](const http::request& what, const api::user&,
                                           const http::responder& to) {
    kernel::tell(gateway, debug::requested{std::make_shared<const http::request>(what), to});
  };
  using front::page_audit;
  using front::page_rights;
  out.emplace_back(join::path, page_rights::anybody, page_audit::recorded, knock);
  out.emplace_back(std::string{debug::actors_path}, page_rights::by_path, page_audit::none, debug);
  out.emplace_back(std::string{debug::debug_prefix}, page_rights::administers, page_audit::recorded,
                   debug);
  out.push_back(why_page(trace_everywhere()));
  out.push_back(backup_page(backups_.handle()));
  out.push_back(chaos::agent_page(host_.process(), chaos_agent_));
  auto followers = [me = with_.name, note = leadership_, masters = masters_] {
    std::vector<std::string> hosts;
    const auto known = masters->get();
    for (const auto& m : known.all)
      if (note->get().here && m.name != me && std::ranges::count(known.voters, m.name) > 0)
        hosts.push_back(host_of(m.address));
    return hosts;
  };
  const auto runs = chaos::host_pages({with_.name, with_.bind_address, with_.api_port,
                                       secrets_.shared.ca, ca_of(secrets_), followers});
  for (const auto& more : {console::pages(usher_.handle()), members_pages(members_.handle()),
                           chaos::gateway_pages(chaos_gateway_), certificate_pages(), runs})
    out.insert(out.end(), more.begin(), more.end());
  return out;
}

} // namespace troupe::program
