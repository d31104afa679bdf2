#pragma once

struct common_params;  // NOLINT(readability-identifier-naming): llama.cpp's
struct llama_model;    // NOLINT(readability-identifier-naming): llama.cpp's
struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp's

// Answers a node's questions of one token (api/calls/questions.h). They have a small context of
// their own, because in a slot each would push out the chat that it is about.

namespace murmur::side_questions {

/// Lets the questions use these weights, which must stay loaded.
void use(llama_model* weights, const common_params& params);
/// Takes a question at POST /props, which a node keeps from its clients.
void adapt(server_routes& routes);

}  // namespace murmur::side_questions
