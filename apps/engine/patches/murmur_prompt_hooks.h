// The hooks by which the server lets other devices help to read and to write. This file is C++17.
#pragma once

#include <murmur_hooks.h>

#include <cstdint>
#include <vector>

struct common_params;
struct common_params_sampling;

namespace murmur {
struct Job;  // what the node has said of a request; null for a task that generates no text
}

namespace murmur::hooks {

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

/// The tokens that a recurrent state must be able to take back.
inline std::uint32_t recurrent_guesses = 0;

/// May raise the limits of the server's context, before that exists.
inline Hook<void(common_params&)> make_room;
/// Returns the tokens that the step shall check.
inline Hook<std::vector<std::int32_t>(WritingStep)> guess;
/// Learns how many of a task's guesses were right.
inline Hook<void(int, const Job*, std::size_t)> note_hits;
/// Learns the server's context.
inline Hook<void(llama_model*, llama_context*, const common_params&)> note_context;
/// Returns the position at which the batch ends, or 0 to leave that to the server.
inline Hook<std::int32_t(const PromptStep&)> plan_step;

}  // namespace murmur::hooks
