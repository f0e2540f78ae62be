// What one request asks of webhooks, and what they said. Pure (docs/adr/0023).
//
//   auto said = calls.ask(questions);       // within prepare(); empty: not all are answered yet
//   for (const auto& c : calls.take_open()) // by whoever runs prepare()
//     c->hear(post(c->review(uid)));        // ... and then prepare() again
#pragma once

#include "actors/api/pipeline/pipeline.hpp"
#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::pipeline {

/// An AdmissionReview or a ConversionReview, before it has a uid.
struct question {
  std::string whom;                             // tells webhooks, and turns of one, apart
  std::shared_ptr<const nlohmann::json> server; // a clientConfig
  duration within{};
  std::string api_version; // of the review
  std::string kind;
  std::string request; // a JSON object with one member at least
  /// Whether a `response` is as good as not having asked. Null: none is.
  bool (*changes_nothing)(const nlohmann::json&) = nullptr;
};

/// One question and its answer.
class call {
public:
  explicit call(question asked) : asked_(std::move(asked)) {}

  const question& asked() const { return asked_; }
  /// The bytes to post. The answer must repeat `uid`.
  std::string review(std::string uid);
  /// The body of the answer, or why there is none.
  void hear(const result<std::string_view>& body);
  /// The review's `response`, an object; or what went wrong.
  const result<nlohmann::json>& said() const { return said_; }

private:
  result<nlohmann::json> read(std::string_view body) const;

  question asked_;
  std::string uid_;
  result<nlohmann::json> said_ = failure{.message = "it was not asked"};
};
using call_ptr = std::shared_ptr<call>;

class outcalls {
public:
  /// Before each run of the pipeline. Forgets the answers that the last one did not need.
  void begin_run();
  /// The answered calls, in the order of `all`; none if one is missing. After that nothing more is
  /// asked in this run: it would rest on a guess.
  std::vector<call_ptr> ask(std::vector<question> all);
  /// Whether this run lacked an answer: then what it came to is void.
  bool waits() const { return !open_.empty(); }
  /// Those to be made, in any order or at once. Each must hear() before the next run.
  std::vector<call_ptr> take_open() { return std::exchange(open_, {}); }

  /// Whether this run may go on as if the missing answers changed nothing.
  bool hopes() const { return !hoped_.empty(); }
  /// What such a run came to.
  void put_by(step outcome) { put_by_ = std::move(outcome); }
  /// That, once, if all answers were as hoped: another run would come to the same.
  std::optional<step> take_confirmed();

  /// Ends this run with a failure, from where none can be returned. The first counts.
  void fail(failure why);
  const std::optional<failure>& failed() const { return failed_; }

private:
  using key = std::pair<std::string_view, std::string_view>; // whom, request: in the call
  std::map<key, call_ptr> used_;                             // by this run
  std::map<key, call_ptr> earlier_;
  std::vector<call_ptr> open_;
  std::vector<call_ptr> hoped_;
  std::optional<step> put_by_;
  std::optional<failure> failed_;
};

/// What a step returns that lacks an answer. No client sees it.
failure unanswered();

} // namespace troupe::pipeline
