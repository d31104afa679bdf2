#pragma once

#include <server-context.h>

#include <array>

namespace murmur {

/// All routes that make the model compute.
inline constexpr std::array kComputingRoutes{
    &server_routes::post_infill,
    &server_routes::post_completions,
    &server_routes::post_completions_oai,
    &server_routes::post_chat_completions,
    &server_routes::post_responses_oai,
    &server_routes::post_transcriptions_oai,
    &server_routes::post_anthropic_messages,
    &server_routes::post_embeddings,
    &server_routes::post_embeddings_oai,
    &server_routes::post_rerank,
};

}  // namespace murmur
