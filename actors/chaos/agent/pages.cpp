// Who gets to the gateway and to the agent.
#include "actors/api/http/mapping.hpp"
#include "actors/chaos/agent/caller.hpp"
#include "actors/chaos/agent/gateway.hpp"
#include "actors/kernel/links/asio/transport.hpp"
#include "actors/kernel/outside.hpp"

namespace troupe::chaos {
namespace {

constexpr std::size_t longest_note = 512; // bytes of an audit annotation

bool is_from_master(const http::request& what) {
  if (!what.from.who)
    return false;
  auto process = kernel::process_identity(*what.from.who);
  return process && process->role == kernel::role::master;
}

std::string fault_asked_for(const http::request& what) {
  auto f = read_fault_text(what.body);
  if (!f)
    return {};
  auto text = describe(*f) + (f->majority ? ", even if that takes a majority" : "");
  if (text.size() > longest_note) {
    auto end = longest_note;
    while ((static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80U) // within a character
      --end;
    text.replace(end, std::string::npos, "...");
  }
  return text;
}

} // namespace

std::vector<front::page_entry> gateway_pages(const gateway_actor& gateway) {
  using front::page_audit;
  using front::page_rights;
  auto pass = [gateway](const http::request& what, const api::user&, const http::responder& to) {
    kernel::tell(gateway, requested{std::make_shared<const http::request>(what), to});
  };
  std::vector<front::page_entry> out;
  out.emplace_back(std::string{strike_path}, page_rights::administers, page_audit::recorded, pass)
    .describe = fault_asked_for;
  out.emplace_back(std::string{heal_path}, page_rights::administers, page_audit::recorded, pass);
  out.emplace_back(std::string{processes_path}, page_rights::by_path, page_audit::none, pass);
  return out;
}

front::page_entry agent_page(const kernel::process_ptr& process, const agent_actor& agent) {
  auto ask = [process, agent](const http::request& what, const api::user&,
                              const http::responder& to) {
    if (!is_from_master(what))
      return to.answer(http::failure_response(
        {.reason = reason::forbidden,
         .message = "only masters give orders here; use POST " + std::string{strike_path}}));
    kernel::ask_outside(
      process->system(), caf::actor_cast<caf::strong_actor_ptr>(agent),
      kernel::make_message(debug::question{agent_path, what.body}),
      [to](caf::type_erased_tuple* content, failure why) {
        auto r = kernel::detail::take_answer<debug::findings>(content, std::move(why));
        to.answer(r ? http::response{.code = 200,
                                     .fields = {{"Content-Type", "application/json"}},
                                     .body = share(std::move(r->text))}
                    : http::failure_response(r.error()));
      });
  };
  // The master that passes an order on has audited it.
  return {agent_path, front::page_rights::anybody, front::page_audit::none, ask};
}

} // namespace troupe::chaos
