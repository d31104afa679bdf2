#include "engine/job_body.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "answers/prompt/token_estimate.h"
#include "api/calls/calls.h"
#include "api/chat/chat_request.h"
#include "api/chat/chat_translation.h"
#include "api/chat/request_fields.h"
#include "api/chat/truncation.h"
#include "api/json/json_writer.h"
#include "engine/preset.h"

namespace murmur::engine {
namespace {

using BodyOrFailure = Result<std::string, Failure>;

/// Proposals get at least the context divided by this.
constexpr std::size_t kLeastShare = 16;

/// Returns the room for a job's conversation. It shrinks by a third each time that the server has
/// found the prompt too long after all.
TurnBudget budget_of(const EngineJob& job, const FittingContext& context) {
  std::size_t tokens = context.context_tokens;
  for (std::uint32_t i = 0; i < job.misjudged; ++i) { tokens -= tokens / 3; }
  return {tokens, context.template_tokens, job.shape};
}

/// Returns the messages of a prompt with all of its instruction, but with empty proposals.
prompt::Conversation without_proposals(prompt::Prompt prompt, const FittingContext& context) {
  if (prompt.proposals) {
    prompt.proposals = std::make_shared<const prompt::Proposals>(prompt.proposals->size());
  }
  return render(prompt, context.templates);
}

prompt::ConversationPtr without_oldest(const prompt::Conversation& messages, std::size_t count) {
  auto kept = std::make_shared<prompt::Conversation>();
  for (const prompt::Message& message : messages) {
    if (count > 0 && message.role != prompt::Role::System) {
      --count;
    } else {
      kept->push_back(message);
    }
  }
  return kept;
}

/// Removes the tools that a request only offers, and notes them in the job. Some servers would
/// refuse them for a model that has none, and they would count as a part of the prompt.
std::string without_tools(std::string json, EngineJob& job) {
  openai::JsonReader reader(json, openai::kTranslationLimits);
  if (calls::offers_tools(reader.root())) {
    job.truncated.tools = static_cast<std::uint32_t>(reader.root()["tools"].size());
  } else if (reader.root()["tool_choice"].if_text() != "none") {
    return json;
  }
  openai::MemberEdit edit;
  return edit.remove("tools").remove("tool_choice").remove("parallel_tool_calls").apply(json);
}

bool may_call(const prompt::AnswerFormPtr& form) {
  if (!form) { return false; }
  openai::JsonReader reader('{' + form->fields + '}', calls::kCallLimits);
  return !calls::allowed_tools(reader.root()).empty();
}

BodyOrFailure without_control_names(std::string body, const ServerTraits& traits) {
  if (!traits.control_names) { return body; }
  auto safe = traits.control_names->broken_up_request(std::move(body));
  if (!safe) { return Failure{FailureKind::BadRequest, safe.error().message}; }
  return *std::move(safe);
}

/// Breaks the names up before the prompt is fitted, because they then take more tokens.
void break_up_names(prompt::Prompt& prompt, const ControlNames& names) {
  auto messages = std::make_shared<prompt::Conversation>(*prompt.conversation);
  for (prompt::Message& message : *messages) { message.content = names.broken_up(message.content); }
  prompt.conversation = std::move(messages);
  if (!prompt.proposals) { return; }
  auto proposals = std::make_shared<prompt::Proposals>(*prompt.proposals);
  for (std::string& text : *proposals) { text = names.broken_up(text); }
  prompt.proposals = std::move(proposals);
}

boost::asio::awaitable<BodyOrFailure> plain_body(EngineJob& job, TokenCounter& counter,
                                                 const ServerTraits& traits,
                                                 const FittingContext& context) {
  const openai::PlainRequest& plain = *plain_of(job);
  BodyOrFailure body = openai::streaming_body(plain.body, plain.api_format, traits.fields);
  if (context.lacks_tools && (is_chat(job) || plain.api_format == openai::ApiFormat::Messages)) {
    body = without_tools(*std::move(body), job);
  }
  if (is_chat(job)) { body = calls::readable(*std::move(body)); }
  if (!is_whole(*job.generation)) { body = without_control_names(*std::move(body), traits); }
  if (!body || !may_be_truncated(job)) { co_return body; }
  const openai::TruncatableChat chat(*body);
  const TurnBudget budget = budget_of(job, context);
  const auto cut = co_await fit_turns(counter, chat, budget);
  job.truncated.messages = cut.dropped;
  co_return chat.body(cut);
}

boost::asio::awaitable<BodyOrFailure> composed_body(EngineJob& job, TokenCounter& counter,
                                                    const ServerTraits& traits,
                                                    const FittingContext& context) {
  prompt::ChatGeneration generation = *chat_of(job);
  if (context.lacks_tools && generation.form) {
    const std::string json = without_tools('{' + generation.form->fields + '}', job);
    const prompt::AnswerForm rest{json.substr(1, json.size() - 2), generation.form->choices};
    generation.form = std::make_shared<const prompt::AnswerForm>(rest);
  }
  if (traits.control_names) { break_up_names(generation.prompt, *traits.control_names); }
  prompt::Sampling& sampling = generation.sampling;
  const bool reads = only_reads(*job.generation);
  // It is fitted as the aggregation will be, so that both begin alike.
  if (reads) { generation.prompt.use = prompt::ProposalUse::Aggregate; }
  if (sampling.seed) { *sampling.seed += job.choice; }  // otherwise all answers are the same
  if (std::exchange(sampling.truncates, false)) {
    // The user's turns go before the proposals, which fit_prompt() shortens to the room that is
    // left.
    const openai::TruncatableChat chat(openai::engine_body(
        without_proposals(generation.prompt, context), sampling, generation.form, traits.fields));
    TurnBudget budget = budget_of(job, context);
    if (generation.prompt.proposals) {
      budget.context_tokens -= budget.context_tokens / kLeastShare;
    }
    const auto cut = co_await fit_turns(counter, chat, budget);
    job.truncated.messages = cut.dropped;
    generation.prompt.conversation = without_oldest(*generation.prompt.conversation, cut.dropped);
  }
  auto fitted = co_await fit_prompt(counter, generation, context);
  if (!fitted) { co_return fitted.error(); }
  job.proposals_cut = fitted->proposals_cut;
  if (reads) {
    generation.prompt.use = prompt::ProposalUse::ReadAhead;
    fitted->messages = render(generation.prompt, context.templates);
    sampling.max_tokens = 0;
  }
  // One answer with tools needs no variety, and each slip in a call is an action.
  if (sampling.is_default_temperature && choices_of(job) == 1 && may_call(generation.form)) {
    sampling.temperature = 0;
  }
  std::string body =
      openai::engine_body(fitted->messages, sampling, generation.form, traits.fields);
  co_return without_control_names(calls::readable(std::move(body)), traits);
}

}  // namespace

boost::asio::awaitable<BodyOrFailure> body_for(EngineJob& job, ServerTraits traits,
                                               FittingContext context) {
  TokenCounter counter(job.client, traits.counting, traits.fields.model,
                       TokenCounter::kBytesPerToken - job.misjudged);
  const bool is_plain = plain_of(job) != nullptr;
  FittingContext fitting = context;  // with room for the messages of the preset
  if (traits.preset.contains(R"("system":)") || traits.preset.contains(R"("messages":)")) {
    fitting.context_tokens -= static_cast<decltype(fitting.context_tokens)>(
        std::min<std::size_t>(prompt::estimated_tokens(traits.preset), context.context_tokens / 2));
  }
  auto writing = is_plain ? plain_body(job, counter, traits, fitting)
                          : composed_body(job, counter, traits, fitting);
  BodyOrFailure body = co_await std::move(writing);
  if (!body || !is_chat(job)) { co_return body; }
  bool is_default = !is_plain && chat_of(job)->sampling.is_default_temperature;
  body = with_preset(*std::move(body), traits.preset, is_default);
  // Only `local` thinks unasked, and only if the model's makers have set it so.
  const bool thinks =
      openai::would_think(*body, traits.thinking, is_plain && traits.habits.thinks_unasked);
  const std::size_t all = context.context_tokens;
  std::size_t used =
      std::min(all - all / 4,  // pictures have far fewer tokens than bytes
               prompt::estimated_tokens(*body) + context.template_tokens.value_or(0));
  if ((thinks && traits.thinking.bounds) || traits.thinking.is_always_on) {
    const std::string shaped = openai::body_in_shape(*body, job.shape);
    const auto counted = co_await counter.count_request(shaped);
    if (counted) { used = std::min<std::size_t>(all, *counted); }
  }
  const bool surely_thinks = traits.thinking.switches ? thinks : traits.thinking.is_always_on;
  body = openai::with_own_sampling(*std::move(body), traits.habits, is_default, surely_thinks);
  co_return openai::with_thinking_settled(*std::move(body), traits.thinking, thinks, all - used);
}

namespace {

using TurnCut = openai::TruncatableChat::Cut;

boost::asio::awaitable<bool> cut_fits(TokenCounter& counter, const openai::TruncatableChat& chat,
                                      TurnCut cut, TurnBudget budget) {
  const std::size_t wanted = room_for_answer(budget.context_tokens, chat.max_tokens());
  const std::size_t room = budget.context_tokens - (cut.turns <= 2 ? wanted / 2 : wanted);
  const std::string body = openai::body_in_shape(chat.body(cut), budget.shape);
  // A token has at least one byte, and the JSON around a message is longer than a template's marks.
  if (budget.template_tokens && body.size() + *budget.template_tokens <= room) { co_return true; }
  const auto counted = co_await counter.count_request(body);
  co_return (counted ? *counted : cut.estimated_tokens) <= room;
}

}  // namespace

std::size_t room_for_answer(std::size_t context_tokens, std::optional<std::size_t> max_tokens) {
  constexpr std::size_t kUsualTokens = 512;
  const std::size_t room = std::clamp(kUsualTokens, context_tokens / 8, context_tokens / 4);
  return std::clamp(max_tokens.value_or(room), context_tokens / 8, room);
}

boost::asio::awaitable<TurnCut> fit_turns(TokenCounter& counter,
                                          const openai::TruncatableChat& chat, TurnBudget budget) {
  const std::vector<TurnCut> cuts = chat.cuts(budget.context_tokens / 4);
  const TurnCut whole = cuts.back();
  if (cuts.size() == 1 || budget.context_tokens == 0) { co_return whole; }
  // Most conversations fit, and need one count. Of a very long one, only the end is counted.
  if (whole.estimated_tokens <= budget.context_tokens) {
    const bool fits = co_await cut_fits(counter, chat, whole, budget);
    if (fits) { co_return whole; }
  }
  std::size_t best = 0;
  while (best + 1 < cuts.size()) {
    const bool fits = co_await cut_fits(counter, chat, cuts[best + 1], budget);
    if (!fits) { break; }
    ++best;
  }
  co_return cuts[best];
}

}  // namespace murmur::engine
