#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/generation.h"

namespace murmur::sums {

/// An equation of a text that code has computed.
struct Equation {
  /// As code has it: "41.5 × 17.30 = 717.95". Empty: the text has another result, and may mean it.
  std::string text;
  std::string result;           ///< as it stands in the text now
  double value = 0;             ///< without rounding, sign or percent
  std::string slip = {};        ///< the model's result, if code has replaced it
  bool slip_was_shown = false;  ///< the text had stated it before the equation
  bool is_doubted = false;      ///< `result` looks like a slip, but has stayed
};

/// Checks the equations of a text while a model writes it, and corrects their slips
/// (docs/decisions/0030). It holds a result back until the words after it show that it is one.
class Checker {
 public:
  /// If the conversation ends with the assistant's text, the model continues that, and `earlier`
  /// are its equations. Unless it `may_correct`, the text stays as it is, and slips are doubted.
  Checker(prompt::ConversationPtr conversation, bool may_correct,
          std::vector<Equation> earlier = {});
  ~Checker();

  /// Takes the next piece, and returns what may be passed on.
  [[nodiscard]] std::string push(std::string_view piece);
  /// Returns the rest. The last number of a text that is not complete stays unchecked.
  [[nodiscard]] std::string finish(bool is_complete);

  /// Returns whether the model should go on from a result that the last piece has corrected.
  [[nodiscard]] bool wants_restart() const;
  /// Returns the conversation for that. The next piece must be the first of the reply to it.
  [[nodiscard]] prompt::ConversationPtr restart();

  [[nodiscard]] const std::vector<Equation>& equations() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace murmur::sums
