#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/batches/batch_line.h"
#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "base/say.h"

// OpenAI's objects for files and batches. Times are Unix seconds. Empty texts and times of 0 are
// written as null.

namespace murmur::openai {

struct FileObject {
  std::string id;
  std::uint64_t bytes = 0;
  std::int64_t created_at = 0;
  std::int64_t expires_at = 0;
  std::string filename;
  std::string purpose;
};

/// A member's part in a batch.
struct BatchMember {
  std::string name;
  std::string display_name;
  std::string model;
  std::uint64_t lines = 0;  ///< that it has answered
  std::string state;        ///< "working", "sampling", "left_out", "busy" or "away"
  Sentence reason = {};
  std::uint64_t agreed = 0;  ///< of the answers that were `compared` with the best model's
  std::uint64_t compared = 0;
};

/// The part of a batch's `murmur` object that changes while it runs.
struct BatchProgress {
  double lines_per_second = 0;
  std::optional<double> seconds_left = {};
  Sentence trouble = {};
  std::vector<BatchMember> members = {};
  // These count completed lines, once the batch has ended.
  std::uint64_t cut_off = 0;
  std::uint64_t unusable = 0;  ///< empty, none of the task's labels, or not JSON
};

struct BatchObject {
  std::string id;
  std::string endpoint;
  std::string input_file_id;
  std::string completion_window = "24h";
  std::string status;
  std::string output_file_id;
  std::string error_file_id;
  std::string metadata;  ///< JSON
  std::vector<BatchError> errors;

  std::int64_t created_at = 0;
  std::int64_t in_progress_at = 0;
  std::int64_t expires_at = 0;
  std::int64_t finalizing_at = 0;
  std::int64_t completed_at = 0;
  std::int64_t failed_at = 0;
  std::int64_t expired_at = 0;
  std::int64_t cancelling_at = 0;
  std::int64_t cancelled_at = 0;

  std::uint64_t total = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;
  std::uint64_t input_tokens = 0;
  std::uint64_t output_tokens = 0;

  // In `murmur`:
  std::string models = "agreeing";
  std::string task;      ///< JSON
  std::string filename;  ///< of the input file
  BatchProgress progress;
};

[[nodiscard]] std::string to_json(const FileObject& file);
[[nodiscard]] std::string to_json(const BatchObject& batch);
/// Returns one page of a list.
[[nodiscard]] std::string to_json(const std::vector<FileObject>& files, bool has_more);
[[nodiscard]] std::string to_json(const std::vector<BatchObject>& batches, bool has_more);
/// These do the same in the form of Anthropic's Files API.
[[nodiscard]] std::string to_anthropic_json(const FileObject& file);
[[nodiscard]] std::string to_anthropic_json(const std::vector<FileObject>& files, bool has_more);
/// Returns the answer to a DELETE. `object` is "file" or "batch".
[[nodiscard]] std::string deleted_json(std::string_view object, std::string_view id);

/// Writes members of an open object, with null for what is empty or 0.
struct NullableWriter {
  JsonWriter& out;

  void text(std::string_view name, std::string_view text) const {
    out.key(name).value_or_null(text);
  }
  void json(std::string_view name, std::string_view json) const {
    out.key(name).raw(json.empty() ? "null" : json);
  }
  void number(std::string_view name, std::integral auto number) const {
    number == 0 ? out.key(name).null() : out.member(name, number);
  }
  void sentence(std::string_view name, const Sentence& sentence) const {
    if (sentence.empty()) {
      out.key(name).null();
    } else {
      MemberWriter{out}(name, sentence);
    }
  }
};

inline void write_batch_error(JsonWriter& out, const BatchError& error) {
  const NullableWriter nullable{out.begin_object()};
  out.member("code", error.code);
  MemberWriter{out}("message", error.message);
  nullable.text("param", error.param);
  nullable.number("line", error.line);
  out.end_object();
}

}  // namespace murmur::openai
