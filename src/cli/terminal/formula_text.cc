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
    {"rightarrow", "→"}, {"implies", "⇒"},     {"Rightarrow", "⇒"}, {"degree", "°"}, {"circ", "°"},
    {"ldots", "..."},    {"dots", "..."},      {"sum", "∑"},        {"int", "∫"},    {"alpha", "α"},
    {"beta", "β"},       {"theta", "θ"},       {"Delta", "Δ"},      {"quad", "  "},  {"left", ""},
    {"right", ""},       {"displaystyle", ""},
}};
constexpr std::array<std::string_view, 9> kPlainGroups{
    "text", "boxed", "mathrm", "mathbf", "textbf", "mathit", "operatorname", "bar", "overline"};

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// In brackets if it would be misread beside an operator.
std::string as_operand(const std::string& text) {
  const bool is_single = text.find_first_of(" +-*/=") == std::string::npos;
  return is_single ? text : "(" + text + ")";
}

class FormulaReader {
 public:
  explicit FormulaReader(std::string_view latex) : rest_(latex) {}

  /// Reads up to the end of the group or of the formula.
  std::string read() {
    std::string text;
    while (!rest_.empty() && rest_.front() != '}') { text += part(); }
    return text;
  }
  /// Reads on after a closing brace that opened nothing.
  bool skip_brace() {
    if (rest_.empty()) { return false; }
    rest_.remove_prefix(1);
    return true;
  }

 private:
  std::string part() {
    const char c = rest_.front();
    if (c == '{') { return group(); }
    rest_.remove_prefix(1);
    if (c == '\\') { return command(); }
    if (c == '^' && (rest_.starts_with('2') || rest_.starts_with('3'))) {
      const char power = rest_.front();
      rest_.remove_prefix(1);
      return power == '2' ? "²" : "³";
    }
    return std::string(1, c);
  }

  /// A group in braces, or a single part.
  std::string group() {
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

  std::string command() {
    const auto end = std::ranges::find_if_not(rest_, is_letter);
    const std::string_view name = rest_.substr(0, static_cast<std::size_t>(end - rest_.begin()));
    if (name.empty()) { return spacing(); }
    rest_.remove_prefix(name.size());
    if (name.ends_with("frac")) {
      const std::string above = as_operand(group());
      return above + "/" + as_operand(group());
    }
    if (name == "sqrt") { return "√" + as_operand(group()); }
    if (std::ranges::find(kPlainGroups, name) != kPlainGroups.end()) { return group(); }
    const auto symbol = std::ranges::find(kSymbols, name, &Symbol::first);
    return symbol != kSymbols.end() ? std::string(symbol->second) : "\\" + std::string(name);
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
    if (c == '`') { is_code_ = !is_code_; }
    (c == '\\' && !is_code_ ? held_ : out) += c;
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
