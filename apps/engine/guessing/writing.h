#pragma once

#include <llama-cpp.h>
#include <murmur_prompt_hooks.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "call.h"
#include "guesser.h"
#include "vocabulary.h"
#include "worth.h"

namespace murmur::guessing {

using Clock = std::chrono::steady_clock;

/// The limits within which guesses change no bit of a model's results.
struct Exactness {
  std::size_t guesses = 0;  ///< in one step
  std::size_t tokens = 0;   ///< of the text
};

/// Compares steps of several sizes. Empties the context's cache.
[[nodiscard]] Exactness exactness_of(llama_context* context);

/// Holds the models and measurements that all of an engine's answers share.
struct Workshop {
  llama_model* model = nullptr;
  Exactness exact;
  bool is_forced = false;  ///< for tests: it waits for guesses, and checks all
  StepCosts costs;

  struct Member {
    HitRates rates;
    Clock::time_point useless_until;
  };
  std::map<std::string, Member> members;  ///< by ticket
  HitRates of_text;
  HitRates of_small_model;
  /// The steps that the small model may still waste. What it saves is added.
  double credit = 16;

  llama_model_ptr small_model;
  std::mutex guesser_mutex;
  std::unique_ptr<Guesser> guesser;  ///< with the small model, or else with `model`, for members
  int guesser_task = -1;             ///< whose text it has
};

/// Finds the guesses for one answer. Only helpers() is for other threads than the server's.
class Writing {
 public:
  /// The tickets lead to members that may guess, the best first.
  Writing(Workshop& shop, std::string place, std::vector<std::string> tickets);

  /// Lets a member read the text, unless one does.
  void call_member(std::span<const Token> text);
  [[nodiscard]] Tokens guess(hooks::WritingStep step);
  /// Learns how many of the last guesses were right.
  void note_hits(std::size_t hits);
  /// Returns each member's right guesses, by its ticket.
  [[nodiscard]] std::map<std::string, std::size_t> helpers();

 private:
  enum Source : std::uint8_t { OwnText, Member, SmallModel };
  struct Offer {
    Line line;
    HitRates* rates = nullptr;
    StepCosts::Choice choice = {};
  };

  void learn(std::span<const Token> text);
  void offer(Source source, Line line, HitRates& rates, std::size_t most);
  void ask_member(const hooks::WritingStep& step);
  [[nodiscard]] bool needs_small_model(const hooks::WritingStep& step);
  void ask_small_model(const hooks::WritingStep& step);

  Workshop& shop_;
  Vocabulary vocabulary_;
  std::string place_;
  std::vector<std::string> tickets_;  // the first one is in the call
  std::optional<Call> call_;
  Clock::time_point next_call_at_;
  std::size_t told_member_ = 0;  // tokens
  std::size_t told_small_model_ = 0;
  double small_model_gain_ = 0;  // in steps, without its reading
  double member_share_ = 0;      // of the latest steps, for which it had a right guess

  std::size_t prompt_tokens_ = 0;
  std::size_t tokens_ = 0;  // before the last step
  std::array<Offer, 3> offers_;
  Source taken_ = OwnText;
  std::size_t checked_ = 0;
  std::optional<Clock::time_point> stepped_at_;  // if the step was this answer's alone

  std::mutex helpers_mutex_;
  std::map<std::string, std::size_t> helpers_;
};

}  // namespace murmur::guessing
