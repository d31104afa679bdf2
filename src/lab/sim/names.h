#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "answers/prompt/generation.h"
#include "base/numbers.h"
#include "cluster/gossip/endpoint.h"

// Names of simulated hosts. Hosts are numbered from 0, their names and nodes from 1.

namespace murmur::sim {

[[nodiscard]] inline std::string node_name(std::size_t host) {
  return "node-" + std::to_string(host + 1);
}
/// Returns the host with this name: 6 for "node-7". Requires a name of this form.
[[nodiscard]] inline std::size_t host_named(const std::string& name) {
  return std::stoul(name.substr(5)) - 1;
}
/// Returns the name of a model. Models are numbered like hosts.
[[nodiscard]] inline std::string model_name(std::size_t model) {
  return "model-" + std::to_string(model + 1);
}

/// Returns the gossip address of simulated host `index`, in 10.0.0.0/8, which is large enough.
[[nodiscard]] inline gossip::Endpoint gossip_address(std::size_t index) {
  constexpr std::uint16_t kPort = 7946;
  const std::array<char, 4> address{10, static_cast<char>(index >> 16),
                                    static_cast<char>(index >> 8), static_cast<char>(index)};
  return *gossip::Endpoint::from_bytes({address.data(), address.size()}, kPort);
}

/// Returns the host to which gossip_address() gave this address.
[[nodiscard]] inline std::size_t host_at(const gossip::Endpoint& endpoint) {
  const std::string_view bytes = endpoint.address();
  const auto byte = [bytes](std::size_t i) {
    return static_cast<std::size_t>(static_cast<unsigned char>(bytes[i]));
  };
  return byte(1) << 16 | byte(2) << 8 | byte(3);
}

// Texts in a simulation contain only their length: "183" stands for 183 tokens. So questions,
// proposals and prompts have lengths, but no long text is ever copied.

[[nodiscard]] inline std::string text_of(std::uint32_t tokens) { return std::to_string(tokens); }

/// Returns 0 for any other text.
[[nodiscard]] inline std::uint32_t tokens_of(std::string_view text) {
  return number_or<std::uint32_t>(text, 0);
}

/// Returns the length of all parts of a prompt together.
[[nodiscard]] inline std::uint32_t tokens_of(const prompt::Prompt& prompt) {
  std::uint32_t tokens = 0;
  for (const prompt::Message& message : *prompt.conversation) {
    tokens += tokens_of(message.content);
  }
  if (!prompt.proposals) { return tokens; }
  for (const std::string& proposal : *prompt.proposals) { tokens += tokens_of(proposal); }
  return tokens;
}

}  // namespace murmur::sim
