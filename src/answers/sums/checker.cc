#include "answers/sums/checker.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "answers/language/numbers.h"
#include "answers/language/sentences.h"
#include "answers/language/words.h"
#include "answers/sums/readings.h"
#include "answers/sums/terms.h"
#include "base/text.h"

namespace murmur::sums {
namespace {

using document::Figure;
using enum Term::Kind;

constexpr std::size_t kWindowBytes = 600;  // an equation begins within so many before its result
constexpr std::size_t kLooksMax = 5000;    // at numbers; the rest of such a text stays unchecked
constexpr std::size_t kRestartsMax = 12;
constexpr std::ptrdiff_t kOthersMax = 30;
/// A reply that repeats so much of the text's beginning does not continue it.
constexpr std::size_t kRepeatedBytes = 16;

/// A slip is near the right value. A result that is far from it more likely means something else,
/// above all if there are units.
constexpr double kSlipShare = 0.25;
constexpr double kSlipShareWithUnits = 0.05;
constexpr double kMiscopyShare = 0.01;
/// Shorter results are rarely slips, and often jokes, exercises or clock times.
constexpr std::size_t kSlipDigitsMin = 3;

std::string digits_of(std::string_view figure) {
  std::string digits(figure);
  std::erase_if(digits, [](char it) { return it < '0' || it > '9'; });
  return digits;
}

/// Returns the same for "17.50" and "0,175".
std::string key_of(std::string_view figure) {
  std::string digits = digits_of(figure);
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits.erase(0, digits.find_first_not_of('0'));
}

/// Returns nothing for a code such as 007, or for more digits than a double holds.
std::optional<Figure> quantity_in(std::string_view text, char mark) {
  constexpr std::size_t kDigitsMax = 14;
  const bool is_code = text.starts_with('0') && !digits_of(text.substr(1, 1)).empty();
  if (is_code || digits_of(text).size() > kDigitsMax) { return std::nullopt; }
  return document::figure_preferring(text, mark);
}

/// Returns the one decimal mark that the numbers show, or both.
std::string_view marks_in(Terms terms) {
  const auto fits = [&](char mark) {
    return std::ranges::all_of(terms, [&](const Term& it) {
      return it.kind != Number || document::read_figure(it.text, mark);
    });
  };
  if (fits('.') == fits(',')) { return ".,"; }
  return fits('.') ? "." : ",";
}

/// Returns whether a text ends within code or a quotation.
bool ends_in_quotation(std::string_view text) {
  const auto count = [](std::string_view in, std::string_view mark) {
    int found = 0;
    for (auto at = in.find(mark); at != in.npos; at = in.find(mark, at + mark.size())) { ++found; }
    return found;
  };
  const std::string_view line = text.substr(text.rfind('\n') + 1);
  return (count(text, "```") + count(text, "~~~")) % 2 == 1 || count(line, "`") % 2 == 1 ||
         document::ends_within_quotation(line) || trimmed(line).starts_with('>') ||
         count(line, "==") > 0;
}

/// Returns whether a text ends in a line such as "B) 24 × 13 = ", one choice of many, or in one
/// that announces a mistake.
bool may_be_wrong_on_purpose(std::string_view text) {
  std::string_view line = text.substr(text.rfind('\n') + 1);
  line.remove_prefix(std::min(line.find_first_not_of(" -*(["), line.size()));
  const std::string words = document::comparable(line);
  const auto has = [&](const char* it) { return words.find(it) != words.npos; };
  return std::ranges::any_of(
             std::array{"mistake", "wrong", "incorrect", "fals", "fehler", "error", "erreur", "错"},
             has) ||
         line.starts_with(']') ||
         (line.find_first_of("ABCDEabcde") == 0 && line.find_first_of(").:]") == 1);
}

/// Takes the name of a quantity from the end, such as "VAT (incl.)", and returns it backwards.
std::string take_label(Terms& terms) {
  std::string label;
  for (; !terms.empty(); terms = terms.first(terms.size() - 1)) {
    const Term& last = terms.back();
    const bool is_short_form =
        last.text == "." && terms.size() > 1 && terms.rbegin()[1].kind == Word;
    if (last.kind != Word && last.kind != Open && last.kind != Close && !is_short_form) { break; }
    label += last.text;
  }
  return label;
}

/// Returns the calculation whose result follows. It may stand in the line before, under the same
/// label: "Pay = 2 × 3", "Pay = 6".
Terms calculation_for(Terms before) {
  const auto take = [&](Term::Kind kind) {
    const bool is_there = !before.empty() && before.back().kind == kind;
    before = before.first(before.size() - (is_there ? 1 : 0));
    return is_there;
  };
  if (!take(Equals)) { return {}; }
  if (const Terms direct = calculation_in(before); !direct.empty()) { return direct; }
  const std::string label = take_label(before);
  if (!take(Line)) { return {}; }
  while (take(Line)) {}
  const Terms above = calculation_in(before);
  before = before.first(before.size() - above.size());
  if (label.empty()) { return above; }
  const std::string first = take(Equals) ? take_label(before) : "";
  return first == label || first.starts_with(label + ".") ? above : Terms();
}

/// Returns the part of a calculation that the next number replaces, if the text repeats the rest:
/// "80 × 0.19" for "80 + 80 × 0.19 = 80 +".
Terms step_for(Terms before) {
  const auto adds = [](const Term& it) {
    return it.kind == Sign && (it.sign == '+' || it.sign == '-');
  };
  if (before.empty() || !adds(before.back())) { return {}; }
  const auto equals = std::ranges::find(before.rbegin(), before.rend(), Equals, &Term::kind).base();
  const Terms repeated(equals, before.end());
  const Terms whole = calculation_for({before.begin(), equals});
  const auto [rest, other] = std::ranges::mismatch(whole, repeated, {}, &Term::text, &Term::text);
  const Terms step(rest, whole.end());
  const bool is_product = other == repeated.end() && std::ranges::none_of(step, adds);
  return is_product && calculation_in(step).size() == step.size() ? step : Terms();
}

/// Returns whether a number is a whole side of its equation, given what follows it.
bool stands_alone(const Term& number, Terms after) {
  if (after.empty()) { return true; }
  const Term::Kind next = after[0].kind;
  const Term::Kind second = after.size() > 1 ? after[1].kind : Line;
  if (next == Open) { return second == Word; }
  if (next == Stop) { return after[0].text != "?" && (after[0].text != ":" || second != Number); }
  if (next == Number) { return !number.unit.empty(); }
  return next != Sign && next != Symbol && (next != Word || second != Sign);
}

std::string in_plain_text(Terms terms) {
  std::string text;
  for (std::size_t i = 0; i < terms.size(); ++i) {
    const Term& term = terms[i];
    if (term.kind == Sign) {
      text += term.sign == '*' ? " × " : std::string{' ', term.sign, ' '};
    } else if (term.kind == Number) {
      text.append(term.sign == '-' ? "-" : "").append(term.text).append(term.is_percent ? "%" : "");
    } else if (term.kind == Open ? terms[i + 2].kind != Close : terms[i - 2].kind != Open) {
      text += term.kind == Open ? '(' : ')';
    }
  }
  for (auto at = text.find('\\'); at != text.npos; at = text.find('\\')) { text.erase(at, 2); }
  std::erase_if(text, [](char it) { return it == '{' || it == '}'; });
  return text;
}

/// An equation as a text has it.
struct Claim {
  Terms calculation;
  Term result;
  bool is_rough = false;   ///< the text says so, or a remark in brackets may
  bool has_words = false;  ///< units or other words that may change its meaning
  std::string_view marks;  ///< the decimal marks that it may have
  bool is_arithmetic = true;
};

/// `terms` has the calculation, and its result at this index.
Claim claim_in(Terms terms, Terms calculation, std::size_t result) {
  const auto begin = static_cast<std::size_t>(calculation.data() - terms.data());
  const Terms whole = terms.subspan(begin, result + 1 - begin);
  const bool has_remark = result + 1 < terms.size() && terms[result + 1].kind == Open;
  const bool has_units =
      std::ranges::any_of(whole, [](const Term& it) { return !it.unit.empty(); });
  return {calculation,
          terms[result],
          terms[result - 1].sign == '~' || has_remark,
          has_units || (begin > 0 && terms[begin - 1].kind == Word),
          marks_in(whole),
          !may_be_no_arithmetic(calculation, terms[result - 1], terms[result])};
}

/// Holds the verdict on an equation that is read with one decimal mark.
struct Judgement {
  bool is_fair = false;
  double value = 0;
  std::string correction = {};  ///< empty: it is fair, or ambiguous
  Figure written = {};
  bool follows_slip = false;  ///< it was right until code corrected one of its numbers
  bool may_be_meant = false;  ///< it is too far off for a slip, or has_fair_reading()
};

}  // namespace

class Checker::State {
 public:
  State(prompt::ConversationPtr conversation, bool may_correct, std::vector<Equation> earlier)
      : conversation_(std::move(conversation)),
        may_correct_(may_correct),
        equations_(std::move(earlier)) {
    if (is_begun()) { text_ = conversation_->back().content; }
    sent_ = text_.size();
  }

  std::string push(std::string_view piece) {
    has_corrected_ = false;
    const std::string taken = reply_ ? without_repetition(piece) : std::string(piece);
    if (restarts_ == 0) { first_reply_ += taken; }
    text_ += taken;
    return pass(check(false));
  }

  std::string finish(bool is_complete) {
    if (reply_ && reply_->size() < kRepeatedBytes) { text_ += *reply_; }
    return pass(is_complete ? check(true) : text_.size());
  }

  [[nodiscard]] bool wants_restart() const { return has_corrected_ && restarts_ < kRestartsMax; }

  prompt::ConversationPtr restart() {
    if (++restarts_ == 1) { reply_.emplace(); }
    auto continued = std::make_shared<prompt::Conversation>(*conversation_);
    if (!is_begun()) { continued->push_back({prompt::Role::Assistant, ""}); }
    continued->back().content = text_;
    return continued;
  }

  [[nodiscard]] const std::vector<Equation>& equations() const { return equations_; }

 private:
  [[nodiscard]] bool is_begun() const {
    return !conversation_->empty() && conversation_->back().role == prompt::Role::Assistant;
  }

  /// Some servers begin a new answer instead of continuing one. They are not restarted again.
  std::string without_repetition(std::string_view piece) {
    std::string reply = reply_.value_or("") + std::string(piece);
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(reply, first_reply_).in1 - reply.begin());
    reply_.reset();
    if (same == reply.size() && same < first_reply_.size()) {
      reply_ = reply;
      return {};
    }
    if (same < std::min(kRepeatedBytes, first_reply_.size())) { return reply; }
    restarts_ = kRestartsMax;
    return same == first_reply_.size() ? reply.substr(same) : "\n\n" + reply;
  }

  std::string pass(std::size_t end) {
    const std::size_t begin = std::exchange(sent_, end);
    return text_.substr(begin, end - begin);
  }

  /// Checks the numbers that have not been passed on. Returns up to where the text is settled.
  std::size_t check(bool has_ended) {
    for (std::size_t at = sent_; looks_ < kLooksMax;) {
      at = text_.find_first_of("0123456789", at);
      if (at == text_.npos) { break; }
      ++looks_;
      const std::size_t begin = at - std::min(at, kWindowBytes);
      const std::string_view window = std::string_view(text_).substr(begin, 2 * kWindowBytes);
      std::vector<Term> terms = terms_of(window);
      if (begin > 0) { terms[0].kind = Symbol; }  // it may be cut
      const auto number = std::ranges::find_if(
          terms, [&](const Term& it) { return it.kind == Number && it.text.data() == &text_[at]; });
      Terms calculation = calculation_for({terms.begin(), number});
      if (calculation.empty()) { calculation = step_for({terms.begin(), number}); }
      if (number == terms.end() || (calculation.empty() && equations_.empty()) ||
          ends_in_quotation({text_.data(), at})) {
        at = text_.find_first_not_of("0123456789", at);
        continue;
      }
      const Terms after(number + 1, terms.end());
      // The last term may still grow, or turn out to be a part of the number.
      const bool is_whole = after.size() > 1 || (!after.empty() && after[0].kind == Line) ||
                            (calculation.empty() && number->unit.size() > 1);
      if (!is_whole && !has_ended && window.size() < 2 * kWindowBytes) { return at; }
      if (given_.empty()) { read_given(); }
      const std::string right =
          !calculation.empty() && stands_alone(*number, after)
              ? result_of(claim_in(terms, calculation, terms.size() - after.size() - 1))
              : copy_of(*number);
      has_corrected_ = has_corrected_ || right != number->text;
      text_.replace(at, number->text.size(), right);
      at += right.size();
    }
    return text_.size();
  }

  void read_given() {
    given_ = " ";
    for (const prompt::Message& message : *conversation_) {
      const std::vector<Term> terms = terms_of(message.content);
      if (marks_in(terms).size() == 1) { mark_ = marks_in(terms)[0]; }
      for (const Term& term : terms) {
        if (term.kind != Number) { continue; }
        given_ += key_of(term.text) + " ";
        if (const auto figure = quantity_in(term.text, mark_)) { others_.push_back(figure->value); }
      }
    }
    // Among many numbers, one would explain any slip.
    others_.erase(others_.begin(), others_.end() - std::min(std::ssize(others_), kOthersMax));
  }

  [[nodiscard]] bool is_given(std::string_view figure) const {
    return given_.find(" " + key_of(figure) + " ") != given_.npos;
  }

  [[nodiscard]] const Equation* equation_with(std::string_view result) const {
    const auto found = std::ranges::find_if(
        equations_, [&](const Equation& it) { return digits_of(it.result) == digits_of(result); });
    return found == equations_.end() ? nullptr : &*found;
  }

  [[nodiscard]] std::optional<Figure> slip_in(const Equation* equation) const {
    if (equation == nullptr || equation->slip.empty() || equation->slip[0] == '-') { return {}; }
    return quantity_in(equation->slip.substr(0, equation->slip.find('%')), mark_);
  }

  /// Returns whether the model may know more digits of a number than it wrote, as of 3.14.
  [[nodiscard]] bool may_be_rounded(std::string_view text, const Figure& figure) const {
    return figure.decimals > 1 && std::fmod(figure.value, 0.25) != 0 && !is_given(text) &&
           !is_given(figure.with(figure.value - 1, figure.decimals)) &&  // 1.19 for 19% more
           equation_with(text) == nullptr;
  }

  [[nodiscard]] Judgement judge(const Claim& claim, char mark) const {
    const Terms calculation = claim.calculation;
    const Term& result = claim.result;
    std::vector<double> numbers;
    std::vector<double> unrounded;
    std::vector<double> uncorrected;
    std::vector<double> doubts;
    for (const Term& term : calculation) {
      if (term.kind != Number) { continue; }
      const std::optional<Figure> figure = quantity_in(term.text, mark);
      if (!figure) { return {}; }
      const Equation* const earlier = equation_with(term.text);
      const bool is_result = earlier != nullptr && is_fair(*figure, earlier->value, true);
      numbers.push_back(figure->value);
      unrounded.push_back(is_result ? earlier->value : figure->value);
      uncorrected.push_back(slip_in(is_result ? earlier : nullptr).value_or(*figure).value);
      doubts.push_back(may_be_rounded(term.text, *figure) ? std::pow(10, -figure->decimals) : 0);
    }
    const std::optional<Figure> written = quantity_in(result.text, mark);
    const double plain = value_of(calculation, numbers);
    if (!written || !std::isfinite(plain)) { return {}; }
    const bool is_share = result.is_percent && written->value > 10 * std::abs(plain);
    const double scale = (is_share ? 100.0 : 1.0) * (result.sign == '-' ? -1 : 1);
    const double value = plain * scale;
    for (const double each : {value_of(calculation, unrounded) * scale, value}) {
      if (is_fair(*written, each, claim.is_rough)) { return {true, each, "", *written}; }
    }
    double doubt = 0;
    for (std::size_t i = 0; i < numbers.size(); ++i) {
      std::vector<double> moved = numbers;
      moved[i] += doubts[i];
      doubt += std::abs((value_of(calculation, moved) * scale) - value);
    }
    const double meant = value_of(calculation, uncorrected) * scale;
    const bool follows_slip = is_fair(*written, meant, false);
    const bool is_near = is_slip(claim, *written, value) || is_slip(claim, *written, meant);
    const bool is_own_slip =
        std::abs(written->value - value) > doubt && (is_near || is_bare_and_given(claim));
    if (value < 0 || (!follows_slip && !is_own_slip)) { return {}; }
    const bool needs_cents =
        !claim.is_rough && written->decimals < 2 &&
        key_of(written->with(value, 2)) != key_of(written->with(value, written->decimals));
    std::vector<double> others = others_;
    const std::string_view before(text_.data(), calculation[0].text.data());
    for (const auto it : document::figures_in(
             before.substr(before.size() - std::min(before.size(), kWindowBytes)))) {
      // Single digits are mostly the numbers of steps.
      if (const auto figure = quantity_in(it, mark); figure && it.size() > 1) {
        others.push_back(figure->value);
      }
    }
    const bool may_be_meant = !is_near || has_fair_reading(calculation, numbers, *written, others);
    return {false,    value,        written->with(value, needs_cents ? 2 : written->decimals),
            *written, follows_slip, may_be_meant};
  }

  /// Returns whether it has only the conversation's numbers, and no words that explain its result.
  [[nodiscard]] bool is_bare_and_given(const Claim& claim) const {
    return !claim.has_words && std::ranges::all_of(claim.calculation, [&](const Term& it) {
      return it.kind != Number || is_given(it.text);
    });
  }

  [[nodiscard]] static bool is_slip(const Claim& claim, const Figure& written, double value) {
    const Terms calculation = claim.calculation;
    const auto is_within = [&](double share, double factor) {
      return std::abs((written.value * factor) - value) < share * value;
    };
    // Three decimals may be thousands.
    const bool has_moved_point = claim.result.unit.empty() && multiplies(calculation) &&
                                 written.decimals % 3 != 0 &&
                                 (is_within(kMiscopyShare, 10) || is_within(kMiscopyShare, 0.1));
    return has_moved_point || is_within(claim.has_words ? kSlipShareWithUnits : kSlipShare, 1);
  }

  /// Returns the figure that should stand as the result.
  std::string result_of(const Claim& claim) {
    const Terms calculation = claim.calculation;
    Term result = claim.result;
    std::string figure(result.text);
    if (claim.marks.size() == 1) { mark_ = claim.marks[0]; }
    Judgement judged = judge(claim, mark_);
    if (claim.marks.size() > 1 && !judged.is_fair) {
      const Judgement other = judge(claim, mark_ == '.' ? ',' : '.');
      if (other.is_fair) { judged = other; }
    }
    Equation equation{"", "", judged.value};
    is_restating_ = false;
    if (!judged.is_fair) {
      // A result that the conversation has is quoted or translated, and an equation without any of
      // its numbers may be an example.
      const bool is_work =
          !is_given(figure) && std::ranges::any_of(calculation, [&](const Term& it) {
            return it.kind == Number && (is_given(it.text) || equation_with(it.text) != nullptr);
          });
      const bool is_unclear =
          !is_work || digits_of(figure).size() < kSlipDigitsMin || !claim.is_arithmetic;
      if (judged.correction.empty() || (is_unclear && !judged.follows_slip)) {
        equations_.push_back(std::move(equation));
        return figure;
      }
      const std::string_view before(text_.data(), calculation[0].text.data());
      const bool stays = !may_correct_ || judged.may_be_meant || may_be_wrong_on_purpose(before);
      if (stays && !judged.follows_slip) {
        equation.is_doubted = true;
      } else {
        equation.slip = in_plain_text({&result, 1});
        equation.slip_was_shown =
            std::ranges::count(terms_of(before), result.text, &Term::text) > 0;
        figure = judged.correction;
        result.text = figure;
      }
    }
    equation.result = in_plain_text({&result, 1});
    const auto is_exact = [&](int decimals) {
      return std::abs(std::remainder(judged.value * std::pow(10, decimals), 1)) < 1e-6;
    };
    const int decimals =
        std::max(judged.written.decimals, is_exact(judged.written.decimals) ? 0 : 2);
    const std::string computed = judged.written.with(judged.value, decimals);
    result.text = computed;
    equation.text = in_plain_text(calculation) + (is_exact(decimals) ? " = " : " ≈ ") +
                    in_plain_text({&result, 1});
    is_restating_ = !equation.slip.empty();
    if (equation.is_doubted) { equation.value = judged.written.value; }
    equations_.push_back(std::move(equation));
    return figure;
  }

  /// Returns the figure that should stand for a number that may repeat a result.
  std::string copy_of(const Term& number) {
    std::string text(number.text);
    const std::optional<Figure> figure = quantity_in(text, mark_);
    if (!figure || equations_.empty() || is_given(text) || equation_with(text) != nullptr) {
      return text;
    }
    for (const Equation& it : equations_) {
      const std::optional<Figure> slip = slip_in(&it);
      // A round number may be there by chance, unless it is the first new one after the slip.
      const bool is_next = is_restating_ && &it == &equations_.back() && key_of(text).size() > 1;
      const bool may_be_chance = key_of(text).size() < kSlipDigitsMin && !is_next;
      if (!slip || may_be_chance || is_fair(*figure, it.value, false)) { continue; }
      if (slip->value == figure->value) { return it.result.substr(0, it.result.find('%')); }
      if (figure->decimals > 0 && is_fair(*figure, slip->value, false)) {
        return figure->with(it.value, figure->decimals);
      }
    }
    is_restating_ = is_restating_ && is_fair(*figure, equations_.back().value, true);
    return text;
  }

  prompt::ConversationPtr conversation_;
  bool may_correct_;
  std::vector<double> others_;  // the newest numbers of the conversation
  std::string given_;           // the keys of its numbers, each between spaces
  char mark_ = '.';             // the decimal mark, by the newest evidence
  std::string text_;
  std::size_t sent_ = 0;
  std::size_t looks_ = 0;
  std::vector<Equation> equations_;
  bool is_restating_ = false;  // no new number has come since a corrected result
  bool has_corrected_ = false;
  std::size_t restarts_ = 0;
  std::string first_reply_;           // as the model wrote it, up to the first restart
  std::optional<std::string> reply_;  // since then, while it may be that one again
};

Checker::Checker(prompt::ConversationPtr conversation, bool may_correct,
                 std::vector<Equation> earlier)
    : state_(std::make_unique<State>(std::move(conversation), may_correct, std::move(earlier))) {}
Checker::~Checker() = default;
std::string Checker::push(std::string_view piece) { return state_->push(piece); }
std::string Checker::finish(bool is_complete) { return state_->finish(is_complete); }
bool Checker::wants_restart() const { return state_->wants_restart(); }
prompt::ConversationPtr Checker::restart() { return state_->restart(); }
const std::vector<Equation>& Checker::equations() const { return state_->equations(); }

}  // namespace murmur::sums
