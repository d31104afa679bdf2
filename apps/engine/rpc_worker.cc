#include "rpc_worker.h"

#include <ggml-backend.h>
#include <ggml-rpc.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "engine/core_use.h"
#include "flag_number.h"
#include "gpu.h"

namespace murmur {
namespace {

constexpr int kUsage = 2;
constexpr int kFailed = 1;

constexpr const char* kHelp =
    "Lends this device to another one's engine, so that a model that is too big for one device\n"
    "can be split over several. The other device runs murmur serve --rpc HOST:PORT. There are\n"
    "no keys and no encryption: use this only in a network that you trust.\n\n"
    "Usage: murmur engine --rpc-worker [FLAGS]\n\n"
    "Flags:\n"
    "  -h,--help       This text\n"
    "  --host ADDRESS  Listen on this address [127.0.0.1]\n"
    "  --port N        Listen on this port [50052]\n"
    "  --threads N     Use at most N threads, fewer while other programs keep cores busy;\n"
    "                  0: one for each core [0]\n"
    "  --cache FOLDER  Keep received weights here, so that they are sent only once\n\n"
    "Example:\n"
    "  murmur engine --rpc-worker --host 192.168.1.21\n";

struct Options {
  std::string host = "127.0.0.1";
  unsigned port = 50052;
  unsigned threads = 0;
  std::string cache;
};

int wrong_usage(const std::string& message) {
  std::fprintf(stderr, "murmur engine --rpc-worker: %s\n", message.c_str());
  return kUsage;
}

/// Returns what is wrong with a flag; empty if nothing is.
std::string take(const std::string& flag, const std::string& value, Options& into) {
  if (flag == "--port") { return take_number(flag, value, 1, 65535, into.port); }
  if (flag == "--threads") { return take_number(flag, value, 0, kThreadsMax, into.threads); }
  if (flag == "--host") {
    into.host = value;
  } else if (flag == "--cache") {
    into.cache = value;
  } else {
    return "there is no flag " + flag + " (see murmur engine --rpc-worker --help)";
  }
  return "";
}

/// Returns the devices that compute: accelerators if there are any, otherwise the processor.
std::vector<ggml_backend_dev_t> devices() {
  std::vector<ggml_backend_dev_t> found;
  for (std::size_t i = 0; i < ggml_backend_dev_count(); ++i) {
    ggml_backend_dev_t device = ggml_backend_dev_get(i);
    const auto type = ggml_backend_dev_type(device);
    const bool accelerates = type != GGML_BACKEND_DEVICE_TYPE_CPU &&  //
                             type != GGML_BACKEND_DEVICE_TYPE_ACCEL;
    if (accelerates) { found.push_back(device); }
  }
  if (found.empty()) {
    ggml_backend_dev_t processor = ggml_backend_dev_by_type(GGML_BACKEND_DEVICE_TYPE_CPU);
    if (processor != nullptr) { found.push_back(processor); }
  }
  return found;
}

int serve(const Options& options) {
  load_gpu_backend();
  std::vector<ggml_backend_dev_t> own = devices();
  if (own.empty()) {
    std::fputs("murmur engine --rpc-worker: llama.cpp finds no device here that can compute\n",
               stderr);
    return kFailed;
  }
  std::error_code error;
  if (!options.cache.empty()) { std::filesystem::create_directories(options.cache, error); }
  if (error) { return wrong_usage("--cache " + options.cache + ": " + error.message()); }
  const unsigned threads = options.threads > 0 ? options.threads : engine::CoreUse().cores();
  const std::string endpoint = options.host + ":" + std::to_string(options.port);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // connections are reported at once, even in a log
  const auto log = [](ggml_log_level level, const char* text, void* /*unused*/) {
    std::fputs(text, level == GGML_LOG_LEVEL_INFO ? stdout : stderr);
  };
  ggml_log_set(log, nullptr);
  // Returns only if it could not listen.
  ggml_backend_rpc_start_server(endpoint.c_str(),
                                options.cache.empty() ? nullptr : options.cache.c_str(), threads,
                                own.size(), own.data());
  std::fprintf(stderr, "murmur engine --rpc-worker: cannot listen on %s\n", endpoint.c_str());
  return kFailed;
}

}  // namespace

int run_rpc_worker(int argc, char** argv) {
  Options options;
  for (int i = 0; i < argc; i += 2) {
    const std::string flag = argv[i];
    if (flag == "-h" || flag == "--help") {
      std::fputs(kHelp, stdout);
      return 0;
    }
    if (i + 1 == argc) { return wrong_usage(flag + " needs a value"); }
    const std::string trouble = take(flag, argv[i + 1], options);
    if (!trouble.empty()) { return wrong_usage(trouble); }
  }
  return serve(options);
}

}  // namespace murmur
