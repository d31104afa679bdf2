#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/kind/wanted.h"
#include "answers/language/words.h"

namespace murmur::moa {

inline constexpr std::size_t kWantedCount = 4;
/// The kinds of questions whose answers can be compared.
inline constexpr std::array kClosedKinds{Wanted::Fact, Wanted::Number, Wanted::Option};
inline constexpr std::array kKinds{Wanted::Anything, Wanted::Fact, Wanted::Number, Wanted::Option};
/// Returns "open questions", "facts", "numbers" or "multiple choice".
[[nodiscard]] std::string_view in_words(Wanted kind);
/// Returns the name that clients use: "open", "fact", "number" or "choice".
[[nodiscard]] std::string_view to_string(Wanted kind);
/// Returns the kind with this name, or nothing.
[[nodiscard]] std::optional<Wanted> wanted_from(std::string_view name);

/// The properties of a question that are needed to read its answers.
struct Asked {
  Wanted wanted = Wanted::Anything;
  std::string words = {};  ///< its last 2 KiB of words, in lower case, each between spaces
  std::vector<std::string> options = {};  ///< as listed_options() gives them
  bool yes_or_no = false;                 ///< its options are these two, which it need not list
  document::Script script = document::Script::Latin;
};

/// A field of knowledge. A node estimates each model's accuracy for each of them.
struct Topic {
  Wanted kind = Wanted::Anything;
  document::Script script = document::Script::Latin;
  bool has_tools = false;  ///< a batch offers tools; nothing is estimated for that

  friend auto operator<=>(const Topic&, const Topic&) = default;
};

class SentenceModel;

/// Reads a question in any language (docs/dev/answering.md). A kind that the client has `stated`
/// replaces the one that the question shows.
[[nodiscard]] Asked asked_by(std::string_view question, std::optional<Wanted> stated = {});
/// Reads a question with another model than the built-in one.
[[nodiscard]] Asked asked_by(std::string_view question, const SentenceModel& model);

}  // namespace murmur::moa
