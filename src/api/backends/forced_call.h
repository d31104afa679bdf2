#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace murmur::openai {

/// A tool call that a chat request demands with `tool_choice`: "required", or a function's name.
/// llama-server ignores the name, and for "required" it allows any text before the call, so small
/// models never make the call (its issue 27217). So this requests JSON with the call's schema
/// instead, and converts that JSON into `tool_calls`.
class ForcedCall {
 public:
  /// `request` is the valid body of a chat completion. Returns nothing if it demands no call.
  [[nodiscard]] static std::optional<ForcedCall> demanded_by(std::string_view request);

  /// Returns the request to send instead.
  [[nodiscard]] const std::string& request() const { return request_; }

  /// Converts a chunk of the answer for the client; returns anything else unchanged. Requires
  /// chunks in their order.
  std::string translate(std::string_view chunk);

 private:
  /// The JSON of one answer so far.
  struct Call {
    std::string head;  // everything before its arguments
    std::string name;
    bool is_open = false;  // its arguments have begun
    bool in_string = false;
    bool escaped = false;
    int depth = 0;
    bool is_complete = false;

    /// Takes more of the JSON and returns the part that belongs to the arguments.
    std::string take(std::string_view text);
    std::string take_arguments(std::string_view text);
  };

  explicit ForcedCall(std::string request) : request_(std::move(request)) {}

  std::string request_;
  std::map<std::uint64_t, Call> calls_;  // by the index of the answer
};

}  // namespace murmur::openai
