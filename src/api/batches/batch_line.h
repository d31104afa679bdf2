#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/plain_request.h"
#include "base/sentence.h"

// The input file of a batch: one request a line, {"custom_id", "method", "url", "body"}.
namespace murmur::openai {

inline constexpr std::uint64_t kBatchRequestsMax = 50'000;
inline constexpr std::uint64_t kBatchFileBytesMax = std::uint64_t{200} << 20U;
inline constexpr std::size_t kBatchLineBytesMax = std::size_t{4} << 20U;
inline constexpr std::size_t kCustomIdBytesMax = 512;

/// Returns the API of a batch's endpoint, or nothing if batches cannot use that route.
[[nodiscard]] std::optional<ApiFormat> batch_format(std::string_view endpoint);

/// A fault of one line or of a whole batch: an entry of the batch's `errors.data`.
struct BatchError {
  std::string code;
  Sentence message;        ///< the cause and the cure, without the line's number
  std::string param = {};  ///< the field's path, such as "body.messages"; empty: null
  std::uint64_t line = 0;  ///< from 1; 0: null
};

/// A line that is not blank.
struct BatchLine {
  std::uint64_t number = 0;  ///< from 1; blank lines count
  std::uint64_t offset = 0;  ///< of its text in the file
  std::uint64_t bytes = 0;   ///< of its text, without the line's end
  std::string custom_id;     ///< empty if it is bad and has no id of its own
  std::string body;          ///< a JSON object; empty if it is bad
  std::optional<BatchError> error;
};

/// Reads and checks the text of one line, apart from the uniqueness of its id. Requires an endpoint
/// that has a batch_format().
[[nodiscard]] BatchLine parse_batch_line(std::string_view text, std::uint64_t number,
                                         std::string_view endpoint);

/// Turns the bytes of an input file into lines. Accepts a byte order mark, CRLF, blank lines and a
/// last line without an end. Does no I/O. The lines do not depend on how the bytes are divided.
/// Memory stays flat if the caller takes all lines after each add() and after finish().
class BatchReader {
 public:
  /// Requires an endpoint that has a batch_format().
  explicit BatchReader(std::string endpoint);

  void add(std::string_view bytes);
  void finish();
  /// Returns the next line, or nothing if that needs more bytes or the file has ended.
  [[nodiscard]] std::optional<BatchLine> next();

  /// Returns why the whole file is of no use: it has no line, too many, or is not UTF-8. The lines
  /// that next() has returned must then be dropped, and it returns no more.
  [[nodiscard]] const std::optional<BatchError>& failure() const { return failure_; }

 private:
  void end_line();
  void refuse_repeated_id(BatchLine& line);
  void fail(BatchError error);

  std::string endpoint_;
  std::string text_;          // of the current line, cut a little above the limit
  std::uint64_t offset_ = 0;  // of the current line
  std::uint64_t bytes_ = 0;   // of the current line
  std::uint64_t number_ = 0;  // of the last complete line
  std::uint64_t requests_ = 0;
  std::map<std::uint64_t, std::uint64_t> first_lines_;  // by the hash of their id
  std::deque<BatchLine> lines_;
  std::optional<BatchError> failure_;
};

}  // namespace murmur::openai
