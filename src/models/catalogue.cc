#include "models/catalogue.h"

#include <algorithm>
#include <array>

#include "base/key_spelling.h"
#include "base/mime.h"
#include "models/names.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

constexpr std::uint64_t kMegabyte = 1'000'000;
constexpr bool kOwnOutput = true;

/// A token keeps a key and a value of 16-bit numbers for each of `heads`, which `queries` share.
/// `layers` are those with a cache of their own, so no recurrent ones. `global` ones have no
/// window.
constexpr decltype(Dimensions::cache) cache_of(std::uint64_t layers, std::uint64_t heads,
                                               std::uint64_t head_size, std::uint64_t queries,
                                               std::uint64_t global = 0) {
  return {layers * heads * head_size * 2 * 2,
          (global > 0 ? global : layers) * queries * head_size * 2};
}

/// Returns the bytes of Qwen3.5's recurrent layers, in which each head keeps a square of numbers.
constexpr std::uint64_t state_of(std::uint64_t layers, std::uint64_t heads) {
  return layers * heads * 128 * (128 + 4) * sizeof(float);
}

namespace families = engine::families;

constexpr std::uint32_t kQwenWords = 151'936;
constexpr std::uint32_t kQwen35Words = 248'320;

/// A new model's repository must have the quant in one file or one split set. Its dimensions are in
/// its config.json. Never remove a name that a release listed.
// clang-format off
constexpr auto kKnown = std::to_array<KnownModel>({
    {"smollm2-360m-instruct", "HuggingFaceTB/SmolLM2-360M-Instruct-GGUF", "Q8_0", 386 * kMegabyte,
     5, {"llama", 32, 960, 49'152, cache_of(32, 5, 64, 15)},
     families::kSmolLm2.claims, 0, "HuggingFaceTB/SmolLM2-360M-Instruct"},
    // Qwen's own files of Qwen2.5 repeat the table of tokens as an output layer.
    {"qwen2.5-0.5b-instruct", "Qwen/Qwen2.5-0.5B-Instruct-GGUF", "Q4_K_M", 491 * kMegabyte, 10,
     {"qwen2", 24, 896, kQwenWords, cache_of(24, 2, 64, 14), kOwnOutput}, families::kQwen25.claims},
    {"qwen3.5-0.8b", "unsloth/Qwen3.5-0.8B-GGUF", "Q4_K_M", 533 * kMegabyte, 50,
     {"qwen35", 24, 1024, kQwen35Words, cache_of(6, 2, 256, 8), !kOwnOutput, 1, 0,
      state_of(18, 16)},
     families::kQwen35.claims, 205 * kMegabyte},
    {"qwen3-0.6b", "Qwen/Qwen3-0.6B-GGUF", "Q8_0", 639 * kMegabyte, 20,
     {"qwen3", 28, 1024, kQwenWords, cache_of(28, 8, 128, 16)}, families::kQwen3.claims},
    {"lfm2.5-1.2b-instruct", "LiquidAI/LFM2.5-1.2B-Instruct-GGUF", "Q4_K_M", 731 * kMegabyte, 80,
     {"lfm2", 16, 2048, 65'536, cache_of(6, 8, 64, 32)}, families::kLfm25.claims},
    {"gemma-3-1b-it", "ggml-org/gemma-3-1b-it-GGUF", "Q4_K_M", 806 * kMegabyte, 30,
     {"gemma3", 26, 1152, 262'144, cache_of(26, 1, 256, 4, 4)}, families::kGemma3.claims},
    {"llama-3.2-1b-instruct", "bartowski/Llama-3.2-1B-Instruct-GGUF", "Q4_K_M", 808 * kMegabyte, 40,
     {"llama", 16, 2048, 128'256, cache_of(16, 8, 64, 32)}, families::kLlama32.claims},
    {"smollm2-1.7b-instruct", "HuggingFaceTB/SmolLM2-1.7B-Instruct-GGUF", "Q4_K_M",
     1056 * kMegabyte, 60, {"llama", 24, 2048, 49'152, cache_of(24, 32, 64, 32)},
     families::kSmolLm2.claims, 0, "HuggingFaceTB/SmolLM2-1.7B-Instruct"},
    {"qwen2.5-1.5b-instruct", "Qwen/Qwen2.5-1.5B-Instruct-GGUF", "Q4_K_M", 1117 * kMegabyte, 70,
     {"qwen2", 28, 1536, kQwenWords, cache_of(28, 2, 128, 12), kOwnOutput},
     families::kQwen25.claims},
    {"qwen3.5-2b", "unsloth/Qwen3.5-2B-GGUF", "Q4_K_M", 1281 * kMegabyte, 120,
     {"qwen35", 24, 2048, kQwen35Words, cache_of(6, 2, 256, 8), !kOwnOutput, 1, 0,
      state_of(18, 16)},
     families::kQwen35.claims, 668 * kMegabyte},
    // Its open answers are better than SmolLM3's (docs/research/plans.md).
    {"granite-3.3-2b", "ibm-granite/granite-3.3-2b-instruct-GGUF", "Q4_K_M", 1545 * kMegabyte, 117,
     {"granite", 40, 2048, 49'159, cache_of(40, 8, 64, 32)},
     families::kGranite33.claims, 0, "ibm-granite/granite-3.3-2b-instruct"},
    {"qwen3-1.7b", "Qwen/Qwen3-1.7B-GGUF", "Q8_0", 1834 * kMegabyte, 90,
     {"qwen3", 28, 2048, kQwenWords, cache_of(28, 8, 128, 16)}, families::kQwen3.claims},
    {"smollm3-3b", "ggml-org/SmolLM3-3B-GGUF", "Q4_K_M", 1915 * kMegabyte, 115,
     {"smollm3", 36, 2048, 128'256, cache_of(36, 4, 128, 16)},
     families::kSmolLm3.claims, 0, "HuggingFaceTB/SmolLM3-3B"},
    {"llama-3.2-3b-instruct", "bartowski/Llama-3.2-3B-Instruct-GGUF", "Q4_K_M", 2019 * kMegabyte,
     100, {"llama", 28, 3072, 128'256, cache_of(28, 8, 128, 24)}, families::kLlama32.claims},
    {"qwen2.5-3b-instruct", "Qwen/Qwen2.5-3B-Instruct-GGUF", "Q4_K_M", 2105 * kMegabyte, 110,
     {"qwen2", 36, 2048, kQwenWords, cache_of(36, 2, 128, 16), kOwnOutput},
     families::kQwen25.claims},
    {"qwen3-4b", "Qwen/Qwen3-4B-GGUF", "Q4_K_M", 2497 * kMegabyte, 140,
     {"qwen3", 36, 2560, kQwenWords, cache_of(36, 8, 128, 32)}, families::kQwen3.claims},
    {"qwen3.5-4b", "unsloth/Qwen3.5-4B-GGUF", "Q4_K_M", 2741 * kMegabyte, 150,
     {"qwen35", 32, 2560, kQwen35Words, cache_of(8, 4, 256, 16), !kOwnOutput, 1, 0,
      state_of(24, 32)},
     families::kQwen35.claims, 672 * kMegabyte},
    // 15 layers have a cache, and three of them have heads of twice the size. Each layer has a
    // table of tokens that is 256 wide.
    {"gemma-4-e2b-it", "ggml-org/gemma-4-E2B-it-GGUF", "Q4_0", 2841 * kMegabyte, 130,
     {"gemma4", 35, 1536, 262'144, cache_of(15 + 3, 1, 256, 8, 2 * 7), !kOwnOutput,
      1, 1321 * kMegabyte},
     families::kGemma4.claims, 557 * kMegabyte},
    {"granite-3.3-8b", "ibm-granite/granite-3.3-8b-instruct-GGUF", "Q4_K_M", 4943 * kMegabyte, 135,
     {"granite", 40, 4096, 49'159, cache_of(40, 8, 128, 32)},
     families::kGranite33.claims, 0, "ibm-granite/granite-3.3-8b-instruct"},
    {"qwen3.5-9b", "unsloth/Qwen3.5-9B-GGUF", "Q4_K_M", 5681 * kMegabyte, 180,
     {"qwen35", 32, 4096, kQwen35Words, cache_of(8, 4, 256, 16), kOwnOutput, 1, 0,
      state_of(24, 32)},
     families::kQwen35.claims, 918 * kMegabyte},
    {"qwen3-14b", "Qwen/Qwen3-14B-GGUF", "Q4_K_M", 9002 * kMegabyte, 160,
     {"qwen3", 40, 5120, kQwenWords, cache_of(40, 8, 128, 40), kOwnOutput},
     families::kQwen3.claims},
    // With experts, a token reads 2.7 of the layers' 29.9 billion weights, and 2.5 of 33.6.
    {"qwen3-30b-a3b", "Qwen/Qwen3-30B-A3B-GGUF", "Q4_K_M", 18'557 * kMegabyte, 170,
     {"qwen3moe", 48, 2048, kQwenWords, cache_of(48, 4, 128, 32), kOwnOutput, 2.7 / 29.9},
     families::kQwen3.claims},
    {"qwen3.5-35b-a3b", "unsloth/Qwen3.5-35B-A3B-GGUF", "Q4_K_M", 22'016 * kMegabyte, 190,
     {"qwen35moe", 40, 2048, kQwen35Words, cache_of(10, 2, 256, 16), kOwnOutput, 2.5 / 33.6, 0,
      state_of(30, 32)},
     families::kQwen35.claims, 899 * kMegabyte},
});
// clang-format on

constexpr KnownModel kKnownReranker{"reranker", "cross-encoder/mmarco-mMiniLMv2-L12-H384-v1",
                                    "Q8_0", 488 * kMegabyte};
constexpr KnownModel kKnownEmbedder{"embedder", "ibm-granite/granite-embedding-107m-multilingual",
                                    "Q8_0", 231 * kMegabyte};

}  // namespace

std::span<const KnownModel> catalogue() { return kKnown; }

std::vector<KnownModel> allowed_catalogue() {
  const std::string list = lowered(platform::variable("MURMUR_CATALOGUE"));
  std::vector<KnownModel> allowed(kKnown.begin(), kKnown.end());
  std::erase_if(allowed, [&](const KnownModel& it) {
    for (std::string_view rest = list; !rest.empty();) {
      if (it.name.starts_with(take_before(rest, ","))) { return false; }
    }
    return !list.empty();
  });
  return allowed;
}

std::uint32_t rank_of(std::string_view model) {
  const KnownModel* const known = known_like(model);
  return known != nullptr ? known->quality : 0;
}

const KnownModel& known_reranker() { return kKnownReranker; }

const KnownModel* known_like(std::string_view model) {
  const std::string name = lowered(stem_of(model));
  const std::string family = name.substr(0, name.rfind("-" + lowered(quant_of(name)))) + "-";
  for (const KnownModel& it : kKnown) {
    if (name.starts_with(it.name.substr(0, it.name.find("-i")))) { return &it; }  // -instruct, -it
  }
  const auto is_of_family = [&](const KnownModel& it) { return it.name.starts_with(family); };
  const bool is_certain =
      !quant_of(name).empty() && std::ranges::count_if(kKnown, is_of_family) == 1;
  return is_certain ? &*std::ranges::find_if(kKnown, is_of_family) : nullptr;
}

engine::Architecture architecture_for(std::string_view model) {
  const KnownModel* const known = known_like(model);
  return engine::architecture_of(known != nullptr ? known->dimensions.architecture : "");
}

std::string_view guesser_for(std::string_view model) {
  const KnownModel* const known = known_like(model);
  // Each is of the writer's family, and a token reads at most 40% as many bytes of it.
  constexpr auto kPairs = std::to_array<std::array<std::string_view, 2>>({
      {"granite-3.3-8b", "granite-3.3-2b"},
      {"llama-3.2-3b", "llama-3.2-1b-instruct"},
      {"qwen2.5-3b", "qwen2.5-0.5b-instruct"},
      {"qwen3-4b", "qwen3-0.6b"},
      {"qwen3-14b", "qwen3-0.6b"},
      {"qwen3.5-4b", "qwen3.5-0.8b"},
      {"qwen3.5-9b", "qwen3.5-0.8b"},
      {"smollm2-1.7b", "smollm2-360m-instruct"},
      {"smollm3-3b", "smollm2-360m-instruct"},
  });
  for (const auto& [writer, guesser] : kPairs) {
    if (known != nullptr && known->name.starts_with(writer)) { return guesser; }
  }
  return {};
}

const KnownModel* find_known(std::string_view name) {
  if (is_same_name(kKnownReranker.name, name)) { return &kKnownReranker; }
  if (is_same_name(kKnownEmbedder.name, name)) { return &kKnownEmbedder; }
  const auto* const found = std::ranges::find_if(kKnown, [&](const KnownModel& model) {
    return is_same_name(model.name, name) || is_tag_for(name, model.name);
  });
  return found == kKnown.end() ? nullptr : &*found;
}

}  // namespace murmur::models
