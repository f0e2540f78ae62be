// Requests, watches and probes.
#include "actors/chaos/remote/remote.hpp"

#include "config/api/peek.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

constexpr std::size_t longest_refusal = 64U << 10;      // bytes that are kept of one
constexpr std::size_t longest_probe_answer = 16U << 20; // bytes

/// What the I/O thread keeps of a watch.
struct incoming {
  answer refusal;
  std::string rest; // the beginning of a line
};

} // namespace

failure failure_of(const answer& refusal) {
  auto text = refusal.body.starts_with('{') ? api::peek_text(refusal.body, {"message"})
                                            : refusal.body.substr(0, refusal.body.find('\n'));
  return {.reason = reason_of(refusal.code),
          .message = text.empty() ? "HTTP code " + std::to_string(refusal.code) : text};
}

remote_world::remote_world(remote_settings with)
    : with_(std::move(with))
    , wall_ahead_(std::chrono::system_clock::now().time_since_epoch()
                  - std::chrono::steady_clock::now().time_since_epoch()) {
  doors_.push_back({.client = std::make_shared<http::client>(with_.server, with_.tls, threads_)});
}

remote_world::~remote_world() {
  const auto open = std::exchange(*streams_, {});
  asked_.clear();
  doors_.clear();
  loop_->clear();
}

instant remote_world::now() {
  last_ = std::max(last_ + 1ns,
                   instant{std::chrono::steady_clock::now().time_since_epoch() + wall_ahead_});
  return last_;
}

void remote_world::after(duration delay, std::function<void()> work) {
  loop_->after(delay, std::move(work));
}

std::vector<std::string> remote_world::masters() const {
  std::vector<std::string> out;
  for (const auto& one : doors_)
    if (!one.master.empty())
      out.push_back(one.master);
  return out;
}

std::size_t remote_world::door_for(const std::string& master) const {
  const auto found = std::ranges::find(doors_, master, &door::master);
  return master.empty() || found == doors_.end() ? current_
                                                 : static_cast<std::size_t>(found - doors_.begin());
}

void remote_world::failed_at(std::size_t at) {
  if (at == current_)
    current_ = (current_ + 1) % doors_.size();
}

http::request remote_world::request_of(const call& what) const {
  http::request out{.method = what.method, .target = what.target, .body = what.body};
  out.fields.add("User-Agent", "troupe-chaos");
  if (!what.body.empty())
    out.fields.add("Content-Type", what.content_type);
  if (!with_.token.empty())
    out.fields.add("Authorization", "Bearer " + with_.token);
  return out;
}

void remote_world::send(http::client& by, http::request what, duration deadline,
                        then<answer> done) {
  const auto number = ++numbers_;
  asked_.emplace(number, std::move(done));
  by.send(std::move(what), deadline, [this, on = loop_, number](result<http::response> r) {
    on->after(0s, [this, number, said = std::move(r)] {
      const auto tell = std::move(asked_.extract(number).mapped());
      if (!said)
        return tell(said.error());
      tell(answer{.code = said->code, .body = said->body ? std::string{*said->body} : ""});
    });
  });
}

void remote_world::ask(call what, then<answer> done) {
  const auto at = door_for(what.master);
  send(*doors_[at].client, request_of(what), what.deadline,
       [this, at, tell = std::move(done)](result<answer> r) {
         if (!r || r->code == 503 || r->code == 504)
           failed_at(at);
         tell(std::move(r));
       });
}

std::shared_ptr<void> remote_world::watch(call what, std::function<void(std::string_view)> line,
                                          then<void> ended) {
  const auto at = door_for(what.master);
  const auto number = ++numbers_;
  auto in = std::make_shared<incoming>();
  http::listener follow;
  follow.on_head = [in](int code, const http::fields&) { in->refusal.code = code; };
  follow.on_data = [this, on = loop_, in, number](std::string_view bytes) {
    if (in->refusal.code != 200) {
      in->refusal.body.append(bytes.substr(0, longest_refusal - in->refusal.body.size()));
      return true;
    }
    const auto whole = bytes.rfind('\n') + 1; // npos + 1 is 0
    if (whole > 0)
      on->after(0s, [this, number, lines = std::exchange(in->rest, {}).append(bytes, 0, whole)] {
        for (std::size_t from = 0; from < lines.size() && streams_->contains(number);) {
          const auto end = lines.find('\n', from);
          const auto s = streams_->at(number); // the callee may drop its handle
          if (end > from)
            s->line(std::string_view{lines}.substr(from, end - from));
          from = end + 1;
        }
      });
    in->rest.append(bytes.substr(whole));
    return true;
  };
  follow.on_end = [this, on = loop_, in, number, at](result<void> r) {
    on->after(0s, [this, number, at, how = in->refusal.code < 300 ? r : failure_of(in->refusal)] {
      const auto s = streams_->extract(number);
      if (s && !how && how.error().reason != reason::gone)
        failed_at(at);
      if (s)
        s.mapped()->ended(how);
    });
  };
  streams_->emplace(number, std::make_shared<stream>(
                              stream{.line = std::move(line),
                                     .ended = std::move(ended),
                                     .under_way = doors_[at].client->open(
                                       request_of(what), what.deadline, std::move(follow))}));
  return {streams_.get(), [all = streams_, number](void*) {
            if (const auto s = all->extract(number))
              s.mapped()->under_way.cancel();
          }};
}

void remote_world::probe(const std::string& url, duration deadline, then<int> done) {
  const auto path = std::min(url.find_first_of("/?", url.find("://") + 3), url.size());
  auto server = kubeconfig::parse_server(url.substr(0, path));
  if (server && server->tls
      && !probe_tls_) { // as the kubelet's probes, these trust any certificate
    auto made = pki::tls_context::client({.check = pki::peer_check::none});
    if (made)
      probe_tls_ = *made;
    else
      server = made.error();
  }
  if (!server)
    return after(0s, [done, why = server.error()] { done(why); });
  auto client = std::make_shared<http::client>(
    http::client_settings{
      .host = server->host, .port = server->port, .max_answer = longest_probe_answer},
    server->tls ? probe_tls_ : std::nullopt, threads_);
  const auto target = url.substr(path, url.find('#', path) - path);
  send(*client,
       {.target = (target.starts_with('/') ? "" : "/") + target,
        .fields = {{"User-Agent", "troupe-chaos"}, {"Connection", "close"}}},
       deadline, [client, tell = std::move(done)](const result<answer>& r) {
         tell(r ? result<int>{r->code} : r.error());
       });
}

} // namespace troupe::chaos
