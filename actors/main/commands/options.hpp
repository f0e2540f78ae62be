// The command line as a subcommand sees it: it names its options, which are filled before it runs.
//
//   command greet_command(options& line) {
//     auto name = std::make_shared<std::string>("you");
//     line.add("--name", *name, "who is greeted (default you)");
//     return [name](const common_options&) -> result<int> {
//       std::cout << "hello, " << *name << std::endl;
//       return 0;
//     };
//   }
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <vector>

namespace CLI { // NOLINT(readability-identifier-naming): not ours
class App;
class Option;
} // namespace CLI

namespace troupe::program {

/// What every command takes.
struct common_options {
  std::string data_dir; // absolute
  bool named = false;   // by --data-dir
};

/// What a command does once the command line has been read. Prints, and answers with the exit code.
/// A failure is told on standard error; the exit code is 2 for bad_request (wrong usage), else 1.
using command = std::function<result<int>(const common_options&)>;

/// One option or argument, and what it must be like.
class option {
public:
  explicit option(CLI::Option* of) : of_(of) {}
  option& required();
  option& one_of(std::initializer_list<const char*> all);
  option& existing_file();
  option& within(std::uint64_t low, std::uint64_t high);
  option& split_at_commas();
  option& needs(const char* other);
  /// Sets it once the option is given.
  option& tell(bool& given);

private:
  CLI::Option* of_;
};

class options {
public:
  explicit options(CLI::App& of) : of_(of) {}

  /// "--name", "-o,--output", or an argument's "name". The field has the default.
  option add(const char* name, std::string& into, const char* help);
  option add(const char* name, std::uint32_t& into, const char* help);
  option add(const char* name, std::uint64_t& into, const char* help);
  option add(const char* name, double& into, const char* help);
  option add(const char* name, std::vector<std::string>& into, const char* help);
  option add(const char* name, std::vector<std::uint64_t>& into, const char* help);
  option add(const char* name, bool& flag, const char* help);
  /// Takes whatever follows, and ignores it.
  void ignore_the_rest();
  /// Stands below the options in --help; made only then.
  void explain(std::function<std::string()> text);

private:
  CLI::App& of_;
};

} // namespace troupe::program
