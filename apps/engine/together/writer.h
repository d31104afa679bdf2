#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "../steps.h"
#include "model.h"
#include "pipeline.h"

namespace murmur::together {

/// The writer's knowledge from earlier prompts.
struct Experience {
  bool is_forced = false;  ///< it shares every prompt that it can, and waits long; for tests
  std::optional<Measurement> own;
  /// Asking costs a little, so after a plan without a gain only a longer prompt asks again soon.
  std::uint32_t futile_tokens = 0;
  std::chrono::steady_clock::time_point futile_until;
};

/// Computes a step of the server without partners, and learns its pace.
[[nodiscard]] ggml_status compute_alone(const Model& model, const hooks::Step& batch,
                                        ggml_cgraph* graph, ggml_cplan* plan);

/// The reading of one prompt by the engine that will write the answer. Its cache is complete after
/// every step, so it can go on alone at any time.
class Reading {
 public:
  Reading(const Model& model, Experience& experience, std::string place,
          std::vector<std::string> tickets);

  /// Returns the position at which the next step ends, or 0 to leave that step to the server.
  [[nodiscard]] std::int32_t plan_step(const PromptStep& step);
  /// Computes the graph of the step that plan_step() has just planned.
  [[nodiscard]] ggml_status compute(const hooks::Step& batch, ggml_cgraph* graph, ggml_cplan* plan);
  /// Returns, once, the tickets of the partners whose work was used. Any thread may call it.
  [[nodiscard]] std::vector<std::string> take_helpers();
  /// Dismisses the partners, and logs the reason unless it is null. Idempotent.
  void go_on_alone(const char* why);

 private:
  void find_partners(const PromptStep& step, std::uint32_t tokens);
  void start(const PromptStep& step, std::uint32_t tokens, const Measurement& own,
             std::vector<std::size_t> offered);
  [[nodiscard]] std::vector<std::string> wait_for_results(std::uint32_t tokens);
  /// Returns cost_at() for the next tokens.
  [[nodiscard]] double mean_cost(std::uint32_t tokens) const;
  [[nodiscard]] Duration patience(double seconds) const;

  const Model& model_;
  Experience& experience_;
  std::string place_;
  std::vector<std::string> tickets_;
  bool is_over_ = false;
  std::unique_ptr<Pipeline> pipeline_;
  std::vector<Plan::Share> shares_;  // empty until the partners have their orders
  std::vector<std::uint32_t> ends_;
  std::size_t steps_done_ = 0;
  std::uint32_t position_ = 0;
  double saved_token_s_ = 0;  // the writer's own time for one token in the partners' layers
  double credit_s_ = 0;       // how much longer than that it may wait
  std::mutex helpers_mutex_;
  std::vector<std::string> helpers_;
};

}  // namespace murmur::together
