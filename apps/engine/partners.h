#pragma once

#include <murmur_server.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "steps.h"

// Ties reading together and guessing into llama.cpp's server.
namespace murmur::partners {

/// Removes --always-together, --guess and --guesser=FILE from the arguments, and obeys them.
void take_flags(int& argc, char** argv);
/// Makes the server call the helpers that a request's Job names.
void adapt(server_routes& routes);
/// Drops what the guesser has read. Returns false if the guesser is busy.
bool forget_texts();

// The parts of hooks::SlotObserver.
void make_room(common_params& params);
void note_context(llama_model* weights, llama_context* context, const common_params& params);
/// Returns the position at which the helpers want the step to end, or 0.
[[nodiscard]] std::int32_t plan_step(const PromptStep& step);
[[nodiscard]] std::vector<std::int32_t> guess(WritingStep step);
void note_hits(int task, const Job* job, std::size_t hits);

/// Calls llama_decode() for the server, with the partners' results if there are any.
[[nodiscard]] std::int32_t decode(const hooks::Step& batch);

}  // namespace murmur::partners
