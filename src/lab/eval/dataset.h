#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace murmur::eval {

/// One question of a dataset.
struct Question {
  std::string id;     ///< from the file; otherwise the line's number
  std::string skill;  ///< the kind of question; may be empty
  std::string prompt;
  std::optional<std::string> answer;  ///< the one right answer
  std::size_t answer_bytes = 0;       ///< the length of all of `answer` in the file, or of `output`
  std::size_t line = 0;               ///< in the file, from 1
  /// If the question has no single right answer: a text that contains any of these is right.
  std::vector<std::string> accepted = {};
  std::string why_ungraded = "it has no answer";  ///< if it has neither
  /// The id and the skill if only keys in lower case count, and the skill is not tidied. Folders of
  /// formats 1 and 2 know a question by these.
  std::string exact_id = {};
  std::string exact_skill = {};

  /// Returns whether answers to it can be judged.
  [[nodiscard]] bool is_graded() const { return answer.has_value() || !accepted.empty(); }
};

/// A question that does not count in the accuracy.
struct Ungraded {
  std::string id;
  std::size_t line = 0;
  std::string reason;
  std::string file = {};  ///< empty: the dataset
};

[[nodiscard]] std::vector<Ungraded> ungraded_among(const std::vector<Question>& questions);

/// Parses JSON lines, or a table (question_table.h). The question is in `prompt`, `instruction` or
/// `question`. `answer` (a list, or a text; for GSM8K the text after "####"), `output`, `skill` and
/// `id` are optional. Keys may have other capitals. Ignores other members and empty lines. The
/// error names the line. Duplicate ids and an empty dataset are errors too.
[[nodiscard]] Result<std::vector<Question>> parse_dataset(std::string_view text);

/// Parses a file; the error names it.
[[nodiscard]] Result<std::vector<Question>> load_dataset(const std::string& path);

/// Reads a question as parse_dataset() describes it, from this line of its file.
[[nodiscard]] Result<Question> question_from(const boost::json::object& object, std::size_t line);

/// Returns the encoding in which load_dataset() reads a file that is not Unicode; else nothing.
[[nodiscard]] std::string guessed_encoding(const std::string& path);

}  // namespace murmur::eval
