// A column decides how its cells are read.
#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <set>
#include <tuple>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/numbers.h"
#include "answers/language/words.h"
#include "answers/reading/table/read/steps.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::table {
namespace {

using document::Stored;

/// The kind of a column, and the way in which it writes numbers, are found from this many texts.
constexpr std::size_t kSampledTexts = 2000;

std::optional<double> stored_as(Stored type, const Column& column, std::size_t text) {
  const std::string_view stored = column.stored[text];
  if (!stored.starts_with(static_cast<char>(type))) { return std::nullopt; }
  return as_number_within(stored.substr(1), -1e30, 1e30);
}

/// How many of a column's texts can be read in each of two ways.
struct Readings {
  std::size_t only_first = 0;
  std::size_t only_second = 0;
  std::size_t either = 0;
  std::string differing;  ///< a text that both ways read, with different results

  [[nodiscard]] std::size_t readable() const { return only_first + only_second + either; }
  [[nodiscard]] bool is_open() const {
    return !differing.empty() && (only_first > 0) == (only_second > 0);
  }
  [[nodiscard]] bool favours_first(bool otherwise) const {
    return only_first == only_second ? otherwise : only_first > only_second;
  }
};

Readings readings_of(const Column& column, bool of_days, const auto& read) {
  Readings found;
  for (std::size_t i = 1; i < std::min(column.texts.size(), kSampledTexts); ++i) {
    if (!column.stored[i].empty()) {
      found.either += stored_as(Stored::Day, column, i).has_value() == of_days ? 1U : 0U;
      continue;
    }
    const auto first = read(without_ditto(column.texts[i]), true);
    const auto second = read(without_ditto(column.texts[i]), false);
    if (first && second && *first != *second) { found.differing = without_ditto(column.texts[i]); }
    if (first || second) {
      ++(!second ? found.only_first : !first ? found.only_second : found.either);
    }
  }
  return found;
}

Readings number_readings(const Column& column) {
  return readings_of(column, false, [](std::string_view text, bool has_point) {
    const std::optional<Amount> amount = amount_in(text, has_point ? '.' : ',');
    return amount ? std::optional(amount->value) : std::nullopt;
  });
}

Sentence read_as(const Column& column, std::string_view cell, const std::string& value) {
  return say("table_cell_guessed", column.name, std::string(cell), value);
}

/// Returns the date of a cell like "20240315".
std::optional<Date> packed_date(std::string_view cell) {
  if (cell.size() != 8 || !as_number_within(cell, 1950'0101, 2099'1231)) { return std::nullopt; }
  return date_in(std::string(cell).insert(6, "-").insert(4, "-"), false);
}

/// Returns whether a column's name says that it has dates. "Year to date" has amounts.
bool names_dates(const Column& column) {
  const std::string name = document::comparable(column.name);
  const std::vector<document::Span> words = document::atoms_in(name);
  if (name.find("to date") != name.npos || name.find("to-date") != name.npos) { return false; }
  return std::ranges::any_of(words, [&](auto it) { return it.in(name) == "date"; }) ||
         std::ranges::count(std::array{"day", "when", "month", "tag", "monat", "data", "dato"},
                            name) > 0 ||
         std::ranges::any_of(std::array{"datum", "fecha", "tarih", "дата", "日期", "日付", "날짜"},
                             [&](const char* it) { return name.find(it) != name.npos; });
}

/// Writes a spreadsheet's serial numbers, days since 1899-12-30, as the dates that they are.
void spell_out_serials(Column& column) {
  constexpr std::chrono::sys_days kFirstDay = std::chrono::year(1899) / 12 / 30;
  Texts texts;
  Texts stored;
  for (std::size_t i = 0; i < column.texts.size(); ++i) {
    const std::string_view text = column.texts[i];
    const auto figure = text.contains('-') || text.contains(':')
                            ? std::nullopt
                            : document::figure_preferring(text, '.');
    if (!figure || figure->value < 10'000 || figure->value > 73'050) {  // 1927 to 2099
      texts.push_back(text);
      stored.push_back(column.stored[i]);
      continue;
    }
    const std::chrono::year_month_day date(kFirstDay +
                                           std::chrono::days(static_cast<int>(figure->value)));
    texts.push_back(iso_date((static_cast<Date>(int{date.year()}) * 10'000) +
                             (unsigned{date.month()} * 100) + unsigned{date.day()}));
    stored.push_back("");
  }
  column.texts = std::move(texts);
  column.stored = std::move(stored);
}

/// Returns "Jan-25" as a month of 2025.
std::optional<Date> month_of_year(std::string_view cell) {
  const std::size_t digits = cell.find_first_of("0123456789");
  if (digits == cell.npos || digits == 0 || digits + 2 != cell.size()) { return std::nullopt; }
  const std::optional<Date> first_day = date_in("1 " + std::string(cell), true);
  return first_day ? std::optional(*first_day - 1) : std::nullopt;
}

/// Such cells name years if they then follow each other closely.
bool has_short_years(const Column& column, Choices& choices) {
  std::set<Date> months;
  std::string example;
  for (std::size_t i = 1; i < std::min(column.texts.size(), kSampledTexts); ++i) {
    if (!column.stored[i].empty()) { continue; }
    const std::optional<Date> month = month_of_year(column.texts[i]);
    if (month.has_value() != date_in(column.texts[i], true).has_value()) {
      return month.has_value();
    }
    if (!month) { continue; }
    months.insert((*month / 10000 * 12) + (*month / 100 % 100));
    example = column.texts[i];
  }
  if (months.empty()) { return false; }
  const bool are_close = *months.rbegin() - *months.begin() <= 3 * months.size();
  const std::optional<Date> date = are_close ? month_of_year(example) : date_in(example, true);
  return are_close == choices.follows(Doubt::Year,
                                      read_as(column, example, iso_date(date.value_or(0))),
                                      column.name);
}

void read_dates(Column& column, const Readings& dates, Sheet& sheet, Choices& choices) {
  const bool has_points = dates.differing.find('.') != std::string::npos;
  bool is_day_first = dates.favours_first(has_points || sheet.mark == ',' || sheet.is_day_first);
  if (dates.is_open() && !has_points) {
    // The first of each month is likelier than only the first days of January.
    for (const bool order : {true, false}) {
      const auto is_first = [&](auto it) { return date_in(it, order).value_or(1) % 100 == 1; };
      if (column.texts.size() > 3 && std::ranges::all_of(column.texts, is_first)) {
        is_day_first = order;
      }
    }
    const std::string date = iso_date(date_in(dates.differing, is_day_first).value_or(0));
    is_day_first =
        is_day_first ==
        choices.follows(Doubt::DayOrder, read_as(column, dates.differing, date), column.name);
  }
  if (!dates.is_open()) { sheet.is_day_first = is_day_first; }
  column.kind = Column::Kind::Day;
  const bool has_years = has_short_years(column, choices);
  std::optional<Date> date;
  std::string_view day;  // the last text before its time: a log has many of those in a day
  for (std::size_t i = 0; i < column.texts.size(); ++i) {
    const std::string_view text = without_ditto(column.texts[i]);
    std::size_t time = text.contains(':') ? text.find(':') : 0;
    while (time > 0 && moa::is_digit(text[time - 1])) { --time; }
    if (std::exchange(day, text.substr(0, time)) != text.substr(0, time) || time == 0) {
      date = has_years ? month_of_year(text) : packed_date(text);
      if (!date) { date = date_in(text, is_day_first); }
      if (!date) { date = date_in(text, !is_day_first); }
    }
    const std::optional<double> stored = stored_as(Stored::Day, column, i);
    column.values.push_back(stored > 0 && stored < 1e8 ? *stored : (date ? *date : kUnread));
  }
}

/// Returns a cell's stored value with the unit of its look, or else what its text says.
std::optional<Amount> amount_at(const Column& column, std::size_t text) {
  std::optional<Amount> look = amount_in(column.texts[text], column.mark);
  if (!look) { look = amount_in(column.texts[text], column.mark == '.' ? ',' : '.'); }
  if (column.stored[text].empty()) { return look; }
  if (const auto hours = stored_as(Stored::Hours, column, text)) { return duration_of(*hours); }
  const std::optional<double> value = stored_as(Stored::Number, column, text);
  if (!value) { return std::nullopt; }
  Amount amount = look.value_or(Amount());
  if (const std::string_view shown = column.texts[text]; !look) {
    const std::size_t begin = std::min(shown.find_first_not_of("-("), shown.size());
    amount.before = shown.substr(begin, shown.find_first_of("-(0123456789", begin) - begin);
  }
  // The "K" of a format that shows thousands is not the unit of the value.
  if (std::abs(amount.value - *value) > 1 && !is_currency(amount.after) &&
      !names_currency(trimmed(amount.after))) {
    amount.after.clear();
  }
  amount.value = *value;
  amount.decimals =
      std::max(std::min(amount.decimals, 2U),
               amount_in(column.stored[text].substr(1), '.').value_or(Amount()).decimals);
  return amount;
}

std::string unit_of(const Amount& amount) {
  std::string unit = std::string(trimmed(amount.before)) + std::string(trimmed(amount.after));
  if (unit.size() > 3 && unit.ends_with('s')) { unit.pop_back(); }  // 1 night, 2 nights
  return amount.is_duration ? ":" : unit;
}

/// The amounts of a column's texts, with each unit held once.
struct Amounts {
  struct Cell {
    double value = kUnread;
    unsigned decimals = 0;
    std::uint32_t style = 0;  ///< 0: the text is no amount
  };
  std::vector<Cell> cells{{}};
  std::vector<Amount> styles{{}};

  explicit Amounts(const Column& column) {
    std::map<std::tuple<std::string, std::string, bool>, std::uint32_t, std::less<>> known;
    for (std::size_t i = 1; i < column.texts.size(); ++i) {
      const std::optional<Amount> it = amount_at(column, i);
      cells.emplace_back();
      if (!it) { continue; }
      const auto key = std::tie(it->before, it->after, it->is_duration);
      auto style = known.find(key);
      if (style == known.end()) {
        style = known.emplace(key, static_cast<std::uint32_t>(styles.size())).first;
        styles.push_back(*it);
      }
      cells.back() = {it->value, it->decimals, style->second};
    }
  }
};

/// Beside "1:02:03", "59:10" has minutes and seconds.
void settle_minutes(const Column& column, Amounts& amounts, Choices& choices) {
  const auto has_seconds = [](std::string_view it) { return std::ranges::count(it, ':') == 2; };
  if (std::ranges::none_of(column.texts, has_seconds)) { return; }
  for (std::size_t i = 0; i < amounts.cells.size(); ++i) {
    const std::string text(column.texts[i]);
    if (amounts.cells[i].style != 0 && column.stored[i].empty() &&
        std::ranges::count(text, ':') == 1 &&
        choices.follows(Doubt::Minutes, read_as(column, text, "0:" + text), column.name)) {
      amounts.cells[i].value /= 60;
    }
  }
}

/// Takes "DR" and "CR" as signs. If only the credits are marked, they are the negative ones.
void settle_signs(Column& column, Amounts& amounts) {
  std::vector<std::string> words;
  std::vector<int> signs;
  for (const Amount& style : amounts.styles) {
    signs.push_back(sign_named(words.emplace_back(document::comparable(trimmed(style.after)))));
  }
  // Alone, "S" and "H" may be seconds and hours.
  const bool is_clear = std::ranges::any_of(amounts.cells, [&](Amounts::Cell it) {
    return signs[it.style] != 0 && (words[it.style].size() > 1 || it.decimals == 2);
  });
  const std::set<int> met(signs.begin() + 1, signs.end());
  if (!is_clear || met.size() < 2) { return; }
  const auto is_sign = [&](std::size_t style) {
    return signs[style] != 0 && !amounts.styles[style].after.contains('h');
  };
  for (Amounts::Cell& it : amounts.cells) {
    if (!is_sign(it.style) || (signs[it.style] > 0 && met.contains(-1))) { continue; }
    it.value = -std::abs(it.value);
    column.guess = say("table_signs_guessed", trimmed(amounts.styles[it.style].after), column.name);
  }
  for (std::size_t style = 0; style < signs.size(); ++style) {
    if (is_sign(style)) { amounts.styles[style].after.clear(); }
  }
}

/// Returns the unit of most cells. A few such as "5k" among plain numbers do not count.
Amount usual_style(const Column& column, const Amounts& amounts,
                   std::span<const std::string> units) {
  std::map<std::string_view, std::ptrdiff_t> counts;
  std::ptrdiff_t most = 0;
  std::uint32_t usual = 0;
  for (const std::uint32_t cell : column.cells) {
    const std::uint32_t style = amounts.cells[cell].style;
    if (units[style].empty() || ++counts[units[style]] <= most) { continue; }
    ++most;
    usual = style;
  }
  const bool is_rare = 2 * most < std::ssize(column.cells) - std::ranges::count(column.cells, 0U);
  return amounts.styles[is_rare && !is_currency(amounts.styles[usual].after) ? 0 : usual];
}

/// Accountants put one into an empty cell.
bool is_dash(std::string_view text) { return text == "-" || text == "–" || text == "—"; }

/// Amounts in another currency or unit than most count as unread. So do merged cells, whose amount
/// would count twice.
void read_numbers(Column& column, const Readings& numbers, const Sheet& sheet, Choices& choices) {
  column.kind = Column::Kind::Number;
  column.mark = numbers.favours_first(sheet.mark == '.') ? '.' : ',';
  // Beside 412 and 803, "1.171" has thousands.
  const auto hundreds = std::ranges::count_if(column.texts, [](std::string_view it) {
    return it.size() == 3 && as_number_within(it, 100, 999);
  });
  if (const auto it = amount_in(numbers.differing, column.mark);
      it && numbers.is_open() && !sheet.is_mark_sure && (hundreds < 2 || it->decimals > 0) &&
      !choices.follows(Doubt::Mark,
                       read_as(column, numbers.differing, plain_number(it->value, it->decimals)),
                       column.name)) {
    column.mark = column.mark == '.' ? ',' : '.';
  }
  for (std::uint32_t& cell : column.cells) {
    // A workbook may show a stored 0 as a dash.
    if (is_dash(column.texts[cell]) && column.stored[cell].empty()) { cell = 0; }
  }
  Amounts amounts(column);
  settle_minutes(column, amounts, choices);
  settle_signs(column, amounts);
  std::vector<std::string> units;
  std::ranges::transform(amounts.styles, std::back_inserter(units), unit_of);
  column.style = usual_style(column, amounts, units);
  const std::string unit = unit_of(column.style);
  for (const Amounts::Cell it : amounts.cells) {
    const bool fits = units[it.style].empty() || units[it.style] == unit;
    column.values.push_back(fits ? it.value : kUnread);
    if (fits) { column.style.decimals = std::max(column.style.decimals, it.decimals); }
  }
  // "800" beside "5k" may be in another unit.
  const auto bare = std::ranges::find_if(amounts.cells, [&](Amounts::Cell it) {
    return it.style != 0 && it.value != 0 && units[it.style].empty();
  });
  if (bare != amounts.cells.end() &&
      (column.style.is_duration || !is_currency(column.style.after))) {
    column.guess =
        read_as(column, column.texts[static_cast<std::size_t>(bare - amounts.cells.begin())],
                column.shown(bare->value, bare->decimals));
  }
}

}  // namespace

void find_decimal_mark(Sheet& sheet) {
  Readings all;
  for (const Column& column : sheet.columns) {
    const Readings numbers = number_readings(column);
    all.only_first += numbers.only_first;
    all.only_second += numbers.only_second;
  }
  sheet.is_mark_sure = (all.only_first > 0) != (all.only_second > 0);
  sheet.mark = all.favours_first(sheet.mark == '.') ? '.' : ',';
}

void find_kind(Column& column, Sheet& sheet, Choices& choices) {
  if (names_dates(column)) { spell_out_serials(column); }
  const std::size_t count = std::min(column.texts.size(), kSampledTexts) - 1;
  const Readings dates = readings_of(column, true, [](std::string_view text, bool is_day_first) {
    const std::optional<Date> date = date_in(text, is_day_first);
    return date ? date : month_of_year(text);
  });
  const Readings numbers = number_readings(column);
  const auto packed = static_cast<std::size_t>(
      std::ranges::count_if(column.texts.begin(), Texts::Iterator{&column.texts, count + 1},
                            [](std::string_view it) { return packed_date(it).has_value(); }));
  // The labels of totals and groups often stand among the dates.
  if ((3 * dates.readable() > count && dates.readable() >= numbers.readable()) ||
      (2 * packed > count && packed == numbers.readable())) {
    read_dates(column, dates, sheet, choices);
  } else if (2 * numbers.readable() + (std::ranges::any_of(column.texts, is_dash) ? 1 : 0) >
             count) {
    read_numbers(column, numbers, sheet, choices);
  } else {
    for (const std::string_view text : column.texts) {
      column.keys.push_back(document::comparable(folded(without_ditto(text))));
    }
  }
  column.stored = {};
}

}  // namespace murmur::table
