#include "untagged_calls.h"

#include <chat-peg-parser.h>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace murmur {
namespace {

using Builder = common_chat_peg_builder;

/// The node kills an engine that is silent for too long, so a longer text is not held back.
constexpr std::size_t kTextBytesMax = 2'000;

/// Returns a parser for calls like {"name": "read", "arguments": {}}: one or several, also as an
/// array or in a Markdown block.
common_peg_arena build_calls_parser() {
  return build_chat_peg_parser([](Builder& p) {
    const auto name = p.literal("\"") + p.tool_name(p.string_content('"')) + "\"";
    const auto call = p.tool_open(p.literal("{"))
                      << p.json_member("name", name) << ","
                      << p.json_member("arguments", p.tool_args(p.json_object()))
                      << p.tool_close(p.literal("}"));
    const auto one = (p.literal("{") + call + "}") | call;  // some models double the braces
    const auto next = p.space() + p.optional(p.literal(",")) + p.space() + one;
    const auto calls = one + p.zero_or_more(next);
    const auto json = ("[" << calls << "]") | calls;
    const auto block = (p.literal("```json") | "```") << json << "```";
    return p.space() + (block | json) + p.space() + p.end();
  });
}

/// Returns the names of the tools that the parser of an answer knows.
std::vector<std::string> tool_names(const common_peg_arena& parser) {
  std::vector<std::string> names;
  for (std::size_t id = 0; id < parser.size(); ++id) {
    const auto* const tag = std::get_if<common_peg_tag_parser>(&parser.get(id));
    if (tag == nullptr || tag->tag != Builder::TOOL_NAME) { continue; }
    const auto* const name = std::get_if<common_peg_literal_parser>(&parser.get(tag->child));
    if (name != nullptr) { names.push_back(name->literal); }
  }
  return names;
}

/// Returns whether there are tools, and each call is of one of them.
bool are_offered(const std::vector<common_chat_tool_call>& calls,
                 const std::vector<std::string>& tools) {
  return !tools.empty() && std::all_of(calls.begin(), calls.end(), [&](const auto& call) {
    return std::find(tools.begin(), tools.end(), call.name) != tools.end();
  });
}

}  // namespace

common_chat_msg with_untagged_calls(common_chat_msg answer, bool is_partial,
                                    const common_chat_parser_params& format) {
  static const common_peg_arena parser = build_calls_parser();
  // The client already has the beginning of an answer that is continued.
  if (format.is_continuation || !answer.tool_calls.empty()) { return answer; }
  if (answer.content.size() > kTextBytesMax) { return answer; }
  common_peg_parse_context context(
      answer.content, is_partial ? COMMON_PEG_PARSE_FLAG_LENIENT : COMMON_PEG_PARSE_FLAG_NONE);
  const common_peg_parse_result parsed = parser.parse(context);
  if (parsed.fail()) { return answer; }
  common_chat_msg found;
  common_chat_peg_mapper(found).from_ast(context.ast, parsed);
  if (!are_offered(found.tool_calls, tool_names(format.parser))) { return answer; }
  answer.content.clear();
  if (!is_partial) { answer.tool_calls = std::move(found.tool_calls); }
  return answer;
}

}  // namespace murmur
