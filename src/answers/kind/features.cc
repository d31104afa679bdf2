#include "answers/kind/features.h"

#include <algorithm>
#include <cstddef>

#include "answers/kind/code_points.h"
#include "answers/kind/signs.h"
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

void add_unit(std::u32string_view unit, FeatureSort sort, std::vector<Feature>& features) {
  TraceHash hash = hash_for(sort);
  add_letters(hash, unit);
  features.push_back(feature_from(hash));
}

/// Adds the starts and ends of a word. They stand for its stem and its inflection.
void add_affixes(std::u32string_view word, FeatureSort sort, std::vector<Feature>& features) {
  const auto add = [&](std::u32string_view start, std::u32string_view end) {
    TraceHash hash = hash_for(sort);
    add_letters(hash, start);
    add_letters(hash, end);
    features.push_back(feature_from(hash));
  };
  for (std::size_t length = 3; length <= 5 && length <= word.size(); ++length) {
    add(word.substr(0, length), {});
    add({}, word.substr(word.size() + 1 - length));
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
    add_unit(units[i], FeatureSort::Early, features);
    add_unit(units[units.size() - 1 - i], FeatureSort::Late, features);
  }
  add_affixes(units.front(), FeatureSort::First, features);
  add_affixes(units.back(), FeatureSort::Last, features);
  std::ranges::sort(features);
  features.erase(std::unique(features.begin(), features.end()), features.end());
  return features;
}

}  // namespace murmur::moa
