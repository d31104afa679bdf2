#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "answers/prompt/generation.h"

// Tells what a turn of a chat about files wants, and whether a reply gives it. Two small sentence
// models do that (tools/kinds), so it costs no prompt.
namespace murmur::moa {

enum class Request : std::uint8_t {
  Fact,
  Calculation,
  Work,  ///< advice, a draft, or work on code
  Talk,  ///< thanks or a greeting
  Summary,
  List,
  Mentions,     ///< how often a phrase occurs
  Words,        ///< the most frequent ones
  Translation,  ///< of the files
  Rewriting,    ///< likewise
  Revision,     ///< a change to the last answer, or else to the files
};

/// The classes of the two models. The first ones are in the order of Request.
inline constexpr auto kRequestHeadings = std::to_array<std::string_view>(
    {"[fact]", "[calculation]", "[task]", "[talk]", "[summary]", "[list]", "[mentions]", "[words]",
     "[translate file]", "[rewrite file]", "[rewrite that]", "[translate that]", "[more]"});
inline constexpr auto kReplyHeadings = std::to_array<std::string_view>({"[states]", "[lacks]"});

struct Wish {
  Request request = Request::Fact;
  bool continues = false;      ///< it repeats the request before it, as "And in May?" does
  bool may_calculate = false;  ///< a Calculation is almost as likely
  bool may_summarise = false;  ///< it is a Calculation, and a Summary is almost as likely
};

/// Returns what the last message of the user wants; a Fact in doubt. If it `brings_file`, then
/// "this" means that file and not the last answer.
[[nodiscard]] Wish wish_of(const prompt::Conversation& conversation, bool brings_file);

/// Returns the question that the last one repeats with another subject; empty if there is none.
[[nodiscard]] std::string_view question_repeated_in(const prompt::Conversation& conversation);

/// Returns whether a reply that is being written is long enough for reports_miss().
[[nodiscard]] bool has_opening(std::string_view reply);
/// Returns whether a reply begins by saying that the text lacks the answer.
[[nodiscard]] bool reports_miss(std::string_view reply);

}  // namespace murmur::moa
