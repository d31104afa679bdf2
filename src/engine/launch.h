#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/prompt/prompt_template.h"
#include "api/backends/server_dialect.h"
#include "base/result.h"
#include "engine/gguf_check.h"
#include "engine/gguf_shape.h"
#include "engine/state_folder.h"
#include "platform/process.h"

namespace murmur::engine {

/// Whether the engine uses the GPU.
enum class GpuUse {
  Auto,  ///< if there is one and it was measured to be faster than the processor
  On,
  Off,
};

/// The layers that another device holds for the engine.
struct LentLayers {
  std::string socket_path;  ///< leads to that device's worker
  std::uint32_t layers = 0;
};

/// How to run the supervised llama.cpp server.
struct EngineConfig {
  std::string model_path;
  std::uint32_t slots = 1;
  std::uint32_t context_tokens = 4096;  ///< per slot; limited to what the model was trained for
  std::uint32_t threads = 0;            ///< 0: all cores
  GpuUse gpu = GpuUse::Off;  ///< for a stock program; the bundled one uses `card`
  /// The memory for prompts that have left their slot; empty: see prompt_cache_mib().
  std::optional<std::uint32_t> prompt_cache_mib = {};
  std::vector<std::string> rpc_workers;  ///< HOST:PORT of devices that compute a part of the model
  std::vector<LentLayers> lent = {};     ///< the model's last layers, in their order
  /// The most memory that the prompt cache may count on, with the model; empty: all that is free.
  std::optional<std::uint64_t> memory_bytes = {};
  std::vector<std::string> extra_arguments;  ///< passed to the server unchanged
  prompt::PromptTemplates templates;
  std::string socket_directory;  ///< for the Unix socket; must exist and be private
  /// Run as `PROGRAM engine ARGUMENTS...`: this binary also contains the server.
  std::string program = platform::program_to_restart();
  /// The absolute path of a llama-server to run instead (stock_program.h); empty: none. Requires
  /// that nothing is lent.
  std::string stock_program = {};
  bool context_may_grow = false;  ///< see grown_context()
  bool guesses = false;
  std::string guesser_path = {};   ///< a small model that guesses; empty: none
  bool is_guesser_chosen = false;  ///< by the owner; otherwise see has_room_for_guesser()
  std::string mtp_path = {};       ///< the file with the model's MTP head, maybe its own; or empty
  std::optional<split::Card> card = {};
  split::CardShare on_card = {};  ///< these follow the lent layers; without those llama.cpp chooses
  StatePlace states = {};         ///< the engine reads the key from its standard input

  /// Returns whether other devices compute a part of the model.
  [[nodiscard]] bool is_split() const { return !lent.empty() || !rpc_workers.empty(); }
};

inline constexpr std::uint64_t kGuesserTokens = 4096;
/// Returns whether both models run on this processor, and leave the owner half of the memory.
[[nodiscard]] bool has_room_for_guesser(const EngineConfig& config, const GgufSummary& model,
                                        std::optional<std::uint64_t> free_bytes);

[[nodiscard]] std::string joined_by(const std::vector<std::string>& words, const char* between);

/// Checks extra arguments. The node itself sets where the server listens, whom it answers and how
/// many slots it has, because it depends on them. The error names the flag to use instead.
[[nodiscard]] Result<void> check_extra_arguments(const std::vector<std::string>& arguments);

/// Returns the context of one slot.
[[nodiscard]] std::uint64_t slot_tokens(const EngineConfig& config, const GgufSummary& model);

inline constexpr std::uint64_t kGrownContextMax = 16'384;
/// Returns the context of a slot, if the owner has set none. It doubles up to
/// that limit while the model stays within half of its room, and its cache within an eighth.
[[nodiscard]] std::uint32_t grown_context(const EngineConfig& config, const GgufSummary& model,
                                          std::optional<std::uint64_t> free_bytes);

/// Returns the limit of the prompt cache: the configured one, or a third of what remains of
/// `free_bytes` once the model and its slots are loaded, from 32 MiB to 8 GiB. Other programs keep
/// the rest. What a graphics card holds does not count.
/// The cache takes its memory only as it fills. A model with lent layers has none, because its
/// head has no memory to spare: its states go to the disk.
[[nodiscard]] std::uint32_t prompt_cache_mib(const EngineConfig& config, const GgufSummary& model,
                                             std::optional<std::uint64_t> free_bytes);

/// Returns the arguments for one start with the model of `config`; `model` is that file's metadata.
[[nodiscard]] std::vector<std::string> engine_arguments(
    const EngineConfig& config, const GgufSummary& model, const std::string& socket_path,
    bool on_gpu = false, std::optional<std::uint64_t> free_bytes = {});

/// Returns whether the server keeps a prompt that it has read and can take back its last tokens,
/// which are the chat template's. Only then does reading ahead save time.
[[nodiscard]] bool can_read_ahead(const EngineConfig& config, const GgufSummary& model);

/// Returns how many slots can write answers to a prompt that one of them has read.
[[nodiscard]] std::uint32_t slots_for_one_prompt(const EngineConfig& config);

/// Returns whether the owner's arguments say whether, or how long, the model thinks.
[[nodiscard]] bool sets_thinking(const EngineConfig& config);

/// Returns how the model writes where a request leaves it open: as the owner's arguments say, or
/// else its family's maker, or else its file.
[[nodiscard]] openai::ModelHabits habits_of(const EngineConfig& config, const GgufSummary& model);

/// Returns whether the free memory cannot hold the layers, which repacking would copy there.
[[nodiscard]] bool must_stay_on_disk(const EngineConfig& config, const GgufSummary& model,
                                     std::optional<std::uint64_t> free_bytes);

/// A recurrent guesser has 12 branches and up to 9 checkpoints, of which its shape counts 5.
[[nodiscard]] inline std::uint64_t guesser_bytes(const split::ModelShape& shape) {
  return split::whole_bytes(shape, kGuesserTokens) + (16 * shape.extra_bytes / kCheckpoints);
}

}  // namespace murmur::engine
