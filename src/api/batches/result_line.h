#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "api/batches/batch_line.h"

// The lines of a batch's output file and error file. Each is JSON without a line end in or after
// it.
namespace murmur::openai {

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
