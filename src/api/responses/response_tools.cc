#include "api/responses/response_tools.h"

#include <set>
#include <utility>

#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kOfferedMax = 1000;  // per list
constexpr std::string_view kNoSpace = "functions";

class ToolList {
 public:
  void add(const Field& tools) {
    for (const Field& tool : tools.items(kOfferedMax)) {
      if (tool["type"].text() != "namespace") {
        add_one(tool, "");
        continue;
      }
      const std::string_view space = tool["name"].text().value_or("");
      for (const Field& inner : tool["tools"].items(kOfferedMax)) { add_one(inner, space); }
    }
  }
  std::vector<ResponseTool> take() { return std::move(tools_); }

 private:
  void add_one(const Field& tool, std::string_view space) {
    const auto type = tool["type"].text();
    if (type != "function" && type != "custom") { return; }
    std::string function = function_of(space, tool["name"].text().value_or(""));
    if (!known_.insert(function).second) { return; }
    tools_.push_back(
        {tool, std::string(space == kNoSpace ? "" : space), std::move(function), type == "custom"});
  }

  std::vector<ResponseTool> tools_;
  std::set<std::string> known_;
};

}  // namespace

std::vector<ResponseTool> response_tools(const Field& request) {
  constexpr std::size_t kItemsMax = 10'000;
  ToolList list;
  list.add(request["tools"]);
  const Field input = request["input"];
  if (!input.is_list()) { return list.take(); }
  for (const Field& item : input.items(kItemsMax)) {
    if (item["type"].text() == "additional_tools") { list.add(item["tools"]); }
  }
  return list.take();
}

std::string function_of(std::string_view space, std::string_view name) {
  std::string function(space == kNoSpace ? "" : space);
  if (!function.empty() && !function.ends_with("__")) { function += "__"; }
  return function.append(name);
}

std::string text_as_arguments(std::string_view text) {
  JsonWriter out;
  out.begin_object().member("input", text).end_object();
  return out.take();
}

std::string arguments_as_text(const std::string& arguments) {
  JsonReader reader(arguments, {});
  const Field input = reader.root()["input"];
  return input.is_text() ? std::string(*input.text()) : arguments;
}

}  // namespace murmur::openai
