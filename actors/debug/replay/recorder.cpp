#include "actors/debug/replay/recorder.hpp"

#include "actors/controllers/recorder.hpp"
#include "actors/debug/replay/file.hpp"
#include "actors/debug/replay/forms.hpp"
#include "config/settings/settings.hpp"

#include <sstream>

namespace troupe::debug {
namespace {

using control::cache;
using control::keys;
using control::registration;

/// Stands between one incarnation of a controller and the world. What other threads change, the
/// controller sees in copies, which change only between its calls.
struct scribe {
  std::weak_ptr<tape> to; // the controller outlives it
  control::suspects_ptr suspects;
  control::suspects_ptr own_suspects = std::make_shared<control::suspects_board>();
  custom_kinds_ptr custom;
  custom_kinds_ptr own_custom = std::make_shared<collector::custom_kinds_board>();

  /// `step` is made only while the tape runs.
  void write(const std::function<json()>& step) const {
    if (auto on = to.lock(); on && on->runs())
      on->write(step());
  }

  void look_out() const {
    if (!suspects)
      return;
    if (auto now = suspects->get(); now != own_suspects->get()) {
      write([&] { return json{{"step", "suspects"}, {"are", form_of(now)}}; });
      own_suspects->set(std::move(now));
    }
  }

  /// Calls the controller and writes the step with what came `out`; also when it throws.
  void call(const std::function<json()>& step, const std::function<void()>& run,
            const std::function<json()>& out) const {
    auto with = [&](json outcome) {
      auto whole = step();
      whole["out"] = std::move(outcome);
      return whole;
    };
    try {
      run();
    } catch (const std::exception& e) {
      write([&] { return with(thrown(e)); });
      throw;
    }
    write([&] { return with(out()); });
  }

  /// The same for a call that adds to the keys that are due.
  void call(const std::function<json()>& step, const std::function<void(keys&)>& run,
            keys& due) const {
    keys fresh;
    call(
      step, [&] { run(fresh); }, [&] { return json(fresh); });
    due.merge(fresh);
  }

  result<std::string> signed_as(result<std::string> made, bool secret) const {
    write([&] {
      if (!made)
        return json{{"step", "signed"}, {"failure", form_of(made.error())}};
      return json{{"step", "signed"}, {"text", secret ? "hidden" : *made}};
    });
    return made;
  }
};
using scribe_ptr = std::shared_ptr<const scribe>;

/// The cluster's settings that differ from the defaults, as YAML.
std::string own_settings(const settings::master& with) {
  auto usual = "\n" + settings::shared_with_masters({});
  std::istringstream all{settings::shared_with_masters(with)};
  std::string out;
  for (std::string line; std::getline(all, line);)
    if (usual.find("\n" + line + "\n") == std::string::npos)
      out += line + "\n";
  return out;
}

void note_decisions(registration& r, const scribe_ptr& s) {
  r.concerns = [s, own = r.concerns](const cache& c, const control::resource& of,
                                     const api::object_ptr& now, const api::object_ptr& before,
                                     keys& due) {
    auto step = [&] {
      if (!now)
        return json{{"step", "gone"}, {"of", form_of(of)}, {"key", control::key_of(before->meta)}};
      return json{{"step", "sees"}, {"of", form_of(of)}, {"object", shown_object(*now)}};
    };
    s->call(
      step, [&](keys& out) { own(c, of, now, before, out); }, due);
  };
  r.plan = [s, own = r.plan](const cache& c, const std::string& key, const control::moment& m) {
    s->look_out();
    control::actions plan;
    auto step = [&] { return json{{"step", "plans"}, {"key", key}, {"moment", form_of(m)}}; };
    s->call(
      step, [&] { plan = own(c, key, m); }, [&] { return form_of(plan); });
    return plan;
  };
  if (r.tick)
    r.tick = [s, own = r.tick](const cache& c, instant now, keys& due) {
      s->look_out();
      auto step = [&] {
        return json{{"step", "tick"}, {"moment", form_of(control::moment{.steady = now})}};
      };
      s->call(
        step, [&](keys& out) { own(c, now, out); }, due);
    };
}

void note_questions(registration& r, const scribe_ptr& s) {
  r.questions = [s, own = r.questions] {
    std::vector<registration::question> all;
    auto step = [] { return json{{"step", "asks"}}; };
    s->call(
      step, [&] { all = own(); }, [&] { return form_of(all); });
    return all;
  };
  r.answered = [s, own = r.answered](const registration::question& q, const registration::reply& a,
                                     keys& due) {
    auto step = [&] {
      return json{
        {"step", "answered"}, {"question", form_of(q)}, {"yes", a.yes}, {"replicas", a.replicas}};
    };
    s->call(
      step, [&](keys& out) { own(q, a, out); }, due);
  };
}

void note_kinds(registration& r, const scribe_ptr& s) {
  r.reads_too = [s, own = r.reads_too] {
    if (auto now = s->custom->get(); now && now != s->own_custom->get()) {
      s->write([&] { return json{{"step", "kinds"}, {"are", form_of(*now)}}; });
      s->own_custom->set(std::move(now));
    }
    return own();
  };
  r.reads_changed = [s, own = r.reads_changed](const cache& c, keys& due) {
    auto step = [] { return json{{"step", "rereads"}}; };
    s->call(
      step, [&](keys& out) { own(c, out); }, due);
  };
}

class message_writer final : public kernel::listener {
public:
  message_writer(const kernel::process& in, std::shared_ptr<tape> to)
      : in_(in), to_(std::move(to)) {}

  void hears(const kernel::envelope& about, const caf::type_erased_tuple& content) override {
    write(about, content, std::string::npos);
  }
  void write(const kernel::envelope& about, const caf::type_erased_tuple& content,
             std::size_t most) const {
    if (!to_->runs())
      return;
    auto step = shown_envelope(about);
    step["step"] = "message";
    step["time"] = api::format_micro_time(in_.now());
    step["content"] = shown_content(content, most);
    to_->write(step);
  }

private:
  const kernel::process& in_; // it holds its listeners
  std::shared_ptr<tape> to_;
};

class controller_writer final : public control::recorder {
public:
  controller_writer(const kernel::process& in, const std::shared_ptr<tape>& to, subject make)
      : messages_(in, to), to_(to), make_(std::move(make)) {}

  registration make(const control::dependencies& with, custom_kinds_ptr custom) override {
    begun_ = true;
    return recorded(make_, with, std::move(custom), to_);
  }
  void hears(const kernel::envelope& about, const caf::type_erased_tuple& content) override {
    if (begun_) // an informer's objects follow as steps of their own
      messages_.write(about, content,
                      content.match_elements<client::informed>() ? 0 : std::string::npos);
  }

private:
  message_writer messages_;
  std::shared_ptr<tape> to_;
  subject make_;
  std::atomic<bool> begun_{false};
};

} // namespace

registration recorded(const subject& make, control::dependencies with, custom_kinds_ptr custom,
                      const std::shared_ptr<tape>& to) {
  to->write({{"step", "starts"},
             {"settings", with.settings ? own_settings(*with.settings) : ""},
             {"ca", with.ca}});
  auto s = std::make_shared<const scribe>(
    scribe{.to = to, .suspects = with.suspects, .custom = std::move(custom)});
  with.suspects = s->own_suspects;
  if (with.sign)
    with.sign = [s, own = with.sign](const auto&... given) {
      return s->signed_as(own(given...), false);
    };
  if (with.account_token)
    with.account_token = [s, own = with.account_token](const auto&... given) {
      return s->signed_as(own(given...), true);
    };
  auto out = make(with, s->custom ? s->own_custom : nullptr);
  out.one_by_one = true;
  note_decisions(out, s);
  if (out.questions)
    note_questions(out, s);
  if (s->custom)
    note_kinds(out, s);
  return out;
}

recording::recording(kernel::process_ptr process, std::string path)
    : process_(std::move(process)), path_(std::move(path)) {
  tape_->write(head_of(process_->name(), path_, process_->now()));
  if (const auto* make = subject_at(path_))
    kernel::listen_to(*process_, path_,
                      std::make_shared<controller_writer>(*process_, tape_, *make));
  else
    kernel::listen_to(*process_, path_, std::make_shared<message_writer>(*process_, tape_));
}

void recording::stop() {
  tape_->end(ended_well);
  if (auto in = std::exchange(process_, nullptr))
    kernel::listen_to(*in, path_, nullptr);
}

result<tape::piece> recording::read(std::uint64_t from) {
  if (!tape_->runs())
    stop();
  return tape_->read(from);
}

} // namespace troupe::debug
