#include "answers/reading/table/read/prices.h"

#include <algorithm>
#include <cmath>

#include "answers/reading/table/read/meanings.h"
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

/// Returns whether several rows have more than one piece, and each of them costs whole cents.
bool divides_evenly(const Column& amount, const Column& count) {
  std::size_t telling = 0;
  for (std::size_t row = 0; row < count.cells.size(); ++row) {
    const double cents = 100 * amount.value(row) / count.value(row);
    if (!std::isfinite(cents)) { continue; }
    if (std::abs(cents - std::round(cents)) > 1e-6) { return false; }
    telling += std::fmod(100 * amount.value(row), 100 * count.value(row)) > 1e-6 &&
               std::fmod(100, count.value(row)) != 0;
  }
  return telling > 1;
}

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
    asked_ += (asked_.empty() ? "" : "\n") + it.name + ": " + it.texts[1] + "; " + it.texts[2];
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
    labels += line.ends_with(" quantity") ? 'q' : line.ends_with(" hours") ? 'h' : ' ';
    if (line.ends_with(" price")) { labels.back() = 'p'; }
    if (line.ends_with(" rate")) { labels.back() = 'r'; }
  }
  return labels;
}

void Prices::apply(std::string_view labels, Sheet& sheet) const {
  const auto column = [&](std::size_t label) {
    return std::ranges::find(sheet.columns, Sentence(columns_[label]), &Column::name);
  };
  const std::size_t counting = labels.find_first_of("qh");
  // Of two counts, such as "ordered" and "in stock", the question must choose.
  if (counting == labels.npos || counting != labels.find_last_of("qh")) { return; }
  const auto count = column(counting);
  for (std::size_t i = 0; i < labels.size() && count != sheet.columns.end(); ++i) {
    const auto price = column(i);
    if ((labels[i] != 'p' && labels[i] != 'r') || price == sheet.columns.end() ||
        !has_plain_numbers(*price) || !has_plain_numbers(*count) || grows_with(*price, *count) ||
        divides_evenly(*price, *count)) {
      continue;
    }
    price->per = {static_cast<std::size_t>(count - sheet.columns.begin()),
                  labels[i] == 'p' && labels[counting] == 'q'};
  }
  for (Sheet& other : sheet.others) { apply(labels, other); }
}

}  // namespace murmur::table
