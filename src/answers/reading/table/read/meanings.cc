// Measure each change of the prompt with research/table_meanings.py.
#include "answers/reading/table/read/meanings.h"

#include <algorithm>

#include "answers/reading/table/read/steps.h"
#include "answers/votes/vocabulary.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::table {
namespace {

// A small model finds a value's English word far more often than its class.
constexpr std::string_view kInLabels = "income, refund, transfer received";
// Among four values, one category may get these by mistake.
constexpr std::string_view kVagueLabels = "credit, deposit";
constexpr std::string_view kOutLabels =
    "expense, debit, purchase, payment, charge, withdrawal, fee, transfer sent";
constexpr std::string_view kFailedLabels = "declined, cancelled, failed, reverted";
constexpr std::string_view kUnsignedLabels = "credit card, debit card, cash, transfer";

std::string all_labels() {
  return std::string(kInLabels) + ", " + std::string(kVagueLabels) + ", " +
         std::string(kOutLabels) + ", " + std::string(kFailedLabels) +
         ", completed, pending, unpaid, " + std::string(kUnsignedLabels) + ", other";
}

bool gives_label(std::string_view lines, const std::string& start, std::string_view labels) {
  while (!labels.empty()) {
    const std::string line = start + " = " + std::string(take_before(labels, ", ")) + "\n";
    if (lines.find(line) != lines.npos) { return true; }
  }
  return false;
}

}  // namespace

std::string grammar_text(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) { quoted.append(c == '"' || c == '\\' ? "\\" : "") += c; }
  return quoted + '"';
}

Meanings::Meanings(const Sheet& sheet) {
  constexpr std::size_t kValuesMax = 20;
  const auto is_amount = [](const Column& it) {
    return it.kind == Column::Kind::Number && it.name.coded() == nullptr && !it.use;
  };
  for (const Column& it : sheet.columns) {
    if (!it.use || values_.size() == kValuesMax) { continue; }
    values_.push_back({it.name});
    asked_.append(it.name + ": ").append(it.texts[1]).append("; ").append(it.texts[2]);
    asked_.append("; ").append(it.texts[3]) += '\n';
    grammar_ += " " + grammar_text(it.name + ":") + R"( (" meter reading" | " amount") "\n\n")";
  }
  if (sheet.dates() == nullptr || std::ranges::none_of(sheet.columns, is_amount)) { return; }
  std::multimap<std::size_t, const Column*> by_size;
  for (const Column& it : sheet.columns) {
    if (it.keys.size() > kFewValues + 1) { continue; }
    const bool is_reply =
        std::ranges::any_of(it.keys, [](auto key) { return moa::as_yes_or_no(key) == "no"; });
    const bool varies = std::ranges::count(it.cells, it.cells[0]) < std::ssize(it.cells);
    if (!it.keys.empty() && it.repeats() && varies && !is_reply && it.name != "sheet") {
      by_size.emplace(it.keys.size() - 1, &it);
    }
  }
  for (const auto& [size, column] : by_size) {
    if (values_.size() + size > kValuesMax) { break; }
    asked_ += column->name + ":";
    grammar_ += " " + grammar_text(column->name + ":");
    for (std::size_t i = 1; i <= size; ++i) {
      const std::string text = folded(utf8_prefix(column->texts[i], 40));
      values_.push_back({column->name, std::string(column->keys[i]), text});
      asked_.append(i == 1 ? " " : "; ") += text;
      grammar_ += R"( "\n" )" + grammar_text(text + " = ");
      grammar_ += R"( ("name" | "category" | label)";  // the first two end the column
    }
    asked_ += '\n';
    grammar_ += std::string(size, ')') + R"( "\n\n")";
  }
}

prompt::Conversation Meanings::conversation() const {
  using enum prompt::Role;
  return {{System,
           "These are columns of a table. Give each value the closest of these words: category, "
           "name, " +
               all_labels() + ". Say of numbers whether they are what a meter shows."},
          {User,
           "Omzet: 310; 420; 455\nStatus: Voltooid; Geweigerd; Open\nVatten (m3): 5120; 5188; "
           "5270\nBetaalwijze: Pinpas; iDEAL\nRodzaj: Wpłata; Zakup; Zwrot\nLoja: Lidl; Orlen\n"
           "Af/Bij: A; B\nGrupp: Mat; Hyra\n"},
          {Assistant,
           "Omzet: amount\n\nStatus:\nVoltooid = completed\nGeweigerd = declined\nOpen = unpaid\n\n"
           "Vatten (m3): meter reading\n\nBetaalwijze:\nPinpas = debit card\niDEAL = other\n\n"
           "Rodzaj:\nWpłata = deposit\nZakup = purchase\nZwrot = refund\n\nLoja:\nLidl = name\n\n"
           "Af/Bij:\nA = debit\nB = credit\n\nGrupp:\nMat = category\n\n"},
          {User, asked_}};
}

std::string Meanings::grammar() const {
  std::string grammar = "root ::=" + grammar_ + "\nlabel ::= ";
  const std::string all = all_labels();
  for (std::string_view rest = all; !rest.empty(); grammar += rest.empty() ? "" : " | ") {
    grammar += grammar_text(take_before(rest, ", "));
  }
  return grammar;
}

std::string Meanings::labels_in(std::string_view reply) const {
  const std::string lines = "\n" + std::string(reply);
  std::string labels;
  for (const Value& it : values_) {
    std::string_view rest = lines;
    take_before(rest, "\n" + it.column + ":");
    const std::string own = std::string(take_before(rest, "\n\n")) + '\n';
    const bool has_sides =
        (gives_label(own, "", kInLabels) ||
         (gives_label(own, "", kVagueLabels) && std::ranges::count(own, '\n') <= 4)) &&
        !gives_label(own, "", kUnsignedLabels);
    const char sign = has_sides && gives_label(own, "\n" + it.text, kOutLabels) ? '-' : ' ';
    labels += gives_label(own, "\n" + it.text, kFailedLabels) ? 'x' : sign;
    if (gives_label(own, "", "completed") && gives_label(own, "\n" + it.text, "refund")) {
      labels.back() = 'r';
    }
    if (gives_label(own, "", "name, category")) { labels.back() = 'c'; }
    if (own.starts_with(" meter")) { labels.back() = 'm'; }
  }
  return labels;
}

void Meanings::apply(std::string_view labels, Sheet& sheet) const {
  // Where no column can hold money that came in, a refund is the state of an order that was undone.
  const bool has_one_side =
      labels.find('-') == labels.npos && std::ranges::none_of(sheet.columns, [](const Column& it) {
        const auto is_no_price = [&](std::uint32_t cell) { return !(it.values[cell] > 0); };
        return it.kind == Column::Kind::Number && it.name.coded() == nullptr &&
               std::ranges::any_of(it.cells, is_no_price);
      });
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const auto column =
        std::ranges::find(sheet.columns, Sentence(values_[i].column), &Column::name);
    if (column == sheet.columns.end()) { continue; }
    column->is_meter = labels[i] == 'm' && column->use;
    column->is_category = labels[i] == 'c';
    if (column->keys.empty() || column->signs_of) { continue; }
    if (labels[i] == 'x' || (labels[i] == 'r' && has_one_side)) {
      column->failed.insert(values_[i].key);
    }
    if (labels[i] == '-') { column->debits.insert(values_[i].key); }
    if (i + 1 < labels.size() && values_[i + 1].column == values_[i].column) { continue; }
    const auto rows_with = [&](const auto& keys) {
      return std::ranges::count_if(column->cells,
                                   [&](auto it) { return keys.contains(column->keys[it]); });
    };
    // Most payments work, and many go out. Otherwise the labels are likely the wrong way round.
    const auto rows = std::ssize(column->cells);
    if (2 * rows_with(column->failed) > rows) { column->failed.clear(); }
    if (3 * rows_with(column->debits) >= rows) { apply_signs(*column, sheet); }
  }
  add_spending(sheet);
  for (Sheet& other : sheet.others) { apply(labels, other); }
}

}  // namespace murmur::table
