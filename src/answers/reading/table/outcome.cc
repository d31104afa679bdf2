#include "answers/reading/table/outcome.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "answers/language/words.h"
#include "answers/reading/table/translations.h"
#include "base/text.h"

namespace murmur::table {
namespace {

using Rows = std::vector<std::uint32_t>;

/// A value by which lines are grouped or sorted.
using SortKey = std::pair<double, std::string_view>;

SortKey key_at(const Column& column, std::size_t row) {
  if (column.kind == Column::Kind::Text) {
    return {column.values.empty() ? 0 : column.value(row), column.keys[column.cells[row]]};
  }
  return std::isnan(column.value(row)) ? SortKey{HUGE_VAL, column.text(row)}
                                       : SortKey{column.value(row), ""};
}

std::string cell_text(const Column& column, std::size_t row) {
  return folded(without_ditto(column.text(row)));
}

std::string plain_of(const Column& column, double value, unsigned decimals) {
  return column.kind == Column::Kind::Day ? iso_date(static_cast<Date>(value))
                                          : plain_number(value, decimals);
}

bool adds_or_compares(Item item) {
  return item.is_measure() && item.function != Item::Function::Count;
}

bool counts(Item item) {
  return item.function == Item::Function::Count || item.function == Item::Function::Distinct;
}

class Calculation {
 public:
  Calculation(const Query& query, const Sheet& sheet, std::span<const Query> all = {})
      : query_(query),
        sheet_(sheet),
        all_(all) {}

  Outcome run() {
    Rows rows = matching_rows();
    for (const Item item : query_.items) {
      if (adds_or_compares(item) || sheet_.columns[item.column].is_spending ||
          sheet_.columns[item.column].meter) {
        keep_readable(item.column, rows);
      }
    }
    if (query_.order && !query_.order->is_measure()) { keep_readable(query_.order->column, rows); }
    drop_uncounted(rows);
    std::vector<Line> lines = lines_of(rows);
    for (const Item item : query_.items) {
      if (adds_or_compares(item)) { note_units(item.column, rows); }
    }
    if (query_.order && !counts(*query_.order)) { note_units(query_.order->column, rows); }
    if (query_.order) { sort(lines); }
    cut(lines);
    outcome_.line_count = lines.size();
    for (const Line& line : lines) {
      if (outcome_.lines.size() < Outcome::kLinesMax) {
        outcome_.lines.push_back(values_of(line.rows));
      }
      outcome_.rows.insert(outcome_.rows.end(), line.rows.begin(), line.rows.end());
    }
    put_extremes_first();
    for (const Item item : query_.items) { note_signs(item, rows); }
    if (query_.order && query_.descends && !counts(*query_.order)) {
      note_signs({Item::Function::Most, query_.order->column}, rows);
    }
    if (sheet_.broken > 0) { note(say("table_rows_broken", sheet_.broken, sheet_.first_broken)); }
    const bool takes_any_row = query_.where.empty() && !query_.order &&
                               std::ranges::none_of(query_.items, adds_or_compares);
    if (!sheet_.note.empty() && takes_any_row) { note(say("table_heading_guessed", sheet_.note)); }
    if (sheet_.totals > 0 && totals_matter()) { note(say("table_totals_left_out", sheet_.totals)); }
    return std::move(outcome_);
  }

  /// Returns the one number of an outcome of run() without rounding, or NaN.
  [[nodiscard]] double number_in(const Outcome& outcome, bool may_be_date = false) const {
    if (outcome.line_count != 1 || query_.items.size() != 1) { return NAN; }
    const Item item = query_.items[0];
    const Column& column = sheet_.columns[item.column];
    const bool fits =
        column.kind == Column::Kind::Number || (may_be_date && column.kind == Column::Kind::Day);
    if (!counts(item) && !fits) { return NAN; }
    return item.is_measure() ? measure(item, outcome.rows) : column.value(outcome.rows[0]);
  }

  std::vector<Sentence> parts() {
    using enum Item::Function;
    const Outcome outcome = run();
    const auto item = std::ranges::find_if(query_.items, [](Item it) {
      return it.function == Sum || it.function == Count || it.function == Mean;
    });
    if (item == query_.items.end() || outcome.mixed_unit) { return {}; }
    std::vector<Sentence> notes;
    for (std::size_t i = 0; i < sheet_.columns.size() && notes.size() < kFewValues; ++i) {
      const Column& column = sheet_.columns[i];
      if (column.keys.empty() || !column.repeats() || query_.uses(i)) { continue; }
      const Query by_value{.items = {}, .groups = {i}};
      const std::vector<Line> lines = Calculation(by_value, sheet_).lines_of(outcome.rows);
      if (lines.size() < 2 || lines.size() > kFewValues) { continue; }
      std::vector<Sentence> parts;
      for (const Line& it : lines) {
        const std::string text(utf8_prefix(cell_text(column, it.rows[0]), 60));
        parts.push_back(say("table_compared", text.empty() ? say("table_empty") : Sentence(text),
                            "=", value_of(*item, it.rows).shown));
      }
      notes.push_back(say("table_parts", column.name, parts));
    }
    Rows once = outcome.rows;
    const auto repeats = std::erase_if(once, [&](auto row) { return sheet_.rows[row].is_repeat; });
    if (repeats > 0 && !once.empty() && !sheet_.columns[item->column].meter) {
      notes.push_back(say("table_rows_repeated", repeats, in_words(*item, sheet_),
                          value_of(*item, once).shown));
    }
    return notes;
  }

 private:
  struct Line {
    Rows rows;
    SortKey key = {};
  };

  void note(const Sentence& sentence) {
    if (!sentence.empty() && std::ranges::count(outcome_.notes, sentence) == 0) {
      outcome_.notes.push_back(sentence);
    }
  }

  /// Takes out copies, and failed payments unless the query asks about their column.
  void drop_uncounted(Rows& rows) {
    const auto copies = std::erase_if(rows, [&](auto row) { return sheet_.rows[row].is_copy; });
    if (copies > 0) { note(say("table_rows_overlap", copies)); }
    for (std::size_t i = 0; i < sheet_.columns.size() && !query_.items.empty(); ++i) {
      const Column& column = sheet_.columns[i];
      const auto asks = [&](const Query& it) { return it.uses(i, column.failed); };
      if (column.failed.empty() || asks(query_) || std::ranges::any_of(all_, asks)) { continue; }
      std::set<std::string> texts;
      const auto count = std::erase_if(rows, [&](std::uint32_t row) {
        const bool has_failed = column.failed.contains(column.keys[column.cells[row]]);
        if (has_failed) { texts.insert(cell_text(column, row)); }
        return has_failed;
      });
      const std::vector<Sentence> values(texts.begin(), texts.end());
      if (count > 0) { note(say("table_rows_failed", column.name, values, count)); }
    }
  }

  /// Takes out the rows that have no value in a column, and says so.
  void keep_readable(std::size_t index, Rows& rows) {
    const Column& column = sheet_.columns[index];
    if (column.signed_values.empty() ||
        std::ranges::any_of(column.values, [](double it) { return it < 0; })) {
      note(column.guess);
    }
    std::string example;
    std::erase_if(rows, [&](std::uint32_t row) {
      return column.is_spending && column.cells[row] == 0 &&
             !std::isnan(sheet_.columns[column.origin].value(row));
    });
    const std::size_t empty =
        std::erase_if(rows, [&](std::uint32_t row) { return column.cells[row] == 0; });
    const std::size_t unread = std::erase_if(rows, [&](std::uint32_t row) {
      const bool is_unread = column.kind != Column::Kind::Text && std::isnan(column.value(row));
      if (is_unread && example.empty()) { example = folded(utf8_prefix(column.text(row), 60)); }
      return is_unread;
    });
    const Sentence& name = column.sql.empty() ? column.name : sheet_.columns[column.origin].name;
    if (empty > 0 && !column.meter) { note(say("table_cells_empty", name, empty)); }
    if (unread > 0) { note(say("table_cells_unread", name, unread, example)); }
  }

  /// A note counts a row that lacks a value only if no other condition rules it out.
  Rows matching_rows() {
    Rows rows(sheet_.rows.size());
    for (std::uint32_t row = 0; row < rows.size(); ++row) { rows[row] = row; }
    std::vector<std::size_t> needed;
    for (const std::vector<Condition>& list : query_.where) {
      const Column& column = sheet_.columns[list[0].column];
      const bool is_text = column.kind == Column::Kind::Text;
      // An empty cell may stand for the text above it.
      const bool needs_value = std::ranges::all_of(list, [&](const Condition& it) {
        return it.column == list[0].column && !it.value.empty() &&
               (!is_text || it.test == Condition::Test::Is);
      });
      if (needs_value) { needed.push_back(list[0].column); }
      std::vector<bool> fits(sheet_.rows.size());
      for (const Condition& condition : list) {
        const std::vector<bool> texts = texts_that_fit(condition, sheet_);
        for (const std::uint32_t row : rows) {
          fits[row] = fits[row] || texts[sheet_.columns[condition.column].cells[row]];
        }
      }
      std::erase_if(rows, [&](std::uint32_t row) {
        const bool lacks_value = is_text ? column.cells[row] == 0 : std::isnan(column.value(row));
        return !fits[row] && !(needs_value && lacks_value);
      });
    }
    for (const std::size_t column : needed) { keep_readable(column, rows); }
    return rows;
  }

  /// Returns whether the totals that were left out might have met the conditions.
  [[nodiscard]] bool totals_matter() const {
    return std::ranges::all_of(query_.where, [&](const std::vector<Condition>& list) {
      return std::ranges::any_of(list, [&](const Condition& it) {
        const Column& column = sheet_.columns[sheet_.columns[it.column].origin];
        const bool is_text = column.kind == Column::Kind::Text;
        return it.test == Condition::Test::IsNot || it.value.empty() ||
               std::ranges::any_of(column.of_totals, [&](const std::string& key) {
                 return (is_text ? key.find(document::comparable(it.value))
                                 : key.find_first_of("0123456789")) != key.npos;
               });
      });
    });
  }

  [[nodiscard]] std::vector<Line> lines_of(const Rows& rows) const {
    std::vector<Line> lines;
    const bool is_grouped = query_.measures() || !query_.groups.empty();
    std::map<std::vector<SortKey>, std::size_t> groups;
    std::vector<SortKey> keys;
    for (const std::uint32_t row : rows) {
      keys.clear();
      for (const std::size_t column : query_.groups) {
        keys.push_back(key_at(sheet_.columns[column], row));
      }
      const std::size_t line =
          is_grouped ? groups.try_emplace(keys, lines.size()).first->second : lines.size();
      if (line == lines.size()) { lines.emplace_back(); }
      lines[line].rows.push_back(row);
    }
    // To count nothing gives 0. Other measures of nothing have no value.
    if (rows.empty() && query_.items == std::vector{Item{Item::Function::Count}}) {
      lines.emplace_back();
    }
    return lines;
  }

  [[nodiscard]] unsigned decimals_of(Item item) const {
    const unsigned own = sheet_.columns[item.column].style.decimals;
    if (item.function == Item::Function::Median) { return own + 1; }
    return item.function == Item::Function::Mean ? std::max(own, 2U) : own;
  }

  [[nodiscard]] double measure(Item item, const Rows& rows) const {
    using enum Item::Function;
    const Column& column = sheet_.columns[item.column];
    const auto value = [&](std::uint32_t row) { return column.value(row); };
    if (item.function == Count) { return static_cast<double>(rows.size()); }
    if (item.function == Least) { return value(std::ranges::min(rows, {}, value)); }
    if (item.function == Most) { return value(std::ranges::max(rows, {}, value)); }
    if (item.function == Distinct) {
      std::set<SortKey> keys;
      for (const std::uint32_t row : rows) { keys.insert(key_at(column, row)); }
      return static_cast<double>(keys.size());
    }
    if (item.function == Median) {
      Rows sorted = rows;
      std::ranges::sort(sorted, {}, value);
      return (value(sorted[(rows.size() - 1) / 2]) + value(sorted[rows.size() / 2])) / 2;
    }
    // In units of the last decimal, each term and each sum of up to 15 digits is exact.
    const double scale = std::pow(10.0, column.style.decimals);
    double sum = 0;
    for (const std::uint32_t row : rows) { sum += std::round(value(row) * scale); }
    return sum / scale / (item.function == Mean ? static_cast<double>(rows.size()) : 1);
  }

  void sort(std::vector<Line>& lines) const {
    const Item order = *query_.order;
    for (Line& line : lines) {
      line.key = order.is_measure() ? SortKey{measure(order, line.rows), ""}
                                    : key_at(sheet_.columns[order.column], line.rows[0]);
      line.key.first +=
          query_.row_order * 0.5 * line.rows[0] / static_cast<double>(sheet_.rows.size());
    }
    std::ranges::stable_sort(lines, [&](const Line& a, const Line& b) {
      return query_.descends ? b.key < a.key : a.key < b.key;
    });
  }

  void cut(std::vector<Line>& lines) {
    if (query_.limit == 0 || lines.size() <= query_.limit) { return; }
    std::size_t end = query_.limit;
    while (query_.order && end < lines.size() && lines[end].key == lines[end - 1].key) { ++end; }
    if (end > query_.limit) { note(say("table_tie")); }
    if (!query_.order) { note(say("table_more_lines", end, lines.size())); }
    lines.resize(end);
  }

  [[nodiscard]] Outcome::Value value_of(Item item, const Rows& rows) const {
    const Column& column = sheet_.columns[item.column];
    if (!item.is_measure()) {
      const std::string text = cell_text(column, rows[0]);
      if (column.kind == Column::Kind::Text || std::isnan(column.value(rows[0]))) {
        return {text, text};
      }
      const std::string plain = plain_of(column, column.value(rows[0]), column.style.decimals);
      return {column.origin == item.column || column.kind == Column::Kind::Day
                  ? text
                  : column.shown(column.value(rows[0]), column.style.decimals),
              plain};
    }
    const double value = measure(item, rows);
    if (counts(item)) { return {plain_number(value, 0), plain_number(value, 0)}; }
    return {column.shown(value, decimals_of(item)), plain_of(column, value, decimals_of(item))};
  }

  [[nodiscard]] std::vector<Outcome::Value> values_of(const Rows& rows) const {
    std::vector<Outcome::Value> values;
    values.reserve(query_.items.size());
    for (const Item item : query_.items) { values.push_back(value_of(item, rows)); }
    for (std::size_t i = 0; query_.items.empty() && i < sheet_.columns.size(); ++i) {
      if (sheet_.columns[i].origin == i) { values.push_back(value_of({.column = i}, rows)); }
    }
    return values;
  }

  void note_units(std::size_t amount, const Rows& rows) {
    const std::optional<std::size_t> unit = sheet_.columns[amount].unit;
    if (!unit || sheet_.columns[*unit].signs_of) { return; }
    std::set<std::string> names;
    for (const std::uint32_t row : rows) { names.insert(cell_text(sheet_.columns[*unit], row)); }
    if (names.size() < 2) { return; }
    outcome_.mixed_unit = unit;
    note(say("table_units_mixed", sheet_.columns[*unit].name,
             std::vector<Sentence>(names.begin(), names.end())));
  }

  /// With negative amounts, "total" and "biggest" can each mean two things.
  void note_signs(Item item, const Rows& rows) {
    using enum Item::Function;
    const std::size_t amount = item.column;
    if (sheet_.columns[amount].kind != Column::Kind::Number) { return; }
    Rows negative;
    Rows positive;
    std::ranges::partition_copy(
        rows, std::back_inserter(negative), std::back_inserter(positive),
        [&](std::uint32_t row) { return sheet_.columns[amount].value(row) < 0; });
    if (negative.empty() || outcome_.mixed_unit) { return; }
    if ((item.function == Sum || item.function == Mean) && !positive.empty()) {
      note(say("table_both_signs", value_of({Sum, amount}, positive).shown,
               value_of({Sum, amount}, negative).shown));
    }
    if (item.function == Most && negative.size() >= positive.size()) {
      note(say("table_most_negative", sheet_.columns[amount].name,
               value_of({Least, amount}, negative).shown));
    }
  }

  void put_extremes_first() {
    if (query_.items.size() != 1 || outcome_.rows.empty()) { return; }
    const Item item = query_.items[0];
    if (item.function != Item::Function::Least && item.function != Item::Function::Most) { return; }
    outcome_.is_extreme = true;
    const double extreme = measure(item, outcome_.rows);
    std::stable_partition(outcome_.rows.begin(), outcome_.rows.end(), [&](std::uint32_t row) {
      return sheet_.columns[item.column].value(row) == extreme;
    });
  }

  const Query& query_;
  const Sheet& sheet_;
  std::span<const Query> all_;  // of its formula
  Outcome outcome_;
};

bool is_same(const Outcome::Value& a, const Outcome::Value& b) {
  const auto size = [](const std::string& it) { return it.substr(it.starts_with('-') ? 1 : 0); };
  return size(a.plain) == size(b.plain) || size(a.shown) == size(b.shown);
}

/// Requires a header.
std::string markdown_table(std::vector<std::vector<std::string>> lines) {
  constexpr std::size_t kShownCellBytes = 400;
  lines.insert(lines.begin() + 1, std::vector<std::string>(lines[0].size(), "---"));
  std::string text = "\n";
  for (const std::vector<std::string>& line : lines) {
    text += "\n|";
    for (const std::string& cell : line) {
      text += ' ';
      for (const char c : utf8_prefix(cell, kShownCellBytes)) {
        text.append(c == '|' ? "\\" : "") += c;
      }
      text += cell.size() > kShownCellBytes ? "… |" : " |";
    }
  }
  return text;
}

}  // namespace

std::vector<bool> texts_that_fit(const Condition& condition, const Sheet& sheet) {
  const Column& column = sheet.columns[condition.column];
  const std::string key = document::comparable(condition.value);
  const auto fits = [&](std::size_t text) {
    using enum Condition::Test;
    if (key.empty()) { return (text == 0) == (condition.test == Is); }
    if (column.kind == Column::Kind::Text) {
      if (condition.test == Contains) { return column.keys[text].find(key) != std::string::npos; }
      return (column.keys[text] == key) == (condition.test == Is);
    }
    double value = column.values[text];
    if (column.style.is_duration && std::abs(value - condition.number) < 1e-5) {
      value = condition.number;
    }
    // A month without a day is its first.
    const bool lacks_day = column.kind == Column::Kind::Day && std::fmod(value, 100) == 0;
    const auto order = value + (lacks_day ? 1 : 0) <=> condition.number;
    switch (condition.test) {
      case Below: return std::is_lt(order);
      case AtMost: return std::is_lteq(order);
      case Above: return std::is_gt(order);
      case AtLeast: return std::is_gteq(order);
      case IsNot: return std::is_lt(order) || std::is_gt(order);
      case Is:
      case Contains: break;
    }
    return std::is_eq(order);
  };
  std::vector<bool> all(column.texts.size());
  for (std::size_t text = 0; text < all.size(); ++text) { all[text] = fits(text); }
  return all;
}

double value_of(const Query& query, const Sheet& sheet) {
  Calculation calculation(query, sheet);
  return calculation.number_in(calculation.run(), true);
}

Outcome outcome_of(const Formula& formula, const Sheet& sheet) {
  if (formula.is_one_query()) { return Calculation(formula.queries[0], sheet).run(); }
  Outcome all;
  const auto number_of = [&](const Query& query) {
    Calculation calculation(query, sheet, formula.queries);
    const Outcome part = calculation.run();
    all.rows.insert(all.rows.end(), part.rows.begin(), part.rows.end());
    all.notes.insert(all.notes.end(), part.notes.begin(), part.notes.end());
    return calculation.number_in(part);
  };
  const double value = formula.fold(
      number_of, [](double it) { return it; },
      [](double a, char sign, double b) { return calculated(a, sign, b); });
  if (!std::isfinite(value)) { return all; }
  std::ranges::sort(all.rows);
  all.rows.erase(std::unique(all.rows.begin(), all.rows.end()), all.rows.end());
  const bool is_ratio = formula.queries.size() == 2 &&
                        formula.steps.find('/') != std::string::npos &&
                        formula.queries[0].items == formula.queries[1].items;
  const bool is_share = is_ratio && formula.steps == "qq/" && value >= 0 && value <= 1;
  const bool is_percent = is_share || (is_ratio && formula.numbers == std::vector{100.0});
  const Column& first = sheet.columns[formula.queries[0].items[0].column];
  const auto style_in = [&](const Query& it) {
    return counts(it.items[0]) ? Amount() : sheet.columns[it.items[0].column].style;
  };
  Column look{.name = {}, .sql = {}, .mark = sheet.mark};
  look.style = is_percent ? Amount{.after = "%"}
                          : formula.fold(
                                style_in, [](double) { return Amount(); }, style_of);
  look.style.decimals = is_percent ? 0 : first.style.decimals;
  const unsigned decimals = std::max(first.style.decimals, std::abs(value) < 1 ? 4U : 2U);
  all.lines = {
      {{look.shown(is_share ? 100 * value : value, decimals), plain_number(value, decimals)}}};
  all.line_count = 1;
  return all;
}

std::vector<Sentence> parts_of(const Formula& formula, const Sheet& sheet) {
  std::vector<Sentence> notes;
  for (const Query& query : formula.queries) {
    for (const Sentence& it : Calculation(query, sheet, formula.queries).parts()) {
      notes.push_back(formula.is_one_query() ? it : say("about", in_words(query, sheet), it));
    }
  }
  return notes;
}

std::vector<Sentence> difference_of(const Outcome& outcome, const Outcome& other) {
  const auto line =
      std::ranges::mismatch(outcome.lines, other.lines, [&](const auto& a, const auto& b) {
        return std::ranges::equal(a, b, is_same);
      }).in2;
  std::vector<Sentence> values;
  if (line != other.lines.end()) {
    for (const Outcome::Value& value : *line) {
      values.emplace_back(folded(utf8_prefix(value.shown, 60)));
    }
  } else if (outcome.line_count != other.line_count) {
    values.push_back(say("table_row_count", other.line_count));
  }
  return values;
}

bool agree(const Outcome& one, const Outcome& other) {
  const auto is_within = [](const Outcome& part, const Outcome& whole) {
    if (part.is_extreme && part.rows.size() > 1 && whole.rows == Rows{part.rows[0]}) {
      return true;
    }
    return std::ranges::all_of(part.lines, [&](const auto& line) {
      return std::ranges::any_of(whole.lines, [&](const auto& longer) {
        return std::ranges::all_of(line, [&](const Outcome::Value& value) {
          return std::ranges::any_of(longer, [&](const auto& it) { return is_same(it, value); });
        });
      });
    });
  };
  return one.line_count == other.line_count && (is_within(one, other) || is_within(other, one));
}

std::string lines_text(const Outcome& outcome, const Query& query, const Sheet& sheet,
                       std::string_view language) {
  if (query.items.empty()) { return rows_text(outcome, Outcome::kLinesMax, sheet); }
  std::vector<std::vector<std::string>> lines(1);
  for (const Item item : query.items) {
    lines[0].push_back(translated(in_words(item, sheet), language));
  }
  for (const std::vector<Outcome::Value>& line : outcome.lines) {
    lines.emplace_back();
    for (const Outcome::Value& value : line) { lines.back().push_back(value.shown); }
  }
  return markdown_table(std::move(lines));
}

std::string rows_text(const Outcome& outcome, std::size_t count, const Sheet& sheet) {
  std::vector<std::vector<std::string>> lines(1 + std::min(count, outcome.rows.size()));
  for (std::size_t i = 0; i < sheet.columns.size() && sheet.columns[i].origin == i; ++i) {
    lines[0].push_back(sheet.columns[i].name);
    for (std::size_t line = 1; line < lines.size(); ++line) {
      lines[line].push_back(cell_text(sheet.columns[i], outcome.rows[line - 1]));
    }
  }
  return outcome.rows.empty() ? "" : markdown_table(std::move(lines));
}

}  // namespace murmur::table
