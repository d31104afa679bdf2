#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "batches/sheet/task.h"
#include "cli/ask/attached_file.h"
#include "cli/batch/batch_options.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// An open file that may be too large for memory, and is read several times. Errors name it.
class LargeFile {
 public:
  /// Returns an empty file without a name, which ends with this object or its process.
  [[nodiscard]] static Result<LargeFile> temporary();
  /// Opens a file, or standard input for "-". Copies one that cannot be read twice, such as a pipe,
  /// but stops soon after `bytes_max`.
  [[nodiscard]] static Result<LargeFile> open(const std::string& path, std::size_t bytes_max);

  [[nodiscard]] std::size_t size() const { return size_; }
  /// Returns the next piece at an offset below size(), which is never empty.
  [[nodiscard]] Result<std::string> piece_at(std::size_t offset) const;
  [[nodiscard]] Result<void> each_piece(const std::function<void(std::string_view)>& take) const;
  /// Passes each line with its line feed, if it has one.
  [[nodiscard]] Result<void> each_line(const std::function<void(std::string_view)>& take) const;

  /// Requires a temporary file.
  [[nodiscard]] Result<void> append(std::string_view bytes);
  /// Requires a temporary file. The next append() overwrites its content.
  void clear() { size_ = 0; }
  /// Replaces the file at `path` by a copy of this one, once that is whole.
  [[nodiscard]] Result<void> copy_to(const std::string& path) const;

 private:
  explicit LargeFile(std::string name) : name_(std::move(name)) {}
  [[nodiscard]] Result<LargeFile> temporary_copy(std::size_t bytes_max) const;

  [[nodiscard]] Result<void> write_to(const LargeFile& copy) const;
  /// Returns the error for `errno`; `verb` is "read" or "written".
  [[nodiscard]] Error cannot_be(const char* verb) const;

  platform::File file_;
  std::string name_;
  std::size_t size_ = 0;
};

struct FolderEntry {
  std::string name;
  std::uint64_t line = 0;  ///< of its record; 0: it has none
  std::string cause = {};  ///< why it has none
};

/// Counts the records without a good result, and keeps the first ones to show them.
struct BatchFaults {
  static constexpr std::size_t kKeptMax = 10;
  std::uint64_t count = 0;
  std::map<std::uint64_t, std::string> first;  ///< the cause, by the line's number
  std::string only_label = {};                 ///< set if many records have all got this label

  void add(std::uint64_t line, std::string cause);
};

/// A file that is checked and ready for a node.
struct BatchInput {
  LargeFile file;
  std::string name = {};                 ///< as the user knows it
  std::optional<sheet::Task> task = {};  ///< none: the file has OpenAI's request lines
  std::string endpoint = "/v1/chat/completions";
  std::vector<FolderEntry> folder = {};  ///< empty unless `file` was made of a folder
  /// A hash of everything that decides the results, by which the command finds its batch again.
  std::string fingerprint = {};

  std::uint64_t requests = 0;
  BatchFaults bad = {};
  std::vector<std::string> columns = {};  ///< of a table, if the model gets all of them
  /// Guesses about the file, each with the flag that settles it, and things in it that are not
  /// read.
  std::vector<std::string> remarks = {};
};

/// Reads the input as the node will. Fails if the node would refuse it, if no record is good, or if
/// the results would overwrite it. Shows the progress of a folder on `notes`.
[[nodiscard]] Result<BatchInput> read_batch_input(const BatchOptions& options, Output& notes);

/// Returns "line 7", or the name of the folder's file that became this line.
[[nodiscard]] std::string record_name(const std::vector<FolderEntry>& folder, std::uint64_t line);

/// Returns the format that the end of a file's name shows.
[[nodiscard]] std::optional<sheet::Format> format_by_name(const std::string& path);

}  // namespace murmur::cli
