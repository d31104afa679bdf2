#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "answers/votes/asked.h"

namespace murmur::batch {

/// Returns an answer in a form in which answers that agree are equal: one of the `labels`, if the
/// batch has any; JSON in a normal form; or the final answer to the `question`, in any language
/// (answers/votes/final_answer.h). Returns nothing for free text, and for JSON that contains some.
///
/// `question` is the text of the last user message. For an answer with tool calls, pass a JSON
/// array of their names and arguments.
[[nodiscard]] std::optional<std::string> comparable(std::string_view question,
                                                    std::string_view answer,
                                                    std::span<const std::string> labels = {});

/// Does the same for a question that was read already.
[[nodiscard]] std::optional<std::string> comparable(const moa::Asked& asked,
                                                    std::string_view answer,
                                                    std::span<const std::string> labels = {});

struct NormalJson {
  /// Equal for values that differ only in white space, the order of members, escapes, the notation
  /// of numbers, or the case and spacing of strings that are not names.
  std::string form;
  std::size_t string_bytes_max = 0;  ///< of its longest string
};

/// Returns nothing if the text is not one JSON value, or is nested more than 32 levels deep.
[[nodiscard]] std::optional<NormalJson> normal_json(std::string_view text);

}  // namespace murmur::batch
