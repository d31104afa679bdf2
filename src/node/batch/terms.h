#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/sentence.h"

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

}  // namespace murmur::batch
