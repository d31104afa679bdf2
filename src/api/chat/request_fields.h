#pragma once

#include "api/chat/chat_request.h"
#include "api/json/json_reader.h"

// Each function reads one part of a chat completion's body. Problems are reported to the fields'
// JsonReader. Fields that the node only passes on (`sampler_fields` and the like) are consecutive
// JSON members: `"top_k":20,"min_p":0.1`.
namespace murmur::openai {

/// The refusal of a part that no model can take.
inline constexpr std::string_view kOnlyText =
    "must be text: a picture needs a device whose model sees, such as qwen3.5-2b; to have its text "
    "recognised, send it as a file";
/// Carries Sampling::is_default_temperature to a peer.
inline constexpr std::string_view kDefaultTemperatureField = "murmur_default_temperature";

/// Returns the text that replaces a picture or a file for other models; `type` is the type of its
/// part.
[[nodiscard]] std::string_view words_for_attachment(std::string_view type);
/// Returns how often a text or a JSON body has such words.
[[nodiscard]] std::size_t count_attachment_words(std::string_view text);

/// Reads `messages`.
[[nodiscard]] prompt::ConversationPtr read_conversation(const Field& messages,
                                                        bool takes_pictures = false);
/// Checks `messages` in the same way, but accepts pictures, files and the role `function`: the
/// node's own model may understand them.
void check_conversation(const Field& messages);
/// Reads max_tokens or max_completion_tokens, which has priority, or else n_predict; temperature,
/// top_p, seed, stop; and, as JSON, the other fields for samplers and chat templates. Token numbers
/// are a problem, because they differ between models.
[[nodiscard]] prompt::Sampling read_sampling(const Field& body);
/// Reads `murmur`. An unknown member is a problem, because a typo would change the run.
[[nodiscard]] RunOptions read_run_options(const Field& murmur);
/// Reads the required form of the answer; null if any text is valid. OpenAI's older `functions` are
/// a problem.
[[nodiscard]] prompt::AnswerFormPtr read_form(const Field& body);

}  // namespace murmur::openai
