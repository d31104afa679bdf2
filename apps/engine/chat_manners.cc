#include "chat_manners.h"

#include <chat-auto-parser-helpers.h>
#include <chat-auto-parser.h>
#include <chat.h>
#include <llama-cpp.h>
#include <murmur_hooks.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <iterator>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>

#include "call_grammar.h"
#include "hooks.h"

namespace murmur {
namespace {

using ChatInputs = common_chat_templates_inputs;

// Texts that no template has, to be found again in a prompt.
constexpr const char* kSystemProbe = "Xsystemx";
constexpr const char* kUserProbe = "Yquestiony";
constexpr const char* kAnswerProbe = "Zanswerz";
constexpr const char* kFollowUpProbe = "Wfollowupw";
constexpr const char* kToolProbe = "vtoolv";

/// llama.cpp sets this variable for every template.
constexpr const char* kUsualSwitch = "enable_thinking";

bool has_text(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// Returns an empty text if one of the two is missing.
std::string text_between(const std::string& text, std::string_view before, std::string_view after) {
  const std::size_t start = text.find(before);
  const std::size_t end = text.find(after, start);
  if (end == std::string::npos) { return {}; }
  return text.substr(start + before.size(), end - start - before.size());
}

/// Returns the parts that look like "<|user|>" or "[INST]".
std::vector<std::string> tags_in(const std::string& text) {
  std::vector<std::string> tags;
  for (std::size_t at = 0; (at = text.find_first_of("<[", at)) != std::string::npos; ++at) {
    const std::size_t end = text.find_first_of("<>[] \n\"", at + 1);
    if (end != std::string::npos && end > at + 1 && text[end] == (text[at] == '<' ? '>' : ']')) {
      tags.push_back(text.substr(at, end + 1 - at));
    }
  }
  return tags;
}

common_chat_msg chat_message(const char* role, std::string content) {
  common_chat_msg message;
  message.role = role;
  message.content = std::move(content);
  return message;
}

ChatInputs probe_question() {
  ChatInputs inputs;
  inputs.messages = {chat_message("user", kUserProbe)};
  inputs.reasoning_format = COMMON_REASONING_FORMAT_DEEPSEEK;
  return inputs;
}

ChatInputs with_system_probe(ChatInputs inputs) {
  inputs.messages.insert(inputs.messages.begin(), chat_message("system", kSystemProbe));
  return inputs;
}

ChatInputs probe_with(const std::string& variable, const std::string& json) {
  ChatInputs inputs = probe_question();
  inputs.chat_template_kwargs[variable] = json;
  if (variable == kUsualSwitch) { inputs.enable_thinking = json == "true"; }
  return inputs;
}

/// Renders small conversations, and compares the prompts.
class TemplateStudy {
 public:
  TemplateStudy(const llama_model* model, const common_chat_templates* templates)
      : vocab_(model == nullptr ? nullptr : llama_model_get_vocab(model)),
        templates_(templates) {}

  ChatManners run(common_chat_template& usual, common_chat_template& for_tools) {
    learn_tools(for_tools);
    learn_thinking(usual);
    if (usual.caps.supports_reasoning_effort) { learn_efforts(usual.source()); }
    learn_turns(usual, for_tools);
    manners_.fills_gaps =
        vocab_ != nullptr && std::min({llama_vocab_fim_pre(vocab_), llama_vocab_fim_suf(vocab_),
                                       llama_vocab_fim_mid(vocab_)}) != LLAMA_TOKEN_NULL;
    return manners_;
  }

 private:
  /// Returns an empty prompt if the template refuses the conversation.
  [[nodiscard]] common_chat_params applied(const ChatInputs& inputs) const {
    try {
      return common_chat_templates_apply(templates_, inputs);
    } catch (const std::exception&) { return {}; }
  }
  [[nodiscard]] std::string prompt(const ChatInputs& inputs) const {
    return applied(inputs).prompt.str();
  }

  /// Returns the text that the template writes in the place of a missing system text.
  [[nodiscard]] std::string own_system_text(const ChatInputs& inputs) const {
    const std::string framed = prompt(with_system_probe(inputs));
    const std::size_t at = framed.find(kSystemProbe);
    if (at == std::string::npos) { return {}; }
    const std::string before = framed.substr(0, at);
    const std::string after = framed.substr(at + std::string_view(kSystemProbe).size());
    const std::string own = prompt(inputs);
    const std::size_t frame = before.size() + after.size();
    const bool fits = own.size() > frame && own.starts_with(before) && own.ends_with(after);
    return fits ? own.substr(at, own.size() - frame) : "";
  }

  /// Returns the sentences that this text has beyond those for a plain question.
  [[nodiscard]] std::string instruction_for(const ChatInputs& inputs) const {
    const std::string plain = own_system_text(probe_question());
    const std::string own = own_system_text(inputs);
    const std::string same(own.begin(), std::ranges::mismatch(own, plain).in1);
    return trim_whitespace(own.substr(same.find_last_of(".\n") + 1));
  }

  void learn_tools(common_chat_template& for_tools) {
    ChatInputs inputs = probe_question();
    inputs.tools = {
        {kToolProbe, "Probes.", R"({"type":"object","properties":{"a":{"type":"string"}}})"}};
    const std::string offered = prompt(inputs);
    if (!has_text(offered, kToolProbe)) { return; }
    autoparser::autoparser* const analysis = for_tools.analysis.get();
    if (analysis != nullptr && analysis->tools.format.mode == autoparser::tool_format::NONE) {
      // llama.cpp learns the form of a call only from a template that writes one.
      const std::vector<std::string> tags = tags_in(offered);
      const auto start =
          std::ranges::find_if(tags, [](const auto& tag) { return has_text(tag, "call"); });
      if (start == tags.end()) { return; }
      manners_.call_start = *start;
      const std::string end = std::string(*start).insert(1, "/");
      manners_.call_end = has_text(offered, end) ? end : "";
      teach_calls(*analysis);
      if (!has_text(prompt(with_system_probe(inputs)), *start)) {
        manners_.tool_instruction = instruction_for(inputs);
      }
    }
    // llama.cpp would expect the tag after a call's id twice.
    if (analysis != nullptr &&
        analysis->tools.function.name_suffix == analysis->tools.call_id.suffix) {
      analysis->tools.function.name_suffix.clear();
    }
    manners_.takes_tools = true;
    learn_call_forms(applied(inputs), vocab_, manners_);
  }

  void teach_calls(autoparser::autoparser& analysis) const {
    autoparser::tool_format_analysis& format = analysis.tools.format;
    format.mode = autoparser::tool_format::JSON_NATIVE;
    format.tools_array_wrapped = manners_.call_end.empty();
    (format.tools_array_wrapped ? format.section_start : format.per_call_start) =
        manners_.call_start;
    format.per_call_end = manners_.call_end;
    analysis.jinja_caps.supports_tool_calls = true;
    analysis.preserved_tokens.push_back(manners_.call_start);
    if (!manners_.call_end.empty()) { analysis.preserved_tokens.push_back(manners_.call_end); }
  }

  /// Looks at an answer with thoughts, in each of the forms in which templates take them.
  void learn_thought_tags(common_chat_template& usual, const std::string& generation_prompt) {
    const std::string thoughts = kFollowUpProbe;
    const common_json blocks = common_json::array({{{"type", "thoughts"}, {"text", thoughts}},
                                                   {{"type", "response"}, {"text", kAnswerProbe}}});
    for (const common_json& content :
         {common_json(kAnswerProbe), common_json{{"blocks", blocks}}}) {
      template_params chat;
      chat.messages = common_json::array({{{"role", "user"}, {"content", kUserProbe}},
                                          {{"role", "assistant"},
                                           {"content", content},
                                           {"reasoning_content", thoughts},
                                           {"reasoning", thoughts}}});
      const std::string turns = autoparser::apply_template(usual, chat);
      const std::string start = text_between(turns, generation_prompt, thoughts);
      const std::string end = text_between(turns, thoughts, kAnswerProbe);
      if (generation_prompt.empty() || tags_in(start).empty() || tags_in(end).empty()) { continue; }
      manners_.thinks = true;
      manners_.thoughts_start = start;
      manners_.thoughts_end = tags_in(end).front();
      if (autoparser::autoparser* const analysis = usual.analysis.get()) {
        const std::string& answer_start = analysis->content.start;
        analysis->reasoning.mode = autoparser::reasoning_mode::TAG_BASED;
        analysis->reasoning.start = start;
        analysis->reasoning.end = end.substr(0, end.rfind(answer_start));
        std::ranges::copy(tags_in(start + end), std::back_inserter(analysis->preserved_tokens));
      }
      return;
    }
  }

  void learn_thinking(common_chat_template& usual) {
    const common_chat_params plain = applied(probe_question());
    if (plain.thinking_end_tags.empty()) {
      learn_thought_tags(usual, plain.generation_prompt);
    } else {
      // A parser for a whole family knows tags that some of its models never write.
      const std::vector<std::string> tags = tags_in(plain.thinking_start_tag);
      manners_.thinks = usual.analysis || tags.empty() || has_text(usual.source(), tags.front());
    }
    using Switch = ChatManners::Switch;
    for (const Switch& it : {Switch{kUsualSwitch}, Switch{"thinking"},
                             Switch{"thinking_mode", R"("enabled")", R"("disabled")"}}) {
      const ChatInputs on = probe_with(it.variable, it.on);
      const ChatInputs off = probe_with(it.variable, it.off);
      if (prompt(on) == prompt(off)) { continue; }
      manners_.thinks = true;
      manners_.thinking_switch = it;
      manners_.thinks_unasked = prompt(off) != plain.prompt.str();
      if (prompt(with_system_probe(on)) == prompt(with_system_probe(off))) {
        manners_.thinking_instruction = instruction_for(on);
      }
      return;
    }
    const std::vector<std::string>& levels = usual.caps.reasoning_effort_levels;
    if (manners_.thinks && !levels.empty()) {
      // Some templates print any word, but their models know none below "low".
      const bool is_unknown = levels.size() > 1 && !has_text(usual.source(), levels.front());
      manners_.least_effort = is_unknown ? "low" : levels.front();
    }
  }

  /// A template that takes any word knows the three usual levels, and others only if it names them.
  void learn_efforts(const std::string& source) {
    const std::array<std::string, 6> levels{"minimal", "low", "medium", "high", "xhigh", "max"};
    const auto json = [&](int at) { return common_json(levels.at(at)).dump(); };
    std::vector<int> known;  // descending, so that the higher of two equally near ones wins
    for (int at = 5; at >= 0; --at) {
      const bool is_named = (at >= 1 && at <= 3) || has_text(source, json(at)) ||
                            has_text(source, "'" + levels.at(at) + "'");
      if (is_named && !prompt(probe_with("reasoning_effort", json(at))).empty()) {
        known.push_back(at);
      }
    }
    for (int at = 0; at <= 5 && !known.empty(); ++at) {
      const auto distance = [at](int other) { return std::abs(other - at); };
      manners_.nearest_effort[json(at)] = json(std::ranges::min(known, {}, distance));
    }
  }

  [[nodiscard]] llama_tokens tokens_of(const std::string& text) const {
    return vocab_ == nullptr ? llama_tokens() : common_tokenize(vocab_, text, false, true);
  }
  [[nodiscard]] bool has_control_token(const std::string& text) const {
    return std::ranges::any_of(tokens_of(text), [this](llama_token token) {
      return llama_vocab_is_control(vocab_, token);
    });
  }

  /// Returns the tag in front of a tool's result, unless results stand in a turn of the user:
  /// clients that run their own tools write those themselves.
  [[nodiscard]] std::string mark_of_results(const std::string& before_user) const {
    ChatInputs inputs = probe_question();
    inputs.messages.push_back(chat_message("assistant", ""));
    inputs.messages.back().tool_calls = {{kToolProbe, "{}", "call10000"}};
    inputs.messages.push_back(chat_message("tool", kFollowUpProbe));
    inputs.messages.back().tool_call_id = "call10000";
    const std::string turns = text_between(prompt(inputs), kUserProbe, kFollowUpProbe);
    const std::vector<std::string> tags = tags_in(turns);
    return tags.empty() || has_text(turns, before_user) ? "" : tags.back();
  }

  void learn_marks(const std::string& gap) {
    // Templates look for the tags of thoughts in earlier answers.
    const auto frames_thoughts = [](const std::string& it) {
      return has_text(it, "think") || has_text(it, "THINK");
    };
    std::vector<std::string> marks = tags_in(gap);
    if (std::ranges::all_of(marks, frames_thoughts)) { marks = string_split(gap, "\n"); }
    for (const std::string& spaced : marks) {
      std::string mark = trim_whitespace(spaced);
      if (mark.size() > 2 && !frames_thoughts(mark) && !has_control_token(mark)) {
        manners_.plain_marks.push_back(std::move(mark));
      }
    }
  }

  void learn_turns(common_chat_template& usual, common_chat_template& for_tools) {
    ChatInputs inputs = probe_question();
    inputs.messages.push_back(chat_message("assistant", kAnswerProbe));
    inputs.messages.push_back(chat_message("user", kFollowUpProbe));
    const common_chat_params chat = applied(inputs);
    const std::string turns = chat.prompt.str();
    const std::string after_answer = text_between(turns, kAnswerProbe, kFollowUpProbe);
    const std::string with_system = prompt(with_system_probe(probe_question()));
    for (const std::string& gap :
         {text_between(turns, kUserProbe, kAnswerProbe), after_answer,
          text_between(with_system, "", kSystemProbe), mark_of_results(after_answer)}) {
      learn_marks(gap);
    }
    learn_end(usual, after_answer);
    if (&for_tools != &usual) { learn_end(for_tools, after_answer); }
  }

  /// A file may not say that the token after the template's answers ends them.
  void learn_end(common_chat_template& chat, const std::string& after_answer) const {
    const llama_tokens tokens = tokens_of(trim_whitespace(after_answer));
    const auto ends = [this](llama_token token) { return llama_vocab_is_eog(vocab_, token); };
    if (!chat.analysis || tokens.empty() || std::ranges::any_of(tokens, ends) ||
        !llama_vocab_is_control(vocab_, tokens.front())) {
      return;
    }
    const std::string end = common_token_to_piece(vocab_, tokens.front(), true);
    std::vector<std::string>& within_answers = chat.analysis->preserved_tokens;
    if (std::ranges::none_of(within_answers, [&](const auto& it) { return has_text(it, end); })) {
      within_answers.push_back(end);
      chat.analysis->additional_stops.push_back(end);
    }
  }

  const llama_vocab* vocab_;
  const common_chat_templates* templates_;
  ChatManners manners_;
};

struct KnownManners {
  std::mutex mutex;
  std::map<const common_chat_templates*, std::shared_ptr<const ChatManners>> by_templates;

  void set(const common_chat_templates* templates, ChatManners manners) {
    const std::scoped_lock lock(mutex);
    by_templates[templates] = std::make_shared<const ChatManners>(std::move(manners));
  }
};

KnownManners& known_manners() {
  static KnownManners known;
  return known;
}

void study_templates(const llama_model* model, const common_chat_templates* templates,
                     common_chat_template& usual, common_chat_template* for_tools) {
  known_manners().set(templates, {});  // the study renders without any help
  known_manners().set(
      templates,
      TemplateStudy(model, templates).run(usual, for_tools != nullptr ? *for_tools : usual));
}

bool has_system_text(const ChatInputs& inputs) {
  return !inputs.messages.empty() &&
         (inputs.messages[0].role == "system" || inputs.messages[0].role == "developer");
}

void add_line(common_chat_msg& message, const std::string& line) {
  if (message.content_parts.empty()) {
    message.content += (message.content.empty() ? "" : "\n") + line;
  } else {
    message.content_parts.push_back({"text", line, ""});
  }
}

void add_to_system_text(ChatInputs& inputs, const std::string& instruction) {
  if (!instruction.empty() && has_system_text(inputs)) {
    add_line(inputs.messages[0], instruction);
  }
}

/// Says what a request wants in the template's own terms.
common_chat_params apply_templates(const common_chat_templates* templates,
                                   const ChatInputs& given) {
  const std::shared_ptr<const ChatManners> manners = manners_of(templates);
  ChatInputs inputs = given;
  std::map<std::string, std::string>& variables = inputs.chat_template_kwargs;
  const bool is_asked = variables.contains(kUsualSwitch) || variables.contains("reasoning_effort");
  bool thinks = inputs.enable_thinking && (is_asked || manners->thinks_unasked);
  if (const ChatManners::Switch& it = manners->thinking_switch; !it.variable.empty()) {
    thinks = variables.emplace(it.variable, thinks ? it.on : it.off).first->second == it.on;
  } else if (!thinks && !manners->least_effort.empty()) {
    variables.emplace("reasoning_effort", common_json(manners->least_effort).dump());
  }
  if (const auto effort = variables.find("reasoning_effort");
      effort != variables.end() && manners->nearest_effort.contains(effort->second)) {
    effort->second = manners->nearest_effort.at(effort->second);
  }
  if (!inputs.tools.empty()) {
    // The template's own system text has only one of the two instructions.
    if (thinks && !manners->thinking_instruction.empty() && !has_system_text(inputs)) {
      inputs.messages.insert(inputs.messages.begin(), chat_message("system", ""));
    }
    add_to_system_text(inputs, manners->tool_instruction);
    // A node demands a call through a schema, also from a model whose template shows no tools.
    if (!manners->takes_tools && !inputs.json_schema.empty() && !inputs.messages.empty()) {
      add_line(inputs.messages.front(),
               "Tools: " + common_chat_tools_to_json_oaicompat(inputs.tools).dump());
    }
  }
  if (thinks) { add_to_system_text(inputs, manners->thinking_instruction); }
  common_chat_params params = apply_with_calls(templates, std::move(inputs), *manners);
  if (params.thinking_end_tags.empty() && !manners->thoughts_end.empty()) {  // for the budget
    params.thinking_start_tag = manners->thoughts_start;
    params.thinking_end_tags = {manners->thoughts_end};
  }
  return params;
}

void list_abilities(const common_chat_templates* templates, common_json& abilities) {
  const std::shared_ptr<const ChatManners> manners = manners_of(templates);
  abilities["takes_tools"] = manners->takes_tools;
  abilities["fills_gaps"] = manners->fills_gaps;
  abilities["thinks"] = manners->thinks;
  abilities["thinks_unasked"] = manners->thinks_unasked;
  abilities["switches_thinking"] = !manners->thinking_switch.variable.empty();
}

}  // namespace

std::shared_ptr<const ChatManners> manners_of(const common_chat_templates* templates) {
  const std::scoped_lock lock(known_manners().mutex);
  return known_manners().by_templates.at(templates);
}

void install_template_hooks() {
  hooks::study_templates.set(study_templates);
  hooks::apply_templates.set(apply_templates);
  hooks::list_abilities.set(list_abilities);
}

int print_abilities(const char* path, bool checks_tensors) {
  llama_model_params params = llama_model_default_params();
  params.vocab_only = !checks_tensors;
  params.no_alloc = checks_tensors;
  params.load_mode = LLAMA_LOAD_MODE_NONE;
  std::array<ggml_backend_dev_t, 1> no_gpu{};
  params.devices = no_gpu.data();
  const llama_model_ptr model(llama_model_load_from_file(path, params));
  if (!model) { return 1; }
  try {
    const auto templates = common_chat_templates_init(model.get(), "");
    const auto manners = manners_of(templates.get());
    if (manners->takes_tools) { std::puts("tools"); }
    if (manners->thinks) { std::puts("thinking"); }
    if (manners->fills_gaps) { std::puts("insert"); }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return 1;
  }
  return 0;
}

}  // namespace murmur
