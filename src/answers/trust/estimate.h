#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "answers/votes/asked.h"

namespace murmur::moa {

/// Bayesian logistic regression in which each log-odds is a sum of effects, and each effect has a
/// normal prior around 0. The uncertainty of the fit is Laplace's approximation.
///
/// The cost is nearly linear in the number of effects if those that occur together have
/// neighbouring numbers, except for a few that come last.
class Regression {
 public:
  /// Answers whose log-odds of being right are `offset` plus these effects.
  struct Row {
    std::vector<std::size_t> effects;
    double offset = 0;
    double right = 0;
    double answers = 0;
  };

  Regression() = default;
  /// Takes the standard deviation of each effect's prior; all > 0.
  explicit Regression(std::vector<double> spreads);

  /// Takes one step of Newton's method toward the most probable effects. Returns the step's length.
  double improve(std::span<const Row> rows);

  [[nodiscard]] double value(std::size_t effect) const { return values_[effect]; }
  [[nodiscard]] double log_odds_of(const Row& row) const;
  /// Returns the variance of the sum of all effects, each times its factor. Requires improve().
  [[nodiscard]] double variance(std::vector<double> factors) const;
  [[nodiscard]] std::size_t size() const { return values_.size(); }

 private:
  void factorise();
  void solve_lower(std::vector<double>& vector) const;
  void solve_upper(std::vector<double>& vector) const;
  [[nodiscard]] double& at(std::size_t row, std::size_t column) {
    return lower_[(row * size()) + column];
  }
  [[nodiscard]] double at(std::size_t row, std::size_t column) const {
    return lower_[(row * size()) + column];
  }

  std::vector<double> spreads_;
  std::vector<double> values_;
  std::vector<double> lower_;        // the curvature's lower half, and then its Cholesky factor
  std::vector<std::size_t> begins_;  // for each row of lower_, the first column that is not 0
};

/// A count of answers whose truth is known.
struct Score {
  std::uint32_t right = 0;
  std::uint32_t answers = 0;

  Score& operator+=(Score other) {
    right += other.right;
    answers += other.answers;
    return *this;
  }
  friend bool operator==(Score, Score) = default;
};

/// How well a model answers the questions of one topic.
struct Skill {
  double accuracy = 0.5;      ///< estimated share of right answers; in (0, 1)
  std::uint32_t asked = 0;    ///< how many such questions it was asked together with others
  std::uint32_t checked = 0;  ///< how many of its answers were compared with those of others
  Score exam = {};
  Score verdicts = {};  ///< of the user
  /// The log-odds by which it must beat this node's own model, while only its size speaks for it.
  double caution = 0;
  bool gains_by_thinking = false;  ///< the exam shows it
  /// The log-odds by which it stands back for a larger model that it has not clearly beaten.
  double deference = 0;

  /// Returns whether the truth of any answer is known. Agreement alone may mislead.
  [[nodiscard]] bool is_tested() const { return exam.answers + verdicts.answers > 0; }
  /// Returns the accuracy that counts if no model has the benefit of the doubt for being here.
  [[nodiscard]] double expected() const;
  /// Returns the accuracy that counts against this node's own model.
  [[nodiscard]] double proven() const;
};

/// A member's skills in one script, by the kind of question.
class Skills {
 public:
  [[nodiscard]] const Skill& operator[](Wanted kind) const { return by_kind_[index(kind)]; }
  [[nodiscard]] Skill& operator[](Wanted kind) { return by_kind_[index(kind)]; }

 private:
  static std::size_t index(Wanted kind) { return static_cast<std::size_t>(kind); }
  std::array<Skill, kWantedCount> by_kind_;
};

/// Whether the exam supports what a member says about its model.
enum class Claim {
  Open,     ///< it has answered too few questions, so its claim is believed
  Upheld,   ///< it has answered enough; its size is no evidence any more
  Refuted,  ///< it does far worse than a model of that size, or than others with that model
};

/// A member, and what it claims to run.
struct Source {
  std::string node;   ///< its name; empty: this node
  std::string model;  ///< its key: equal for equal models
  std::uint64_t parameters = 0;

  friend auto operator<=>(const Source&, const Source&) = default;
};

/// Returns the source for the exam's answers that a member gives after thinking.
[[nodiscard]] inline Source while_thinking(Source source) {
  source.model += "+thinking";
  return source;
}

/// The answer that a member gave to a question.
struct Opinion {
  Source source;
  std::string answer;  ///< equal for equal answers; empty: it is not known what it would say
};

/// Returns log(p / (1 - p)). Requires 0 < p < 1.
[[nodiscard]] double log_odds(double p);
/// Returns the accuracy with these log-odds. It is at least 2% away from 0 and from 1.
[[nodiscard]] double accuracy_at(double log_odds);

/// Returns about how many wrong answers a question invites.
[[nodiscard]] double wrong_answers(Wanted kind);

/// Returns how much a model's answer counts in a vote: its odds of being right, or 0 if it is no
/// better than a guess. Log-odds would be best for independent models, but related ones would then
/// outvote a better one with the mistakes that they share.
[[nodiscard]] double vote_weight(double accuracy, Wanted kind);

/// Returns the accuracy to expect of a model of which only its size is known; 0 parameters: not
/// even that.
[[nodiscard]] double expected_accuracy(std::uint64_t parameters);
/// Returns the number of parameters that a model's name gives ("qwen2.5-1.5b-instruct",
/// "gemma3:270m") or 0.
[[nodiscard]] std::uint64_t parameters_in(std::string_view model_name);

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
/// little about the others. The Latin script has no term: its results are the starting belief for
/// every other one.
///
/// Compared answers are graded by the estimate itself, in turns with the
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
