#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "answers/prompt/generation.h"
#include "api/backends/tool_call_numbers.h"
#include "api/chat/api_error.h"
#include "api/chat/plain_request.h"
#include "base/failure.h"
#include "engine/engine.h"

namespace murmur::engine {

/// Reads the events that the engine streams for one job.
class EventReader {
 public:
  /// For a generation that the node composed, returns only text. For a plain one, passes the events
  /// on unchanged. The node itself requests events about the prefill, so passes these on only if
  /// the client requested them too.
  explicit EventReader(const prompt::Generation& generation);

  /// Returns the part of an event that is for the job's client, or nothing if there is none. `name`
  /// is the event's name, if it has one.
  [[nodiscard]] std::optional<prompt::Delta> read(std::string_view name, std::string_view data);

  [[nodiscard]] bool has_text() const { return tokens_ > 0; }
  /// Returns whether the server reported the number of tokens.
  [[nodiscard]] bool has_usage() const { return usage_.completion_tokens > 0; }
  /// Returns how the job ended. Requires that the stream has ended.
  [[nodiscard]] std::variant<prompt::GenerationEnd, Failure> end() const;

 private:
  [[nodiscard]] std::optional<prompt::Delta> read_chunk(std::string_view data);
  [[nodiscard]] std::optional<prompt::Delta> read_event(std::string_view name,
                                                        std::string_view data);
  void fail(const openai::ApiError& error, std::string_view data);

  bool passes_events_ = false;
  bool passes_progress_ = false;
  bool is_plain_ = false;
  bool only_reads_ = false;
  openai::ApiFormat api_format_ = openai::ApiFormat::Chat;
  openai::ToolCallNumbers call_numbers_;
  std::optional<prompt::FinishReason> finish_;
  prompt::Usage usage_;
  Duration decode_time_{0};  // 0: not measured
  std::uint32_t tokens_ = 0;
  std::optional<Failure> failure_;
};

}  // namespace murmur::engine
