#include "cli/chat/chat_line.h"

#include <array>
#include <vector>

#include "base/trim.h"
#include "cli/ask/ask_options.h"
#include "cli/options/nearest_name.h"
#include "cli/terminal/text_width.h"

namespace murmur::cli {
namespace {

struct CommandForm {
  std::string_view name;
  ChatVerb verb;
  std::string_view argument;  // as help writes it: empty for none, in [] if it is optional
  std::string help;
};

const std::array<CommandForm, 18> kForms{{
    {"/help", ChatVerb::Help, "", "Show this list"},
    {"/trace", ChatVerb::Trace, "[on|off]",
     "Show the proposals behind the last answer; on: after each answer"},
    {"/plan", ChatVerb::Plan, "[NAME]", "How the answer is made; empty: the node's default"},
    {"/layers", ChatVerb::Layers, "[N]", "Layers of proposals; empty: the node's default"},
    {"/fan-out", ChatVerb::FanOut, "[N]",
     "Other nodes asked in each layer; empty: the node's default"},
    {"/samples", ChatVerb::Samples, "[N]",
     "Texts for self-moa and self-moa-seq; empty: the node's default"},
    {"/aggregator", ChatVerb::Aggregator, "[WHO]",
     "For moa: own or strongest; empty: the node's default"},
    {"/system", ChatVerb::System, "[TEXT]",
     "Set the system prompt; none: remove it; empty: show it"},
    {"/file", ChatVerb::File, "[PATH]", "Add a file or folder; none: remove all; empty: list them"},
    {"/right", ChatVerb::Right, "",
     "Tell the node that the last answer was right; it learns whom to ask"},
    {"/wrong", ChatVerb::Wrong, "", "Tell the node that the last answer was wrong"},
    {"/retry", ChatVerb::Retry, "", "Ask the last question again, and replace its answer"},
    {"/undo", ChatVerb::Undo, "", "Remove the last question and its answer"},
    {"/clear", ChatVerb::Clear, "", "Begin a new conversation"},
    {"/save", ChatVerb::Save, "FILE", "Write the conversation to a new file, as JSON lines"},
    {"/save!", ChatVerb::Replace, "FILE", "The same, but replace an existing file"},
    {"/load", ChatVerb::Load, "FILE",
     "Continue a conversation from a file: JSON lines, or an array"},
    {"/quit", ChatVerb::Quit, "", "Quit; also: Ctrl-D"},
}};

const char* const kOtherInput =
    "A question may have several lines: enclose it in \"\"\", or paste it. A line that ends\n"
    "with \\ continues, too. Type a space first if a question begins with /. Ctrl-C stops\n"
    "an answer, or clears the line.\n";

std::string usage_of(const CommandForm& form) {
  const std::string gap = form.argument.empty() ? "" : " ";
  return std::string(form.name).append(gap).append(form.argument);
}

/// Returns the name of a command that users of other programs know by another one.
std::string_view own_name(std::string_view name) {
  if (name == "/bye" || name == "/exit") { return "/quit"; }
  return name == "/?" ? "/help" : name;
}

Error unknown(std::string_view name) {
  if (name == "/set") {  // Ollama's
    return Error{
        "there is no /set; /system sets the system prompt, and murmur run --ctx N sets the "
        "context"};
  }
  std::vector<std::string> known;
  for (const CommandForm& form : kForms) { known.emplace_back(form.name); }
  return Error{"there is no command " + std::string(name) + did_you_mean(name, known) +
               " (see /help)"};
}

}  // namespace

Result<ChatCommand> parse_chat_command(std::string_view input) {
  const std::string_view typed = input.substr(0, input.find_first_of(" \t\r\n"));
  const std::string_view argument = trimmed(input.substr(typed.size()));
  const std::string_view name = own_name(typed);
  for (const CommandForm& form : kForms) {
    if (form.name != name) { continue; }
    const bool takes_one = !form.argument.empty();
    const bool needs_one = takes_one && !form.argument.starts_with('[');
    if (argument.empty() ? needs_one : !takes_one) { return Error{"usage: " + usage_of(form)}; }
    return ChatCommand{form.verb, std::string(argument)};
  }
  return unknown(name);
}

std::string chat_help() {
  constexpr std::size_t kUsageColumns = 19;
  constexpr std::size_t kHelpColumns = 100;
  std::string text;
  for (const CommandForm& form : kForms) {
    text.append("  ").append(pad_right(usage_of(form), kUsageColumns)).append(form.help);
    text.append("\n");
  }
  std::string plans = "Plans: " + plan_help() + ".";
  if (plans.size() > kHelpColumns) { plans[plans.rfind(' ', kHelpColumns)] = '\n'; }
  return text + plans + "\n" + kOtherInput;
}

}  // namespace murmur::cli
