#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

// The folder `states` of a data folder, which all engines and nodes with that data folder share.
//
//   kept/           exists while the owner keeps chats; its files outlast the node
//   murmur-XXXXXX/  one node's files, encrypted with a key that it has only in memory
//   erased-all, erased-members   change with each erasure, so that running engines follow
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

enum class Erasure : std::uint8_t { All, OfMembers };
/// Deletes the files. Running engines drop the rest within a second, and use none of it meanwhile.
[[nodiscard]] Result<void> erase_states(const std::string& folder, Erasure erasure);
/// Returns a text that differs after each erase_states().
[[nodiscard]] std::string last_erasure(const std::string& folder, Erasure erasure);

/// Deletes the files that were not used for 30 days.
void delete_old_states(const std::string& folder);
/// Deletes the least recently used files, until one of `bytes` fits the quota and leaves the disk
/// its reserve. Returns false, and deletes none, if that would take files that are younger.
[[nodiscard]] bool make_room_for_state(const StatePlace& place, std::uint64_t bytes,
                                       std::int64_t age_s);

}  // namespace murmur::engine
