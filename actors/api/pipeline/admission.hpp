// The hook between decoding and storing: a chain of admission plugins. Kubernetes' own are in
// actors/api/admission.
//
// A plugin is pure: it reads the request, the object and the view, changes or refuses the object,
// and adds to the transaction the predicates of all that its decision relied on.
#pragma once

#include "actors/api/pipeline/environment.hpp"
#include "config/api/request.hpp"
#include "config/base/result.hpp"
#include "store/base/view.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::pipeline {

/// For the audit log's annotations: key and value.
using audit_notes = std::vector<std::pair<std::string, std::string>>;

struct context;

/// What an admission plugin sees and may touch.
struct admission {
  enum class operation : std::uint8_t { create, update, remove, connect };
  operation what = operation::create;
  const api::request& request;
  const schema::resource& of;
  const store::view& view;
  const environment& env;
  nlohmann::json* object = nullptr;    // what will be stored; null of remove
  const nlohmann::json* old = nullptr; // null of create
  store::transaction& write;           // add the predicates of all that the decision relied on
  std::vector<std::string>& warnings;
  audit_notes& notes;
  bool default_again = false; // set by a mutating plugin that added what has defaults
  bool* expected = nullptr; // set when what was missing is being made: the request may wait for it
  std::string* contended = nullptr; // a key that many creates change at once; null: of no interest
  context* in = nullptr;            // the request on its way; for configured.hpp
  bool again = false; // the second pass of mutation: a configured plugin changed the object
  /// Who wants a second turn, and the object as they left it.
  std::vector<std::pair<std::string, std::shared_ptr<const nlohmann::json>>> invoked{};
};

using admission_act = std::function<result<void>(admission&)>;

struct admission_plugin {
  std::string name;
  admission_act mutate{};
  admission_act validate{};
  bool by_default = true;
  bool configured = false; // by users: webhooks, policies (configured.hpp)
};

/// A whole step of a chain, and what may be done beside it; answers what the step does.
using around_step = std::function<result<void>(admission&, const admission_act& step)>;

/// All `mutate` run in order, then defaults and validation, then all `validate` in order.
struct admission_chain {
  std::vector<admission_plugin> plugins;
  around_step around_mutate{}; // none: the step alone
  around_step around_validate{};
};

} // namespace troupe::pipeline
