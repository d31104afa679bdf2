#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "answers/run/machine.h"
#include "base/say.h"

// Machines that write the answer, and reading ahead for them. A strategy ends by handing its run
// over to one of these machines.

namespace murmur::moa {

/// The last step of a run: one model joins the proposals, and the client watches.
struct Synthesis {
  std::vector<TaskPtr> proposals;  ///< usable ones, in the order in which the model reads them
  Sentence reason;                 ///< for the trace
  /// The members that may write it. If one fails, the next continues. Empty: this node. If the
  /// last one is lost and no draft can replace its text, the best of the other members follow.
  std::vector<Member> writers = {};
  /// The answer if there is no synthesis and the client has seen nothing. Null: the run fails.
  TaskPtr draft = nullptr;
  TaskPtr begun = nullptr;  ///< a shown synthesis that was lost, which the writers continue
};
[[nodiscard]] std::unique_ptr<Machine> answer_by(Synthesis synthesis);

/// Returns the machine for an answer that has a form (Plan::formed), which no proposal has.
[[nodiscard]] std::unique_ptr<Machine> answer_in_form(std::vector<TaskPtr> proposals);

/// Returns the machine in which the node's own model answers alone, as with M = 0.
[[nodiscard]] std::unique_ptr<Machine> answer_alone(Sentence reason);

/// Lets the node's own engine read the prompt of its synthesis while it would be idle: first the
/// proposals that are finished, then the beginning of one that is still being written. An engine
/// can reuse only the beginning of a prompt, so the synthesis must have the proposals in the order
/// of reading. If the client set a seed, that is their recorded order, so that the answer does not
/// depend on which member was quicker.
class ReadAhead {
 public:
  /// Call it in every step while the last layer is open.
  void step(const RunView& run, const std::vector<TaskPtr>& layer, Orders& orders);
  /// Returns the proposals in the order for the synthesis.
  [[nodiscard]] std::vector<TaskPtr> in_order(std::vector<TaskPtr> proposals) const;

 private:
  /// Returns whether the next proposal to finish goes before the open one that is being read.
  [[nodiscard]] bool may_reorder(const RunView& run, const std::vector<TaskPtr>& layer) const;
  [[nodiscard]] std::vector<TaskPtr> readable(const RunView& run,
                                              const std::vector<TaskPtr>& layer) const;

  TaskPtr reader_;
  std::vector<TaskPtr> read_;   // the last one perhaps in part
  std::size_t last_bytes_ = 0;  // that were read of it
};

}  // namespace murmur::moa
