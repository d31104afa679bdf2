#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "cli/ask/answer.h"

namespace murmur::cli {

/// Assembles an Answer from the events of a stream, and shows them as they arrive.
class AnswerReader {
 public:
  /// `elapsed` returns the time since the question. `view` must outlive this object.
  AnswerReader(AnswerView& view, std::function<Duration()> elapsed);

  /// Takes the data of one event. Returns false if the stream has failed.
  [[nodiscard]] bool take(std::string_view data);
  /// Returns true once any event has arrived.
  [[nodiscard]] bool began() const { return began_; }
  /// Returns the code of the node's error event; empty if there was none.
  [[nodiscard]] const std::string& error_code() const { return error_code_; }
  /// Call it at the end of the stream: returns the answer, or why there is none.
  [[nodiscard]] Result<Answer> finish();

 private:
  void take_text(const AnswerEvent& event, Duration now);

  AnswerView& view_;
  std::function<Duration()> elapsed_;
  Answer answer_;
  std::string error_;
  std::string error_code_;
  bool began_ = false;
  bool done_ = false;
};

}  // namespace murmur::cli
