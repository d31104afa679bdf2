#include "engine/launch.h"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "base/key_spelling.h"
#include "engine/families.h"
#include "engine/gguf_shape.h"
#include "platform/processor.h"

namespace murmur::engine {
namespace {

/// Returns the model's name for clients, unless an extra argument sets another: the file's name
/// without commas, which would separate two names.
std::string alias(const std::string& model_path) {
  std::string name = std::filesystem::path(model_path).stem().string();
  std::replace(name.begin(), name.end(), ',', '_');
  return name;
}

/// Returns the flags for embeddings. An embedding model has its own kind of pooling, which usually
/// needs the whole text in one batch. It does not chat, so a long batch delays nobody.
std::vector<std::string> embedding_arguments(Pooling pooling, std::uint64_t context,
                                             std::uint32_t slots) {
  // A prefill batch delays every decoding slot for its whole duration.
  constexpr std::uint64_t kChatBatch = 256;
  const bool splits = pooling == Pooling::None || pooling == Pooling::Last;
  const std::uint64_t least = splits ? kChatBatch : std::max(context, kChatBatch);
  // With mean pooling, llama.cpp aborts at its start unless the slots share a batch equally.
  const std::string batch = std::to_string((least + slots - 1) / slots * slots);
  std::vector<std::string> arguments{"--batch-size", batch, "--ubatch-size", batch};
  arguments.emplace_back(pooling == Pooling::Rank ? "--reranking" : "--embeddings");
  if (pooling == Pooling::None) { arguments.insert(arguments.end(), {"--pooling", "mean"}); }
  return arguments;
}

/// Returns the flags that put the last layers on the lenders, and keep the output layer here: its
/// scores are far more bytes than its input. A card comes after the lenders, with the output layer.
std::vector<std::string> lending_arguments(const EngineConfig& config, const GgufSummary& model) {
  const std::vector<LentLayers>& lent = config.lent;
  std::vector<std::string> sockets;
  std::vector<std::string> devices;
  std::vector<std::string> shares;
  std::uint32_t layers = 0;
  for (const LentLayers& part : lent) {
    // llama.cpp counts the output layer as the last device's last layer.
    const std::uint32_t share = part.layers + (&part == &lent.back() && !config.card ? 1 : 0);
    devices.push_back("RPC" + std::to_string(sockets.size()));
    sockets.push_back(part.socket_path);
    shares.push_back(std::to_string(share));
    layers += share;
  }
  std::string on_processor = config.card ? "^(cls" : "^(output|token_embd|cls";
  if (config.card) {
    const split::CardShare& share = config.on_card;
    devices.push_back(config.card->device);
    shares.push_back(std::to_string(share.layers + 1));
    layers += share.layers + 1;
    for (std::uint32_t i = 0; i < share.without_experts; ++i) {
      on_processor += "|blk\\." + std::to_string(model.layers - share.layers + i) + "\\..*_exps";
    }
  }
  return {"--rpc", joined_by(sockets, ","), "--device", joined_by(devices, ","), "--gpu-layers",
          std::to_string(layers), "--tensor-split", joined_by(shares, ","), "--fit", "off",
          "--override-tensor", on_processor + ")=CPU",
          // A draft model would take the lenders' memory beyond their leases.
          "--device-draft", "none",
          // Workers rearrange their weights at the first token, which no user should wait for.
          "--warmup"};
}

/// Returns whether one of these flags is among the owner's arguments.
bool passes_on(const EngineConfig& config, std::initializer_list<std::string_view> flags) {
  return std::ranges::any_of(config.extra_arguments, [&](std::string argument) {
    std::ranges::replace(argument, '_', '-');  // as llama.cpp does
    return std::ranges::find(flags, argument) != flags.end();
  });
}

std::vector<std::string> seeing_arguments(const EngineConfig& config, const GgufSummary& model) {
  // A stock server would fetch any URL that a client names.
  if (model.projector.empty() || !config.stock_program.empty() ||
      passes_on(config, {"--mmproj", "-mm", "--no-mmproj"})) {
    return {};
  }
  return {"--mmproj", model.projector, "--no-picture-urls"};
}

/// Weights that stay mapped from their file can be much slower to multiply. But only those can be
/// dropped when memory is short.
bool copies_weights(const EngineConfig& config, const GgufSummary& model,
                    std::optional<std::uint64_t> free_bytes) {
  // These kernels rearrange a copy of the output layer, so its table would be in memory twice.
  if (platform::has_arm_feature("DotProd") && shape_of(model).has_tied_output) { return false; }
  return config.stock_program.empty() && !config.memory_bytes &&
         2 * model.bytes < free_bytes.value_or(0);
}

/// An 8-bit cache is quicker only in Murmur's kernels for x86, which take heads in parts of 64. It
/// needs flash attention, so it gives way to any choice of the owner's about either.
bool has_byte_cache(const EngineConfig& config, const GgufSummary& model) {
  const bool has_owner_chosen = passes_on(
      config, {"--cache-type-k", "-ctk", "--cache-type-v", "-ctv", "--flash-attn", "-fa"});
  return architecture_of(model.architecture, model.share_of_experts < 1).takes_byte_cache &&
         model.head_size % 64 == 0 && platform::has_avx2() && config.stock_program.empty() &&
         !has_owner_chosen;
}

struct OwnedFlag {
  std::string_view flag;
  std::string_view instead;
};
constexpr OwnedFlag kOwnedFlags[] = {
    {"-m", "--model"},         {"--model", "--model"}, {"-np", "--slots"},
    {"--parallel", "--slots"}, {"-c", "--ctx"},        {"--ctx-size", "--ctx"},
    {"--host", "--host"},      {"--port", "--port"},   {"--api-key", ""},
    {"--api-key-file", ""},    {"--no-slots", ""},     {"--ssl-key-file", ""},
    {"--ssl-cert-file", ""},   {"--rpc", "--rpc"},
};

}  // namespace

std::string joined_by(const std::vector<std::string>& words, const char* between) {
  std::string line;
  for (const std::string& word : words) { line += (line.empty() ? "" : between) + word; }
  return line;
}

Result<void> check_extra_arguments(const std::vector<std::string>& arguments) {
  for (const std::string& argument : arguments) {
    for (const OwnedFlag& owned : kOwnedFlags) {
      if (argument != owned.flag) { continue; }
      std::string message = argument + " is set by the node and cannot be passed on to llama.cpp";
      if (!owned.instead.empty()) {
        message += "; use " + std::string(owned.instead) + " of murmur serve";
      }
      return Error{std::move(message)};
    }
  }
  return {};
}

std::uint64_t slot_tokens(const EngineConfig& config, const GgufSummary& model) {
  const std::uint64_t wanted = config.context_tokens;
  return model.context_tokens > 0 ? std::min(wanted, model.context_tokens) : wanted;
}

std::uint32_t grown_context(const EngineConfig& config, const GgufSummary& model,
                            std::optional<std::uint64_t> free_bytes) {
  std::uint32_t tokens = config.context_tokens;
  if (!free_bytes || config.is_split() || model.pooling != Pooling::None) { return tokens; }
  const auto shape = read_shape(config.model_path, config.slots);
  std::uint64_t room = std::min(*free_bytes, config.memory_bytes.value_or(*free_bytes));
  if (const auto& card = config.card) {  // all of it is for models
    room = card->shares_memory ? std::min(room, 2 * card->bytes) : 2 * card->bytes;
  }
  for (; shape && 2ULL * tokens <= std::min(kGrownContextMax, model.context_tokens); tokens *= 2) {
    const std::uint64_t doubled = 2ULL * tokens * config.slots;
    if (split::whole_bytes(*shape, doubled) + memory_to_see(model.projector_bytes) > room / 2) {
      break;
    }
    if (split::cache_bytes(*shape) * doubled > room / 8) { break; }
  }
  return tokens;
}

bool has_room_for_guesser(const EngineConfig& config, const GgufSummary& model,
                          std::optional<std::uint64_t> free_bytes) {
  if (!free_bytes || config.is_split()) { return false; }
  const auto guesser = read_shape(config.guesser_path, 1);
  const auto writer = read_shape(config.model_path, config.slots);
  return guesser && writer &&
         guesser_bytes(*guesser) + memory_to_see(model.projector_bytes) +
                 split::whole_bytes(*writer, slot_tokens(config, model) * config.slots) <=
             std::min(*free_bytes, config.memory_bytes.value_or(*free_bytes)) / 2;
}

bool must_stay_on_disk(const EngineConfig& config, const GgufSummary& model,
                       std::optional<std::uint64_t> free_bytes) {
  if (!config.stock_program.empty() || config.is_split()) { return false; }
  const auto shape = read_shape(config.model_path, config.slots);
  const std::uint64_t tokens = slot_tokens(config, model) * config.slots;
  // The tables of tokens stay mapped in any case.
  return shape && free_bytes &&
         split::whole_bytes(*shape, tokens) - shape->ends.bytes > *free_bytes;
}

std::uint32_t prompt_cache_mib(const EngineConfig& config, const GgufSummary& model,
                               std::optional<std::uint64_t> free_bytes) {
  constexpr double kMiB = 1U << 20U;
  constexpr double kBuffersMiB = 256;  // for computing, and the node itself
  constexpr std::uint32_t kBlindMiB = 256;
  if (config.prompt_cache_mib) { return *config.prompt_cache_mib; }
  if (!config.lent.empty()) { return 0; }
  if (!free_bytes) { return kBlindMiB; }
  free_bytes = std::min(*free_bytes, config.memory_bytes.value_or(*free_bytes));
  const auto tokens = static_cast<double>(slot_tokens(config, model) * config.slots);
  const std::uint64_t on_card = config.card && !config.card->shares_memory ? config.card->bytes : 0;
  const double layers = static_cast<double>(model.bytes) - static_cast<double>(on_card) +
                        tokens * static_cast<double>(model.bytes_per_token);
  const double loaded = std::max(layers, 0.0) +
                        static_cast<double>(memory_to_see(model.projector_bytes) +
                                            shape_of(model, config.slots).extra_bytes);
  const double left_mib = (static_cast<double>(*free_bytes) - loaded) / kMiB - kBuffersMiB;
  return static_cast<std::uint32_t>(std::clamp(left_mib / 3, 32.0, 8192.0));
}

std::vector<std::string> engine_arguments(const EngineConfig& config, const GgufSummary& model,
                                          const std::string& socket_path, bool on_gpu,
                                          std::optional<std::uint64_t> free_bytes) {
  const std::uint64_t context = slot_tokens(config, model);
  std::vector<std::string> arguments = {
      "engine", "--model", config.model_path, "--host", socket_path, "--alias",
      alias(config.model_path), "--parallel", std::to_string(config.slots), "--ctx-size",
      std::to_string(context * config.slots), "--sse-ping-interval", "10", "--cache-ram",
      std::to_string(prompt_cache_mib(config, model, free_bytes)),
      // The first prompt does the work of a warm-up, and the node starts sooner (measured: 0.1 to
      // 0.3 s for the smallest models, growing with the size).
      "--no-warmup", "--no-ui", "--offline", "--log-colors", "off"};
  const auto add = [&arguments](const std::vector<std::string>& more) {
    arguments.insert(arguments.end(), more.begin(), more.end());
  };
  add({"--ctx-checkpoints", std::to_string(kCheckpoints)});
  const auto seeing = seeing_arguments(config, model);
  add(seeing);
  // llama.cpp would put the projector on any GPU, and takes lenders for GPUs.
  const std::uint64_t to_see = seeing.empty() ? 0 : memory_to_see(model.projector_bytes);
  const bool sees_on_gpu =
      on_gpu && config.lent.empty() && (!config.card || to_see <= config.card->bytes / 2);
  if (!seeing.empty() && !sees_on_gpu) { arguments.emplace_back("--no-mmproj-offload"); }
  if (seeing.empty() && config.stock_program.empty() && model.is_reranker) {
    arguments.emplace_back("--no-picture-urls");  // llama.cpp would fetch them, and then fail
  }
  if (config.stock_program.empty() && model.is_reranker && !passes_on(config, {"--cut-pairs-at"})) {
    add({"--cut-pairs-at", std::to_string(context - 1)});  // the server needs one free place
  }
  const Pooling pooling = model.is_reranker ? Pooling::Rank : model.pooling;
  add(embedding_arguments(pooling, context, config.slots));
  if (config.guesses && pooling == Pooling::None) {
    arguments.push_back(config.guesser_path.empty() ? "--guess"
                                                    : "--guesser=" + config.guesser_path);
    if (!config.mtp_path.empty()) { arguments.push_back("--mtp=" + config.mtp_path); }
  }
  if (const StatePlace& it = config.states; !it.folder.empty()) {
    add({"--states=" + it.folder, "--own-states=" + it.scratch,
         "--states-quota=" + std::to_string(it.quota_bytes)});
  }
  if (config.threads > 0) { add({"--threads", std::to_string(config.threads)}); }
  if (on_gpu && config.card) {  // a margin alone would shift with other programs' use
    arguments.push_back("--gpu=" + std::to_string(config.card->bytes + config.card->spare_bytes));
  } else if (on_gpu) {
    arguments.emplace_back("--gpu");
  }
  if (!config.lent.empty()) {
    add(lending_arguments(config, model));
  } else if (!config.rpc_workers.empty()) {
    add({"--rpc", joined_by(config.rpc_workers, ",")});
  } else if (on_gpu && config.card) {
    // llama.cpp would also use further cards, which nothing has checked or counted. It books the
    // projector on the wrong device if the backend was loaded after the processor's.
    const std::uint64_t margin = config.card->spare_bytes + (sees_on_gpu ? to_see : 0);
    add({"--device", config.card->device, "--fit-target", std::to_string(margin >> 20U)});
  } else if (!on_gpu) {
    // Otherwise llama.cpp would use a GPU whose backend was compiled in. It treats workers as
    // devices too.
    add({"--device", "none"});
    if (has_byte_cache(config, model)) {
      add({"--cache-type-k", "q8_0", "--cache-type-v", "q8_0"});
    }
    if (copies_weights(config, model, free_bytes)) {
      add({"--load-mode", "none"});
    } else if (must_stay_on_disk(config, model, free_bytes)) {
      arguments.emplace_back("--no-repack");
    }
  }
  add(config.extra_arguments);
  return arguments;
}

bool can_read_ahead(const EngineConfig& config, const GgufSummary& model) {
  return model.pooling == Pooling::None && !model.is_recurrent &&
         !passes_on(config, {"--no-cache-prompt"});
}

bool sets_thinking(const EngineConfig& config) {
  return passes_on(config, {"--reasoning", "-rea", "--reasoning-budget"});
}

openai::ModelHabits habits_of(const EngineConfig& config, const GgufSummary& model) {
  const Family family =
      family_of(model.architecture, lowered(model.name + " " + alias(config.model_path)));
  openai::ModelHabits habits{.thinks_unasked =
                                 model.parameters * model.files >= family.thinks_unasked_from ||
                                 passes_on(config, {"--chat-template-kwargs"}),
                             .decides_calls = family.decides_calls};
  if (passes_on(config, {"--temp", "--temperature", "--top-p", "--top-k", "--repeat-penalty",
                         "--presence-penalty", "--min-p", "--samplers", "--sampling-seq"})) {
    habits.sampling = "{}";
  } else {
    habits.sampling = family.sampling.empty() && model.has_temperature ? "{}" : family.sampling;
    habits.thinking_sampling = family.thinking_sampling;
    habits.is_in_file = model.has_temperature;
  }
  return habits;
}

std::uint32_t slots_for_one_prompt(const EngineConfig& config) {
  // llama.cpp fails an answer to a shared prompt instead of shifting its context.
  return passes_on(config, {"--context-shift"}) ? 1 : config.slots;
}

}  // namespace murmur::engine
