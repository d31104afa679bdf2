#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "answers/votes/asked.h"

namespace murmur::moa {

/// A question whose answer the node knows.
struct ExamQuestion {
  std::string prompt;            ///< one message of the user
  std::uint32_t max_tokens = 0;  ///< enough for a model that reasons before it answers
  /// Returns whether a model's text is right. The text may be anything, and may have been cut.
  std::function<bool(std::string_view text)> is_right;
  std::string key = {};  ///< a text that is right; may be empty
};

/// Returns a topic's question with this number, from 0; nothing if it has no more. Every model gets
/// the same question for the same number, so that luck in the draw favours none.
using ExamQuestions = std::function<std::optional<ExamQuestion>(Topic topic, std::uint32_t number)>;

}  // namespace murmur::moa
