#include "actors/api/http/pretty.hpp"

namespace troupe::http {
namespace {

class indenter {
public:
  explicit indenter(std::size_t room) : room_(room) {}

  void take(char c) {
    if (in_text_)
      return take_text(c);
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t')
      return;
    auto closes = c == '}' || c == ']';
    if (opened_ && !closes)
      line(++depth_);
    if (!opened_ && closes)
      line(--depth_);
    opened_ = c == '{' || c == '[';
    in_text_ = c == '"';
    out_ += c;
    if (c == ',')
      line(depth_);
    if (c == ':')
      out_ += ' ';
  }
  std::string done() { return std::move(out_); }

private:
  void take_text(char c) {
    in_text_ = c != '"' || escaped_;
    escaped_ = c == '\\' && !escaped_;
    out_ += c;
  }
  void line(std::size_t depth) {
    if (out_.size() < room_)
      out_.append("\n").append(2 * depth, ' ');
  }

  std::size_t room_; // bytes after which lines are no longer broken
  std::string out_;
  std::size_t depth_ = 0;
  bool opened_ = false; // the last thing was an opening bracket
  bool in_text_ = false;
  bool escaped_ = false;
};

} // namespace

std::string indented(std::string_view json) {
  indenter out{4 * json.size() + (8U << 20U)}; // deep nesting would multiply the text by 500
  for (const char c : json)
    out.take(c);
  return out.done();
}

} // namespace troupe::http
