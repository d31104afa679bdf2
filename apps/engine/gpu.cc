#include "gpu.h"

#include <ggml-alloc.h>
#include <ggml-backend-impl.h>
#include <ggml-backend.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>
#include <ggml.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <limits>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/numbers.h"
#include "gpu_choice.h"
#include "measure_speed.h"
#include "platform/gpu_memory.h"
#include "platform/machine.h"
#include "platform/process.h"

namespace murmur {
namespace {

// Similar to a model with some billion parameters: the weights exceed every processor's cache.
constexpr std::int64_t kWidth = 4096;
constexpr int kMatrices = 8;
constexpr ggml_type kWeights = GGML_TYPE_Q4_K;

// A typical request: a prompt of 512 tokens, read 128 at a time, and an answer of 256.
constexpr std::int64_t kBatch = 128;
constexpr double kBatches = 4;
constexpr double kAnswerTokens = 256;

/// Returns the time that a GPU needs to multiply this many tokens by the matrices: the best of
/// several tries, or infinity if it fails.
double seconds_for(ggml_backend_t backend, std::int64_t tokens) {
  const std::size_t tensors = 2 * kMatrices + 1;
  const ggml_context_ptr context(
      ggml_init({.mem_size = tensors * ggml_tensor_overhead() + ggml_graph_overhead(),
                 .mem_buffer = nullptr,
                 .no_alloc = true}));
  ggml_tensor* passed = ggml_new_tensor_2d(context.get(), GGML_TYPE_F32, kWidth, tokens);
  ggml_cgraph* const graph = ggml_new_graph(context.get());
  for (int i = 0; i < kMatrices; ++i) {
    ggml_tensor* const weights = ggml_new_tensor_2d(context.get(), kWeights, kWidth, kWidth);
    passed = ggml_mul_mat(context.get(), weights, passed);
  }
  ggml_build_forward_expand(graph, passed);
  const ggml_backend_buffer_ptr buffer(ggml_backend_alloc_ctx_tensors(context.get(), backend));
  if (buffer == nullptr) { return std::numeric_limits<double>::infinity(); }
  ggml_backend_buffer_clear(buffer.get(), 0);

  // The first run compiles the GPU's programs; the others are measured for a while.
  constexpr double kMeasured = 0.2;
  double best = std::numeric_limits<double>::infinity();
  double sum = 0;
  for (int i = 0; sum < kMeasured; ++i) {
    const auto begin = std::chrono::steady_clock::now();
    if (ggml_backend_graph_compute(backend, graph) != GGML_STATUS_SUCCESS) { break; }
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    if (i == 0) { continue; }
    best = std::min(best, took.count());
    sum += took.count();
  }
  return best;
}

/// Returns the product of always the same random numbers; nothing if the backend fails.
std::vector<float> sample_product(ggml_backend_t backend, ggml_type type, std::int64_t tokens) {
  constexpr std::int64_t kColumns = 512;
  constexpr std::int64_t kRows = 64;
  const ggml_context_ptr context(ggml_init(
      {.mem_size = 3 * ggml_tensor_overhead() + ggml_graph_overhead(), .no_alloc = true}));
  ggml_tensor* const weights = ggml_new_tensor_2d(context.get(), type, kColumns, kRows);
  ggml_tensor* const input = ggml_new_tensor_2d(context.get(), GGML_TYPE_F32, kColumns, tokens);
  ggml_tensor* const product = ggml_mul_mat(context.get(), weights, input);
  ggml_cgraph* const graph = ggml_new_graph(context.get());
  ggml_build_forward_expand(graph, product);
  const ggml_backend_buffer_ptr buffer(ggml_backend_alloc_ctx_tensors(context.get(), backend));
  if (buffer == nullptr) { return {}; }
  std::vector<float> numbers(static_cast<std::size_t>(kColumns * (kRows + tokens)));
  std::minstd_rand random;
  for (float& it : numbers) { it = std::uniform_real_distribution<float>(-1, 1)(random); }
  std::vector<char> blocks(ggml_nbytes(weights));
  ggml_quantize_chunk(type, numbers.data(), blocks.data(), 0, kRows, kColumns, nullptr);
  ggml_backend_tensor_set(weights, blocks.data(), 0, blocks.size());
  ggml_backend_tensor_set(input, &numbers[kColumns * kRows], 0, ggml_nbytes(input));
  if (ggml_backend_graph_compute(backend, graph) != GGML_STATUS_SUCCESS) { return {}; }
  numbers.resize(static_cast<std::size_t>(kRows * tokens));
  ggml_backend_tensor_get(product, numbers.data(), 0, ggml_nbytes(product));
  return numbers;
}

/// Tries the catalogue's main types. Decoding and prefill have different kernels.
bool computes_alike(ggml_backend_t gpu, ggml_backend_t processor) {
  constexpr double kSquaredErrorMax = 2e-3;  // rounding the input to 8 bits gives 2e-5
  for (const ggml_type type :
       {GGML_TYPE_Q4_0, GGML_TYPE_Q4_K, GGML_TYPE_Q5_K, GGML_TYPE_Q6_K, GGML_TYPE_Q8_0}) {
    for (const std::int64_t tokens : {1, 32}) {
      const std::vector<float> right = sample_product(processor, type, tokens);
      const std::vector<float> found = sample_product(gpu, type, tokens);
      if (found.size() != right.size()) { return false; }
      double margin = 0;
      for (std::size_t i = 0; i < right.size(); ++i) {
        margin += kSquaredErrorMax * std::pow(right[i], 2) - std::pow(found[i] - right[i], 2);
      }
      if (std::isnan(margin) || margin < 0) { return false; }
    }
  }
  return true;
}

constexpr bool kIsMac = platform::kSystem == platform::System::MacOs;

/// Returns the file of the backend; empty if this build has none.
std::filesystem::path gpu_backend() {
  constexpr bool kIsWindows = platform::kSystem == platform::System::Windows;
  std::error_code error;
  const auto folder = platform::own_program().parent_path();
  // Separate engines are in the same folder; `murmur` itself is in bin, except on Windows.
  for (const auto& place : {folder, (kIsWindows ? folder : folder.parent_path()) / "lib/murmur"}) {
    auto file = place / (kIsMac ? "libggml-metal" : "libggml-vulkan");
    file += kIsWindows ? ".dll" : ".so";
    if (place.filename() == "murmur" && std::filesystem::exists(file, error)) { return file; }
  }
  return {};
}

/// Loads the backend if there is one. Returns the GPUs, the most promising first. They may also
/// belong to a backend that was compiled in.
std::vector<ggml_backend_dev_t> find_gpus() {
  load_gpu_backend();
  std::vector<GpuFacts> devices;
  for (std::size_t i = 0; i < ggml_backend_dev_count(); ++i) {
    GpuFacts& it = devices.emplace_back(GpuFacts{ggml_backend_dev_type(ggml_backend_dev_get(i))});
    std::size_t free = 0;
    ggml_backend_dev_memory(ggml_backend_dev_get(i), &free, &it.total_bytes);
  }
  std::vector<ggml_backend_dev_t> gpus;
  for (const std::size_t i : ranked_gpus(devices)) { gpus.push_back(ggml_backend_dev_get(i)); }
  return gpus;
}

struct GpuMemory {
  std::size_t free_bytes = 0;
  bool is_shared = false;  ///< with the processor
};

GpuMemory memory_of(ggml_backend_dev_t device) {
  ggml_backend_dev_props it{};
  ggml_backend_dev_get_props(device, &it);
  if (it.type != GGML_BACKEND_DEVICE_TYPE_IGPU) { return {it.memory_free, kIsMac}; }
  const auto reserved = platform::reserved_gpu_bytes(it.device_id != nullptr ? it.device_id : "");
  if (!keeps_to_reserve(reserved, platform::total_memory_bytes().value_or(0))) {
    return {it.memory_free, true};
  }
  // ggml adds up the reserve and the main memory that the driver may borrow.
  const std::uint64_t used = std::min<std::uint64_t>(reserved, it.memory_total - it.memory_free);
  return {std::min<std::size_t>(it.memory_free, reserved - used), false};
}

}  // namespace

void load_gpu_backend() {
  if (const auto file = gpu_backend(); !file.empty()) { ggml_backend_load(file.string().c_str()); }
}

bool take_gpu(int& argc, char** argv) {
  static std::size_t bytes_max = SIZE_MAX;
  char** const end = std::remove_if(argv, argv + argc, [](std::string_view it) {
    if (!it.starts_with("--gpu=")) { return it == "--gpu"; }
    const auto bytes = as_number_within<std::size_t>(it.substr(it.find('=') + 1), 0, SIZE_MAX);
    if (bytes) { bytes_max = *bytes; }
    return bytes.has_value();  // llama.cpp refuses the others
  });
  if (end == argv + argc) { return true; }
  argc = static_cast<int>(end - argv);
  argv[argc] = nullptr;
  const std::vector<ggml_backend_dev_t> gpus = find_gpus();
  if (gpus.empty()) {
    std::fputs("murmur engine: --gpu: llama.cpp finds no GPU here\n", stderr);
    return false;
  }
  static std::map<ggml_backend_dev_t, decltype(ggml_backend_device_i::get_memory)> real_memory;
  for (ggml_backend_dev_t const device : gpus) {
    real_memory[device] = device->iface.get_memory;
    device->iface.get_memory = [](ggml_backend_dev_t own, std::size_t* free, std::size_t* total) {
      real_memory.at(own)(own, free, total);
      *free = std::min(*free, bytes_max);
    };
  }
  return true;
}

int measure_gpu(std::size_t rank, bool has_details) {
  const auto fail = [&](const std::string& why) {
    std::fprintf(stderr, "%s %s\n", has_details ? "fault" : "no GPU is used:", why.c_str());
    return 0;
  };
  const std::vector<ggml_backend_dev_t> gpus = find_gpus();
  if (rank >= gpus.size()) {
    return gpu_backend().empty() && has_details ? fail("lib/murmur has no backend for GPUs") : 0;
  }
  if (has_details && rank + 1 < gpus.size()) { std::fputs("more GPUs\n", stderr); }
  ggml_backend_dev_t const device = gpus[rank];
  const std::string name = ggml_backend_dev_description(device);
  const GpuMemory memory = memory_of(device);
  const ggml_backend_ptr gpu(ggml_backend_dev_init(device, nullptr));
  const ggml_backend_ptr processor(ggml_backend_cpu_init());
  if (gpu == nullptr || processor == nullptr) { return 1; }
  ggml_backend_cpu_set_n_threads(processor.get(), 1);
  if (!computes_alike(gpu.get(), processor.get())) { return fail(name + " computes wrongly"); }
  const auto own = measure_usual_speeds();
  if (!own) { return fail("its test needs 100 MB of free memory"); }
  const auto bytes = static_cast<double>(ggml_row_size(kWeights, kWidth) * kWidth * kMatrices);
  const double own_token = bytes / own->decode;
  const double token = seconds_for(gpu.get(), 1);
  // Generation dominates the time. A GPU emulated in software would take minutes for a batch.
  const bool is_slow = token > 2 * own_token;
  const double own_batch = kBatch * (is_slow ? own_token : bytes / own->prefill);
  const double batch = is_slow ? kBatch * token : seconds_for(gpu.get(), kBatch);
  if (std::isinf(batch)) { return fail(name + " has too little free memory"); }
  if (has_details) {
    std::printf("card %s %zu %d %.0f %.0f ", ggml_backend_dev_name(device), memory.free_bytes,
                memory.is_shared, bytes / token, bytes * kBatch / batch);
  }
  const double own_request = kBatches * own_batch + kAnswerTokens * own_token;
  std::printf("%.2f %s\n", own_request / (kBatches * batch + kAnswerTokens * token), name.c_str());
  return 0;
}

}  // namespace murmur
