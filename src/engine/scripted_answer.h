#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "answers/prompt/generation.h"
#include "answers/prompt/prompt_template.h"
#include "api/chat/api_error.h"
#include "base/failure.h"
#include "base/result.h"
#include "engine/script.h"

namespace murmur::engine {

/// A script's answer to one generation, prepared before any of it is sent.
struct ScriptedAnswer {
  ScriptRule rule;
  std::vector<std::string> tokens;  ///< of the answer, limited by max_tokens
  prompt::FinishReason finish = prompt::FinishReason::Stop;
  prompt::Usage usage;
  std::string plain_model;  ///< for a plain generation: the model's name in the client's request

  /// Returns how many tokens are sent together, so that a high rate needs at most 200 timers a
  /// second.
  [[nodiscard]] std::size_t tokens_per_tick() const;
};

/// Prepares the answer. Fails if a plain body is invalid, or if no rule matches.
[[nodiscard]] Result<ScriptedAnswer, Failure> answer_from(const Script& script,
                                                          const prompt::Generation& generation,
                                                          const prompt::PromptTemplates& templates);

/// Returns the error for a request that a script cannot answer.
[[nodiscard]] openai::ApiError not_in_a_script(const std::string& path);

/// Splits a text into words, each with the white space before it.
[[nodiscard]] std::vector<std::string> split_tokens(const std::string& text);

}  // namespace murmur::engine
