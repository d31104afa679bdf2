#pragma once

#include <murmur_hooks.h>

#include <cstdint>

struct server_routes;  // NOLINT(readability-identifier-naming): llama.cpp names it

// Ties reading together into llama.cpp's server.
namespace murmur::together {

void install_hooks();
/// Removes --always-together from the arguments, and obeys it.
void take_flag(int& argc, char** argv);
/// Makes the server obey the headers Murmur-Partners and Murmur-Writer, which only its node sends.
void adapt(server_routes& routes);
/// Calls llama_decode() for the server, with the partners' results if there are any.
[[nodiscard]] std::int32_t decode(const hooks::Step& batch);

}  // namespace murmur::together
