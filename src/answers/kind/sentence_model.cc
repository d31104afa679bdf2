#include "answers/kind/sentence_model.h"

#include <algorithm>
#include <vector>

namespace murmur::moa {

/// The content of weights.bin. The build defines it.
extern const std::string_view kSentenceWeights;

namespace {

constexpr std::size_t kWeightRowBytes = sizeof(Feature) + kIntentCount;

Feature feature_in_row(std::string_view rows, std::size_t row) {
  Feature feature = 0;
  for (const char byte : rows.substr(row * kWeightRowBytes, sizeof(Feature))) {
    feature = (feature << 8U) | static_cast<unsigned char>(byte);
  }
  return feature;
}

/// Returns the weights of a feature; none if it is unknown.
std::string_view weights_in(std::string_view rows, Feature feature) {
  std::size_t low = 0;
  for (std::size_t high = rows.size() / kWeightRowBytes; low < high;) {
    const std::size_t middle = low + ((high - low) / 2);
    const Feature found = feature_in_row(rows, middle);
    if (found == feature) {
      return rows.substr((middle * kWeightRowBytes) + sizeof(Feature), kIntentCount);
    }
    if (found < feature) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return {};
}

}  // namespace

SentenceModel SentenceModel::built_in() { return SentenceModel(kSentenceWeights); }

std::optional<SentenceModel> SentenceModel::from_bytes(std::string_view bytes) {
  if (bytes.size() % kWeightRowBytes != 0) { return std::nullopt; }
  for (std::size_t row = 1; row < bytes.size() / kWeightRowBytes; ++row) {
    if (feature_in_row(bytes, row - 1) >= feature_in_row(bytes, row)) { return std::nullopt; }
  }
  return SentenceModel(bytes);
}

std::string SentenceModel::to_bytes(const std::map<Feature, Weights>& weights) {
  std::string bytes;
  for (const auto& [feature, row] : weights) {
    for (const unsigned shift : {24U, 16U, 8U, 0U}) {
      bytes += static_cast<char>(feature >> shift);
    }
    for (const std::int8_t weight : row.values) { bytes += static_cast<char>(weight); }
  }
  return bytes;
}

SentenceModel::Opinion SentenceModel::opinion_of(std::u32string_view sentence) const {
  // Any text in a known script shares some runs with the examples by chance.
  constexpr int kFamiliarPercent = 14;
  Opinion opinion;
  int runs = 0;
  int known_runs = 0;
  for (const Feature feature : features_of(units_of(sentence))) {
    const std::string_view weights = weights_in(rows_, feature);
    runs += is_run(feature) ? 1 : 0;
    known_runs += is_run(feature) && !weights.empty() ? 1 : 0;
    for (std::size_t i = 0; i < weights.size(); ++i) {
      opinion.scores.values.at(i) += static_cast<std::int8_t>(weights[i]);
    }
  }
  opinion.familiarity =
      std::min(100, 100 * 100 * known_runs / std::max(1, runs * kFamiliarPercent));
  for (int& score : opinion.scores.values) { score = score * opinion.familiarity / 100; }
  return opinion;
}

}  // namespace murmur::moa
