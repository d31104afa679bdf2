#include "engine.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <string>

#include "base/encoding.h"
#include "base/numbers.h"
#include "chat_manners.h"
#include "engine/families.h"
#include "engine_level.h"
#include "engine_threads.h"
#include "gpu.h"
#include "hooks.h"
#include "lend/lend_worker.h"
#include "lend/rpc_channel.h"
#include "measure_speed.h"
#include "net/crypto/aes_gcm.h"
#include "partners.h"
#include "pictures.h"
#include "platform/confinement.h"
#include "platform/sockets.h"
#include "quantise.h"
#include "rpc_worker.h"
#include "states/keeper.h"
#include "text_pairs.h"

int llama_server(int argc, char** argv);  // llama.cpp's complete server

namespace murmur {
namespace {

constexpr int kCannotRunHere = 2;

constexpr const char* kHelp =
    "Runs the bundled llama.cpp server alone, as murmur serve does for each node.\n\n"
    "Usage: murmur engine [FLAGS OF LLAMA.CPP'S SERVER]\n"
    "       murmur engine --rpc-worker [FLAGS]: lends this device to another one's engine\n"
    "       murmur engine --lend-worker [FLAGS]: the confined worker of a node that lends\n"
    "       murmur engine --measure-speed [--threads N]: prints the bytes of weights a second\n"
    "       murmur engine --abilities FILE: prints whether a model takes tools, and thinks\n"
    "       murmur engine --check FILE: does the same, and fails unless the model would load\n"
    "       murmur engine --architectures: prints those that are tested, and their limits\n"
    "       murmur engine --quantise FROM TO QUANT: rounds a GGUF file, for murmur pull\n\n"
    "While other programs keep cores busy, it uses fewer threads than --threads N.\n"
    "Murmur adds these flags:\n"
    "  --always-together Let the node's partners help even if that gains nothing, for tests\n"
    "  --cut-pairs-at N  Cut a query and a text to rerank at N tokens, instead of refusing them\n"
    "  --fixed-threads   Always use N threads, for repeatable measurements\n"
    "  --gpu             Put as much of the model as fits on the GPU, through Vulkan or Metal\n"
    "  --gpu=BYTES       The same, as if at most so much of its memory were free\n"
    "  --guess           Check guesses from the text itself, and from the node's members\n"
    "  --guesser=FILE    Also let this small model guess\n"
    "  --measure-gpu     Print the GPU's speed as a multiple of the processor's, and exit\n"
    "  --mtp=FILE        Also guess with the model's MTP head, in this file or its own\n"
    "  --no-picture-urls Refuse a picture or a sound that would have to be downloaded\n"
    "  --no-text-guesses Take no guesses from the text itself, for measurements\n"
    "  --rpc /PATH       Use the lender's worker behind this Unix socket\n\n"
    "Example:\n"
    "  murmur engine --model tiny.gguf --port 8080\n\n"
    "llama.cpp's own flags:\n\n";

/// Returns an empty text if this processor has all instructions that the kernels need.
std::string missing_instructions() {
  for (const EngineLevel& level : engine_levels()) {
    if (level.name == kEngineLevel && !level.fits) { return std::string(level.needs); }
  }
  return "";
}

/// Turns `--host PLACE.sock` into a port with a key, which only this user can read in that file.
bool listen_on_loopback_instead(int argc, char** argv) {
  for (int i = 1; i + 1 < argc; ++i) {
    const std::string place = argv[i + 1];
    if (std::string_view(argv[i]) != "--host" || !place.ends_with(".sock")) { continue; }
    const std::string key = to_hex(crypto::random_key().bytes());
    const std::uint16_t port = platform::announce_port(place, key);
    if (port == 0) {
      return std::fprintf(stderr, "error: cannot write %s\n", place.c_str()), false;
    }
    platform::set_variable("LLAMA_ARG_PORT", std::to_string(port));
    platform::set_variable("LLAMA_API_KEY", key);
    static char loopback[] = "127.0.0.1";
    argv[i + 1] = loopback;
  }
  return true;
}

/// Gives a flag of llama.cpp a default of ours. llama.cpp warns if its variable is set too.
void set_default(std::span<char*> arguments, std::initializer_list<std::string_view> flag,
                 const char* variable, const std::string& value) {
  const bool has_flag = std::ranges::find_first_of(arguments, flag) != arguments.end();
  if (!has_flag && platform::variable(variable).empty()) {
    platform::set_variable(variable, value);
  }
}

int print_architectures() {
  for (const engine::Architecture& it : engine::kArchitectures) {
    std::printf("%s%s%s%s%s%s\n", std::string(it.name).c_str(), it.is_recurrent ? " recurrent" : "",
                it.has_large_state ? " large-state" : "", it.has_experts ? " experts" : "",
                it.has_mtp ? " mtp" : "", it.takes_byte_cache ? " byte-cache" : "");
  }
  return 0;
}

}  // namespace

int run_engine(int argc, char** argv) {
  if (const std::string missing = missing_instructions(); !missing.empty()) {
    std::fprintf(stderr,
                 "murmur engine: this program needs a processor with %s, which this one lacks; "
                 "build it on this device, or install the package\n",
                 missing.c_str());
    return kCannotRunHere;
  }
  // The node reports the engine's last lines when it ends; a backtrace would hide them.
  platform::set_variable("GGML_NO_BACKTRACE", "1");
  install_hooks();
  take_fixed_threads(argc, argv);
  states::take_flags(argc, argv);
  partners::take_flags(argc, argv);
  take_no_picture_urls(argc, argv);
  const std::string_view first = argc > 2 ? argv[2] : "";
  const bool has_details = first.starts_with("--measure-") && take_switch(argc, argv, "--details");
  if (first == "--measure-gpu") {
    const auto rank = as_number_within<std::size_t>(argc > 3 ? argv[3] : "", 0, SIZE_MAX);
    return measure_gpu(rank.value_or(0), has_details);
  }
  if (first == "--measure-speed") { return measure_speed(argc - 3, argv + 3, has_details); }
  if ((first == "--abilities" || first == "--check") && argc == 4) {
    return print_abilities(argv[3], first == "--check");
  }
  if (first == "--architectures") { return print_architectures(); }
  if (first == "--quantise") { return quantise(argc - 3, argv + 3); }
  if constexpr (platform::kCanConfine) {
    if (first == "--lend-worker") { return lend::run_lend_worker(argc - 3, argv + 3); }
  }
  if (!take_gpu(argc, argv) || !take_pair_limit(argc, argv)) { return kCannotRunHere; }
  if (first == "--rpc-worker") { return run_rpc_worker(argc - 3, argv + 3); }
  if (first == "--help" || first == "-h") { std::fputs(kHelp, stdout); }
  lend::connect_paths_to_lenders();
  if (!platform::kHasUnixSockets && !listen_on_loopback_instead(argc, argv)) {
    return kCannotRunHere;
  }
  const std::span<char*> arguments(argv, argv + argc);
  // llama.cpp's own default has changed since earlier releases.
  set_default(arguments, {"--port"}, "LLAMA_ARG_PORT", "8080");
  // These are the cores that --measure-speed measures. llama.cpp would take two of a hybrid Intel
  // laptop's ten, and half of those on Windows.
  set_default(arguments, {"--threads", "-t"}, "LLAMA_ARG_THREADS",
              std::to_string(engine::CoreUse().cores()));
  static char name[] = "murmur engine";
  argv[1] = name;
  return llama_server(argc - 1, argv + 1);
}

}  // namespace murmur
