#include "actors/main/process/output.hpp"

#include "config/base/printable.hpp"

#include <cstdio>
#include <iostream>
#include <string>

namespace troupe::program {
namespace {

/// Keeps nothing, so threads may share it as they share the FILE.
class guarded_output final : public std::streambuf {
public:
  guarded_output(std::FILE* to, bool is_log) : to_(to), is_log_(is_log) {}

protected:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    std::string out;
    auto safe = printable({text, static_cast<std::size_t>(size)});
    if (is_log_)
      for (const char& c : safe)
        (out += c) += c == '\n' && &c != &safe.back() ? "  | " : "";
    else
      out = std::move(safe);
    return std::fwrite(out.data(), 1, out.size(), to_) == out.size() ? size : 0;
  }

  int_type overflow(int_type one) override {
    if (one == traits_type::eof())
      return traits_type::not_eof(one);
    auto c = traits_type::to_char_type(one);
    return xsputn(&c, 1) == 1 ? one : traits_type::eof();
  }

  int sync() override { return std::fflush(to_); }

private:
  std::FILE* to_;
  bool is_log_;
};

} // namespace

void guard_output() {
  // Never destroyed: the streams are flushed after all statics have gone.
  static auto* const out = new guarded_output{stdout, false};
  static auto* const log = new guarded_output{stderr, true};
  std::cout.rdbuf(out);
  std::cerr.rdbuf(log);
  std::clog.rdbuf(log);
}

bool write_unguarded(std::string_view bytes) {
  return std::fwrite(bytes.data(), 1, bytes.size(), stdout) == bytes.size()
         && std::fflush(stdout) == 0;
}

} // namespace troupe::program
