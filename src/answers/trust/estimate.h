#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "answers/trust/regression.h"
#include "answers/trust/skill.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// One answer to a question. Voters and answers are numbered from 0, and equal answers to a
/// question have the same number.
struct Vote {
  std::size_t voter;
  std::size_t answer;
};
/// The answers to one question, at most one of each voter.
using Comparison = std::vector<Vote>;

/// Everything that is known about one voter, which is a model.
struct Testimony {
  double prior = 0;  ///< its log-odds of being right, before any evidence
  std::map<Topic, Score> exam = {};
  std::map<Topic, Score> verdicts = {};
};

/// How much better one voter is than another, in log-odds.
struct Lead {
  double size = 0;
  double doubt = 0;  ///< the standard deviation of `size`
};

/// One estimate of how often each voter is right, from its exam, from its agreement with others and
/// from the user's verdicts (docs/decisions/0014-models-take-an-exam.md).
///
/// A voter's log-odds are the sum of its prior, its general ability, its ability for the kind of
/// question and for the script, and the ease of the questions. So evidence on one topic says a
/// little about the others. Compared answers are graded by the estimate itself, in turns with the
/// fit: expectation maximisation after Dawid and Skene (1979).
class Estimate {
 public:
  /// A voter's number and prior. One with a number that the evidence lacks is a newcomer.
  struct Voter {
    std::size_t number;
    double prior;
  };
  using Comparisons = std::map<Topic, std::vector<Comparison>>;

  Estimate() = default;
  Estimate(const std::vector<Testimony>& voters, const Comparisons& comparisons);

  /// Returns the expected share of right answers to the user's questions.
  [[nodiscard]] double accuracy(Voter voter, Topic topic) const;
  /// Returns the same for questions as hard as the exam's. Requires that some voter has had those.
  [[nodiscard]] double accuracy_in_exam(Voter voter, Topic topic) const;
  /// Leaves out what only the user's verdicts show. Requires different numbers.
  [[nodiscard]] Lead lead(Voter one, Voter other, Topic topic) const;

 private:
  enum class Cause : std::uint8_t { General, Kind, Script, Liking, ExamEase, Ease };
  /// One term of a log-odds. The eases belong to no voter, and so come last (see Regression).
  struct Effect {
    std::size_t voter;
    Cause cause;
    Topic topic = {};

    friend auto operator<=>(const Effect&, const Effect&) = default;
  };
  /// The ability of a voter for a topic, and what `cause` adds to it.
  struct Cell {
    std::size_t voter;
    Topic topic;
    Cause cause;

    friend auto operator<=>(const Cell&, const Cell&) = default;
  };
  using Rows = std::map<Cell, Regression::Row>;

  [[nodiscard]] static double spread_of(Cause cause);
  [[nodiscard]] static std::vector<Effect> ability_of(std::size_t voter, Topic topic);
  [[nodiscard]] static Effect addition_of(const Cell& cell);
  [[nodiscard]] static Rows rows_of(const std::vector<Testimony>& voters,
                                    const Comparisons& comparisons);
  void number_effects(Rows& rows);
  void grade(Topic topic, const std::vector<Comparison>& comparisons, Rows& rows) const;
  [[nodiscard]] double value_of(const Effect& effect) const;
  [[nodiscard]] double accuracy_with(Cause ease, Voter voter, Topic topic) const;

  std::map<Effect, std::size_t> numbers_;  // in regression_
  Regression regression_;
};

}  // namespace murmur::moa
