#pragma once

#include <llama-cpp.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "../steps.h"
#include "answers/prompt/custody.h"
#include "call.h"
#include "guesser.h"
#include "head.h"
#include "worth.h"

namespace murmur::guessing {

using Clock = std::chrono::steady_clock;

/// Holds the models and measurements that all of an engine's answers share.
struct Workshop {
  llama_model* model = nullptr;
  llama_context* context = nullptr;
  std::size_t exact_guesses = 0;  ///< so many in a step change no bit of the model's results
  bool is_forced = false;         ///< for tests: it waits for guesses, and checks all
  bool guesses_from_text = true;
  StepCosts costs;

  struct Record {
    HitRates rates;
    Clock::time_point useless_until;  ///< for a member
    double credit = 16;  ///< the steps that a model here may still waste; what it saves is added
  };
  std::map<std::string, Record> members;  ///< by ticket
  Record of_text;
  Record of_calls;
  Record of_head;
  Record of_small_model;

  struct KeptCall {
    prompt::Custody custody;
    std::string text = {};  ///< only for the server's thread
  };
  bool keeps_calls = false;  ///< only beside a prompt cache, whose erasures also drop them
  std::mutex calls_mutex;
  std::deque<std::shared_ptr<KeptCall>> calls;  ///< the latest tool calls

  llama_model_ptr head_file;
  std::unique_ptr<Head> head;
  llama_model_ptr small_model;
  std::mutex guesser_mutex;
  std::unique_ptr<Guesser> guesser;  ///< with the small model, or else with `model`, for members
  int guesser_task = -1;             ///< whose text it has
};

struct Step : WritingStep {
  std::size_t answered = 0;  ///< the tokens of the text after its prompt
  std::size_t written = 0;   ///< by the last step, if that was this answer's alone; otherwise 0
  bool is_served = false;    ///< a cheaper source is good enough
};

/// Drafts tokens for one answer.
class Source {
 public:
  explicit Source(Workshop& shop) : shop_(&shop) {}
  virtual ~Source() = default;
  Source(const Source&) = delete;
  Source& operator=(const Source&) = delete;

  /// Returns a line in the target's tokens, which may be empty.
  [[nodiscard]] virtual Line draft(const Step& step) = 0;
  /// Requires a draft that was not empty.
  [[nodiscard]] virtual Workshop::Record& record() = 0;
  /// Learns that the target has verified some of the last draft, and accepted `hits` tokens.
  virtual void accept(std::size_t /*checked*/, std::size_t /*hits*/) {}

 protected:
  [[nodiscard]] Workshop& shop() const { return *shop_; }

 private:
  Workshop* shop_;
};

/// Only helpers() is for other threads than the server's.
class Members final : public Source {
 public:
  /// The tickets lead to members that may guess, the best first.
  Members(Workshop& shop, std::string place, std::vector<std::string> tickets);

  [[nodiscard]] Line draft(const Step& step) override;
  [[nodiscard]] Workshop::Record& record() override { return shop().members[tickets_[0]]; }
  void accept(std::size_t checked, std::size_t hits) override;

  /// Lets a member read the text, unless one does.
  void call(std::span<const Token> text);
  void hang_up() { call_.reset(); }
  [[nodiscard]] bool are_useful();
  /// Returns each member's right guesses, by its ticket.
  [[nodiscard]] std::map<std::string, std::size_t> helpers();

 private:
  std::string place_;
  std::vector<std::string> tickets_;  // the first one is in the call
  std::optional<Call> call_;
  Clock::time_point next_call_at_;
  std::size_t told_ = 0;  // tokens
  Token drafted_ = -1;    // the first of the last draft
  double share_ = 0;      // of the latest steps, for which it had a right guess

  std::mutex helpers_mutex_;
  std::map<std::string, std::size_t> helpers_;
};

/// Returns a source for the tool calls in an answer. It drafts nothing for plain text.
[[nodiscard]] std::unique_ptr<Source> tool_calls(Workshop& shop);
/// Returns the sources on this device, the cheapest first.
[[nodiscard]] std::vector<std::unique_ptr<Source>> own_sources(Workshop& shop);

}  // namespace murmur::guessing
