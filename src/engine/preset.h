#pragma once

#include <string>
#include <string_view>

// A model that is linked from another program may have a note beside its link. It has what Ollama
// keeps beside the weights, in Ollama's form: {"system": TEXT, "messages": [...], "options":
// {...}}.

namespace murmur::engine {

inline constexpr std::string_view kPresetEnding = ".link.json";
inline constexpr std::string_view kNoPreset = "{}";

/// Returns the path of the note for any of a model's files.
[[nodiscard]] std::string preset_path(const std::string& file);
/// Returns kNoPreset if there is no note.
[[nodiscard]] std::string preset_of(const std::string& file);
/// Returns whether a file of the models folder belongs to another place. Where a system makes no
/// symbolic links, only the note tells that.
[[nodiscard]] bool is_linked(const std::string& file);

/// Gives a chat completion what it leaves open. Clears `is_default_temperature` if it replaces
/// that.
[[nodiscard]] std::string with_preset(std::string body, std::string_view preset,
                                      bool& is_default_temperature);

}  // namespace murmur::engine
