#include "api/documents/question_split.h"

#include <algorithm>
#include <array>
#include <span>

#include "base/trim.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
/// The most bytes of a question, and of a piece that only may be one.
constexpr std::size_t kQuestionBytesMax = 600;
constexpr std::size_t kGuessBytesMax = 250;
constexpr std::size_t kLabelBytesMax = 24;
/// The most lines between a question and the end: options to choose from, or "Answer:".
constexpr std::size_t kLinesAfterMax = 6;

using Marks = std::span<const std::string_view>;
/// Latin, full-width, Arabic, Greek, Armenian and Ethiopic.
constexpr std::array<std::string_view, 6> kQuestionMarks{"?", "？", "؟", "\u037e", "՞", "፧"};
constexpr std::array<std::string_view, 2> kColons{":", "："};
constexpr std::array<std::string_view, 8> kFullStops{".", "!", "。", "！", "।", "۔", "։", "።"};

/// Returns the position after the first of these marks. A mark in ASCII must end a word, unlike
/// those in a URL or a number.
std::size_t after_first(std::string_view text, Marks marks) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    for (const std::string_view mark : marks) {
      if (!text.substr(at).starts_with(mark)) { continue; }
      const std::size_t end = at + mark.size();
      const bool ends_word =
          end == text.size() || std::string_view(" \t\r\n").find(text[end]) != kNowhere;
      if (mark.size() > 1 || ends_word) { return end; }
    }
  }
  return kNowhere;
}

bool ends_in(std::string_view text, Marks marks) {
  return std::ranges::any_of(marks, [&](std::string_view mark) { return text.ends_with(mark); });
}

bool asks(std::string_view text) { return after_first(text, kQuestionMarks) != kNowhere; }
bool has_label(std::string_view line) {
  return after_first(line.substr(0, kLabelBytesMax + 1), kColons) <= kLabelBytesMax;
}

std::size_t after_first_sentence(std::string_view text) {
  return std::min(after_first(text, kQuestionMarks), after_first(text, kFullStops));
}

/// How much a piece looks like a question.
enum class Sign { None, StartsLine, Short, SetApart, Introduces, Asks };

struct Candidate {
  std::string_view text = {};  // a part of the message
  Sign sign = Sign::None;
};

/// Returns the sign of a piece without a question mark. `gap` lies between it and the text.
Sign sign_by_place(std::string_view piece, std::string_view gap) {
  if (piece.size() > kGuessBytesMax || piece.starts_with('#') || piece.starts_with("```")) {
    return Sign::None;
  }
  return std::ranges::count(gap, '\n') > 1 ? Sign::SetApart : Sign::Short;
}

/// Returns whether a line and its neighbour look like rows of a table or a log, or like wrapped
/// prose.
bool are_alike(std::string_view line, std::string_view other) {
  constexpr std::size_t kStartBytes = 6;
  if (line.substr(0, kStartBytes) == other.substr(0, kStartBytes)) { return true; }
  if (ends_in(line, kFullStops)) { return false; }
  const auto commas = std::ranges::count(line, ',');
  return (commas > 1 && commas == std::ranges::count(other, ',')) ||
         (3 * line.size() > 2 * other.size() && 3 * other.size() > 2 * line.size());
}

std::string_view first_line(std::string_view text) {
  return trimmed(text.substr(0, text.find('\n')));
}
std::string_view last_line(std::string_view text) {
  return trimmed(text.substr(text.rfind('\n') + 1));
}

/// Takes the first sentences of a long line, up to a colon or a question mark.
Candidate head_of_long_line(std::string_view line) {
  const std::string_view start = line.substr(0, kGuessBytesMax);
  const std::size_t question = after_first(start, kQuestionMarks);
  const std::size_t colon = after_first(start, kColons);
  if (question < colon) { return {start.substr(0, question), Sign::Asks}; }
  if (colon != kNowhere) { return {start.substr(0, colon), Sign::Introduces}; }
  const std::size_t sentence = after_first(start, kFullStops);
  return sentence == kNowhere ? Candidate()
                              : Candidate{start.substr(0, sentence), Sign::StartsLine};
}

Candidate head_of(std::string_view message) {
  const std::string_view line = first_line(message);
  if (line.size() > kQuestionBytesMax) { return head_of_long_line(line); }
  if (ends_in(line, kColons)) { return {line, Sign::Introduces}; }
  if (asks(line)) { return {line, Sign::Asks}; }
  const std::string_view paragraph = trimmed(message.substr(0, message.find("\n\n")));
  if (paragraph.size() <= kQuestionBytesMax) {
    if (ends_in(paragraph, kColons)) { return {paragraph, Sign::Introduces}; }
    if (ends_in(paragraph, kQuestionMarks)) { return {paragraph, Sign::Asks}; }
  }
  const std::string_view after = message.substr(line.size());
  const std::string_view rest = trimmed(after);
  const Sign sign = sign_by_place(line, after.substr(0, after.size() - rest.size()));
  const bool is_row = sign == Sign::Short && are_alike(line, first_line(rest));
  return {line, is_row ? Sign::None : sign};
}

/// Takes the last sentences of a long line: from the one that asks, or else the last one.
Candidate tail_of_long_line(std::string_view line) {
  std::string_view rest = line.substr(line.size() - kQuestionBytesMax);
  Candidate last;
  for (std::size_t end = after_first_sentence(rest); end < rest.size();
       end = after_first_sentence(rest)) {
    rest = trimmed(rest.substr(end));
    if (rest.size() <= kGuessBytesMax) { last = {rest, Sign::Short}; }
    const bool is_near_end = rest.size() <= kGuessBytesMax || ends_in(rest, kQuestionMarks);
    const std::string_view sentence = rest.substr(0, after_first_sentence(rest));
    if (is_near_end && asks(sentence)) { return {rest, Sign::Asks}; }
  }
  return last;
}

/// Finds a question that a few short lines follow.
Candidate question_before_end(std::string_view message) {
  std::string_view before = message;
  for (std::size_t lines = 0; lines <= kLinesAfterMax; ++lines) {
    const std::string_view line = last_line(before);
    if (line.size() > kQuestionBytesMax || message.size() - before.size() > kGuessBytesMax) {
      break;
    }
    const std::size_t begin = before.size() - line.size();
    const bool is_sure = lines == 0 || ends_in(message, kColons);
    if (asks(line)) { return {message.substr(begin), is_sure ? Sign::Asks : Sign::SetApart}; }
    before = trimmed(before.substr(0, begin));
  }
  return {};
}

Candidate tail_of(std::string_view message) {
  const std::string_view line = last_line(message);
  if (line.size() > kQuestionBytesMax) { return tail_of_long_line(line); }
  if (const Candidate asked = question_before_end(message); asked.sign != Sign::None) {
    return asked;
  }
  const std::string_view before = message.substr(0, message.size() - line.size());
  const std::string_view rest = trimmed(before);
  const std::string_view previous = last_line(rest);
  if (line.size() <= kLabelBytesMax && ends_in(line, kColons) &&
      previous.size() <= kQuestionBytesMax) {
    return {message.substr(rest.size() - previous.size()), Sign::Introduces};
  }
  if (has_label(line) && !has_label(previous)) { return {line, Sign::Introduces}; }
  const Sign sign = sign_by_place(line, before.substr(rest.size()));
  const bool is_row = sign == Sign::Short && are_alike(line, previous);
  return {line, is_row ? Sign::None : sign};
}

/// Returns whether a piece belongs to the question, given the one at the other end.
bool is_taken(const Candidate& piece, const Candidate& other, bool is_head) {
  if (piece.sign == Sign::None) { return false; }
  if (piece.sign >= Sign::Introduces) { return true; }
  // Before a question, a sentence on its own line is an instruction; a title has no full stop.
  if (other.sign == Sign::Asks) {
    return is_head && piece.sign >= Sign::Short && ends_in(piece.text, kFullStops);
  }
  return is_head || piece.sign == Sign::SetApart || other.sign <= Sign::Short;
}

}  // namespace

QuestionSplit split_question(std::string_view message) {
  QuestionSplit split{.text = std::string(message)};
  const std::string_view content = trimmed(message);
  // A question is the smaller part of its message. So the two pieces cannot overlap.
  const auto if_small = [&](const Candidate& piece) {
    return 2 * piece.text.size() < content.size() ? piece : Candidate();
  };
  const Candidate head = if_small(head_of(content));
  const Candidate tail = if_small(tail_of(content));
  const auto take = [&](const Candidate& piece) {
    split.question.insert(0, std::string(piece.text) + (split.question.empty() ? "" : "\n\n"));
    if (piece.sign < Sign::Introduces) { return; }
    split.text.replace(static_cast<std::size_t>(piece.text.data() - message.data()),
                       piece.text.size(),
                       static_cast<std::size_t>(std::ranges::count(piece.text, '\n')), '\n');
  };
  if (is_taken(tail, head, false)) { take(tail); }
  if (is_taken(head, tail, true)) { take(head); }
  return split;
}

}  // namespace murmur::openai
