#include "kinds/training.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <functional>
#include <numeric>
#include <optional>
#include <utility>

#include "answers/kind/kind.h"
#include "answers/reading/request.h"
#include "answers/reading/table/review/question.h"
#include "answers/votes/asked.h"
#include "base/rng.h"
#include "base/text.h"

namespace murmur::kinds {
namespace {

using moa::kIntentCount;
using Row = std::vector<double>;

/// In the order of moa::Intent.
constexpr std::array<std::string_view, kIntentCount> kHeadings{"[text]", "[nothing]", "[fact]",
                                                               "[number]", "[yes or no]"};
constexpr std::size_t kFeaturesMax = 32'000;  // 288 kB
constexpr int kEpochs = 60;
constexpr double kLearningRate = 0.015;
/// Each step hides this share of an example's features, so that no weight relies on another one.
constexpr double kDropout = 0.7;

/// An example whose features are indices of rows.
struct Sample {
  std::size_t intent;
  std::vector<std::size_t> rows;
  Row truths = {};  ///< 1 or 0 for each class, if the classes overlap
};

/// Returns about e^x for x <= 0. Libraries differ in the last bits of std::exp().
double exponential(double x) {
  double value = std::max(0.0, 1 + (x / 1024));
  for (int i = 0; i < 10; ++i) { value *= value; }
  return value;
}

/// Takes one step of gradient descent on the cross-entropy.
void learn(const Sample& sample, double rate, Rng& rng, std::vector<Row>& weights) {
  std::vector<Row*> shown;
  Row odds(weights.front().size());
  for (const std::size_t row : sample.rows) {
    if (rng.uniform01() < kDropout) { continue; }
    shown.push_back(&weights[row]);
    std::ranges::transform(odds, weights[row], odds.begin(), std::plus());
  }
  if (sample.truths.empty()) {
    const double highest = std::ranges::max(odds);
    for (double& it : odds) { it = exponential((it - highest) / (1 - kDropout)); }
    const double sum = std::accumulate(odds.begin(), odds.end(), 0.0);
    for (double& it : odds) { it *= -rate / sum; }
    odds.at(sample.intent) += rate;
  }
  for (std::size_t i = 0; i < sample.truths.size(); ++i) {
    const double likelier = 1 / (1 + exponential(-std::abs(odds[i]) / (1 - kDropout)));
    // Each class is rare, so its own examples count more.
    odds[i] = rate * (1 + sample.truths[i]) *
              (sample.truths[i] - (odds[i] > 0 ? likelier : 1 - likelier));
  }
  for (Row* row : shown) { std::ranges::transform(*row, odds, row->begin(), std::plus()); }
}

std::vector<Row> fit(const std::vector<Sample>& samples, std::size_t rows, const Row& importance) {
  std::vector<Row> weights(rows, Row(importance.size()));
  if (rows == 0) { return weights; }
  std::vector<std::size_t> order(samples.size());
  std::iota(order.begin(), order.end(), 0);
  Rng rng(1);
  for (int epoch = 0; epoch < kEpochs; ++epoch) {
    const double rate = kLearningRate * (kEpochs - epoch) / kEpochs;
    for (const std::size_t i : rng.sample(order, order.size())) {
      learn(samples[i], rate * importance.at(samples[i].intent), rng, weights);
    }
  }
  return weights;
}

/// Returns for each row whether it is among the kFeaturesMax that matter most.
std::vector<bool> most_telling(const std::vector<Sample>& samples,
                               const std::vector<Row>& weights) {
  std::vector<double> uses(weights.size());
  for (const Sample& sample : samples) {
    for (const std::size_t row : sample.rows) { ++uses[row]; }
  }
  std::vector<std::pair<double, std::size_t>> ranked;
  for (std::size_t row = 0; row < weights.size(); ++row) {
    const double spread = std::ranges::max(weights[row]) - std::ranges::min(weights[row]);
    ranked.emplace_back(-spread * uses[row], row);
  }
  std::ranges::sort(ranked);
  ranked.resize(std::min(ranked.size(), kFeaturesMax));
  std::vector<bool> is_kept(weights.size());
  for (const auto& [rank, row] : ranked) { is_kept[row] = true; }
  return is_kept;
}

moa::SentenceModel::Weights rounded(const Row& row) {
  moa::SentenceModel::Weights weights(row.size());
  std::ranges::transform(row, weights.begin(), [](double weight) {
    const double scaled = std::round(weight * moa::SentenceModel::kScale);
    return static_cast<std::int8_t>(std::clamp(scaled, -127.0, 127.0));
  });
  return weights;
}

}  // namespace

Classes classes_of(std::string_view weights_path) {
  if (weights_path.ends_with("requests.bin")) {
    return {moa::kRequestHeadings, Row(moa::kRequestHeadings.size(), 2)};
  }
  if (weights_path.ends_with("replies.bin")) { return {moa::kReplyHeadings, {1, 1}}; }
  if (weights_path.ends_with("cues.bin")) {
    return {table::kCueHeadings, Row(table::kCueHeadings.size(), 4), true};
  }
  return {kHeadings, {1, 1, 1, 1.5, 3}};
}

Result<std::vector<Example>> examples_in(std::string_view text, const Classes& classes) {
  const std::span<const std::string_view> headings = classes.headings;
  std::vector<Example> examples;
  std::optional<std::size_t> intent;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line.starts_with('#')) { continue; }
    const std::string place = "line " + std::to_string(number);
    if (!is_valid_utf8(line)) { return Error{place + " is not UTF-8; save the file as UTF-8"}; }
    if (const auto heading = std::ranges::find(headings, line); heading != headings.end()) {
      intent = static_cast<std::size_t>(heading - headings.begin());
      continue;
    }
    if (!intent || line.starts_with('[')) {
      std::string message = place + " must be one of";
      for (const std::string_view heading : headings) { message.append(" ").append(heading); }
      return Error{std::move(message)};
    }
    examples.push_back({*intent, moa::units_of(moa::as_one_sentence(line))});
  }
  return examples;
}

std::map<moa::Feature, moa::SentenceModel::Weights> train(const std::vector<Example>& examples,
                                                          const Classes& classes) {
  std::map<moa::Feature, std::size_t> rows;
  std::vector<Sample> samples;
  for (const Example& example : examples) {
    Sample sample{.intent = example.heading};
    for (const moa::Feature feature : moa::features_of(example.units)) {
      sample.rows.push_back(rows.try_emplace(feature, rows.size()).first->second);
    }
    if (classes.overlap) {
      sample.truths.resize(classes.headings.size());
      for (const Example& other : examples) {
        if (other.units == example.units) { sample.truths[other.heading] = 1; }
      }
    }
    samples.push_back(std::move(sample));
  }
  // The features that are kept learn again, to make up for the others.
  const std::vector<bool> is_kept =
      most_telling(samples, fit(samples, rows.size(), classes.importance));
  for (Sample& sample : samples) {
    std::erase_if(sample.rows, [&](std::size_t row) { return !is_kept[row]; });
  }
  const std::vector<Row> weights = fit(samples, rows.size(), classes.importance);
  std::map<moa::Feature, moa::SentenceModel::Weights> kept;
  for (const auto& [feature, row] : rows) {
    if (is_kept[row]) { kept.emplace(feature, rounded(weights[row])); }
  }
  return kept;
}

}  // namespace murmur::kinds
