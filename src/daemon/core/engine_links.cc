#include "daemon/core/engine_links.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <cstdint>
#include <vector>

#include "api/json/json_writer.h"
#include "base/say.h"
#include "base/text.h"
#include "models/names.h"
#include "node/sharing.h"

namespace murmur::daemon {
namespace {

membership::Guessing guessing_of(const engine::EngineInfo& info, bool can_guess) {
  using enum membership::Guessing;
  if (!info.guesses) { return None; }
  if (!info.helps_members || !can_guess) { return Takes; }
  return info.has_guesser ? HasSmallModel : Gives;
}

}  // namespace

void EngineLink::detach(const Sentence& reason) {
  ready_ = false;
  absence_ = {};
  loop_.tell(node::EngineLost{.reason = reason, .is_set_aside = is_set_aside_});
}

void EngineLink::set_aside() {
  is_set_aside_ = true;
  detach({});
  absence_ = say("model_set_aside");
}

void EngineLink::do_without(const Sentence& reason) {
  ready_ = is_set_aside_ = false;
  absence_ = reason;
  loop_.tell(node::EngineLost{.reason = reason, .is_lasting = true});
}

void EngineLink::perform(const node::StartJob& start) {
  constexpr std::uint32_t kGuessedMin = 8;  // tokens
  constexpr std::size_t kFetchedBytesMin = 512;
  const auto* const chat = std::get_if<prompt::ChatGeneration>(start.generation.get());
  const auto* const plain = std::get_if<prompt::PlainGeneration>(start.generation.get());
  const prompt::JobContext context = context_of(*start.generation);
  // The model may have been split since the node accepted the job.
  if (auto refusal = node::refusal_at(info_.place, info_.model, context.custody)) {
    return loop_.tell(node::JobEnded{start.job, *std::move(refusal)});
  }
  // Siblings come from a vote, which occupies the other members too.
  const bool takes_help = chat != nullptr ? chat->sampling.siblings <= 1
                                          : plain->generations == 1 && plain->request->api_format ==
                                                                           openai::ApiFormat::Chat;
  if (!takes_help || context.is_background || !find_partners_ ||
      !may_get(context.custody, {prompt::Recipient::Role::Helper}) ||
      !(info_.reads_together || info_.guesses || info_.has_states)) {
    return engine_->start(start.job, start.generation);
  }
  prompt::Generation shared = *start.generation;
  prompt::Helpers helpers = find_partners_(*this, context.custody);
  if (prompt::text_bytes(shared) < kFetchedBytesMin) { helpers.holders = {}; }
  if (chat != nullptr && chat->sampling.max_tokens.value_or(kGuessedMin) < kGuessedMin) {
    helpers.guessers = {};
  }
  std::visit([&](auto& it) { it.helpers = std::move(helpers); }, shared);
  engine_->start(start.job, std::make_shared<const prompt::Generation>(std::move(shared)));
}

void EngineLink::query(std::string path, std::shared_ptr<const std::string> body,
                       std::function<void(std::variant<openai::EngineReply, Failure>)> done) {
  // Polling must not cause a load. A llama-server that sleeps answers likewise.
  if (is_set_aside_ && path == "/props" && !body && !info_.props.empty()) {
    return done(openai::EngineReply{
        200, openai::MemberEdit().set("is_sleeping", "true").apply(info_.props)});
  }
  if (!ready_) {
    const char* const usual =
        info_.model.empty() ? "the engine is still loading" : "the engine is being restarted";
    const Sentence why = absence_.empty() ? Sentence(usual) : absence_;
    return done(Failure{FailureKind::EngineUnavailable, why, std::chrono::seconds(1)});
  }
  engine::Query query{.method = body ? "POST" : "GET", .path = std::move(path)};
  query.body = std::move(body);
  engine_->query(std::move(query), std::move(done));
}

void EngineLink::on_engine_ready(const engine::EngineInfo& info) {
  info_ = info;
  prefill_paces_ = decode_paces_ = {};
  ready_ = can_guess_ = true;
  const bool has_returned = std::exchange(is_set_aside_, false);
  absence_ = {};
  ready_at_ = loop_.now();
  if (!has_returned) { metrics_.engine_ready(); }
  spdlog::info("engine ready: {} ({:.1f} M parameters, context {})", info.model,
               static_cast<double>(info.parameters) * 1e-6, info.context_tokens);
  if (info.place.is_outside) {
    spdlog::info(
        "its server is outside the home: it gets no exam without --exam, and no text of a member "
        "without that member's --allow-outside");
  }
  if (info.sees) { spdlog::info("the model sees pictures"); }
  if (!info.gpu.empty()) { spdlog::info("the engine uses the GPU {}", info.gpu); }
  if (info.chats && info.chat_template.empty() && info.parameters > 0) {  // a script has neither
    spdlog::warn("{} has no chat template: using llama.cpp's default", info.model);
  }
  tell_ready();
}

void EngineLink::set_hashes(ModelHashes hashes) {
  if (hashes == hashes_) { return; }
  hashes_ = std::move(hashes);
  if (ready_) { tell_ready(); }
}

void EngineLink::set_can_guess(bool can_guess) {
  if (std::exchange(can_guess_, can_guess) != can_guess && ready_) { tell_ready(); }
}

void EngineLink::hold(bool holds) {
  if (std::exchange(is_held_, holds) && ready_) { tell_ready(); }
}

void EngineLink::tell_ready() {
  if (is_held_) { return; }
  const engine::EngineInfo& info = info_;
  const std::uint64_t parameters =
      info.parameters > 0 ? info.parameters : moa::parameters_in(info.model);
  loop_.tell(node::EngineReady{info.model, info.context_tokens, parameters, hashes_.key,
                               info.selection_mode, !info.gpu.empty(), info.aggregates,
                               info.reads_ahead, info.can_think, offered_mebibytes_, info.sees,
                               info.lacks_tools, hashes_.whole, guessing_of(info, can_guess_),
                               info.place, info.decides_calls});
}

void EngineLink::on_engine_lost(const Sentence& reason) {
  spdlog::error("engine lost: {}", reason.text());
  detach(reason);
}

void EngineLink::on_generated(JobId job, prompt::Delta delta) {
  metrics_.generated(delta.tokens);
  loop_.tell(node::Generated{job, std::move(delta)});
}

void EngineLink::note_paces(const prompt::GenerationEnd& end) {
  const prompt::Usage& usage = end.usage;
  const auto note = [](std::vector<double>& paces, double pace) {
    constexpr std::size_t kPacesMax = 16;
    if (paces.size() == kPacesMax) { paces.erase(paces.begin()); }
    paces.push_back(pace);
  };
  if (usage.prompt_tokens > 1500) { return; }
  // A member's help says nothing about this device.
  if (usage.completion_tokens >= 16 && end.guessed_by.empty()) {
    note(decode_paces_, tokens_per_s(usage, end.timings));
  }
  const double prefill_s = to_seconds(end.timings.ttft - end.timings.queue_wait);
  if (usage.prompt_tokens >= usage.cached_tokens + 128 && prefill_s > 0 && end.read_with.empty()) {
    note(prefill_paces_, (usage.prompt_tokens - usage.cached_tokens) / prefill_s);
  }
}

void EngineLink::on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) {
  const auto* const done = std::get_if<prompt::GenerationEnd>(&end);
  if (done != nullptr) {
    metrics_.prompt_read(done->usage.prompt_tokens);
    note_paces(*done);
  }
  loop_.tell(node::JobEnded{job, std::move(end)});
}

void RerankerLink::attach(engine::Reranker& reranker, FindModel find_model) {
  reranker_ = &reranker;
  find_model_ = std::move(find_model);
}

void RerankerLink::refresh() {
  if (reranker_ == nullptr) { return; }
  std::string path = find_model_();
  if (path == model_path_) { return; }
  model_path_ = std::move(path);
  tell_(node::RerankerChanged{models::stem_of(models::base_name(model_path_))});
}

void RerankerLink::perform(const node::RankTexts& order) {
  const RankingId ranking = order.ranking;
  if (model_path_.empty()) {
    return tell_(node::TextsRanked{ranking, {}, say("reranker_removed")});
  }
  const auto on_scores = [this, ranking](Result<std::vector<double>> scores) {
    if (scores) { return tell_(node::TextsRanked{ranking, *std::move(scores)}); }
    spdlog::warn("the reranker failed: {}", printable(scores.error().message));
    tell_(node::TextsRanked{ranking, {}, scores.error().message});
  };
  reranker_->rank({model_path_, order.query, order.texts}, on_scores);
}

}  // namespace murmur::daemon
