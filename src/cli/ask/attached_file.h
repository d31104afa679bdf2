#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::cli {

inline constexpr std::size_t kAttachedFilesMax = 1000;

/// Where a path is expected, this and a name stand for a library.
inline constexpr std::string_view kLibraryScheme = "library:";

/// A file that questions are about.
struct AttachedFile {
  std::string name = {};                          ///< for citations; one line of UTF-8
  std::string path = {};                          ///< absolute; empty if it cannot be read twice
  std::shared_ptr<const std::string> bytes = {};  ///< the content, if there is no path
  bool is_optional = false;  ///< found in a folder: left out if it cannot be read
  std::string id = {};       ///< at the node; empty until it is uploaded
  bool is_old = false;       ///< it came with an earlier question of a chat
  std::uint64_t tokens = 0;  ///< the node's estimate; 0: unknown
};

struct FoundFiles {
  std::vector<AttachedFile> files;
  std::vector<std::string> skipped;  ///< a sentence for each entry of a folder that is left out
};

/// Returns the files that these paths name, each once. "-" is standard input. A folder stands for
/// the files below it, sorted, without hidden ones and links that lead out of it. Reads pipes to
/// their end. Fails for a path that does not exist, for a folder without files, and for more than
/// kAttachedFilesMax files.
[[nodiscard]] Result<FoundFiles> find_files(const std::vector<std::string>& paths);

/// Does the same for one folder, with another limit.
[[nodiscard]] Result<FoundFiles> find_files_below(const std::string& folder, std::size_t files_max);

/// Returns a file's bytes. Fails if it cannot be read, or has more than a node accepts.
[[nodiscard]] Result<std::string> read_attached(const std::string& path);

/// Returns all of standard input as a file. Fails if it has more than a node accepts.
[[nodiscard]] Result<AttachedFile> standard_input_file();

}  // namespace murmur::cli
