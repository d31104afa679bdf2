#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sources.h"

namespace murmur::guessing {

/// Returns Workshop::exact_guesses, by comparing steps of several sizes. Empties the cache.
[[nodiscard]] std::size_t exact_guesses_of(llama_context* context);

/// Times steps of each size for up to a few seconds, since a GPU changes its kernels with the size.
/// That also lets its driver compile them before an answer waits. Empties the cache.
[[nodiscard]] StepCosts measure_steps(llama_context* context);

/// Chooses each step's guesses for one answer, among the drafts of all sources.
class Writing {
 public:
  Writing(Workshop& shop, std::string place, std::vector<std::string> tickets);

  [[nodiscard]] Members& members() { return members_; }
  [[nodiscard]] Tokens guess(WritingStep next);
  /// Learns how many of the last guesses were right.
  void note_hits(std::size_t hits) const;

 private:
  struct Offer {
    Source* source = nullptr;
    Line line;
    StepCosts::Choice choice = {};
  };

  void learn(Step& step);
  void ask(Source& source, Step& step);

  Workshop& shop_;
  Members members_;
  std::vector<std::unique_ptr<Source>> own_;
  std::size_t prompt_tokens_ = 0;
  std::size_t tokens_ = 0;  // before the last step
  std::vector<Offer> offers_;
  Offer taken_;
  std::optional<Clock::time_point> stepped_at_;  // if the step was this answer's alone
};

}  // namespace murmur::guessing
