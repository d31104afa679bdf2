#include "answers/kind/sentence_model.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "answers/kind/code_points.h"
#include "answers/kind/kind.h"
#include "base/big_endian.h"
#include "base/hash.h"

namespace murmur::moa {
namespace {

/// Keeps features of different sorts apart.
enum class FeatureSort : std::uint8_t { Run, Inner, First, Last, Early, Late };

bool is_single_letter(char32_t c) {
  return code_points::is_syllable(c) || code_points::is_like_thai(c);
}

/// Returns the length of the word, or of the letter with its accents, that starts a text.
std::size_t unit_length(std::u32string_view text) {
  const bool is_single = is_single_letter(text[0]);
  std::size_t end = 1;
  while (end < text.size() &&
         (code_points::is_accent(text[end]) ||
          (!is_single && code_points::is_letter(text[end]) && !is_single_letter(text[end])))) {
    ++end;
  }
  return end;
}

TraceHash hash_for(FeatureSort sort) {
  TraceHash hash;
  hash.add(static_cast<std::uint64_t>(sort));
  return hash;
}

/// Returns an even number. Only runs are odd.
Feature feature_from(const TraceHash& hash) { return static_cast<Feature>(hash.value() << 1U); }

void add_letters(TraceHash& hash, std::u32string_view letters) {
  for (const char32_t c : letters) { hash.add(c); }
  hash.add(0U);
}

Feature feature_of(FeatureSort sort, std::initializer_list<std::u32string_view> parts) {
  TraceHash hash = hash_for(sort);
  for (const std::u32string_view part : parts) { add_letters(hash, part); }
  return feature_from(hash);
}

/// Adds the starts and ends of a word. They stand for its stem and its inflection.
void add_affixes(std::u32string_view word, FeatureSort sort, std::vector<Feature>& features) {
  for (std::size_t length = 3; length <= 5 && length <= word.size(); ++length) {
    features.push_back(feature_of(sort, {word.substr(0, length), U""}));
    features.push_back(feature_of(sort, {U"", word.substr(word.size() + 1 - length)}));
  }
}

/// Returns how many units a run may have that includes this one. Letters say less than words.
std::size_t run_length_max(std::u32string_view unit) {
  return !unit.empty() && code_points::is_like_thai(unit[0]) ? 5 : 3;
}

}  // namespace

std::vector<std::u32string> units_of(std::u32string_view sentence) {
  constexpr std::u32string_view kSymbols = U"%=+*×÷^,";
  const std::u32string plain = code_points::folded(sentence);
  std::vector<std::u32string> units;
  for (std::u32string_view rest = plain; !rest.empty();) {
    std::size_t length = code_points::number_length(rest);
    if (length > 0) {
      units.emplace_back(U"0");
    } else if (code_points::is_letter(rest[0])) {
      length = unit_length(rest);
      units.emplace_back(rest.substr(0, length));
    } else if (rest[0] == kQuotation || kSymbols.find(rest[0]) != std::string::npos) {
      units.emplace_back(1, rest[0]);
    }
    rest.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return units;
}

std::vector<Feature> features_of(const std::vector<std::u32string>& units) {
  if (units.empty()) { return {}; }
  std::vector<std::u32string_view> padded(units.size() + 2);  // empty at the start and the end
  std::ranges::copy(units, padded.begin() + 1);
  std::vector<Feature> features;
  for (std::size_t begin = 0; begin + 1 < padded.size(); ++begin) {
    TraceHash hash = hash_for(FeatureSort::Run);
    for (std::size_t end = begin; end < padded.size(); ++end) {
      if (end - begin >= run_length_max(padded[end])) { break; }
      add_letters(hash, padded[end]);
      if (end > 0) { features.push_back(feature_from(hash) + 1); }
    }
    add_affixes(padded[begin], FeatureSort::Inner, features);
  }
  // Most languages put the words that ask near one end of the sentence.
  constexpr std::size_t kEdgeUnits = 3;
  for (std::size_t i = 0; i < std::min(kEdgeUnits, units.size()); ++i) {
    features.push_back(feature_of(FeatureSort::Early, {units[i]}));
    features.push_back(feature_of(FeatureSort::Late, {units[units.size() - 1 - i]}));
  }
  add_affixes(units.front(), FeatureSort::First, features);
  add_affixes(units.back(), FeatureSort::Last, features);
  std::ranges::sort(features);
  features.erase(std::unique(features.begin(), features.end()), features.end());
  return features;
}

/// The content of weights.bin. The build defines it.
extern const std::string_view kSentenceWeights;

namespace {

constexpr std::size_t kWeightRowBytes = sizeof(Feature) + kIntentCount;

Feature feature_in_row(std::string_view rows, std::size_t row,
                       std::size_t row_bytes = kWeightRowBytes) {
  return static_cast<Feature>(from_big_endian(rows.substr(row * row_bytes, sizeof(Feature))));
}

/// Returns the weights of a feature; none if it is unknown.
std::string_view weights_in(std::string_view rows, Feature feature, std::size_t classes) {
  const std::size_t row_bytes = sizeof(Feature) + classes;
  std::size_t low = 0;
  for (std::size_t high = rows.size() / row_bytes; low < high;) {
    const std::size_t middle = low + ((high - low) / 2);
    const Feature found = feature_in_row(rows, middle, row_bytes);
    if (found == feature) { return rows.substr((middle * row_bytes) + sizeof(Feature), classes); }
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
    append_big_endian(feature, sizeof(Feature), bytes);
    for (const std::int8_t weight : row) { bytes += static_cast<char>(weight); }
  }
  return bytes;
}

SentenceModel::Opinion SentenceModel::opinion_of(std::u32string_view sentence) const {
  Opinion opinion;
  opinion.familiarity = score_sentence(rows_, sentence, opinion.scores.values);
  return opinion;
}

int score_sentence(std::string_view rows, std::u32string_view sentence, std::span<int> scores) {
  // Any text in a known script shares some runs with the examples by chance.
  constexpr int kFamiliarPercent = 14;
  int runs = 0;
  int known_runs = 0;
  for (const Feature feature : features_of(units_of(sentence))) {
    const std::string_view weights = weights_in(rows, feature, scores.size());
    runs += is_run(feature) ? 1 : 0;
    known_runs += is_run(feature) && !weights.empty() ? 1 : 0;
    for (std::size_t i = 0; i < weights.size(); ++i) {
      scores[i] += static_cast<std::int8_t>(weights[i]);
    }
  }
  const int familiarity =
      std::min(100, 100 * 100 * known_runs / std::max(1, runs * kFamiliarPercent));
  for (int& score : scores) { score = score * familiarity / 100; }
  return familiarity;
}

}  // namespace murmur::moa
