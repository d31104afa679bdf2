#include "answers/reading/table/run/outcome.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "answers/language/characters.h"
#include "answers/language/words.h"
#include "base/text.h"

namespace murmur::table {
namespace {

/// A value by which lines are grouped or sorted.
using SortKey = std::pair<double, std::string_view>;

SortKey key_at(const Column& column, std::size_t row) {
  if (column.kind == Column::Kind::Text) {
    return {column.values.empty() ? 0 : column.value(row), column.keys[column.cells[row]]};
  }
  return std::isnan(column.value(row)) ? SortKey{HUGE_VAL, column.text(row)}
                                       : SortKey{column.value(row), ""};
}

/// Returns whether a text fits a pattern with SQL's wildcards.
bool is_like(std::string_view text, std::string_view pattern) {
  std::optional<std::pair<std::string_view, std::string_view>> retry;  // both, after the last %
  while (!text.empty()) {
    if (pattern.starts_with('%')) {
      pattern.remove_prefix(1);
      retry = {text, pattern};
    } else if (pattern.starts_with('_') || pattern.starts_with(text[0])) {
      text.remove_prefix(pattern[0] == '_' ? first_code_point(text).size : 1);
      pattern.remove_prefix(1);
    } else if (retry) {
      retry->first.remove_prefix(first_code_point(retry->first).size);
      std::tie(text, pattern) = *retry;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('%') == pattern.npos;
}

/// Returns whether a word or a number ends between two texts. Scripts without capitals have no
/// spaces, or write particles onto their words, so a word of theirs may end anywhere.
bool is_boundary(std::string_view before, std::string_view after) {
  if (before.empty() || after.empty()) { return true; }
  return !(moa::is_digit(before.back()) && moa::is_digit(after[0])) &&
         !(moa::has_case(moa::last_code_point(before).code) &&
           moa::has_case(first_code_point(after).code));
}

bool has_whole(std::string_view text, std::string_view word) {
  // The German endings would make "barn" of "bar", and "golden" of "gold".
  const std::string_view german = word.ends_with('e') ? "n" : word.size() > 4 ? "en" : "";
  const std::array<std::string_view, 4> plurals{"", "s", "es", german};
  for (std::size_t at = text.find(word); at != text.npos; at = text.find(word, at + 1)) {
    const auto ends_with = [&](std::string_view plural) {
      const std::size_t end = at + word.size() + plural.size();
      return text.substr(at + word.size()).starts_with(plural) &&
             is_boundary(text.substr(0, end), text.substr(end));
    };
    if (is_boundary(text.substr(0, at), word) && std::ranges::any_of(plurals, ends_with)) {
      return true;
    }
  }
  return false;
}

/// Skips the rows without a value, and is NaN if that leaves none.
double measure(Item item, Rows rows) {
  using enum Item::Function;
  const Column& column = *item.column;
  const auto value = [&](std::uint32_t row) { return column.value(row); };
  if (item.function == Count) { return static_cast<double>(rows.size()); }
  std::erase_if(rows, [&](auto row) {
    return item.counts() ? column.cells[row] == 0 : std::isnan(value(row));
  });
  if (rows.empty()) { return item.counts() ? 0 : kUnread; }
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

class Calculation {
 public:
  Calculation(Query query, const Sheet& sheet) : query_(std::move(query)), sheet_(sheet) {}

  Outcome run() {
    if (!run_inner_queries()) { return {}; }
    Rows rows = matching_rows();
    std::vector<Item> used = query_.items;
    if (query_.order) { used.push_back(*query_.order); }
    for (const Item& it : used) {
      const bool needs_value =
          it.is_measure() || it.column->is_spending || it.column->meter || it == query_.order;
      Rows own = rows;
      if (needs_value && it.function != Item::Function::Count) { keep_readable(*it.column, own); }
      if (std::ranges::count_if(query_.items, &Item::is_measure) < 2) { rows = std::move(own); }
    }
    drop_uncounted(rows);
    std::vector<Line> lines = lines_of(rows);
    for (const Item it : used) {
      if (!it.counts() && (it.is_measure() || it == query_.order)) { note_units(*it.column, rows); }
    }
    if (query_.order) { sort(lines); }
    cut(lines);
    outcome_.line_count = lines.size();
    for (const Line& line : lines) {
      if (outcome_.lines.size() < Outcome::kLinesMax) { add_line(line.rows); }
      outcome_.rows.insert(outcome_.rows.end(), line.rows.begin(), line.rows.end());
    }
    if (query_.items.size() == 1 && lines.size() == 1) { take_number(query_.items[0]); }
    for (const Item item : query_.items) { note_signs(item, rows); }
    if (query_.order && query_.descends && !query_.order->counts()) {
      note_signs({Item::Function::Most, query_.order->column}, rows);
    }
    if (sheet_.broken > 0) { note(say("table_rows_broken", sheet_.broken, sheet_.first_broken)); }
    const bool takes_any_row =
        query_.where.empty() && !query_.order &&
        std::ranges::all_of(used, [](Item it) { return it.function <= Item::Function::Count; });
    if (!sheet_.note.empty() && takes_any_row) { note(say("table_heading_guessed", sheet_.note)); }
    if (sheet_.totals > 0 && totals_matter()) { note(say("table_totals_left_out", sheet_.totals)); }
    return std::move(outcome_);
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

  /// Puts their values in their place. Returns false if one has none, or several.
  bool run_inner_queries() {
    for (std::vector<Condition>& list : query_.where) {
      for (Condition& it : list) {
        if (it.inner.empty()) { continue; }
        const Query inner = std::exchange(it.inner, {})[0];
        const Outcome found = outcome_of(inner, sheet_);
        const auto differs = [&](const auto& line) {
          return line[0].plain != found.lines[0][0].plain;
        };
        if (found.lines.empty() || found.line_count > found.lines.size() ||
            std::ranges::any_of(found.lines, differs)) {
          return false;
        }
        for (const Sentence& its : found.notes) { note(its); }
        it.value = found.lines[0][0].plain;
        if (it.column->kind == Column::Kind::Text) { continue; }
        it.number += inner.items[0].is_measure() ? found.number
                                                 : inner.items[0].column->value(found.rows[0]);
        if (std::isnan(it.number)) { return false; }
      }
    }
    return true;
  }

  void drop_uncounted(Rows& rows) {
    const auto copies = std::erase_if(
        rows, [&](auto row) { return query_.skips_copies && sheet_.rows[row].is_copy; });
    if (copies > 0) { note(say("table_rows_overlap", copies)); }
    for (const Column* const column : query_.skips_failed) {
      std::set<std::string> texts;
      const auto count = std::erase_if(rows, [&](std::uint32_t row) {
        const bool has_failed = column->failed.contains(column->keys[column->cells[row]]);
        if (has_failed) { texts.insert(column->line(row)); }
        return has_failed;
      });
      const std::vector<Sentence> values(texts.begin(), texts.end());
      if (count > 0) { note(say("table_rows_failed", column->name, values, count)); }
    }
  }

  /// Takes out the rows that have no value in a column, and says so.
  void keep_readable(const Column& column, Rows& rows) {
    note(column.guess);
    std::string example;
    std::erase_if(rows, [&](std::uint32_t row) {
      return column.is_spending && column.cells[row] == 0 &&
             !std::isnan(sheet_.origin_of(column).value(row));
    });
    const std::size_t empty =
        std::erase_if(rows, [&](std::uint32_t row) { return column.cells[row] == 0; });
    const std::size_t unread = std::erase_if(rows, [&](std::uint32_t row) {
      const bool is_unread = column.kind != Column::Kind::Text && std::isnan(column.value(row));
      if (is_unread && example.empty()) { example = folded(utf8_prefix(column.text(row), 60)); }
      return is_unread;
    });
    const Sentence& name = column.sql.empty() ? column.name : sheet_.origin_of(column).name;
    if (empty > 0 && !column.meter) { note(say("table_cells_empty", name, empty)); }
    if (unread > 0) { note(say("table_cells_unread", name, unread, example)); }
  }

  /// A note counts a row that lacks a value only if no other condition rules it out.
  Rows matching_rows() {
    Rows rows(sheet_.rows.size());
    std::iota(rows.begin(), rows.end(), 0U);
    std::vector<const Column*> needed;
    for (const std::vector<Condition>& list : query_.where) {
      const Column& column = *list[0].column;
      const bool is_text = column.kind == Column::Kind::Text;
      // An empty cell may stand for the text above it.
      const bool needs_value = std::ranges::all_of(list, [&](const Condition& it) {
        return it.column == list[0].column && !it.value.empty() &&
               (!is_text || it.test == Condition::Test::Is);
      });
      if (needs_value) { needed.push_back(list[0].column); }
      std::vector<bool> fits(sheet_.rows.size());
      for (const Condition& condition : list) {
        const std::vector<bool> texts = texts_that_fit(condition);
        for (const std::uint32_t row : rows) {
          fits[row] = fits[row] || texts[condition.column->cells[row]];
        }
      }
      std::erase_if(rows, [&](std::uint32_t row) {
        const bool lacks_value = is_text ? column.cells[row] == 0 : std::isnan(column.value(row));
        return !fits[row] && !(needs_value && lacks_value);
      });
    }
    for (const Column* const column : needed) { keep_readable(*column, rows); }
    return rows;
  }

  /// Returns whether the totals that were left out might have met the conditions.
  [[nodiscard]] bool totals_matter() const {
    return std::ranges::all_of(query_.where, [&](const std::vector<Condition>& list) {
      return std::ranges::any_of(list, [&](const Condition& it) {
        const Column& column = sheet_.origin_of(*it.column);
        const bool is_text = column.kind == Column::Kind::Text;
        return it.test == Condition::Test::IsNot || it.value.empty() ||
               std::ranges::any_of(column.of_totals, [&](const std::string& key) {
                 return (is_text ? key.find(it.key()) : key.find_first_of("0123456789")) !=
                        key.npos;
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
      for (const Column* const column : query_.groups) { keys.push_back(key_at(*column, row)); }
      const std::size_t line =
          is_grouped ? groups.try_emplace(keys, lines.size()).first->second : lines.size();
      if (line == lines.size()) { lines.emplace_back(); }
      lines[line].rows.push_back(row);
    }
    // To count nothing gives 0. Other measures of nothing have no value.
    if (rows.empty() && query_.items.size() == 1 && query_.items[0].counts()) {
      lines.emplace_back();
    }
    return lines;
  }

  void sort(std::vector<Line>& lines) const {
    const Item order = *query_.order;
    for (Line& line : lines) {
      line.key = order.is_measure() ? SortKey{std::fmax(measure(order, line.rows), -HUGE_VAL), ""}
                                    : key_at(*order.column, line.rows[0]);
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
    while (query_.keeps_ties && end < lines.size() && lines[end].key == lines[end - 1].key) {
      ++end;
    }
    if (end > query_.limit) { note(say("table_tie")); }
    if (!query_.order) { note(say("table_more_lines", end, lines.size())); }
    lines.resize(end);
  }

  void add_line(const Rows& rows) {
    std::vector<Outcome::Value>& values = outcome_.lines.emplace_back();
    for (const Item item : query_.items) { values.push_back(value_of(item, rows, sheet_)); }
    for (const Column& it : sheet_.columns) {
      if (query_.items.empty() && &sheet_.origin_of(it) == &it) {
        values.push_back(value_of({.column = &it}, rows, sheet_));
      }
    }
  }

  void note_units(const Column& amount, const Rows& rows) {
    if (!amount.unit || sheet_.columns[*amount.unit].signs_of) { return; }
    const Column& unit = sheet_.columns[*amount.unit];
    std::set<std::string> names;
    for (const std::uint32_t row : rows) { names.insert(unit.line(row)); }
    if (names.size() < 2) { return; }
    outcome_.mixed_unit = &unit;
    note(say("table_units_mixed", unit.name, std::vector<Sentence>(names.begin(), names.end())));
  }

  /// With negative amounts, "total" and "biggest" can each mean two things.
  void note_signs(Item item, const Rows& rows) {
    using enum Item::Function;
    if (item.column->kind != Column::Kind::Number) { return; }
    Rows negative;
    Rows positive;
    for (const std::uint32_t row : rows) {
      (item.column->value(row) < 0 ? negative : positive).push_back(row);
    }
    if (negative.empty() || outcome_.mixed_unit != nullptr) { return; }
    const auto shown = [&](Item::Function it, const Rows& of) {
      return value_of({it, item.column}, of, sheet_).shown;
    };
    if ((item.function == Sum || item.function == Mean) && !positive.empty()) {
      note(say("table_both_signs", shown(Sum, positive), shown(Sum, negative)));
    }
    if (item.function == Most && negative.size() >= positive.size()) {
      note(say("table_most_negative", item.column->name, shown(Least, negative)));
    }
  }

  void take_number(Item item) {
    if (item.column->kind == Column::Kind::Text && !item.counts()) { return; }
    outcome_.number =
        item.is_measure() ? measure(item, outcome_.rows) : item.column->value(outcome_.rows[0]);
    outcome_.is_extreme = item.is_extreme();
    std::stable_partition(outcome_.rows.begin(), outcome_.rows.end(), [&](std::uint32_t row) {
      return item.is_extreme() && item.column->value(row) == outcome_.number;
    });
  }

  Query query_;
  const Sheet& sheet_;
  Outcome outcome_;
};

bool have_one_size(const Outcome::Value& a, const Outcome::Value& b) {
  const auto size = [](const std::string& it) { return it.substr(it.starts_with('-') ? 1 : 0); };
  return size(a.plain) == size(b.plain) || size(a.shown) == size(b.shown);
}

}  // namespace

std::vector<bool> texts_that_fit(const Condition& condition) {
  const Column& column = *condition.column;
  const std::string key =
      condition.is_word ? condition.key() : document::comparable(condition.value);
  const auto fits = [&](std::size_t text) {
    using enum Condition::Test;
    if (condition.is_word) { return has_whole(column.keys[text], key); }
    if (condition.test == Like) { return is_like(column.keys[text], key); }
    if (key.empty()) { return (text == 0) == (condition.test == Is); }
    if (column.kind == Column::Kind::Text) {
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
      case Like: break;
    }
    return std::is_eq(order);
  };
  std::vector<bool> all(column.texts.size());
  for (std::size_t text = 0; text < all.size(); ++text) { all[text] = fits(text); }
  return all;
}

Outcome::Value value_of(Item item, const Rows& rows, const Sheet& sheet) {
  const Column& column = *item.column;
  if (item.counts()) {
    const std::string count = plain_number(measure(item, rows), 0);
    return {count, count};
  }
  const bool is_day = column.kind == Column::Kind::Day;
  if (!item.is_measure() &&
      (column.kind == Column::Kind::Text || std::isnan(column.value(rows[0])))) {
    return {column.line(rows[0]), column.line(rows[0])};
  }
  unsigned decimals = column.style.decimals + (item.function == Item::Function::Median ? 1 : 0);
  if (item.function == Item::Function::Mean) { decimals = std::max(decimals, 2U); }
  const double value = item.is_measure() ? measure(item, rows) : column.value(rows[0]);
  if (std::isnan(value)) { return {}; }
  const bool is_cell =
      !item.is_measure() && (is_day || sheet.origin_of(column).name == column.name);
  return {is_cell ? column.line(rows[0]) : column.shown(value, decimals),
          is_day ? iso_date(static_cast<Date>(value)) : plain_number(value, decimals)};
}

Outcome outcome_of(const Query& query, const Sheet& sheet) {
  return Calculation(query, sheet).run();
}

Outcome outcome_of(const Formula& formula, const Sheet& sheet) {
  if (formula.is_one_query()) { return outcome_of(formula.queries[0], sheet); }
  Outcome all;
  const auto number_of = [&](const Query& query) {
    const Outcome part = outcome_of(query, sheet);
    all.rows.insert(all.rows.end(), part.rows.begin(), part.rows.end());
    all.notes.insert(all.notes.end(), part.notes.begin(), part.notes.end());
    const bool is_date = !query.items.empty() && !query.items[0].counts() &&
                         query.items[0].column->kind == Column::Kind::Day;
    return is_date ? kUnread : part.number;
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
  const Column& first = *formula.queries[0].items[0].column;
  const auto style_in = [&](const Query& it) {
    return it.items[0].counts() ? Amount() : it.items[0].column->style;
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
  all.number = value;
  return all;
}

std::vector<Sentence> difference_of(const Outcome& outcome, const Outcome& other) {
  const auto line =
      std::ranges::mismatch(outcome.lines, other.lines, [&](const auto& a, const auto& b) {
        return std::ranges::equal(a, b, have_one_size);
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

bool agree(const Outcome& one, const Outcome& other, bool ignores_signs) {
  const auto is_same = [&](const Outcome::Value& a, const Outcome::Value& b) {
    return ignores_signs ? have_one_size(a, b) : a.plain == b.plain || a.shown == b.shown;
  };
  const auto is_within = [&](const Outcome& part, const Outcome& whole) {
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

}  // namespace murmur::table
