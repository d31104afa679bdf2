#include "base/thought_tags.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace murmur {

void ThoughtTags::apply(std::string& text, std::string& thoughts) {
  constexpr std::string_view kOpen = "<think>";
  constexpr std::string_view kClose = "</think>";
  constexpr std::size_t kBlanksMax = 16;
  held_ += std::exchange(text, {});
  if (place_ == Place::Start) {
    const std::size_t blanks = std::min({held_.find_first_not_of(" \n"), held_.size(), kBlanksMax});
    const std::string_view start = std::string_view(held_).substr(blanks, kOpen.size());
    if (start == kOpen) {
      held_.erase(0, blanks + kOpen.size());
      place_ = Place::Thoughts;
    } else if (!kOpen.starts_with(start)) {
      place_ = Place::Text;
    }
  }
  if (place_ == Place::Thoughts) {
    std::size_t end = 0;
    while (!kClose.starts_with(std::string_view(held_).substr(end, kClose.size()))) { ++end; }
    thoughts += held_.substr(0, end);
    if (held_.erase(0, end).starts_with(kClose)) {
      held_.erase(0, kClose.size());
      place_ = Place::Gap;
    }
  }
  if (place_ == Place::Gap && !held_.erase(0, held_.find_first_not_of(" \n")).empty()) {
    place_ = Place::Text;
  }
  if (place_ == Place::Text) { text = std::exchange(held_, {}); }
}

}  // namespace murmur
