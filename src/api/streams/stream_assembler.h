#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "answers/trace/trace.h"
#include "api/streams/answer_assembler.h"
#include "base/result.h"

namespace murmur::openai {

/// Assembles the chunks of a stream into the one JSON object of a non-streaming answer. A node
/// requests only streams from its engine, because a non-streaming request cannot be cancelled
/// reliably there. A client that wants no stream gets the same answer: every choice with its
/// content, reasoning, tool calls (merged by index), log-probabilities and finish reason, and usage
/// and timings. Only a tool call that was cut off is missing.
class StreamAssembler final : public AnswerAssembler {
 public:
  StreamAssembler();
  ~StreamAssembler() override;

  /// Adds one `data:` payload. Fails if it is not a chunk, or if the answer grows beyond 64 MiB.
  [[nodiscard]] Result<void> add(std::string_view chunk_json) override;
  /// Returns the `chat.completion` object, with `trace` as `murmur` if it is set.
  [[nodiscard]] std::string finish(const moa::RunTrace* trace) const;
  [[nodiscard]] std::string finish() const override { return finish(nullptr); }

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace murmur::openai
