#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "answers/trust/panel.h"
#include "base/failure.h"
#include "base/ids.h"
#include "base/say.h"
#include "base/time.h"

// The nouns of batches, which the API, the store and the pump share.

namespace murmur::batch {

using BatchId = StrongId<struct BatchTag>;      ///< chosen by the driver
using AttemptId = StrongId<struct AttemptTag>;  ///< one try to answer a line
using WriteId = StrongId<struct WriteTag>;      ///< one order to the store
/// From 1, rising in the order of the input. There may be gaps.
using LineNumber = std::uint32_t;

/// The models that may answer the lines of a batch.
enum class Models {
  Agreeing,  ///< the best one, and those that agree with it on a sample of this batch
  Any,
  Best,  ///< on every device that has it
};
/// Returns "agreeing", "any" or "best".
[[nodiscard]] std::string_view to_string(Models models);
/// Returns the policy with this name, or nothing.
[[nodiscard]] std::optional<Models> models_from(std::string_view name);

/// The members that a line's request asks.
enum class Reach {
  OneMember,   ///< any one that the batch's policy permits: `murmur`, `murmur:fast`
  OwnModel,    ///< this node's, whatever the policy: `local`, embeddings, completions
  AllMembers,  ///< its plan chooses among all permitted ones: `murmur:best`, `murmur:moa`
  Named,       ///< this node, which passes it to a device with the model that it names
};

/// A line that has no result yet. Its text stays with the driver.
struct Line {
  LineNumber number = 0;
  std::uint32_t bytes = 0;  ///< of its request
  Reach reach = Reach::OneMember;
};

/// How a batch ends. After the last two, some lines may have no result.
enum class Ending { Completed, Cancelled, Expired };

enum class MemberState {
  Working,
  Sampling,  ///< its answers are only compared with those of the best model
  LeftOut,
  Busy,  ///< it has interactive work
  Away,
};
/// Returns "working", "sampling", "left_out", "busy" or "away".
[[nodiscard]] std::string_view to_string(MemberState state);

/// A member's part in a batch.
struct Share {
  std::string name;
  std::string model;        ///< for people
  std::uint32_t lines = 0;  ///< the stored answers that it wrote
  MemberState state = MemberState::Away;
  Sentence reason = {};  ///< for its state; may be empty
  /// The lines on which its model was compared with the best one, and those on which they agreed.
  std::uint32_t compared = 0;
  std::uint32_t agreed = 0;
};

struct Progress {
  std::uint32_t lines_left = 0;  ///< without a durable result
  double lines_per_second = 0;
  std::optional<double> seconds_left = {};  ///< empty: not known
  Sentence trouble = {};                    ///< why the batch waits; empty if it does not
  std::vector<Share> members = {};          ///< the best first
};

// The input of the pump. A fact about a batch, an attempt or a write that is over is ignored.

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
  /// The name of this node. It takes the lines of Reach::Named, even if it has no model.
  std::string own = {};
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

// The output of the pump. The driver performs orders in sequence, and answers them in later steps.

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
