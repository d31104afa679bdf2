// Compares the engine's attention with one in doubles, over random shapes and masks. It needs only
// ggml, so that an emulator can run it. research/attention_steps.py gives it arguments.
#include <ggml-cpu.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <cstdio>
#include <initializer_list>
#include <memory>
#include <random>
#include <span>
#include <string>
#include <vector>

namespace {

using Size = std::int64_t;
constexpr float kScale = 0.125F;

template <class Number>
std::span<Number> row(const ggml_tensor* it, Size a, Size b = 0, Size c = 0) {
  const auto bytes = [&](Size count, int axis) { return count * static_cast<Size>(it->nb[axis]); };
  char* const at = static_cast<char*>(it->data) + bytes(a, 1) + bytes(b, 2) + bytes(c, 3);
  return {reinterpret_cast<Number*>(at), static_cast<std::size_t>(it->ne[0])};
}

template <class Number>
std::span<Number> all(const ggml_tensor* it) {
  return {static_cast<Number*>(it->data), static_cast<std::size_t>(ggml_nelements(it))};
}

struct Shape {
  Size tokens, cells, heads, sharing, key_size, value_size;
  Size streams = 1;
  ggml_type cache = GGML_TYPE_F16;
};

std::vector<float> cell_of(const ggml_tensor* cache, Size cell, Size head, Size stream) {
  std::vector<float> numbers(static_cast<std::size_t>(cache->ne[0]));
  ggml_get_type_traits(cache->type)
      ->to_float(row<char>(cache, cell, head, stream).data(), numbers.data(), cache->ne[0]);
  return numbers;
}

/// One layer's inputs, laid out as llama.cpp has them.
struct Step {
  explicit Step(const Shape& it)
      : queries(by_heads(GGML_TYPE_F32, it.key_size, it.heads * it.sharing, it.tokens, it.streams)),
        keys(by_heads(it.cache, it.key_size, it.heads, it.cells, it.streams)),
        values(by_heads(it.cache, it.value_size, it.heads, it.cells, it.streams)),
        mask(ggml_new_tensor_4d(context(), GGML_TYPE_F16, it.cells, it.tokens, 1, it.streams)) {}

  [[nodiscard]] ggml_context* context() const { return memory.get(); }
  [[nodiscard]] ggml_tensor* by_heads(ggml_type type, Size a, Size b, Size c, Size d) const {
    return ggml_permute(context(), ggml_new_tensor_4d(context(), type, a, b, c, d), 0, 2, 1, 3);
  }

  [[nodiscard]] ggml_tensor* computed(int threads) const {
    ggml_tensor* const result =
        ggml_flash_attn_ext(context(), queries, keys, values, mask, kScale, 0, cap);
    result->src[4] = sinks;
    result->src[5] = list;
    ggml_cgraph* const graph = ggml_new_graph(context());
    ggml_build_forward_expand(graph, result);
    ggml_graph_compute_with_ctx(context(), graph, threads);
    return result;
  }

  std::shared_ptr<ggml_context> memory{ggml_init({1U << 29U, nullptr, false}), ggml_free};
  ggml_tensor* queries;
  ggml_tensor* keys;
  ggml_tensor* values;
  ggml_tensor* mask;
  ggml_tensor* sinks = nullptr;
  ggml_tensor* list = nullptr;  // of the cells for which the mask's columns stand
  float cap = 0;
};

std::vector<double> in_doubles(const Step& step, Size token, Size head, Size stream) {
  const Size own = head / (step.queries->ne[2] / step.keys->ne[2]);
  const auto query = row<float>(step.queries, token, head, stream);
  std::vector<std::pair<double, Size>> scores;
  for (Size cell = 0; cell < step.keys->ne[1]; ++cell) {
    const auto column = static_cast<std::size_t>(cell);
    const double bias =
        step.mask == nullptr
            ? 0
            : ggml_fp16_to_fp32(row<ggml_fp16_t>(step.mask, token, 0, stream)[column]);
    if (std::isinf(bias)) { continue; }
    double score = 0;
    for (std::size_t i = 0; const float it : cell_of(step.keys, cell, own, stream)) {
      score += double{kScale} * query[i++] * it;
    }
    scores.emplace_back(bias + (step.cap == 0 ? score : step.cap * std::tanh(score / step.cap)),
                        cell);
  }
  const double sink =
      step.sinks != nullptr ? all<float>(step.sinks)[static_cast<std::size_t>(head)] : -1e30;
  const double highest = scores.empty() ? 0 : std::ranges::max(scores).first;
  double weight = std::exp(sink - highest);
  for (const auto& it : scores) { weight += std::exp(it.first - highest); }
  std::vector<double> result(static_cast<std::size_t>(step.values->ne[0]));
  for (const auto& [score, cell] : scores) {
    const double share = std::exp(score - highest) / weight;
    for (std::size_t i = 0; const float it : cell_of(step.values, cell, own, stream)) {
      result[i++] += share * it;
    }
  }
  return result;
}

/// Returns the share of a result's length that rounding to integers may change; 0 for floats. A
/// rounded query and a rounded key give a score a deviation of 0.41 steps times the query's length.
double error_of(const Shape& it, double sharpness) {
  const bool has_bytes = it.cache == GGML_TYPE_Q8_0;
  if (!has_bytes && (it.tokens <= 16 || ggml_cpu_has_neon() != 0)) { return 0; }
  const double length = std::sqrt(static_cast<double>(it.key_size) / 3);
  const double step = has_bytes ? 1.0 / 127 : length / 32700;
  return (has_bytes ? 0.015 : 0.001) + (3 * 0.41 * step * kScale * sharpness * length);
}

bool is_near(const auto& right, std::span<float> found, double error) {
  double squares = 0;
  double faults = 0;
  for (std::size_t i = 0; i < right.size(); ++i) {
    const double fault = std::abs(right[i] - found[i]);
    if (error == 0 && !(fault < 2e-4)) { return false; }
    squares += right[i] * right[i];
    faults += fault * fault;
  }
  return error == 0 || faults <= error * error * squares;
}

class Trial {
 public:
  explicit Trial(unsigned seed) : chance_(seed) {}

  /// Returns what is wrong; empty: nothing.
  std::string run() {
    const bool is_arm = ggml_cpu_has_neon() != 0;  // it leaves prompts and lone rows to ggml
    const Size size = one_of({48, 64, 64, 80, 128, 256, 512});
    const bool has_bytes = !is_arm && size % 64 == 0 && below(2) == 0;
    const Size tokens = one_of({1, 2, 3, 4, 7, 16, 17, 40, 63, is_arm ? 5 : 70, is_arm ? 33 : 130});
    const Shape shape{tokens,
                      tokens + (below(4) == 0 ? below(300'000 / size) : below(400)),
                      one_of({1, 2, 3}),
                      one_of({is_arm && tokens <= 16 ? 3 : 1, 2, 4, 7, 8}),
                      size,
                      one_of({size, size, has_bytes ? 64 : 16}),
                      one_of({1, 1, 2}),
                      has_bytes ? GGML_TYPE_Q8_0 : GGML_TYPE_F16};
    Step step(shape);
    const auto sharpness = static_cast<float>(one_of({1, 8, has_bytes ? 3 : 60}));
    fill(step, sharpness);
    const ggml_tensor* const result = step.computed(static_cast<int>(one_of({1, 2, 3, 16})));
    const double error = error_of(shape, sharpness);
    for (int i = 0; i < 24; ++i) {
      const Size token = i == 0 ? tokens - 1 : below(tokens);
      const Size head = i == 0 ? result->ne[1] - 1 : below(result->ne[1]);
      const Size stream = below(shape.streams);
      if (!is_near(in_doubles(step, token, head, stream), row<float>(result, head, token, stream),
                   error)) {
        return "it differs from the doubles";
      }
    }
    if (!std::ranges::equal(all<float>(result), all<float>(step.computed(5)))) {
      return "the threads change the bits";
    }
    if (shape.streams > 1 || step.mask == nullptr) { return ""; }
    // With one slot, llama.cpp lists the cells for every step.
    if (!is_near(all<float>(result), with_list(step, 0, tokens), error)) {
      return "a list of cells changes the result";
    }
    const Size token = below(tokens);
    const auto alone = tokens <= 16 ? with_list(step, token, 1) : std::span<float>();
    return std::equal(alone.begin(), alone.end(), row<float>(result, 0, token).data())
               ? ""
               : "the step's size or a list of cells changes the bits";
  }

 private:
  Size below(Size end) { return static_cast<Size>(chance_() % static_cast<std::uint32_t>(end)); }
  Size one_of(std::initializer_list<Size> choices) {
    return *(choices.begin() + below(std::ssize(choices)));
  }
  float any() { return static_cast<float>(below(2001) - 1000) / 1000; }

  /// The mask has a window, cells of other slots, biases, and tokens that see nothing.
  void fill(Step& step, float sharpness) {
    for (float& it : all<float>(step.queries)) { it = sharpness * any(); }
    for (const ggml_tensor* const cache : {step.keys, step.values}) {
      std::vector<float> numbers(all<float>(cache).size());
      std::ranges::generate(numbers, [&] { return any(); });
      ggml_get_type_traits_cpu(cache->type)
          ->from_float(numbers.data(), cache->data, std::ssize(numbers));
    }
    const auto [cells, tokens, one, streams] = step.mask->ne;
    const Size window = one_of({cells, cells, 1 + below(cells)});
    const Size turn = one_of({cells, cells, 1, 7, 150});
    const bool has_biases = below(5) == 0;
    for (Size i = 0; i < tokens * streams; ++i) {
      const Size last = cells - tokens + (i % tokens) - (i / tokens * 5);
      for (Size cell = 0; ggml_fp16_t & it : row<ggml_fp16_t>(step.mask, i)) {
        const bool is_seen = cell <= last && cell > last - window && cell / turn % 2 == 0;
        it = ggml_fp32_to_fp16(is_seen ? (has_biases ? any() : 0) : -INFINITY);
        ++cell;
      }
    }
    if (turn < cells) {  // what another slot has left there must not matter, even a NaN
      for (const ggml_tensor* const cache : {step.keys, step.values}) {
        std::fill_n(row<char>(cache, turn).data(), ggml_row_size(cache->type, cache->ne[0]), -1);
      }
    }
    if (turn == cells && below(8) == 0) { step.mask = nullptr; }  // as in an encoder
    step.cap = static_cast<float>(one_of({0, 0, 0, 30}));
    if (below(4) > 0) { return; }
    step.sinks = ggml_new_tensor_1d(step.context(), GGML_TYPE_F32, step.queries->ne[2]);
    for (float& it : all<float>(step.sinks)) { it = 5 * any(); }
  }

  /// Computes some tokens, with a list of just the cells that they see.
  std::span<float> with_list(const Step& step, Size first, Size count) {
    const ggml_tensor* const mask = step.mask;
    const auto bias = [&](Size token, Size cell) {
      return row<ggml_fp16_t>(mask, first + token)[static_cast<std::size_t>(cell)];
    };
    std::vector<std::int32_t> cells;
    for (std::int32_t cell = 0; cell < mask->ne[0]; ++cell) {
      Size token = 0;
      while (token < count && std::isinf(ggml_fp16_to_fp32(bias(token, cell)))) { ++token; }
      if (token < count) { cells.push_back(cell); }
    }
    const Size columns = std::min(mask->ne[0], std::ssize(cells) + 1 + below(70));
    cells.resize(static_cast<std::size_t>(columns), -1);
    ggml_tensor* const list = ggml_new_tensor_1d(step.context(), GGML_TYPE_I32, columns);
    std::ranges::copy(cells, all<std::int32_t>(list).begin());
    ggml_tensor* const biases = ggml_new_tensor_2d(step.context(), GGML_TYPE_F16, columns, count);
    for (Size i = 0; ggml_fp16_t & it : all<ggml_fp16_t>(biases)) {
      const Size cell = cells[static_cast<std::size_t>(i % columns)];
      it = cell < 0 ? 0 : bias(i / columns, cell);
      ++i;
    }
    Step part = step;
    const ggml_tensor& whole = *step.queries;
    part.queries =
        ggml_view_3d(step.context(), step.queries, whole.ne[0], count, whole.ne[2], whole.nb[1],
                     whole.nb[2], static_cast<std::size_t>(first) * whole.nb[1]);
    part.mask = biases;
    part.list = list;
    return all<float>(part.computed(2));
  }

  std::mt19937 chance_;
};

/// The words: TOKENS CELLS SHARING SIZE, and "ours", "ggml" or "none". All numbers are zero.
void run_one_step(const std::vector<std::string>& words) {
  const auto number = [&](std::size_t i) { return std::stoll(words.at(i)); };
  Step step({number(0), number(1), 2, number(2), number(3), number(3)});
  if (words.at(4) == "ggml") {  // a mask for each head is left to it
    step.mask = ggml_new_tensor_3d(step.context(), GGML_TYPE_F16, number(1), number(0), 2);
  }
  if (words.at(4) != "none") { (void)step.computed(1); }
}

}  // namespace

int main(int argc, char** argv) {
  ggml_cpu_init();
  if (argc > 1) { return run_one_step({argv + 1, argv + argc}), 0; }
  if (ggml_cpu_has_avx2() == 0 && ggml_cpu_has_neon() == 0) { return 77; }  // skipped
  int failed = 0;
  constexpr int kTrials = 200;
  for (unsigned seed = 0; seed < kTrials; ++seed) {
    const std::string fault = Trial(seed).run();
    if (!fault.empty()) { std::printf("FAILED seed %u: %s\n", seed, fault.c_str()); }
    failed += fault.empty() ? 0 : 1;
  }
  std::printf("%d passed, %d failed, 0 skipped\n", kTrials - failed, failed);
  return failed > 0 ? 1 : 0;
}
