#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

#include "base/result.h"

namespace murmur::cli {

/// A flag that a file sets.
struct FlagInFile {
  const CLI::Option* option = nullptr;
  /// The same on a command line; none for a switch that is off. An invalid value matters only if
  /// nothing overrides it.
  Result<std::vector<std::string>> words;
  std::string place;  ///< "churn.toml: line 3: "
};

enum class FlagFileKind {
  Configuration,  ///< an empty list sets nothing, and a switch may also be 1, 0, "yes" or "no"
  Scenario        ///< both are errors
};

/// Reads flags from a file as described in flat_toml.h: `nodes = 8` or `n = 8` is --nodes 8, a list
/// stands for several values, and `gossip = true` is --gossip. Keys may have other capitals. The
/// error is one line that names the file, and the line if its text is wrong.
[[nodiscard]] Result<std::vector<FlagInFile>> read_flag_file(const std::string& path,
                                                             const CLI::App& app,
                                                             FlagFileKind kind);

}  // namespace murmur::cli
