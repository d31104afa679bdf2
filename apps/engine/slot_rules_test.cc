#include "slot_rules.h"

#include <gtest/gtest.h>
#include <server-task.h>

#include <algorithm>
#include <numeric>
#include <vector>

#include "checkpoints.h"

namespace murmur {
namespace {

using Positions = std::vector<std::int64_t>;

/// Plays the server's part for one slot, without a model. Each checkpoint has 99 bytes.
struct FakeSlot {
  explicit FakeSlot(std::uint64_t spare_bytes = 10'000, bool makes_regular = true)
      : rules({.kept = 4,
               .spare_bytes = spare_bytes,
               .makes_regular = makes_regular,
               .least_gap = 8192,
               .step = 512,
               .batch = 2048}) {}

  hooks::Slot view() { return {0, &prompt, &task, 16'384}; }

  /// Begins a prompt that differs from the last one after `same` tokens.
  void begin(int tokens, int same = 0, int question = -1) {
    llama_tokens text(static_cast<std::size_t>(tokens), ++task.id + 10);
    std::copy_n(prompt.tokens.get_text_tokens().begin(), same, text.begin());
    task.tokens = server_tokens(text, false);
    task.params.message_spans = {};
    if (question >= 0) {
      task.params.message_spans.add(COMMON_CHAT_ROLE_USER, static_cast<std::size_t>(question), 30);
    }
    rules.begin(view());
    prompt.checkpoints.remove_if([&](const auto& it) { return it.n_tokens > same; });
    prompt.tokens.keep_first(checkpoints().empty() ? 0 : checkpoints().back());
  }

  /// Returns where the steps have ended.
  Positions read(hooks::Batch batch = {.room = 2048, .needs_checkpoints = true}, int helped = 0) {
    Positions ends;
    while (prompt.n_tokens() < task.n_tokens()) {
      const auto plan = rules.plan_reading(view(), batch, [&](const PromptStep& it) {
        return helped > 0 && it.position < it.end ? std::min(it.position + helped, it.end) : 0;
      });
      if (plan.begins_with_checkpoint) { make_checkpoint(); }
      const int end = std::min(plan.end, prompt.n_tokens() + batch.room);
      if (end <= prompt.n_tokens()) { return ADD_FAILURE() << "it reads nothing", ends; }
      while (prompt.n_tokens() < end) {
        prompt.tokens.push_back(task.tokens[prompt.tokens.size()]);
      }
      ends.push_back(end);
    }
    return ends;
  }

  void write(int tokens) {
    for (int i = 0; i < tokens; ++i) {
      if (rules.wants_one_in_answer(view())) { make_checkpoint(); }
      prompt.tokens.push_back(1);
    }
  }

  void make_checkpoint() {
    common_prompt_checkpoint& it = prompt.checkpoints.emplace_back();
    it.n_tokens = prompt.n_tokens();
    it.data_tgt.resize(99);
  }

  [[nodiscard]] Positions checkpoints() const {
    Positions all;
    for (const auto& it : prompt.checkpoints) { all.push_back(it.n_tokens); }
    return all;
  }

  CheckpointRules rules;
  server_prompt prompt;
  server_task task{SERVER_TASK_TYPE_COMPLETION};
};

TEST(Checkpoints, AModelThatNeedsNoneReadsWholeBatches) {
  FakeSlot slot;
  slot.begin(3000, 0, 2900);
  EXPECT_EQ(slot.read({.room = 2048}), (Positions{2048, 3000}));
  slot.write(600);
  EXPECT_EQ(slot.checkpoints(), Positions{});
}

TEST(Checkpoints, APromptGetsRegularOnesAndOnesBeforeItsQuestionAndItsEnd) {
  FakeSlot slot;
  slot.begin(2000, 0, 700);
  EXPECT_EQ(slot.read(), (Positions{512, 700, 1024, 1484, 1536, 1996, 2000}));
  EXPECT_EQ(slot.checkpoints(), (Positions{512, 700, 1024, 1484, 1536, 1996}));
  slot.write(600);
  EXPECT_EQ(slot.checkpoints().back(), 2560);
}

TEST(Checkpoints, TheRecordsOfABatchReadTheirInstructionsOnce) {
  FakeSlot slot(0, false);
  slot.begin(2400);
  slot.read();
  slot.begin(2400, 300);
  slot.read();
  slot.begin(2400, 295);
  EXPECT_EQ(slot.prompt.n_tokens(), 300 - 16);
}

TEST(Checkpoints, WithoutSpareMemoryOnlyTheUsualNumberStays) {
  FakeSlot slot(0);
  slot.begin(9000, 0, 4000);
  slot.read();
  EXPECT_EQ(slot.checkpoints().size(), 4U);
  EXPECT_EQ(std::ranges::count(slot.checkpoints(), 4000), 1);
  EXPECT_EQ(slot.checkpoints().back(), 8996);
}

TEST(Checkpoints, HelpersSetTheStepsButGetNoneForEach) {
  FakeSlot slot;
  slot.begin(1100);
  EXPECT_EQ(slot.read({.room = 2048, .needs_checkpoints = true}, 256),
            (Positions{256, 512, 768, 1024, 1096, 1100}));
  EXPECT_EQ(slot.checkpoints(), (Positions{512, 1024, 1096}));
}

TEST(Checkpoints, HelpersAreNotAskedForABatchThatHasOtherTokens) {
  FakeSlot slot;
  slot.begin(1100);
  EXPECT_EQ(slot.read({.room = 2000, .is_free = false}, 256), Positions{1100});
}

TEST(Checkpoints, NoneFollowsAPicture) {
  FakeSlot slot;
  slot.begin(1100);
  slot.read({.room = 2048, .needs_checkpoints = true, .follows_picture = true});
  EXPECT_EQ(slot.checkpoints(), Positions{});
}

TEST(WritingStep, GuessesEndBeforeTheAnswerOrTheContextDoes) {
  FakeSlot slot;
  slot.begin(16'370);
  slot.read();
  const auto most = [&](int left, int undone_max) {
    return writing_step(slot.view(), 7, left, undone_max).value().most;
  };
  EXPECT_EQ(most(-1, INT32_MAX), 10U);
  EXPECT_EQ(most(3, INT32_MAX), 2U);
  EXPECT_EQ(most(1, INT32_MAX), 0U);
  EXPECT_EQ(most(-1, 3), 3U) << "a recurrent state";
  EXPECT_EQ(writing_step(slot.view(), 7, -1, 3).value().text.back(), 7);
}

TEST(WritingStep, NothingIsGuessedIfTheServerCouldNotCheckIt) {
  FakeSlot slot;
  slot.begin(10);
  EXPECT_FALSE(writing_step(slot.view(), 7, -1, 0));
  slot.task.params.post_sampling_probs = true;
  EXPECT_FALSE(writing_step(slot.view(), 7, -1, INT32_MAX));
}

/// A question ends at 8,500, and an agent works on it in turns of 64 tokens.
std::vector<std::int64_t> checkpoints_of_an_agent(std::size_t room) {
  std::vector<std::int64_t> all;
  for (std::int64_t at = 64; at < 16'000; at += 64) {
    all.push_back(at);
    while (const auto it = checkpoints::surplus(all, {8500, at - 64}, 4, room)) {
      all.erase(all.begin() + static_cast<std::ptrdiff_t>(*it));
    }
  }
  return all;
}

TEST(Checkpoints, WithRoomNoPlaceIsFarFromOne) {
  std::vector<std::int64_t> gaps = checkpoints_of_an_agent(100);
  std::adjacent_difference(gaps.begin(), gaps.end(), gaps.begin());
  EXPECT_EQ(std::ranges::max(gaps), 512);
  EXPECT_EQ(gaps.size(), 31U + 4);
}

TEST(Checkpoints, WithLittleRoomTheQuestionKeepsOne) {
  for (const std::size_t room : {0U, 1U, 8U}) {
    const std::vector<std::int64_t> all = checkpoints_of_an_agent(room);
    EXPECT_EQ(all.size(), 4 + room);
    EXPECT_TRUE(std::ranges::any_of(all, [](auto it) { return it > 8500 - 512 && it <= 8500; }));
  }
}

}  // namespace
}  // namespace murmur
