#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace murmur::sheet {

/// A piece of a prompt, and the name in braces that follows it.
struct PromptPart {
  std::string text;
  std::string name = {};  ///< empty only in the last part
};

/// Splits a prompt at each {name}. "{{name}}" is the text "{name}". Braces around a double quote, a
/// colon or a line break, as in an example of JSON, are text, and so are those that begin with a
/// space.
[[nodiscard]] std::vector<PromptPart> prompt_parts(std::string_view prompt);

}  // namespace murmur::sheet
