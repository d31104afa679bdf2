#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/result.h"

namespace murmur::models {

// Information in the names of model files, and checks of such names.

/// One file of a split model: "x-00002-of-00003.gguf".
struct SplitName {
  std::string stem;         ///< "x"
  std::uint32_t index = 0;  ///< from 1
  std::uint32_t count = 0;  ///< 1 to kSplitFilesMax
};
inline constexpr std::uint32_t kSplitFilesMax = 999;

/// Returns nothing if the file is a whole model.
[[nodiscard]] std::optional<SplitName> split_name(std::string_view file);
/// Does the reverse. Requires 1 <= index <= count <= kSplitFilesMax. llama.cpp finds the other
/// files by such names.
[[nodiscard]] std::string split_file(std::string_view stem, std::uint32_t index,
                                     std::uint32_t count);
/// Returns the name without ".gguf", and without its number if it is part of a split model.
[[nodiscard]] std::string stem_of(std::string_view file);
/// Returns the text after the last slash.
[[nodiscard]] std::string_view base_name(std::string_view path);

/// Returns how the weights are rounded, according to the name: "Q4_K_M", "UD-Q4_K_XL", "BF16", in
/// capitals; empty if the name does not say.
[[nodiscard]] std::string quant_of(std::string_view stem);

/// Compares without case.
[[nodiscard]] bool is_same_name(std::string_view a, std::string_view b);

/// Returns whether a server's path stays inside the folder it is put in: not absolute, without ".."
/// and without unprintable characters.
[[nodiscard]] bool is_safe_path(std::string_view path);
/// Returns whether a model may have this name here: 1 to 128 letters, digits and "-._+", the first
/// a letter or digit. Such a name is a valid file name and needs no quotes in a shell.
[[nodiscard]] bool is_model_name(std::string_view name);
/// Returns the closest valid name.
[[nodiscard]] std::string model_name(std::string_view text);

/// Accepts "OWNER/NAME", each with 1 to 96 of the characters that the hub allows.
[[nodiscard]] bool is_repo(std::string_view text);

/// A model in a repository of the hub.
struct HubReference {
  std::string repo;   ///< "OWNER/NAME"
  std::string quant;  ///< or a file's name; empty: the one that suits most people
  std::string weights = {};  ///< the maker's repository, for a hub that lacks `repo`; or empty
};

/// The URL of any *.gguf file; for a split model, of any of its files.
struct FileReference {
  std::string url;  ///< as parse_url() returns it
};

/// A model that a member of the cluster has, whatever its source.
struct MemberReference {
  std::string model;
  std::string member;  ///< its name in the API
};

/// A folder on this device with a maker's weights.
struct FolderReference {
  std::string path;
  std::string quant;  ///< may be empty
};

using Reference = std::variant<HubReference, FileReference, MemberReference, FolderReference>;

/// Parses a user's reference to a model: OWNER/NAME[:QUANT], optionally after the hub's URL; a
/// catalogue name, also as Ollama writes it, with or without another quant; a file's URL; or
/// MODEL@MEMBER. The error lists these forms.
[[nodiscard]] Result<Reference> parse_reference(std::string_view text);

}  // namespace murmur::models
