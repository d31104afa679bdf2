// Measure each change of the prompt with research/table_meanings.py.
#include "answers/reading/table/meanings.h"

#include <algorithm>

#include "answers/reading/table/query.h"
#include "answers/reading/table/structure.h"
#include "answers/votes/vocabulary.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::table {

Meanings::Meanings(const Sheet& sheet) {
  constexpr std::size_t kValuesMax = 20;
  const auto is_amount = [](const Column& it) {
    return it.kind == Column::Kind::Number && it.name.coded() == nullptr && !it.use;
  };
  for (const Column& it : sheet.columns) {
    if (!it.use || values_.size() == kValuesMax) { continue; }
    values_.push_back({it.name});
    asked_ += it.name + ": " + it.texts[1] + "; " + it.texts[2] + "; " + it.texts[3] + "\n";
    grammar_ += " " + grammar_text(it.name + ":") + R"( (" meter reading" | " amount") "\n\n")";
  }
  if (std::ranges::count(sheet.columns, Column::Kind::Day, &Column::kind) == 0 ||
      std::ranges::none_of(sheet.columns, is_amount)) {
    return;
  }
  std::multimap<std::size_t, const Column*> by_size;
  for (const Column& it : sheet.columns) {
    const bool is_reply =
        std::ranges::any_of(it.keys, [](auto& key) { return moa::as_yes_or_no(key) == "no"; });
    const bool varies = std::ranges::count(it.cells, it.cells[0]) < std::ssize(it.cells);
    if (!it.keys.empty() && it.repeats() && varies && !is_reply && it.name != "sheet") {
      by_size.emplace(it.keys.size() - 1, &it);
    }
  }
  for (const auto& [size, column] : by_size) {
    if (size > kFewValues || values_.size() + size > kValuesMax) { break; }
    asked_ += column->name + ":";
    std::string ways;
    std::string states;
    for (std::size_t i = 1; i <= size; ++i) {
      const std::string text = folded(utf8_prefix(column->texts[i], 40));
      values_.push_back({column->name, column->keys[i], text});
      asked_.append(i == 1 ? " " : "; ") += text;
      ways += R"( "\n" )" + grammar_text(text + " =") + " way";
      states += R"( "\n" )" + grammar_text(text + " =") + " state";
    }
    asked_ += '\n';
    grammar_.append(" ")
        .append(grammar_text(column->name + ":"))
        .append(R"( (other | " direction")");
    grammar_.append(ways).append(R"( | " status")").append(states) += R"() "\n\n")";
  }
}

prompt::Conversation Meanings::conversation() const {
  using enum prompt::Role;
  return {{System, "Say what each column of a table has."},
          {User,
           "Omzet: 310; 420; 455\nMätarställning: 5120; 5188; 5270\nBetaalwijze: Pin; Contant; "
           "Creditcard\nRodzaj: Wpłata; Zakup; Zwrot\nLoja: Lidl; Orlen\nGrupp: Mat; "
           "Resor\nStatus: Voltooid; Geweigerd; In behandeling\n"},
          {Assistant,
           "Omzet: amount\n\nMätarställning: meter reading\n\nBetaalwijze: payment "
           "method\n\nRodzaj: direction\nWpłata = money in\nZakup = money out\nZwrot = money "
           "in\n\nLoja: name\n\nGrupp: category\n\n"
           "Status: status\nVoltooid = done\nGeweigerd = not carried out\nIn behandeling = "
           "pending\n\n"},
          {User, asked_}};
}

std::string Meanings::grammar() const {
  return "root ::=" + grammar_ + R"(
other ::= " payment method" | " category" | " name"
way ::= " money in" | " money out" | " neither"
state ::= " not carried out" | " done" | " pending")";
}

std::string Meanings::labels_in(std::string_view reply) const {
  const std::string lines = "\n" + std::string(reply);
  std::string labels;
  for (const Value& it : values_) {
    std::string_view rest = lines;
    take_before(rest, "\n" + it.column + ":");
    const std::string_view own = take_before(rest, "\n\n");
    const auto says = [&](const char* label) {
      return own.find("\n" + it.text + " = " + label) != own.npos;
    };
    const char sign = says("money out") && own.find("= money in") != own.npos ? '-' : ' ';
    labels += says("not carried out") ? 'x' : sign;
    if (own.starts_with(" meter")) { labels.back() = 'm'; }
  }
  return labels;
}

void Meanings::apply(std::string_view labels, Sheet& sheet) const {
  for (std::size_t i = 0; i < labels.size(); ++i) {
    const auto column =
        std::ranges::find(sheet.columns, Sentence(values_[i].column), &Column::name);
    if (column == sheet.columns.end()) { continue; }
    column->is_meter = labels[i] == 'm' && column->use;
    if (column->keys.empty()) { continue; }
    if (labels[i] == 'x') { column->failed.insert(values_[i].key); }
    if (labels[i] == '-' && !column->signs_of) { column->debits.insert(values_[i].key); }
    if (i + 1 < labels.size() && values_[i + 1].column == values_[i].column) { continue; }
    const auto failed = std::ranges::count_if(
        column->cells, [&](std::uint32_t it) { return column->failed.contains(column->keys[it]); });
    if (2 * failed > std::ssize(column->cells)) { column->failed.clear(); }  // most payments work
    if (!column->debits.empty() && !column->signs_of) { apply_signs(*column, sheet); }
  }
  add_spending(sheet);
  for (Sheet& other : sheet.others) { apply(labels, other); }
}

}  // namespace murmur::table
