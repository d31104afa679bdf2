#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace murmur::moa {

/// The hash of a short run of words, or of a word's start or end.
using Feature = std::uint32_t;

/// Returns whether a feature stands for whole units. Unlike parts of words, these rarely match
/// another language by chance.
[[nodiscard]] constexpr bool is_run(Feature feature) { return feature % 2 == 1; }

/// Returns the units of a sentence, without case: words, "0" for each number, some symbols, and
/// single letters where a script has no spaces.
[[nodiscard]] std::vector<std::u32string> units_of(std::u32string_view sentence);

/// Returns the features of a sentence's units, in ascending order and without repetitions. After a
/// change to either function, the model must be trained again (tools/kinds).
[[nodiscard]] std::vector<Feature> features_of(const std::vector<std::u32string>& units);

/// Sets a score for each class of a model, whose `rows` each have a feature and a weight for every
/// class. Returns SentenceModel::Opinion::familiarity.
int score_sentence(std::string_view rows, std::u32string_view sentence, std::span<int> scores);

/// The purpose of a sentence.
enum class Intent : std::uint8_t {
  Text,     ///< it asks for a text: an explanation, advice, a poem
  Nothing,  ///< it states something, or says how to answer
  Fact,
  Number,
  YesOrNo,
};
inline constexpr std::size_t kIntentCount = 5;

/// A value for each intent.
template <class T>
struct ByIntent {
  std::array<T, kIntentCount> values{};

  T& operator[](Intent intent) { return values.at(static_cast<std::size_t>(intent)); }
  const T& operator[](Intent intent) const { return values.at(static_cast<std::size_t>(intent)); }
};

/// Tells a sentence's intent by multinomial logistic regression over its features. tools/kinds
/// trains it.
class SentenceModel {
 public:
  /// Weights and scores are log-odds times this number. As integers, they are the same everywhere.
  static constexpr int kScale = 32;
  using Weights = std::vector<std::int8_t>;  ///< one for each class
  using Scores = ByIntent<int>;

  struct Opinion {
    /// The less the model knows of a sentence, the nearer they are to 0.
    Scores scores;
    /// From 0, if it knows none of the words, to 100 for a sentence in a language that it knows.
    int familiarity = 0;
  };

  /// Returns the model that is part of the program.
  [[nodiscard]] static SentenceModel built_in();
  /// Returns a model that reads from `bytes`, which must outlive it. Returns nothing if they do not
  /// come from to_bytes(). No bytes are a model that knows no language.
  [[nodiscard]] static std::optional<SentenceModel> from_bytes(std::string_view bytes);
  [[nodiscard]] static std::string to_bytes(const std::map<Feature, Weights>& weights);

  [[nodiscard]] Opinion opinion_of(std::u32string_view sentence) const;

 private:
  explicit SentenceModel(std::string_view rows) : rows_(rows) {}

  std::string_view rows_;  ///< each a feature, high byte first, and its weights; in ascending order
};

}  // namespace murmur::moa
