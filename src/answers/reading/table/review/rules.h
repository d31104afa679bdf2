#pragma once

#include "answers/reading/table/review/review.h"

// The rules of the review. Their order is in review.cc.
namespace murmur::table {

/// A query as the rules before have left it.
struct Case {
  const Question& question;
  const Sheet& sheet;
  std::string_view comment;  ///< what the model looked for, in English whatever was asked
  const Formula& formula;    ///< only shape_of_retry() may get none
  const Outcome& outcome;
};
using Rule = Verdict(const Case& it);

// mends.cc has those that give another query.
Rule skip_copies;        ///< rows that two files have count once
Rule skip_failed;        ///< payments that failed do not count, unless the query asks about them
Rule keep_ties;          ///< LIMIT cuts off nothing that ties with the last line
Rule move_value;         ///< the right value in the wrong column
Rule widen_to_word;      ///< a word or one whole cell, where all cells with that word are meant
Rule split_value;        ///< a value that joins the table's word for a thing with the question's
Rule keep_whole_words;   ///< "%rent%" does not mean "current"; gives the result with such cells
Rule undo_own_refunds;   ///< a model's attempt to subtract refunds from the very rows that it sums
Rule use_meter_steps;    ///< SUM() or MAX() - MIN() of a meter's readings is the sum of its steps
Rule take_last_balance;  ///< the balance of several rows is the one at their end
Rule part_currencies;    ///< euros and yen get a line each
Rule subtract_refunds;   ///< from the spending on one of many payees or purposes

// slips.cc mends the form of a query.
Rule put_values;       ///< a value of the question, in the place of a stale one or of none
Rule stale_value;      ///< a follow-up has a value that it neither names nor keeps
Rule sort_extremes;    ///< the first group with its MAX() is meant to be the greatest
Rule only_spending;    ///< spending has no sign, and income is no part of it
Rule add_up_list;      ///< the model keeps listing numbers where one is asked for
Rule count_pieces;     ///< a sum of prices lacks their quantities
Rule rows_for_names;   ///< "How many workers" may not mean their rows
Rule needless_factor;  ///< doubts a product if one factor looks like that product already

// words.cc holds the query against the question's names and numbers.
Rule unknown_value;   ///< no row has a text of the query
Rule unnamed_year;    ///< the model has chosen one of several years
Rule unnamed_day;     ///< it has made a month into its first day; may replace the query
Rule unnamed_value;   ///< a condition that the question does not have
Rule unnamed_factor;  ///< likewise a number in the arithmetic
Rule unused_value;    ///< a cell, number or month of the question that the query lacks
Rule unused_word;     ///< likewise a word that some cells have
Rule unused_column;   ///< likewise one of several columns of numbers
Rule dropped_value;   ///< likewise a value of an earlier question that a follow-up keeps
Rule longer_value;    ///< "Lidl" may or may not mean "Lidl City" too

// sense.cc looks at its operations.
Rule sum_of_balance;
Rule senseless_pair;  ///< two queries that cannot be meant together
Rule no_result;
Rule echo;             ///< the result only repeats the question
Rule many_for_one;     ///< it lists numbers where one is asked for
Rule unsorted_first;   ///< LIMIT takes the first group, whichever that is
Rule misnomer;         ///< see misnomer_in()
Rule sum_of_readings;  ///< a sum of what may be a meter
Rule netted_sides;     ///< income was netted with spending or added to it, unasked
Rule first_for_last;   ///< the model's comment says "last", and its query takes the first
Rule period_of_use;    ///< says which readings of a meter were used
Rule parts_of_sum;     ///< subtotals, where they could change what a sum means
Rule repeated_rows;    ///< gives the result without them

/// Leads a model through a longer kind of query, once it has failed at one.
[[nodiscard]] Verdict shape_of_retry(const Case& it, const Verdict& so_far);

/// Returns whether a comparable() text has a word for a share.
[[nodiscard]] bool names_share(std::string_view text);
/// Returns "table_unfit" or "table_lacks_answer" with the sheet's columns.
[[nodiscard]] Sentence with_columns(SentenceCode<1> code, const Sheet& sheet);

}  // namespace murmur::table
