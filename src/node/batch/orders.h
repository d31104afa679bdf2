#pragma once

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "node/batch/terms.h"

// The output of the pump. The driver performs orders in sequence, and answers them in later steps.
namespace murmur::batch {

/// Asks who can take the batch's lines now. It comes about once a second.
struct ListMembers {
  BatchId batch;
};

/// Reads the first lines after `after` that have no result: at most `count_max`, and no further one
/// once they have `bytes_max`. A batch has one read at a time.
struct ReadLines {
  BatchId batch;
  LineNumber after = 0;
  std::size_t count_max = 1;
  std::size_t bytes_max = 1;
};
/// The driver may drop the line's request and result. No further order needs them.
struct ForgetLine {
  BatchId batch;
  LineNumber line = 0;
};

/// Submits a line as background work. A line may have several attempts at once, and a line of a
/// sample has some after its result is stored.
struct StartLine {
  AttemptId attempt;
  BatchId batch;
  LineNumber line = 0;
  Reach reach = Reach::OneMember;
  std::vector<std::string> members;  ///< for moa::Background; several only with AllMembers
  bool is_compared = false;          ///< the pump needs Answer::comparable
};
/// Abandons the attempt's request. No AttemptEnded is expected.
struct StopLine {
  AttemptId attempt;
};

/// Stores the answer or error of `attempt` as the line's result. The driver keeps it until
/// ForgetLine, because the order is repeated if the write fails. If a write that was reported as
/// failed has reached the disk after all, the repeated one changes nothing and succeeds.
struct StoreResult {
  WriteId write;
  BatchId batch;
  LineNumber line = 0;
  AttemptId attempt;
  std::string member;  ///< its writer, or the member at which it failed
};
/// Replaces the text that BatchOpened::memory brings back after a restart. Only the pump reads it.
struct StoreMemory {
  WriteId write;
  BatchId batch;
  std::string memory;
};
/// Marks the batch as ended. No other write for it is open. Once this one is durable, the pump
/// forgets the batch.
struct EndBatch {
  WriteId write;
  BatchId batch;
  Ending ending = Ending::Completed;
  Progress progress;  ///< the last one, to be kept with the batch
};

using Order = std::variant<ListMembers, ReadLines, ForgetLine, StartLine, StopLine, StoreResult,
                           StoreMemory, EndBatch>;
using Orders = std::vector<Order>;

}  // namespace murmur::batch
