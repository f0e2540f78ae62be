// The objects in the files of a manifests directory, and the order in which they are applied. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "config/base/result.hpp"

#include <map>

namespace troupe::manifests {

struct object {
  std::string api_version;
  std::string kind;
  std::string ns; // as written
  std::string name;
  std::string body;     // JSON, without what a server sets
  std::size_t line = 1; // where its document begins
  bool applied = false;
  std::string refusal{}; // why the last try failed
};

/// The objects of a YAML or JSON file, with Lists taken apart. A file of comments has none. Fails
/// with invalid, naming the line.
result<std::vector<object>> objects_in(std::string_view bytes);

struct file {
  std::string stamp; // changes when the file does
  result<std::vector<object>> content = std::vector<object>{};
};
using files = std::map<std::string, file>; // by path

/// What is not applied yet: namespaces, definitions and what pods refer to first, admission last;
/// else by path and position. Of an object that is there twice only the first counts; the others
/// get a refusal, and are applied when the first goes.
std::vector<object*> pending(files& in);

/// The API's refusal, without the object's values: more people may read findings than the files.
std::string refusal_of(const object& one, const failure& why);

/// One for each file that is broken and for each object with a refusal.
checkup::findings findings_of(const files& all);

} // namespace troupe::manifests
