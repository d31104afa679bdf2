#include "engine/scripted_engine.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/prompt/prompt_template.h"
#include "api/chat/api_error.h"
#include "api/chat/chat_chunk.h"
#include "api/chat/chat_request.h"
#include "api/chat/token_odds.h"
#include "base/failure.h"
#include "base/result.h"
#include "base/say.h"
#include "engine/script.h"

namespace murmur::engine {
namespace {

/// A script's answer to one generation, prepared before any of it is sent.
struct ScriptedAnswer {
  ScriptRule rule;
  std::vector<std::string> tokens;  ///< of the answer, limited by max_tokens
  prompt::FinishReason finish = prompt::FinishReason::Stop;
  prompt::Usage usage;
  std::string plain_model;  ///< for a plain generation: the model's name in the client's request

  /// Returns how many tokens are sent together, so that a high rate needs at most 200 timers a
  /// second.
  [[nodiscard]] std::size_t tokens_per_tick() const;
};

/// Returns the error for a request that a script cannot answer.
openai::ApiError not_in_a_script(const std::string& path) {
  return {.status = 501,
          .message = path + " needs a model, but this node answers from a script",
          .type = "not_supported_error",
          .code = "not_supported"};
}

bool is_space(char byte) { return byte == ' ' || byte == '\n' || byte == '\t' || byte == '\r'; }

/// Splits a text into words, each with the white space before it.
std::vector<std::string> split_tokens(const std::string& text) {
  std::vector<std::string> tokens;
  auto at = text.begin();
  while (at != text.end()) {
    const auto word = std::find_if_not(at, text.end(), is_space);
    const auto end = std::find_if(word, text.end(), is_space);
    tokens.emplace_back(at, end);
    at = end;
  }
  return tokens;
}

constexpr double kTickSeconds = 0.005;

/// The input of a generation of either kind, as a model would get it.
struct Reading {
  prompt::Conversation messages;
  prompt::Sampling sampling;
  std::string plain_model;
  prompt::AnswerFormPtr form;
};

Failure not_played(const std::string& path) {
  const openai::ApiError error = not_in_a_script(path);
  Failure failure{FailureKind::BadRequest, error.message};
  failure.said = std::make_shared<const openai::EngineReply>(
      openai::EngineReply{error.status, openai::to_json(error)});
  return failure;
}

Result<Reading, Failure> read(const prompt::Generation& generation,
                              const prompt::PromptTemplates& templates) {
  if (const auto* chat = std::get_if<prompt::ChatGeneration>(&generation)) {
    return Reading{render(chat->prompt, templates), chat->sampling, {}, chat->form};
  }
  const openai::PlainRequest& plain = *openai::plain_request_of(generation);
  if (plain.api_format != openai::ApiFormat::Chat) { return not_played(plain.path); }
  auto request = openai::RequestBody(plain.body).chat();
  if (!request) { return Failure{FailureKind::BadRequest, request.error().message}; }
  return Reading{*request->chat.prompt.conversation, std::move(request->chat.sampling),
                 std::move(request->head.model), request->chat.form};
}

std::uint32_t count_tokens(const prompt::Conversation& messages) {
  std::size_t tokens = 0;
  for (const prompt::Message& message : messages) {
    tokens += split_tokens(message.content).size();
  }
  return static_cast<std::uint32_t>(tokens);
}

std::size_t ScriptedAnswer::tokens_per_tick() const {
  if (rule.tokens_per_s <= 0) { return std::max<std::size_t>(tokens.size(), 1); }
  return static_cast<std::size_t>(std::max(1.0, std::round(rule.tokens_per_s * kTickSeconds)));
}

/// Prepares the answer. Fails if a plain body is invalid, or if no rule matches.
Result<ScriptedAnswer, Failure> answer_from(const Script& script,
                                            const prompt::Generation& generation,
                                            const prompt::PromptTemplates& templates) {
  auto reading = read(generation, templates);
  if (!reading) { return reading.error(); }
  const std::string question(question_of(reading->messages));
  const ScriptRule* const rule = script.match(question);
  if (rule == nullptr) {
    return Failure{FailureKind::EngineFailed, "no rule of the script matches this prompt"};
  }
  ScriptedAnswer answer{.rule = *rule, .plain_model = std::move(reading->plain_model)};
  if (!reading->form || reading->form->fields.find(R"("logprobs":true)") == std::string::npos) {
    answer.rule.odds.clear();
  }
  answer.tokens = split_tokens(rule->echo ? question : rule->answer);
  if (rule->end == ScriptEnd::Length) { answer.finish = prompt::FinishReason::Length; }
  const std::size_t most = reading->sampling.max_tokens.value_or(UINT32_MAX);
  if (answer.tokens.size() > most) {
    answer.tokens.resize(most);
    answer.finish = prompt::FinishReason::Length;
  }
  answer.usage = {count_tokens(reading->messages),
                  static_cast<std::uint32_t>(answer.tokens.size())};
  return answer;
}

}  // namespace

namespace asio = boost::asio;
using boost::system::error_code;
namespace {

constexpr Duration kForEver = std::chrono::hours(24 * 365);

/// One running job. Until it has ended, it always waits for its timer exactly once, so a
/// cancellation only needs to end that wait.
struct ScriptedJob {
  ScriptedJob(const asio::any_io_executor& executor, JobId job_id,
              std::shared_ptr<const prompt::Generation> to_generate)
      : id(job_id),
        generation(std::move(to_generate)),
        timer(executor) {}

  [[nodiscard]] bool has_events() const {
    const auto* const chat = std::get_if<prompt::ChatGeneration>(generation.get());
    return chat == nullptr || chat->form != nullptr;
  }
  [[nodiscard]] std::uint32_t choices() const {
    const auto* const chat = std::get_if<prompt::ChatGeneration>(generation.get());
    return chat != nullptr && chat->form ? chat->form->choices : 1;
  }
  [[nodiscard]] openai::CompletionHead head() const {
    return {"chatcmpl-scripted-" + std::to_string(id.value), answer.plain_model, 0};
  }

  const JobId id;
  const std::shared_ptr<const prompt::Generation> generation;
  asio::steady_timer timer;
  ScriptedAnswer answer;
  std::size_t next_token = 0;
  std::uint32_t choice = 0;
  bool cancelled = false;
  bool ended = false;
};
using ScriptedJobPtr = std::shared_ptr<ScriptedJob>;

}  // namespace

class ScriptedEngine::Impl : public std::enable_shared_from_this<Impl> {
 public:
  using OnReply = Engine::OnReply;

  Impl(const asio::any_io_executor& executor, Script script, EngineSink& sink,
       prompt::PromptTemplates templates)
      : executor_(executor),
        script_(std::move(script)),
        templates_(std::move(templates)),
        sink_(sink),
        restart_timer_(executor) {}

  [[nodiscard]] EngineInfo info() const {
    EngineInfo info;
    info.model = script_.model;
    info.context_tokens = script_.context_tokens;
    info.selection_mode = templates_.select.selection_mode();
    info.aggregates = script_.aggregates;
    return info;
  }

  void become_ready_after(Duration time) {
    restart_timer_.expires_after(time);
    restart_timer_.async_wait([self = shared_from_this()](error_code error) {
      if (error || self->closed_) { return; }
      self->ready_ = true;
      self->sink_.on_engine_ready(self->info());
    });
  }

  void start(JobId id, std::shared_ptr<const prompt::Generation> generation) {
    const auto job = std::make_shared<ScriptedJob>(executor_, id, std::move(generation));
    jobs_.emplace(id, job);
    after(Duration::zero(), job, &Impl::begin);
  }

  void cancel(JobId id) {
    const auto found = jobs_.find(id);
    if (found == jobs_.end()) { return; }
    found->second->cancelled = true;
    found->second->timer.cancel();
  }

  void answer(const std::string& path, OnReply on_reply) {
    asio::post(executor_, [self = shared_from_this(), error = not_in_a_script(path),
                           on_reply = std::move(on_reply)] {
      on_reply(openai::EngineReply{error.status, openai::to_json(error)});
    });
  }

  void close() {
    closed_ = true;
    restart_timer_.cancel();
    for (const auto& [id, job] : jobs_) { job->timer.cancel(); }
    jobs_.clear();
  }

 private:
  using Step = void (Impl::*)(const ScriptedJobPtr& job);

  void after(Duration time, const ScriptedJobPtr& job, Step step) {
    job->timer.expires_after(time);
    wait(job, step);
  }

  void wait(const ScriptedJobPtr& job, Step step) {
    job->timer.async_wait([self = shared_from_this(), job, step](error_code) {
      if (self->closed_ || job->ended) { return; }
      if (job->cancelled) {
        self->end(job, Failure{FailureKind::Cancelled, "cancelled"});
      } else {
        ((*self).*step)(job);
      }
    });
  }

  void begin(const ScriptedJobPtr& job) {
    if (!ready_) {
      return end(job, Failure{FailureKind::EngineUnavailable, say("engine_not_running")});
    }
    auto answer = answer_from(script_, *job->generation, templates_);
    if (!answer) { return end(job, answer.error()); }
    job->answer = std::move(*answer);
    if (!script_.service_times.empty()) { take_service_time(job->answer.rule); }
    if (job->has_events()) { send_event(job, openai::role_chunk(job->head())); }
    after(job->answer.rule.ttft, job, &Impl::tick);
  }

  void take_service_time(ScriptRule& rule) {
    rule.ttft = script_.service_times[next_service_time_];
    rule.tokens_per_s = 0;
    next_service_time_ = (next_service_time_ + 1) % script_.service_times.size();
  }

  void tick(const ScriptedJobPtr& job) {
    const auto& tokens = job->answer.tokens;
    const std::size_t count =
        std::min(job->answer.tokens_per_tick(), tokens.size() - job->next_token);
    send_tokens(job, count);
    if (job->next_token == tokens.size()) { return conclude(job); }
    // Counts from the time at which this tick was due, not from now, so the rate is right on a busy
    // machine.
    const double pause_s = static_cast<double>(count) / job->answer.rule.tokens_per_s;
    job->timer.expires_at(job->timer.expiry() + from_seconds(pause_s));
    wait(job, &Impl::tick);
  }

  void send_tokens(const ScriptedJobPtr& job, std::size_t count) {
    if (count == 0) { return; }
    prompt::Delta delta;
    if (job->next_token == 0) { delta.odds = job->answer.rule.odds; }
    for (std::size_t i = 0; i < count; ++i) { delta.text += job->answer.tokens[job->next_token++]; }
    delta.tokens = static_cast<std::uint32_t>(count);
    delta.choice = job->choice;
    if (job->has_events()) {
      const auto write = delta.odds.empty() ? openai::delta_chunk : openai::odds_chunk;
      delta.event = std::make_shared<const std::string>(write(job->head(), delta));
    }
    sink_.on_generated(job->id, std::move(delta));
  }

  void send_event(const ScriptedJobPtr& job, std::string event) {
    prompt::Delta delta;
    delta.event = std::make_shared<const std::string>(std::move(event));
    delta.choice = job->choice;
    sink_.on_generated(job->id, std::move(delta));
  }

  void conclude(const ScriptedJobPtr& job) {
    switch (job->answer.rule.end) {
      case ScriptEnd::Stop:
      case ScriptEnd::Length: return complete(job);
      case ScriptEnd::Fail:
        return end(job, Failure{FailureKind::EngineFailed, job->answer.rule.message});
      case ScriptEnd::Hang: return after(kForEver, job, &Impl::conclude);
      case ScriptEnd::Crash: return crash(job->answer.rule.restart);
    }
  }

  void complete(const ScriptedJobPtr& job) {
    if (job->has_events()) {
      send_event(job, openai::finish_chunk(job->head(), job->answer.finish, nullptr));
    }
    if (++job->choice < job->choices()) {
      job->next_token = 0;
      return after(job->answer.rule.ttft, job, &Impl::tick);
    }
    prompt::Usage usage = job->answer.usage;
    usage.completion_tokens *= job->choices();
    if (job->has_events()) { send_event(job, openai::usage_chunk(job->head(), usage)); }
    end(job, prompt::GenerationEnd{.finish = job->answer.finish, .usage = usage});
  }

  void crash(Duration away) {
    const Sentence reason = say("engine_restarts", say("engine_crashed_by_script"));
    ready_ = false;
    sink_.on_engine_lost(reason);  // must precede the ends of its jobs: see EngineSink
    const auto jobs = jobs_;       // ending a job removes it
    for (const auto& [id, job] : jobs) {
      end(job, Failure{FailureKind::EngineFailed, reason});
      job->timer.cancel();
    }
    become_ready_after(away);
  }

  void end(const ScriptedJobPtr& job, std::variant<prompt::GenerationEnd, Failure> how) {
    if (std::exchange(job->ended, true)) { return; }
    jobs_.erase(job->id);
    sink_.on_job_ended(job->id, std::move(how));
  }

  asio::any_io_executor executor_;
  Script script_;
  prompt::PromptTemplates templates_;
  EngineSink& sink_;
  asio::steady_timer restart_timer_;
  std::map<JobId, ScriptedJobPtr> jobs_;  // running; the node limits them to its slots
  std::size_t next_service_time_ = 0;
  bool ready_ = false;
  bool closed_ = false;
};

ScriptedEngine::ScriptedEngine(asio::any_io_executor executor, Script script, EngineSink& sink,
                               prompt::PromptTemplates templates)
    : impl_(std::make_shared<Impl>(executor, std::move(script), sink, std::move(templates))) {}
ScriptedEngine::~ScriptedEngine() { impl_->close(); }

void ScriptedEngine::launch() { impl_->become_ready_after(Duration::zero()); }
EngineInfo ScriptedEngine::info() const { return impl_->info(); }
void ScriptedEngine::start(JobId job, std::shared_ptr<const prompt::Generation> generation) {
  impl_->start(job, std::move(generation));
}
void ScriptedEngine::cancel(JobId job) { impl_->cancel(job); }
void ScriptedEngine::query(Query query, OnReply on_reply) {
  impl_->answer(query.path, std::move(on_reply));
}

}  // namespace murmur::engine
