#pragma once

#include <json.h>

#include <string_view>

// The parts of a conversation that a model can read. `messages` are as in OpenAI's chat
// completions.
namespace murmur {

/// The kinds of input that a model supports besides text.
struct Media {
  bool images = false;
  bool audio = false;
  bool video = false;
};

/// Replaces each part that the model does not support by a few words, so that a conversation can
/// continue after another model was shown a picture. Leaves the newest user message unchanged,
/// because it asks about its content.
void replace_old_media(common_json& messages, const Media& taken);

/// Returns whether `prompt` contains all texts of the system and the users, and the tools' results
/// unless the template has its own form for them, each in their order. Templates silently drop what
/// they do not expect.
[[nodiscard]] bool has_all_texts(std::string_view prompt, const common_json& messages,
                                 bool knows_tools);

}  // namespace murmur
