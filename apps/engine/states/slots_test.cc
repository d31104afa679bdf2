#include "slots.h"

#include <gtest/gtest.h>
#include <llama-cpp.h>

#include <cstdlib>
#include <future>
#include <memory>
#include <optional>

#include "platform/files.h"

namespace murmur::states {
namespace {

/// Plays the server's part for one slot, with a tiny model.
class StateSlots : public ::testing::Test {
 protected:
  void SetUp() override {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread writes the environment
    const char* const path = std::getenv("MURMUR_STUDENT");
    weights_.reset(llama_model_load_from_file(path, llama_model_default_params()));
    llama_context_params settings = llama_context_default_params();
    settings.n_threads = settings.n_threads_batch = 1;
    context_.reset(llama_init_from_model(weights_.get(), settings));
    slots_.emplace(Slots::Setup{.model = {weights_.get(), context_.get(), settings},
                                .likely_changes = {},
                                .memory_bytes = 1U << 28U,
                                .place = {.folder = folder_.path(), .scratch = {}, .key = {}},
                                .identity = {},
                                .is_forced = true});
  }

  static Summary chat(llama_token topic, std::uint64_t key = 1, std::size_t tokens = 100) {
    Summary it{.tokens = Tokens(tokens, topic), .question_end = tokens};
    it.label.custody = {.owner = key, .has_key = true};
    it.label.custody.sources.add(static_cast<prompt::Source>(topic));
    return it;
  }

  /// Answers a request, and returns how many of its tokens the model had to read.
  std::size_t answer(const Summary& request) {
    const server_task task(SERVER_TASK_TYPE_COMPLETION);
    slots_->change({0, &prompt_, &task}, request, nullptr);
    const std::size_t same = same_tokens(tokens_of(prompt_.tokens), request.tokens);
    prompt_.tokens.keep_first(same);
    llama_memory_seq_rm(llama_get_memory(context_.get()), 0, static_cast<llama_pos>(same), -1);
    Tokens rest(request.tokens.begin() + static_cast<std::ptrdiff_t>(same), request.tokens.end());
    const llama_batch batch = llama_batch_get_one(rest.data(), static_cast<int>(rest.size()));
    EXPECT_EQ(llama_decode(context_.get(), batch), 0);
    prompt_.tokens.insert(rest);
    slots_->see({{0, &prompt_}});
    return rest.size();
  }

  ScratchFolder folder_ = *ScratchFolder::make();
  llama_model_ptr weights_;
  llama_context_ptr context_;
  server_prompt prompt_;
  std::optional<Slots> slots_;
};

TEST_F(StateSlots, AChatGoesOnAfterAnotherOneHasHadItsSlot) {
  EXPECT_EQ(answer(chat(5)), 100U);
  EXPECT_EQ(answer(chat(6)), 100U);
  EXPECT_EQ(answer(chat(5, 1, 130)), 30U);
  EXPECT_EQ(answer(chat(6, 1, 110)), 10U);
}

TEST_F(StateSlots, AnotherKeyReadsTheSameTextAgain) {
  answer(chat(5));
  EXPECT_FALSE(slots_->may_serve(0, chat(5, 2).label));
  EXPECT_EQ(answer(chat(5, 2, 110)), 110U);
  EXPECT_EQ(answer(chat(5, 1, 120)), 20U);
}

TEST_F(StateSlots, AnErasureEmptiesTheSlotAndTheStoreOfItsChatOnly) {
  for (const llama_token topic : {5, 6, 7}) { answer(chat(topic)); }
  ASSERT_TRUE(engine::erase_states(folder_.path(), 5));
  ASSERT_TRUE(engine::erase_states(folder_.path(), 7));
  EXPECT_TRUE(slots_->follow_erasures());
  slots_->see({{0, &prompt_}});
  EXPECT_EQ(prompt_.n_tokens(), 0);
  EXPECT_EQ(answer(chat(5, 1, 110)), 110U);
  EXPECT_EQ(answer(chat(6, 1, 110)), 10U);
}

TEST_F(StateSlots, AnotherThreadGetsAStateBetweenTwoStepsUnlessItsSlotIsBusy) {
  answer(chat(5));
  const Holding holding = slots_->holdings().at(0);
  const server_task task(SERVER_TASK_TYPE_COMPLETION);
  for (const bool is_busy : {false, true}) {
    std::promise<void> woken;
    slots_->wake_with([&] { woken.set_value(); });
    auto state = std::async(std::launch::async, [&] { return slots_->state_of(holding); });
    woken.get_future().wait();
    slots_->see({{0, &prompt_, is_busy ? &task : nullptr}});
    const StatePtr got = state.get();
    EXPECT_EQ(got ? got->prompt.n_tokens() : 0, is_busy ? 0 : 100);
  }
}

TEST_F(StateSlots, ADamagedStateOfAMemberCostsOnlyAReading) {
  const auto fetched = std::make_shared<State>();
  fetched->prompt.tokens.insert(chat(5).tokens);
  fetched->bytes.assign(1000, 0xFF);
  const server_task task(SERVER_TASK_TYPE_COMPLETION);
  slots_->change({0, &prompt_, &task}, chat(5, 1, 110), fetched);
  EXPECT_EQ(prompt_.n_tokens(), 0);
  EXPECT_EQ(answer(chat(5, 1, 110)), 110U);
}

}  // namespace
}  // namespace murmur::states
