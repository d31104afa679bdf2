#pragma once

#include <array>
#include <cstdint>
#include <string_view>

// The facts about each family of models that its files do not tell. They come from the makers'
// model cards. tests/sdk/models/families.test.mjs runs each architecture and template.

namespace murmur::engine {

struct Family {
  std::string_view architecture;  ///< as GGUF files name it, or with "moe" after it
  /// The maker's sampling, as a JSON object of llama.cpp's fields; empty: none is known.
  std::string_view sampling = {};
  std::string_view thinking_sampling = {};  ///< empty: the same
  /// A model with fewer parameters thinks only if it is told to.
  std::uint64_t thinks_unasked_from = 0;
  /// It gains by a plan's decision before its calls, as docs/research/acting.md has measured.
  bool decides_calls = false;
  std::string_view in_name = {};  ///< it is only for models whose name has this, in lower case
};

inline constexpr std::string_view kGemmaSampling = R"({"temperature":1,"top_p":0.95,"top_k":64})";

inline constexpr auto kFamilies = std::to_array<Family>({
    {"gemma3", kGemmaSampling},
    {.architecture = "gemma4", .sampling = kGemmaSampling, .thinks_unasked_from = UINT64_MAX},
    {.architecture = "granite", .decides_calls = true},
    {"lfm2", R"({"temperature":0.1,"top_p":1,"top_k":50,"repeat_penalty":1.05})"},
    {"lfm3", R"({"temperature":0.1,"top_p":1,"top_k":50,"repeat_penalty":1.1})"},
    {.architecture = "llama",
     .thinking_sampling = R"({"temperature":1,"top_p":0.95})",
     .in_name = "minicpm5"},
    {.architecture = "qwen3",
     .sampling = R"({"temperature":0.7,"top_p":0.8,"top_k":20})",
     .thinking_sampling = R"({"temperature":0.6,"top_p":0.95,"top_k":20})"},
    {.architecture = "qwen35",
     .sampling = R"({"temperature":0.7,"top_p":0.8,"top_k":20,"answer_penalty":1.5})",
     .thinking_sampling = R"({"temperature":1,"top_p":0.95,"top_k":20})",
     .in_name = "qwen3.8"},
    {.architecture = "qwen35",
     .sampling = R"({"temperature":0.7,"top_p":0.8,"top_k":20,"answer_penalty":1.5})",
     .thinking_sampling = R"({"temperature":1,"top_p":0.95,"top_k":20,"answer_penalty":1.5})",
     .thinks_unasked_from = 3'000'000'000},
    {.architecture = "smollm3",
     .sampling = R"({"temperature":0.6,"top_p":0.95})",
     .decides_calls = true},
});

/// Returns a family without facts if the architecture does not tell one.
[[nodiscard]] constexpr Family family_of(std::string_view architecture, std::string_view name) {
  if (architecture.ends_with("moe")) { architecture.remove_suffix(3); }
  for (const Family& family : kFamilies) {
    if (family.architecture == architecture && name.contains(family.in_name)) { return family; }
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
  /// Its real weights lose nothing with an 8-bit cache, as docs/research/kernels.md has measured.
  bool takes_byte_cache = false;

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
    {.name = "gemma4moe", .has_experts = true},  // its files say "gemma4"
    {.name = "granite", .takes_byte_cache = true},
    {.name = "lfm2", .is_recurrent = true},
    {.name = "lfm3", .is_recurrent = true},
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
    {.name = "smollm3", .takes_byte_cache = true},
});

/// Returns one without a name if it is not in the table.
[[nodiscard]] constexpr Architecture architecture_of(std::string_view name, bool has_experts) {
  for (const Architecture& it : kArchitectures) {
    const bool is_named = it.name == name || (it.has_experts && it.name.starts_with(name) &&
                                              it.name.substr(name.size()) == "moe");
    if (is_named && it.has_experts == has_experts) { return it; }
  }
  return {};
}

}  // namespace murmur::engine
