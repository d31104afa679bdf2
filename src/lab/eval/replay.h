#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "lab/eval/recorded_exam.h"
#include "lab/eval/recording.h"
#include "lab/eval/setting.h"

namespace murmur::eval {

/// One question, asked through one node.
struct Replayed {
  bool right = false;
  std::string path;          ///< as in the trace; without an answer: why there is none
  double seconds = 0;        ///< until the answer was there, if it is known how long models took
  std::uint32_t texts = 0;   ///< how many the members began for it
  std::uint64_t tokens = 0;  ///< of these texts, whole
};

/// Returns whether recorded answers are enough for a strategy: it chooses among them, and has no
/// model write anything new from them.
[[nodiscard]] bool can_replay(const moa::Strategy& strategy);

/// Replays a cluster in which each node has one of the recorded models. The node `asked` is a real
/// NodeCore, whose engine and peers answer from the recording at the recorded times. It gets all
/// questions, one after the other, and learns from them. With an `exam`, it has the time to finish
/// that before each question. Requires can_replay().
[[nodiscard]] std::vector<Replayed> replay(const Recording& recording, std::size_t asked,
                                           const Setting& setting,
                                           const RecordedExam* exam = nullptr);

}  // namespace murmur::eval
