#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"
#include "models/pull_progress.h"

namespace murmur::cli {

/// Returns the file on this device of the model that a user names: a path, the name of a model
/// (model_file), its repository, or the name of one that a node here runs. A path stays as it is,
/// even if there is no such file. Returns an empty text if the model is not here but can be pulled.
/// The error says that there is no such model.
[[nodiscard]] Result<std::string> find_model(const std::string& text,
                                             const std::string& data_folder);

/// Returns the same file, and pulls it first if it is not here. `command` is the one that the user
/// typed. The error is the exit code; the reason has already been printed. `watch` may be null.
[[nodiscard]] Result<std::string, int> find_or_pull(const std::string& command,
                                                    const std::string& text,
                                                    const std::string& data_folder,
                                                    const models::PullWatch& watch = {});

/// Returns the URLs of the nodes on this device whose own model is this file.
[[nodiscard]] std::vector<std::string> nodes_that_run(const std::string& path);

/// Returns the *.gguf files in the models folder of a binary in `binary_folder`, sorted by name:
/// ../models for a build, or ../share/murmur-models for an installation. The error names both.
[[nodiscard]] Result<std::vector<std::string>> find_models(
    const std::filesystem::path& binary_folder);

inline constexpr const char* kDataHelp =
    "Data folder, which holds models/; default: ~/.local/share/murmur";

/// Returns the folder that --data names, or the default one if it is empty. The error says that
/// there is none.
[[nodiscard]] Result<std::string> data_folder_or_default(const std::string& data_folder);

/// Returns the models folder of a data folder; empty means the default one. The error says that
/// there is none.
[[nodiscard]] Result<std::string> models_folder(const std::string& data_folder);

/// Returns the file of the model that a user names: a path, or the name of a pulled model
/// (models::Store::find), in the data folder or in the default one. A text with a slash, one that
/// ends with .gguf and the name of an existing file are paths, and are returned unchanged. The
/// error says which models there are, or how to get this one.
[[nodiscard]] Result<std::string> model_file(const std::string& text,
                                             const std::string& data_folder);

}  // namespace murmur::cli
