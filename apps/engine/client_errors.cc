// Makes llama.cpp's server answer a request that it cannot read, or whose text is too long, with
// 400. Alone it answers many of them with 500, and clients repeat such a request. The program is
// linked so that the server's calls of two llama.cpp functions arrive here.
#include <server-context.h>

#include <array>
#include <exception>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

#include "giving_way.h"

// The linker's names: llama.cpp's own functions (real), and those that its callers reach (wrap).
#define MURMUR_ROUTES "_ZN13server_routesC1ERK13common_paramsR14server_context"
#define MURMUR_ERROR                                                              \
  "_Z21format_error_responseRKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcE" \
  "EE10error_type"
void real_routes(server_routes* routes, const common_params& params,
                 server_context& context) __asm__("__real_" MURMUR_ROUTES);
void wrap_routes(server_routes* routes, const common_params& params,
                 server_context& context) __asm__("__wrap_" MURMUR_ROUTES);
common_json real_error(const std::string& message, error_type type) __asm__("__real_" MURMUR_ERROR);
common_json wrap_error(const std::string& message, error_type type) __asm__("__wrap_" MURMUR_ERROR);

namespace murmur {
namespace {

using Handler = server_http_context::handler_t;

constexpr std::array kReadingBodies{
    &server_routes::post_infill,
    &server_routes::post_completions,
    &server_routes::post_completions_oai,
    &server_routes::post_chat_completions,
    &server_routes::post_chat_completions_tok,
    &server_routes::post_control,
    &server_routes::post_responses_oai,
    &server_routes::post_responses_tok_oai,
    &server_routes::post_anthropic_messages,
    &server_routes::post_anthropic_count_tokens,
    &server_routes::post_apply_template,
    &server_routes::post_tokenize,
    &server_routes::post_detokenize,
    &server_routes::post_embeddings,
    &server_routes::post_embeddings_oai,
    &server_routes::post_rerank,
};

/// A handler throws only while it reads a request; if the work fails, it returns an error. The
/// server answers std::invalid_argument with 400, and other exceptions with 500.
Handler blaming_the_client(Handler handler) {
  return [handler = std::move(handler)](const server_http_req& request) {
    try {
      return handler(request);
    } catch (const std::bad_alloc&) { throw; } catch (const std::exception& error) {
      throw std::invalid_argument(error.what());
    }
  };
}

}  // namespace
}  // namespace murmur

/// Constructs the server's routes.
void wrap_routes(server_routes* routes, const common_params& params, server_context& context) {
  real_routes(routes, params, context);
  for (const auto member : murmur::kReadingBodies) {
    routes->*member = murmur::blaming_the_client(std::move(routes->*member));
  }
  murmur::count_open_requests(*routes);
}

common_json wrap_error(const std::string& message, error_type type) {
  const bool is_too_long = message.find("tokens) is too large to process") != message.npos;
  return real_error(message, is_too_long ? ERROR_TYPE_INVALID_REQUEST : type);
}
