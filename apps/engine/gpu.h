#pragma once

#include <cstddef>

namespace murmur {

/// Loads llama.cpp's Vulkan or Metal backend if this build has it. Idempotent.
void load_gpu_backend();

/// Removes the flag --gpu from the engine's arguments. If it was there, loads the backend;
/// llama.cpp then puts as much of the model on the GPU as fits. With --gpu=BYTES it sees at most so
/// much free memory there. Returns false, with an error on stderr, if there is no GPU.
[[nodiscard]] bool take_gpu(int& argc, char** argv);

/// Runs `murmur engine --measure-gpu`: compares the GPU with the processor at a language model's
/// typical operations, and prints "SPEEDUP NAME" to stdout, or nothing if there is no GPU. Runs in
/// a process of its own, because a driver may crash. Returns the exit status. With
/// `has_details` it prints a line for engine::Gpu::take() instead, and first "more GPUs" if there
/// is one with the next `rank`. The most promising has rank 0.
int measure_gpu(std::size_t rank, bool has_details);

}  // namespace murmur
