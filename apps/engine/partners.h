#pragma once

#include <murmur_hooks.h>

#include <cstdint>

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp names it

// Ties reading together and guessing into llama.cpp's server.
namespace murmur::partners {

void install_hooks();
/// Removes --always-together, --guess and --guesser=FILE from the arguments, and obeys them.
void take_flags(int& argc, char** argv);
/// Makes the server call the helpers that a request's Job names.
void adapt(server_routes& routes);
/// Calls llama_decode() for the server, with the partners' results if there are any.
[[nodiscard]] std::int32_t decode(const hooks::Step& batch);

}  // namespace murmur::partners
