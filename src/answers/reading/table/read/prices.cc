#include "answers/reading/table/read/prices.h"

#include <algorithm>
#include <cmath>

#include "answers/reading/table/read/meanings.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::table {
namespace {

// A small model finds a column's English word. Those after the first four only keep it from
// calling a flat's rooms a quantity, or its rent a price.
constexpr std::string_view kColumnWords =
    "quantity, price, rate, hours, total, amount, paid, rent, fee, rooms, seats, persons, nights, "
    "weight, length, time, age, year, rank, score, other";

bool has_plain_numbers(const Column& it) {
  return it.kind == Column::Kind::Number && it.name.coded() == nullptr && !it.has_negative();
}

/// Returns the variance of the logarithms of a value that each row gives, if that is positive.
double spread_of(std::size_t rows, const auto& value) {
  double count = 0;
  double sum = 0;
  double squares = 0;
  for (std::size_t row = 0; row < rows; ++row) {
    if (const double it = std::log(value(row)); std::isfinite(it)) {
      ++count;
      sum += it;
      squares += it * it;
    }
  }
  return (squares / count) - (sum * sum / (count * count));
}

bool is_whole(double number) { return std::abs(number - std::round(number)) < 1e-6; }

/// Says what the amounts would cost for one piece, if they were totals.
enum class Division {
  Uneven,   ///< a part of a cent, so they are no totals
  Even,     ///< whole cents, several times where chance would hardly give them
  Unclear,  ///< also if the counts are so large that they may be grams
};

Division division_of(const Column& amount, const Column& count) {
  constexpr double kPiecesMax = 100;
  std::size_t telling = 0;
  bool is_uneven = false;
  for (std::size_t row = 0; row < count.cells.size(); ++row) {
    const double each = amount.value(row) / count.value(row);
    if (!std::isfinite(each)) { continue; }
    if (count.value(row) >= kPiecesMax) { return Division::Unclear; }
    is_uneven = is_uneven || !is_whole(100 * each);
    telling += !is_whole(each) && !is_whole(100 / count.value(row)) ? 1 : 0;
  }
  if (is_uneven) { return Division::Uneven; }
  return telling > 1 ? Division::Even : Division::Unclear;
}

// The letters for the first four of kColumnWords.
constexpr char kQuantity = 'q';
constexpr char kPrice = 'p';
constexpr char kRate = 'r';
constexpr char kHours = 'h';

}  // namespace

bool grows_with(const Column& whole, const Column& count) {
  constexpr std::size_t kRowsMin = 4;
  constexpr double kShareMax = 0.25;  // of its spread that the count does not explain
  const std::size_t rows = whole.cells.size();
  return rows >= kRowsMin &&
         spread_of(rows, [&](auto row) { return whole.value(row) / count.value(row); }) <
             kShareMax * spread_of(
                             rows, [&](auto row) { return whole.value(row); });
}

Prices::Prices(const Sheet& sheet) {
  constexpr std::size_t kColumnsMax = 5;
  for (const Column& it : sheet.columns) {
    if (!has_plain_numbers(it) || it.texts.size() < 3) { continue; }
    columns_.push_back(it.name);
    asked_.append(asked_.empty() ? "" : "\n").append(it.name + ": ");
    asked_.append(it.texts[1]).append("; ").append(it.texts[2]);
  }
  if (columns_.size() < 2 || columns_.size() > kColumnsMax) { columns_.clear(); }
}

prompt::Conversation Prices::conversation() const {
  using enum prompt::Role;
  return {{System, "These are columns of a table. Give each the closest of these words: " +
                       std::string(kColumnWords) + "."},
          {User,
           "Antal: 2; 10\nPrijs: 4,20; 0,95\nTotaal: 8,40; 9,50\nKamers: 3; 5\nPeso: 12; 30\n"
           "Verkocht: 14; 3\nBedrag: 35; 120"},
          {Assistant,
           "Antal = quantity\nPrijs = price\nTotaal = total\nKamers = rooms\nPeso = weight\n"
           "Verkocht = quantity\nBedrag = amount\n"},
          {User, asked_}};
}

std::string Prices::grammar() const {
  std::string grammar = "root ::=";
  for (const std::string& it : columns_) {
    grammar += " " + grammar_text(it + " = ") + R"( word "\n")";
  }
  grammar += "\nword ::= ";
  for (std::string_view rest = kColumnWords; !rest.empty(); grammar += rest.empty() ? "" : " | ") {
    grammar += grammar_text(take_before(rest, ", "));
  }
  return grammar;
}

std::string Prices::labels_in(std::string_view reply) const {
  std::string labels;
  reply = trimmed(reply);
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const std::string_view line = take_before(reply, "\n");
    labels += ' ';
    for (const auto& [word, letter] : {std::pair{" quantity", kQuantity},
                                       {" price", kPrice},
                                       {" rate", kRate},
                                       {" hours", kHours}}) {
      if (line.ends_with(word)) { labels.back() = letter; }
    }
  }
  return labels;
}

void Prices::apply(std::string_view labels, Sheet& sheet) const {
  const auto column = [&](std::size_t label) {
    return std::ranges::find(sheet.columns, Sentence(columns_[label]), &Column::name);
  };
  const std::string counts{kQuantity, kHours};
  const std::size_t counting = labels.find_first_of(counts);
  // A table may have two counts, such as "ordered" and "in stock". Code then chooses neither.
  if (counting == labels.npos || counting != labels.find_last_of(counts)) { return; }
  const auto count = column(counting);
  for (std::size_t i = 0; i < labels.size() && count != sheet.columns.end(); ++i) {
    const auto price = column(i);
    if ((labels[i] != kPrice && labels[i] != kRate) || price == sheet.columns.end() ||
        !has_plain_numbers(*price) || !has_plain_numbers(*count) || grows_with(*price, *count)) {
      continue;
    }
    const Division division = division_of(*price, *count);
    if (division == Division::Even) { continue; }
    price->per = {
        static_cast<std::size_t>(count - sheet.columns.begin()),
        labels[i] == kPrice && labels[counting] == kQuantity && division == Division::Uneven};
  }
  for (Sheet& other : sheet.others) { apply(labels, other); }
}

}  // namespace murmur::table
