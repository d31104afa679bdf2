#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "answers/prompt/custody.h"
#include "base/result.h"

// The folder `states` of a data folder, which all engines and nodes with that data folder share.
//
//   kept/           exists while the owner keeps chats; its files outlast the node
//   murmur-XXXXXX/  one node's files, encrypted with a key that it has only in memory
//   erased-WHAT-N   an empty file for each recent erasure, so that running engines follow
//   written-DAY     an empty file whose size says how much was written on that day
//
// The name of a state's file ends with its sources, so that it can be erased without its engine.
namespace murmur::engine {

inline constexpr const char* kStatesFolder = "/states";
inline constexpr const char* kKeptStates = "/kept";
// The ends of the files' names, for this node's users and for those of other members.
inline constexpr std::string_view kOwnState = ".own";
inline constexpr std::string_view kMembersState = ".member";

/// Where a node's engines put their states.
struct StatePlace {
  std::string folder;             ///< empty: there is none
  std::string scratch;            ///< the node's own folder in that
  std::string key;                ///< for the files there
  std::uint64_t quota_bytes = 0;  ///< for all files; 0: none is read or written
};

[[nodiscard]] bool keeps_chats(const std::string& folder);
/// Switching it off deletes what was kept.
[[nodiscard]] Result<void> keep_chats(const std::string& folder, bool keeps);

/// Makes the node's own folder, which the owner may have deleted. Returns whether it is there.
bool make_own_folder(const StatePlace& place);

/// Flash memory wears out, so all engines together write only so much in a day, or the quota.
inline constexpr std::uint64_t kDailyBytes = std::uint64_t{8} << 30U;
/// Counts bytes that are about to be written, unless they exceed the budget of the day. Chats that
/// have had only one turn get half of it, since many never return.
[[nodiscard]] bool take_from_budget(const StatePlace& place, std::uint64_t bytes, bool has_returned,
                                    std::int64_t now_s);

/// The source whose states are erased; empty: all states are.
using Erasure = std::optional<prompt::Source>;
/// Deletes the files. Running engines drop the rest within a second, and use none of it meanwhile.
/// Needs no room on the disk.
[[nodiscard]] Result<void> erase_states(const std::string& folder, Erasure erasure);
/// Returns the erasures of the last minutes, each under a name of its own.
[[nodiscard]] std::map<std::string, Erasure> recent_erasures(const std::string& folder);

/// Deletes the files that were not used for 30 days, and old notes of erasures.
void delete_old_states(const std::string& folder);
/// Deletes the least recently used files, until one of `bytes` fits the quota and leaves the disk
/// its reserve. Returns false, and deletes none, if that would take files that are younger.
[[nodiscard]] bool make_room_for_state(const StatePlace& place, std::uint64_t bytes,
                                       std::int64_t age_s);

}  // namespace murmur::engine
