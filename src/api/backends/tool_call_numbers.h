#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"

namespace murmur::openai {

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

}  // namespace murmur::openai
