#pragma once

#include <string_view>

namespace murmur {

/// The instruction level of the kernels in this program.
inline constexpr std::string_view kEngineLevel = MURMUR_ENGINE_LEVEL;

/// Runs `PROGRAM engine ARGUMENTS...`: llama.cpp's complete server with these arguments, or its RPC
/// worker. Returns the exit code. If the processor lacks instructions that the kernels need, prints
/// an error and returns 2.
int run_engine(int argc, char** argv);

}  // namespace murmur
