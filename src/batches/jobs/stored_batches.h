#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "batches/jobs/database.h"
#include "batches/jobs/stored_files.h"

// Batches, their lines and their results. Each function is for a piece of work of Store. JSON is
// opaque text here. Times are Unix seconds; 0 means "not yet".
namespace murmur::jobs {

enum class BatchStatus {
  Validating,
  InProgress,
  Finalizing,
  Cancelling,
  Completed,
  Failed,
  Expired,
  Cancelled,
};
/// Returns OpenAI's name, for example "in_progress".
[[nodiscard]] std::string_view to_string(BatchStatus status);
[[nodiscard]] constexpr bool has_ended(BatchStatus status) {
  return status >= BatchStatus::Completed;
}

/// An entry of a batch's `errors.data`.
struct Problem {
  std::int64_t line = 0;  ///< from 1; 0: the whole file
  std::string code;
  std::string param;    ///< may be empty
  std::string message;  ///< the JSON of a sentence
};
inline constexpr std::size_t kProblemsMax = 100;

/// The lines that one member has answered with one model.
struct MemberShare {
  std::string member;
  std::string model;
  std::int64_t lines = 0;
};

struct BatchRecord {
  // Set by the caller of add_batch().
  std::string id;  ///< from new_id("batch_")
  std::string owner;
  std::string endpoint;
  std::string input_file_id;
  std::string filename;                      ///< the input file's
  std::string models = "agreeing";           ///< or "any" or "best"
  std::string task;                          ///< JSON; empty: the file has request lines
  std::string metadata;                      ///< JSON; may be empty
  std::int64_t keep_seconds = kKeepSeconds;  ///< of the batch and its results, from its end
  std::int64_t created_at = 0;
  std::int64_t expires_at = 0;  ///< lines that have not ended by then fail

  // Set by the store.
  BatchStatus status = BatchStatus::Validating;
  std::int64_t in_progress_at = 0;
  std::int64_t finalizing_at = 0;
  std::int64_t cancelling_at = 0;
  std::int64_t ended_at = 0;  ///< completed_at, failed_at, expired_at or cancelled_at, by `status`
  std::int64_t total = 0;     ///< lines, with the bad ones; 0 while validating
  std::int64_t completed = 0;
  std::int64_t failed = 0;
  std::int64_t input_tokens = 0;
  std::int64_t output_tokens = 0;
  std::string output_file_id;       ///< empty before the end, and if no line succeeded
  std::string error_file_id;        ///< empty before the end, and if no line failed
  std::string last_progress;        ///< JSON; empty until no more lines run
  std::vector<Problem> problems;    ///< the first kProblemsMax, in the file's order
  std::vector<MemberShare> shares;  ///< by name
};

struct LineResult {
  bool is_success = false;
  std::string text;    ///< its line of the output or error file, without the newline
  std::string member;  ///< empty if nobody answered
  std::string model;
  std::int64_t input_tokens = 0;
  std::int64_t output_tokens = 0;
};

struct LineRecord {
  std::int64_t position = 0;  ///< among the batch's lines, from 0, without gaps
  std::int64_t number = 0;    ///< of its line in the file, from 1
  std::string custom_id;      ///< may be empty for a bad line
  std::string input;          ///< the body of its request; empty for a bad line
  std::optional<LineResult> result;
};

/// Adds a batch that is still to be validated (Access::Add). Requires that find_file() has found
/// its input file in the same piece of work.
void add_batch(Database& database, const BatchRecord& batch);
/// The numbers of batches that have not ended.
struct OpenBatches {
  std::int64_t own = 0;
  std::int64_t all = 0;
};
[[nodiscard]] OpenBatches count_open_batches(Database& database, const std::string& owner);
/// Returns nothing if the batch is unknown, no longer kept or another owner's.
[[nodiscard]] std::optional<BatchRecord> find_batch(Database& database, const std::string& owner,
                                                    const std::string& id, std::int64_t now);
[[nodiscard]] Listed<BatchRecord> list_batches(Database& database, const std::string& owner,
                                               const Page& page, std::int64_t now);
/// Makes a batch that is validating or in progress Cancelling, and leaves any other as it is.
/// Returns what find_batch() returns afterwards.
std::optional<BatchRecord> cancel_batch(Database& database, const std::string& owner,
                                        const std::string& id, std::int64_t now);
/// Removes a batch in any state, with its output and error files; its input file stays. Returns
/// false if find_batch() would not find it. Its lines are hidden now, and erased by sweep().
bool delete_batch(Database& database, const std::string& owner, const std::string& id,
                  std::int64_t now);

/// Returns the lines from position `from` in order, with their results if they have ended. Stops
/// after the line that reaches `bytes_max`. Empty at the end, and while the batch is validating.
/// Requires an id that find_batch() has found.
[[nodiscard]] std::vector<LineRecord> read_lines(Database& database, const std::string& id,
                                                 std::int64_t from, std::size_t bytes_max);

/// Returns whether a batch has ended and has no file left. Its lines and results are then erased.
[[nodiscard]] bool is_emptied(Database& database, const BatchRecord& batch);
/// Erases the text of the batches that the loss of this file has emptied.
void erase_emptied_batches(Database& database, const std::string& file_id);
/// Returns the ids of a few batches that hold what this file held.
[[nodiscard]] std::vector<std::string> batches_with_copy(Database& database,
                                                         const std::string& file_id);

}  // namespace murmur::jobs
