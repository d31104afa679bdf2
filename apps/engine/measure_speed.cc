#include "measure_speed.h"

#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/core_use.h"
#include "flag_number.h"
#include "lend/lent_backend.h"
#include "platform/process.h"

namespace murmur {
namespace {

constexpr ggml_type kMeasuredTypes[] = {
    GGML_TYPE_F32,    GGML_TYPE_F16,    GGML_TYPE_BF16,  GGML_TYPE_Q4_0,
    GGML_TYPE_Q4_1,   GGML_TYPE_Q5_0,   GGML_TYPE_Q5_1,  GGML_TYPE_Q8_0,
    GGML_TYPE_Q2_K,   GGML_TYPE_Q3_K,   GGML_TYPE_Q5_K,  GGML_TYPE_Q6_K,
    GGML_TYPE_IQ4_NL, GGML_TYPE_IQ4_XS, GGML_TYPE_MXFP4, GGML_TYPE_Q4_K};

constexpr std::size_t kWeightsBytes = 96U << 20U;  // beyond the caches of most processors
constexpr std::int64_t kWidth = 2048;
constexpr std::int64_t kMatrixRows = 2048;
/// Only so many rows are quantised, which is slow. They are whole groups in every repacked layout.
constexpr std::int64_t kDistinctRows = 16;
constexpr std::size_t kMatricesMax = 128;

double seconds_on(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

double wall_seconds() { return seconds_on(CLOCK_MONOTONIC); }

/// This thread computes with the others and spins while it waits for them. So its clock runs like
/// the wall's, except while a quota or another program stops it.
/// That of Windows moves in steps of 16 ms, which is longer than a pass.
double running_seconds() {
  constexpr bool kIsCoarse = platform::kSystem == platform::System::Windows;
  return seconds_on(kIsCoarse ? CLOCK_MONOTONIC : CLOCK_THREAD_CPUTIME_ID);
}

std::vector<float> sample_numbers(std::int64_t count) {
  std::vector<float> numbers(static_cast<std::size_t>(count));
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = std::sin(static_cast<float>(i)) / 8;
  }
  return numbers;
}

/// The products of one token with matrices of one type that fill `bytes`, in an engine's layout.
class Products {
 public:
  Products(ggml_type type, ggml_backend_t processor, ggml_backend_buffer_t weights,
           std::size_t bytes, const lend::Repacker& repacker)
      : processor_(processor),
        context_(ggml_init(
            {.mem_size = (2 * kMatricesMax + 1) * ggml_tensor_overhead() + ggml_graph_overhead(),
             .no_alloc = true})),
        graph_(ggml_new_graph(context_.get())) {
    char* const start = static_cast<char*>(ggml_backend_buffer_get_base(weights));
    const std::size_t matrix_bytes = ggml_row_size(type, kWidth) * kMatrixRows;
    const std::size_t count = std::clamp<std::size_t>(bytes / matrix_bytes, 1, kMatricesMax);
    bytes_ = count * matrix_bytes;
    ggml_tensor* const token = ggml_new_tensor_1d(context_.get(), GGML_TYPE_F32, kWidth);
    for (std::size_t i = 0; i < count; ++i) {
      ggml_tensor* const matrix = ggml_new_tensor_2d(context_.get(), type, kWidth, kMatrixRows);
      ggml_backend_tensor_alloc(weights, matrix, start + i * matrix_bytes);
      ggml_tensor* const product = ggml_mul_mat(context_.get(), matrix, token);
      ggml_build_forward_expand(graph_, product);
      const bool is_repacked = repacker.suits(*product);
      if (i == 0) { fill(*matrix, is_repacked ? &repacker : nullptr); }
      if (is_repacked) { repacker.mark(*matrix); }
    }
    vectors_.reset(ggml_backend_alloc_ctx_tensors(context_.get(), processor));
    GGML_ASSERT(vectors_ != nullptr);
    ggml_backend_tensor_set(token, sample_numbers(kWidth).data(), 0, ggml_nbytes(token));
  }

  /// Computes all products once. Returns the bytes for each second in which this thread ran.
  double compute() {
    const double began = running_seconds();
    ggml_backend_graph_compute(processor_, graph_);
    return static_cast<double>(bytes_) / (running_seconds() - began);
  }

 private:
  /// Fills all matrices, of which `first` is a copy of the first one's description.
  void fill(ggml_tensor first, const lend::Repacker* repacker) const {
    first.ne[1] = kDistinctRows;
    const std::size_t size =
        ggml_quantize_chunk(first.type, sample_numbers(kWidth * kDistinctRows).data(), first.data,
                            0, kDistinctRows, kWidth, nullptr);
    if (repacker != nullptr) { repacker->repack(first); }
    for (std::size_t at = size; at < bytes_; at += size) {
      std::memcpy(static_cast<char*>(first.data) + at, first.data, size);
    }
  }

  ggml_backend_t processor_;
  ggml_context_ptr context_;
  ggml_cgraph* graph_;
  ggml_backend_buffer_ptr vectors_;
  std::size_t bytes_ = 0;
};

/// The speed of each pass, by the type of its weights.
using Passes = std::map<ggml_type, std::vector<double>>;

/// Adds three passes, or fewer on a slow device.
void add_passes(Products& products, std::vector<double>& speeds) {
  constexpr double kEnoughSeconds = 0.06;
  const double began = wall_seconds();
  for (int pass = 0; pass < 3; ++pass) {
    speeds.push_back(products.compute());
    if (wall_seconds() - began > kEnoughSeconds) { break; }
  }
}

double fastest(const std::vector<double>& speeds) {
  return *std::max_element(speeds.begin(), speeds.end());
}

/// Returns how many times as long as the fastest of its type a pass takes, on average. The fastest
/// passes compare the types well, but other users of the core and the memory make them rare.
double usual_slowdown(const Passes& passes) {
  double sum = 0;
  double count = 0;
  for (const auto& [type, speeds] : passes) {
    const double best = fastest(speeds);
    for (const double speed : speeds) { sum += best / speed; }
    count += static_cast<double>(speeds.size());
  }
  return sum / count;
}

/// Returns the part of the time in which the device lets the products run. A window spans several
/// periods of a control group's quota. The best one counts, because disturbances pass.
double running_share(Products& products) {
  constexpr int kWindows = 3;
  constexpr double kWindowSeconds = 0.4;
  constexpr double kUndisturbed = 0.97;
  double best = 0;
  for (int window = 0; window < kWindows && best < kUndisturbed; ++window) {
    const double began = wall_seconds();
    const double had_run = running_seconds();
    while (wall_seconds() - began < kWindowSeconds) { products.compute(); }
    best = std::max(best, (running_seconds() - had_run) / (wall_seconds() - began));
  }
  return best;
}

int print_speeds(unsigned threads) {
  // The repacking logs each tensor.
  ggml_log_set([](ggml_log_level /*level*/, const char* /*text*/, void* /*context*/) {}, nullptr);
  const ggml_backend_ptr processor(ggml_backend_cpu_init());
  ggml_backend_cpu_set_n_threads(processor.get(), static_cast<int>(threads));
  const ggml_backend_buffer_ptr weights(ggml_backend_alloc_buffer(processor.get(), kWeightsBytes));
  if (!weights) {
    std::fputs("murmur engine --measure-speed: it needs 100 MB of free memory\n", stderr);
    return 1;
  }
  const lend::Repacker repacker;

  // A fast device measures each type twice, so that one disturbance spoils none.
  constexpr double kQuickSeconds = 1.5;
  const double began = wall_seconds();
  Passes passes;
  // A very slow or busy device gets fewer weights, so that it ends before its caller gives up.
  constexpr double kPassSecondsMax = 0.5;
  std::size_t bytes = kWeightsBytes;
  for (int round = 0; round < 2 && wall_seconds() - began < kQuickSeconds; ++round) {
    for (const ggml_type type : kMeasuredTypes) {
      Products products(type, processor.get(), weights.get(), bytes, repacker);
      const double type_began = wall_seconds();
      add_passes(products, passes[type]);
      const double pace = static_cast<double>(bytes) / (wall_seconds() - type_began);
      bytes = static_cast<std::size_t>(std::min<double>(kWeightsBytes, pace * kPassSecondsMax));
    }
  }
  Products common(GGML_TYPE_Q4_K, processor.get(), weights.get(), bytes, repacker);
  const double share = running_share(common);
  const double scale = share / usual_slowdown(passes);
  for (const auto& [type, speeds] : passes) {
    std::printf("%d %.0f %s\n", type, fastest(speeds) * scale, ggml_type_name(type));
  }
  return 0;
}

}  // namespace

int measure_speed(int argc, char** argv) {
  unsigned threads = 0;
  std::string trouble = argc == 0 ? "" : "its only flag is --threads N";
  if (argc == 2 && std::string_view(argv[0]) == "--threads") {
    trouble = take_number(argv[0], argv[1], 0, kThreadsMax, threads);
  }
  if (!trouble.empty()) {
    std::fprintf(stderr, "murmur engine --measure-speed: %s\n", trouble.c_str());
    return 2;
  }
  return print_speeds(threads > 0 ? threads : engine::CoreUse().cores());
}

}  // namespace murmur
