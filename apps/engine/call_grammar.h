#pragma once

#include <chat.h>

#include "chat_manners.h"

// llama.cpp derives the grammar of tool calls from the parser of a model's family. These functions
// derive another one from the same parser, which forbids less of what a model may mean.

namespace murmur {

/// The variable that carries a request's `murmur_calls` to the hook apply_templates.
inline constexpr const char* kCallWishes = "murmur_calls";

/// Replaces common_chat_templates_apply() for a conversation with tools or a schema. The prompt
/// shows the tools as the client wrote them, whichever of them may be called.
[[nodiscard]] common_chat_params apply_with_calls(const common_chat_templates* templates,
                                                  common_chat_templates_inputs inputs,
                                                  const ChatManners& manners);

/// Completes the manners from the parser for a conversation that offers a tool with an argument.
/// The vocabulary may be null.
void learn_call_forms(const common_chat_params& offered, const llama_vocab* vocab,
                      ChatManners& manners);

}  // namespace murmur
