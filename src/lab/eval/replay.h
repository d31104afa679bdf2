#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "lab/eval/recorded_exam.h"
#include "lab/eval/recording.h"
#include "lab/eval/setting.h"
#include "lab/eval/summary.h"

namespace murmur::eval {

/// One question, asked through one node.
struct Replayed {
  bool right = false;
  std::string path;          ///< as in the trace; without an answer: why there is none
  double seconds = 0;        ///< until the answer was there, if it is known how long models took
  std::uint32_t texts = 0;   ///< how many the members began for it
  std::uint64_t tokens = 0;  ///< of these texts, whole
  bool is_sure = false;      ///< its vote said so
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

/// All questions of a recording in one setting, asked through one node.
struct ReplayedSetting {
  Setting setting;
  std::size_t asked = 0;          ///< index of its model
  std::vector<Replayed> answers;  ///< of all questions
};

/// Returns the recording with its questions in random order.
[[nodiscard]] Recording shuffled(Recording recording, std::uint64_t seed);
/// Removes the first `count` questions, which were only for learning, from everything. Requires
/// that more than these were asked.
void drop_first(std::size_t count, Recording& recording, std::vector<ReplayedSetting>& replays);

/// Returns the same figures as for an evaluation with real nodes. In contrast to that, each node is
/// asked every question.
[[nodiscard]] Summary summarise(const Recording& recording,
                                const std::vector<ReplayedSetting>& replays);

}  // namespace murmur::eval
