#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace murmur::cli {

/// The commands of `murmur chat`.
enum class ChatVerb {
  Help,
  Trace,
  Plan,
  Layers,
  FanOut,
  Samples,
  Aggregator,
  System,
  File,
  Right,
  Wrong,
  Retry,
  Undo,
  Clear,
  Save,
  Replace,
  Load,
  Quit,
};

struct ChatCommand {
  ChatVerb verb = ChatVerb::Help;
  std::string argument;  ///< empty: none was given
};

/// Returns whether an input is a command instead of a question: it begins with a slash.
[[nodiscard]] inline bool is_chat_command(std::string_view input) { return input.starts_with('/'); }

/// Parses an input such as "/plan moa". The error names the closest command, or the correct usage.
[[nodiscard]] Result<ChatCommand> parse_chat_command(std::string_view input);

/// Returns all commands, one per line, and the rules for other input.
[[nodiscard]] std::string chat_help();

}  // namespace murmur::cli
