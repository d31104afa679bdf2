#pragma once

#include <cstddef>

#include "lab/eval/ruler/tasks.h"

// The generators behind ruler_tasks(). The same arguments give the same sample.

namespace murmur::eval {

struct NeedleForm {
  enum class Haystack { Noise, Essay, Needles } haystack = Haystack::Essay;
  bool has_uuid_keys = false;
  bool has_uuid_values = false;
  std::size_t keys = 1;
  std::size_t values = 1;   ///< of each key
  std::size_t queries = 1;  ///< at most `keys`
};

[[nodiscard]] RulerSample needle_sample(const NeedleForm& form, const RulerDraw& draw,
                                        std::size_t filler);
[[nodiscard]] RulerSample tracking_sample(const RulerDraw& draw, std::size_t filler);
[[nodiscard]] RulerSample common_words_sample(const RulerDraw& draw, std::size_t filler);
[[nodiscard]] RulerSample frequent_words_sample(const RulerDraw& draw, std::size_t filler);
[[nodiscard]] RulerSample one_step_sample(const RulerDraw& draw, std::size_t filler);
[[nodiscard]] RulerSample two_step_sample(const RulerDraw& draw, std::size_t filler);

}  // namespace murmur::eval
