// The words, signs and literals of an expression.
#include "config/cel/library/shared.hpp"
#include "config/cel/syntax.hpp"
#include "config/cel/utf8.hpp"

#include <boost/locale/utf.hpp>

#include <cctype>
#include <cmath>

namespace troupe::cel {
namespace {

bool in_word(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }
bool is_hex(char c) { return std::isxdigit(static_cast<unsigned char>(c)) != 0; }

class scanner {
public:
  scanner(std::string_view source, evaluation& constants) : in_(source), constants_(constants) {}

  token next() {
    skip_blanks();
    start_ = at_;
    if (at_ == in_.size())
      return made(token::sort::end);
    if (is_digit(peek()) || (peek() == '.' && is_digit(peek(1))))
      return made(token::sort::constant, number());
    auto bytes = take_one_of("bB");
    auto raw = take_one_of("rR");
    bytes = bytes || take_one_of("bB");
    if (peek() == '"' || peek() == '\'')
      return made(token::sort::constant, quoted(bytes, raw));
    at_ = start_;
    if (in_word(peek()))
      return word();
    if (take("`"))
      return quoted_word();
    if (take("&&") || take("||") || take("==") || take("!=") || take("<=") || take(">=")
        || take_one_of("()[]{}.,:?+-*/%!<>"))
      return made(token::sort::sign);
    refuse("token recognition error at: '"
           + std::string{in_.substr(at_, behind_character(in_, at_) - at_)} + "'");
  }

private:
  char peek(std::size_t ahead = 0) const {
    return at_ + ahead < in_.size() ? in_[at_ + ahead] : '\0';
  }
  bool take(std::string_view wanted) {
    auto there = in_.substr(at_).starts_with(wanted);
    at_ += there ? wanted.size() : 0;
    return there;
  }
  bool take_one_of(std::string_view any) {
    auto there = any.find(peek()) != any.npos;
    at_ += there ? 1 : 0;
    return there;
  }
  void take_while(bool (*fits)(char)) {
    while (fits(peek()))
      ++at_;
  }
  std::string_view taken() const { return in_.substr(start_, at_ - start_); }
  token made(token::sort what, value constant = {}) const {
    return {what, static_cast<std::uint32_t>(start_), taken(), constant};
  }
  [[noreturn]] void refuse(const std::string& why) const {
    throw syntax_error{static_cast<std::uint32_t>(start_), "Syntax error: " + why};
  }

  void skip_blanks() {
    for (;;)
      if (take("//"))
        at_ = std::min(in_.find('\n', at_), in_.size());
      else if (!take_one_of(" \t\r\n\f"))
        return;
  }

  token word() {
    take_while(in_word);
    if (taken() == "true" || taken() == "false")
      return made(token::sort::constant, of_bool(taken() == "true"));
    return made(taken() == "null" ? token::sort::constant
                : taken() == "in" ? token::sort::sign
                                  : token::sort::word);
  }

  token quoted_word() {
    take_while([](char c) { return in_word(c) || c == '.' || c == '-' || c == '/' || c == ' '; });
    auto out = made(token::sort::quoted_word);
    out.text.remove_prefix(1);
    if (out.text.empty() || !take("`"))
      refuse("a name between backticks has letters, digits, spaces and _ . - /");
    return out;
  }

  value number() {
    if (is_hex(peek(2)) && (take("0x") || take("0X"))) {
      take_while(is_hex);
      return whole(taken().substr(2), 16);
    }
    take_while(is_digit);
    auto digits = taken();
    if (is_digit(peek(1)) && take("."))
      take_while(is_digit);
    if (is_digit(peek(peek(1) == '+' || peek(1) == '-' ? 2 : 1)) && take_one_of("eE")) {
      take_one_of("+-");
      take_while(is_digit);
    }
    if (taken().size() == digits.size())
      return whole(digits, 10);
    auto out = read_real(taken());
    if (out.failed())
      refuse("invalid double literal");
    return out;
  }

  value whole(std::string_view digits, int base) {
    auto read = read_whole<std::uint64_t>(digits, base);
    auto natural = take_one_of("uU");
    if (!read || (!natural && *read > std::uint64_t{1} << 63U))
      refuse(natural ? "invalid uint literal" : "invalid int literal");
    return natural ? of_natural(*read) : of_integer(static_cast<std::int64_t>(*read));
  }

  value quoted(bool bytes, bool raw) {
    auto quote = in_.substr(at_, peek() == peek(1) && peek() == peek(2) ? 3 : 1);
    at_ += quote.size();
    std::string out;
    while (!take(quote)) {
      if (at_ == in_.size() || (quote.size() == 1 && (peek() == '\n' || peek() == '\r')))
        refuse("a string without its closing quote");
      if (!raw && take("\\"))
        escape(bytes, out);
      else if (take("\r\n") || take("\r"))
        out += '\n';
      else
        out += in_[at_++];
    }
    return constants_.text(out, bytes ? kind::bytes : kind::string);
  }

  void escape(bool bytes, std::string& out) {
    constexpr std::string_view written = "abfnrtv\\?\"'`";
    constexpr std::string_view meant = "\a\b\f\n\r\t\v\\?\"'`";
    if (auto which = written.find(peek()); take_one_of(written)) {
      out += meant[which];
      return;
    }
    const std::size_t width = take_one_of("xX") ? 2 : take("u") ? 4 : take("U") ? 8 : 3;
    auto code = read_whole<std::uint32_t>(in_.substr(at_, width), width == 3 ? 8 : 16);
    if (!code || at_ + width > in_.size() || (width <= 3 ? *code > 0xff : bytes)
        || !boost::locale::utf::is_valid_codepoint(*code))
      refuse("invalid escape sequence in a string");
    at_ += width;
    if (bytes)
      out += static_cast<char>(*code);
    else
      append_character(out, *code);
  }

  std::string_view in_;
  evaluation& constants_;
  std::size_t start_ = 0;
  std::size_t at_ = 0;
};

} // namespace

bool is_utf8(std::string_view bytes) {
  namespace utf = boost::locale::utf;
  for (auto at = bytes.begin(); at != bytes.end();)
    if (!utf::is_valid_codepoint(utf::utf_traits<char>::decode(at, bytes.end())))
      return false;
  return true;
}

std::vector<token> tokens_of(std::string_view source, evaluation& constants) {
  scanner in{source, constants};
  std::vector<token> out{in.next()};
  while (out.back().what != token::sort::end)
    out.push_back(in.next());
  return out;
}

} // namespace troupe::cel
