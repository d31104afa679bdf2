#include "answers/sums/terms.h"

#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <utility>

#include "answers/language/numbers.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::sums {
namespace {

using Kind = Term::Kind;

constexpr std::string_view kDigits = "0123456789";
constexpr std::size_t kUnitWordsMax = 3;

/// Each meaning with its spellings. '_' is mere layout, and 'o' the "of" after a percentage.
constexpr auto kSpellings = std::to_array<std::pair<char, std::string_view>>({
    {'+', " + ＋ plus "},
    {'-', " - − – minus moins menos "},
    {'*', R"( * × · ⋅ \* \times \cdot )"},
    {'/', R"( / ÷ \div )"},
    {'^', " ^ "},
    {'(', " ( （ "},
    {')', " ) ） "},
    {'%', R"( % ％ \% percent Prozent procent )"},
    {'=', " = ＝ is equals equal ist sind ergibt beträgt est font fait égal es son è é 等于 "},
    {'~', R"( ≈ \approx about approximately etwa ungefähr environ aproximadamente circa )"},
    {'o', " of von de di van "},
    {'f', R"( \frac \dfrac \tfrac )"},
    {'_', R"( ** & \( \) \[ \] \, \; \! \left \right \text \textbf \mathrm \mathbf \boxed \quad )"},
});

/// These are signs only between two numbers: "3 times a day" has none.
constexpr auto kSignWords = std::to_array<std::pair<char, std::string_view>>({
    {'*',
     "times|multiplied by|mal|multipliziert mit|fois|multiplié par|multiplicado por|vezes|乘以|乘"},
    {'/', "divided by|geteilt durch|durch|divisé par|dividido por|dividido entre|diviso|除以"},
    {'+', "más|più|加上|加"},
    {'-', "meno|减去|减"},
});

char meaning_of(std::string_view word) {
  static const auto kMeanings = [] {
    std::map<std::string_view, char> meanings;
    for (auto [meaning, rest] : kSpellings) {
      for (; rest.size() > 1; rest.remove_prefix(rest.find(' ', 1))) {
        meanings.emplace(rest.substr(1, rest.find(' ', 1) - 1), meaning);
      }
    }
    return meanings;
  }();
  const auto found = kMeanings.find(word);
  return found == kMeanings.end() ? '\0' : found->second;
}

UChar32 first_of(std::string_view text) {
  return static_cast<UChar32>(first_code_point(text).code);
}

std::size_t digits_at(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(kDigits, at), text.size()) - at;
}

/// Returns the figure, word, command or character with which a text begins.
std::string_view first_piece(std::string_view text) {
  if (digits_at(text, 0) > 0) { return text.substr(0, document::figure_size(text)); }
  if (text.starts_with("**")) { return text.substr(0, 2); }
  const std::size_t begin = text[0] == '\\' ? 1 : 0;
  std::size_t end = begin;
  while (u_isalpha(first_of(text.substr(end))) != 0) {
    end += first_code_point(text.substr(end)).size;
  }
  return text.substr(0, end > begin ? end : end + first_code_point(text.substr(end)).size);
}

class TermReader {
 public:
  explicit TermReader(std::string_view text) : rest_(text) {}

  std::vector<Term> read() {
    while (!rest_.empty()) {
      if (follows_value() && take_sign_word()) { continue; }
      piece_ = first_piece(rest_);
      rest_.remove_prefix(piece_.size());
      const UChar32 first = first_of(piece_.substr(piece_.size() > 1 && piece_[0] == '\\' ? 1 : 0));
      if (piece_ == "\n" || piece_ == "\\\\") {
        add(Kind::Line);
      } else if (u_charType(first) == U_CURRENCY_SYMBOL) {
        (follows(Kind::Number) ? terms_.back().currency : currency_) = piece_;
      } else if (u_isUWhiteSpace(first) == 0) {
        take(meaning_of(piece_));
      }
      touches_number_ = digits_at(piece_, 0) > 0;
      if (touches_number_) { skip_ellipsis(); }
    }
    return std::move(terms_);
  }

 private:
  [[nodiscard]] bool follows(Kind kind) const {
    return !terms_.empty() && terms_.back().kind == kind;
  }
  [[nodiscard]] bool follows_value() const { return follows(Kind::Number) || follows(Kind::Close); }
  [[nodiscard]] bool follows_unit() const { return follows_value() && !terms_.back().unit.empty(); }

  void add(Kind kind, char sign = 0) {
    terms_.push_back({kind, piece_, sign, false, std::exchange(currency_, {})});
  }

  bool take_sign_word() {
    if (u_isalpha(first_of(rest_)) == 0) { return false; }
    for (auto [sign, words] : kSignWords) {
      while (!words.empty()) {
        const std::string_view word = take_before(words, "|");
        if (!rest_.starts_with(word)) { continue; }
        const UChar32 next = first_of(trimmed(rest_.substr(word.size())));
        if (u_isdigit(next) == 0 && u_charType(next) != U_CURRENCY_SYMBOL) { continue; }
        piece_ = rest_.substr(0, word.size());
        rest_.remove_prefix(word.size());
        add(Kind::Sign, sign);
        return true;
      }
    }
    return false;
  }

  /// Long decimals may be cut off anyway, so the dots of 3.1415... add nothing.
  void skip_ellipsis() {
    const std::size_t mark = piece_.find_last_not_of(kDigits);
    if (mark == piece_.npos || digits_at(piece_, mark + 1) <= 3) { return; }
    for (const std::string_view dots : {"...", "..", "\u2026"}) {
      if (rest_.starts_with(dots)) { return rest_.remove_prefix(dots.size()); }
    }
  }

  void take(char meaning) {
    if (meaning == '_') { return; }
    if (digits_at(piece_, 0) > 0) { return add(Kind::Number, std::exchange(minus_, '\0')); }
    if (meaning == 'f' || piece_ == "{" || piece_ == "}") { return take_brace(); }
    if (meaning == '(' || meaning == ')') { return add(meaning == '(' ? Kind::Open : Kind::Close); }
    if (meaning == '=' || meaning == '~') {
      if (!follows(Kind::Equals)) { add(Kind::Equals); }
      if (meaning == '~') { terms_.back().sign = meaning; }
    } else if (meaning == '%' && follows(Kind::Number)) {
      terms_.back().is_percent = true;
    } else if (const char sign = as_sign(meaning); sign != 0) {
      take_sign(sign);
    } else {
      take_word();
    }
  }

  [[nodiscard]] char as_sign(char meaning) const {
    const bool is_spaced = follows_value() && !touches_number_ && rest_.starts_with(' ');
    // "0x19" is hexadecimal.
    const bool joins = touches_number_ && digits_at(rest_, 0) > 0 && terms_.back().text != "0";
    if ((is_spaced || joins) && piece_ == "x") { return '*'; }
    if (is_spaced && piece_ == ":" && !follows_unit() && terms_.back().text.size() > 1) {
      return '/';
    }
    if (meaning != 'o') { return meaning == '%' ? '\0' : meaning; }
    return follows_value() && terms_.back().is_percent && !follows_unit() ? '*' : '\0';
  }

  void take_sign(char sign) {
    const bool is_before_word = u_isalpha(first_of(rest_)) != 0 || rest_.starts_with("\\text");
    if (sign == '^' && follows_unit()) {
      rest_.remove_prefix(digits_at(rest_, 0));  // m^2
    } else if (sign == '-' && !follows_value() && !rest_.starts_with(' ') &&
               (digits_at(rest_, 0) > 0 || u_charType(first_of(rest_)) == U_CURRENCY_SYMBOL ||
                rest_.starts_with("\\$"))) {
      minus_ = sign;
    } else if (sign != '/' || !follows_value() || !is_before_word) {  // not km/h
      add(Kind::Sign, sign);
    }
  }

  void take_word() {
    const bool is_word = u_isalpha(first_of(piece_)) != 0;
    const bool may_be_unit = is_word ? u_charType(first_of(piece_)) == U_OTHER_LETTER ||
                                           piece_.find_first_of("ghlLms") == 0 ||
                                           first_code_point(piece_).size < piece_.size()
                                     : follows_unit() && (piece_ == "²" || piece_ == "³");
    if (follows(Kind::Equals) && (piece_ == "to" || piece_ == "à")) { return; }
    if (may_be_unit && follows_value() && terms_.back().unit.size() < kUnitWordsMax) {
      return terms_.back().unit.push_back(piece_);
    }
    if (is_word) { return add(touches_number_ ? Kind::Symbol : Kind::Word); }
    const bool ends = std::string_view(".,:;!?|#。，：；").find(piece_) != std::string_view::npos;
    add(ends && !rest_.starts_with('.') ? Kind::Stop : Kind::Symbol);
  }

  /// Reads \frac{a}{b} as ((a) / (b)). Other braces group only after a power or a symbol.
  void take_brace() {
    if (piece_ == "{") {
      const bool groups =
          follows(Kind::Symbol) || (follows(Kind::Sign) && terms_.back().sign == '^');
      braces_ += groups ? 'g' : std::exchange(next_brace_, '_');
      if (braces_.back() != '_') { add(Kind::Open); }
    } else if (piece_ != "}") {
      add(Kind::Open);
      next_brace_ = 'n';
    } else if (!braces_.empty()) {
      const char closed = braces_.back();
      braces_.pop_back();
      if (closed != '_') { add(Kind::Close); }
      if (closed == 'd') { add(Kind::Close); }
      if (closed == 'n') {
        add(Kind::Sign, '/');
        next_brace_ = 'd';
      }
    }
  }

  std::string_view rest_;
  std::string_view piece_;
  std::vector<Term> terms_;
  bool touches_number_ = false;
  std::string_view currency_;  // of the next number
  char minus_ = 0;             // likewise
  std::string braces_;         // the open ones: numerator, denominator, group, or '_'
  char next_brace_ = '_';
};

struct Operand {
  double value = 0;
  bool is_percent = false;
};

Operand joined(Operand a, char sign, Operand b) {
  if (sign == '^') { return {std::pow(a.value, b.value)}; }
  if (sign == '*' || sign == '/') { return {sign == '*' ? a.value * b.value : a.value / b.value}; }
  const double added = b.is_percent && !a.is_percent ? a.value * b.value : b.value;  // 80 + 19%
  return {sign == '+' ? a.value + added : a.value - added, a.is_percent && b.is_percent};
}

}  // namespace

std::vector<Term> terms_of(std::string_view text) { return TermReader(text).read(); }

Terms calculation_in(Terms before) {
  std::size_t at = before.size();
  const auto follows = [&](Kind kind, std::size_t back = 1) {
    return at >= back ? before[at - back].kind == kind : kind == Kind::Line;
  };
  int depth = 0;
  std::size_t numbers = 0;
  for (;; --at) {
    for (; follows(Kind::Close); --at) { ++depth; }
    if (!follows(Kind::Number)) { return {}; }
    if (before[at - 1].sign == '-' && at < before.size() && before[at].sign == '^') { return {}; }
    ++numbers;
    for (--at; depth > 0 && follows(Kind::Open); --at) { --depth; }
    const bool is_bullet = follows(Kind::Line, 2) && at > 0 && before[at - 1].sign != '+' &&
                           *before[at - 1].text.end() == ' ';
    if (!follows(Kind::Sign) || is_bullet) { break; }
  }
  const bool touches_value = follows(Kind::Number);  // 2 1/2; 2 times 3 + 4
  const bool touches_text = at > 0 && before[at - 1].text.end() == before[at].text.begin() &&
                            (follows(Kind::Word) || follows(Kind::Stop)) &&
                            first_code_point(before[at - 1].text).size == 1;  // log(2), 10:45
  const bool is_part = depth > 0 || touches_value || touches_text || follows(Kind::Symbol);
  return is_part || numbers < 2 ? Terms() : before.subspan(at);
}

double value_of(Terms calculation, std::span<const double> numbers) {
  std::vector<Operand> values;
  std::string signs;
  const auto close = [&](std::string_view those) {
    for (; !signs.empty() && those.find(signs.back()) != those.npos; signs.pop_back()) {
      const Operand second = values.back();
      values.pop_back();
      values.back() = joined(values.back(), signs.back(), second);
    }
  };
  auto number = numbers.begin();
  for (const Term& term : calculation) {
    if (term.kind == Kind::Number) {
      const double value = *number++ / (term.is_percent ? 100 : 1);
      values.push_back({term.sign == '-' ? -value : value, term.is_percent});
    } else if (term.kind == Kind::Close) {
      close("+-*/^");
      signs.pop_back();
    } else if (term.kind == Kind::Open) {
      signs += '(';
    } else {
      if (term.sign != '^') { close(term.sign == '+' || term.sign == '-' ? "+-*/^" : "*/^"); }
      signs += term.sign;
    }
  }
  close("+-*/^");
  return values.back().value;
}

}  // namespace murmur::sums
