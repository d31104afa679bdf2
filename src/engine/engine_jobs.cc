#include "engine/engine_jobs.h"

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "answers/prompt/deadly_request.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"
#include "api/embeddings/embeddings.h"
#include "base/failure.h"
#include "base/hash.h"
#include "base/say.h"
#include "engine/engine_job.h"
#include "engine/engine_queries.h"
#include "engine/job_body.h"
#include "engine/llama_api.h"
#include "engine/own_routes.h"
#include "engine/shared_requests.h"
#include "net/asio.h"
#include "net/http_client.h"
#include "net/task_group.h"

namespace murmur::engine {
namespace {

namespace asio = boost::asio;

constexpr std::size_t kEmbeddingsBytesMax = 64U << 20U;

asio::awaitable<Result<std::string, Failure>> ask(net::HttpClient& client, const char* path,
                                                  std::string body) {
  net::HttpRequest request{.method = "POST", .target = path, .body = std::move(body)};
  auto response = co_await client.fetch(std::move(request), kEmbeddingsBytesMax);
  if (!response) { co_return Failure{FailureKind::EngineFailed, response.error().message}; }
  if (response->status != 200) {
    co_return openai::to_failure(response->status, response->body, response->retry_after);
  }
  co_return std::move(response->body);
}

Failure unreadable_answer() {
  return {FailureKind::EngineFailed, "the engine's answer with the embeddings cannot be read"};
}

Failure too_long(std::size_t tokens, std::uint32_t context) {
  return {FailureKind::ContextExceeded, "a text to embed has " + std::to_string(tokens) +
                                            " tokens, but the model's context holds " +
                                            std::to_string(context) +
                                            "; split it into several texts"};
}

/// Embeds the next text of `work`, which must outlive this call, with a llama-server. Returns the
/// failure, if there was one. A text may have at most as many tokens as the context.
asio::awaitable<std::optional<Failure>> embed_next(net::HttpClient& client,
                                                   openai::LongEmbeddings& work,
                                                   std::uint32_t context_tokens) {
  auto answer = co_await ask(client, "/tokenize", work.tokens_wanted());
  if (!answer) { co_return answer.error(); }
  const auto tokens = work.take_tokens(*answer, context_tokens);
  if (!tokens) { co_return unreadable_answer(); }
  if (*tokens > context_tokens) { co_return too_long(*tokens, context_tokens); }
  answer = co_await ask(client, "/v1/embeddings", work.vectors_wanted());
  if (!answer) { co_return answer.error(); }
  if (!work.take_vectors(*answer)) { co_return unreadable_answer(); }
  co_return std::nullopt;
}

}  // namespace

namespace {

/// A broken connection usually means that the engine died; its exit status follows within this
/// time.
constexpr Duration kVerdictMax = std::chrono::seconds(1);
constexpr Duration kSlotsSilenceMax = std::chrono::seconds(10);

using JobEnd = std::variant<prompt::GenerationEnd, Failure>;

using Job = EngineJob;
using JobPtr = std::shared_ptr<Job>;

/// Limits an answer in one piece, such as the embeddings of many texts.
constexpr std::size_t kWholeBytesMax = 16U << 20U;

const Failure kNotAgain{FailureKind::BadRequest, say("engine_died_twice")};
static_assert(find_wording("engine_died_twice")->english.starts_with(prompt::kEngineDiedTwice));

Failure broke_off(const Error& error) {
  return {FailureKind::EngineFailed, say("engine_request_failed", error.message)};
}

}  // namespace

class EngineJobs::Impl {
 public:
  using OnReply = Engine::OnReply;

  Impl(const asio::any_io_executor& executor, prompt::PromptTemplates templates,
       Duration silence_max, EngineSink& sink, Callbacks callbacks)
      : executor_(executor),
        templates_(std::move(templates)),
        silence_max_(silence_max),
        sink_(sink),
        callbacks_(std::move(callbacks)),
        tasks_(executor,
               [this](const char* what) { callbacks_.on_line(std::string("engine: ") + what); }) {}

  void start(JobId id, std::shared_ptr<const prompt::Generation> generation) {
    const auto job = std::make_shared<Job>(executor_, id, std::move(generation), job_client());
    jobs_.emplace(id, job);
    tasks_.spawn(run(job));
  }

  void query(Query query, OnReply on_reply) {
    tasks_.spawn(answer(std::move(query), std::move(on_reply)));
  }

  void cancel(JobId id) {
    const auto found = jobs_.find(id);
    if (found == jobs_.end() || found->second->cancelled) { return; }
    found->second->cancelled = true;
    found->second->client.abort();
    found->second->pause.cancel();
  }

  void became_ready(const EngineInfo& info, ServerTraits traits) {
    info_ = info;
    info_->selection_mode = templates_.select.selection_mode();
    info_->aggregates = templates_.trained;
    traits_ = std::move(traits);
    if (traits_.dialect.kind == openai::ServerKind::Llama && !traits_.owner_set_thinking) {
      traits_.thinking = info.thinking.value_or(openai::thinking_control_of(info.chat_template));
    }
    if (traits_.habits.is_in_file && info.thinking && !info.thinking->switches) {
      traits_.habits.sampling = traits_.habits.thinking_sampling = "{}";
    }
    info_->decides_calls = traits_.habits.decides_calls && !info.has_foreign_cache;
    known_tools_.clear();
    info_->can_think = traits_.thinking.switches && traits_.thinking.bounds;
    const bool has_tags = info.chat_template.find("<think>") != std::string::npos;
    info_->thinks = info.thinking ? info.thinking->bounds : traits_.thinking.switches || has_tags;
    template_tokens_.reset();
    tasks_.spawn(measure_template());
    sink_.on_engine_ready(*info_);
    for (const auto& [id, job] : jobs_) { job->pause.cancel(); }  // wakes those that start over
  }

  void was_lost(const Sentence& reason) {
    info_.reset();
    sink_.on_engine_lost(reason);  // must precede the ends of its jobs: see EngineSink
    // If several jobs started over together, they would also be running together at the next death,
    // and innocent ones would be blamed for it.
    const bool is_alone = jobs_.size() == 1;
    break_off(reason, [is_alone](Job& job) {
      const bool is_first = !std::exchange(job.was_lost, true);
      return is_alone && is_first && !job.was_heard && !job.cancelled;
    });
  }

  void died(const Sentence& reason, bool blames_requests) {
    if (!info_) { return was_lost(reason); }  // a restart has failed, during which nothing ran
    if (blames_requests) {
      std::vector<std::uint64_t> under_way(asked_.begin(), asked_.end());
      for (const auto& [id, job] : jobs_) { under_way.push_back(job->fingerprint); }
      deaths_.note_death(under_way);
    }
    was_lost(reason);
    for (const auto& [id, job] : jobs_) { job->was_lost = job->was_lost && blames_requests; }
  }

  void stop(const Sentence& reason) {
    info_.reset();
    break_off(reason, [](const Job&) { return false; });
  }

  asio::awaitable<void> drained() { co_await tasks_.drained(); }

  [[nodiscard]] Awaited awaited() const {
    if (!info_ || jobs_.empty()) { return Awaited::Nothing; }
    const bool any_whole = std::any_of(jobs_.begin(), jobs_.end(), [this](const auto& entry) {
      const EngineJob& job = *entry.second;
      const bool may_fetch = !context_of(*job.generation).helpers.holders.words.empty();
      const bool reads_silently = job.has_media || may_fetch || !traits_.fields.progress;
      return is_whole(*job.generation) || job.asks_whole || (reads_silently && !job.was_heard);
    });
    return any_whole ? Awaited::Whole : Awaited::Event;
  }

  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  asio::awaitable<void> answer(Query query, OnReply on_reply) {
    co_await asio::post(executor_, asio::use_awaitable);  // not inside query()
    if (!info_) {
      on_reply(Failure{FailureKind::EngineUnavailable, say("engine_not_running")});
      co_return;
    }
    const std::optional<std::uint64_t> fingerprint = fingerprint_of(query);
    if (fingerprint && deaths_.is_guilty(*fingerprint)) {
      on_reply(kNotAgain);
      co_return;
    }
    if (fingerprint) { asked_.insert(*fingerprint); }
    net::HttpClient client = callbacks_.connect(EngineQueries::kSilenceMax);
    std::string server = traits_.kind;
    auto reply =
        co_await queries_.ask(beside_, std::move(client), std::move(query), std::move(server));
    const auto* const failure = std::get_if<Failure>(&reply);
    if (failure != nullptr && failure->kind == FailureKind::EngineFailed && info_) {
      asio::steady_timer pause(executor_);  // if the engine died, its exit status follows soon
      co_await net::sleep_for(pause, kVerdictMax);
    }
    if (fingerprint) { asked_.erase(asked_.find(*fingerprint)); }
    if (fingerprint && failure == nullptr) { deaths_.clear(*fingerprint); }
    on_reply(std::move(reply));
  }

  asio::awaitable<void> run(JobPtr job) {
    co_await asio::post(executor_, asio::use_awaitable);  // not inside start()
    if (job->ended) { co_return; }
    if (!info_) {
      end(*job, Failure{FailureKind::EngineUnavailable, say("engine_not_running")});
      co_return;
    }
    co_await begin(job);
  }

  asio::awaitable<void> begin(JobPtr job) {
    const bool is_guilty = deaths_.is_guilty(job->fingerprint);
    if (const auto refusal = is_guilty ? kNotAgain : unsupported(*job->generation, traits_)) {
      end(*job, *refusal);
      co_return;
    }
    co_await write_choice(job);
  }

  asio::awaitable<void> write_choice(JobPtr job) {
    job->reader = EventReader(*job->generation);
    const FittingContext context{templates_, info_->context_tokens, template_tokens_,
                                 info_->lacks_tools};
    auto body = co_await body_for(*job, traits_, context);
    if (job->ended) { co_return; }
    if (job->starts_over) {
      co_await start_over(job);
    } else if (job->cancelled) {  // it was not sent to the server
      end(*job, Failure{FailureKind::Cancelled, "cancelled"});
    } else if (!body) {
      Failure failure = body.error();
      co_await fail(job, std::move(failure));
    } else if (only_reads(*job->generation) && job->proposals_cut) {  // it would read in vain
      end(*job, prompt::GenerationEnd{.prompt_cut = true});
    } else {
      co_await generate(job, std::move(*body));
    }
  }

  [[nodiscard]] calls::Means means_for(const Job& job) const {
    calls::Means means{.owner = context_of(*job.generation).custody.owner};
    if (traits_.forces_calls) { means.forcing = calls::Forcing::Choice; }
    if (!info_) { return means; }
    if (!info_->has_foreign_cache && !info_->lacks_tools) {
      means.forcing = calls::Forcing::OwnTag;
    }
    if (const prompt::ChatGeneration* const chat = chat_of(job)) {
      means.is_plan = chat->sampling.decides_calls != false;  // false for a named model too
      means.decides = chat->sampling.decides_calls.value_or(info_->decides_calls);
      means.has_default_temperature = chat->sampling.is_default_temperature && choices_of(job) == 1;
    }
    return means;
  }

  asio::awaitable<void> generate(JobPtr job, std::string body) {
    body = openai::body_in_shape(std::move(body), job->shape);
    const calls::Means means = means_for(*job);
    if (means.is_plan) { body = calls::in_first_order(std::move(body), means.owner, tool_orders_); }
    const bool answers = is_chat(*job) && !only_reads(*job->generation);
    job->exchange = answers ? calls::Exchange::of(body, means, known_tools_) : nullptr;
    auto sending = job->exchange ? go_on(job) : send(job, std::move(body));
    co_await std::move(sending);
  }

  /// Does what an answer with tools or a schema needs next.
  asio::awaitable<void> go_on(JobPtr job) {
    using Kind = calls::Exchange::Step::Kind;
    calls::Exchange::Step step = job->exchange->next();
    for (; step.kind == Kind::Ask; step = job->exchange->next()) {
      job->client = job_client();
      const auto reply = co_await ask(job->client, kOddsRoute, std::move(step.text));
      ++events_;
      if (!job->ended && !job->cancelled) { sink_.on_generated(job->id, {}); }  // it still reads
      if (job->cancelled) { end(*job, Failure{FailureKind::Cancelled, "cancelled"}); }
      if (job->ended) { co_return; }
      if (job->starts_over) { co_return co_await start_over(job); }
      job->exchange->answer(reply ? *reply : "");
    }
    if (step.kind == Kind::Write) {
      job->client = job_client();
      co_await send(job, std::move(step.text));
    } else if (step.kind == Kind::Fail) {
      end(*job, Failure{FailureKind::BadRequest, std::move(step.text)});
    } else if (std::ranges::all_of(step.chunks, [&](auto& it) { return pass_on(*job, "", it); })) {
      co_await conclude(job);
    } else {
      end(*job, Failure{FailureKind::Cancelled, "cancelled"});
    }
  }

  asio::awaitable<void> send(JobPtr job, std::string body) {
    if (job->asks_whole) { body = openai::whole_body(body); }
    if (job->has_usual_effort) { body = openai::with_usual_effort(body); }
    net::HttpClient::OnNamedEvent on_event = [this, job](std::string_view name,
                                                         std::string_view data) {
      const auto passes = [&](const std::string& event) { return take(*job, name, event); };
      return std::ranges::all_of(job->adapter.events_of(data), passes);
    };
    if (info_ && info_->has_states && is_worth_reading_ahead(*job)) { job->chat_body = body; }
    auto request = generation_request(*job, std::move(body), traits_.dialect);
    if (!request) { co_return end(*job, request.error()); }
    add_context(*job, *request);
    auto exchange =
        has_siblings(*job, traits_.sharing)
            ? shared_.stream(job, std::move(*request), std::move(on_event), traits_.sharing)
            : job->client.stream_named(std::move(*request), std::move(on_event), kWholeBytesMax);
    auto response = co_await std::move(exchange);
    if (job->ended) { co_return; }
    if (job->starts_over) {
      co_await start_over(job);
    } else if (job->cancelled) {
      co_await slot_freed(job);
      end(*job, Failure{FailureKind::Cancelled, "cancelled"});
    } else if (!response) {
      Failure failure = broke_off(response.error());
      co_await fail(job, std::move(failure));
    } else if (const auto chunk = whole_answer(*job, *response)) {
      take(*job, "", job->adapter.events_of(*chunk).front());
      co_await end_attempt(job);
    } else if (response->status != 200 ||
               (!is_whole(*job->generation) && !response->body.empty())) {
      response->body = job->adapter.refusal_of(std::move(response->body), response->status);
      co_await refused(job, std::move(*response));
    } else if (is_whole(*job->generation)) {
      conclude_whole(*job, std::move(response->body));
    } else {
      co_await end_attempt(job);
    }
  }

  asio::awaitable<void> end_attempt(JobPtr job) {
    if (job->exchange && job->exchange->has_enough()) { co_await slot_freed(job); }
    if (job->cancelled) { end(*job, Failure{FailureKind::Cancelled, "cancelled"}); }
    if (job->ended) { co_return; }
    auto rest = job->starts_over ? start_over(job) : job->exchange ? go_on(job) : conclude(job);
    co_await std::move(rest);
  }

  /// Handles a refusal. Tries again if something that the node added to the request may be the
  /// reason.
  asio::awaitable<void> refused(JobPtr job, net::HttpResponse response) {
    if (is_whole(*job->generation) && plain_of(*job)->path == "/v1/embeddings") {
      auto work = openai::LongEmbeddings::after(plain_of(*job)->body, response.body);
      if (work) {
        co_await embed_long(job, *std::move(work));
        co_return;
      }
    }
    const bool learned = learn_from(*job, response);
    if (!learned && refuses_stream(*job, response)) {
      job->asks_whole = true;
      job->client = job_client();
      co_await write_choice(job);
      co_return;
    }
    // A template that this node has not studied may know only some levels.
    if (is_chat(*job) && response.body.find("effort") != std::string::npos && info_ &&
        info_->has_foreign_cache && !std::exchange(job->has_usual_effort, true)) {
      co_return co_await write_choice(job);
    }
    const unsigned status = response.status;
    Failure failure = refusal(*job, std::move(response));
    if (learned || may_be_cut_shorter(*job, failure, traits_.counting) ||
        (!traits_.fits_conversations && may_take_another_shape(*job, status, failure))) {
      co_await write_choice(job);
    } else if (callbacks_.on_unable) {
      co_await fail(job, std::move(failure));
    } else {
      end(*job, std::move(failure));
    }
  }

  asio::awaitable<void> embed_long(JobPtr job, openai::LongEmbeddings work) {
    const std::uint32_t context_tokens = info_->context_tokens;
    while (!work.done()) {
      const auto failure = co_await embed_next(job->client, work, context_tokens);
      if (job->ended) { co_return; }
      if (failure) {
        if (job->cancelled) { co_await slot_freed(job); }
        Failure why = *failure;
        co_await fail(job, std::move(why));
        co_return;
      }
      ++events_;
    }
    job->truncated.tokens = static_cast<std::uint32_t>(work.tokens_cut());
    conclude_whole(*job, work.response());
  }

  /// Returns whether to leave out one of the node's own fields from now on. If the client used the
  /// field's name too, the error may only quote the request and proves nothing.
  bool learn_from(const Job& job, const net::HttpResponse& response) {
    if (response.status != 400 && response.status != 422) { return false; }
    openai::EngineFields& fields = traits_.fields;
    for (const auto& [name, sent] : {std::pair{"stream_options", &fields.stream_options},
                                     std::pair{"return_progress", &fields.progress}}) {
      if (!*sent || response.body.find(name) == std::string::npos) { continue; }
      if (mentions(job, name)) { continue; }
      *sent = false;
      callbacks_.on_line(traits_.kind + " rejects " + name + ": the node no longer sends it");
      return true;
    }
    return false;
  }

  /// Takes an event of the server. Returns false to end the stream.
  bool take(Job& job, std::string_view name, std::string_view data) {
    if (!job.exchange) { return pass_on(job, name, data); }
    const auto passes = [&](const std::string& it) { return pass_on(job, name, it); };
    return std::ranges::all_of(job.exchange->take(data), passes) && !job.exchange->has_enough();
  }

  /// Returns false if the job is over.
  bool pass_on(Job& job, std::string_view name, std::string_view data) {
    ++events_;
    if (job.ended || job.cancelled) { return false; }
    const bool was_reading = !job.reader.has_text();
    auto delta = job.reader.read(name, data);
    // Other servers than llama.cpp's may hold a tool call back until it is complete.
    if (was_reading && job.reader.has_text() &&
        (traits_.dialect.kind == openai::ServerKind::Llama || !mentions(job, "\"tools\""))) {
      job.client.allow_silence(silence_max_);
    }
    if (job.truncated.any() && !std::exchange(job.told_truncated, true)) {
      sink_.on_generated(job.id, {.truncated = job.truncated});
      if (job.ended || job.cancelled) { return false; }
    }
    if (delta) {
      job.was_heard = job.was_heard || delta->event || delta->tokens > 0;
      delta->choice = job.choice;
      if (!job.chat_body.empty()) { job.answer += delta->text; }
      sink_.on_generated(job.id, std::move(*delta));
    }
    return !job.ended && !job.cancelled;
  }

  void conclude_whole(Job& job, std::string body) {
    ++events_;
    if (plain_of(job)->path == "/v1/embeddings") {
      auto sized = openai::with_dimensions(plain_of(job)->body, std::move(body));
      if (!sized) { return end(job, sized.error()); }
      body = std::move(*sized);
    }
    prompt::Delta delta;
    delta.event = std::make_shared<const std::string>(std::move(body));
    sink_.on_generated(job.id, std::move(delta));
    end(job, prompt::GenerationEnd{.truncated = job.truncated});
  }

  /// Handles the regular end of a stream.
  asio::awaitable<void> conclude(JobPtr job) {
    JobEnd how = job->reader.end();
    if (auto* const done = std::get_if<prompt::GenerationEnd>(&how)) {
      done->prompt_cut = job->proposals_cut || job->truncated.messages > 0;
      done->truncated = job->truncated;
      if (!job->reader.has_usage() && !std::exchange(told_no_usage_, true)) {
        callbacks_.on_line(traits_.kind +
                           " reports no usage: the node counts tokens as they arrive");
      }
      job->completion_tokens += done->usage.completion_tokens;
      done->usage.completion_tokens = job->completion_tokens;
      if (++job->choice < choices_of(*job)) {
        co_await write_choice(job);
        co_return;
      }
      if (!job->chat_body.empty()) { tasks_.spawn(read_ahead(job)); }
      end(*job, std::move(how));
    } else {
      Failure failure = std::get<Failure>(how);
      co_await fail(job, std::move(failure));
    }
  }

  /// The first hash includes what a template puts before the messages.
  static std::vector<std::uint64_t> hashes_of_messages(std::string_view json) {
    openai::RequestBody body(json);
    const openai::Field& root = body.root();
    const openai::Field list = root.child(root.child("input").exists() ? "input" : "messages");
    TraceHash hash;
    for (const char* const name : {"tools", "system", "instructions"}) {
      if (root.child(name).exists()) { hash.add(root.child(name).json()); }
    }
    std::vector<std::uint64_t> hashes;
    if (!list.is_list()) { return hashes; }
    for (const openai::Field& it : list.items(list.size())) {
      hash.add(it.json());
      hashes.push_back(hash.value());
    }
    return hashes;
  }

  /// Tells the bundled engine whose job it is. Keeps the owners apart in another server's cache, as
  /// far as that server has a field for it.
  void add_context(const Job& job, net::HttpRequest& request) {
    prompt::JobContext context = context_of(*job.generation);
    if (!info_ || info_->has_foreign_cache) {
      const prompt::Custody custody = std::exchange(context.custody, prompt::JobContext().custody);
      const openai::ServerKind kind = traits_.dialect.kind;
      if (kind == openai::ServerKind::Vllm && !may_match(custody, {})) {
        const std::string salt = '"' + std::to_string(custody.owner) + '"';
        request.body = openai::MemberEdit().set("cache_salt", salt).apply(request.body);
      } else if (kind == openai::ServerKind::Llama && !is_whole(*job.generation) &&
                 !foreign_cache_.admit(custody, hashes_of_messages(request.body))) {
        request.body = openai::MemberEdit().set("cache_prompt", "false").apply(request.body);
      }
    }
    if (std::string header = to_header(context); !header.empty()) {
      request.headers.emplace_back(prompt::kContextHeader, std::move(header));
    }
  }

  static bool is_worth_reading_ahead(const Job& job) {
    const prompt::ChatGeneration* const chat = chat_of(job);
    return may_be_truncated(job) && !job.has_media &&
           (chat == nullptr || !chat->prompt.proposals) &&
           !std::visit([](const auto& it) { return it.is_background; }, *job.generation);
  }

  /// Tells the engine what is left of the chat if its next turn overflows the context. The engine
  /// reads that while it is idle.
  asio::awaitable<void> read_ahead(JobPtr job) {
    if (!info_) { co_return; }
    const openai::TruncatableChat next =
        openai::TruncatableChat(job->chat_body).with_next_turn(job->answer);
    const TurnBudget budget{info_->context_tokens, template_tokens_};
    ClientGroup::Member asking(beside_, callbacks_.connect(EngineQueries::kSilenceMax));
    TokenCounter counter(asking.client(), traits_.counting, traits_.fields.model);
    const auto cut = co_await fit_turns(counter, next, budget);
    if (cut.dropped == 0 || !info_) { co_return; }
    net::HttpRequest request{.method = "POST", .target = kAheadRoute};
    request.body = next.body(cut);
    const prompt::JobContext ahead{.custody = context_of(*job->generation).custody};
    request.headers.emplace_back(prompt::kContextHeader, to_header(ahead));
    std::ignore = co_await asking.client().fetch(std::move(request), kWholeBytesMax);
  }

  /// Ends a job with a failure that the engine's death may explain better: if it died, was_lost()
  /// comes first.
  asio::awaitable<void> fail(JobPtr job, Failure failure) {
    if (failure.kind == FailureKind::EngineFailed && !job->ended && !job->cancelled &&
        !job->starts_over) {
      callbacks_.on_broken();
      co_await net::sleep_for(job->pause, kVerdictMax);
      if (callbacks_.on_unable) { co_await examine_server(job, failure.message); }
      co_await slot_freed(job);  // if the answer took too long, the server still works on it
    }
    if (job->starts_over) {
      co_await start_over(job);
      co_return;
    }
    if (job->cancelled) { failure = {FailureKind::Cancelled, "cancelled"}; }
    end(*job, std::move(failure));
  }

  /// Tells a request that the server cannot take from a server that can take none, by a trial in
  /// the slot of the job that has failed.
  asio::awaitable<void> examine_server(JobPtr job, Sentence failure) {
    const auto is_open = [&] { return !job->ended && !job->cancelled && !job->starts_over; };
    // A GPU that is short of memory may still pass the trial.
    if (is_open() && !is_about_computing(failure)) {
      job->client = job_client();
      const bool answers = co_await passes_trial(job->client, info_->chats);
      if (answers) { co_return; }
    }
    if (!is_open()) { co_return; }
    callbacks_.on_unable(say("about", "the engine cannot answer", failure));
    co_await net::sleep_for(job->pause,
                            10 * kVerdictMax);  // until it has died, so that the job starts over
  }

  /// Restarts a job, of which nothing was passed on yet, when the engine is back.
  asio::awaitable<void> start_over(JobPtr job) {
    job->starts_over = false;
    while (!info_ && !job->ended && !job->cancelled) {
      co_await net::sleep_for(job->pause, std::chrono::hours(1));
    }
    if (job->cancelled) { end(*job, Failure{FailureKind::Cancelled, "cancelled"}); }
    if (job->ended) { co_return; }
    job->client = job_client();
    co_await begin(job);
  }

  /// Waits until the server has noticed that the connection is closed: then fewer slots are busy
  /// than there are jobs. A job that has not reached its slot yet will do so in a moment.
  asio::awaitable<void> slot_freed(JobPtr job) {
    if (traits_.slot_free_max <= Duration::zero()) { co_return; }
    ClientGroup::Member asking(
        beside_, callbacks_.connect(std::min(kSlotsSilenceMax, traits_.slot_free_max)));
    const auto begin = std::chrono::steady_clock::now();
    while (!job->ended && !job->starts_over &&
           std::chrono::steady_clock::now() - begin < traits_.slot_free_max) {
      const auto busy = co_await count_busy_slots(asking.client());
      if (busy && *busy < jobs_.size()) {
        ++events_;  // the server answers, so it is not stuck
        co_return;
      }
      co_await net::sleep_for(job->pause,
                              slot_poll_pause(std::chrono::steady_clock::now() - begin));
    }
  }

  void end(Job& job, JobEnd how) {
    if (std::exchange(job.ended, true)) { return; }
    if (std::holds_alternative<prompt::GenerationEnd>(how)) { deaths_.clear(job.fingerprint); }
    jobs_.erase(job.id);
    sink_.on_job_ended(job.id, std::move(how));
  }

  /// Measures the template's own tokens, so that most jobs need not have their tokens counted.
  asio::awaitable<void> measure_template() {
    ClientGroup::Member asking(beside_, callbacks_.connect(silence_max_));
    prompt::Conversation nothing(1);
    TokenCounter counter(asking.client(), traits_.counting, traits_.fields.model);
    const auto tokens = co_await counter.count(std::move(nothing), nullptr);
    if (tokens) { template_tokens_ = *tokens; }
  }

  /// Ends all jobs except those that may start over.
  void break_off(const Sentence& reason, const std::function<bool(Job&)>& may_start_over) {
    const auto jobs = jobs_;  // ending a job removes it
    for (const auto& [id, job] : jobs) {
      job->starts_over = may_start_over(*job);
      if (!job->starts_over) { end(*job, Failure{FailureKind::EngineFailed, reason}); }
      job->client.abort();
      job->pause.cancel();
    }
    beside_.abort_all();
  }

  /// Many servers are silent while they read a prompt, or work on an answer in one piece.
  [[nodiscard]] net::HttpClient job_client() const {
    return callbacks_.connect(kSilencesToRead * silence_max_);
  }

  asio::any_io_executor executor_;
  prompt::PromptTemplates templates_;
  Duration silence_max_;
  EngineSink& sink_;
  Callbacks callbacks_;
  std::map<JobId, JobPtr> jobs_;    // running; at most as many as slots
  std::optional<EngineInfo> info_;  // empty unless the engine is ready
  ServerTraits traits_;
  prompt::OpenCache foreign_cache_;
  std::optional<std::uint32_t> template_tokens_;
  ClientGroup beside_;  // requests that are not jobs
  EngineQueries queries_;
  std::uint64_t events_ = 0;
  std::multiset<std::uint64_t> asked_;  // fingerprints of the running queries
  DeathRecord deaths_;
  calls::KnownTools known_tools_;
  calls::ToolOrders tool_orders_;
  bool told_no_usage_ = false;
  net::TaskGroup tasks_;
  SharedRequests shared_{executor_, tasks_, [this] { return job_client(); }};
};

EngineJobs::EngineJobs(asio::any_io_executor executor, prompt::PromptTemplates templates,
                       Duration silence_max, EngineSink& sink, Callbacks callbacks)
    : impl_(std::make_unique<Impl>(executor, std::move(templates), silence_max, sink,
                                   std::move(callbacks))) {}
EngineJobs::~EngineJobs() = default;

void EngineJobs::start(JobId job, std::shared_ptr<const prompt::Generation> generation) {
  impl_->start(job, std::move(generation));
}
void EngineJobs::cancel(JobId job) { impl_->cancel(job); }
void EngineJobs::query(Query query, Engine::OnReply on_reply) {
  impl_->query(std::move(query), std::move(on_reply));
}
void EngineJobs::became_ready(const EngineInfo& info, ServerTraits traits) {
  impl_->became_ready(info, std::move(traits));
}
void EngineJobs::was_lost(const Sentence& reason) { impl_->was_lost(reason); }
void EngineJobs::died(const Sentence& reason, bool blames_requests) {
  impl_->died(reason, blames_requests);
}
void EngineJobs::stop(const Sentence& reason) { impl_->stop(reason); }
asio::awaitable<void> EngineJobs::drained() { return impl_->drained(); }
Awaited EngineJobs::awaited() const { return impl_->awaited(); }
std::uint64_t EngineJobs::events() const { return impl_->events(); }

}  // namespace murmur::engine
