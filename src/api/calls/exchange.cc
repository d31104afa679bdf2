#include "api/calls/exchange.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "api/calls/mismatch.h"
#include "base/text.h"

namespace murmur::calls {
namespace {

/// A longer call streams, as a file that an agent writes, so it cannot be taken back.
constexpr std::size_t kHeldBytesMax = 2'000;
/// The words with which a model announces a call go with that call, if it is taken back.
constexpr std::size_t kHeldWordsMax = 120;
/// A model that has written more words than these is answering, and no call will follow.
constexpr std::size_t kPreambleBytesMax = 1'000;

constexpr std::string_view kAboutRepeating =
    "(You have made this call already, and its result is above. Make it again only if I have "
    "asked for that. Otherwise go on, or answer in words.)";

bool is_same(const Call& one, const Call& other) {
  boost::system::error_code error;
  return one.name == other.name &&
         boost::json::parse(one.arguments, error) == boost::json::parse(other.arguments, error) &&
         !error;
}

}  // namespace

std::unique_ptr<Exchange> Exchange::of(std::string_view request, const Means& means,
                                       KnownTools& known) {
  if (request.find(R"("tools")") == std::string_view::npos &&
      request.find(R"(schema")") == std::string_view::npos) {
    return nullptr;
  }
  auto exchange = std::make_unique<Exchange>(request, means, known);
  const Field root = exchange->root_;
  const bool is_needed = root.child("tools").size() > 0 || answer_schema(root).exists();
  return is_needed ? std::move(exchange) : nullptr;
}

Exchange::Exchange(std::string_view request, const Means& means, KnownTools& known)
    : request_(request),
      reader_(request_, kCallLimits),
      root_(reader_.root()),
      means_(means),
      demanded_(demanded_tools(root_)),
      is_offered_(offers_tools(root_)),
      has_form_(answer_schema(root_).exists() ||
                root_["response_format"].child("type").if_text() == "json_object"),
      has_several_(root_["n"].if_number() > 1),
      questions_(known, means.owner) {
  if (has_several_ && means_.forcing == Forcing::OwnTag) { means_.forcing = Forcing::Schema; }
  if (means_.is_plan && means_.decides && is_offered_ && means_.forcing == Forcing::OwnTag) {
    decision_.emplace(root_);
  }
}

Exchange::Step Exchange::next() {
  if (answer_) { return judge(); }
  std::optional<Choice> choice = decision_ ? decision_->first_choice(questions_) : Choice();
  return choice ? write(*std::move(choice)) : Step{Step::Kind::Ask, questions_.open()};
}

void Exchange::answer(std::string_view reply) {
  if (!questions_.answer(reply)) { decision_.reset(); }
}

std::string Exchange::wishes(const std::vector<std::string>& only) const {
  JsonWriter out;
  out.begin_object().key("only").begin_array();
  for (const std::string& it : only) { out.value(it); }
  out.end_array().member("may_refuse", demanded_.empty()).member("prose", choice_.is_prose);
  out.member("words", choice_.kind == Choice::Kind::Words);
  out.key("needed").begin_object().member(choice_.unnamed, choice_.needed).end_object();
  return out.member("greedy", means_.has_default_temperature).end_object().take();
}

Exchange::Step Exchange::write(Choice choice) {
  constexpr int kAttemptsMax = 8;
  choice_ = ++attempts_ < kAttemptsMax ? std::move(choice) : Choice{Choice::Kind::Words};
  std::vector<std::string> only = choice_.tools;
  MemberEdit edit;
  const bool may_call = is_offered_ && choice_.kind != Choice::Kind::Words;
  const bool has_own_tag = means_.forcing == Forcing::OwnTag;
  // No engine takes tools and a schema together, so the schema waits until the model wants words.
  const bool drops_form = has_form_ && !has_several_ && (may_call || !demanded_.empty());
  if (drops_form) { edit.remove("response_format").remove("json_schema"); }
  if (choice_.kind != Choice::Kind::Own) {
    edit.set("tool_choice", may_call ? R"("required")" : R"("none")");
  }
  if (!demanded_.empty() && has_own_tag) {
    for (const Field& it : demanded_) { only.emplace_back(name_of(it)); }
    edit.set("tool_choice", R"("required")").set("parallel_tool_calls", "false").remove("grammar");
  }
  if (has_own_tag) {
    edit.set("murmur_calls", wishes(only));
    if (means_.has_default_temperature) { edit.set("default_temperature", "true"); }
  }
  std::string body =
      edit.apply(choice_.note.empty() ? request_ : with_note(request_, choice_.note));
  if (means_.forcing == Forcing::Schema) { by_schema_ = ForcedCall::demanded_by(body); }

  Answer::Rules rules{.tools = allowed_tools(root_), .has_role = answer_.has_value()};
  if (means_.is_plan || (has_own_tag && !demanded_.empty())) { rules.held_bytes = kHeldBytesMax; }
  if (decision_ && decision_->reviews()) { rules.held_bytes = SIZE_MAX; }
  const bool may_repeat = means_.is_plan && !has_warned_ && !last_calls(root_).empty();
  if (may_call && (may_repeat || rules.held_bytes == SIZE_MAX)) {
    rules.held_words = kHeldWordsMax;
  }
  rules.takes_one_call = !demanded_.empty() || root_["parallel_tool_calls"].json() == "false";
  rules.drops_words = drops_form;
  if (answer_ && !cached_tokens_) { cached_tokens_ = answer_->cached_tokens(); }
  answer_.emplace(std::move(rules));
  if (by_schema_) { body = by_schema_->request(); }
  return {Step::Kind::Write, std::move(body)};
}

std::vector<std::string> Exchange::take(std::string_view chunk) {
  std::string translated = by_schema_ ? by_schema_->translate(chunk) : std::string(chunk);
  if (has_several_ || !answer_) { return {std::move(translated)}; }
  return answer_->take(translated);
}

bool Exchange::has_enough() const {
  return has_form_ && is_offered_ && choice_.kind != Choice::Kind::Words && answer_ &&
         answer_->calls().empty() && answer_->text().size() > kPreambleBytesMax;
}

bool Exchange::repeats() const {
  const std::vector<Call> last = last_calls(root_);
  return std::ranges::all_of(answer_->calls(), [&](const Call& call) {
    return std::ranges::any_of(last, [&](const Call& it) { return is_same(call, it); });
  });
}

std::optional<std::string> Exchange::fault() const {
  const std::vector<Field> tools = allowed_tools(root_);
  for (const Call& call : answer_->calls()) {
    const auto tool = std::ranges::find(tools, call.name, name_of);
    if (tool == tools.end()) { continue; }
    const Field function = tool->child("function");
    const bool is_promised = !demanded_.empty() || function.child("strict").json() == "true";
    if (const auto how = mismatch_of(call.arguments, function.child("parameters").json(),
                                     is_promised ? Rigour::Whole : Rigour::Limits)) {
      return "the model's call of " + call.name + " breaks its schema " + *how;
    }
  }
  if (!answer_->calls().empty() || answer_->finish_reason() != "stop") { return std::nullopt; }
  const auto how = mismatch_of(answer_->text(), answer_schema(root_).json(), Rigour::Whole);
  return how ? std::optional("the model's answer breaks its schema " + *how) : std::nullopt;
}

Exchange::Step Exchange::judge() {
  if (has_several_) { return {}; }
  const std::vector<Call>& calls = answer_->calls();
  const bool may_take_back = !answer_->has_streamed_calls();
  const std::string& reason = answer_->finish_reason();
  if (reason.empty() && !has_enough()) { return {}; }  // the engine has failed
  if (is_offered_ && choice_.kind != Choice::Kind::Words && may_take_back) {
    const bool has_refused = reason == "stop" && (has_form_ || trimmed(answer_->text()).empty());
    const bool has_begun = has_form_ && !trimmed(answer_->text()).empty();
    if (calls.empty() && (has_refused || has_begun)) {
      return write(decision_ ? decision_->after_refusal(choice_) : Choice{Choice::Kind::Words});
    }
    // A call that a plan has forced must not go out without its review.
    if (!decision_ && choice_.kind == Choice::Kind::Calls) { return write({}); }
    if (!calls.empty() && means_.is_plan && !has_warned_ && repeats()) {
      has_warned_ = true;
      return write({.note = std::string(kAboutRepeating)});
    }
    if (!calls.empty() && decision_) {
      std::optional<Choice> other = decision_->after(choice_, calls, questions_);
      if (!other) { return {Step::Kind::Ask, questions_.open()}; }
      if (*other != choice_) { return write(*std::move(other)); }
    }
  }
  const std::optional<std::string> wrong = fault();
  if (!wrong) { return {.chunks = answer_->rest(cached_tokens_)}; }
  if (!demanded_.empty() && may_take_back && means_.forcing == Forcing::OwnTag) {
    means_.forcing = Forcing::Schema;  // the grammars of some families ignore the arguments' schema
    return write({});
  }
  return {Step::Kind::Fail, *wrong + "; say the rule in that field's description, or loosen it"};
}

}  // namespace murmur::calls
