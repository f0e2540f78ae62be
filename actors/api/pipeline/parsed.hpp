// The objects of records, each parsed once for all watches of a process. An object shares its bytes
// with the record, and is remembered for as long as anybody holds it: an informer, a feed.
#pragma once

#include "actors/api/pipeline/watch.hpp"

#include <memory>
#include <string>

namespace troupe::pipeline {

/// An object, and what watches select it by besides its metadata.
struct parsed_object {
  api::object object;
  veil under = veil::none;
  std::string node; // of a pod; empty: none
};

/// Thread-safe. A copy shares what is remembered, and objects may outlive all copies.
class parsed_objects {
public:
  parsed_objects();
  /// Fails on a record that is not an object.
  result<std::shared_ptr<const parsed_object>> of(const store::record_ptr& record) const;

private:
  struct table;
  struct holder;
  std::shared_ptr<table> table_;
};

/// As those of watch.hpp, with objects that are shared.
result<seen_change> see(const store::change& c, const parsed_objects& objects);
bool initial_events(const store::view& view, const watch_plan& plan, const parsed_objects& objects,
                    std::string& from, std::size_t most,
                    const std::function<void(api::event)>& emit);

} // namespace troupe::pipeline
