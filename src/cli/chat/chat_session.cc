#include "cli/chat/chat_session.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "api/ollama/ollama.h"
#include "base/text.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/ask_options.h"
#include "cli/ask/node_request.h"
#include "cli/ask/reading_view.h"
#include "cli/ask/upload.h"
#include "cli/ask/views.h"
#include "cli/chat/conversation.h"
#include "cli/options/options.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"
#include "platform/file.h"
#include "platform/terminal.h"

namespace murmur::cli {
namespace {

struct CommandForm {
  std::string_view name;
  ChatVerb verb;
  std::string_view argument;  // as help writes it: empty for none, in [] if it is optional
  std::string help;
};

const std::array<CommandForm, 20> kForms{{
    {"/help", ChatVerb::Help, "", "Show this list"},
    {"/trace", ChatVerb::Trace, "[on|off]",
     "Show the proposals behind the last answer; on: after each answer"},
    {"/plan", ChatVerb::Plan, "[NAME]", "How the answer is made; empty: the node's default"},
    {"/model", ChatVerb::Model, "[NAME]", "Let a model of any device answer; empty: list them"},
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
    {"/settle", ChatVerb::Settle, "", "Do that with the plan best, if two devices disagree"},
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

namespace {

const char* const kTheNodes = "the node's default";

}  // namespace

ChatSession::ChatSession(AskPlace place, ChatScreen screen, FindNode find_node, ChatOptions options)
    : place_(place),
      screen_(screen),
      find_node_(std::move(find_node)),
      settings_(std::move(options.question)),
      traces_(options.trace),
      conversation_(std::move(settings_.system), {}) {}

bool ChatSession::take(const std::string& input) {
  if (trimmed(input).empty()) { return true; }
  if (!is_chat_command(input)) {
    ask(input);
    return true;
  }
  const Result<ChatCommand> command = parse_chat_command(input);
  if (!command) {
    fail(command.error().message);
    return true;
  }
  if (command->verb == ChatVerb::Quit) { return false; }
  run(*command);
  return true;
}

void ChatSession::run(const ChatCommand& command) {
  const std::string& argument = command.argument;
  switch (command.verb) {
    case ChatVerb::Help: screen_.notes.write(chat_help()); break;
    case ChatVerb::Trace: trace(argument); break;
    case ChatVerb::Plan: choose_plan(argument); break;
    case ChatVerb::Model: choose_model(argument); break;
    case ChatVerb::Layers:
      set_number("layers", settings_.layers, layers_into(settings_), argument);
      break;
    case ChatVerb::FanOut:
      set_number("fan-out", settings_.fan_out, fan_out_into(settings_), argument);
      break;
    case ChatVerb::Samples:
      set_number("samples", settings_.samples, samples_into(settings_), argument);
      break;
    case ChatVerb::Aggregator:
      set_word("aggregator", settings_.aggregator, aggregator_into(settings_), argument);
      break;
    case ChatVerb::System: set_system(argument); break;
    case ChatVerb::File: change_files(argument); break;
    case ChatVerb::Right: judge(true); break;
    case ChatVerb::Wrong: judge(false); break;
    case ChatVerb::Retry: retry(); break;
    case ChatVerb::Settle: settle(); break;
    case ChatVerb::Undo: undo(); break;
    case ChatVerb::Clear: clear(); break;
    case ChatVerb::Save: save(argument, false); break;
    case ChatVerb::Replace: save(argument, true); break;
    case ChatVerb::Load: load(argument); break;
    case ChatVerb::Quit: break;  // handled by take()
  }
}

// --- Asking ------------------------------------------------------------------------------------

void ChatSession::ask(const std::string& question) {
  if (const Result<void> good = check_prompt(question); !good) {
    fail(good.error().message);
    return;
  }
  conversation_.ask(question);
  ask_open_question();
}

Question ChatSession::question_after(std::vector<Turn> turns) const {
  Question question = settings_;
  question.system = conversation_.system();
  question.before = newest_turns(std::move(turns));
  question.prompt = conversation_.open_question().value_or("");
  question.files = conversation_.files();
  // The trace may be requested later; the local model alone has no run to report.
  if (question.plan != "local" || !question.model.empty() || shows_reading(question)) {
    question.trace = screen_.is_live ? Question::Trace::Stream : Question::Trace::Final;
  }
  return question;
}

Result<Answer, AskFailure> ChatSession::ask_watched(const Result<NodeAddress>& node,
                                                    Question& question) const {
  if (!node) { return AskFailure{node.error().message}; }
  Output errors(platform::kErrors);
  const auto ask_in = [&](AnswerView& inner) {
    ReadingView view(inner, errors, !question.files.empty());
    return ask_with_files(place_, *node, question, view, screen_.notes);
  };
  if (!screen_.is_live) {
    PlainView view(screen_.answers, 0, 0);
    return ask_in(view);
  }
  LiveView view(screen_.answers, 0, 0);
  const auto hidden = platform::hide_typing();  // typed text would disturb the live display
  return ask_in(view);
}

void ChatSession::ask_open_question() {
  reading_ahead_.reset();
  const Result<NodeAddress> node = find_node_(place_);
  if (node && screen_.is_live) { screen_.notes.rename_devices(names_for_people(place_, *node)); }
  Question question = question_after(conversation_.before_question());
  Result<Answer, AskFailure> answer = ask_watched(node, question);
  conversation_.set_files(question.files);  // with their ids
  if (place_.output.closed()) { return; }
  if (place_.interrupt.raised()) {
    if (!screen_.is_live) { return; }  // this failure ends the chat
    note(
        "stopped: this question and its unfinished answer are not part of the conversation; "
        "/retry asks again");
    return;
  }
  if (!answer) {
    (void)report("chat", answer.error());
    has_failed_ = true;
    return;
  }
  if (answer->text.empty()) {
    fail(why_empty(*answer));
    return;
  }
  if (answer->reading && question.sources_apart) { show_reading(answer->reading->report); }
  note_unread(*answer, conversation_.before_question().size() - question.before.size());
  if (const std::string line = vote_line(*answer); !line.empty()) { note(line); }
  note_remarks(*node, *answer);
  if (is_cut_off(*answer, settings_)) { note(std::string(kCutOff)); }
  if (answer->finish_reason == "length" && settings_.max_tokens) { note("cut at the token limit"); }
  conversation_.answer(answer->text);
  last_answer_ = std::move(*answer);
  if (traces_) { show_trace(); }
}

/// Says which turns the model has not read, whenever that changes.
void ChatSession::note_unread(const Answer& answer, std::size_t turns_not_sent) {
  const std::size_t turns = turns_not_sent + ((answer.messages_not_read + 1) / 2);
  if (std::exchange(turns_not_read_, turns) == turns || turns == 0) { return; }
  note("the model's context is full, so it has not read the oldest " +
       (turns == 1 ? "turn" : counted(turns, "turn")) +
       "; a node with a larger --ctx remembers more");
}

/// Says the remarks on an answer; one on the cluster only when it is new.
void ChatSession::note_remarks(const NodeAddress& node, const Answer& answer) {
  std::vector<Sentence> remarks = remarks_on(answer);
  if (screen_.is_live && is_shut_out(place_, node, answer)) { remarks.emplace_back(kShutOut); }
  for (const Sentence& remark : remarks) {
    const bool is_known = is_about_cluster(remark) && std::ranges::count(remarks_, remark) > 0;
    if (!is_known) { note(one_line(remark)); }
    constexpr SentenceCode<2> kDispute = "second_result_differs";
    if (remark.coded() != nullptr && remark.coded()->wording == kDispute.wording) {
      note("/settle lets the devices vote on it");
    }
  }
  remarks_ = std::move(remarks);
}

void ChatSession::retry() {
  if (!conversation_.ask_again()) {
    fail("there is no question yet");
    return;
  }
  note(one_line("asked again: " + *conversation_.open_question()));
  ask_open_question();
}

void ChatSession::settle() {
  if (!settings_.model.empty()) { return fail("one model answers here; choose a /plan first"); }
  const Question before = settings_;
  settings_.plan = "best";
  while (const std::optional<UnusedFlag> unused = unused_flag(settings_)) {
    unused->unset(settings_);
  }
  before.plan == "local" ? fail("this chat stays on this device; change its /plan first") : retry();
  settings_ = before;
}

// --- Settings ----------------------------------------------------------------------------------

bool ChatSession::change(const std::string& name, const FlagValue& value,
                         const std::string& argument) {
  const Result<void> changed = value.set(argument);
  if (!changed) { fail("/" + name + " " + changed.error().message + ", not \"" + argument + "\""); }
  return changed.has_value();
}

/// Refuses a value that the plan would ignore.
bool ChatSession::change_setting(const std::string& name, const FlagValue& value,
                                 const std::string& argument) {
  const Question before = settings_;
  if (!change(name, value, argument)) { return false; }
  const std::optional<UnusedFlag> unused = unused_flag(settings_);
  if (!unused || unused->name != name) { return true; }
  settings_ = before;
  fail("/" + name + " " + unused->why);
  return false;
}

/// Says what a setting is now, and unsets the others that have lost their effect by that.
void ChatSession::note_setting(const std::string& name, const std::string& value) {
  note(name + ": " + (value.empty() ? kTheNodes : value));
  while (const std::optional<UnusedFlag> unused = unused_flag(settings_)) {
    unused->unset(settings_);
    note(unused->name + ": unset, because it has no effect now");
  }
}

void ChatSession::choose_plan(const std::string& name) {
  set_word("plan", settings_.plan, plan_into(settings_), name);
  if (settings_.plan != "local" || name.ends_with("local")) { settings_.model.clear(); }
}

void ChatSession::choose_model(const std::string& name) {
  const Result<NodeAddress> node = find_node_(place_);
  if (!node) { return fail(node.error().message); }
  net::HttpClient client = client_of(place_.context, *node, {});
  const auto list = fetch_json(place_, client, with_key({.target = "/v1/models"}, *node));
  if (!list) { return fail(list.error().message); }
  openai::JsonReader reader(*list, {.values = 500'000});
  std::string names;
  for (const openai::Field& model : reader.root()["data"].items(reader.root()["data"].size())) {
    if (model["murmur"]["capabilities"].first().text() != "completion") { continue; }
    const std::string id = printable(model["id"].text().value_or(""));
    names += (names.empty() ? "" : ", ") + id;
    if (!openai::is_same_model(id, name)) { continue; }
    settings_.model = id;
    settings_.plan = "local";
    return note_setting("model", id);
  }
  name.empty() ? note("models: " + names) : fail("no device has this model; there are: " + names);
}

void ChatSession::set_word(const std::string& name, std::string& word, const FlagValue& value,
                           const std::string& argument) {
  if (argument.empty()) {
    word.clear();
  } else if (!change_setting(name, value, argument)) {
    return;
  }
  note_setting(name, word);
}

void ChatSession::set_number(const std::string& name, std::optional<std::uint32_t>& number,
                             const FlagValue& value, const std::string& argument) {
  if (argument.empty()) {
    number.reset();
  } else if (!change_setting(name, value, argument)) {
    return;
  }
  note_setting(name, number ? std::to_string(*number) : "");
}

void ChatSession::set_system(const std::string& text) {
  if (text == "none") {
    conversation_.set_system("");
  } else if (!text.empty()) {
    if (const Result<void> good = check_prompt(text); !good) {
      fail(good.error().message);
      return;
    }
    conversation_.set_system(text);
  }
  const std::string& now = conversation_.system();
  note(now.empty() ? "no system prompt" : one_line("system prompt: " + now));
}

void ChatSession::trace(const std::string& argument) {
  if (argument.empty()) {
    if (last_answer_) {
      show_trace();
    } else {
      fail("there is no answer yet");
    }
    return;
  }
  std::string choice;
  if (!change("trace", choice_into(choice, {"on", "off"}), argument)) { return; }
  traces_ = choice == "on";
  note("trace: " + choice);
}

// If the answers go into a file or a pipe, the trace must not.
void ChatSession::show_trace() {
  screen_.notes.write("\n" + trace_text(*last_answer_, screen_.notes.table_columns()));
}

// --- The conversation --------------------------------------------------------------------------

void ChatSession::undo() {
  const std::optional<Turn> last = conversation_.undo();
  if (!last) {
    fail("there is nothing to undo");
    return;
  }
  last_answer_.reset();
  note(one_line("removed: " + last->question));
}

void ChatSession::clear() {
  conversation_.clear();
  reading_ahead_.reset();
  turns_not_read_ = 0;
  last_answer_.reset();
  note("new conversation");
}

void ChatSession::save(const std::string& path, bool replaces) {
  const Result<void> saved = save_conversation(path, conversation_, replaces);
  if (!saved) {
    fail(saved.error().message);
    return;
  }
  note("saved " + counted(conversation_.turns().size(), "turn") + " in " + path);
}

void ChatSession::load(const std::string& path) {
  Result<Conversation> loaded = load_conversation(path);
  if (!loaded) {
    fail(loaded.error().message);
    return;
  }
  conversation_ = std::move(*loaded);
  reading_ahead_.reset();
  turns_not_read_ = 0;
  last_answer_.reset();
  note("loaded " + counted(conversation_.turns().size(), "turn") + " from " + path);
  check_loaded_files();
}

// --- Messages ----------------------------------------------------------------------------------

void ChatSession::note(const std::string& text) {
  screen_.notes.write("(" + without_controls(text) + ")\n");
}

void ChatSession::fail(const std::string& message) {
  (void)report("chat", message, kFailed);
  has_failed_ = true;
}

}  // namespace murmur::cli
