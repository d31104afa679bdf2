#include "cli/terminal/formula_text.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kFormulaBytesMax = 2000;  // a longer one is no formula
constexpr int kDepthMax = 20;                   // of groups

using Symbol = std::pair<std::string_view, std::string_view>;
constexpr std::array<Symbol, 32> kSymbols{{
    {"times", "×"},      {"div", "÷"},         {"cdot", "·"},       {"pm", "±"},     {"leq", "≤"},
    {"le", "≤"},         {"geq", "≥"},         {"ge", "≥"},         {"neq", "≠"},    {"ne", "≠"},
    {"approx", "≈"},     {"equiv", "≡"},       {"to", "→"},         {"infty", "∞"},  {"pi", "π"},
    {"rightarrow", "→"}, {"implies", "⇒"},     {"Rightarrow", "⇒"}, {"degree", "°"}, {"circ", "∘"},
    {"ldots", "..."},    {"dots", "..."},      {"sum", "∑"},        {"int", "∫"},    {"alpha", "α"},
    {"beta", "β"},       {"theta", "θ"},       {"Delta", "Δ"},      {"quad", "  "},  {"left", ""},
    {"right", ""},       {"displaystyle", ""},
}};
constexpr std::array<std::string_view, 7> kPlainGroups{"text",   "boxed",  "mathrm",      "mathbf",
                                                       "textbf", "mathit", "operatorname"};
/// A superscript that is one of these has a character of its own.
constexpr std::array<Symbol, 3> kRaised{{{"2", "²"}, {"3", "³"}, {"∘", "°"}}};

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_of_number(char c) { return is_digit(c) || c == '.'; }

/// In brackets if it would be misread beside an operator.
std::string as_operand(const std::string& text) {
  const std::string_view bare = std::string_view(text).substr(text.starts_with("√") ? 3 : 0);
  const bool is_single = std::ranges::all_of(bare, is_of_number) ||
                         std::ranges::all_of(bare, is_letter) ||
                         std::ranges::find(kSymbols, bare, &Symbol::second) != kSymbols.end();
  return is_single ? text : "(" + text + ")";
}

class FormulaReader {
 public:
  explicit FormulaReader(std::string_view latex) : rest_(latex) {}

  /// Reads up to the end of the group or of the formula.
  std::string read() {
    std::string text;
    while (!rest_.empty() && rest_.front() != '}') { text += part(trimmed(text)); }
    return text;
  }
  /// Reads on after a closing brace that opened nothing.
  bool skip_brace() {
    if (rest_.empty()) { return false; }
    rest_.remove_prefix(1);
    return true;
  }

 private:
  /// `before` is the text of the group so far.
  std::string part(std::string_view before = {}) {
    const char c = rest_.front();
    if (c == '{') { return group(); }
    rest_.remove_prefix(1);
    if (c == '\\') { return command(before); }
    if (c != '^' && c != '_') { return std::string(1, c); }
    if (rest_.size() > 1 && is_digit(rest_[0]) && is_digit(rest_[1])) {
      return std::string(1, c);  // 2^30 is not 2³0
    }
    const std::string script = group();
    const auto raised = std::ranges::find(kRaised, script, &Symbol::first);
    if (c == '^' && raised != kRaised.end()) { return std::string(raised->second); }
    return c + as_operand(script) + gap();
  }

  /// Returns a space if a digit follows, which would seem to belong to what was just read.
  [[nodiscard]] std::string gap() const {
    return !rest_.empty() && is_digit(rest_.front()) ? " " : "";
  }

  /// In brackets if a neighbour would seem to belong to its numerator or denominator.
  std::string fraction(std::string_view before) {
    const std::string above = as_operand(group());
    const std::string text = above + "/" + as_operand(group());
    const char last = before.empty() ? ' ' : before.back();
    const char next = trimmed(rest_).empty() ? ' ' : trimmed(rest_).front();
    if (is_letter(last) || last == '/' || before.ends_with("÷") || is_letter(next) ||
        std::string_view("^(0123456789").find(next) != std::string_view::npos ||
        rest_.starts_with("\\sqrt") || rest_.starts_with("\\pi")) {
      return "(" + text + ")";
    }
    return is_digit(last) ? " " + text : text;  // a mixed number
  }

  /// A group in braces, or a single part.
  std::string group() {
    while (rest_.starts_with(' ')) { rest_.remove_prefix(1); }
    if (rest_.empty()) { return {}; }
    if (rest_.front() != '{') { return part(); }
    rest_.remove_prefix(1);
    if (depth_ == kDepthMax) { return {}; }
    ++depth_;
    std::string text = read();
    --depth_;
    if (!rest_.empty()) { rest_.remove_prefix(1); }
    return text;
  }

  std::string command(std::string_view before) {
    const auto end = std::ranges::find_if_not(rest_, is_letter);
    const std::string_view name = rest_.substr(0, static_cast<std::size_t>(end - rest_.begin()));
    if (name.empty()) { return spacing(); }
    rest_.remove_prefix(name.size());
    if (name.ends_with("frac")) { return fraction(before); }
    if (name == "sqrt" && !rest_.starts_with('[')) {
      const std::string root = "√" + as_operand(group());
      return root + gap();
    }
    if (std::ranges::find(kPlainGroups, name) != kPlainGroups.end()) { return group(); }
    const auto symbol = std::ranges::find(kSymbols, name, &Symbol::first);
    if (symbol != kSymbols.end()) { return std::string(symbol->second); }
    std::string text = "\\" + std::string(name);
    if (rest_.starts_with('[') && rest_.find(']') != std::string_view::npos) {
      text += rest_.substr(0, rest_.find(']') + 1);
      rest_.remove_prefix(rest_.find(']') + 1);
    }
    while (rest_.starts_with('{')) { text += "{" + group() + "}"; }
    return text;
  }

  /// After a backslash: a space of some width, a new line, or a character that means itself.
  std::string spacing() {
    if (rest_.empty()) { return "\\"; }
    const char c = rest_.front();
    rest_.remove_prefix(1);
    if (c == '\\') { return "\n"; }
    if (c == '!') { return {}; }
    return std::string(1, c == ',' || c == ';' || c == ':' ? ' ' : c);
  }

  std::string_view rest_;
  int depth_ = 0;
};

}  // namespace

std::string plain_formula(std::string_view latex) {
  FormulaReader reader(trimmed(latex));
  std::string text;
  do { text += reader.read(); } while (reader.skip_brace());
  return text;
}

std::string FormulaText::add(std::string_view text) {
  std::string out;
  for (const char c : text) { take(c, out); }
  return out;
}

void FormulaText::take(char c, std::string& out) {
  if (held_.empty()) {
    // Code ends with as many backquotes as it began with.
    if (c != '`' && quotes_ >= fence_) { fence_ = fence_ == 0 ? quotes_ : 0; }
    quotes_ = c == '`' ? quotes_ + 1 : 0;
    (c == '\\' && fence_ == 0 ? held_ : out) += c;
    return;
  }
  held_ += c;
  if (held_.size() == 2) {
    if (c != '(' && c != '[') { out += std::exchange(held_, {}); }
    return;
  }
  if (held_.ends_with(held_[1] == '(' ? "\\)" : "\\]")) {
    out += plain_formula(std::string_view(held_).substr(2, held_.size() - 4));
    held_.clear();
  } else if (held_.size() > kFormulaBytesMax) {
    out += std::exchange(held_, {});
  }
}

std::string FormulaText::finish() { return std::exchange(held_, {}); }

}  // namespace murmur::cli
