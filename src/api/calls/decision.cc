#include "api/calls/decision.h"

#include <unicode/unistr.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.h"

namespace murmur::calls {
namespace {

/// A longer message is no single command, and more tools would take minutes to ask about.
constexpr std::size_t kMessageBytesMax = 500;
constexpr std::size_t kToolsMax = 64;

std::string folded(std::string_view text) {
  std::string out;
  return icu::UnicodeString::fromUTF8(text).foldCase().toUTF8String(out);
}

std::string text_in(const Field& message) {
  std::string text(message.child("content").if_text().value_or(""));
  for (const Field& it : message.child("content").entries()) {
    text += it.child("text").if_text().value_or("");
  }
  return text;
}

bool is_in(const std::string& folded_text, const Field& value) {
  return folded_text.find(folded(value.if_text().value_or(value.json()))) != std::string::npos;
}

/// Returns whether the message itself has a text that the call names, so that no other thing can
/// have taken its place.
bool quotes(const Call& call, std::string_view message) {
  JsonReader reader(call.arguments, kCallLimits);
  const std::vector<std::string_view> names = reader.root().keys();
  return !names.empty() && reader.root()[names[0]].is_text() &&
         is_in(folded(message), reader.root()[names[0]]);
}

}  // namespace

Decision::Decision(const Field& request) : tools_(allowed_tools(request)) {
  bool has_asked = false;
  for (const Field& message : request.child("messages").entries()) {
    const std::string text = text_in(message);
    conversation_ += folded(text) + '\n';
    if (message.child("role").if_text() == "user") {
      message_ = text;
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
  for (const Field& tool : tools_) {
    const std::optional<Effect> effect = questions.effect_of(tool);
    if (!effect) { return std::nullopt; }
    // With a shell at hand, any message may call for any tool.
    if (effect == Effect::Any) { return Choice(); }
    if (effect != Effect::Changes) { readers_.emplace_back(name_of(tool)); }
    if (effect != Effect::Reads) { changers_.emplace_back(name_of(tool)); }
  }
  const std::optional<Intent> intent = questions.intent_of(message_);
  if (!intent) { return std::nullopt; }
  intent_ = *intent;
  if (intent_ == Intent::Remark && follows_question_) { intent_ = Intent::Unclear; }  // "the blue"
  if (intent_ == Intent::Command && changers_.empty()) { intent_ = Intent::Question; }
  if (intent_ == Intent::Command) {
    if (std::ranges::none_of(earlier_, [this](const Call& it) { return changes(it); })) {
      return Choice{Choice::Kind::Calls, changers_};
    }
    intent_ = Intent::Unclear;
  }
  return Choice();
}

bool Decision::changes(const Call& call) const {
  return std::ranges::count(changers_, call.name) > 0;
}

/// Returns whether the model had to make up a required value, such as an id.
bool Decision::lacks_a_fact(const Call& call, const Field& tool) const {
  JsonReader arguments(call.arguments, kCallLimits);
  const Field schema = tool.child("function").child("parameters");
  return std::ranges::any_of(schema.child("required").entries(), [&](const Field& required) {
    const std::string_view name = required.if_text().value_or("");
    const Field value = arguments.root().child(name);
    return (value.is_text() || value.if_number()) && !is_in(conversation_, value) &&
           !schema.child("properties").child(name).child("enum").exists();
  });
}

std::optional<Choice> Decision::after(const Choice& tried, const std::vector<Call>& calls,
                                      Questions& questions) const {
  if (!reviews()) { return tried; }
  const bool may_look = !readers_.empty() && earlier_.empty();
  for (const Call& call : calls) {
    const auto tool = std::ranges::find(tools_, call.name, name_of);
    if (tool == tools_.end()) { continue; }
    const bool may_inform =
        intent_ == Intent::Question && std::ranges::count(readers_, call.name) > 0;
    if (changes(call) && intent_ != Intent::Command && !may_inform) {
      return intent_ == Intent::Question && may_look ? Choice{Choice::Kind::Calls, readers_}
                                                     : Choice{Choice::Kind::Words};
    }
    if (changes(call) && tried.kind == Choice::Kind::Calls && may_look &&
        lacks_a_fact(call, *tool)) {
      return Choice();
    }
    const bool is_plain = changes(call) ? quotes(call, message_) : &call != calls.data();
    if (is_plain || (!changes(call) && (intent_ == Intent::Command || !earlier_.empty()))) {
      continue;
    }
    const std::optional<bool> serves = questions.serves(message_, *tool, call);
    if (!serves) { return std::nullopt; }
    if (!*serves) { return Choice{Choice::Kind::Words}; }
  }
  return tried;
}

}  // namespace murmur::calls
