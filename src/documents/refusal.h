#pragma once

#include "base/result.h"
#include "base/say.h"

namespace murmur::extract {

/// The reason why a file gives no document.
struct Refusal {
  /// The cause and the cure, to follow the file's name: "is empty; ...".
  Sentence reason;
  bool is_too_large = false;
};

template <class T>
using Extracted = Result<T, Refusal>;

/// Returns the refusal of a file that exceeds a limit; `cause` is like "has too much text".
[[nodiscard]] inline Refusal too_large(const Sentence& cause) {
  return {say("file_too_large", cause), true};
}

/// Returns the refusal of a file with more than document::kTokensMax tokens.
[[nodiscard]] Refusal too_much_text();

/// Returns the refusal of a file that has the signs of a format, but breaks its rules.
[[nodiscard]] inline Refusal damaged(const Sentence& format) {
  return {say("file_damaged", format)};
}

}  // namespace murmur::extract
