#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"
#include "base/result.h"

namespace murmur::sheet {

enum class Format : std::uint8_t { Lines, Csv, JsonLines };

/// The instructions that turn each record of a user's file into a chat request.
struct Task {
  /// May name columns or fields as {name}, and a line as {line}. If it names none, the record's
  /// text follows it.
  std::string prompt;
  Format format = Format::Lines;
  /// The column or field with the text. Empty: the prompt names them, or the model gets all.
  std::string column = {};
  std::string system = {};
  std::vector<std::string> labels = {};  ///< the only answers allowed; empty: any answer
  std::string schema = {};               ///< a JSON Schema as JSON; empty: none
  std::string model = {};                ///< empty: the node's default
  std::optional<std::uint32_t> max_tokens = {};
  std::optional<double> temperature = {};
  std::string encoding = {};  ///< of lines that are not Unicode; empty: the first bytes show it
};

/// Reads and checks the object `task` of a batch. Reports what is wrong to the reader of `object`;
/// the result is then of no use.
[[nodiscard]] Task read_task(const openai::Field& object);

/// Returns a task as the JSON object that read_task() and parse_task() read.
[[nodiscard]] std::string task_json(const Task& task);

/// Reads and checks a task that is a JSON text of its own.
[[nodiscard]] Result<Task> parse_task(std::string_view json);

/// Returns the Content-Type of results in this format.
[[nodiscard]] std::string_view media_type(Format format);

/// A piece of a prompt, and the name in braces that follows it.
struct PromptPart {
  std::string text;
  std::string name = {};  ///< empty only in the last part
};

/// Splits a prompt at each {name}. "{{name}}" is the text "{name}". Braces around a double quote, a
/// colon or a line break, as in an example of JSON, are text, and so are those that begin with a
/// space.
[[nodiscard]] std::vector<PromptPart> prompt_parts(std::string_view prompt);

}  // namespace murmur::sheet
