#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/language/words.h"
#include "answers/trust/estimate.h"
#include "answers/votes/asked.h"

namespace murmur::moa {

/// All that a node has learned about how often each member is right: the results of its exam, who
/// agreed with whom, and the user's verdicts. Members with the same model share one estimate
/// (estimate.h), unless the exam shows that one of them does not really have that model.
class Reliability {
 public:
  static constexpr std::size_t kQuestionsMax = 300;  ///< of each topic; older ones are forgotten
  static constexpr std::size_t kSourcesMax = 128;    ///< the one with the least evidence goes

  /// Records what several members answered to one question. Ignores it if fewer than two different
  /// models were asked.
  void record(Topic topic, std::vector<Opinion> opinions);
  /// Records an answer in the exam. It counts when its round ends, because the easy questions of a
  /// round come first.
  void record_exam(const Source& source, Topic topic, bool is_right, bool ends_round = true);
  /// Records the mark of an answer in the exam's part on calls (answers/exam/calls.h).
  void record_call_mark(const Source& source, char mark) { results_of(source).call_marks += mark; }
  /// Records that a member has written an answer for the user, who may never judge it.
  void record_answer(const Source& source, Topic topic);
  /// Replaces the user's verdict on one answer. Empty: there was none, or there is none any more.
  void record_verdict(const Source& source, Topic topic, std::optional<bool> before,
                      std::optional<bool> now);
  /// Returns a number that grows with everything that is recorded.
  [[nodiscard]] std::uint64_t recorded() const { return recorded_; }

  /// Returns the skills of a member. Their caution is against `own`, which is this node.
  [[nodiscard]] Skills of(const Source& source, const Source& own,
                          document::Script script = document::Script::Latin) const;
  /// Returns the share of questions as hard as the exam's that it would answer correctly. That is
  /// the figure for people. Requires Skill::exam.answers > 0 for this topic.
  [[nodiscard]] double accuracy_in_exam(const Source& source, Topic topic) const;
  /// Returns nothing for two members that share their estimate.
  [[nodiscard]] std::optional<Lead> lead(const Source& one, const Source& other, Topic topic) const;
  /// Returns whether `larger` has a clearly larger model, and neither the exam nor the user has yet
  /// shown that `smaller` is as good.
  [[nodiscard]] bool size_decides(const Source& larger, const Source& smaller, Topic topic) const;
  /// Returns whether the evidence still allows that the catalogue's `better` model is better.
  [[nodiscard]] bool rank_decides(const Source& better, const Source& worse, Topic topic) const;
  /// Gives the catalogue's rank for a model's name: higher is better, and 0 is not known.
  using Ranking = std::uint32_t (*)(std::string_view model_name);
  void rank_with(Ranking ranking) { ranking_ = ranking; }
  [[nodiscard]] std::uint32_t rank_of(std::string_view model_name) const {
    return ranking_ != nullptr ? ranking_(model_name) : 0;
  }
  [[nodiscard]] Claim claim_of(const Source& source) const;
  /// Returns the results of this member itself, with its open round. Skill::exam has those that
  /// count for its model.
  [[nodiscard]] Score exam_of(const Source& source, Topic topic) const;
  [[nodiscard]] std::set<document::Script> scripts_examined() const;
  [[nodiscard]] std::string call_marks(const Source& source) const;

  /// Returns a text that from_text() reads: counts, and who agreed with whom, but no answers.
  [[nodiscard]] std::string to_text() const;
  /// Ignores lines that it can't read, for example those of a later version.
  [[nodiscard]] static Reliability from_text(std::string_view text);

 private:
  /// The answers are only numbered: equal ones have equal numbers.
  using Question = std::vector<Opinion>;
  /// The answers of one member whose truth is known.
  struct Results {
    std::map<Topic, Score> exam;
    std::map<Topic, Score> verdicts;
    std::map<Topic, Score> since_wrong;  ///< answers that make up for verdicts "wrong"
    std::map<Topic, Score> open_round;   ///< of the exam; never saved
    std::string call_marks;
  };
  struct Counts {
    std::uint32_t asked = 0;
    std::uint32_t checked = 0;
    Score verdicts;  ///< including forgiven ones
  };

  bool add(Topic topic, Question question);
  Results& results_of(const Source& source);
  void read_comparison(Topic topic, std::string_view fields);
  void read_score(std::map<Topic, Score> Results::*scores, Topic topic, std::string_view fields);

  void learn();
  void find_impostors();
  std::size_t enrol(const Source& source);
  [[nodiscard]] Estimate::Comparisons enrol_compared();
  void discount_sizes();
  [[nodiscard]] bool fails_for_its_size(const Source& source) const;
  void add_caution(const Source& source, const Source& own, Topic topic, Skill& skill) const;
  [[nodiscard]] bool gains_by_thinking(const Source& source, Wanted kind) const;
  [[nodiscard]] bool is_discredited(const Source& source, Topic topic) const;
  [[nodiscard]] const Testimony& testimony_of(const Source& source) const;
  [[nodiscard]] Source key_of(const Source& source) const;
  [[nodiscard]] Estimate::Voter voter_of(const Source& source, std::size_t if_new) const;

  std::map<Topic, std::deque<Question>> questions_;  // newest last
  std::map<Source, Results> results_;
  std::uint64_t recorded_ = 0;
  Ranking ranking_ = nullptr;

  // All of these follow from the evidence above.
  std::set<Source> impostors_;
  std::map<Source, std::size_t> numbers_;  // of voters, by key_of()
  std::vector<Testimony> voters_;
  std::vector<std::map<Topic, Counts>> counts_;  // by the voter's number
  Estimate estimate_;
};

/// Keeps answers that are no new evidence away from Reliability. Its state is never saved.
///
/// A question counts once for the same members. Otherwise a user who repeats one trick question
/// would discredit the only model that gets it right.
class RepeatFilter {
 public:
  /// Returns the opinions, with an empty answer in place of each one that does not count.
  [[nodiscard]] std::vector<Opinion> apply(const Asked& asked, std::vector<Opinion> opinions);

 private:
  std::deque<std::uint64_t> questions_;  // hashes of the newest Reliability::kQuestionsMax
};

}  // namespace murmur::moa
