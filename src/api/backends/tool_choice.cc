#include "api/backends/tool_choice.h"

#include <algorithm>
#include <string_view>

namespace murmur::openai {
namespace {

constexpr std::size_t kToolsMax = 1000;

bool says(const Field& field, std::string_view text) {
  return field.is_text() && field.text() == text;
}

Field name_of(const Field& tool) { return tool.child("function").child("name"); }

bool is_among(const Field& tool, const std::vector<Field>& wanted) {
  return std::any_of(wanted.begin(), wanted.end(), [&](const Field& one) {
    return name_of(one).is_text() && says(name_of(tool), *name_of(one).text());
  });
}

}  // namespace

std::vector<Field> demanded_tools(const Field& request) {
  const Field choice = request["tool_choice"];
  const Field allowed = choice.child("allowed_tools");
  const bool is_any = says(choice, "required");
  const bool is_named = name_of(choice).exists();
  if (!is_any && !is_named && !says(allowed.child("mode"), "required")) { return {}; }

  std::vector<Field> tools = request["tools"].items(kToolsMax);
  if (!is_any) {
    // A choice that names a function has the same form as an allowed tool.
    const auto wanted = is_named ? std::vector{choice} : allowed["tools"].items(kToolsMax);
    std::erase_if(tools, [&](const Field& tool) { return !is_among(tool, wanted); });
  }
  if (tools.empty()) { choice.complain("requires a call, but tools has no matching function"); }
  return tools;
}

}  // namespace murmur::openai
