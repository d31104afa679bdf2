// Makes llama.cpp's server answer a request that it cannot read, or whose text is too long, with
// 400. Alone it answers many of them with 500, and clients repeat such a request.
#include <murmur_server.h>
#include <server-context.h>

#include <array>
#include <exception>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

#include "giving_way.h"
#include "hooks.h"
#include "job.h"
#include "partners.h"
#include "side_questions.h"
#include "states/keeper.h"
#include "text_pairs.h"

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

void adapt_routes(server_routes& routes) {
  for (const auto member : kReadingBodies) {
    routes.*member = blaming_the_client(std::move(routes.*member));
  }
  count_open_requests(routes);
  partners::adapt(routes);
  states::adapt(routes);
  read_contexts(routes);
  tell_of_cut_pairs(routes);
}

void add_routes(const server_routes& routes, const hooks::AddRoute& add) {
  states::add_routes(routes, add);
  side_questions::add_route(routes, add);
}

common_json format_error(const std::string& message, int type) {
  const bool is_too_long = message.find("tokens) is too large to process") != message.npos;
  return format_error_response(
      message, is_too_long ? ERROR_TYPE_INVALID_REQUEST : static_cast<error_type>(type));
}

}  // namespace

void install_error_hooks() {
  hooks::adapt_routes.set(adapt_routes);
  hooks::add_routes.set(add_routes);
  hooks::format_error.set(format_error);
}

}  // namespace murmur
