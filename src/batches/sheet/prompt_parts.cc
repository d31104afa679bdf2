#include "batches/sheet/prompt_parts.h"

namespace murmur::sheet {
namespace {

/// Returns the name if `text` begins with one in braces.
std::string_view name_in_braces(std::string_view text) {
  if (!text.starts_with('{')) { return {}; }
  const std::size_t end = text.find_first_of("{}\":\n", 1);
  if (end == std::string_view::npos || text[end] != '}' || text[1] == ' ') { return {}; }
  return text.substr(1, end - 1);
}

}  // namespace

std::vector<PromptPart> prompt_parts(std::string_view prompt) {
  std::vector<PromptPart> parts(1);
  while (!prompt.empty()) {
    const std::string_view name = name_in_braces(prompt);
    const std::string_view inner = prompt.front() == '{' ? name_in_braces(prompt.substr(1)) : "";
    if (!name.empty()) {
      parts.back().name = name;
      parts.emplace_back();
      prompt.remove_prefix(name.size() + 2);
    } else if (!inner.empty() && prompt.substr(inner.size() + 3).starts_with('}')) {
      parts.back().text += prompt.substr(1, inner.size() + 2);
      prompt.remove_prefix(inner.size() + 4);
    } else {
      parts.back().text += prompt.front();
      prompt.remove_prefix(1);
    }
  }
  return parts;
}

}  // namespace murmur::sheet
