#include "answers/trust/skill.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "answers/tuning.h"

namespace murmur::moa {

double Skill::proven() const {
  return caution == 0 ? accuracy : accuracy_at(log_odds(accuracy) - caution);
}

double log_odds(double p) { return std::log(p / (1 - p)); }

double accuracy_at(double log_odds) {
  constexpr double kAccuracyMin = 0.02;
  return std::clamp(1 / (1 + std::exp(-log_odds)), kAccuracyMin, 1 - kAccuracyMin);
}

double wrong_answers(Wanted kind) { return kind == Wanted::Option ? 3 : 10; }

double vote_weight(double accuracy, Wanted kind) {
  return accuracy * (wrong_answers(kind) + 1) > 1 ? accuracy / (1 - accuracy) : 0;
}

double expected_accuracy(std::uint64_t parameters) {
  const double tenfolds = parameters == 0 ? 0 : std::log10(static_cast<double>(parameters) / 1e9);
  return std::clamp(accuracy_at(log_odds(kTuning.learning.accuracy_at_one_billion) +
                                (kTuning.learning.log_odds_per_tenfold * tenfolds)),
                    0.1, 0.9);
}

std::uint64_t parameters_in(std::string_view model_name) {
  constexpr std::string_view kSeparators = "-_:/ ";
  while (!model_name.empty()) {
    const std::size_t end = std::min(model_name.find_first_of(kSeparators), model_name.size());
    std::string_view word = model_name.substr(0, end);
    model_name.remove_prefix(std::min(end + 1, model_name.size()));
    if (word.ends_with(".gguf")) { word.remove_suffix(5); }
    double number = 0;
    const auto read = std::from_chars(word.data(), word.data() + word.size(), number);
    if (read.ec != std::errc() || read.ptr + 1 != word.data() + word.size()) { continue; }
    const char unit = *read.ptr;
    if (number <= 0 || number > 1e4) { continue; }
    if (unit == 'b' || unit == 'B') { return static_cast<std::uint64_t>(number * 1e9); }
    if (unit == 'm' || unit == 'M') { return static_cast<std::uint64_t>(number * 1e6); }
  }
  return 0;
}

}  // namespace murmur::moa
