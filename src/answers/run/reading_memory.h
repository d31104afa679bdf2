#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"

namespace murmur::moa {

/// The passages that stood before one question of a chat (transcript.h).
struct ShownTexts {
  struct Stretch {
    std::uint64_t file = 0;   ///< a hash
    std::uint32_t first = 0;  ///< counted within the file
    std::uint32_t end = 0;
  };
  std::vector<std::vector<Stretch>> blocks = {};
  bool asks_fact = false;
};

/// All that a node keeps from one question about documents to the next. It holds no text.
class ReadingMemory {
 public:
  struct LastRead {
    NodeId node;
    std::uint64_t order = 0;  ///< greater: more recent
    ShownTexts shown = {};
  };

  /// Notes that this node has read the text with this key, and so probably has it cached.
  void read(std::uint64_t key, NodeId node, ShownTexts shown = {});
  [[nodiscard]] std::optional<LastRead> last_read(std::uint64_t key) const;

 private:
  std::map<std::uint64_t, LastRead> reads_;
  std::map<std::uint64_t, std::uint64_t> keys_;  // of reads_, by their order
  std::uint64_t count_ = 0;
};

}  // namespace murmur::moa
