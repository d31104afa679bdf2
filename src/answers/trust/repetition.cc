#include "answers/trust/repetition.h"

#include <algorithm>

#include "answers/tuning.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kLoopBytesMin = 48;
constexpr std::size_t kUnitBytesMax = 256;

bool is_word_byte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         byte >= 0x80U;
}

bool worth_saying_once(std::string_view unit) {
  const bool one_character = unit.find_first_not_of(unit[0]) == std::string_view::npos;
  return !one_character && std::any_of(unit.begin(), unit.end(), is_word_byte);
}

std::string_view without_end_space(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// Returns the length in bytes of the unit that repeats at the end of a text, or 0 if none does.
/// Requires a text without white space at its end.
std::size_t loop_unit(std::string_view text) {
  for (std::size_t unit = 2; unit <= kUnitBytesMax; ++unit) {
    // Three and a half rounds are enough: the last one rarely ends with the white space between
    // them.
    const std::size_t loop = std::max(unit * 7 / 2, kLoopBytesMin);
    if (loop > text.size()) { break; }
    const std::string_view tail = text.substr(text.size() - loop);
    // A text has period p exactly if it equals itself shifted by p.
    if (tail.substr(unit) == tail.substr(0, loop - unit) &&
        worth_saying_once(tail.substr(0, unit))) {
      return unit;
    }
  }
  return 0;
}

struct Loop {
  std::size_t begin = 0;
  std::size_t unit = 0;  // bytes of one round; 0: there is no loop
};

/// Returns the loop at the end of a text. Requires a text without white space at its end.
Loop loop_at_end(std::string_view text) {
  const std::size_t unit = loop_unit(text);
  std::size_t begin = text.size() - unit;
  while (unit > 0 && begin > 0 && text[begin - 1] == text[begin - 1 + unit]) { --begin; }
  return {begin, unit};
}

}  // namespace

std::string_view without_loop(std::string_view text) {
  const std::string_view trimmed = without_end_space(text);
  const Loop loop = loop_at_end(trimmed);
  return loop.unit == 0 ? text : utf8_prefix(text, loop.begin + loop.unit);
}

void LoopWatch::push(std::string_view piece) {
  constexpr std::size_t kTail = 4 * kUnitBytesMax;  // enough to see every loop
  tail_ += piece;
  if (tail_.size() > 2 * kTail) { tail_.erase(0, tail_.size() - kTail); }
  const std::string_view text = without_end_space(tail_);
  repeated_bytes_ = text.size() - loop_at_end(text).begin;
}

bool LoopWatch::loops() const { return repeated_bytes_ >= kTuning.texts.loop_bytes; }

bool LoopWatch::is_endless() const { return repeated_bytes_ >= kTuning.texts.endless_bytes; }

}  // namespace murmur::moa
