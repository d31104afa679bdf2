#include "engine/launch.h"

#include <gtest/gtest.h>

#include "engine/device_facts.h"
#include "platform/processor.h"

#include <algorithm>

namespace murmur::engine {
namespace {

std::string value_of(const std::vector<std::string>& arguments, const std::string& flag) {
  const auto found = std::find(arguments.begin(), arguments.end(), flag);
  return found == arguments.end() ? "absent" : *(found + 1);
}

TEST(Launch, GivesEverySlotItsContextUpToTheModelsMaximum) {
  const EngineConfig config{.model_path = "/m/tiny.gguf", .slots = 4, .context_tokens = 4096};
  EXPECT_EQ(value_of(engine_arguments(config, {.context_tokens = 512}, "/s.sock"), "--ctx-size"),
            "2048");
  EXPECT_EQ(value_of(engine_arguments(config, {}, "/s.sock"), "--ctx-size"), "16384");
}

TEST(Launch, TellsFamiliesOfOneArchitectureApartByTheirNames) {
  const auto thinking = [](const char* file, const char* architecture) {
    return habits_of({.model_path = file}, {.architecture = architecture}).thinking_sampling;
  };
  EXPECT_TRUE(thinking("Qwen3.5-4B.gguf", "qwen35").contains("penalty"));
  EXPECT_FALSE(thinking("Qwen3.8-27B.gguf", "qwen35").contains("penalty"));
  EXPECT_TRUE(thinking("MiniCPM5-2B.gguf", "llama").contains(R"("temperature":1,)"));
  EXPECT_EQ(thinking("SmolLM2.gguf", "llama"), "");
}

TEST(Launch, SizesThePromptCacheFromWhatTheModelLeavesFree) {
  constexpr std::uint64_t kMiB = 1U << 20U;
  const GgufSummary model{.bytes = 1000 * kMiB, .bytes_per_token = 32'768};
  const auto cache = [&](const EngineConfig& config, std::optional<std::uint64_t> free_bytes) {
    return value_of(engine_arguments(config, model, "/s.sock", false, free_bytes), "--cache-ram");
  };
  EXPECT_EQ(cache({.slots = 1}, 4384 * kMiB), "1000");
  EXPECT_EQ(cache({.slots = 4}, 4384 * kMiB), "872");
  EXPECT_EQ(cache({}, 900 * kMiB), "32");
  EXPECT_EQ(cache({}, 90'000 * kMiB), "8192");
  EXPECT_EQ(cache({}, std::nullopt), "256");
  EXPECT_EQ(cache({.memory_bytes = 4384 * kMiB}, 90'000 * kMiB), "1000");
  EXPECT_EQ(cache({.prompt_cache_mib = 0}, 4384 * kMiB), "0");
  const auto beside = [&](const split::Card& card) { return cache({.card = card}, 1456 * kMiB); };
  EXPECT_EQ(beside({.bytes = 8000 * kMiB}), "400");
  EXPECT_EQ(beside({.bytes = 828 * kMiB}), "300");
  EXPECT_EQ(beside({.bytes = 8000 * kMiB, .shares_memory = true}), "32");
}

TEST(Launch, UsesOnlyTheCardThatWasChecked) {
  const EngineConfig config{.card = {{.device = "Vulkan1", .bytes = 400, .spare_bytes = 30}}};
  EXPECT_EQ(std::ranges::count(engine_arguments(config, {}, "/s.sock", true), "--gpu=430"), 1);
  EXPECT_EQ(value_of(engine_arguments(config, {}, "/s.sock", true), "--device"), "Vulkan1");
  EXPECT_EQ(value_of(engine_arguments(config, {}, "/s.sock", false), "--device"), "none");
}

TEST(Launch, LeavesRoomForTheProjectorOnTheCardOrKeepsItOff) {
  constexpr std::uint64_t kMiB = 1U << 20U;
  const GgufSummary model{.projector = "/m/eyes.gguf", .projector_bytes = 900 * kMiB};
  const auto on_card_of = [&](std::uint64_t mib) {
    const EngineConfig config{.card = {{.bytes = mib * kMiB, .spare_bytes = 100 * kMiB}}};
    return engine_arguments(config, model, "/s.sock", true);
  };
  EXPECT_EQ(value_of(on_card_of(6000), "--fit-target"), "1238");
  EXPECT_EQ(std::ranges::count(on_card_of(6000), "--no-mmproj-offload"), 0);
  EXPECT_EQ(value_of(on_card_of(2000), "--fit-target"), "100");
  EXPECT_EQ(std::ranges::count(on_card_of(2000), "--no-mmproj-offload"), 1);
}

TEST(Launch, CopiesTheWeightsOnlyWhereMemoryIsPlentiful) {
  const auto mode = [](const EngineConfig& config, std::optional<std::uint64_t> free_bytes) {
    return value_of(engine_arguments(config, {.bytes = 1000}, "/s.sock", false, free_bytes),
                    "--load-mode");
  };
  EXPECT_EQ(mode({}, 2100), "none");
  EXPECT_EQ(mode({}, 1900), "absent");
  EXPECT_EQ(mode({}, std::nullopt), "absent");
  EXPECT_EQ(mode({.memory_bytes = 1500}, 9000), "absent");
  EXPECT_EQ(mode({.lent = {{"/a.sock", 3}}}, 9000), "absent");
}

TEST(Launch, GivesAnEightBitCacheOnlyToMeasuredFamiliesOnItsOwnKernels) {
  const auto cache = [](const EngineConfig& config, const GgufSummary& model, bool on_gpu = false) {
    return value_of(engine_arguments(config, model, "/s.sock", on_gpu), "--cache-type-v");
  };
  const GgufSummary granite{.architecture = "granite", .head_size = 64};
  EXPECT_EQ(cache({}, granite), platform::has_avx2() ? "q8_0" : "absent");
  EXPECT_EQ(cache({}, {.architecture = "gemma4", .head_size = 256}), "absent");
  EXPECT_EQ(cache({}, {.architecture = "granite", .head_size = 80}), "absent");
  EXPECT_EQ(cache({}, {.architecture = "granite", .head_size = 64, .share_of_experts = 0.2}),
            "absent");
  EXPECT_EQ(cache({}, granite, true), "absent");
  EXPECT_EQ(cache({.lent = {{"/a.sock", 3}}}, granite), "absent");
  EXPECT_EQ(cache({.stock_program = "/llama-server"}, granite), "absent");
  EXPECT_EQ(cache({.extra_arguments = {"--flash_attn", "off"}}, granite), "absent");
  EXPECT_EQ(cache({.extra_arguments = {"-ctk", "f16"}}, granite), "absent");
}

TEST(Launch, LeavesATableMappedThatArmsKernelsCopyAnyway) {
  const GgufSummary tied{.bytes = 1000, .tensors = {{"token_embd.weight"}}};
  EXPECT_EQ(value_of(engine_arguments({}, tied, "/s.sock", false, 9000), "--load-mode"),
            platform::has_arm_feature("DotProd") ? "absent" : "none");
}

TEST(Launch, PutsTheLastLayersOnTheLendersAndKeepsNoPrompts) {
  const EngineConfig config{.lent = {{"/a.sock", 3}, {"/b.sock", 5}}};
  const auto arguments = engine_arguments(config, {}, "/s.sock");
  EXPECT_EQ(value_of(arguments, "--rpc"), "/a.sock,/b.sock");
  EXPECT_EQ(value_of(arguments, "--device"), "RPC0,RPC1");
  EXPECT_EQ(value_of(arguments, "--gpu-layers"), "9");
  EXPECT_EQ(value_of(arguments, "--tensor-split"), "3,6");
  EXPECT_EQ(value_of(arguments, "--cache-ram"), "0");
}

TEST(Launch, NamesTheModelAfterItsFile) {
  const EngineConfig config{.model_path = "/m/a,b-Q4_0.gguf"};
  EXPECT_EQ(value_of(engine_arguments(config, {}, "/s.sock"), "--alias"), "a_b-Q4_0");
}

TEST(Launch, SupportsEmbeddingsBesideChatWithoutLongerBatches) {
  const auto arguments = engine_arguments({}, {}, "/s.sock");
  EXPECT_EQ(value_of(arguments, "--pooling"), "mean");
  EXPECT_EQ(value_of(arguments, "--ubatch-size"), "256");
  EXPECT_NE(std::find(arguments.begin(), arguments.end(), "--embeddings"), arguments.end());
}

TEST(Launch, GivesAnEmbeddingModelWhatItsPoolingNeeds) {
  const EngineConfig config{.context_tokens = 2048};
  const auto embeds = engine_arguments(config, {.pooling = Pooling::First}, "/s.sock");
  EXPECT_EQ(value_of(embeds, "--pooling"), "absent");
  EXPECT_EQ(value_of(embeds, "--batch-size"), "2048");
  EXPECT_EQ(value_of(embeds, "--ubatch-size"), "2048");
  const auto ranks = engine_arguments(config, {.pooling = Pooling::Rank}, "/s.sock");
  EXPECT_NE(std::find(ranks.begin(), ranks.end(), "--reranking"), ranks.end());
  const auto last = engine_arguments(config, {.pooling = Pooling::Last}, "/s.sock");
  EXPECT_EQ(value_of(last, "--ubatch-size"), "256");
}

TEST(Launch, ReadsAheadOnlyIfThePromptIsKeptAndCanBeTakenBack) {
  EXPECT_TRUE(can_read_ahead({}, {}));
  EXPECT_FALSE(can_read_ahead({}, {.is_recurrent = true}));
  EXPECT_FALSE(can_read_ahead({}, {.pooling = Pooling::Mean}));
  EXPECT_FALSE(can_read_ahead({.extra_arguments = {"--no-cache-prompt"}}, {}));
}

TEST(Launch, SlotsShareAPromptUnlessTheirContextMayShift) {
  EXPECT_EQ(slots_for_one_prompt({.slots = 4}), 4U);
  EXPECT_EQ(slots_for_one_prompt({.slots = 4, .extra_arguments = {"--context-shift"}}), 1U);
}

TEST(Launch, ExtraArgumentsComeLast) {
  const EngineConfig config{.threads = 3, .extra_arguments = {"--threads", "5", "--mlock"}};
  const auto arguments = engine_arguments(config, {}, "/s.sock");
  EXPECT_EQ(arguments.front(), "engine");
  EXPECT_EQ(value_of(arguments, "--host"), "/s.sock");
  EXPECT_EQ(value_of(arguments, "--threads"), "3");
  EXPECT_EQ(arguments.back(), "--mlock");
  EXPECT_EQ(value_of(engine_arguments({}, {}, "/s.sock"), "--threads"), "absent");
}

TEST(Launch, PassesOnTheRpcWorkers) {
  const EngineConfig config{.rpc_workers = {"10.0.0.7:50052", "cellar:50052"}};
  EXPECT_EQ(value_of(engine_arguments(config, {}, "/s.sock"), "--rpc"),
            "10.0.0.7:50052,cellar:50052");
  EXPECT_EQ(value_of(engine_arguments({}, {}, "/s.sock"), "--rpc"), "absent");
}

TEST(Launch, KeepsAModelOffTheGpuUnlessRequested) {
  EXPECT_EQ(value_of(engine_arguments({}, {}, "/s.sock"), "--device"), "none");
  EXPECT_EQ(value_of(engine_arguments({}, {}, "/s.sock", true), "--device"), "absent");
  const EngineConfig split{.rpc_workers = {"10.0.0.7:50052"}};
  EXPECT_EQ(value_of(engine_arguments(split, {}, "/s.sock"), "--device"), "absent");
}

TEST(ExtraArguments, ArgumentsThatTheNodeDependsOnAreRefused) {
  EXPECT_TRUE(check_extra_arguments({"--flash-attn", "on", "--mlock"}).has_value());
  for (const char* flag :
       {"--host", "--port", "-m", "--parallel", "-c", "--api-key", "--no-slots"}) {
    const auto refused = check_extra_arguments({"--mlock", flag, "x"});
    ASSERT_TRUE(refused.has_error()) << flag;
    EXPECT_TRUE(refused.error().message.starts_with(flag)) << refused.error().message;
  }
}

TEST(Launch, TheBatchIsAMultipleOfTheSlots) {
  EXPECT_EQ(value_of(engine_arguments({.slots = 3}, {}, "/s.sock"), "--ubatch-size"), "258");
}

TEST(GpuCheck, ReadsTheSpeedupAndTheName) {
  Gpu gpu;
  gpu.take("card Vulkan0 12073741824 0 300000000000 9000000000000 3.41 NVIDIA GeForce RTX 3060");
  EXPECT_TRUE(gpu.is_worth_using());
  EXPECT_EQ(gpu.in_words(), "NVIDIA GeForce RTX 3060, with 11.00 GB for models, is 3.4 times as "
                            "fast as the processor");
}

TEST(GpuCheck, IgnoresAllOtherLines) {
  // Other output of drivers and llama.cpp.
  for (const char* line : {"", "3.41", "card ", "ggml_vulkan: Found 1 Vulkan devices:", "x 2.0"}) {
    Gpu gpu;
    gpu.take(line);
    EXPECT_EQ(gpu.in_words(), "") << line;
  }
}

}  // namespace
}  // namespace murmur::engine
