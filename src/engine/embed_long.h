#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>

#include "api/embeddings/long_embeddings.h"
#include "base/failure.h"
#include "net/http_client.h"

namespace murmur::engine {

/// Embeds the next text of `work`, which must outlive this call, with a llama-server. Returns the
/// failure, if there was one. A text may have at most as many tokens as the context.
[[nodiscard]] boost::asio::awaitable<std::optional<Failure>> embed_next(
    net::HttpClient& client, openai::LongEmbeddings& work, std::uint32_t context_tokens);

}  // namespace murmur::engine
