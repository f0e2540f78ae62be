#include "actors/usage/gatherer.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/usage/resources.hpp"

namespace troupe::usage {
namespace {

constexpr duration report_deadline = 5s; // a slower node is left out
constexpr std::size_t most_inquiries = 256;

struct report_aged {
  using local_only = void;
  std::string node;
};
using gatherer_interface = gatherer_actor::extend<proto::tell<report_aged>>;

struct inquiry {
  figures_wanted asked;
  std::vector<subject> subjects;
  reports known;
  std::size_t open = 0; // nodes that it waits for
};
using inquiry_ptr = std::shared_ptr<inquiry>;

struct gatherer_state {
  gatherer_state() = default;
  gatherer_dependencies with;
  reports fresh;
  std::map<std::string, std::vector<inquiry_ptr>> waiting; // by the node that is being asked
  std::size_t inquiries = 0;
};
using gatherer_ptr = kernel::self_ptr<gatherer_interface, gatherer_state>;

void end_inquiry(gatherer_ptr self, const inquiry& i, result<api::response> answer) {
  --self->state.inquiries;
  i.asked.then(answer ? std::move(*answer) : api::status_of(answer.error(), i.asked.what));
}

void answer_if_whole(gatherer_ptr self, const inquiry& i) {
  if (i.open == 0)
    end_inquiry(self, i, answer_of(i.asked.what, i.subjects, i.known, self->now()));
}

void take_report(gatherer_ptr self, const std::string& node, const result<client::called>& said) {
  auto& s = self->state;
  auto& kept = s.fresh[node];
  if (said && said->answer.body)
    if (auto read = read_report(*said->answer.body))
      kept = std::make_shared<const report>(std::move(*read));
  self->after(s.with.keep, report_aged{node});
  auto waited = s.waiting.extract(node);
  for (const auto& i : waited.mapped()) {
    i->known[node] = kept;
    --i->open;
    answer_if_whole(self, *i);
  }
}

void ask_nodes(gatherer_ptr self, const inquiry_ptr& i) {
  auto& s = self->state;
  for (const auto& one : i->subjects)
    i->known[one.node];
  for (auto& [node, known] : i->known) {
    if (auto kept = s.fresh.find(node); kept != s.fresh.end()) {
      known = kept->second;
      continue;
    }
    ++i->open;
    s.waiting[node].push_back(i);
    if (s.waiting[node].size() == 1)
      self->ask(s.with.reporter(node), client::call{}, report_deadline)
        .then([self, of = node](const result<client::called>& r) { take_report(self, of, r); });
  }
  answer_if_whole(self, *i);
}

void list_subjects(gatherer_ptr self, const inquiry_ptr& i, api::request page) {
  page.from = self->state.with.user;
  self->ask(self->state.with.api, client::call{page}, client::call_deadline)
    .then([self, i, page](result<client::called> r) mutable {
      if (!r)
        return end_inquiry(self, *i, r.error());
      if (r->answer.code != 200)
        return end_inquiry(self, *i, std::move(r->answer));
      auto next = read_subjects(*api::whole_body(r->answer), i->subjects);
      if (!next)
        return end_inquiry(self, *i, next.error());
      if (next->empty())
        return ask_nodes(self, i);
      page.options.next = *next;
      list_subjects(self, i, std::move(page));
    });
}

void begin_inquiry(gatherer_ptr self, const figures_wanted& m) {
  auto i = std::make_shared<inquiry>(inquiry{.asked = m});
  auto first = subjects_request(m.what);
  if (++self->state.inquiries > most_inquiries)
    first = failure{.reason = reason::too_many_requests,
                    .message = "too many wait for the nodes' figures",
                    .retry_after_seconds = 1};
  if (!first)
    return end_inquiry(self, *i, first.error());
  list_subjects(self, i, std::move(*first));
}

} // namespace

gatherer_actor spawn_gatherer(const kernel::place& at, gatherer_dependencies with) {
  return kernel::spawn<gatherer_interface, gatherer_state>(
    at,
    [](gatherer_ptr self, gatherer_dependencies d) -> gatherer_interface::behavior_type {
      self->state.with = std::move(d);
      return {[self](const figures_wanted& m) { begin_inquiry(self, m); },
              [self](const report_aged& m) { self->state.fresh.erase(m.node); }};
    },
    std::move(with));
}

} // namespace troupe::usage
