#pragma once

#include <functional>

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp's

// Connects the store of states to llama.cpp's server. A node says more about a request in headers:
//
//   Murmur-State    own, member or keeping (a member that keeps chats); then `shared`, if it may be
//   Murmur-Holders  the node's socket in base64, and tickets for the members that may have its
//   state Murmur-Ahead    it gets no answer; its prompt is read up to the last question, once idle
//
// It also posts to /props: `save` before a stop, and `give SOCKET TICKET` when a member calls.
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
