#pragma once

#include <functional>

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp's

// Connects the store of states to llama.cpp's server. A request's Job says whose its state is. The
// node also posts to /props: `save` before a stop, and `give SOCKET TICKET` when a member calls.
namespace murmur::states {

class Store;

void install_hooks();
/// Takes --states, --own-states and --states-quota out of the arguments, and reads the key.
void take_flags(int& argc, char** argv);
void adapt(server_routes& routes);

/// Returns null if llama.cpp's own cache is in use.
[[nodiscard]] Store* store();
/// Sets a function that drops what the guesser has read, after an erasure. It returns false if
/// the guesser is busy, and is then called again.
void on_erasure(std::function<bool()> forget);

}  // namespace murmur::states
