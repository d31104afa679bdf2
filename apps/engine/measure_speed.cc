#include "measure_speed.h"

#include <ggml-alloc.h>
#include <ggml-cpp.h>
#include <ggml-cpu.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine_threads.h"
#include "flag_number.h"
#include "lend/lent_backend.h"
#include "node/split/placement.h"
#include "platform/machine.h"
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
constexpr std::int64_t kMatrixRows = 512;
constexpr std::int64_t kStepTokens = 64;
/// Only so many rows are quantised, which is slow. They are whole groups in every repacked layout.
constexpr std::int64_t kDistinctRows = 16;
constexpr std::size_t kMatricesMax = 512;

double seconds_on(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

double wall_seconds() { return seconds_on(CLOCK_MONOTONIC); }

/// This thread's clock stands while a quota or another program stops it.
/// That of Windows moves in steps of 16 ms, which is longer than a pass.
double running_seconds() {
  constexpr bool kIsCoarse = platform::kSystem == platform::System::Windows;
  return seconds_on(kIsCoarse ? CLOCK_MONOTONIC : CLOCK_THREAD_CPUTIME_ID);
}

std::vector<float> sample_numbers(std::int64_t count) {
  std::vector<float> numbers(static_cast<std::size_t>(count));
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    numbers[i] = (static_cast<float>(i * 7919 % 1009) - 504) / 4096;
  }
  return numbers;
}

/// The products of some tokens with matrices of one type that fill `bytes`, in an engine's layout.
class Products {
 public:
  Products(ggml_type type, ggml_backend_t processor, ggml_backend_buffer_t weights,
           std::size_t bytes, std::int64_t tokens, const lend::Repacker& repacker)
      : processor_(processor),
        context_(ggml_init(
            {.mem_size = (2 * kMatricesMax + 1) * ggml_tensor_overhead() + ggml_graph_overhead(),
             .no_alloc = true})),
        graph_(ggml_new_graph(context_.get())) {
    char* const start = static_cast<char*>(ggml_backend_buffer_get_base(weights));
    // Prefill rounds its input once for a matrix, so that needs a real height.
    const bool is_common = type == GGML_TYPE_Q4_0 ||
                           (type >= GGML_TYPE_Q4_K && type <= GGML_TYPE_Q6_K) ||
                           type == GGML_TYPE_Q8_0;
    const std::int64_t rows = tokens > 1 && is_common ? kWidth : kMatrixRows;
    const std::size_t matrix_bytes = ggml_row_size(type, kWidth * rows);
    const std::size_t count = std::clamp<std::size_t>(bytes / matrix_bytes, 1, kMatricesMax);
    bytes_ = count * matrix_bytes;
    ggml_tensor* const token = ggml_new_tensor_2d(context_.get(), GGML_TYPE_F32, kWidth, tokens);
    for (std::size_t i = 0; i < count; ++i) {
      ggml_tensor* const matrix = ggml_new_tensor_2d(context_.get(), type, kWidth, rows);
      ggml_backend_tensor_alloc(weights, matrix, start + i * matrix_bytes);
      ggml_tensor* const product = ggml_mul_mat(context_.get(), matrix, token);
      ggml_build_forward_expand(graph_, product);
      const bool is_repacked = repacker.suits(*product);
      if (i == 0) { fill(*matrix, is_repacked ? &repacker : nullptr); }
      if (is_repacked) { repacker.mark(*matrix); }
    }
    vectors_.reset(ggml_backend_alloc_ctx_tensors(context_.get(), processor));
    GGML_ASSERT(vectors_ != nullptr);
    ggml_backend_tensor_set(token, sample_numbers(kWidth * tokens).data(), 0, ggml_nbytes(token));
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

/// One thread with weights of its own. Threads that waited for each other would count the time in
/// which other programs run.
struct Core {
  ggml_backend_ptr processor;
  ggml_backend_buffer_ptr weights;
};

/// Returns the speed of all cores together: the sum of each one's median pass.
double speed_of(const std::vector<Core>& cores, ggml_type type, std::size_t bytes,
                std::int64_t tokens) {
  const lend::Repacker repacker;
  std::vector<std::unique_ptr<Products>> products;
  products.reserve(cores.size());
  for (const Core& it : cores) {
    products.push_back(std::make_unique<Products>(type, it.processor.get(), it.weights.get(), bytes,
                                                  tokens, repacker));
  }
  const auto median = [](Products* own) {
    const OwnGraphs on_this_thread(ggml_graph_compute);
    std::vector<double> passes;
    for (const double end = running_seconds() + 0.03; passes.empty() || running_seconds() < end;) {
      passes.push_back(own->compute());
    }
    std::ranges::sort(passes);
    return passes[passes.size() / 2];
  };
  std::vector<std::future<double>> speeds;
  speeds.reserve(cores.size());
  for (const auto& it : products) {
    speeds.push_back(std::async(std::launch::async, median, it.get()));
  }
  double sum = 0;
  for (auto& it : speeds) { sum += it.get(); }
  return sum * static_cast<double>(tokens);
}

/// Returns the multiplications that one core does in a second of attention over a prompt.
double attention_speed() {
  constexpr std::int64_t kSize = 128;
  constexpr std::int64_t kCells = 1024;
  const ggml_context_ptr context(ggml_init({.mem_size = 8U << 20U}));
  const auto zeros = [&](ggml_type type, std::int64_t a, std::int64_t b, std::int64_t heads) {
    return ggml_set_zero(ggml_new_tensor_3d(context.get(), type, a, b, heads));
  };
  ggml_tensor* const cache = zeros(GGML_TYPE_F16, kSize, kCells, 1);
  ggml_tensor* const result =
      ggml_flash_attn_ext(context.get(), zeros(GGML_TYPE_F32, kSize, kStepTokens, 4), cache, cache,
                          zeros(GGML_TYPE_F16, kCells, kStepTokens, 1), 1, 0, 0);
  ggml_cgraph* const graph = ggml_new_graph(context.get());
  ggml_build_forward_expand(graph, result);
  ggml_cplan plan = ggml_graph_plan(graph, 1, nullptr);
  std::vector<std::uint8_t> work(plan.work_size);
  plan.work_data = work.data();
  const double began = running_seconds();
  double products = 0;
  for (; running_seconds() < began + 0.1; ggml_graph_compute(graph, &plan)) {
    products += static_cast<double>(2 * kCells * ggml_nelements(result));
  }
  return products / (running_seconds() - began);
}

/// Returns so many cores, or all usable ones for 0. Returns none if memory is short.
std::vector<Core> make_cores(unsigned threads) {
  // The repacking logs each tensor.
  ggml_log_set([](ggml_log_level /*level*/, const char* /*text*/, void* /*context*/) {}, nullptr);
  const unsigned usable = platform::own_cores().usable;
  std::vector<Core> cores(threads > 0 ? std::min(threads, usable) : usable);
  const std::size_t bytes = std::max<std::size_t>(kWeightsBytes / cores.size(), 5U << 20U);
  for (Core& it : cores) {
    it.processor.reset(ggml_backend_cpu_init());
    ggml_backend_cpu_set_n_threads(it.processor.get(), 1);
    it.weights.reset(ggml_backend_alloc_buffer(it.processor.get(), bytes));
    if (!it.weights) { return {}; }
  }
  return cores;
}

int print_speeds(unsigned threads, bool has_details) {
  const platform::Cores own = platform::own_cores();
  const std::vector<Core> cores = make_cores(threads);
  if (cores.empty()) {
    std::fputs("murmur engine --measure-speed: it needs 100 MB of free memory\n", stderr);
    return 1;
  }
  const std::size_t most = ggml_backend_buffer_get_size(cores[0].weights.get());
  // A very slow or busy device measures less, so that it ends before its caller gives up.
  const double hurry_at = wall_seconds() + 25;
  std::map<split::WeightType, std::vector<double>> speeds;
  const auto measure = [&](ggml_type type) {
    const bool hurries = wall_seconds() > hurry_at;
    if (hurries && speeds.contains(type)) { return; }
    speeds[type].push_back(speed_of(cores, type, hurries ? 0 : most, 1));
    if (has_details && !hurries) {
      speeds[split::kPrefill + type].push_back(speed_of(cores, type, 0, kStepTokens));
    }
  };
  // Most weights have these three types, so one disturbance must not spoil them.
  for (std::size_t i = 0; i < std::size(kMeasuredTypes); ++i) {
    if (i % 4 == 0) { measure(GGML_TYPE_Q4_K); }
    if (i % 8 == 0) { measure(GGML_TYPE_Q6_K); }
    if (i % 8 == 7) { measure(GGML_TYPE_Q4_0); }
    measure(kMeasuredTypes[i]);
  }
  if (has_details) {
    std::vector<std::future<double>> each(cores.size());
    for (auto& it : each) { it = std::async(std::launch::async, attention_speed); }
    double sum = 0;
    for (auto& it : each) { sum += it.get(); }
    std::printf("%u %.0f attention\n", split::kAttention, std::min(own.quota, 1.0) * sum);
  }
  for (const auto& [type, all] : speeds) {
    double byte_s = 0;  // a core that is shared with another thread is fast and slow in turns
    for (const double it : all) { byte_s += 1 / (it * static_cast<double>(all.size())); }
    std::printf("%u %.0f %s\n", type, std::min(own.quota, 1.0) / byte_s,
                ggml_type_name(static_cast<ggml_type>(type % split::kPrefill)));
  }
  return 0;
}

}  // namespace

std::optional<UsualSpeeds> measure_usual_speeds() {
  const std::vector<Core> cores = make_cores(0);
  if (cores.empty()) { return std::nullopt; }
  const std::size_t most = ggml_backend_buffer_get_size(cores[0].weights.get());
  const double share = std::min(platform::own_cores().quota, 1.0);
  UsualSpeeds best;
  for (int i = 0; i < 3; ++i) {  // other programs can only slow it down
    best.decode = std::max(best.decode, share * speed_of(cores, GGML_TYPE_Q4_K, most, 1));
    best.prefill = std::max(best.prefill, share * speed_of(cores, GGML_TYPE_Q4_K, 0, kStepTokens));
  }
  return best;
}

int measure_speed(int argc, char** argv, bool has_details) {
  unsigned threads = 0;
  std::string trouble = argc == 0 ? "" : "its only flag is --threads N";
  if (argc == 2 && std::string_view(argv[0]) == "--threads") {
    trouble = take_number(argv[0], argv[1], 0, kThreadsMax, threads);
  }
  if (!trouble.empty()) {
    std::fprintf(stderr, "murmur engine --measure-speed: %s\n", trouble.c_str());
    return 2;
  }
  return print_speeds(threads, has_details);
}

}  // namespace murmur
