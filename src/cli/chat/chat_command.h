#pragma once

#include <string>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/ask/question.h"
#include "cli/command.h"
#include "cli/options/options.h"

namespace murmur::cli {

struct ChatOptions {
  NodeFlags node;
  Question question;  ///< for every turn, without the prompt
  bool trace = false;
  std::vector<std::string> file_paths = {};  ///< attached at the start
};

/// Parses the command line of `murmur chat`.
[[nodiscard]] Result<ChatOptions, Stop> parse_chat(const CommandLine& line);

}  // namespace murmur::cli
