#pragma once

namespace murmur {

/// Runs `murmur engine --rpc-worker`: lets the engine of another device compute on this one; that
/// device uses `murmur serve --rpc HOST:PORT`. Runs until it is ended; returns the exit code if it
/// cannot. llama.cpp's RPC has neither keys nor encryption, so without --host it listens only on
/// loopback.
int run_rpc_worker(int argc, char** argv);

}  // namespace murmur
