// Makes a table that is laid out for people into plain records.
#include <algorithm>
#include <bit>
#include <cmath>
#include <set>

#include "answers/language/months.h"
#include "answers/language/words.h"
#include "answers/reading/table/read/steps.h"
#include "answers/votes/vocabulary.h"
#include "base/hash.h"
#include "base/text.h"

namespace murmur::table {
namespace {

bool is_numeric(const Column& column) { return column.kind == Column::Kind::Number; }

/// Returns the texts of `side` at which a running balance falls by the row's amount. It is empty
/// unless that explains every step of the balance.
std::set<std::uint32_t> falls_of(const Column& side, const Column& amount, const Column& balance) {
  for (const bool is_newest_first : {false, true}) {
    std::map<std::uint32_t, bool> falls;
    std::size_t row = 1;
    for (; row < side.cells.size(); ++row) {
      const std::size_t own = is_newest_first ? row - 1 : row;
      const double step = balance.value(own) - balance.value(is_newest_first ? row : row - 1);
      if (std::isnan(step + amount.value(own)) || side.cells[own] == 0) { continue; }
      if (std::abs(std::abs(step) - amount.value(own)) > 1e-4 ||
          falls.emplace(side.cells[own], step < 0).first->second != (step < 0)) {
        break;
      }
    }
    std::set<std::uint32_t> texts;
    for (const auto& [text, is_fall] : falls) {
      if (is_fall) { texts.insert(text); }
    }
    if (row == side.cells.size() && texts.size() < falls.size()) { return texts; }
  }
  return {};
}

/// Returns the texts of a column that say "debit", if the others say "credit". A label may stand
/// among them once.
std::set<std::uint32_t> debits_in(const Column& side) {
  // A card's statement marks only the few amounts that go the other way.
  if (side.keys.size() == 2 && side.keys[1].size() > 1 && sign_named(side.keys[1]) != 0 &&
      2 * std::ranges::count(side.cells, 0U) > std::ssize(side.cells)) {
    return {1};
  }
  std::set<std::uint32_t> debits;
  std::ptrdiff_t labels = 0;
  bool has_credit = false;
  for (std::uint32_t text = 1; text < side.keys.size(); ++text) {
    const int sign = sign_named(side.keys[text]);
    if (sign == 0) {
      labels += side.keys[text].size() > 2 ? std::ranges::count(side.cells, text) : 2;
    }
    if (sign < 0) { debits.insert(text); }
    has_credit = has_credit || sign > 0;
  }
  return has_credit && labels < 2 ? debits : std::set<std::uint32_t>();
}

void negate(Column& amount, const Column& side, const std::set<std::uint32_t>& debits) {
  for (std::size_t row = 0; row < side.cells.size(); ++row) {
    if (!debits.contains(side.cells[row]) || amount.cells[row] == 0) { continue; }
    amount.set(row, -amount.value(row), amount.text(row));
  }
}

/// Returns the columns that a column of signs may belong to. The nearest with decimals is first.
std::vector<Column*> amounts_beside(const Column& side, Sheet& sheet) {
  std::vector<Column*> all;
  for (Column& it : sheet.columns) {
    if (is_numeric(it) && it.name.coded() == nullptr) { all.push_back(&it); }
  }
  std::ranges::stable_sort(all, {}, [&](const Column* it) {
    return std::pair(it->style.decimals == 0, std::abs(it - &side));
  });
  all.resize(std::min<std::size_t>(all.size(), 4));
  return all;
}

/// Returns whether a column has currencies, or the two sides that its name sets against each other.
bool has_units(const Column& column) {
  if (column.kind != Column::Kind::Text || column.texts.size() < 2) { return false; }
  const std::string name = document::comparable(column.name);
  const auto is_side = [&](std::string_view it) {
    const std::string key(it);
    return name.starts_with(key) || name.contains("/" + key) || name.contains("/ " + key);
  };
  constexpr std::size_t kUnitsMax = 1000;  // the world has fewer than 200 currencies
  return (column.texts.size() < kUnitsMax &&
          2 * std::ranges::count_if(column.texts, names_currency) >= std::ssize(column.texts)) ||
         (column.keys.size() == 3 && name.find('/') != name.npos && debits_in(column).empty() &&
          std::ranges::all_of(column.keys, is_side));
}

/// Amounts take the nearest such column that is filled in most of their rows. If they are the only
/// numbers, it may name just the foreign currencies.
void link_units(Sheet& sheet) {
  std::vector<std::size_t> units;
  for (std::size_t i = 0; i < sheet.columns.size(); ++i) {
    if (has_units(sheet.columns[i])) { units.push_back(i); }
  }
  // If the first currency follows its amounts, a tie goes to the column on the right.
  if (!units.empty() && units[0] > 0 && is_numeric(sheet.columns[units[0] - 1])) {
    std::ranges::reverse(units);
  }
  for (std::size_t i = 0; i < sheet.columns.size(); ++i) {
    Column& amount = sheet.columns[i];
    const auto is_own = [&](document::Span word) {
      const std::string_view text = word.in(amount.name.text());
      return text.size() == 3 && text[1] < 'a' && names_currency(text);
    };
    if (!is_numeric(amount) || std::ranges::any_of(document::words_in(amount.name), is_own)) {
      continue;
    }
    const bool is_only = std::ranges::count_if(sheet.columns, is_numeric) == 1;
    const bool is_count =
        amount.style.decimals == 0 &&
        std::ranges::none_of(amount.values, [](double it) { return it < 0 || it > 20; });
    if (is_count && !is_only) { continue; }
    const auto distance = [i](std::size_t unit) { return std::max(unit, i) - std::min(unit, i); };
    const auto filled = [](const Column& it) {
      return std::ssize(it.cells) - std::ranges::count(it.cells, 0U);
    };
    for (const std::size_t unit : units) {
      if ((is_only || 2 * filled(sheet.columns[unit]) > filled(amount)) &&
          (!amount.unit || distance(unit) < distance(*amount.unit))) {
        amount.unit = unit;
      }
    }
  }
}

std::vector<const Column*> filled_at(const Sheet& sheet, std::size_t row) {
  std::vector<const Column*> filled;
  for (const Column& column : sheet.columns) {
    if (column.cells[row] != 0) { filled.push_back(&column); }
  }
  return filled;
}

std::string row_in_short(const Sheet& sheet, std::size_t row) {
  std::string text;
  for (const Column* column : filled_at(sheet, row)) {
    text.append(text.empty() ? "" : ", ") += column->text(row);
  }
  return folded(utf8_prefix(text, 60));
}

/// Returns how many words the longest name has that begins a row which is not `lone`. That is 0
/// unless nearly every row has a name of its own.
std::size_t words_of_entries(const Column& names, std::span<const std::size_t> lone) {
  constexpr std::size_t kRowsCompared = 50;
  std::size_t most = 0;
  for (std::size_t row = 0; row < std::min(names.cells.size(), kRowsCompared); ++row) {
    if (!std::ranges::binary_search(lone, row)) {
      most = std::max(most, document::atoms_in(names.text(row)).size());
    }
  }
  return 4 * names.keys.size() > 3 * names.cells.size() ? most : 0;
}

bool has_replies(const Column& column) {
  constexpr std::size_t kRepliesMax = 8;
  return column.keys.size() <= kRepliesMax &&
         std::ranges::any_of(column.keys,
                             [](std::string_view it) { return moa::as_yes_or_no(it).has_value(); });
}

/// Marks the rows that have only a text, among rows that have much more. If they begin at the top,
/// they are headings, and otherwise notes or entries.
void mark_lone_texts(const Sheet& sheet, std::vector<Role>& roles) {
  std::vector<std::size_t> lone;
  std::size_t first = SIZE_MAX;   // of the records
  std::size_t fewest = SIZE_MAX;  // cells in one
  bool are_dated = true;
  for (std::size_t row = 0; row < roles.size(); ++row) {
    if (roles[row].total >= Belief::Probably) { continue; }
    std::size_t filled = 0;
    bool has_value = false;
    bool has_date = false;
    for (const Column& it : sheet.columns) {
      if (it.cells[row] == 0) { continue; }
      ++filled;
      has_value = has_value || (it.kind != Column::Kind::Text && !std::isnan(it.value(row)));
      has_date = has_date || it.kind == Column::Kind::Day;
    }
    if (filled == 1 && !has_value) {
      lone.push_back(row);
      continue;
    }
    first = std::min(first, row);
    fewest = std::min(fewest, filled);
    are_dated = are_dated && has_date;
  }
  const bool are_headings = lone.size() > 1 && lone[0] < first;
  if (2 * lone.size() >= roles.size() || (!are_headings && !are_dated && fewest <= 2)) { return; }
  const std::size_t words = lone.empty() ? 0 : words_of_entries(sheet.columns[0], lone);
  const bool may_be_entries =
      words > 0 && (!are_headings || std::ranges::any_of(sheet.columns, has_replies));
  for (const std::size_t row : lone) {
    // A guest who has not replied has only a name.
    const std::string_view text = sheet.columns[0].text(row);
    const std::size_t own = document::atoms_in(text).size();
    if (may_be_entries && own > 0 && own <= words + 1 && text.find_first_of(":*") == text.npos) {
      if (are_headings) { roles[row].label = Belief::Perhaps; }
      continue;
    }
    roles[row].is_heading = are_headings;
    roles[row].label = are_dated ? Belief::Surely : Belief::Probably;
  }
}

/// Also removes the texts that no row has any more, so that no question seems to name them.
void keep_rows(Column& column, const std::vector<std::size_t>& rows) {
  Column kept;
  kept.texts = {};
  kept.cells.reserve(rows.size());
  std::vector<std::uint32_t> places(column.texts.size());
  const auto keep_text = [&](std::uint32_t text) {
    places[text] = static_cast<std::uint32_t>(kept.texts.size());
    kept.texts.push_back(column.texts[text]);
    if (!column.keys.empty()) { kept.keys.push_back(column.keys[text]); }
    if (!column.values.empty()) { kept.values.push_back(column.values[text]); }
  };
  keep_text(0);
  for (const std::size_t row : rows) {
    const std::uint32_t text = column.cells[row];
    if (text != 0 && places[text] == 0) { keep_text(text); }
    kept.cells.push_back(places[text]);
  }
  column.texts = std::move(kept.texts);
  column.keys = std::move(kept.keys);
  column.values.swap(kept.values);
  column.cells.swap(kept.cells);
}

bool is_left_out(const Sheet& sheet, std::size_t row, Role role, Choices& choices) {
  using enum Belief;
  if (role.total == No) {
    if (role.label == Perhaps) { return !choices.follows(Doubt::Headings, {}); }
    return role.label == Surely ||
           (role.label == Probably &&
            choices.follows(Doubt::Headings,
                            say("table_heading_guessed", row_in_short(sheet, row))));
  }
  if (role.total == Perhaps) {
    return !choices.follows(Doubt::TotalsIn, say("table_total_counted", row_in_short(sheet, row)));
  }
  return role.total == Surely ||
         choices.follows(Doubt::TotalsOut, say("table_total_guessed", row_in_short(sheet, row)));
}

void drop_other_rows(Sheet& sheet, Choices& choices) {
  std::vector<Role> roles = roles_in(sheet);
  mark_lone_texts(sheet, roles);
  const auto hidden = std::ranges::count_if(sheet.rows, &Sheet::Row::is_hidden);
  const bool keeps_hidden =
      hidden == 0 || choices.follows(Doubt::Hidden, say("table_hidden_counted", hidden));
  Column group{.name = "group", .sql = R"("group")", .keys = {""}};
  std::vector<std::size_t> kept;
  for (std::size_t row = 0; row < roles.size(); ++row) {
    const bool is_out = is_left_out(sheet, row, roles[row], choices);
    if (!is_out && (keeps_hidden || !sheet.rows[row].is_hidden)) { kept.push_back(row); }
    if (roles[row].label == Belief::Surely && !roles[row].is_heading && sheet.note.empty()) {
      sheet.note = row_in_short(sheet, row);
    }
    if (is_out && roles[row].total != Belief::No) {
      ++sheet.totals;
      for (Column& it : sheet.columns) { it.of_totals.insert(document::comparable(it.text(row))); }
    }
    if (roles[row].is_heading && roles[row].total != Belief::Perhaps) {
      group.texts.push_back(filled_at(sheet, row).at(0)->text(row));
      group.keys.push_back(document::comparable(folded(group.texts.back())));
    }
    group.cells.push_back(static_cast<std::uint32_t>(group.texts.size() - 1));
  }
  for (std::size_t i = 0; i < kept.size(); ++i) { sheet.rows[i] = sheet.rows[kept[i]]; }
  sheet.rows.resize(kept.size());
  for (Column& column : sheet.columns) { keep_rows(column, kept); }
  keep_rows(group, kept);
  if (group.texts.size() == 1) { return; }
  if (Column& first = sheet.columns[0]; first.texts.size() == 1) {  // it had only the headings
    group.name = first.name;
    group.sql = first.sql;
    first = std::move(group);
  } else if (std::ranges::count(sheet.columns, group.sql, &Column::sql) == 0) {
    sheet.columns.push_back(std::move(group));
  }
}

/// The first columns may name a group only in its first row. Then no name comes twice within the
/// group to its left.
void fill_groups(Sheet& sheet, Choices& choices) {
  for (std::size_t i = 0; i + 1 < sheet.columns.size() && !sheet.rows.empty(); ++i) {
    Column& column = sheet.columns[i];
    const auto empty = std::ranges::count(column.cells, 0U);
    const auto is_amount = [](double it) { return it < 1900 || it > 2100; };  // and not a year
    if (empty == 0 || column.cells[0] == 0 ||
        (is_numeric(column) && std::ranges::any_of(column.values, is_amount))) {
      return;
    }
    std::set<std::uint32_t> seen;
    for (std::size_t row = 0; row < sheet.rows.size(); ++row) {
      const bool is_new =
          row > 0 &&
          (sheet.rows[row].place != sheet.rows[row - 1].place ||
           (i > 0 && sheet.columns[i - 1].cells[row] != sheet.columns[i - 1].cells[row - 1]));
      if (is_new) { seen.clear(); }
      if (column.cells[row] == 0 ? is_new && i > 0 : !seen.insert(column.cells[row]).second) {
        return;
      }
    }
    const Sentence guess = say("table_groups_guessed", column.name);
    if (i == 0 && (2 * empty >= std::ssize(column.cells) || sheet.totals > 1)) {
      column.guess = guess;
    } else if (!choices.follows(Doubt::Groups, guess, column.name)) {
      return;
    }
    for (std::size_t row = 1; row < column.cells.size(); ++row) {
      if (column.cells[row] == 0) { column.cells[row] = column.cells[row - 1]; }
    }
  }
}

/// Names of months are sorted by the calendar, from the month with which the table begins.
void order_months(Column& column) {
  std::vector<double> months{0};
  for (std::size_t i = 1; i < column.keys.size(); ++i) {
    months.push_back(document::month_named(column.keys[i]));
    if (months.back() == 0) { return; }
  }
  std::vector<double> running = months;
  for (std::size_t i = 2; i < running.size(); ++i) {
    running[i] += running[i] < running[1] ? 12 : 0;
  }
  const bool runs_on = running.size() > 1 && std::ranges::is_sorted(running) &&
                       running.back() - running[1] < static_cast<double>(running.size());
  column.values = runs_on ? running : months;
}

/// Sets Row::is_copy and Row::is_repeat in a table with dates.
void mark_equal_rows(Sheet& sheet) {
  const Column* const dates = sheet.dates();
  if (dates == nullptr) { return; }
  struct Key {
    double date = 0;
    std::uint64_t hash = 0;
    auto operator<=>(const Key&) const = default;
  };
  using Dated = std::pair<Key, std::uint32_t>;  // and its row
  std::vector<TraceHash> hashes(sheet.rows.size());
  for (const Column& it : sheet.columns) {
    if (it.name == "sheet") { continue; }
    for (std::size_t row = 0; row < hashes.size(); ++row) {  // a date's value lacks its time
      const bool is_plain = it.kind != Column::Kind::Text && !it.text(row).contains(':');
      hashes[row].add(is_plain ? std::bit_cast<std::uint64_t>(it.value(row)) : it.cells[row]);
    }
  }
  std::vector<Dated> all;
  for (std::uint32_t row = 0; row < hashes.size(); ++row) {
    if (!std::isnan(dates->value(row))) {
      all.push_back({{dates->value(row), hashes[row].value()}, row});
    }
  }
  std::ranges::sort(all);
  for (std::size_t i = 1; i < all.size(); ++i) {
    sheet.rows[all[i].second].is_repeat = all[i].first == all[i - 1].first;
  }
  if (all.empty() || sheet.rows.front().file == sheet.rows.back().file) { return; }
  std::map<std::size_t, std::vector<Dated>> files;
  for (const Dated& it : all) { files[sheet.rows[it.second].file].push_back(it); }
  const auto within = [](const std::vector<Dated>& rows, const std::vector<Dated>& other) {
    const auto date_of = [](const Dated& it) { return it.first.date; };
    return std::span(std::ranges::lower_bound(rows, date_of(other.front()), {}, date_of),
                     std::ranges::upper_bound(rows, date_of(other.back()), {}, date_of));
  };
  for (auto later = files.begin(); later != files.end(); ++later) {
    for (auto it = files.begin(); it != later; ++it) {
      const auto common = within(later->second, it->second);
      constexpr auto kKey = &Dated::first;
      if (!std::ranges::equal(common, within(it->second, later->second), {}, kKey, kKey)) {
        continue;
      }
      for (const Dated& row : common) { sheet.rows[row.second].is_copy = true; }
    }
  }
}

}  // namespace

void apply_signs(Column& side, Sheet& sheet) {
  if (side.keys.size() < 2 || side.keys.size() > kFewValues + 1) { return; }
  const std::vector<Column*> near = amounts_beside(side, sheet);
  if (near.empty()) { return; }
  Column* amount = near[0];
  std::set<std::uint32_t> debits = debits_in(side);
  for (std::uint32_t text = 1; text < side.keys.size(); ++text) {
    if (side.debits.contains(side.keys[text])) { debits.insert(text); }
  }
  for (Column* const candidate : near) {
    for (const Column* const balance : near) {
      auto falls = falls_of(side, *candidate, *balance);
      if (falls.empty()) { continue; }
      amount = candidate;
      if (debits.empty() && sheet.rows.size() >= 2 * (side.keys.size() - 1)) {
        debits = std::move(falls);
      }
    }
  }
  // Where credits have a column of their own, no amount is left to be one.
  const bool has_only_debits =
      std::ranges::equal(side.cells, amount->cells,
                         [&](auto text, auto cell) { return cell == 0 || debits.contains(text); });
  if (debits.empty() || has_only_debits || amount->has_negative()) { return; }
  std::string names;
  for (const std::uint32_t text : debits) {
    side.debits.emplace(side.keys[text]);
    names.append(names.empty() ? "" : ", ") += side.texts[text];
  }
  amount->guess = say("table_signs_guessed", names, side.name);
  negate(*amount, side, debits);
  amount->has_signs = true;
  side.signs_of = amount - sheet.columns.data();
}

void make_records(Sheet& sheet, Choices& choices) {
  for (Column& side : sheet.columns) { apply_signs(side, sheet); }
  drop_other_rows(sheet, choices);
  fill_groups(sheet, choices);
  mark_equal_rows(sheet);
  if (std::ranges::any_of(sheet.rows, &Sheet::Row::is_copy) &&
      sheet.columns.back().name == "sheet") {
    sheet.columns.pop_back();  // its files are one account
  }
  link_units(sheet);
  for (Column& column : sheet.columns) {
    if (column.kind == Column::Kind::Text) { order_months(column); }
  }
}

}  // namespace murmur::table
