#pragma once

#include <functional>

#include "base/result.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_address.h"
#include "cli/chat/chat_command.h"

namespace murmur::cli {

/// Returns the node to ask. Called before each question, so that it may start one.
using FindNode = std::function<Result<NodeAddress>(AskPlace place)>;

/// Asks one question like `murmur ask`. Returns the exit code.
[[nodiscard]] int ask_once(AskOptions options, const FindNode& find_node);
/// Runs a chat like `murmur chat` until the user leaves. Returns the exit code.
[[nodiscard]] int chat(ChatOptions options, const FindNode& find_node);

}  // namespace murmur::cli
