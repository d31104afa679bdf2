#pragma once

#include <server-task.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/states/catalogue.h"

namespace murmur::states {

struct State {
  server_prompt prompt;             ///< its tokens, pictures and checkpoints
  std::vector<std::uint8_t> bytes;  ///< of llama_state_seq_get_data()
};
using StatePtr = std::shared_ptr<const State>;

/// A file that AES-GCM encrypts and guards against damage. Its key depends on its name, so a name
/// is written only once. Only the release that wrote it can read it.
struct StateFile {
  std::string path;
  std::string secret;

  /// Leaves no file if it fails.
  void write(const Summary& summary, const State& state) const;
  /// These return nothing for a file that is missing or damaged.
  [[nodiscard]] std::optional<Summary> read_summary() const;
  [[nodiscard]] StatePtr read() const;
};

}  // namespace murmur::states
