#pragma once

#include <string>

#include "base/result.h"

namespace murmur::extract {

/// The reason why a file gives no document.
struct Refusal {
  /// The cause and the cure, to follow the file's name: "is empty; ...".
  std::string reason;
  bool is_too_large = false;
};

template <class T>
using Extracted = Result<T, Refusal>;

/// Returns the refusal of a file that exceeds a limit; `cause` is like "has too much text".
[[nodiscard]] inline Refusal too_large(const std::string& cause) {
  return {cause + "; split it, and give only the part that you need", true};
}

/// Returns the refusal of a file with more than document::kTokensMax tokens.
[[nodiscard]] Refusal too_much_text();

/// Returns the refusal of a file that has the signs of a format, but breaks its rules.
[[nodiscard]] inline Refusal damaged(const std::string& format) {
  return {"is a damaged or incomplete " + format + "; download, copy or export it again"};
}

}  // namespace murmur::extract
