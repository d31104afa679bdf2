#pragma once

#include <cstdint>
#include <string>

namespace murmur {

/// Takes the thoughts out of a text that begins with <think>, as some servers send it.
class ThoughtTags {
 public:
  /// Moves thoughts from a piece of the text to the end of `thoughts`. It holds back what may begin
  /// a tag.
  void apply(std::string& text, std::string& thoughts);
  /// Returns the text that it still holds, after the last piece.
  [[nodiscard]] std::string rest() const { return place_ == Place::Start ? held_ : ""; }

 private:
  enum class Place : std::uint8_t { Start, Thoughts, Gap, Text };

  Place place_ = Place::Start;
  std::string held_;
};

}  // namespace murmur
