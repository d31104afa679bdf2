#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/calls/request.h"

namespace murmur::calls {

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
  struct Written {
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
  std::map<std::uint64_t, Written> calls_;  // by the index of the answer
};

/// Gives the tool calls of a streamed answer different numbers. Clients join pieces with the same
/// `index`, but some servers (Ollama) send whole calls that all have index 0, or none.
class ToolCallNumbers {
 public:
  /// Returns the chunk, with its calls renumbered if necessary. Requires chunks in their order.
  [[nodiscard]] std::string apply(std::string_view chunk);

 private:
  struct Call {
    std::uint64_t sent = 0;  ///< the server's number, or kNone
    std::uint64_t number = 0;
    std::string id;
  };
  using Calls = std::vector<Call>;

  [[nodiscard]] static std::uint64_t number_of(const Field& piece, Calls& calls);
  /// Returns the pieces as JSON; empty if their numbers are already right.
  [[nodiscard]] static std::string renumber(const Field& pieces, Calls& calls);
  /// Returns the choice as JSON; empty if its numbers are already right.
  [[nodiscard]] std::string corrected(const Field& choice);

  std::map<std::uint64_t, Calls> calls_;  // by the answer's index
};

}  // namespace murmur::calls
