// The grammar, by recursive descent.
#include "config/cel/syntax.hpp"
#include "config/cel/utf8.hpp"

#include <algorithm>
#include <array>

namespace troupe::cel {
namespace {

bool is_reserved(std::string_view word) {
  constexpr auto all = std::to_array<std::string_view>(
    {"as", "break", "const", "continue", "else", "for", "function", "if", "import", "let", "loop",
     "package", "namespace", "return", "var", "void", "while"});
  return std::ranges::find(all, word) != all.end();
}

/// How Kubernetes lets expressions name any property: `a__dash__b`, `__namespace__`.
std::string unescaped(std::string_view name) {
  if (name.size() > 4 && name.starts_with("__") && name.ends_with("__"))
    if (auto word = name.substr(2, name.size() - 4);
        is_reserved(word) || word == "true" || word == "false" || word == "null" || word == "in")
      return std::string{word};
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> escapes{
    {{"__underscores__", "__"}, {"__dot__", "."}, {"__dash__", "-"}, {"__slash__", "/"}}};
  std::string out;
  while (!name.empty()) {
    auto at = std::ranges::find_if(escapes, [&](auto& e) { return name.starts_with(e.first); });
    out += at == escapes.end() ? name.substr(0, 1) : at->second;
    name.remove_prefix(at == escapes.end() ? 1 : at->first.size());
  }
  return out;
}

/// How tightly a sign binds the two beside it; 0: it is no such sign.
int strength_of(const token& t) {
  auto s = t.what == token::sort::sign ? t.text : " ";
  if (s == "||" || s == "&&")
    return s == "||" ? 1 : 2;
  if (s == "==" || s == "!=" || s == "in" || s[0] == '<' || s[0] == '>')
    return 3;
  return s == "+" || s == "-" ? 4 : s == "*" || s == "/" || s == "%" ? 5 : 0;
}

[[noreturn]] void too_deep(std::uint32_t at) {
  throw syntax_error{at, "expression recursion limit exceeded: " + std::to_string(highest_tree)};
}

void add(node& to, node part) {
  to.height = std::max(to.height, part.height + 1);
  if (to.height > highest_tree)
    too_deep(to.at);
  to.parts.push_back(std::move(part));
}

/// Makes `inner` the first part of a new node in its place.
void wrap(node& inner, step what, std::uint32_t at, std::string name = {}) {
  node outer{.what = what, .at = at, .name = std::move(name)};
  add(outer, std::move(inner));
  inner = std::move(outer);
}

class parser {
public:
  parser(std::string_view source, evaluation& constants)
      : all_(tokens_of(source, constants)), constants_(constants) {}

  node whole() {
    auto out = expression();
    if (peek().what != token::sort::end)
      unexpected("<EOF>");
    return out;
  }

private:
  const token& peek(std::size_t ahead = 0) const {
    return all_[std::min(at_ + ahead, all_.size() - 1)];
  }
  bool sees(std::string_view sign, std::size_t ahead = 0) const {
    return peek(ahead).what == token::sort::sign && peek(ahead).text == sign;
  }
  bool take(std::string_view sign) {
    auto there = sees(sign);
    at_ += there ? 1 : 0;
    return there;
  }
  void expect(std::string_view sign) {
    if (!take(sign))
      unexpected("'" + std::string{sign} + "'");
  }
  [[noreturn]] void unexpected(const std::string& wanted) const {
    const std::string found{peek().what == token::sort::end ? "<EOF>" : peek().text};
    throw syntax_error{peek().at,
                       "Syntax error: mismatched input '" + found + "' expecting " + wanted};
  }
  std::string field_name() {
    if (peek().what != token::sort::word && peek().what != token::sort::quoted_word)
      unexpected("a name");
    return std::string{all_[at_++].text};
  }

  node expression() {
    if (++depth_ > highest_tree)
      too_deep(peek().at);
    auto out = binary(1);
    if (auto at = peek().at; take("?")) {
      wrap(out, step::choice, at, "_?_:_");
      add(out, binary(1));
      expect(":");
      add(out, expression());
    }
    --depth_;
    return out;
  }

  node binary(int weakest) {
    auto out = unary();
    for (int strength = 0; (strength = strength_of(peek())) >= weakest;) {
      const auto& sign = all_[at_++];
      auto what = strength == 1 ? step::any_of : strength == 2 ? step::all_of : step::call;
      if (what == step::call || out.what != what) // a chain of && is one node
        wrap(out, what, sign.at, sign.text == "in" ? "@in" : "_" + std::string{sign.text} + "_");
      add(out, binary(strength + 1));
    }
    return out;
  }

  bool sees_negative_number() const {
    return sees("-") && (peek(1).constant.is(kind::integer) || peek(1).constant.is(kind::real));
  }

  node unary() {
    auto at = peek().at;
    const std::string sign = sees("!") ? "!" : "-";
    auto odd = false;
    while (!sees_negative_number() && take(sign))
      odd = !odd;
    auto out = primary();
    while (sees(".") || sees("["))
      suffix(out);
    if (odd)
      wrap(out, step::call, at, sign + "_");
    return out;
  }

  void suffix(node& out) {
    const auto& sign = all_[at_++];
    wrap(out, sign.text == "[" ? step::index : step::select, sign.at);
    out.lenient = take("?");
    if (out.what == step::index) {
      out.name = "_[_]";
      add(out, expression());
      return expect("]");
    }
    out.name = field_name();
    out.on_receiver = !out.lenient && sees("(");
    if (out.on_receiver)
      arguments(out);
    else
      out.other = unescaped(out.name);
  }

  void arguments(node& call) {
    call.what = step::call;
    call.at = all_[at_++].at;
    for (auto more = !sees(")"); more; more = take(","))
      add(call, expression());
    expect(")");
    call = expanded(std::move(call));
  }

  node primary() {
    node out{.at = peek().at};
    if (sees_negative_number() || peek().what == token::sort::constant) {
      out.constant = constant();
    } else if (take("(")) {
      out = expression();
      expect(")");
    } else if (take("[")) {
      contents(out, step::list, "]");
    } else if (take("{")) {
      contents(out, step::map, "}");
    } else {
      named(out);
    }
    return out;
  }

  value constant() {
    auto negative = take("-");
    const auto& read = all_[at_++];
    auto least = read.constant.is(kind::integer) && read.constant.integer < 0;
    if (least && !negative)
      throw syntax_error{read.at, "Syntax error: invalid int literal"};
    if (least || !negative)
      return read.constant;
    return read.constant.is(kind::real) ? of_real(-read.constant.real)
                                        : of_integer(-read.constant.integer);
  }

  void named(node& out) {
    auto global = take(".");
    if (peek().what != token::sort::word)
      unexpected("an expression");
    out.what = step::name;
    out.name = field_name();
    if (is_reserved(out.name))
      throw syntax_error{out.at, "reserved identifier: " + out.name};
    if (sees("("))
      return arguments(out);
    std::size_t ahead = 0;
    while (sees(".", ahead) && peek(ahead + 1).what == token::sort::word)
      ahead += 2;
    if (sees("{", ahead)) {
      while (!take("{"))
        out.name += all_[at_++].text;
      contents(out, step::object, "}");
    } else if (global) {
      out.name.insert(0, "."); // no local has such a name
    }
  }

  void contents(node& out, step what, std::string_view end) {
    out.what = what;
    for (auto more = !take(","); more && !sees(end); more = take(",")) {
      auto if_present = take("?");
      if (what == step::object)
        add(out, {.at = peek().at, .constant = constants_.text(unescaped(field_name()))});
      else if (what == step::map)
        add(out, expression());
      if (what != step::list)
        expect(":");
      add(out, expression());
      out.parts.back().if_present = if_present;
    }
    expect(end);
  }

  std::vector<token> all_;
  evaluation& constants_;
  std::size_t at_ = 0;
  std::uint32_t depth_ = 0;
};

} // namespace

std::string complaint(std::string_view source, std::size_t at, std::string_view what) {
  constexpr std::size_t longest_shown = 1000;
  auto before = source.substr(0, at);
  auto start = before.rfind('\n') + 1; // 0 in the first line
  auto line = source.substr(start, source.find('\n', start) - start);
  auto column = count_characters(before.substr(start));
  auto out = "ERROR: <input>:" + std::to_string(std::ranges::count(before, '\n') + 1) + ":"
             + std::to_string(column + 1) + ": " + std::string{what};
  if (line.size() <= longest_shown)
    out += "\n | " + std::string{line} + "\n | " + std::string(column, '.') + "^";
  return out;
}

result<node> parse(std::string_view source, evaluation& constants) {
  if (source.size() > longest_source)
    return failure{reason::invalid,
                   "expression size exceeds limit: size: " + std::to_string(source.size())
                     + ", limit " + std::to_string(longest_source)};
  if (!is_utf8(source))
    return failure{reason::invalid, "the expression is not UTF-8"};
  try {
    return parser{source, constants}.whole();
  } catch (const syntax_error& wrong) {
    return failure{reason::invalid, complaint(source, wrong.at, wrong.what)};
  }
}

} // namespace troupe::cel
