#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "platform/files.h"

namespace murmur::daemon {

/// A node that runs on this device, as it registered itself.
struct RunningNode {
  int pid = 0;
  std::string url;                   ///< of its API for users
  std::string source;                ///< absolute path of its model or script, or the engine's URL
  std::int64_t since_s = 0;          ///< Unix time
  std::string data_folder = {};      ///< absolute path; empty: not in a cluster
  bool stops_when_idle = false;      ///< as a node of `murmur run` does
  std::uint32_t context_tokens = 0;  ///< as configured; 0: not known
  bool stopping = false;             ///< it ends soon, and may not answer any more
};

/// An entry in the list of running nodes. It ends with this object, or with the process, even if
/// that is killed.
class RunningNodeEntry {
 public:
  /// Creates the folder if necessary. The error names the path and the cause.
  [[nodiscard]] static Result<RunningNodeEntry> write(const std::string& folder,
                                                      const RunningNode& node);
  ~RunningNodeEntry();
  RunningNodeEntry(RunningNodeEntry&& other) noexcept;
  RunningNodeEntry& operator=(RunningNodeEntry&&) = delete;

  /// Notes that the node is stopping, if the file can be written.
  void note_stop();

 private:
  RunningNodeEntry(std::string path, RunningNode node, FileLock lock)
      : path_(std::move(path)),
        node_(std::move(node)),
        lock_(std::move(lock)) {}

  std::string path_;  // empty: moved from
  RunningNode node_;
  FileLock lock_;
};

/// Returns this user's running nodes, the oldest first. Removes the entries of processes that have
/// ended.
[[nodiscard]] std::vector<RunningNode> running_nodes(const std::string& folder);

/// Keeps a node that stops when it is idle, for as long as the result lives.
[[nodiscard]] std::optional<FileLock> hold_node(const std::string& folder, int pid);
[[nodiscard]] bool is_held(const std::string& folder, int pid);

/// Returns nodes/ in the default data folder, whatever data folder a node itself uses. The error
/// says that there is no default data folder.
[[nodiscard]] Result<std::string> running_nodes_folder();

/// Returns the file in that folder for the phones' link of a node without a cluster, which is known
/// again only by its `--port`. Empty for port 0, or if there is no such folder.
[[nodiscard]] std::string phone_file_at(std::uint16_t port);

/// Returns how to get around a port that is in use. Often the user's own node has it, perhaps one
/// that `murmur run` started.
[[nodiscard]] std::string way_around(std::uint16_t port);

}  // namespace murmur::daemon
