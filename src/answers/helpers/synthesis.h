#pragma once

#include <memory>
#include <string>
#include <vector>

#include "answers/run/machine.h"
#include "base/sentence.h"

// Machines that write the answer. A strategy ends by handing its run over to one of them.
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

}  // namespace murmur::moa
