#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/say.h"
#include "daemon/core/core_loop.h"
#include "daemon/core/model_identity.h"
#include "daemon/core/node_metrics.h"
#include "engine/engine.h"
#include "engine/reranker.h"
#include "node/events.h"

namespace murmur::daemon {

/// Connects the core to the node's own engine: passes jobs to it, and turns its events into inputs.
///
/// The engine is attached after construction, because it needs this object as its sink. It must
/// outlive the last step.
class EngineLink final : public engine::EngineSink {
 public:
  /// `loop` and `metrics` must outlive it.
  EngineLink(CoreLoop& loop, NodeMetrics& metrics) : loop_(loop), metrics_(metrics) {}

  /// Call it again for an engine with another model, after detach().
  void attach(engine::Engine& engine) { engine_ = &engine; }
  /// Makes the jobs wait for another engine, or end. Those that already generate something end with
  /// this engine.
  void detach(const Sentence& reason);
  /// Makes new jobs wait while other models need the memory. Running ones go on.
  void set_aside();
  [[nodiscard]] bool is_set_aside() const { return is_set_aside_; }
  /// Says that no engine will be ready soon, so that no job waits for one.
  void do_without(const Sentence& reason);
  /// While it is held, an engine that is ready takes queries, but gets no jobs.
  void hold(bool holds);
  /// Names a model that is not ready yet, so that a request for it learns why.
  void expect(std::string model) { info_ = {.model = std::move(model)}; }
  /// Tells the members how the model is split, or how much memory it lacks.
  void announce(const membership::SplitFacts& split) {
    loop_.tell(node::SplitChanged{split, gpu_});
  }
  /// Takes effect with the next announce().
  void set_gpu(const membership::GpuFacts& gpu) { gpu_ = gpu; }
  /// Returns the tokens a second of this engine's latest jobs that had about a page, and no help.
  [[nodiscard]] const std::vector<double>& paces(bool of_prefill) const {
    return of_prefill ? prefill_paces_ : decode_paces_;
  }
  /// Sets the hashes by which other nodes recognise equal models, also while the engine runs.
  void set_hashes(ModelHashes hashes);
  void set_offered(std::uint32_t mebibytes) { offered_mebibytes_ = mebibytes; }
  /// Withdraws or renews the offer to guess for members. Each start of an engine renews it.
  void set_can_guess(bool can_guess);

  [[nodiscard]] const ModelHashes& hashes() const { return hashes_; }
  /// Fills in the partners, the guessers and, unless null, the holders for a job of this engine.
  using FindPartners =
      std::function<prompt::Helpers(const EngineLink& writer, const prompt::Custody& text)>;
  void find_partners_with(FindPartners find) { find_partners_ = std::move(find); }
  void find_partners_as(const EngineLink& other) { find_partners_ = other.find_partners_; }

  void perform(const node::StartJob& start);
  void perform(const node::CancelJob& cancel) { engine_->cancel(cancel.job); }
  /// Implements http::NodeService::query().
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done);

  [[nodiscard]] bool ready() const { return ready_; }
  /// Returns when an engine last became ready; the start if none has.
  [[nodiscard]] Instant ready_at() const { return ready_at_; }
  /// Describes the last engine that was ready or expected; empty if there was none.
  [[nodiscard]] const engine::EngineInfo& info() const { return info_; }

  void on_engine_ready(const engine::EngineInfo& info) override;
  void on_engine_lost(const Sentence& reason) override;
  void on_generated(JobId job, prompt::Delta delta) override;
  void on_job_ended(JobId job, std::variant<prompt::GenerationEnd, Failure> end) override;

 private:
  void tell_ready();
  void note_paces(const prompt::GenerationEnd& end);

  CoreLoop& loop_;
  NodeMetrics& metrics_;
  engine::Engine* engine_ = nullptr;
  ModelHashes hashes_;
  membership::GpuFacts gpu_;
  std::vector<double> prefill_paces_;
  std::vector<double> decode_paces_;
  FindPartners find_partners_;
  std::uint32_t offered_mebibytes_ = 0;
  engine::EngineInfo info_;
  bool is_held_ = false;
  Sentence absence_;  // the reason of do_without(), until an engine is ready
  bool ready_ = false;
  bool is_set_aside_ = false;
  bool can_guess_ = true;
  Instant ready_at_{Duration::zero()};
};

/// Connects the core to the node's reranker: tells it which one there is, and answers each of its
/// rankings once. Without attach() the node has none.
class RerankerLink {
 public:
  /// Returns the path of the reranker that the node should use now; empty: none.
  using FindModel = std::function<std::string()>;

  /// `tell` gives an input to the core.
  explicit RerankerLink(std::function<void(node::Input)> tell) : tell_(std::move(tell)) {}

  /// `reranker` must outlive the last step.
  void attach(engine::Reranker& reranker, FindModel find_model);
  void attach_as(const RerankerLink& other) { attach(*other.reranker_, other.find_model_); }
  /// Tells the core if a reranker has been pulled or removed. Call it before a run that may rank.
  void refresh();
  void perform(const node::RankTexts& order);

 private:
  std::function<void(node::Input)> tell_;
  engine::Reranker* reranker_ = nullptr;
  FindModel find_model_;
  std::string model_path_;  // empty: none
};

}  // namespace murmur::daemon
