#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

struct common_chat_templates;  // NOLINT(readability-identifier-naming): llama.cpp's

namespace murmur {

/// How a model converses. It is learned by rendering its own template, so it needs no list of
/// families. Nodes read the abilities in `chat_template_caps` of /props.
struct ChatManners {
  bool takes_tools = false;  ///< the model sees the tools, and its calls can be parsed
  /// The marks around a call, if the template describes calls but cannot write one. Without an end,
  /// a list of calls follows the start.
  std::string call_start;
  std::string call_end;
  std::string call_mark;  ///< begins the calls of any template; empty: they have no fixed one
  std::int32_t call_token = -1;  ///< that mark, if it is one token
  /// The token `":"`, if the template only describes a list of calls, as Granite 3's does.
  std::int32_t colon_token = -1;
  bool lists_calls = false;     ///< a list follows the mark, so an empty one is a refusal
  bool tags_arguments = false;  ///< its arguments are no JSON object

  bool thinks = false;  ///< at least if it is told to
  bool thinks_unasked = true;
  struct Switch {
    std::string variable;  ///< empty: the template has none
    std::string on = "true";
    std::string off = "false";
  } thinking_switch;
  std::string least_effort;  ///< for a template that has only levels
  /// For each of OpenAI's efforts, the nearest level that the template knows; both as JSON.
  std::map<std::string, std::string> nearest_effort;
  /// The tags around thoughts, if llama.cpp does not know them.
  std::string thoughts_start;
  std::string thoughts_end;

  /// Parts of the template's own system text, which a client's system text would remove.
  std::string tool_instruction;
  std::string thinking_instruction;

  /// The texts between turns that are no control tokens, so that any message could contain them.
  std::vector<std::string> plain_marks;

  bool fills_gaps = false;  ///< its vocabulary has the tokens that /infill needs
};

/// Requires templates that were loaded after install_hooks(). For any thread.
[[nodiscard]] std::shared_ptr<const ChatManners> manners_of(const common_chat_templates* templates);

/// Prints the lines "tools", "thinking" and "insert" if they apply to a model, whose weights it
/// does not load. Returns the exit code. With `checks_tensors`, it fails unless the whole model
/// would load. It reads no weights.
int print_abilities(const char* path, bool checks_tensors);

}  // namespace murmur
