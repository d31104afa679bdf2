#pragma once

#include <array>
#include <cstdint>
#include <string_view>

// The facts about each family of models that its files do not tell. They come from the makers'
// model cards. tests/sdk/models/families.test.mjs runs each architecture and template.

namespace murmur::engine {

/// The statements of a model's maker. Lists are codes with a space between them. A new code needs
/// words in web/src/words/models.ts.
struct Claims {
  std::string_view good_at;
  std::string_view languages;        ///< ISO 639-1; those that the maker names
  std::uint32_t language_count = 0;  ///< with those that the maker only counts
};

struct Family {
  /// As GGUF files name it, or with "moe" after it. Empty: other families have the same one.
  std::string_view architecture;
  Claims claims;
  /// The maker's sampling, as a JSON object of llama.cpp's fields; empty: none is known.
  std::string_view sampling = {};
  std::string_view thinking_sampling = {};  ///< empty: the same
  /// A model with fewer parameters thinks only if it is told to.
  std::uint64_t thinks_unasked_from = 0;
};

namespace families {

inline constexpr std::string_view kQwenLanguages = "en zh fr es pt de it ru ja ko vi th ar";
inline constexpr std::string_view kGemmaSampling = R"({"temperature":1,"top_p":0.95,"top_k":64})";

inline constexpr Family kQwen25{"qwen2", {"instructions json", kQwenLanguages, 29}};
inline constexpr Family kQwen3{
    .architecture = "qwen3",
    .claims = {"reasoning tools translation", kQwenLanguages, 119},
    .sampling = R"({"temperature":0.7,"top_p":0.8,"top_k":20})",
    .thinking_sampling = R"({"temperature":0.6,"top_p":0.95,"top_k":20})"};
inline constexpr Family kQwen35{
    .architecture = "qwen35",
    .claims = {"reasoning code tools", kQwenLanguages, 201},
    .sampling = R"({"temperature":0.7,"top_p":0.8,"top_k":20,"answer_penalty":1.5})",
    .thinking_sampling = R"({"temperature":1,"top_p":0.95,"top_k":20,"answer_penalty":1.5})",
    .thinks_unasked_from = 3'000'000'000};
inline constexpr Family kLfm25{"lfm2",
                               {"tools extraction documents", "en ar zh fr de ja ko es", 8},
                               R"({"temperature":0.1,"top_p":1,"top_k":50,"repeat_penalty":1.05})"};
inline constexpr Family kGemma3{"gemma3", {"questions summaries", "en", 1}, kGemmaSampling};
inline constexpr Family kGemma4{.architecture = "gemma4",
                                .claims = {"reasoning code tools", "en", 35},
                                .sampling = kGemmaSampling,
                                .thinks_unasked_from = UINT64_MAX};
inline constexpr Family kLlama32{"", {"chat summaries documents", "en de fr it pt hi es th", 8}};
inline constexpr Family kSmolLm2{"", {"rewriting summaries", "en", 1}};
inline constexpr Family kSmolLm3{"smollm3",
                                 {"reasoning tools documents", "en fr es de it pt", 6},
                                 R"({"temperature":0.6,"top_p":0.95})"};
inline constexpr Family kGranite33{
    "", {"reasoning tools documents", "en de es fr ja pt ar cs it ko nl zh", 12}};

inline constexpr std::array kAll{kQwen25, kQwen3,   kQwen35,  kLfm25,  kGemma3,
                                 kGemma4, kLlama32, kSmolLm2, kSmolLm3};

}  // namespace families

/// Returns a family without facts if the architecture does not tell one.
[[nodiscard]] constexpr Family family_of(std::string_view architecture) {
  if (architecture.ends_with("moe")) { architecture.remove_suffix(3); }
  for (const Family& family : families::kAll) {
    if (!architecture.empty() && family.architecture == architecture) { return family; }
  }
  return {};
}

/// Says what an architecture rules out. Apart from that, it keeps its cache, takes and gives
/// guesses, reads together and splits: tests/sdk/models/catalogue.test.mjs walks the table.
struct Architecture {
  std::string_view name;
  bool is_recurrent = false;  ///< each guess needs a copy of its state, so a step checks three
  /// Leases have no room for those copies, so it takes no guesses while it is split.
  bool has_large_state = false;
  bool has_experts = false;  ///< each guess reads further experts, so guesses gain little
  bool has_mtp = false;      ///< its makers publish a head for multi-token prediction

  /// Returns how many times as fast it writes with a poor and a good guesser on an equal device;
  /// zeros if that is not measured. See docs/research/writing.md.
  [[nodiscard]] constexpr std::array<double, 2> gains_by_guesser() const {
    if (has_experts || name.empty() || (is_recurrent && !has_large_state)) { return {}; }
    return is_recurrent ? std::array{1.2, 1.4} : std::array{1.2, 1.6};
  }
};

inline constexpr auto kArchitectures = std::to_array<Architecture>({
    {"gemma3"},
    {.name = "gemma4", .has_mtp = true},
    {"granite"},
    {.name = "lfm2", .is_recurrent = true},
    {"llama"},
    {"olmo2"},
    {"qwen2"},
    {"qwen3"},
    {.name = "qwen3moe", .has_experts = true},
    {.name = "qwen35", .is_recurrent = true, .has_large_state = true, .has_mtp = true},
    {.name = "qwen35moe",
     .is_recurrent = true,
     .has_large_state = true,
     .has_experts = true,
     .has_mtp = true},
    {"smollm3"},
});

/// Returns one without a name if it is not in the table.
[[nodiscard]] constexpr Architecture architecture_of(std::string_view name) {
  for (const Architecture& it : kArchitectures) {
    if (it.name == name) { return it; }
  }
  return {};
}

}  // namespace murmur::engine
