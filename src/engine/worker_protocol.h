#pragma once

#include <string_view>

namespace murmur::engine {

/// Names the protocol between a head's engine and `murmur engine --lend-worker`. Both must have the
/// same. It changes with our frames, with llama.cpp's RPC, and with ggml's list of operations;
/// apps/engine/lend/rpc_channel.cc checks the last two when it is compiled.
inline constexpr std::string_view kWorkerProtocol = "2";

}  // namespace murmur::engine
