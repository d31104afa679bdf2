#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "answers/votes/asked.h"

namespace murmur::moa {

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
  /// The log-odds by which it must beat this node's own model, because the evidence may be chance.
  double caution = 0;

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

}  // namespace murmur::moa
