#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/trust/panel.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/sentence.h"
#include "base/time.h"
#include "node/batch/terms.h"

// The input of the pump. A fact about a batch, an attempt or a write that is over is ignored.
namespace murmur::batch {

/// A batch is in the store and has not ended: it is new, or the node has started again.
struct BatchOpened {
  BatchId batch;
  Models models = Models::Agreeing;
  std::uint32_t lines_left = 0;          ///< those without a result
  LineNumber last_line = 0;              ///< no line has a higher number
  Duration time_left = Duration::max();  ///< until it expires; may be negative
  ClientId client = {};                  ///< clients get equal turns, and so do a client's batches
  std::string memory = {};               ///< of the last durable StoreMemory; empty: none
  std::vector<Share> shares = {};        ///< name, model and lines, counted in the stored answers
};
/// Its user has cancelled the batch. EndBatch follows. For a batch that was being cancelled before
/// a restart, give this right after BatchOpened.
struct BatchCancelled {
  BatchId batch;
};
/// The batch is no longer in the store. Only StopLine and ForgetLine follow, in this step.
struct BatchRemoved {
  BatchId batch;
};

/// Answers ListMembers.
struct MembersListed {
  BatchId batch;
  std::vector<moa::Member> members;  ///< from NodeCore::background_members(): the best first
};

/// Answers ReadLines. The driver keeps the request of each of these lines until ForgetLine. If it
/// keeps one already, that one stays.
struct LinesRead {
  BatchId batch;
  std::vector<Line> lines;  ///< in rising order; empty only if there is no such line
  Sentence failure = {};    ///< not empty: the store could not be read, and is asked again later
};

struct Answer {
  /// The result of comparable(). Needed only if the attempt's StartLine has `is_compared`.
  std::optional<std::string> comparable = {};
  std::string writer = {};  ///< the member that wrote it; needed only with Reach::AllMembers
};
/// Answers StartLine. If this is to be the line's result, StoreResult follows in the same step. If
/// not, the driver may drop the answer or the error.
struct AttemptEnded {
  AttemptId attempt;
  std::variant<Answer, Failure> end;
};

/// Answers StoreResult, StoreMemory and EndBatch, once the write is durable or has failed.
struct WriteEnded {
  WriteId write;
  Sentence failure = {};  ///< not empty: the batch pauses, and the order is repeated later
};

/// Pump::next_deadline() has come.
struct TimeCame {};

using Fact = std::variant<BatchOpened, BatchCancelled, BatchRemoved, MembersListed, LinesRead,
                          AttemptEnded, WriteEnded, TimeCame>;

}  // namespace murmur::batch
