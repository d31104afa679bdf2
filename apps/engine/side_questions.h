#pragma once

#include <murmur_server.h>

// Answers a node's questions of one token (api/calls/questions.h). They have a small context of
// their own, because in a slot each would push out the chat that it is about.

namespace murmur::side_questions {

/// Lets the questions use these weights, which must stay loaded.
void use(llama_model* weights, const common_params& params);
void add_route(const server_routes& routes, const hooks::AddRoute& add);

}  // namespace murmur::side_questions
