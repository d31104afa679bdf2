#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "answers/trust/reliability.h"
#include "base/ids.h"

namespace murmur::node {

/// Remembers which models gave the node's last answers, so that a user can judge them. It holds no
/// text, and is never saved.
class RecentAnswers {
 public:
  static constexpr std::size_t kAnswersMax = 1000;

  /// `opinions` are those of all members that answered the question, and may lack the writer's.
  /// `question` is a hash of its words.
  void add(RunId run, std::uint64_t question, moa::Topic topic, const moa::Source& writer,
           const std::vector<moa::Opinion>& opinions);

  /// Records the user's verdict in place of an earlier one; empty: takes that back. It holds for
  /// each model that gave the answer. If the answer is right, all different ones are wrong. It
  /// also replaces a verdict on the writer's earlier try at the same question. Returns false
  /// if the run is not among the last kAnswersMax.
  [[nodiscard]] bool judge(RunId run, std::optional<bool> is_right, moa::Reliability& reliability);

 private:
  struct Voice {
    moa::Source source;
    bool agrees = true;
  };
  struct Entry {
    RunId run;
    std::uint64_t question;
    moa::Topic topic;
    std::vector<Voice> voices;
    std::optional<bool> verdict = {};
  };

  static void replace_verdict(Entry& entry, std::optional<bool> is_right,
                              moa::Reliability& reliability);

  std::deque<Entry> entries_;  // newest last
};

}  // namespace murmur::node
