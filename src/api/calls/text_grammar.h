#pragma once

#include <optional>
#include <string>
#include <string_view>

// OpenAI's custom tools take a text, for which they may give a grammar in Lark or a regular
// expression. A model sees such a tool as a function with the argument `input`. The grammar stands
// at the end of its description, and so reaches every engine.

namespace murmur::calls {

/// Returns the description with the grammar. `syntax` is "lark" or "regex".
[[nodiscard]] std::string with_text_grammar(std::string_view description, std::string_view syntax,
                                            std::string_view definition);

/// Translates the grammar in such a description into GBNF for the tool's arguments in JSON. `root`
/// is its first rule, and begins the names of the others. Returns nothing if there is no grammar,
/// or if it has something that GBNF lacks. Rules may still be missing or left-recursive.
[[nodiscard]] std::optional<std::string> arguments_grammar(std::string_view description,
                                                           const std::string& root);

}  // namespace murmur::calls
