#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/thought_tags.h"

namespace murmur::openai {

/// Gives the chunks of another maker's server the form that clients expect. An answer that it has
/// broken off ends with an error, and one that it has cut ends with one of OpenAI's reasons.
class ChunkMender {
 public:
  /// Also moves thoughts from an answer's text to its `reasoning_content`. If they `have_begun`,
  /// the prompt has their opening tag.
  void part_thoughts(bool have_begun);
  /// Requires the chunks in their order.
  [[nodiscard]] std::string mended(std::string_view chunk);

 private:
  std::optional<ThoughtTags> thoughts_;
};

}  // namespace murmur::openai
