#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "moa/answers/asked.h"
#include "moa/trust/credibility.h"

namespace murmur::moa {

/// How well a model answers one kind of question.
struct Skill {
  double accuracy = 0.5;      ///< estimated share of right answers; in (0, 1)
  std::uint32_t asked = 0;    ///< how many such questions it was asked together with others
  std::uint32_t checked = 0;  ///< how many of its answers were compared with those of others; 0:
                              ///< the accuracy is what its size promises
};

/// A member's skills, by the kind of question.
class Skills {
 public:
  [[nodiscard]] const Skill& operator[](Wanted kind) const { return by_kind_[index(kind)]; }
  [[nodiscard]] Skill& operator[](Wanted kind) { return by_kind_[index(kind)]; }

 private:
  static std::size_t index(Wanted kind) { return static_cast<std::size_t>(kind); }
  std::array<Skill, kWantedCount> by_kind_;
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

/// Returns about how many wrong answers a question invites.
[[nodiscard]] double wrong_answers(Wanted kind);

/// Returns how much a model's answer counts in a vote: its log-odds against an equally likely wrong
/// answer. That is 0 for a model that is no better than a guess.
[[nodiscard]] double vote_weight(double accuracy, Wanted kind);

/// Learns how often each member is right, from who agrees with whom (dawid_skene.h). The size of
/// its model is the first guess, and members with the same model share one estimate. A member whose
/// claim is not believed (credibility.h) gets an estimate of its own, which starts near 0.
class Reliability {
 public:
  static constexpr std::size_t kQuestionsMax = 300;  ///< of each kind; older ones are forgotten

  /// Records what several members answered to one question. Ignores it if fewer than two different
  /// models were asked.
  void record(Wanted kind, std::vector<Opinion> opinions);
  /// Returns how many questions were recorded so far.
  [[nodiscard]] std::uint64_t recorded() const { return recorded_; }
  /// Returns the skills of a member. Answers to open questions can't be compared. For them, it is
  /// as much better or worse than its size promises as it is for the other kinds.
  [[nodiscard]] Skills of(const Source& source) const;
  [[nodiscard]] Credibility credibility_of(const Source& source) const;

  /// Returns a text that from_text() reads: who agreed with whom, without the answers themselves.
  [[nodiscard]] std::string to_text() const;
  /// Ignores lines that it can't read, for example those of another version.
  [[nodiscard]] static Reliability from_text(std::string_view text);

 private:
  /// The answers are only numbered: equal ones have equal numbers.
  using Question = std::vector<Opinion>;
  struct Kind {
    std::deque<Question> questions;  // newest last
    std::map<Source, Skill> skills;  // by voter_for()
    double ease = 0;
  };
  [[nodiscard]] Source voter_for(const Source& source) const;
  [[nodiscard]] double prior_for(const Source& source) const;
  [[nodiscard]] bool repeats_relative(const Opinion& opinion, const Question& question) const;
  bool add(Wanted kind, Question question);
  void learn();
  void judge_members();
  void estimate_skills(Wanted kind);

  std::array<Kind, kWantedCount> kinds_;
  std::map<Source, Credibility> credibility_;
  std::uint64_t recorded_ = 0;
};

/// Returns the accuracy to expect of a model of which only its size is known; 0 parameters: not
/// even that.
[[nodiscard]] double expected_accuracy(std::uint64_t parameters);
/// Returns the number of parameters that a model's name gives ("qwen2.5-1.5b-instruct",
/// "gemma3:270m") or 0.
[[nodiscard]] std::uint64_t parameters_in(std::string_view model_name);

}  // namespace murmur::moa
