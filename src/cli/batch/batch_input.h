#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "batches/sheet/task.h"
#include "cli/batch/batch_options.h"
#include "cli/batch/folder_records.h"
#include "cli/batch/large_file.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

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
};

/// Reads the input as the node will. Fails if the node would refuse it, if no record is good, or if
/// the results would overwrite it. Shows the progress of a folder on `notes`.
[[nodiscard]] Result<BatchInput> read_batch_input(const BatchOptions& options, Output& notes);

/// Returns "line 7", or the name of the folder's file that became this line.
[[nodiscard]] std::string record_name(const std::vector<FolderEntry>& folder, std::uint64_t line);

/// Returns the format that the end of a file's name shows.
[[nodiscard]] std::optional<sheet::Format> format_by_name(const std::string& path);

}  // namespace murmur::cli
