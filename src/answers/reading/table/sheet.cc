#include "answers/reading/table/sheet.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <optional>
#include <set>
#include <utility>

#include "answers/reading/text/words.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr double kUnread = std::numeric_limits<double>::quiet_NaN();
constexpr std::size_t kCellsInStep = 30'000;
/// The kind of a column, and the way in which it writes numbers, are found from so many texts.
constexpr std::size_t kSampledTexts = 2000;
constexpr std::size_t kColumnNameBytesMax = 60;

std::string_view without_ditto(std::string_view cell) {
  return cell.substr(cell.starts_with(document::kDitto) ? document::kDitto.size() : 0);
}

/// Returns the cells of a row. Markdown's tables may begin with a bar that begins no cell.
std::vector<std::string> cells_at(const document::Source& source, const document::Table& table,
                                  document::Span row) {
  const std::string_view rows = table.rows.in(source.text);
  std::string_view text = row.in(source.text);
  if (text.starts_with('|') && document::is_table_rule(rows.substr(0, rows.find('\n')))) {
    text.remove_prefix(1);
  }
  return document::cells_in(text, table.separator);
}

std::span<const document::Span> rows_within(const document::Source& source, document::Span span) {
  const auto at = [&](std::uint32_t byte) {
    return std::ranges::lower_bound(source.rows, byte, {}, &document::Span::begin);
  };
  return {at(span.begin), at(std::max(span.begin, span.end))};
}

/// Joins the rows of a header: "2024" above "Q1" is "2024 Q1".
std::vector<std::string> column_names(const document::Source& source,
                                      const document::Table& table) {
  std::vector<std::string> names;
  for (const document::Span row : rows_within(source, table.header)) {
    const std::vector<std::string> cells = cells_at(source, table, row);
    names.resize(std::max(names.size(), cells.size()));
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const std::string_view cell = without_ditto(cells[i]);
      if (!names[i].ends_with(cell)) { names[i] = folded(names[i] + " " + std::string(cell)); }
    }
  }
  return names;
}

/// How many of a column's texts can be read in each of two ways.
struct Readings {
  std::size_t only_first = 0;
  std::size_t only_second = 0;
  std::size_t either = 0;
  std::string differing;  ///< a text that both ways read, with different results

  [[nodiscard]] std::size_t readable() const { return std::max(only_first, only_second) + either; }
};

Readings readings_of(const Column& column, const auto& read) {
  Readings found;
  for (std::size_t i = 1; i < std::min(column.texts.size(), kSampledTexts); ++i) {
    const auto first = read(without_ditto(column.texts[i]), true);
    const auto second = read(without_ditto(column.texts[i]), false);
    if (first && second && *first != *second) { found.differing = column.texts[i]; }
    if (first || second) {
      ++(!second ? found.only_first : !first ? found.only_second : found.either);
    }
  }
  return found;
}

Readings number_readings(const Column& column) {
  return readings_of(column, [](std::string_view text, bool has_point) {
    const std::optional<Amount> amount = amount_in(text, has_point ? '.' : ',');
    return amount ? std::optional(amount->value) : std::nullopt;
  });
}

void read_dates(Column& column, const Readings& dates, Sheet& sheet) {
  const bool is_known = dates.only_first != dates.only_second;
  const bool has_points = dates.differing.find('.') != std::string::npos;
  sheet.is_day_first =
      is_known ? dates.only_first > dates.only_second : has_points || sheet.mark == ',';
  column.kind = Column::Kind::Day;
  for (const std::string& text : column.texts) {
    const std::optional<Date> date = date_in(without_ditto(text), sheet.is_day_first);
    column.values.push_back(date ? *date : kUnread);
  }
  if (const auto date = date_in(dates.differing, sheet.is_day_first);
      date && !is_known && !has_points) {
    column.guess = say("table_cell_guessed", column.name, dates.differing, iso_date(*date));
  }
}

/// Amounts in another currency or unit than most count as unread. So do merged cells, whose amount
/// would count twice.
void read_numbers(Column& column, const Readings& numbers, char usual_mark) {
  const bool is_known = numbers.only_first != numbers.only_second;
  column.kind = Column::Kind::Number;
  column.mark = !is_known ? usual_mark : (numbers.only_first > numbers.only_second ? '.' : ',');
  const auto unit_of = [](const Amount& it) {
    return std::string(trimmed(it.before)) + std::string(trimmed(it.after));
  };
  std::vector<std::optional<Amount>> amounts;
  amounts.reserve(column.texts.size());
  for (const std::string& text : column.texts) { amounts.push_back(amount_in(text, column.mark)); }
  std::map<std::string, std::size_t> units;
  std::size_t most = 0;
  for (const std::uint32_t cell : column.cells) {
    const std::optional<Amount>& amount = amounts[cell];
    if (!amount || unit_of(*amount).empty() || ++units[unit_of(*amount)] <= most) { continue; }
    ++most;
    column.style = {.before = amount->before, .after = amount->after};
  }
  // A few cells such as "5k" among plain numbers do not give the column a unit.
  if (2 * most <
          column.cells.size() - static_cast<std::size_t>(std::ranges::count(column.cells, 0U)) &&
      column.style.before.empty()) {
    column.style = {};
  }
  const std::string unit = unit_of(column.style);
  for (const std::optional<Amount>& amount : amounts) {
    const bool fits = amount && (unit_of(*amount).empty() || unit_of(*amount) == unit);
    column.values.push_back(fits ? amount->value : kUnread);
    if (fits) { column.style.decimals = std::max(column.style.decimals, amount->decimals); }
  }
  // "800" beside "5k" may be in another unit.
  const auto bare = std::ranges::find_if(
      amounts, [&](const auto& it) { return it && it->value != 0 && unit_of(*it).empty(); });
  if (bare != amounts.end() && !is_currency(column.style.after)) {
    column.guess = say("table_cell_guessed", column.name,
                       column.texts[static_cast<std::size_t>(bare - amounts.begin())],
                       column.shown((*bare)->value, (*bare)->decimals));
  }
  if (const auto amount = amount_in(numbers.differing, column.mark); amount && !is_known) {
    column.guess = say("table_cell_guessed", column.name, numbers.differing,
                       plain_number(amount->value, amount->decimals));
  }
}

void find_kind(Column& column, Sheet& sheet) {
  const std::size_t half = (std::min(column.texts.size(), kSampledTexts) - 1) / 2;
  if (const Readings dates = readings_of(column, date_in); dates.readable() > half) {
    return read_dates(column, dates, sheet);
  }
  if (const Readings numbers = number_readings(column); numbers.readable() > half) {
    return read_numbers(column, numbers, sheet.mark);
  }
  for (const std::string& text : column.texts) {
    column.keys.push_back(document::comparable(folded(without_ditto(text))));
  }
}

bool names_total(std::string_view key) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"total",         "totals",    "subtotal", "sum",    "summe",   "gesamt",     "gesamtsumme",
       "zwischensumme", "insgesamt", "totale",   "totaal", "suma",    "razem",      "toplam",
       "итого",         "всего",     "合计",     "合計",   "总计",    "總計",       "小计",
       "小計",          "합계",      "average",  "mean",   "avg",     "mittelwert", "durchschnitt",
       "moyenne",       "promedio",  "平均",     "平均值", "minimum", "maximum"});
  return key.size() < kColumnNameBytesMax &&
         std::ranges::any_of(document::words_in(key), [&](document::Span word) {
           return std::ranges::count(kWords, word.in(key)) > 0;
         });
}

/// Tells the rows that add up others. Such a row has two of three signs: a word such as "total", a
/// gap where other rows have text, and a number that is the sum of those above it.
class TotalFinder {
 public:
  explicit TotalFinder(const Sheet& sheet)
      : sheet_(sheet),
        all_(sheet.columns.size()),
        part_(sheet.columns.size()) {
    for (const Column& column : sheet.columns) {
      const auto empty = static_cast<std::size_t>(std::ranges::count(column.cells, 0U));
      is_usually_filled_.push_back(column.kind != Column::Kind::Number &&
                                   2 * empty < column.cells.size());
    }
  }

  /// Call it for each row in order.
  bool is_total(std::size_t row) {
    bool has_gap = false;
    bool adds_up = false;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const Column& column = sheet_.columns[i];
      has_gap = has_gap || (is_usually_filled_[i] && column.cells[row] == 0);
      if (column.kind != Column::Kind::Number) { continue; }
      adds_up = adds_up || all_[i].is(column.value(row)) || part_[i].is(column.value(row));
    }
    const bool is_last = row + 1 == sheet_.rows.size();
    const bool is_one = (has_gap && adds_up) || ((has_gap || adds_up || is_last) && is_named(row));
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (sheet_.columns[i].kind != Column::Kind::Number) { continue; }
      if (is_one) {
        part_[i] = {};
      } else {
        all_[i].add(sheet_.columns[i].value(row));
        part_[i].add(sheet_.columns[i].value(row));
      }
    }
    return is_one;
  }

 private:
  struct Sum {
    double value = 0;
    std::size_t terms = 0;

    void add(double term) {
      if (std::isnan(term) || term == 0) { return; }
      value += term;
      ++terms;
    }
    /// Numbering alone gives 1 + 2 = 3.
    [[nodiscard]] bool is(double other) const {
      return terms > 1 && std::abs(value) > 3 && std::abs(other - value) <= 1e-4 * std::abs(value);
    }
  };

  /// Only the first cell with text counts.
  [[nodiscard]] bool is_named(std::size_t row) {
    const auto first =
        std::ranges::find_if(sheet_.columns, [&](const Column& it) { return it.cells[row] != 0; });
    if (first == sheet_.columns.end() ||
        (first->kind != Column::Kind::Text && !std::isnan(first->value(row)))) {
      return false;
    }
    const auto [named, is_new] = named_.try_emplace(first->text(row));
    if (is_new) { named->second = names_total(document::comparable(named->first)); }
    return named->second;
  }

  const Sheet& sheet_;
  std::vector<Sum> all_;
  std::vector<Sum> part_;  // since the last total
  std::vector<bool> is_usually_filled_;
  std::map<std::string_view, bool> named_;
};

void drop_totals(Sheet& sheet) {
  TotalFinder finder(sheet);
  std::vector<std::size_t> kept;
  for (std::size_t row = 0; row < sheet.rows.size(); ++row) {
    if (!finder.is_total(row)) { kept.push_back(row); }
  }
  sheet.totals = sheet.rows.size() - kept.size();
  const auto keep = [&](auto& all) {
    for (std::size_t i = 0; i < kept.size(); ++i) { all[i] = all[kept[i]]; }
    all.resize(kept.size());
  };
  keep(sheet.rows);
  for (Column& column : sheet.columns) { keep(column.cells); }
}

Column part_of_date(const Column& date, bool is_year) {
  Column part = date;
  part.name = is_year ? say("table_year", date.name) : say("table_month", date.name);
  part.sql = (is_year ? "YEAR(" : "MONTH(") + date.sql + ")";
  part.kind = Column::Kind::Number;
  for (double& value : part.values) {
    value = is_year ? std::floor(value / 10000) : std::fmod(std::floor(value / 100), 100);
    if (value == 0) { value = kUnread; }
  }
  return part;
}

/// Bank exports have spending as negative amounts. Small models get those signs wrong.
void add_spending(Sheet& sheet) {
  const auto is_mostly_negative = [](const Column& it) {
    const auto negative = std::ranges::count_if(it.cells, [&](std::uint32_t cell) {
      return it.kind == Column::Kind::Number && it.values[cell] < 0;
    });
    return 2 * negative >= std::ssize(it.cells) && negative > 0;
  };
  // Of two such columns, one may be the balance of an overdrawn account.
  if (std::ranges::count_if(sheet.columns, is_mostly_negative) != 1) { return; }
  const auto amount = std::ranges::find_if(sheet.columns, is_mostly_negative);
  const std::string name = R"("spending")";
  if (std::ranges::count(sheet.columns, name, &Column::sql) > 0) { return; }
  Column spending = *amount;
  spending.name = say("table_spending", amount->name);
  spending.sql = name;
  spending.is_spending = true;
  for (std::uint32_t& cell : spending.cells) { cell = spending.values[cell] >= 0 ? 0 : cell; }
  for (double& value : spending.values) { value = -value; }
  sheet.columns.push_back(std::move(spending));
}

}  // namespace

double calculated(double first, char sign, double second) {
  if (sign == '/') { return second == 0 ? kUnread : first / second; }
  if (sign == '*') { return first * second; }
  return sign == '+' ? first + second : first - second;
}

Sentence in_words(const Sentence& first, char sign, const Sentence& second) {
  return say("table_compared", first, sign == '*' ? std::string("×") : std::string(1, sign),
             second);
}

Column calculated(const Column& first, char sign, const Column& second) {
  constexpr unsigned kDecimalsMax = 6;
  Column made{.name = in_words(first.name, sign, second.name),
              .sql = {},
              .kind = Column::Kind::Number,
              .values = {kUnread},
              .mark = first.style.decimals > 0 ? first.mark : second.mark,
              .guess = first.guess.empty() ? second.guess : first.guess,
              .origin = first.origin};
  made.style.decimals = sign == '/'
                            ? kDecimalsMax
                            : std::min(first.style.decimals + second.style.decimals, kDecimalsMax);
  // Debit and credit each leave the other's cell empty. Elsewhere, an empty cell is not 0.
  const bool takes_turns = (sign == '+' || sign == '-') &&
                           std::ranges::equal(first.cells, second.cells,
                                              [](auto a, auto b) { return a == 0 || b == 0; });
  for (std::size_t row = 0; row < first.cells.size(); ++row) {
    const auto value = [&](const Column& it) {
      return takes_turns && it.cells[row] == 0 ? 0 : it.value(row);
    };
    const bool is_empty = first.cells[row] == 0 && second.cells[row] == 0;
    made.cells.push_back(is_empty ? 0 : static_cast<std::uint32_t>(made.values.size()));
    made.values.push_back(calculated(value(first), sign, value(second)));
    made.texts.push_back(std::isnan(made.values.back())
                             ? first.text(row) + " " + sign + " " + second.text(row)
                             : "");
  }
  return made;
}

std::string Column::bare_sql() const {
  const std::string_view inner =
      std::string_view(sql).substr(0, sql.rfind('"')).substr(sql.find('"') + 1);
  if (inner.find_first_of("\"'(),;*/+-<>=.") != inner.npos ||
      inner.find_first_of("0123456789") == 0) {
    return sql;
  }
  std::string bare = sql;
  std::erase(bare, '"');
  std::ranges::replace(bare, ' ', '_');
  return bare;
}

std::string Column::shown(double number, unsigned decimals) const {
  if (kind == Kind::Day) { return iso_date(static_cast<Date>(number)); }
  std::string text = plain_number(std::abs(number), decimals);
  const std::size_t point = std::min(text.find('.'), text.size());
  if (point < text.size()) {
    text.resize(std::max(text.size(), point + 1 + std::min(style.decimals, 2U)), '0');
    text[point] = mark;
  }
  return (number < 0 && text != "0" ? "-" : "") + style.before + text + style.after;
}

std::vector<std::vector<Place>> tables_of(const document::Collection& collection) {
  std::vector<std::vector<Place>> groups;
  std::map<std::vector<std::string>, std::size_t> known;
  for (std::size_t file = 0; file < collection.files().size(); ++file) {
    const document::Named& named = collection.files()[file];
    const document::Document& document = *named.document;
    for (const document::Table& table : document.source.tables) {
      // A question that names a page or a section gets only those passages.
      if (table.header.end == 0 || table.rows.end <= document.passages.front().span.begin ||
          table.rows.begin >= document.passages.back().span.end) {
        continue;
      }
      const auto group = known.emplace(column_names(document.source, table), groups.size()).first;
      groups.resize(known.size());
      const std::vector<document::Span> headings = headings_at(document.source, table.header.begin);
      std::string name = headings.empty() || collection.files().size() > 1 ? named.name : "";
      if (!headings.empty()) {
        name.append(name.empty() ? "" : ": ").append(headings.back().in(document.source.text));
      }
      groups[group->second].push_back({file, &table, std::move(name)});
    }
  }
  return groups;
}

SheetReader::SheetReader(std::span<const document::Named> files, std::vector<Place> places)
    : files_(files),
      places_(std::move(places)) {
  const Place& first = places_.front();
  std::vector<std::string> names = column_names(files_[first.file].document->source, *first.table);
  width_ = names.size();
  if (std::ranges::any_of(places_, [&](const Place& it) { return it.name != first.name; })) {
    names.emplace_back("sheet");
  }
  std::set<std::string> taken;
  for (const std::string& given : names) {
    const std::string number = std::to_string(sheet_.columns.size() + 1);
    std::string name(trimmed(utf8_prefix(given, kColumnNameBytesMax)));
    std::erase(name, '"');
    if (name.empty()) { name = "column " + number; }
    while (!taken.insert(name).second) { name += " " + number; }
    sheet_.columns.push_back({.name = name, .sql = '"' + name + '"'});
  }
  known_.resize(names.size(), {{"", 0}});
  if (first.table->separator == ';') { sheet_.mark = ','; }
}

void SheetReader::add_row(const Place& place, document::Span span) {
  const document::Source& source = files_[place.file].document->source;
  std::vector<std::string> cells = cells_at(source, *place.table, span);
  while (!cells.empty() && cells.back().empty()) { cells.pop_back(); }
  if (cells.empty() || document::is_table_rule(span.in(source.text))) { return; }
  // In a row with too many cells, nobody knows which stands under which name.
  if (cells.size() > width_) {
    if (sheet_.broken++ == 0) {
      sheet_.first_broken = folded(utf8_prefix(span.in(source.text), kColumnNameBytesMax));
    }
    return;
  }
  cells.resize(width_);
  cells.push_back(place.name);
  sheet_.rows.push_back({place.file, span});
  for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
    Column& column = sheet_.columns[i];
    if (span.end - span.begin > document::kRowBytesMax &&
        cells[i].starts_with(column.name + ": ")) {
      cells[i].erase(0, column.name.size() + 2);
    }
    const auto [text, is_new] =
        known_[i].try_emplace(cells[i], static_cast<std::uint32_t>(column.texts.size()));
    if (is_new) { column.texts.push_back(std::move(cells[i])); }
    column.cells.push_back(text->second);
  }
}

void SheetReader::read_rows() {
  for (std::size_t cells = 0; place_ < places_.size(); ++place_, byte_ = 0) {
    const Place& place = places_[place_];
    const document::Document& document = *files_[place.file].document;
    byte_ = std::max(
        {byte_, place.table->rows.begin,
         document::line_start(document.source.text, document.passages.front().span.begin)});
    const std::uint32_t end = std::min(place.table->rows.end, document.passages.back().span.end);
    for (const document::Span row : rows_within(document.source, {byte_, end})) {
      byte_ = row.begin;
      cells += width_;
      if (cells > kCellsInStep + width_) { return; }
      add_row(place, row);
    }
  }
  known_.clear();
  std::erase_if(sheet_.columns, [](const Column& it) { return it.texts.size() == 1; });
  std::ptrdiff_t for_point = 0;
  for (const Column& column : sheet_.columns) {
    const Readings numbers = number_readings(column);
    for_point += static_cast<std::ptrdiff_t>(numbers.only_first) -
                 static_cast<std::ptrdiff_t>(numbers.only_second);
  }
  if (for_point != 0) { sheet_.mark = for_point > 0 ? '.' : ','; }
}

void SheetReader::finish() {
  drop_totals(sheet_);
  for (std::size_t i = 0; i < typed_; ++i) {
    sheet_.columns[i].origin = i;
    if (sheet_.columns[i].kind != Column::Kind::Day) { continue; }
    for (const bool is_year : {true, false}) {
      sheet_.columns.push_back(part_of_date(sheet_.columns[i], is_year));
    }
  }
  add_spending(sheet_);
}

bool SheetReader::step() {
  if (place_ < places_.size()) {
    read_rows();
  } else if (typed_ < sheet_.columns.size()) {
    const std::size_t rows = std::max<std::size_t>(sheet_.rows.size(), 1);
    for (std::size_t cells = 0; cells < kCellsInStep && typed_ < sheet_.columns.size();
         cells += rows) {
      find_kind(sheet_.columns[typed_++], sheet_);
    }
  } else {
    finish();
    return true;
  }
  return false;
}

}  // namespace murmur::table
