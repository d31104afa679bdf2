#include "engine/prompt_fitting.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "answers/prompt/prompt_template.h"
#include "api/chat/chat_request.h"
#include "api/chat/overflow.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/say.h"
#include "base/text.h"
#include "engine/llama_api.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

/// The tokens that chat templates add around each message, and around all of them; most add less.
constexpr std::uint32_t kAroundMessage = 8;
constexpr std::uint32_t kAroundAll = 16;
/// The answer contains a list of token ids besides the count.
constexpr openai::JsonReader::Limits kTokensLimits{.depth = 8, .values = 2'000'000};
constexpr std::uint64_t kTokensMax = 1'000'000'000;

std::size_t bytes_of(const prompt::AnswerFormPtr& form) { return form ? form->fields.size() : 0; }

std::string prompt_body(const std::string& model, const std::string& text) {
  openai::JsonWriter out;
  out.begin_object().member("model", model).member("prompt", text);
  out.member("add_special_tokens", false).end_object();
  return out.take();
}

}  // namespace

std::vector<std::string> equal_parts(std::string_view text, std::size_t count) {
  std::vector<std::string> parts;
  parts.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t begin = text.size() * i / count;
    parts.emplace_back(text.substr(begin, text.size() * (i + 1) / count - begin));
  }
  return parts;
}

std::uint32_t TokenCounter::estimate(std::size_t bytes) const {
  return static_cast<std::uint32_t>((bytes + bytes_per_token_ - 1) / bytes_per_token_);
}

asio::awaitable<Result<std::uint32_t>> TokenCounter::ask_vllm(std::string body) {
  net::HttpRequest request{.method = "POST", .target = "/tokenize", .body = std::move(body)};
  const auto response = co_await client_.fetch(std::move(request));
  if (!response) { co_return response.error(); }
  openai::JsonReader reader(response->body, kTokensLimits);
  const auto count = reader.root()["count"].whole_number(0, kTokensMax);
  if (response->status != 200 || !count) {
    co_return Error{"the engine's server did not count the tokens (status " +
                    std::to_string(response->status) + ")"};
  }
  co_return static_cast<std::uint32_t>(*count);
}

asio::awaitable<Result<std::uint32_t>> TokenCounter::count(prompt::Conversation messages,
                                                           prompt::AnswerFormPtr form) {
  const std::uint32_t form_tokens = estimate(bytes_of(form));
  if (how_ == Counting::Estimate) {
    std::uint32_t sum = kAroundAll + form_tokens;
    for (const prompt::Message& message : messages) {
      sum += kAroundMessage + estimate(message.content.size() + message.fields.size());
    }
    co_return sum;
  }
  const bool counts_form = how_ == Counting::Llama;
  std::string body = openai::counting_body(messages, counts_form ? form : nullptr,
                                           how_ == Counting::Vllm ? model_ : "");
  auto tokens = co_await ask_server(std::move(body));
  if (tokens && !counts_form) { *tokens += form_tokens; }
  co_return tokens;
}

asio::awaitable<Result<std::uint32_t>> TokenCounter::count_request(std::string_view body) {
  return ask_server(openai::MemberEdit().remove("stream").remove("stream_options").apply(body));
}

asio::awaitable<Result<std::uint32_t>> TokenCounter::ask_server(std::string body) {
  Result<std::uint32_t> tokens = Error{"the engine's server cannot count tokens"};
  switch (how_) {
    case Counting::Llama: tokens = co_await count_tokens(client_, std::move(body)); break;
    case Counting::Rendered: tokens = co_await count_rendered(client_, std::move(body)); break;
    case Counting::Vllm: tokens = co_await ask_vllm(std::move(body)); break;
    case Counting::Estimate: break;
  }
  co_return tokens;
}

asio::awaitable<Result<std::vector<std::string>>> TokenCounter::pieces(std::string text) {
  if (text.empty()) { co_return std::vector<std::string>(); }
  if (how_ == Counting::Llama || how_ == Counting::Rendered) {
    auto exact = co_await tokenize(client_, std::move(text));
    co_return exact;
  }
  std::size_t count = estimate(text.size());
  if (how_ == Counting::Vllm) {
    std::string body = prompt_body(model_, text);
    const auto counted = co_await ask_vllm(std::move(body));
    if (!counted) { co_return counted.error(); }
    count = std::clamp<std::size_t>(*counted, 1, text.size());
  }
  co_return equal_parts(text, count);
}

namespace {

/// Room for an answer without a length limit.
constexpr std::uint32_t kAnswerTokensDefault = 512;
/// A cut changes how the text around it is tokenized, so the result is counted again and, if
/// necessary, cut by a few more tokens.
constexpr int kAttemptsMax = 4;

std::uint32_t answer_tokens(const prompt::Sampling& sampling) {
  return sampling.max_tokens.value_or(kAnswerTokensDefault);
}

prompt::Conversation render_with(const prompt::ChatGeneration& generation,
                                 prompt::Proposals proposals,
                                 const prompt::PromptTemplates& templates) {
  prompt::Prompt prompt = generation.prompt;
  prompt.proposals = std::make_shared<const prompt::Proposals>(std::move(proposals));
  return render(prompt, templates);
}

/// Returns whether the number of bytes alone proves that the messages and a whole answer fit.
bool surely_fits(const prompt::Conversation& messages, const prompt::Sampling& sampling,
                 const FittingContext& context) {
  if (!context.template_tokens) { return false; }
  constexpr std::uint64_t kRoleNames = 8;  // longer than the one in the measured template
  const std::uint64_t most =
      text_bytes(messages) + messages.size() * (*context.template_tokens + kRoleNames);
  return most + answer_tokens(sampling) <= context.context_tokens;
}

Failure engine_failed(const Error& error) { return {FailureKind::EngineFailed, error.message}; }

Failure question_too_long(std::uint32_t tokens, std::uint32_t context) {
  return {FailureKind::ContextExceeded,
          say("includes_answer",
              openai::to_message({std::uint64_t{tokens} + prompt::kAnswerTokensMin, context}),
              prompt::kAnswerTokensMin)};
}

using Pieces = std::vector<std::string>;

/// The parts of a prompt, measured by the engine.
struct Measured {
  prompt::PartSizes sizes;
  std::vector<Pieces> pieces;  // for each proposal
};

asio::awaitable<Result<Measured>> measure(TokenCounter& counter,
                                          const prompt::ChatGeneration& generation,
                                          const prompt::PromptTemplates& templates) {
  const prompt::Proposals& proposals = *generation.prompt.proposals;
  prompt::Conversation empty =
      render_with(generation, prompt::Proposals(proposals.size()), templates);
  const auto fixed = co_await counter.count(std::move(empty), generation.form);
  if (!fixed) { co_return fixed.error(); }
  Measured measured;
  measured.sizes.fixed_tokens = *fixed;
  for (std::string text : proposals) {
    auto pieces = co_await counter.pieces(std::move(text));
    if (!pieces) { co_return pieces.error(); }
    measured.sizes.proposal_tokens.push_back(static_cast<std::uint32_t>(pieces->size()));
    measured.pieces.push_back(std::move(*pieces));
  }
  co_return measured;
}

prompt::Proposals cut(const prompt::Proposals& proposals, const std::vector<Pieces>& pieces,
                      const std::vector<std::uint32_t>& allowances) {
  prompt::Proposals shorter;
  for (std::size_t i = 0; i < proposals.size(); ++i) {
    shorter.emplace_back(cut_at_token(proposals[i], pieces[i], allowances[i]));
  }
  return shorter;
}

/// Cuts the proposals until they fit by the engine's own count.
asio::awaitable<Result<FittedPrompt, Failure>> cut_to_fit(TokenCounter& counter,
                                                          const prompt::ChatGeneration& generation,
                                                          const FittingContext& context) {
  const auto measured = co_await measure(counter, generation, context.templates);
  if (!measured) { co_return engine_failed(measured.error()); }
  prompt::ContextBudget budget{context.context_tokens, answer_tokens(generation.sampling)};
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const prompt::Fit fit = prompt::fit(measured->sizes, budget);
    if (!fit.question_fits) { break; }
    prompt::Proposals shorter = cut(*generation.prompt.proposals, measured->pieces, fit.allowances);
    FittedPrompt fitted{render_with(generation, std::move(shorter), context.templates),
                        fit.proposals_cut};
    prompt::Conversation messages = fitted.messages;
    const auto tokens = co_await counter.count(std::move(messages), generation.form);
    if (!tokens) { co_return engine_failed(tokens.error()); }
    const std::uint64_t needed = std::uint64_t{*tokens} + prompt::kAnswerTokensMin;
    if (needed <= context.context_tokens) { co_return fitted; }
    const std::uint64_t excess = needed - context.context_tokens;
    budget.context_tokens -=
        static_cast<std::uint32_t>(std::min<std::uint64_t>(excess, budget.context_tokens));
  }
  co_return question_too_long(measured->sizes.fixed_tokens, context.context_tokens);
}

}  // namespace

asio::awaitable<Result<FittedPrompt, Failure>> fit_prompt(TokenCounter& counter,
                                                          const prompt::ChatGeneration& generation,
                                                          const FittingContext& context) {
  FittedPrompt whole{render(generation.prompt, context.templates), false};
  if (!generation.prompt.proposals || generation.prompt.proposals->empty() ||
      (!generation.form && surely_fits(whole.messages, generation.sampling, context))) {
    co_return whole;
  }
  prompt::Conversation messages = whole.messages;
  const auto tokens = co_await counter.count(std::move(messages), generation.form);
  if (!tokens) { co_return engine_failed(tokens.error()); }
  const std::uint64_t wanted = std::uint64_t{*tokens} + answer_tokens(generation.sampling);
  if (wanted <= context.context_tokens) { co_return whole; }
  auto fitted = co_await cut_to_fit(counter, generation, context);
  co_return fitted;
}

namespace {

std::size_t proportional(std::size_t bytes, std::size_t part, std::size_t whole) {
  return static_cast<std::size_t>(static_cast<double>(bytes) * static_cast<double>(part) /
                                  static_cast<double>(whole));
}

}  // namespace

std::string_view cut_at_token(std::string_view text, const std::vector<std::string>& pieces,
                              std::size_t tokens) {
  if (tokens >= pieces.size()) { return text; }
  std::string kept;
  for (std::size_t i = 0; i < tokens; ++i) { kept += pieces[i]; }
  if (text.starts_with(kept)) { return utf8_prefix(text, kept.size()); }
  if (kept.starts_with(' ') && text.starts_with(kept.substr(1))) {
    return utf8_prefix(text, kept.size() - 1);
  }
  return utf8_prefix(text, proportional(text.size(), tokens, pieces.size()));
}

}  // namespace murmur::engine
