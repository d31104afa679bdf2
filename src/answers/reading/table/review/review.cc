#include "answers/reading/table/review/review.h"

#include <algorithm>
#include <array>
#include <set>

#include "answers/language/words.h"
#include "answers/reading/table/review/rules.h"
#include "base/text.h"

namespace murmur::table {
namespace {

/// The first fault ends the review. Without one, the first advice goes to the model.
// clang-format off
constexpr std::array kRules{
    // Which rows count.
    skip_copies, skip_failed, sort_extremes, keep_ties,
    // The values in its conditions.
    move_value, widen_to_word, split_value, keep_whole_words, put_values, unknown_value,
    unnamed_year, unnamed_value, longer_value,
    // Its arithmetic.
    only_spending, undo_own_refunds, use_meter_steps, unnamed_day, take_last_balance, add_up_list,
    count_pieces, rows_for_names, needless_factor, unnamed_factor, sum_of_balance,
    senseless_pair, part_currencies, subtract_refunds,
    // Whether it answers the question.
    unused_value, no_result, misnomer, echo, sum_of_readings, unused_word, unused_column,
    dropped_value, stale_value, netted_sides, first_for_last, many_for_one, unsorted_first,
    // These only add notes on the result.
    period_of_use, parts_of_sum, repeated_rows};
// clang-format on

Verdict without_query(const ParsedQuery& parsed, const Question& question) {
  const Sheet& sheet = *question.sheet;
  if (const Column* const column = parsed.unfit) {
    const auto odd = std::ranges::find_if(column->texts, [&](std::string_view it) {
      return !it.empty() && !amount_in(it, sheet.mark) && !date_in(it, true);
    });
    const std::string cell =
        folded(utf8_prefix(odd == column->texts.end() ? column->texts.back() : *odd, 80));
    return {say("table_column_unfit", column->name, cell),
            column->sql + " has cells such as '" + cell + "'."};
  }
  if (!parsed.is_declined) { return {with_columns("table_unfit", sheet)}; }
  Verdict made{.fault = with_columns("table_lacks_answer", sheet), .is_declined = true};
  // The sheet has what is asked for, so the model may only miss the name of its team or its year.
  for (const Column& it : sheet.columns) {
    if (made.advice.empty() && stands_in(document::comparable(it.name), question.own)) {
      made.advice = "The table has " + it.sql +
                    ". If all of it is about something that I name, that needs no condition.";
    }
  }
  if (question.cues.continues && !question.named.empty() && question.earlier.contains("→")) {
    made.advice = "Repeat the last calculation for " + question.named[0].word + ".";
  }
  return made;
}

Verdict after_rules(const Question& question, std::string_view reply, Dialect dialect) {
  const Sheet& sheet = *question.sheet;
  const ParsedQuery parsed = parse_query(reply, sheet, dialect);
  if (!parsed.formula) { return without_query(parsed, question); }
  Verdict all{.formula = *parsed.formula, .outcome = outcome_of(*parsed.formula, sheet)};
  const Case now{question, sheet, reply.substr(0, reply.find("SELECT")), all.formula, all.outcome};
  for (Rule* const rule : kRules) {
    Verdict found = rule(now);
    if (!found.fault.empty()) {
      found.formula = all.formula;
      if (all.outcome.lines.empty()) {
        found.notes = all.outcome.notes;
        found.notes.insert(found.notes.end(), all.notes.begin(), all.notes.end());
      }
      return found;
    }
    if (!found.formula.queries.empty() && found.formula != all.formula) {
      Outcome outcome = outcome_of(found.formula, sheet);
      // An outcome says by itself which rows were skipped or tie, and those leave the words alone.
      if (found.notes.empty() && !difference_of(all.outcome, outcome).empty() &&
          in_words(found.formula) != in_words(all.formula)) {
        found.notes = {say("table_query_mended", in_words(*parsed.formula))};
      }
      all.formula = std::move(found.formula);
      all.outcome = std::move(outcome);
    }
    if (!found.rival.empty()) { all.rival = std::move(found.rival); }
    if (all.advice.empty()) { all.advice = found.advice; }
    all.notes.insert(all.notes.end(), found.notes.begin(), found.notes.end());
    all.doubts.insert(all.doubts.end(), found.doubts.begin(), found.doubts.end());
  }
  all.notes.insert(all.notes.begin(), all.outcome.notes.begin(), all.outcome.notes.end());
  return all;
}

/// Whoever asks for the debits, or for each side, means their sizes.
bool parts_sides(const Query& query) {
  const auto is_side = [](const Column* it) { return it->signs_of.has_value(); };
  const auto takes_side = [&](const auto& it) { return it.size() == 1 && is_side(it[0].column); };
  return std::ranges::any_of(query.groups, is_side) || std::ranges::any_of(query.where, takes_side);
}

}  // namespace

Sentence with_columns(SentenceCode<1> code, const Sheet& sheet) {
  constexpr std::size_t kListedMax = 40;
  std::vector<Sentence> names;
  for (const Column& it : sheet.columns) {
    if (&sheet.origin_of(it) == &it && names.size() < kListedMax) { names.push_back(it.name); }
  }
  return say(code, names);
}

bool agree(const Verdict& one, const Verdict& other) {
  const auto rows_of = [](const Outcome& it) {
    return it.is_extreme ? std::set{it.rows[0]} : std::set(it.rows.begin(), it.rows.end());
  };
  const auto are_twins = [](Item a, Item b) {
    return a.column != b.column && a.column->origin == b.column->origin &&
           a.column->origin != SIZE_MAX;  // of arithmetic on cells
  };
  const std::vector<Item>& items = one.formula.queries[0].items;
  const bool has_twins =
      std::ranges::find_first_of(items, other.formula.queries[0].items, are_twins) != items.end();
  return agree(one.outcome, other.outcome,
               has_twins && rows_of(one.outcome) == rows_of(other.outcome));
}

Verdict review(const Question& question, std::string_view reply) {
  const Sheet& sheet = *question.sheet;
  Verdict verdict = after_rules(question, reply, {});
  const std::vector<Query>& queries = verdict.formula.queries;
  const auto is_debit = [&](auto row) { return queries[0].items[0].column->value(row) < 0; };
  const bool spends = question.cues.spending && verdict.outcome.number < 0 && queries.size() == 1 &&
                      queries[0].items[0].function == Item::Function::Sum &&
                      std::ranges::all_of(verdict.outcome.rows, is_debit);
  const Dialect dialect{spends || (!queries.empty() && std::ranges::all_of(queries, parts_sides))};
  if (dialect.takes_sizes) { verdict = after_rules(question, reply, dialect); }
  // A model may also make up a column because it has lost its way.
  if (!verdict.is_declined || trimmed(reply).ends_with('"')) {
    const Case last{question, sheet, reply.substr(0, reply.find("SELECT")), verdict.formula,
                    verdict.outcome};
    if (const Verdict retry = shape_of_retry(last, verdict); retry.shape != Shape::Any) {
      verdict.shape = retry.shape;
      verdict.advice = retry.advice;
    }
  }
  if (!verdict.fault.empty()) { return verdict; }
  const auto compare = [&](const Verdict& second, const Sentence& guess) {
    const std::vector<Sentence> result = difference_of(verdict.outcome, second.outcome);
    if (second.formula.queries.empty() || result.empty()) { return; }  // it may lack a column
    if (!guess.empty()) { verdict.notes.push_back(guess); }
    verdict.notes.push_back(say("table_other_reading", result));
  };
  if (stands_in("OR", reply)) {
    const Verdict grouped = after_rules(question, reply, {dialect.takes_sizes, true});
    if (!grouped.outcome.rows.empty()) { compare(grouped, {}); }
  }
  // Where the newest row is first, the next one in time is the one above.
  const std::size_t step = std::min(reply.find(") + 1;"), reply.find(") - 1;"));
  if (const Column* const dates = sheet.dates();
      dates != nullptr && step != reply.npos &&
      dates->value(0) > dates->value(sheet.rows.size() - 1)) {
    const std::string turned =
        std::string(reply).replace(step + 2, 1, reply[step + 2] == '+' ? "-" : "+");
    compare(after_rules(question, turned, dialect), {});
  }
  const std::string words = in_words(verdict.formula);
  for (const Sheet& other : sheet.others) {
    const auto used = std::ranges::find_if(
        other.guesses, [&](const auto& it) { return words.find(it.first) != words.npos; });
    compare(after_rules(question.about(other), reply, dialect),
            (used == other.guesses.end() ? other.guesses.begin() : used)->second);
  }
  return verdict;
}

}  // namespace murmur::table
