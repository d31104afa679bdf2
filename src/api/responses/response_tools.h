#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"

namespace murmur::openai {

/// A tool that a request to /v1/responses offers and its client runs. In that API a tool may have a
/// namespace and may take free text; a chat completion only has functions with JSON arguments.
struct ResponseTool {
  Field described;
  std::string space;        ///< its namespace; empty: none
  std::string function;     ///< its function name in a chat completion
  bool takes_text = false;  ///< its function then has one argument, `input`
};

/// Returns each offered tool once: those in `tools`, and those that an item of `input` adds. Leaves
/// out tools that only OpenAI's servers run.
[[nodiscard]] std::vector<ResponseTool> response_tools(const Field& request);

/// Returns the tool's function name in a chat completion. A name in the namespace `functions`,
/// which stands for none, stays as it is.
[[nodiscard]] std::string function_of(std::string_view space, std::string_view name);

/// These convert a tool's free text into its function's arguments, and back. Other arguments come
/// back unchanged.
[[nodiscard]] std::string text_as_arguments(std::string_view text);
[[nodiscard]] std::string arguments_as_text(const std::string& arguments);

}  // namespace murmur::openai
