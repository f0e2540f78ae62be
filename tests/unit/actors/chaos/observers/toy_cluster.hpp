// A world on virtual time with three masters that serve ConfigMaps. Requests and answers are late,
// lost or refused by the seed; it can also lie, in one way at a time.
#pragma once

#include "actors/chaos/model/world.hpp"
#include "config/base/random.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace troupe::chaos {

enum class lie : std::uint8_t {
  none,
  forgets,      // a create is acknowledged and not done
  does_refused, // a write is refused and done
  stale_read,
  blind_swap, // its condition is not looked at
  skips_event,
  repeats_event,
  stalls_watch, // for good
};

class toy_cluster final : public world {
public:
  explicit toy_cluster(std::uint64_t seed) : random_(seed) {}

  lie lies = lie::none;
  std::map<std::string, instant> frozen{}; // masters, until when
  bool down = false;
  picture shown{};
  std::size_t size() const { return objects_.size(); }

  void pass(duration span) {
    for (const auto end = now_ + span; now_ < end;) {
      if (due_.empty() || due_.begin()->first > end) {
        now_ = end;
        return;
      }
      const auto next = due_.extract(due_.begin());
      now_ = std::max(now_, next.key());
      next.mapped()();
    }
  }

  instant now() override { return now_ += 1ns; }
  void after(duration delay, std::function<void()> work) override {
    due_.emplace(now_ + delay, std::move(work));
  }
  std::vector<std::string> masters() const override { return {"m1", "m2", "m3"}; }

  void ask(call what, then<answer> done) override {
    auto tell = [once = std::make_shared<then<answer>>(std::move(done))](result<answer> r) {
      if (*once)
        std::exchange(*once, nullptr)(std::move(r));
    };
    after(what.deadline, [tell] { tell(failure{.reason = reason::timeout, .message = "late"}); });
    after(delay(what.master), [=, this] {
      const bool refuses = down || random_.chance(1, 50);
      auto said = refuses && lies != lie::does_refused ? answer{} : serve(what);
      if (refuses)
        said = {503, R"({"message":"no leader"})"};
      after(delay(what.master), [=] { tell(said); });
    });
  }

  std::shared_ptr<void> watch(call what, std::function<void(std::string_view)> line,
                              then<void> ended) override {
    auto s = std::make_shared<stream>(
      stream{what.master, std::stoull(what.target.substr(what.target.rfind('=') + 1)),
             std::move(line), std::move(ended)});
    after(1ms, [this, weak = std::weak_ptr{s}] { feed(weak); });
    return s;
  }

  void survey(bool, then<picture> done) override {
    after(1ms, [this, done] { done(shown); });
  }
  void strike(const fault&, then<void>) override {}
  void heal(then<void>) override {}
  void probe(const std::string&, duration, then<int>) override {}

private:
  struct object {
    std::string name, value, earlier;
    std::size_t version = 0;
    std::string text() const {
      return R"({"metadata":{"name":")" + name + R"(","resourceVersion":")"
             + std::to_string(version) + R"("},"data":{"v":")" + value + R"("}})";
    }
  };
  struct stream {
    std::string master;
    std::size_t at;
    std::function<void(std::string_view)> line;
    then<void> ended;
  };

  duration delay(const std::string& master) {
    const duration usual = random_.chance(1, 300) ? 3s : 1ms * random_.between(1, 9);
    return std::max<duration>(frozen[master] - now_, 0s) + usual;
  }

  answer commit(const std::string& type, object o) {
    o.version = log_.size();
    log_.push_back(R"({"type":")" + type + R"(","object":)" + o.text() + "}");
    if (type == "DELETED"
        || (type == "ADDED" && lies == lie::forgets && o.name.starts_with("kept")))
      objects_.erase(o.name);
    else
      objects_[o.name] = o;
    return {200, o.text()};
  }

  answer serve(const call& what) {
    using pointer = nlohmann::json::json_pointer;
    if (what.target.find('?') != std::string::npos) {
      std::string items;
      for (const auto& [name, o] : objects_)
        items += (items.empty() ? "" : ",") + o.text();
      return {200, R"({"metadata":{"resourceVersion":")" + std::to_string(log_.size() - 1)
                     + R"("},"items":[)" + items + "]}"};
    }
    const auto body = nlohmann::json::parse(what.body, nullptr, false);
    auto at = [&](const char* path) {
      return body.contains(pointer{path}) ? body.at(pointer{path}).get<std::string>() : "";
    };
    if (what.method == "POST")
      return objects_.contains(at("/metadata/name"))
               ? answer{409, ""}
               : commit("ADDED", {at("/metadata/name"), at("/data/v"), at("/data/v")});
    const auto found = objects_.find(what.target.substr(what.target.rfind('/') + 1));
    if (found == objects_.end())
      return {404, ""};
    auto o = found->second;
    if (what.method == "GET") {
      o.value = lies == lie::stale_read && what.master == "m2" ? o.earlier : o.value;
      return {200, o.text()};
    }
    const auto version = at("/metadata/resourceVersion") + at("/preconditions/resourceVersion");
    if (!version.empty() && version != std::to_string(o.version))
      return {409, ""};
    if (body.is_array() && at("/0/value") != o.value && lies != lie::blind_swap)
      return {422, ""};
    if (what.method == "DELETE")
      return commit("DELETED", o);
    o.earlier = std::exchange(o.value, at("/data/v") + at("/1/value"));
    return commit("MODIFIED", o);
  }

  void feed(const std::weak_ptr<stream>& weak) {
    const auto s = weak.lock();
    if (!s || (lies == lie::stalls_watch && s->master == "m3"))
      return;
    if (frozen[s->master] <= now_) {
      if (down || random_.chance(1, 100))
        return s->ended(failure{.reason = random_.chance(1, 4) ? reason::gone : reason::timeout});
      while (++s->at < log_.size()) {
        const bool wrong = s->master == "m1" && random_.chance(1, 20);
        if (!wrong || lies != lie::skips_event)
          s->line(log_[s->at]);
        if (wrong && lies == lie::repeats_event)
          s->line(log_[s->at]);
      }
      if (--s->at; random_.chance(1, 10))
        s->line(R"({"type":"BOOKMARK","object":)" + object{.version = s->at}.text() + "}");
    }
    after(30ms, [this, weak] { feed(weak); });
  }

  random_source random_;
  instant now_{1000h};
  std::multimap<instant, std::function<void()>> due_;
  std::map<std::string, object> objects_;
  std::vector<std::string> log_{"", ""}; // events by version
};

} // namespace troupe::chaos
