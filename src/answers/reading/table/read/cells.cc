#include "answers/reading/table/read/cells.h"

#include <unicode/uchar.h>
#include <unicode/ucurr.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>
#include <vector>

#include "answers/language/months.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::size_t kCellBytesMax = 48;
/// A double holds so many exactly.
constexpr std::size_t kExactDigits = 15;

/// In a date, these say nothing. The first four end an ordinal number.
constexpr std::array<std::string_view, 13> kFillers{"st", "nd", "rd", "th", "of", "de", "T",
                                                    "年", "日", "号", "號", "년", "일"};

bool is_digit(char c) { return c >= '0' && c <= '9'; }

/// Returns the text with ASCII's digits, spaces and signs in place of their other forms.
std::string with_plain_signs(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const auto [code, size] = first_code_point(text);
    const auto sign = static_cast<UChar32>(code);
    if (size > 1 && u_isdigit(sign) != 0) {
      plain += static_cast<char>('0' + u_charDigitValue(sign));
    } else if (code >= U'！' && code <= U'～') {
      plain += static_cast<char>(code - U'！' + '!');
    } else if (size > 1 && (u_isspace(sign) != 0 || code == U'’')) {
      plain += ' ';
    } else {
      plain += code == U'−' || code == U'–' ? "-" : text.substr(0, size);
    }
    text.remove_prefix(size);
  }
  return plain;
}

/// The pieces of a date as they are written.
struct DateParts {
  std::vector<std::string_view> numbers;
  unsigned month = 0;  ///< by its name
  bool has_month_sign = false;
};

std::optional<DateParts> date_parts(std::string_view rest) {
  constexpr std::string_view kSeparators = " ./-,'";
  DateParts parts;
  while (rest.find_first_not_of(kSeparators) != rest.npos) {
    rest.remove_prefix(rest.find_first_not_of(kSeparators));
    const std::string_view piece =
        rest.substr(0, is_digit(rest[0]) ? rest.find_first_not_of(kDigits)
                                         : rest.find_first_of(" ./-,'0123456789"));
    rest.remove_prefix(piece.size());
    if (is_digit(piece[0])) {
      if (rest.starts_with(':')) { break; }  // the time
      parts.numbers.push_back(piece);
    } else if (piece == "月" || piece == "월") {
      parts.has_month_sign = true;
    } else if (std::ranges::count(kFillers, piece) == 0) {
      if (parts.month != 0) { return std::nullopt; }
      parts.month = document::month_named(piece);
      if (parts.month == 0) { return std::nullopt; }
    }
  }
  return parts;
}

std::optional<Date> date_of(std::string_view year, unsigned month, std::string_view day) {
  constexpr std::array<unsigned, 12> kDays{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  constexpr unsigned kFirstOfLastCentury = 69;  // as in POSIX
  unsigned y = number_or(year, 0U);
  const unsigned d = number_or(day, 0U);
  if (year.size() == 2) { y += y < kFirstOfLastCentury ? 2000 : 1900; }
  const bool is_valid = month >= 1 && month <= 12 && (year.empty() || (y >= 1000 && y < 3000)) &&
                        (day.empty() || (day.size() <= 2 && d >= 1 && d <= kDays.at(month - 1)));
  return is_valid ? std::optional((y * 10000) + (month * 100) + d) : std::nullopt;
}

/// Reads "7:30", "-0:45:10", "7:30 h" and "7h 30m".
std::optional<Amount> duration_in(std::string_view rest) {
  const double sign = rest.starts_with('-') ? -1 : 1;
  rest.remove_prefix(sign < 0 ? 1 : 0);
  std::string shape;
  double hours = 0;
  for (unsigned per_hour = 1; !rest.empty(); per_hour *= 60) {
    const std::size_t size = rest.size();
    const std::optional<unsigned> part = take_leading<unsigned>(rest);
    if (!part || per_hour > 3600 || (per_hour > 1 && *part > 59) ||
        (shape.ends_with(':') && size - rest.size() != 2)) {
      return std::nullopt;
    }
    hours += static_cast<double>(*part) / per_hour;
    const std::string_view unit = rest.substr(0, rest.find_first_of(kDigits));
    shape.append("0").append(trimmed(unit));
    rest.remove_prefix(unit.size());
  }
  constexpr auto kShapes =
      std::to_array<std::string_view>({"0:0", "0:0:0", "0:0h", "0h0", "0h0m", "0h0min", "0h0m0s"});
  return std::ranges::count(kShapes, shape) > 0 ? std::optional(duration_of(sign * hours))
                                                : std::nullopt;
}

/// Reads "5.42E+01". A text such as "12E3" may be a code.
std::optional<Amount> scientific_in(std::string text, char mark) {
  constexpr int kExponentMax = 20;
  const std::size_t letter = text.find_first_of("eE");
  if (letter == text.npos || text.find_first_of("+-.,", 1) == text.npos) { return std::nullopt; }
  const std::size_t point = std::min(text.find(mark), letter - 1);
  std::ranges::replace(text, mark, '.');
  std::erase(text, '+');
  const std::optional<double> value = as_number<double>(text);
  const int exponent = number_or(text.substr(text.find_first_of("eE") + 1), 0);
  if (!value || std::abs(exponent) > kExponentMax || (mark == ',' && text.find('.') < point)) {
    return std::nullopt;
  }
  return Amount{*value, static_cast<unsigned>(std::clamp(
                            static_cast<int>(letter - point) - 1 - exponent, 0, kExponentMax))};
}

/// Reads the commonest cell, such as "-1234.50", in a twentieth of the time.
std::optional<Amount> plain_amount_in(std::string_view cell, char mark) {
  const bool is_negative = cell.starts_with('-');
  cell.remove_prefix(is_negative ? 1 : 0);
  if (cell.empty() || cell.size() > kExactDigits || !is_digit(cell[0])) { return std::nullopt; }
  Amount amount;
  double divisor = 1;
  bool has_mark = false;
  for (const char c : cell) {
    if (c == mark && !std::exchange(has_mark, true)) { continue; }
    if (!is_digit(c)) { return std::nullopt; }
    amount.value = (10 * amount.value) + (c - '0');
    divisor *= has_mark ? 10 : 1;
    amount.decimals += has_mark ? 1 : 0;
  }
  amount.value /= is_negative ? -divisor : divisor;
  return cell.ends_with(mark) ? std::nullopt : std::optional(std::move(amount));
}

}  // namespace

Amount duration_of(double hours) {
  return {.value = hours, .decimals = kExactDigits, .is_duration = true};
}

std::string duration_text(double hours) {
  const double seconds = std::round(std::abs(hours) * 3600);
  const auto part = [](double count) {
    return ":" + plain_number(100 + std::fmod(std::floor(count), 60), 0).substr(1);
  };
  return (hours < 0 ? "-" : "") + plain_number(std::floor(seconds / 3600), 0) + part(seconds / 60) +
         (part(seconds) == ":00" ? "" : part(seconds));
}

int sign_named(std::string_view word) {
  constexpr auto kSides =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"-", "+"},
                                                                    {"d", "c"},
                                                                    {"dr", "cr"},
                                                                    {"db", "k"},
                                                                    {"dbit", "crdt"},
                                                                    {"debit", "credit"},
                                                                    {"débit", "crédit"},
                                                                    {"debet", "kredit"},
                                                                    {"s", "h"},
                                                                    {"soll", "haben"},
                                                                    {"af", "bij"},
                                                                    {"out", "in"},
                                                                    {"expense", "income"},
                                                                    {"withdrawal", "deposit"},
                                                                    {"ausgabe", "einnahme"},
                                                                    {"支出", "收入"},
                                                                    {"借", "贷"}});
  for (const auto& [debit, credit] : kSides) {
    if (word == debit || word == credit) { return word == debit ? -1 : 1; }
  }
  return 0;
}

bool names_currency(std::string_view text) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"euro", "dollar", "yen", "pound", "franc", "yuan", "人民币", "美元", "日元", "欧元"});
  if (text.empty() || text.size() > 9 || is_digit(text[0])) { return false; }
  const std::string lower = document::comparable(text);
  if (std::ranges::count(kNames, lower.substr(0, lower.find_last_not_of('s') + 1)) > 0) {
    return true;
  }
  if (text.size() > 4 || (lower != text && text.back() >= 'a' && text.back() <= 'z')) {
    return false;
  }  // "Bob"
  std::u16string code;
  for (const char c : text) {
    code += static_cast<char16_t>(u_toupper(static_cast<unsigned char>(c)));
  }
  UErrorCode error = U_ZERO_ERROR;
  constexpr UDate kYear2000 = 946'684'800'000;
  return is_currency(text) || ucurr_isAvailable(code.c_str(), kYear2000, U_DATE_MAX, &error) != 0;
}

bool is_currency(std::string_view text) {
  if (text.size() == 4 && text.ends_with(' ') &&
      std::ranges::all_of(text.substr(0, 3), [](char c) { return c >= 'A' && c <= 'Z'; })) {
    return true;
  }
  char32_t last = 0;
  for (text = trimmed(text); !text.empty(); text.remove_prefix(first_code_point(text).size)) {
    last = first_code_point(text).code;
  }
  return last == 0 || u_charType(static_cast<UChar32>(last)) == U_CURRENCY_SYMBOL;
}

std::optional<Amount> amount_in(std::string_view cell, char mark) {
  constexpr std::size_t kUnitBytesMax = 12;
  if (auto plain = plain_amount_in(cell, mark)) { return plain; }
  if (cell.size() > kCellBytesMax) { return std::nullopt; }
  std::string text = with_plain_signs(cell);
  // Exports guard a number against spreadsheets as ="12" or '12.
  if (text.starts_with("=\"") && text.ends_with('"')) { text = text.substr(2, text.size() - 3); }
  if (text.starts_with('\'')) { text.erase(0, 1); }
  if (auto duration = duration_in(text)) { return duration; }
  if (auto scientific = scientific_in(text, mark)) { return scientific; }
  const bool in_brackets = text.find('(') < text.find_first_of(kDigits) &&
                           text.find(')') != text.npos &&
                           text.find(')') > text.find_last_of(kDigits);
  if (in_brackets) {
    std::erase_if(text, [](char c) { return c == '(' || c == ')'; });
  }
  const std::size_t begin = text.find_first_of(kDigits);
  if (begin == text.npos) { return std::nullopt; }
  const std::size_t end = text.find_last_of(kDigits) + 1;
  if (begin > 0 && text[begin - 1] == mark) {  // ".5"
    return amount_in(std::string(in_brackets ? "-" : "") + text.insert(begin - 1, "0"), mark);
  }
  Amount amount{.before = text.substr(0, begin), .after = text.substr(end)};
  if (amount.after.starts_with(std::string{mark, '-'})) { amount.after.erase(0, 2); }  // "12,- €"
  if (std::count(kFillers.begin(), kFillers.begin() + 4, amount.after) > 0) {
    amount.after.clear();
  }
  std::erase(amount.before, '+');
  std::size_t minuses = std::erase(amount.before, '-') + (in_brackets ? 1 : 0);
  if (const std::string sign = folded(amount.after) + " ";
      sign.starts_with("- ") || sign.starts_with("+ ")) {
    minuses += std::erase(amount.after, '-');
    std::erase(amount.after, '+');
  }
  const auto figure = document::read_figure(text.substr(begin, end - begin), mark);
  if (!figure) { return std::nullopt; }
  const std::size_t digits = std::min(figure->plain.find('.'), figure->plain.size());
  const bool has_short_name = trimmed(amount.before).size() <= 3 && figure->decimals == 2 &&
                              amount.before.ends_with(' ');  // "kr 12.50"
  if (minuses > 1 || digits > kExactDigits || amount.after.size() > kUnitBytesMax ||
      amount.before.size() > kUnitBytesMax || !(is_currency(amount.before) || has_short_name)) {
    return std::nullopt;
  }
  amount.value = figure->value * (minuses > 0 ? -1 : 1);
  amount.decimals =
      static_cast<unsigned>(std::min(figure->decimals, static_cast<int>(kExactDigits - digits)));
  return amount;
}

std::optional<Date> date_in(std::string_view written, bool is_day_first) {
  const std::string cell = with_plain_signs(written.size() > kCellBytesMax ? "" : written);
  if (cell.find_first_of(kDigits) == cell.npos) { return std::nullopt; }
  const std::optional<DateParts> parts = date_parts(cell);
  if (!parts || parts->numbers.empty() || parts->numbers.size() > 3) { return std::nullopt; }
  const std::vector<std::string_view>& all = parts->numbers;
  const auto number = [&](std::size_t i) { return number_or(all[i], 0U); };
  const bool year_leads = all[0].size() == 4;
  if (parts->month != 0) {
    if (all.size() == 3) { return std::nullopt; }
    const std::string_view second = all.size() == 2 ? all[1] : "";
    return year_leads ? date_of(all[0], parts->month, second)
                      : date_of(second, parts->month, all[0]);
  }
  if (all.size() == 3) {
    if (year_leads) { return date_of(all[0], number(1), all[2]); }
    return is_day_first ? date_of(all[2], number(1), all[0]) : date_of(all[2], number(0), all[1]);
  }
  // Two numbers with a point, a comma or a space between them are one number.
  const bool is_month = parts->has_month_sign || cell.find_first_of("-/", 1) != cell.npos;
  if (all.size() != 2 || !is_month) { return std::nullopt; }
  if (year_leads) { return date_of(all[0], number(1), ""); }
  if (parts->has_month_sign) { return date_of("", number(0), all[1]); }
  return all[1].size() == 4 ? date_of(all[1], number(0), "") : std::nullopt;
}

std::string iso_date(Date date) {
  std::string text = std::to_string(100'000'000 + date).substr(1);
  text.insert(6, "-").insert(4, "-");
  if (date % 100 == 0) { text.resize(7); }
  return date < 10000 ? text.substr(5) : text;
}

std::string plain_number(double value, unsigned decimals) {
  // Such decimals come from a division, and their last ones are noise.
  if (decimals > 8 && std::isnormal(value)) {
    decimals = static_cast<unsigned>(
        std::clamp<double>(11 - std::floor(std::log10(std::abs(value))), 2, decimals));
  }
  // People round a half up, whatever its double is.
  if (std::abs(value) * std::pow(10, decimals) < 1e12) { value *= 1 + 1e-15; }
  std::array<char, 64> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                     std::chars_format::fixed, static_cast<int>(decimals));
  std::string text(buffer.data(), written.ptr);
  if (decimals > 0) { text.resize(text.find_last_not_of('0') + 1); }
  if (text.ends_with('.')) { text.pop_back(); }
  return text == "-0" ? "0" : text;
}

}  // namespace murmur::table
