#include "answers/exam/schedule.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "answers/tuning.h"

namespace murmur::moa {
namespace {

/// The members that are there, as they stand in one topic.
struct Standing {
  const Reliability& reliability;
  std::span<const Source> members;
  Topic topic;
  bool waits_for_rivals = true;

  [[nodiscard]] std::uint32_t answers_of(std::size_t index) const {
    return reliability.exam_of(members[index], topic).answers;
  }

  /// Returns whether a member is the one that goes on for its model: the first that came furthest.
  [[nodiscard]] bool stands_for_its_model(std::size_t index) const {
    if (reliability.claim_of(members[index]) == Claim::Refuted) { return false; }
    for (std::size_t other = 0; other < members.size(); ++other) {
      if (members[other].model != members[index].model ||
          reliability.claim_of(members[other]) == Claim::Refuted) {
        continue;
      }
      if (answers_of(other) + (other < index ? 1 : 0) > answers_of(index)) { return false; }
    }
    return true;
  }

  [[nodiscard]] bool has_unclear_rival(std::size_t index) const {
    for (std::size_t other = 0; other < members.size(); ++other) {
      if (waits_for_rivals && answers_of(other) < answers_of(index)) { continue; }
      const std::optional<Lead> lead = reliability.lead(members[index], members[other], topic);
      if (lead && std::abs(lead->size) < kTuning.exam.clear_deviations * lead->doubt &&
          stands_for_its_model(other)) {
        return true;
      }
    }
    return false;
  }

  [[nodiscard]] bool needs_question(std::size_t index) const {
    const std::uint32_t answers = answers_of(index);
    return answers == 0 || answers % kTuning.exam.round != 0 ||
           (answers < kTuning.exam.questions_max && stands_for_its_model(index) &&
            has_unclear_rival(index));
  }
};

}  // namespace

std::optional<Topic> next_exam_topic(const Reliability& reliability,
                                     std::span<const Source> members, std::size_t index,
                                     std::span<const Topic> topics) {
  std::optional<Topic> next;
  std::uint32_t fewest = UINT32_MAX;
  for (const Topic topic : topics) {
    const Standing standing{reliability, members, topic};
    const std::uint32_t rounds = standing.answers_of(index) / kTuning.exam.round;
    if (rounds < fewest && standing.needs_question(index)) {
      next = topic;
      fewest = rounds;
    }
  }
  return next;
}

std::optional<ThinkingTrial> next_thinking_trial(const Reliability& reliability,
                                                 std::span<const Source> members,
                                                 std::size_t index) {
  constexpr std::uint32_t kQuestions = kTuning.exam.thinking_questions;
  for (const Topic topic : {Topic{Wanted::Number}, Topic{Wanted::Option}}) {
    if (!Standing{reliability, members, topic}.stands_for_its_model(index)) { continue; }
    const Score plain = reliability.exam_of(members[index], topic);
    if (plain.answers < kQuestions) { return ThinkingTrial{topic, false}; }
    const bool has_room_to_gain = plain.right + 1 < plain.answers;
    if (has_room_to_gain &&
        reliability.exam_of(while_thinking(members[index]), topic).answers < kQuestions) {
      return ThinkingTrial{topic, true};
    }
  }
  return std::nullopt;
}

bool is_exam_over(const Reliability& reliability, std::span<const Source> members,
                  std::size_t index, std::span<const Topic> topics) {
  return std::ranges::none_of(topics, [&](Topic topic) {
    return Standing{reliability, members, topic, false}.needs_question(index);
  });
}

}  // namespace murmur::moa
