#include "answers/sums/readings.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <vector>

namespace murmur::sums {
namespace {

using document::Figure;
using Numbers = std::span<const double>;

/// "1,200 + 150 × 1.19" may lack a pair of brackets.
void add_bracketings(Terms calculation, Numbers numbers, std::vector<double>& values) {
  constexpr std::size_t kBracketedMax = 12;
  if (calculation.size() + 1 != 2 * numbers.size() || numbers.size() > kBracketedMax) { return; }
  for (std::ptrdiff_t first = 0; first < std::ssize(calculation); first += 2) {
    for (std::ptrdiff_t end = first + 3; end <= std::ssize(calculation); end += 2) {
      std::vector<Term> terms(calculation.begin(), calculation.end());
      terms.insert(terms.begin() + end, Term{Term::Kind::Close});
      terms.insert(terms.begin() + first, Term{Term::Kind::Open});
      values.push_back(value_of(terms, numbers));
    }
  }
}

/// Returns the value of a whole number whose groups of digits, each below `group`, count in `base`.
/// That is NaN if one is too large.
double in_base(double number, double group, double base) {
  if (std::abs(std::remainder(number, 1)) > 1e-6) { return NAN; }
  number = std::round(number);
  const double last = std::fmod(number, group);
  const double rest = (number - last) / group;
  if (last >= base) { return NAN; }
  return last + (base * (group > 10 || rest == 0 ? rest : in_base(rest, group, base)));
}

/// Tries binary, octal, hexadecimal, and hours with minutes as in 1430 and 7.45.
bool holds_in_other_base(Terms calculation, Numbers numbers, double result) {
  constexpr auto kSystems = std::to_array<std::array<double, 3>>(
      {{1, 10, 2}, {1, 10, 8}, {1, 10, 16}, {1, 100, 60}, {100, 100, 60}});
  return std::ranges::any_of(kSystems, [&](const auto& system) {
    const auto [scale, group, base] = system;
    std::vector<double> read;
    for (const double it : numbers) {
      const bool is_count =
          group > 10 && it < 100 && it == std::floor(it) && (scale == 1 || multiplies(calculation));
      read.push_back(is_count ? it : in_base(it * scale, group, base));
    }
    return value_of(calculation, read) == in_base(result * scale, group, base);
  });
}

/// Adds the values of a sum whose percentages build on each other, or of a range with both ends.
void add_loose_sums(Terms calculation, Numbers numbers, std::vector<double>& values) {
  if (calculation.size() != 3 || multiplies(calculation)) { return; }
  const double value = value_of(calculation, numbers);
  if (calculation[0].is_percent) {
    const double overlap = numbers[0] * numbers[1] / 100;
    values.insert(values.end(), {(100 * value) - overlap, (100 * value) + overlap});
  } else if (calculation[1].sign == '-' && calculation[0].currency.empty()) {
    values.push_back(value + 1);
  }
}

/// Adds the values with one other sign, or with a half, a third or a quarter of one number, or
/// twice or three times as much. Words or brackets may say so. That seldom gives a slip exactly.
void add_single_changes(Terms calculation, Numbers numbers, std::vector<double>& values) {
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    for (const double factor : {-1.0, 1.0 / 2, 1.0 / 3, 1.0 / 4, 2.0, 3.0}) {
      std::vector<double> changed(numbers.begin(), numbers.end());
      changed[i] *= factor;
      values.push_back(value_of(calculation, changed));
    }
  }
}

}  // namespace

bool is_fair(const Figure& figure, double value, bool is_rough) {
  double step = std::pow(10, -figure.decimals);
  if (is_rough && figure.value > 0) {
    for (auto digits = std::llround(figure.value / step); digits % 10 == 0; digits /= 10) {
      step *= 10;
    }
  }
  const bool is_strict = figure.decimals == 1 || figure.decimals == 2;
  return std::abs(figure.value - value) < step * (is_strict ? 0.50001 : 0.99999);
}

bool multiplies(Terms calculation) {
  return std::ranges::any_of(calculation, [](const Term& it) {
    return it.kind == Term::Kind::Sign && it.sign != '+' && it.sign != '-';
  });
}

bool may_be_no_arithmetic(Terms calculation, const Term& equals, const Term& result) {
  std::set<std::string_view> units;
  std::set<std::string_view> currencies;
  for (const Term& term : calculation) {
    if (term.kind != Term::Kind::Number || term.is_percent) { continue; }
    const auto& unit = term.unit.empty() ? result.unit : term.unit;
    units.insert(unit.empty() ? "" : unit[0]);
    if (!term.currency.empty()) { currencies.insert(term.currency); }
  }
  const std::string_view written(calculation.front().text.begin(), calculation.back().text.end());
  const bool is_one_word = written.find_first_not_of("0123456789-–/") == written.npos &&
                           (calculation.size() == 5 || equals.text != "=");
  return is_one_word || (!multiplies(calculation) && (units.size() > 1 || currencies.size() > 1)) ||
         (!currencies.empty() && !result.currency.empty() && !currencies.contains(result.currency));
}

bool has_fair_reading(Terms calculation, Numbers numbers, const Figure& result, Numbers others) {
  const double value = value_of(calculation, numbers);
  std::vector<double> values;
  // A tax or a discount of whole percent may go without saying, and so may a rounding to coins.
  if (const double percent = std::round(100 * result.value / value);
      percent >= 75 && percent <= 130) {
    values.push_back(value * percent / 100);
  }
  for (const double step : {0.05, 0.5, 5.0, 50.0}) {
    values.push_back(std::round(value / step) * step);
  }
  add_bracketings(calculation, numbers, values);
  add_loose_sums(calculation, numbers, values);
  add_single_changes(calculation, numbers, values);
  for (const double it : others) {
    if (std::ranges::count(numbers, it) > 0 || it == result.value) { continue; }
    const double share = it / 100;
    values.insert(values.end(), {value + it, value - it, value * it, value / it,
                                 value * (1 + share), value * (1 - share), value / (1 + share),
                                 std::round(value / it) * it, std::ceil(value / it) * it});
  }
  // In "two nights at $40 + $900", words multiply a term.
  for (const double it : multiplies(calculation) ? Numbers() : numbers) {
    if (it > 10 && result.value > value) {
      values.push_back(result.value - std::remainder(result.value - value, it));
    }
  }
  const double tolerance = 0.50001 * std::pow(10, -std::max(result.decimals, 2));
  return is_fair(result, value, true) || holds_in_other_base(calculation, numbers, result.value) ||
         std::ranges::any_of(values,
                             [&](double it) { return std::abs(it - result.value) < tolerance; });
}

}  // namespace murmur::sums
