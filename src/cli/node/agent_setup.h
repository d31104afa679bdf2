#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"

// How a coding agent is made to talk to a node and to no other provider.

namespace murmur::cli {

struct AgentConnection {
  std::string url;
  std::string host;
  std::string key;      ///< a secret, so it goes into no argument
  std::string ca_path;  ///< empty: the agent's own authorities
  std::uint64_t context_tokens = 0;
};

// These set the agent's variables, and return its arguments, which include the user's `words`. The
// error names a word or a setting that would send text elsewhere and cannot be overruled.

[[nodiscard]] Result<std::vector<std::string>> prepare_codex(const AgentConnection& node,
                                                             std::vector<std::string> words);
[[nodiscard]] Result<std::vector<std::string>> prepare_claude(const AgentConnection& node,
                                                              std::vector<std::string> words);

}  // namespace murmur::cli
