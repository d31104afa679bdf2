#include "api/calls/decision.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "api/calls/wording.h"
#include "base/text.h"

namespace murmur::calls {
namespace {

/// A longer message is no single command, and more tools would take minutes to ask about.
constexpr std::size_t kMessageBytesMax = 500;
constexpr std::size_t kToolsMax = 64;
/// A question waits while the model is asked about each tool that reads.
constexpr std::size_t kReadersMax = 8;

std::string text_in(const Field& message) {
  std::string text(message.child("content").if_text().value_or(""));
  for (const Field& it : message.child("content").entries()) {
    text += it.child("text").if_text().value_or("");
  }
  return text;
}

/// Holds what a call says about the thing on which it acts.
struct Target {
  Target(const Call& call, const Field& tool) {
    JsonReader arguments(call.arguments, kCallLimits);
    const Field properties = parameters_of(tool).child("properties");
    for (const std::string_view name : properties.keys()) {
      const Field property = properties.child(name);
      const std::string_view text = arguments.root().child(name).if_text().value_or("");
      if (!text.empty()) {
        all.append(texts.empty() ? "" : ", ").append(text);
        texts.emplace_back(text);
        keys.emplace_back(name);
      }
      if (naming_key.empty() && property.child("type").if_text() == "string" &&
          !property.child("enum").exists()) {
        naming_key = name;
      }
    }
    const std::size_t required = parameters_of(tool).child("required").size();
    is_bare = !naming_key.empty() && arguments.root().keys().size() <= required;
  }

  std::vector<std::string> texts;  ///< in the schema's order, which begins with what matters most
  std::vector<std::string> keys;   ///< of these texts
  std::string all;
  std::string naming_key;  ///< the first argument that takes any text
  bool is_bare = false;    ///< it could have a name, but has no optional argument at all
};

}  // namespace

Decision::Decision(const Field& request) : tools_(allowed_tools(request)) {
  bool has_asked = false;
  for (const Field& message : request.child("messages").entries()) {
    const std::string text = text_in(message);
    const auto role = message.child("role").if_text();
    conversation_ += folded(text) + '\n';
    if (role != "user" && role != "assistant") { programs_texts_ += folded(text) + '\n'; }
    if (role == "user" || role == "tool") { given_ += folded(text) + '\n'; }
    if (role == "user") {
      previous_ = std::exchange(message_, text);
      follows_question_ = has_asked;
      earlier_.clear();
    }
    has_asked = trimmed(text).ends_with('?') || trimmed(text).ends_with("？");
    for (const Field& it : message.child("tool_calls").entries()) {
      earlier_.push_back({.name = std::string(name_of(it))});
    }
  }
}

std::optional<Choice> Decision::first_choice(Questions& questions) {
  if (message_.empty() || message_.size() > kMessageBytesMax || tools_.size() > kToolsMax) {
    return Choice();
  }
  readers_.clear();
  changers_.clear();
  harmless_.clear();
  bool has_shell = false;
  for (const Field& tool : tools_) {
    const std::optional<Effect> effect = questions.effect_of(tool);
    if (!effect) { return std::nullopt; }
    has_shell = effect == Effect::Any;
    if (has_shell) { break; }
    if (effect != Effect::Changes) { readers_.emplace_back(name_of(tool)); }
    (effect == Effect::Reads ? harmless_ : changers_).emplace_back(name_of(tool));
  }
  if (has_shell && !earlier_.empty()) { return Choice(); }
  std::optional<Intent> intent = questions.intent_of(message_);
  // A model obeys a quoted command, even one that it is asked to translate.
  if (intent == Intent::Command || intent == Intent::Unclear) {
    intent = questions.intent_of(without_quotations(message_));
  }
  // A task for an agent tells of a fault first, and asks for the cure last.
  if (has_shell && intent && intent != Intent::Command) {
    intent = questions.intent_of(last_sentence_of(without_quotations(message_)));
  }
  if (!intent) { return std::nullopt; }
  // With a shell at hand, any message may call for any tool, so no call is taken back. But a small
  // model would only describe the calls that a command needs.
  if (has_shell) { return intent == Intent::Command ? Choice{Choice::Kind::Calls} : Choice(); }
  intent_ = *intent;
  const bool wants_a_call = intent_ == Intent::Command || intent_ == Intent::Unclear;
  if (wants_a_call && changers_.empty()) { intent_ = Intent::Question; }
  if (intent_ == Intent::Remark && follows_question_) { intent_ = Intent::Unclear; }  // "the blue"
  if (intent_ == Intent::Command) {
    if (std::ranges::none_of(earlier_, [this](const Call& it) { return changes(it); })) {
      return acting();
    }
    intent_ = Intent::Unclear;
  }
  if (intent_ != Intent::Question || !may_look()) { return Choice(); }
  // Left alone, a small model often makes up what a tool would tell it, or asks the wrong tool.
  const std::optional<Names> sources = fitting(harmless_, Fit::Likely, questions);
  if (!sources) { return std::nullopt; }
  if (sources->empty()) { return Choice(); }
  return fitting(readers_, Fit::Possible, questions).transform([this](const Names& tools) {
    const bool is_safe = std::ranges::find_first_of(tools, changers_) == tools.end();
    return is_safe ? Choice{.kind = Choice::Kind::Calls, .tools = tools, .is_look = true}
                   : Choice();
  });
}

std::optional<Decision::Names> Decision::fitting(const Names& tools, Fit least,
                                                 Questions& questions) const {
  Names names;
  for (const std::string& name : readers_.size() <= kReadersMax ? tools : Names()) {
    const Field tool = *std::ranges::find(tools_, name, name_of);
    const std::optional<bool> fits = questions.fits(tool, message_, least);
    if (!fits) { return std::nullopt; }
    if (*fits) { names.push_back(name); }
  }
  return names;
}

bool Decision::changes(const Call& call) const {
  return std::ranges::count(changers_, call.name) > 0;
}

/// Returns whether the model had to make up a required value. A command's must stand in the chat,
/// as an id does. A question's need only be like something there.
bool Decision::lacks_a_fact(const Call& call, const Field& tool) const {
  JsonReader arguments(call.arguments, kCallLimits);
  const Field schema = parameters_of(tool);
  return std::ranges::any_of(schema.child("required").entries(), [&](const Field& required) {
    const std::string_view name = required.if_text().value_or("");
    const Field value = arguments.root().child(name);
    const std::string text(value.if_text().value_or(value.json()));
    return (value.is_text() || value.if_number()) && !is_in(conversation_, text) &&
           (intent_ != Intent::Question ||
            !may_come_from(value.is_text() ? conversation_ : given_, text, !value.is_text())) &&
           !schema.child("properties").child(name).child("enum").exists();
  });
}

/// Returns the optional texts for which the conversation has no source, or that repeat an earlier
/// one. The call must name a thing of the program's without them.
std::vector<std::string> Decision::guesses_in(const Call& call) const {
  const auto tool = std::ranges::find(tools_, call.name, name_of);
  if (tool == tools_.end() || !changes(call)) { return {}; }
  const Target target(call, *tool);
  if (target.texts.empty() || !is_in(programs_texts_, target.texts.front())) { return {}; }
  const Field schema = parameters_of(*tool);
  const auto required = schema.child("required").entries();
  std::vector<std::string> guesses;
  for (std::size_t i = 1; i < target.texts.size(); ++i) {
    const std::string& key = target.keys[i];
    const std::string& text = target.texts[i];
    const bool has_source =
        is_in(folded(message_), text) && &*std::ranges::find(target.texts, text) == &text;
    if (!is_in(conversation_, key) && !has_source &&
        !schema.child("properties").child(key).child("enum").exists() &&
        std::ranges::none_of(required, [&](const Field& it) { return it.if_text() == key; })) {
      guesses.push_back(key);
    }
  }
  return guesses;
}

/// It has no note, so that a model that would call by itself makes its own call.
Choice Decision::acting() const {
  return {.kind = Choice::Kind::Calls, .tools = changers_, .may_guess = true};
}

/// Only the model can tell a made-up value from one that the user has given in other words.
Choice Decision::without_guesses(const Choice& tried, const std::vector<Call>& calls) const {
  if (!tried.may_guess) { return tried; }
  std::set<std::string> tools;
  std::set<std::string> guesses;
  for (const Call& call : calls) {
    tools.insert(call.name);
    for (std::string& it : guesses_in(call)) { guesses.insert(std::move(it)); }
  }
  std::string list;
  for (const std::string& it : guesses) { list.append(list.empty() ? "" : ", ").append(it); }
  if (list.empty()) { return tried; }
  return {Choice::Kind::Calls,
          {tools.begin(), tools.end()},
          "(Leave out these arguments, unless I have asked for them: " + list + ".)",
          tried.doubted};
}

/// Without its note, a small model says that it has done what it was asked to, or makes up a state.
Choice Decision::only_words() const {
  if (intent_ != Intent::Command && intent_ != Intent::Prohibition) {
    return {.kind = Choice::Kind::Words, .note = "(Answer in words, without a tool.)"};
  }
  const std::string sentence = one_sentence_like(message_) + ", without a tool";
  return {.kind = Choice::Kind::Words,
          .note = intent_ == Intent::Command
                      ? "(You found nothing with which to do this. Tell me so in " + sentence + ".)"
                      : "(Tell me in " + sentence + ", that you leave everything as it is.)",
          .is_prose = true};
}

/// Returns to the tool that was doubted, once, or else to words.
Choice Decision::giving_up(const Choice& tried) const {
  if (tried.doubted.empty() || std::ranges::count(tried.tools, tried.doubted) > 0) {
    return only_words();
  }
  Choice again = tried;
  again.tools = {tried.doubted};
  return again;
}

Choice Decision::after_refusal(const Choice& tried) const {
  if (!reviews()) { return {Choice::Kind::Words}; }
  return tried == acting() && may_look() ? Choice{Choice::Kind::Calls, readers_} : giving_up(tried);
}

std::optional<bool> Decision::holds(const auto& ask) const {
  const std::optional<bool> answer = ask(message_);
  if (answer != false || previous_.empty()) { return answer; }
  return ask(std::string(utf8_prefix(previous_, kMessageBytesMax)) + " " + message_);
}

std::optional<Choice> Decision::checked(const Choice& tried, const Call& call, const Field& tool,
                                        bool has_siblings, Questions& questions) const {
  const Target target(call, tool);
  // The model doubts the right tool for a message of several parts, and one that takes no subject.
  const bool is_likely =
      !changes(call) && (has_siblings || parameters_of(tool).child("required").size() == 0);
  const bool is_listed = std::ranges::any_of(
      target.texts, [&](const std::string& it) { return is_in(programs_texts_, it); });
  const bool is_spelt_out = spells_out(message_, description_of(tool), call.arguments);
  const auto fits = holds([&](const std::string& it) {
    if (call.name == tried.doubted) { return std::optional(true); }
    if (intent_ != Intent::Command) {
      return questions.fits(tool, it, is_likely ? Fit::Conceivable : Fit::Possible);
    }
    return is_spelt_out ? std::optional(true) : questions.can_do(tool, it, is_listed);
  });
  if (!fits) { return std::nullopt; }
  if (!*fits && intent_ == Intent::Question && tried.kind == Choice::Kind::Own && may_look()) {
    std::optional<Names> others = fitting(harmless_, Fit::Conceivable, questions);
    if (!others) { return std::nullopt; }
    std::erase(*others, call.name);
    return others->empty() ? only_words() : Choice{Choice::Kind::Calls, *others};
  }
  if (!*fits && tried != acting()) { return giving_up(tried); }
  if (!*fits) {
    Choice others = acting();
    others.tools.insert(others.tools.end(), readers_.begin(), readers_.end());
    std::erase(others.tools, call.name);
    // A model also doubts a right tool, if its few words do not cover a thing of the program's.
    if (is_listed) {
      const auto may_fit = questions.fits(tool, message_, Fit::Conceivable);
      if (!may_fit) { return std::nullopt; }
      if (*may_fit) { others.doubted = call.name; }
    }
    return others.tools.empty() ? giving_up(others) : others;
  }
  if (intent_ != Intent::Command || !changes(call)) { return tried; }
  if (!target.texts.empty()) { return checked_thing(tried, call, tool, questions); }
  if (!target.is_bare || is_spelt_out || tried.may_be_bare) { return tried; }
  // A program may apply a call that names nothing to whatever it has, or to all of it.
  if (!tried.unnamed.empty()) { return only_words(); }
  return Choice{.kind = Choice::Kind::Calls,
                .tools = changers_,
                .unnamed = call.name,
                .needed = target.naming_key};
}

std::optional<Choice> Decision::checked_thing(const Choice& tried, const Call& call,
                                              const Field& tool, Questions& questions) const {
  const Target target(call, tool);
  const std::string& name = target.texts.front();
  const bool is_said = is_in(folded(message_), name);
  // The model would have named nothing. That was right, unless the user speaks of another thing.
  if (call.name == tried.unnamed && is_said != is_in(programs_texts_, name)) {
    const std::optional<bool> names_nothing =
        is_said ? questions.is_word_of(tool, name) : questions.may_be_meant(name, message_);
    if (!names_nothing) { return std::nullopt; }
    if (!*names_nothing) { return is_said ? tried : only_words(); }
    return Choice{.kind = Choice::Kind::Calls, .tools = changers_, .may_be_bare = true};
  }
  if (is_said) { return tried; }
  const auto is_meant =
      holds([&](const std::string& it) { return questions.is_meant(target.all, it); });
  if (!is_meant) { return std::nullopt; }
  return *is_meant ? tried : only_words();
}

std::optional<Choice> Decision::after(const Choice& tried, const std::vector<Call>& calls,
                                      Questions& questions) const {
  if (!reviews()) { return tried; }
  for (const Call& call : calls) {
    const auto tool = std::ranges::find(tools_, call.name, name_of);
    if (tool == tools_.end()) { continue; }
    if (tried.is_look) {
      if (lacks_a_fact(call, *tool)) { return Choice(); }  // it may rather ask the user
      continue;
    }
    const bool may_read = std::ranges::count(readers_, call.name) > 0;
    const bool acts = changes(call) && (intent_ != Intent::Question || !may_read);
    if (acts && intent_ == Intent::Question && may_look()) {
      return Choice{Choice::Kind::Calls, readers_};
    }
    if (acts && intent_ != Intent::Command) { return only_words(); }
    const bool is_forced =
        tried.kind == Choice::Kind::Calls && tried.needed.empty() && !tried.may_be_bare;
    if (acts && is_forced && may_look() && lacks_a_fact(call, *tool)) { return Choice(); }
    // A call that only reads is checked if it is the first and does not prepare a command.
    const bool prepares = intent_ == Intent::Command && tried.kind == Choice::Kind::Own;
    if (!acts && (prepares || !earlier_.empty() || &call != calls.data())) { continue; }
    std::optional<Choice> next = checked(tried, call, *tool, calls.size() > 1, questions);
    if (next != tried) { return next; }
  }
  return without_guesses(tried, calls);
}

}  // namespace murmur::calls
