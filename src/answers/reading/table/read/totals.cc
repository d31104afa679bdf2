// Finds the rows that add up others.
#include <algorithm>
#include <array>
#include <bitset>
#include <cmath>
#include <functional>
#include <set>

#include "answers/language/words.h"
#include "answers/reading/table/read/steps.h"

namespace murmur::table {
namespace {

// Evidence is counted in bits. A sum that fits gives as many as its significant digits have.
constexpr double kBitsOfGap = 4;   // an empty cell where other rows have text
constexpr double kBitsOfWord = 6;  // such as "total"
constexpr double kBitsOfDate = -3;
constexpr double kBitsOfChance = -3;  // for each total, besides those of its number of terms
constexpr double kBitsOfClosure = 5;  // every other row belongs to one of the totals
constexpr double kBitsOfOneColumn = -4;
constexpr double kProbableBits = 3;
constexpr double kSureBits = 10;
constexpr std::size_t kColumnsSearched = 6;
constexpr int kLevelsMax = 4;

/// Such a word only adds to other evidence: "Total Recall" is a film.
bool names_total(std::string_view key) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"total",         "totals",    "subtotal", "sum",    "summe",   "gesamt",     "gesamtsumme",
       "zwischensumme", "insgesamt", "totale",   "totaal", "suma",    "razem",      "toplam",
       "итого",         "всего",     "合计",     "合計",   "总计",    "總計",       "小计",
       "小計",          "합계",      "average",  "mean",   "avg",     "mittelwert", "durchschnitt",
       "moyenne",       "promedio",  "平均",     "平均值", "minimum", "maximum"});
  // Most texts lack the first three bytes of every word, which one pass over them shows.
  const auto slot = [](std::string_view text, std::size_t at) {
    const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[at + i]) % 32U; };
    return (byte(0) << 10U) | (byte(1) << 5U) | byte(2);
  };
  static const auto kStarts = [&] {
    std::bitset<1U << 15U> starts;
    for (const std::string_view word : kWords) { starts.set(slot(word, 0)); }
    return starts;
  }();
  std::size_t at = 0;
  while (at + 2 < key.size() && !kStarts[slot(key, at)]) { ++at; }
  return at + 2 < key.size() &&
         std::ranges::any_of(kWords, [&](auto word) { return key.contains(word); }) &&
         std::ranges::any_of(document::words_in(key), [&](document::Span word) {
           return std::ranges::count(kWords, word.in(key)) > 0;
         });
}

/// Describes the layout of a row, apart from the values of its numbers.
struct Looks {
  unsigned gaps = 0;
  unsigned filled = 0;  ///< cells, in the columns that could have gaps
  bool has_word = false;
  bool has_date = false;
  bool lacks_date = false;
  bool has_number = false;
  std::size_t section = 0;  ///< a new one begins with each table, and at a row without numbers

  [[nodiscard]] bool is_marked() const { return gaps > 0 || has_word; }
  [[nodiscard]] double bits() const {
    return (kBitsOfGap * std::min<double>(gaps, 1.5)) +
           (has_word ? kBitsOfWord / (has_date ? 2 : 1) : 0) + (has_date ? kBitsOfDate : 0);
  }
};

std::vector<Looks> looks_of(const Sheet& sheet) {
  std::vector<Looks> rows(sheet.rows.size());
  for (const Column& column : sheet.columns) {
    const bool is_text = column.kind == Column::Kind::Text;
    const bool is_day = column.kind == Column::Kind::Day;
    std::vector<bool> words(column.texts.size());
    for (std::size_t i = 0; i < words.size(); ++i) {
      words[i] = is_text ? names_total(column.keys[i])
                         : std::isnan(column.values[i]) &&
                               names_total(document::comparable(column.texts[i]));
    }
    const bool is_usual =
        (is_text || is_day) && 2 * std::ranges::count(column.cells, 0U) < std::ssize(rows);
    for (std::size_t row = 0; row < rows.size(); ++row) {
      Looks& it = rows[row];
      const bool is_read = is_text ? column.cells[row] != 0 : !std::isnan(column.value(row));
      if (is_usual) { ++(is_read ? it.filled : it.gaps); }
      it.has_word = it.has_word || words[column.cells[row]];
      it.has_date = it.has_date || (is_day && is_read);
      it.lacks_date = !it.has_date && (it.lacks_date || (is_day && is_usual));
      it.has_number = it.has_number || (!is_text && !is_day && is_read);
    }
  }
  for (std::size_t row = 1; row < rows.size(); ++row) {
    const bool is_new = !rows[row].has_number || sheet.rows[row].place != sheet.rows[row - 1].place;
    rows[row].section = rows[row - 1].section + (is_new ? 1 : 0);
  }
  return rows;
}

/// Sums are compared to four decimals.
double in_units(double value) { return std::floor((value * 1e4) + 0.4321); }

double bits_of(double value) {
  auto digits = static_cast<std::uint64_t>(std::clamp(std::abs(in_units(value)), 1.0, 1e18));
  while (digits % 10 == 0) { digits /= 10; }
  return std::log2(digits);
}

/// Totals that fit together.
struct Chain {
  std::vector<std::size_t> rows;
  double bits = 0;
  bool is_closed = false;
  bool stands_above = false;
};

/// Finds the likeliest chain in one column, by dynamic programming. Each total is the sum of the
/// rows since the last one, or of all so far, or directly follows the totals that it adds up.
class ChainSearch {
 public:
  ChainSearch(const Column& column, const std::vector<Looks>& looks)
      : column_(column),
        looks_(looks) {}

  /// Requires some rows, each with a value. The totals follow their terms in this order.
  Chain run(std::span<const std::size_t> rows) {
    add({});
    for (std::size_t at = 0; at < rows.size(); ++at) {
      if (at > 0 && looks_[rows[at]].section != looks_[rows[at - 1]].section &&
          cuts_[best_].at < at) {
        add(after(best_, at));
      }
      take(rows[at], at);
    }
    // Two equal numbers at the end close nothing.
    const Cut& last = cuts_.back();
    Chain chain{
        .rows = {},
        .is_closed = last.at == rows.size() && last.has_sum &&
                     last.bits + kBitsOfClosure > cuts_[best_].bits - (best_ == 0 ? kSureBits : 0)};
    std::size_t cut = chain.is_closed ? cuts_.size() - 1 : best_;
    chain.bits = cuts_[cut].bits + (chain.is_closed ? kBitsOfClosure : 0);
    for (; cut != 0; cut = cuts_[cut].previous) {
      if (cuts_[cut].total != nullptr) { chain.rows.push_back(rows[cuts_[cut].at - 1]); }
    }
    return chain;
  }

 private:
  /// A place at which a new sum may begin, with the best chain up to it.
  struct Cut {
    std::size_t at = 0;
    std::size_t previous = 0;
    double bits = 0;
    double all = 0;    ///< the sum of the rows before it
    double terms = 0;  ///< the same without the chain's totals
    bool has_sum = false;
    const Looks* total = nullptr;  ///< of the row before it; null at the start of a section
  };

  [[nodiscard]] Cut after(std::size_t index, std::size_t at) const {
    const Cut& it = cuts_[index];
    return {at, index, it.bits, all_, it.terms + all_ - it.all, it.has_sum};
  }

  void add(const Cut& cut) {
    cuts_.push_back(cut);
    const auto offer = [&](std::size_t& best) {
      if (cut.bits > cuts_[best].bits) { best = cuts_.size() - 1; }
    };
    offer(by_all_.try_emplace(in_units(cut.all), cuts_.size() - 1).first->second);
    offer(by_totals_.try_emplace(in_units(cut.all - cut.terms), cuts_.size() - 1).first->second);
    if (cut.has_sum) { offer(best_); }
    terms_.insert(in_units(cut.terms));
  }

  void take(std::size_t row, std::size_t at) {
    const double value = column_.value(row);
    const Looks& looks = looks_[row];
    std::optional<Cut> best;
    const auto offer = [&](std::size_t from, std::size_t terms) {
      if (terms == 0 || (value == 0 && !looks.has_word)) { return; }
      Cut cut = after(from, at + 1);
      const Looks* const other = cuts_[from].total;
      cut.bits +=
          (terms > 1 ? bits_of(value) : 0) + looks.bits() + kBitsOfChance - std::log2(terms);
      if (other != nullptr && other->is_marked() && !looks.is_marked()) { cut.bits -= kBitsOfGap; }
      cut.all += value;
      cut.has_sum = cut.has_sum || terms > 1 || (looks.has_word && !looks.has_date);
      cut.total = &looks;
      if (!best || cut.bits > best->bits) { best = cut; }
    };
    const double wanted = in_units(all_ - value);
    if (const auto it = by_all_.find(wanted); it != by_all_.end()) {
      offer(it->second, at - cuts_[it->second].at);
    }
    if (const auto it = by_totals_.find(wanted);
        it != by_totals_.end() && cuts_[it->second].has_sum) {
      offer(it->second, at);
    }
    if (const Cut& last = cuts_.back(); last.at == at && last.has_sum && last.total != nullptr &&
                                        terms_.contains(in_units(last.terms - value))) {
      offer(cuts_.size() - 1, 2);
    }
    all_ += value;
    if (best && best->bits > cuts_[best_].bits - (2 * kSureBits)) { add(*best); }
  }

  const Column& column_;
  const std::vector<Looks>& looks_;
  double all_ = 0;
  std::vector<Cut> cuts_;
  std::size_t best_ = 0;
  std::map<double, std::size_t> by_all_;
  std::map<double, std::size_t> by_totals_;
  std::set<double> terms_;
};

class RoleFinder {
 public:
  explicit RoleFinder(const Sheet& sheet)
      : sheet_(sheet),
        looks_(looks_of(sheet)),
        roles_(sheet.rows.size()) {
    for (const Column& column : sheet.columns) {
      if (column.kind == Column::Kind::Number) { numbers_.push_back(&column); }
    }
  }

  std::vector<Role> run() {
    for (int level = 0; level < kLevelsMax && take_chain(); ++level) {}
    mark_balances();
    for (const Column* column : numbers_) { mark_near_misses(*column); }
    mark_edges();
    return std::move(roles_);
  }

 private:
  void mark(std::size_t row, Belief total) {
    roles_[row].total = std::max(roles_[row].total, total);
  }

  /// Returns whether a row has an ordinary text and several numbers. A small one of them is often a
  /// sum by chance.
  [[nodiscard]] bool is_like_item(std::size_t row) const {
    const auto is_filled = [&](const Column* it) { return !std::isnan(it->value(row)); };
    return !looks_[row].has_word && looks_[row].filled > 0 &&
           std::ranges::count_if(numbers_, is_filled) > 1;
  }

  [[nodiscard]] std::vector<std::size_t> terms_in(const Column& column) const {
    std::vector<std::size_t> rows;
    for (std::size_t row = 0; row < roles_.size(); ++row) {
      if (roles_[row].total < Belief::Probably && !std::isnan(column.value(row))) {
        rows.push_back(row);
      }
    }
    return rows;
  }

  [[nodiscard]] Chain chain_in(const Column& column, std::span<const std::size_t> rows) const {
    Chain chain = ChainSearch(column, looks_).run(rows);
    if (chain.is_closed && chain.bits > 3 * kSureBits) { return chain; }
    // The grand total may stand on the other side, as in a pivot table.
    Chain rest = ChainSearch(column, looks_).run(rows.subspan(1));
    double sum = 0;
    for (const std::size_t row : rows.subspan(1)) { sum += column.value(row); }
    for (const std::size_t row : rest.rows) { sum -= column.value(row); }
    if (!rest.rows.empty() && in_units(sum) == in_units(column.value(rows[0]))) {
      rest.rows.push_back(rows[0]);
      rest.bits += bits_of(sum) + looks_[rows[0]].bits();
    } else {
      rest.bits += kBitsOfChance;  // it may be an opening balance
      rest.is_closed = false;
    }
    return rest.bits > std::max(chain.bits, 0.0) ? rest : chain;
  }

  /// Marks the best chain, and returns whether its rows are left out.
  bool take_chain() {
    std::map<std::vector<std::size_t>, std::pair<Chain, int>> chains;  // and in how many columns
    for (std::size_t i = 0; i < numbers_.size(); ++i) {
      if (i >= kColumnsSearched && i + kColumnsSearched < numbers_.size()) { continue; }
      std::vector<std::size_t> rows = terms_in(*numbers_[i]);
      for (const bool stands_above : {false, true}) {
        if (rows.size() < 2) { break; }
        Chain chain = chain_in(*numbers_[i], rows);
        chain.stands_above = stands_above;
        auto& [known, columns] = chains[chain.rows];
        chain.bits += std::max(known.bits, 0.0);
        known = std::move(chain);
        ++columns;
        std::ranges::reverse(rows);
      }
    }
    chains.erase(std::vector<std::size_t>());
    std::pair<Belief, double> most{Belief::No, 0};
    const Chain* best = nullptr;
    for (const auto& [rows, it] : chains) {
      const std::pair rank(verdict_on(it.first, it.second), it.first.bits);
      if (rank.first == Belief::No || rank <= most) { continue; }
      most = rank;
      best = &it.first;
    }
    if (best == nullptr) { return false; }
    for (const std::size_t row : best->rows) {
      mark(row, most.first);
      roles_[row].is_heading = best->stands_above && best->rows.size() > 1;
    }
    return most.first >= Belief::Probably;
  }

  [[nodiscard]] Belief verdict_on(const Chain& chain, int columns) const {
    const auto all_have = [&](auto sign) {
      return std::ranges::all_of(chain.rows,
                                 [&](std::size_t row) { return std::invoke(sign, looks_[row]); });
    };
    const bool is_marked = all_have(&Looks::is_marked);
    const bool is_alone =
        columns == 1 && numbers_.size() > 1 && (!is_marked || all_have(&Looks::has_date));
    const double bits = chain.bits + (is_alone ? kBitsOfOneColumn : 0);
    if (columns == 1 && chain.bits < kSureBits &&
        std::ranges::all_of(chain.rows, [&](std::size_t row) { return is_like_item(row); })) {
      return Belief::No;
    }
    // A payment that settles an account is a sum too.
    const bool may_be_entry = all_have(&Looks::has_date) && !all_have(&Looks::has_word);
    const bool may_be_chance = !is_marked && columns == 1 && chain.rows.size() == 1;
    const bool has_pattern =
        chain.is_closed || (!may_be_entry && (is_marked || chain.rows.size() > 1));
    if (has_pattern && bits >= kSureBits && !may_be_entry && !may_be_chance) {
      return Belief::Surely;
    }
    if (has_pattern && bits >= kProbableBits) { return Belief::Probably; }
    return bits > 0 || (chain.is_closed && !is_alone) ? Belief::Perhaps : Belief::No;
  }

  /// A closing balance is the sum of all rows, the opening balance included. Their labels are
  /// alike.
  void mark_balances() {
    constexpr std::ptrdiff_t kSharedBytes = 5;
    if (roles_.size() < 3 ||
        (roles_.front().total >= Belief::Probably) == (roles_.back().total >= Belief::Probably)) {
      return;
    }
    const std::size_t other = roles_.back().total >= Belief::Probably ? 0 : roles_.size() - 1;
    const bool is_dated = looks_[roles_.size() - 1 - other].has_date;
    if (!looks_[other].has_number || (looks_[other].has_date && !is_dated)) { return; }
    const auto are_alike = [](std::string_view a, std::string_view b) {
      return std::ranges::mismatch(a, b).in1 - a.begin() >= kSharedBytes ||
             std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first - a.rbegin() >=
                 kSharedBytes;
    };
    for (const Column& column : sheet_.columns) {
      const std::string_view last = column.text(roles_.size() - 1);
      if (column.kind == Column::Kind::Text && are_alike(column.text(0), last) &&
          !are_alike(column.text(1), last)) {
        mark(other, Belief::Probably);
      }
    }
    if (is_dated || looks_[other].lacks_date) { mark(other, Belief::Perhaps); }
  }

  /// Marks the rows that look like totals, but are rounded, outdated, or means.
  void mark_near_misses(const Column& column) {
    constexpr double kNear = 0.005;
    std::array<double, 2> sums{};  // of all terms, and of those since the last total
    double count = 0;
    for (std::size_t row = 0; row < roles_.size(); ++row) {
      const double value = column.value(row);
      const Looks& looks = looks_[row];
      if (std::isnan(value)) { continue; }
      const auto is_near = [&](double sum) {
        return count > 1 && std::abs(sum - value) < kNear * std::abs(value);
      };
      const bool adds_up = is_near(sums[0]) || is_near(sums[1]);
      const bool is_bare = looks.gaps > 0 && looks.gaps >= looks.filled;
      if (looks.has_word && !looks.has_date) {
        if (is_near(sums[0] / count) && is_bare) { mark(row, Belief::Surely); }
        mark(row, adds_up || is_bare || looks.lacks_date ? Belief::Probably : Belief::Perhaps);
      } else if (adds_up && (is_bare || looks.lacks_date) &&
                 (bits_of(value) > kBitsOfWord || !is_like_item(row))) {
        mark(row, looks.has_date ? Belief::Perhaps : Belief::Probably);
      } else if (row + 1 == roles_.size()
                     ? (adds_up && bits_of(value) > kBitsOfWord) ||
                           (looks.has_word && std::abs(2 * value) > std::abs(sums[1]))
                     : adds_up && looks.has_word && bits_of(value) > kBitsOfWord) {
        mark(row, Belief::Perhaps);
      }
      if (roles_[row].total >= Belief::Probably) {
        sums[1] = 0;
      } else {
        sums = {sums[0] + value, sums[1] + value};
        ++count;
      }
    }
  }

  /// Rows at the top or the bottom that lack what the others have may be balances, or a tax.
  void mark_edges() {
    const auto is_odd = [](const Looks& it) {
      return it.lacks_date || it.gaps > it.filled || !it.has_number;
    };
    const auto begin =
        static_cast<std::size_t>(std::ranges::find_if_not(looks_, is_odd) - looks_.begin());
    const auto end = static_cast<std::size_t>(
        looks_.rend() - std::find_if_not(looks_.rbegin(), looks_.rend(), is_odd));
    for (std::size_t row = begin; row < end; ++row) {
      if (is_odd(looks_[row]) && looks_[row].has_number && roles_[row].total == Belief::No) {
        return;
      }
    }
    for (std::size_t row = 0; row < roles_.size() && begin < end; ++row) {
      const Looks& it = looks_[row];
      if ((row < begin || row >= end) && it.has_number) {
        mark(row, it.gaps > std::max(it.filled, 1U) ? Belief::Probably : Belief::Perhaps);
      }
    }
  }

  const Sheet& sheet_;
  std::vector<const Column*> numbers_;
  std::vector<Looks> looks_;
  std::vector<Role> roles_;
};

}  // namespace

std::vector<Role> roles_in(const Sheet& sheet) { return RoleFinder(sheet).run(); }

}  // namespace murmur::table
