#include "answers/reading/table/read/sheet.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <utility>

#include "answers/language/months.h"
#include "answers/reading/table/read/steps.h"
#include "base/csv.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::table {
namespace {

constexpr std::size_t kColumnNameBytesMax = 60;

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
  if (table.header.end == 0) {
    for (const document::Span row :
         rows_within(source, {table.rows.begin, table.rows.begin + 4096})) {
      names.resize(std::max(names.size(), cells_at(source, table, row).size()));
    }
  }
  return names;
}

/// Lets a query treat the names of months like dates.
Column numbers_of_months(const Column& names) {
  Column date = names;
  date.keys = {};
  std::ranges::transform(names.keys, date.values.begin(),
                         [](std::string_view it) { return 100.0 * document::month_named(it); });
  return part_of_date(date, false);
}

/// Returns whether a table in CSV only has facts about the wider one below it: a
/// single row, or names with values of which many are no numbers. So does one whose header ends its
/// first cell with a colon.
bool is_preamble(const document::Source& source, const document::Table& table) {
  const auto width = [&](const document::Table& it) {
    return std::ranges::count_if(column_names(source, it),
                                 [](auto& name) { return !name.empty(); });
  };
  const document::Table& main = source.tables.back();
  const std::span<const document::Span> rows = rows_within(source, table.rows);
  if (table.separator == '|' || rows.size() > 2 * kFewValues || width(table) >= width(main)) {
    return false;
  }
  const auto texts = std::ranges::count_if(rows, [&](document::Span row) {
    const std::vector<std::string> cells = cells_at(source, table, row);
    return cells.size() < 2 || !(amount_in(cells[1], '.') || amount_in(cells[1], ','));
  });
  const std::vector<std::string> first = column_names(source, table);
  const bool is_pair = !first.empty() && (first[0].ends_with(':') || first[0].ends_with("："));
  return rows.size() < 2 || (width(table) <= 2 && (is_pair || 3 * texts >= std::ssize(rows)));
}

}  // namespace

Column part_of_date(const Column& date, bool is_year) {
  Column part = date;
  part.name = is_year ? say("table_year", date.name) : say("table_month", date.name);
  part.sql = (is_year ? "YEAR(" : "MONTH(") + date.sql + ")";
  part.kind = Column::Kind::Number;
  part.texts = {};
  part.values = std::vector<double>();
  std::map<double, std::uint32_t> known;  // the index of each year or month
  std::vector<std::uint32_t> indexes;
  for (std::size_t text = 0; text < date.texts.size(); ++text) {
    const auto day = static_cast<Date>(std::fmax(date.values[text], 0));
    const double value = is_year ? day / 10000 : day / 100 % 100;
    const auto next = static_cast<std::uint32_t>(part.values.size());
    indexes.push_back(value == 0 ? next : known.try_emplace(value, next).first->second);
    if (indexes.back() != next) { continue; }
    part.values.push_back(value == 0 ? kUnread : value);
    part.texts.push_back(date.texts[text]);
  }
  for (std::uint32_t& cell : part.cells) { cell = indexes[cell]; }
  return part;
}

bool is_money(const Amount& style) { return names_currency(trimmed(style.before + style.after)); }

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
  std::array<Column, 2> sides{*amount, *amount};
  sides[0].name = say("table_spending", amount->name);
  sides[0].sql = R"("spending")";
  for (double& value : sides[0].values) { value = -value; }
  sides[1].name = say("table_bracket", say("table_compared", amount->name, ">", "0"));
  sides[1].sql = R"("income")";
  for (Column& it : sides) {
    if (std::ranges::count(sheet.columns, it.sql, &Column::sql) > 0) { return; }
    it.is_spending = true;
    it.has_signs = false;
    for (std::uint32_t& cell : it.cells) { cell = it.values[cell] <= 0 ? 0 : cell; }
    sheet.columns.push_back(std::move(it));
  }
}

void Column::set(std::size_t row, double value, std::string_view text) {
  cells[row] = static_cast<std::uint32_t>(texts.size());
  values.push_back(value);
  texts.push_back(text);
}

std::string Column::line(std::size_t row) const { return folded(without_ditto(text(row))); }

bool Column::has_negative() const {
  return std::ranges::any_of(values, [](double it) { return it < 0; });
}

const Column* Sheet::dates() const {
  const auto found = std::ranges::find(columns, Column::Kind::Day, &Column::kind);
  return found == columns.end() ? nullptr : &*found;
}

const Column* Sheet::spending() const {
  const auto found = std::ranges::find_if(columns, &Column::is_spending);
  return found == columns.end() ? nullptr : &*found;
}

std::size_t Sheet::bytes() const {
  std::size_t all = std::span(rows).size_bytes();
  for (const Column& it : columns) {
    all += sizeof(it) + (it.is_spending ? 0 : it.texts.bytes()) + it.keys.bytes() +
           std::span(it.values).size_bytes() +
           (std::span(it.cells).size_bytes() * (it.meter ? 2 : 1));
  }
  for (const Sheet& other : others) { all += other.bytes(); }
  return all;
}

int balance_order(const Column& column, const Sheet& sheet) {
  const std::size_t rows = std::min<std::size_t>(sheet.rows.size(), 200);
  for (const Column& by : sheet.columns) {
    if (column.kind != Column::Kind::Number || by.kind != Column::Kind::Number || by.name.coded() ||
        by.origin == column.origin) {
      continue;
    }
    for (const int order : {1, -1}) {
      std::set<double> sizes;   // a few small numbers fit by chance
      std::size_t amounts = 0;  // debits and credits may have a column each
      std::size_t steps = 0;
      for (std::size_t row = 1; row < rows; ++row) {
        const double size = std::abs(by.value(order > 0 ? row : row - 1));
        amounts += size > 0 ? 1 : 0;
        if (size > 0 &&
            std::abs(std::abs(column.value(row) - column.value(row - 1)) - size) < 1e-4) {
          sizes.insert(size);
          ++steps;
        }
      }
      if (sizes.size() > 3 && 4 * steps > 3 * amounts) { return order; }
    }
  }
  return 0;
}

std::string_view without_ditto(std::string_view cell) {
  return cell.substr(cell.starts_with(document::kDitto) ? document::kDitto.size() : 0);
}

double calculated(double first, char sign, double second) {
  if (sign == '/') { return second == 0 ? kUnread : first / second; }
  if (sign == '*') { return first * second; }
  return sign == '+' ? first + second : first - second;
}

Sentence in_words(const Sentence& first, char sign, const Sentence& second) {
  return say("table_compared", first, sign == '*' ? std::string("×") : std::string(1, sign),
             second);
}

Amount style_of(const Amount& first, char sign, const Amount& second) {
  constexpr unsigned kDecimalsMax = 6;
  const bool adds = sign == '+' || sign == '-';
  const bool are_alike = first.before == second.before && first.after == second.after &&
                         first.is_duration == second.is_duration;
  Amount style;
  if (adds ? are_alike : is_money(first) && !is_money(second)) { style = first; }
  if (sign == '*' && is_money(second) && !is_money(first)) { style = second; }
  style.decimals =
      adds ? std::max(first.decimals, second.decimals)
           : std::min(sign == '/' ? kDecimalsMax : first.decimals + second.decimals, kDecimalsMax);
  return style;
}

Column calculated(const Column& first, char sign, const Column& second) {
  Column made{.name = in_words(first.name, sign, second.name),
              .sql = {},
              .kind = Column::Kind::Number,
              .values = {kUnread},
              .mark = first.style.decimals > 0 ? first.mark : second.mark,
              .guess = first.guess.empty() ? second.guess : first.guess,
              .origin = first.origin};
  made.style = style_of(first.style, sign, second.style);
  made.meter = first.meter;
  const bool is_constant = second.origin == SIZE_MAX;
  made.unit = first.unit ? first.unit : second.unit;
  // Debit and credit each leave the other's cell empty. Elsewhere, an empty cell is not 0.
  const bool takes_turns = (sign == '+' || sign == '-') &&
                           std::ranges::equal(first.cells, second.cells,
                                              [](auto a, auto b) { return a == 0 || b == 0; });
  for (std::size_t row = 0; row < first.cells.size(); ++row) {
    const auto value = [&](const Column& it) {
      return takes_turns && it.cells[row] == 0 ? 0 : it.value(row);
    };
    const bool is_empty = first.cells[row] == 0 && (second.cells[row] == 0 || is_constant);
    made.cells.push_back(is_empty ? 0 : static_cast<std::uint32_t>(made.values.size()));
    made.values.push_back(calculated(value(first), sign, value(second)));
    made.texts.push_back(std::isnan(made.values.back())
                             ? std::string(first.text(row)) + " " + sign + " " +
                                   std::string(second.text(row))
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
  if (style.is_duration) { return duration_text(number); }
  // A quotient keeps two decimals, or three significant digits if it is small.
  if ((sql.empty() && decimals > 3) || decimals > 8) {
    decimals = static_cast<unsigned>(
        std::clamp<double>(2 - std::floor(std::log10(std::abs(number))), 2, decimals));
  }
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
      if ((table.header.end == 0 && table.separator == '|') ||
          is_preamble(document.source, table) ||
          table.rows.end <= document.passages.front().span.begin ||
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

namespace {

/// Finds a cell among the texts of a column, or adds it.
class TextIndex {
 public:
  std::uint32_t operator()(Column& column, std::string_view text, std::string_view stored) {
    if (text.empty() && stored.empty()) { return 0; }
    if (2 * column.texts.size() > slots_.size()) { grow(); }
    const std::hash<std::string_view> hash_of;
    const auto hash =
        static_cast<std::uint32_t>(hash_of(text) + (stored.empty() ? 0 : 3 * hash_of(stored)));
    Slot& slot = find(hash, [&](std::uint32_t it) {
      return column.texts[it] == text && column.stored[it] == stored;
    });
    if (slot.text == 0) {
      slot = {hash, static_cast<std::uint32_t>(column.texts.size())};
      column.texts.push_back(text);
      column.stored.push_back(stored);
    }
    return slot.text;
  }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t text = 0;  // 0: it is free
  };

  Slot& find(std::uint32_t hash, const auto& is_it) {
    for (std::size_t at = hash;; ++at) {
      Slot& slot = slots_[at & (slots_.size() - 1)];
      if (slot.text == 0 || (slot.hash == hash && is_it(slot.text))) { return slot; }
    }
  }

  void grow() {
    for (const Slot it : std::exchange(slots_, std::vector<Slot>(2 * slots_.size()))) {
      if (it.text != 0) {
        find(it.hash, [](auto) { return false; }) = it;
      }
    }
  }

  std::vector<Slot> slots_ = std::vector<Slot>(16);
};

/// Fills a sheet with the cells of some tables, as texts.
class RowReader {
 public:
  RowReader(std::span<const document::Named> files, std::span<const Place> places)
      : files_(files),
        places_(places),
        names_(column_names(files[places[0].file].document->source, *places[0].table)) {
    std::vector<std::string> names = names_;
    if (std::ranges::any_of(places, [&](const Place& it) { return it.name != places[0].name; })) {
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
    indexes_.resize(names.size());
    if (places[0].table->separator == ';') { sheet_.mark = ','; }
  }

  Sheet read() && {
    for (std::uint32_t place = 0; place < places_.size(); ++place) { add_rows(place); }
    std::erase_if(sheet_.columns, [](const Column& it) { return it.texts.size() == 1; });
    return std::move(sheet_);
  }

 private:
  void add_rows(std::uint32_t index) {
    const Place& place = places_[index];
    const document::Document& document = *files_[place.file].document;
    const document::Source& source = document.source;
    if (index == 0 || places_[index - 1].file != place.file) {
      values_ = source.values;
      valued_ = source.rows.data();
    }
    const std::uint32_t first = document.passages.front().span.begin;
    const document::Span read{
        std::max(place.table->rows.begin, document::line_start(source.text, first)),
        std::min(place.table->rows.end, document.passages.back().span.end)};
    for (const document::Span& row : rows_within(source, read)) {
      std::string_view values;
      for (; valued_ <= &row; ++valued_) { values = take_before(values_, "\n"); }
      split(source, *place.table, row);
      if (!is_record(row.in(source.text))) { continue; }
      sheet_.rows.push_back({static_cast<std::uint32_t>(place.file), row, index,
                             std::ranges::binary_search(source.hidden, row.begin)});
      cells_.emplace_back(place.name);
      add_cells(values, row.end - row.begin > document::kRowBytesMax);
    }
  }

  /// Sets `cells_`. Most rows have no escapes, and need no copy.
  void split(const document::Source& source, const document::Table& table, document::Span row) {
    const std::string_view text = row.in(source.text);
    const bool has_escapes = text.starts_with('|') || (table.separator == '|' &&
                                                       (text.contains('\\') || text.contains('"')));
    if (has_escapes || !split_simple_row(text, static_cast<char>(table.separator), cells_)) {
      unescaped_ = cells_at(source, table, row);
      cells_.assign(unescaped_.begin(), unescaped_.end());
    }
  }

  /// Gives a record a cell for each name.
  bool is_record(std::string_view line) {
    while (!cells_.empty() && cells_.back().empty()) { cells_.pop_back(); }
    if (cells_.empty() || document::is_table_rule(line)) { return false; }
    // In a row with too many cells, nobody knows which stands under which name.
    if (cells_.size() > names_.size()) {
      if (sheet_.broken++ == 0) {
        sheet_.first_broken = folded(utf8_prefix(line, kColumnNameBytesMax));
      }
      return false;
    }
    cells_.resize(names_.size());
    return !std::ranges::equal(cells_, names_);  // the header of a further page
  }

  void add_cells(std::string_view values, bool may_have_names) {
    for (std::size_t i = 0; i < sheet_.columns.size(); ++i) {
      Column& column = sheet_.columns[i];
      if (may_have_names && cells_[i].starts_with(column.name + ": ")) {
        cells_[i].remove_prefix(column.name.size() + 2);
      }
      column.cells.push_back(
          indexes_[i](column, cells_[i], values.empty() ? values : take_before(values, "\t")));
    }
  }

  std::span<const document::Named> files_;
  std::span<const Place> places_;
  std::vector<std::string> names_;          // in the header
  std::vector<TextIndex> indexes_;          // of each column
  std::string_view values_;                 // the rest of Source::values
  const document::Span* valued_ = nullptr;  // the row with which that begins
  std::vector<std::string_view> cells_;
  std::vector<std::string> unescaped_;
  Sheet sheet_;
};

/// Returns one way to read the texts of a sheet.
Sheet reading_of(Sheet sheet, Choices& choices) {
  for (Column& column : sheet.columns) { find_kind(column, sheet, choices); }
  make_records(sheet, choices);
  const std::size_t count = sheet.columns.size();
  for (std::size_t i = 0; i < count; ++i) { sheet.columns[i].origin = i; }
  for (std::size_t i = 0; i < count; ++i) {
    const Column& column = sheet.columns[i];
    if (column.kind == Column::Kind::Number || column.values.size() < 2) { continue; }
    if (column.kind == Column::Kind::Text) {
      sheet.columns.push_back(numbers_of_months(column));
    } else {
      add_parts_of_date(sheet, i);
    }
    add_meters(sheet, i);
  }
  add_spending(sheet);
  return sheet;
}

}  // namespace

void add_parts_of_date(Sheet& sheet, std::size_t date) {
  for (const bool is_year : {true, false}) {
    sheet.columns.push_back(part_of_date(sheet.columns[date], is_year));
  }
}

Sheet read_sheet(std::span<const document::Named> files, std::span<const Place> places) {
  Sheet untyped = RowReader(files, places).read();
  find_decimal_mark(untyped);
  Choices likeliest;
  Sheet sheet = reading_of(untyped, likeliest);
  for (auto& [doubt, guesses] : likeliest.met) {
    Choices choices{.flipped = doubt};
    sheet.others.push_back(reading_of(untyped, choices));
    sheet.others.back().guesses = std::move(guesses);
  }
  return sheet;
}

}  // namespace murmur::table
