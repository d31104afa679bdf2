#include "answers/exam/table.h"

#include <algorithm>
#include <utility>

#include "base/mime.h"
#include "base/result.h"
#include "base/text.h"

namespace murmur::moa::exam {
namespace {

/// Evaluates the terms of a recipe by recursive descent.
class Calculator {
 public:
  explicit Calculator(Rng& rng) : rng_(rng) {}

  /// Returns the value of "a=...", and keeps it for later terms. Returns nothing for a bad draw.
  std::optional<std::int64_t> assign(std::string_view term) {
    MURMUR_ASSERT(term.find('=') == 1);
    rest_ = term.substr(2);
    const std::int64_t value = sum();
    MURMUR_ASSERT(rest_.empty());
    values_[term[0]] = value;
    return is_good_ ? std::optional(value) : std::nullopt;
  }

 private:
  /// Takes the next character if it is one of these. Returns 0 otherwise.
  char take(std::string_view any) {
    if (rest_.empty() || any.find(rest_[0]) == std::string_view::npos) { return 0; }
    const char taken = rest_[0];
    rest_.remove_prefix(1);
    return taken;
  }

  std::int64_t sum() {
    std::int64_t value = product();
    while (const char sign = take("+-")) {
      value += sign == '+' ? product() : -product();
      is_good_ = is_good_ && value > 0;
    }
    return value;
  }

  std::int64_t product() {
    std::int64_t value = operand();
    while (const char sign = take("*/:%~")) {
      const std::int64_t right = operand();
      if (!is_good_) { continue; }
      switch (sign) {
        case '*': value *= right; break;
        case '%': value %= right; break;
        case '~': value += between_0_and(right - value); break;
        default: is_good_ = sign == ':' || value % right == 0; value /= right;
      }
    }
    return value;
  }

  std::int64_t operand() {
    if (take("(") != 0) {
      const std::int64_t value = sum();
      const char closing = take(")");
      MURMUR_ASSERT(closing != 0);
      return value;
    }
    if (const char name = take("abcdefghijklmnopqrstuvwxyz")) { return values_.at(name); }
    std::int64_t value = 0;
    while (const char digit = take("0123456789")) { value = value * 10 + (digit - '0'); }
    return value;
  }

  std::int64_t between_0_and(std::int64_t most) {
    MURMUR_ASSERT(most >= 0);
    return static_cast<std::int64_t>(rng_.below(static_cast<std::uint64_t>(most) + 1));
  }

  Rng& rng_;
  std::string_view rest_;
  std::map<char, std::int64_t> values_;
  bool is_good_ = true;
};

}  // namespace

Row parts_between(std::string_view text, char separator) {
  Row parts;
  while (!text.empty()) {
    const std::string_view part = trimmed(take_before(text, {&separator, 1}));
    if (!part.empty()) { parts.push_back(part); }
  }
  return parts;
}

std::vector<Row> rows_of(std::string_view table) {
  std::vector<Row> rows;
  for (const std::string_view line : parts_between(table, '\n')) {
    rows.push_back(parts_between(line, '|'));
  }
  return rows;
}

std::vector<Row> rows_at(std::uint32_t level, std::vector<Row> rows, Rng& rng) {
  const std::string wanted = std::to_string(level);
  std::erase_if(rows, [&](const Row& row) { return row.at(0) != wanted; });
  const std::size_t count = rows.size();
  return rng.sample(std::move(rows), count);
}

std::string_view text_named(std::string_view name, const std::vector<Row>& rows) {
  const auto row = std::ranges::find_if(rows, [&](const Row& it) { return it.at(0) == name; });
  return row == rows.end() ? std::string_view() : row->at(1);
}

std::string filled(std::string_view text, const Blanks& blanks) {
  std::string out;
  while (!text.empty()) {
    const bool is_blank = text.size() > 2 && text[0] == '{' && text[2] == '}';
    out += is_blank ? std::string_view(blanks.at(text[1])) : text.substr(0, 1);
    text.remove_prefix(is_blank ? 3 : 1);
  }
  return out;
}

std::optional<Blanks> drawn(std::string_view recipe, Rng& rng) {
  Calculator calculator(rng);
  Blanks blanks;
  for (const std::string_view term : parts_between(recipe, ' ')) {
    const std::optional<std::int64_t> value = calculator.assign(term);
    if (!value) { return std::nullopt; }
    blanks[term[0]] = std::to_string(*value);
  }
  return blanks;
}

}  // namespace murmur::moa::exam
