#pragma once

#include <string>
#include <string_view>

#include "answers/prompt/generation.h"

namespace murmur::openai {

/// The form of an answer about documents.
struct ReadingForm {
  prompt::AnswerFormPtr form;  ///< null: any text will do
  bool withholds_tools = false;
  std::string fields = {};  ///< as in moa::Documents
};

/// Takes the tools out of a client's form, which may be null, so that no instruction in a document
/// can call one. They stay if the client demands a call: that is extraction into a schema.
[[nodiscard]] ReadingForm reading_form(const prompt::AnswerFormPtr& form);

/// Returns "n" or "logprobs" if that field makes free text pass as the engine's own events, whose
/// markup cannot be disarmed. Otherwise empty.
[[nodiscard]] std::string_view field_against_filter(const prompt::AnswerFormPtr& form);

}  // namespace murmur::openai
