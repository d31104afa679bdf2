// Tests the hooks that engine_chat_test.cc does not reach, and installs the hooks for both files.
#include "hooks.h"

#include <ggml-backend.h>
#include <gtest/gtest.h>
#include <llama-cpp.h>
#include <murmur_server.h>
#include <server-context.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "engine_threads.h"
#include "giving_way.h"
#include "job.h"
#include "text_pairs.h"

namespace murmur {
namespace {

class WithHooks : public ::testing::Environment {
  void SetUp() override { install_hooks(); }
};
[[maybe_unused]] const auto* const kWithHooks = ::testing::AddGlobalTestEnvironment(new WithHooks);

TEST(Hook, CountsAsUnsetWhileItRunsOnThisThread) {
  static hooks::Hook<void()> hook;
  EXPECT_FALSE(hook);
  hook.set([] {
    EXPECT_FALSE(hook);
    std::thread([] { EXPECT_TRUE(hook); }).join();
    throw std::runtime_error("the hook ran");
  });
  EXPECT_THROW(hook(), std::runtime_error);
  EXPECT_TRUE(hook);
}

// NOLINTBEGIN(concurrency-mt-unsafe): no other thread reads the environment
TEST(Hooks, NoBackendIsLoadedFromTheEnvironment) {
  const std::string folder =
      std::filesystem::path(std::getenv("MURMUR_STUDENT")).parent_path().string();
  setenv("GGML_BACKEND_PATH", (folder + "/no-backend.so").c_str(), 1);
  std::string log;
  ggml_log_set(
      [](ggml_log_level, const char* text, void* to) { *static_cast<std::string*>(to) += text; },
      &log);
  ggml_backend_load_all();
  EXPECT_EQ(log.find("no-backend.so"), std::string::npos);
  ggml_backend_load_all_from_path(folder.c_str());  // has no hook, and shows that a try is logged
  EXPECT_NE(log.find("no-backend.so"), std::string::npos);
  ggml_log_set(nullptr, nullptr);
  unsetenv("GGML_BACKEND_PATH");
}

llama_model_ptr student() {
  const char* const path = std::getenv("MURMUR_STUDENT");
  return llama_model_ptr(llama_model_load_from_file(path, llama_model_default_params()));
}
// NOLINTEND(concurrency-mt-unsafe)

/// Computes one token, and returns the status. The server calls llama_process() too.
int step(llama_model* model, llama_context_params params = llama_context_default_params()) {
  params.n_threads = 1;
  params.n_threads_batch = 1;
  const llama_context_ptr context(llama_init_from_model(model, params));
  const llama_batch_ext_ptr batch(llama_batch_ext_init(context.get()));
  const llama_pos position = 0;
  llama_batch_ext_set_pos(batch.get(), llama_batch_ext_add_token(batch.get(), 0, 0), &position);
  return llama_process(context.get(), LLAMA_PROCESS_TYPE_DECODE, batch.get());
}

TEST(Hooks, AModelComputesWithTheEnginesThreads) {
  static int observations = 0;
  const auto observe = [] {
    ++observations;
    return std::nullopt;
  };
  static EngineThreads threads(engine::ThreadPolicy(1), observe, std::chrono::seconds(0));
  compute_with(threads);
  EXPECT_EQ(step(student().get()), 0);
  EXPECT_GT(observations, 0);
}

TEST(Hooks, AStepFailsOnceItsBackgroundRequestHasHungUp) {
  const llama_model_ptr model = student();
  llama_context_params slowly = llama_context_default_params();
  bool has_paused = false;
  slowly.cb_eval_user_data = &has_paused;
  slowly.cb_eval = [](ggml_tensor* /*tensor*/, bool /*asks*/, void* paused) {
    if (!std::exchange(*static_cast<bool*>(paused), true)) {
      std::this_thread::sleep_for(std::chrono::milliseconds(30));  // the hook looks every 20 ms
    }
    return false;
  };
  const common_params params{};
  server_context context;
  server_routes routes(params, context);
  int status = 0;
  routes.post_completions = [&](const server_http_req& /*request*/) {
    has_paused = false;
    status = step(model.get(), slowly);
    return std::make_unique<server_http_res>();
  };
  count_open_requests(routes);
  read_contexts(routes);

  const std::function<bool()> has_hung_up = [] { return true; };
  routes.post_completions({{}, {}, "", "", "", {}, has_hung_up});
  EXPECT_EQ(status, 0);
  routes.post_completions({{}, {{"Murmur-Context", "background=1"}}, "", "", "", {}, has_hung_up});
  EXPECT_EQ(status, -3);
}

TEST(Hooks, APairToRerankIsCutAtTheLimit) {
  const llama_model_ptr model = student();
  const auto tokens = [&] {
    return hooks::tokenize_pair(model.get(), llama_model_get_vocab(model.get()), nullptr, "Why?",
                                "one two three four five six seven eight nine ten eleven twelve",
                                {}, {}, {}, 0)
        .size();
  };
  EXPECT_GT(tokens(), 12U);
  std::string flag = "--cut-pairs-at";
  std::string limit = "12";
  std::array arguments{flag.data(), limit.data()};
  int count = 2;
  ASSERT_TRUE(take_pair_limit(count, arguments.data()));
  EXPECT_LE(tokens(), 12U);
}

TEST(Hooks, ThePenaltyOnAnAnswerSparesThePromptAndYieldsToAnyOther) {
  const std::function<bool()> stays = [] { return false; };
  for (const float other : {0.0F, 0.5F}) {
    server_task task(SERVER_TASK_TYPE_COMPLETION);
    task.params.sampling.penalty_freq = other;
    EXPECT_FALSE(take_task(task, {{}, {}, "", "", "", {}, stays}, {{"answer_penalty", 1.5}}, {}));
    EXPECT_EQ(task.params.sampling.penalty_present, other == 0 ? 1.5F : 0);
    EXPECT_EQ(task.params.penalises_prompt, other != 0);
  }
}

TEST(SavedState, ANegativePositionIsRefused) {
  const llama_model_ptr model = student();
  const llama_context_ptr context(
      llama_init_from_model(model.get(), llama_context_default_params()));
  llama_token token = 0;
  llama_pos position = 0x0777;
  llama_batch batch = llama_batch_get_one(&token, 1);
  batch.pos = &position;
  ASSERT_EQ(llama_decode(context.get(), batch), 0);
  std::string state(llama_state_seq_get_size(context.get(), 0), '\0');
  auto* const bytes = reinterpret_cast<std::uint8_t*>(state.data());
  llama_state_seq_get_data(context.get(), bytes, state.size(), 0);
  EXPECT_EQ(llama_state_seq_set_data(context.get(), bytes, state.size(), 0), state.size());
  state.at(state.find("\x77\x07") + 3) = '\xFF';
  EXPECT_EQ(llama_state_seq_set_data(context.get(), bytes, state.size(), 0), 0U);
}

}  // namespace
}  // namespace murmur
