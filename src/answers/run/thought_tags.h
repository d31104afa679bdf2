#pragma once

#include <cstdint>
#include <string>

#include "answers/prompt/generation.h"

namespace murmur::moa {

/// Takes the thoughts out of a text that begins with <think>, as some servers send it.
class ThoughtTags {
 public:
  /// Moves thoughts from the piece's text to its reasoning. It holds back what may begin a tag.
  void apply(prompt::Delta& piece);
  /// Returns the text that it still holds, after the last piece.
  [[nodiscard]] std::string rest() const { return place_ == Place::Start ? held_ : ""; }

 private:
  enum class Place : std::uint8_t { Start, Thoughts, Gap, Text };

  Place place_ = Place::Start;
  std::string held_;
};

}  // namespace murmur::moa
