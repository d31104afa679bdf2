#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "answers/trust/repetition.h"

namespace murmur::moa {

/// Passes a text on to the client as it is written. A guarded gate first
/// holds back the beginning: most bad texts (empty, short and cut, or looping) show there, and the
/// draft cannot replace text that was already sent. The gate also holds text back while the text
/// repeats itself, and passes nothing more on once it loops.
class AnswerGate {
 public:
  /// Holds back the first `held_bytes` bytes; 0: the gate is not guarded.
  explicit AnswerGate(std::size_t held_bytes = 0) : AnswerGate(held_bytes, held_bytes > 0) {}
  /// `is_replaceable`: there is something to answer with if the text is bad.
  AnswerGate(std::size_t held_bytes, bool is_replaceable)
      : held_bytes_(held_bytes),
        is_replaceable_(is_replaceable) {}

  /// From now on, holds back text that repeats itself.
  void guard() { held_bytes_ = std::max<std::size_t>(held_bytes_, 1); }
  /// Holds back the beginning for as long as this returns true for the text so far. May be null.
  using Doubt = bool (*)(std::string_view);
  void hold_while(Doubt doubt) { doubt_ = doubt; }

  /// Takes the next piece and returns what may be sent now, possibly nothing.
  [[nodiscard]] std::string push(std::string_view piece);
  /// Returns the text that is held back.
  [[nodiscard]] std::string held() const { return text_.substr(sent_); }

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool anything_sent() const { return sent_ > 0; }
  /// Returns whether the text loops, so that the rest of it is useless. A text that nothing can
  /// replace must repeat itself for longer: it may be what the client wants.
  [[nodiscard]] bool looping() const { return looping_; }

 private:
  std::size_t held_bytes_;
  bool is_replaceable_;
  Doubt doubt_ = nullptr;
  LoopWatch watch_;
  bool looping_ = false;
  std::string text_;
  std::size_t sent_ = 0;
};

}  // namespace murmur::moa
