#pragma once

#include <server-task.h>

#include <cstdint>
#include <functional>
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

/// A file that AES-GCM encrypts and guards against damage. Its key depends on its name, and it only
/// grows, so no place is written twice. Only the release that wrote it can read it.
///
/// It has a state's bytes in pieces, then a head that lists them, and last the head's place. A
/// later turn adds the pieces that are new, and another head.
struct StateFile {
  std::string path;
  std::string secret;

  /// Leaves no file if it fails, and the earlier turn if `may_add` refuses the number of bytes.
  /// Only a file that `is_new` is created, so an erased one cannot begin again under its key.
  void write(bool is_new, const Summary& summary, const State& state,
             const std::function<bool(std::uint64_t)>& may_add) const;
  /// These return nothing for a file that is missing or damaged.
  [[nodiscard]] std::optional<Summary> read_summary() const;
  [[nodiscard]] StatePtr read() const;
};

}  // namespace murmur::states
