#pragma once

#include <string>
#include <string_view>

#include "answers/trace/trace.h"
#include "base/failure.h"
#include "base/time.h"

// The lines of a scene: who does what to which object, in columns.
namespace murmur::transcripts {

/// Returns "a -> b  asks      r1/1/b    within 60s".
[[nodiscard]] std::string line(std::string_view actor, std::string_view verb, std::string_view what,
                               std::string_view rest = {});
/// Returns a line that continues the previous one.
[[nodiscard]] std::string more(std::string_view rest);
/// Returns the text in quotes on one line; for a long one only the beginning and the length.
[[nodiscard]] std::string quoted(std::string_view text);
/// Returns "2s" or "1500ms"; drops fractions of a millisecond.
[[nodiscard]] std::string in_words(Duration duration);
[[nodiscard]] std::string in_words(const Failure& failure);
/// Returns "a done, b refused (queue_full: no)".
[[nodiscard]] std::string in_words(const moa::LayerTrace& layer);

}  // namespace murmur::transcripts
