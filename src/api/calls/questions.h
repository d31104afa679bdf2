#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/calls/request.h"

// The questions of one token on which a plan's decision rests. Each is a small chat of examples,
// apart from the client's conversation: among many tools, a small model takes every sentence for a
// command. See docs/decisions/0039-calls.md.

namespace murmur::calls {

enum class Intent : std::uint8_t {
  Unclear,  ///< also a command with a condition, which begins with reading
  Command,
  Question,
  Prohibition,
  Remark,
};
enum class Effect : std::uint8_t {
  Reads,
  Changes,
  Unclear,
  Any,  ///< it runs commands or code
};
/// How well a tool suits a message, at least.
enum class Fit : std::uint8_t {
  Conceivable,  ///< anything but a sure "no"
  Possible,
  Likely,
};

/// Keeps one model's verdicts on tools, by a hash of the owner and the question.
using KnownTools = std::map<std::uint64_t, Effect>;

/// Holds the model's answers. A function that needs a further one returns nothing, and open() then
/// returns its question.
class Questions {
 public:
  /// `known` must outlive this.
  Questions(KnownTools& known, std::uint64_t owner) : known_(known), owner_(owner) {}

  [[nodiscard]] std::optional<Intent> intent_of(std::string_view message);
  [[nodiscard]] std::optional<Effect> effect_of(const Field& tool);
  /// Returns whether the tool is made for the message.
  [[nodiscard]] std::optional<bool> fits(const Field& tool, std::string_view message, Fit least);
  /// Asks with the tool after the command, where a model minds the deed more than the subject.
  /// With `is_likely`, a "yes" for the first sentence of its description is enough, and quicker.
  [[nodiscard]] std::optional<bool> can_do(const Field& tool, std::string_view command,
                                           bool is_likely);
  /// Returns whether `target`, the texts among a call's arguments, is what the message speaks of.
  /// A "yes" that is not sure must hold when the question is asked in other words.
  [[nodiscard]] std::optional<bool> is_meant(std::string_view target, std::string_view message);
  /// Likewise, but only a sure "no" counts.
  [[nodiscard]] std::optional<bool> may_be_meant(std::string_view target, std::string_view message);
  /// Returns whether the tool's description has this word, in any language, as a timer's has
  /// "temporizador". Such a word names no particular thing.
  [[nodiscard]] std::optional<bool> is_word_of(const Field& tool, std::string_view word);

  /// Returns the body of the question, which has `messages` and the `words` that may answer it.
  [[nodiscard]] const std::string& open() const { return open_; }
  /// Takes the engine's reply, {"odds": [...]}. Returns false if it has none, or if the model would
  /// rather write another word.
  bool answer(std::string_view reply);

 private:
  const std::vector<double>* odds_for(std::string question);

  KnownTools& known_;
  std::uint64_t owner_;
  std::map<std::string, std::vector<double>> answers_;  // each adds up to 1
  std::string open_;
};

}  // namespace murmur::calls
