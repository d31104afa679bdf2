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

/// Without this, a small model fills each optional argument, with values that it makes up.
constexpr std::string_view kAboutArguments = "(Use as few arguments as possible.)";
const Choice kOnlyWords{.kind = Choice::Kind::Words,
                        .note = "(No tool is used for this, so nothing changes. Answer in words.)"};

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

/// Returns the texts among a call's arguments. Returns none if the message itself has the first, so
/// that no other thing can have taken its place.
std::string doubtful_target(const Call& call, std::string_view message) {
  JsonReader reader(call.arguments, kCallLimits);
  std::string texts;
  for (const std::string_view name : reader.root().keys()) {
    const Field value = reader.root()[name];
    if (!value.is_text()) { continue; }
    if (texts.empty() && is_in(folded(message), value)) { return ""; }
    texts.append(texts.empty() ? "" : ", ").append(value.if_text().value_or(""));
  }
  return texts;
}

}  // namespace

Decision::Decision(const Field& request) : tools_(allowed_tools(request)) {
  bool has_asked = false;
  for (const Field& message : request.child("messages").entries()) {
    const std::string text = text_in(message);
    conversation_ += folded(text) + '\n';
    if (message.child("role").if_text() == "user") {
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
      return Choice{Choice::Kind::Calls, changers_, kAboutArguments};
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

std::optional<bool> Decision::serves(const Call& call, const Field& tool,
                                     const std::string& message, Questions& questions) const {
  const std::string target =
      changes(call) && intent_ == Intent::Command ? doubtful_target(call, message_) : "";
  const std::optional<bool> fits = questions.fits(tool, message);
  return fits.value_or(false) && !target.empty() ? questions.is_meant(target, message) : fits;
}

std::optional<Choice> Decision::after(const Choice& tried, const std::vector<Call>& calls,
                                      Questions& questions) const {
  if (!reviews()) { return tried; }
  const bool may_look = !readers_.empty() && earlier_.empty();
  for (const Call& call : calls) {
    const auto tool = std::ranges::find(tools_, call.name, name_of);
    if (tool == tools_.end()) { continue; }
    const bool may_read = std::ranges::count(readers_, call.name) > 0;
    const bool acts = changes(call) && !(intent_ == Intent::Question && may_read);
    if (acts && intent_ == Intent::Question && may_look) {
      return Choice{Choice::Kind::Calls, readers_};
    }
    if (acts && intent_ != Intent::Command) { return kOnlyWords; }
    if (acts && tried.kind == Choice::Kind::Calls && may_look && lacks_a_fact(call, *tool)) {
      return Choice();
    }
    // Of the calls that only read, the first one for a question is worth a check.
    if (!acts && (intent_ == Intent::Command || !earlier_.empty() || &call != calls.data())) {
      continue;
    }
    std::optional<bool> is_right = serves(call, *tool, message_, questions);
    if (is_right == false && !previous_.empty()) {  // as in "and now off"
      const std::string both =
          std::string(utf8_prefix(previous_, kMessageBytesMax)) + " " + message_;
      is_right = serves(call, *tool, both, questions);
    }
    if (!is_right) { return std::nullopt; }
    if (!*is_right) { return kOnlyWords; }
  }
  return tried;
}

}  // namespace murmur::calls
