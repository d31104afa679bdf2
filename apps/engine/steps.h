#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

struct common_params_sampling;  // NOLINT(readability-identifier-naming): llama.cpp's

// The steps of the server in which other devices can help.
namespace murmur {

struct Job;

/// A prompt of text alone, which is the first to get tokens into the server's next batch.
struct PromptStep {
  const Job* job = nullptr;
  std::int32_t sequence = 0;
  const std::int32_t* tokens = nullptr;
  std::int32_t position = 0;  ///< the tokens before it are in the cache
  std::int32_t end = 0;
  std::vector<std::int32_t> checkpoints;  ///< positions that no step may cross
};

/// An answer whose next step is about to begin.
struct WritingStep {
  int task = 0;
  std::vector<std::int32_t> text;  ///< the prompt and the answer so far, without pictures
  std::size_t most = 0;            ///< guesses that the step has room for
  bool is_alone = true;            ///< no other request is in the server's slots
  std::int32_t sequence = 0;
  std::int32_t position = 0;  ///< of the last token, which the step reads
  const Job* job = nullptr;
  const common_params_sampling* sampling = nullptr;
};

}  // namespace murmur
