#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/ask_options.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// A question about piped text, in the two forms that it can take.
struct AskInput {
  Question question;
  /// The same with the text as a file, for the case that it does not fit into the prompt.
  std::optional<Question> if_too_long = {};
};

/// Reads the files' names, the schema and standard input. Piped input joins the prompt. Beside a
/// question it becomes a file instead, if it is not text, if it is too long for any prompt, or if
/// the plan reads documents. Says on `notes` what it skips in folders.
[[nodiscard]] Result<AskInput> read_ask_input(const AskOptions& ask, Output& notes);

/// Returns the JSON object in the file of --schema.
[[nodiscard]] Result<std::string> read_schema(const std::string& path);

/// Returns whether the node refused a question for its length.
[[nodiscard]] bool is_too_long(const AskFailure& failure);

}  // namespace murmur::cli
