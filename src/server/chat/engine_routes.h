#pragma once

#include <optional>
#include <string_view>

#include "api/chat/api_error.h"
#include "api/chat/chat_request.h"

namespace murmur::http {

// The routes of llama-server that a node has, besides chat completions, and those of Ollama that
// generate something.

/// Returns the API of a generating route: each request is a job in the node's queue.
[[nodiscard]] std::optional<openai::ApiFormat> relay_format(std::string_view path);

/// A route that generates nothing and goes to the engine past the queue, and its methods.
struct QueryRoute {
  std::string_view path;
  std::string_view allow;
};
[[nodiscard]] const QueryRoute* query_route(std::string_view path);

/// Returns the error for a route that the node refuses: it would change the engine for other users,
/// or belongs to llama-server's own web page.
[[nodiscard]] std::optional<openai::ApiError> refused_route(std::string_view method,
                                                            std::string_view path);

/// Returns the API whose form errors on this path have.
[[nodiscard]] openai::ApiFormat error_format(std::string_view path);

/// Returns whether a query only turns the client's text into tokens, or back.
[[nodiscard]] bool is_about_text(std::string_view path);

}  // namespace murmur::http
