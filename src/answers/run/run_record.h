#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "answers/run/machine.h"
#include "answers/run/task.h"
#include "answers/trace/trace.h"
#include "answers/trust/reliability.h"
#include "answers/votes/asked.h"
#include "base/ids.h"
#include "base/say.h"

namespace murmur::moa {

/// Figures about a run's generations on other nodes, for logs and metrics.
struct Tally {
  std::array<std::uint32_t, kProposalOutcomes.size()> asked{};  ///< by outcome
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  std::string mishaps;  ///< "; desk late; pi refused"; without details, which may quote the prompt
};

/// Remembers the generations of a run: for its trace, for the log, and for learning. It lists the
/// first ones and those that the client sees, and counts the others.
class RunRecord {
 public:
  /// Every record has room for this many generations.
  static constexpr std::size_t kListedMin = 256;

  /// `texts` is Needs::texts: a run lists what it may hold anyway. Unless it `is_traced`, it
  /// lists only the tasks that teach.
  RunRecord(RunId id, std::size_t texts, bool is_traced);

  /// Notes a generation that begins. Returns its seat if it is a proposal and is listed.
  std::optional<std::uint32_t> began(const TaskPtr& attempt);
  /// Notes a generation that has ended, or is given up with its run.
  void ended(const TaskState& attempt);

  [[nodiscard]] bool has_layers() const { return !layers_.empty(); }
  [[nodiscard]] std::size_t layers() const { return layers_.size(); }
  [[nodiscard]] FailedEngines failed_engines() const { return {own_failed_, failed_.size()}; }
  [[nodiscard]] const Tally& tally() const { return tally_; }
  /// Returns the trace, with the path of the answer and the proposals that agree with it.
  [[nodiscard]] RunTrace trace(const Answer& answer, const Asked& asked) const;
  /// Returns a remark if other members gave another final answer.
  [[nodiscard]] std::optional<Sentence> dissent(const Answer& answer, const Asked& asked) const;
  /// Returns for each member whose text was wanted to the end whether it gave a usable one.
  [[nodiscard]] std::map<std::string, bool> who_answered() const;
  /// Returns the answers of the tasks that teach. `had_room`: they had the usual token limit.
  [[nodiscard]] std::vector<Opinion> opinions(const Asked& asked, bool had_room) const;

  /// Returns whether a member has continued the answer of another.
  [[nodiscard]] bool was_continued() const { return begun_by_ != nullptr; }

  /// Returns the tokens that models have read and written for texts other than the answer itself.
  [[nodiscard]] std::uint64_t helping_tokens() const { return helping_tokens_; }

 private:
  /// Returns the proposals by layer, and then the aggregations.
  [[nodiscard]] std::vector<TaskPtr> listed() const;

  RunId id_;
  bool is_traced_;
  std::size_t room_;  // for further generations
  std::vector<std::vector<TaskPtr>> layers_;
  std::vector<TaskPtr> aggregations_;
  std::uint64_t helping_tokens_ = 0;
  std::uint64_t omitted_ = 0;
  prompt::Usage omitted_usage_;
  ByteCount omitted_traffic_;
  std::set<const TaskState*> unlisted_;  // open ones; only looked up
  TaskPtr last_writer_;                  // of the answer
  TaskPtr begun_by_;                     // the first writer whose text another one continued
  bool own_failed_ = false;
  std::set<NodeId> failed_;
  std::set<std::string> read_with_;
  std::map<std::string, std::uint64_t> guessed_;  // tokens, by member
  std::uint64_t helped_tokens_ = 0;               // of the texts for which members guessed
  Tally tally_;
};

/// Returns a remark that names the members whose final answer differs from that of `answer`, or
/// nothing if there is none or the question is open. `generations` are in the order of their
/// layers. A member's last layer with a final answer counts; it agrees if any text there does.
[[nodiscard]] std::optional<Sentence> dissent_from(const TaskState& answer,
                                                   std::span<const TaskPtr> generations,
                                                   const Asked& asked);

// Parts of the sentences about a run.

/// Returns what became of a generation: "desk late (it was busy with other questions)".
[[nodiscard]] Sentence say_outcome(const ProposalTrace& generation);

}  // namespace murmur::moa
