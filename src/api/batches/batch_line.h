#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "api/chat/chat_request.h"
#include "base/say.h"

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

// The lines of a batch's output file and error file. Each is JSON without a line end in or after
// it.

/// Says which request a result belongs to.
struct ResultHead {
  std::string_view batch_id;
  std::uint64_t line = 0;      ///< its number in the input file
  std::string_view custom_id;  ///< empty: null
};

/// The response to a request of a batch.
struct LineResponse {
  unsigned status = 200;
  std::string_view body;    ///< a valid JSON object if the status is 200
  std::string_view member;  ///< the name of the node that wrote it; empty: null
  std::string_view model;   ///< replaces the body's own `model`; empty: null
};

/// Returns the line for a request that got a response. It belongs in the output file if the status
/// is 200, and otherwise in the error file.
[[nodiscard]] std::string result_line(const ResultHead& head, const LineResponse& response);
/// Returns the line for a request without a response: a bad line, or one of the two below.
[[nodiscard]] std::string error_line(const ResultHead& head, const BatchError& error);

/// Returns the error of a request that had not ended when its batch expired.
[[nodiscard]] BatchError batch_expired();
/// Returns the same for a batch that was cancelled.
[[nodiscard]] BatchError batch_cancelled();

/// Returns what the model wrote in the first choice of a chat completion, or in one of OpenAI's
/// responses: its text, then the name and the arguments of each tool call on a line.
[[nodiscard]] std::string answer_text(std::string_view body);

}  // namespace murmur::openai
