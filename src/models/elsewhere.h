#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/preset.h"
#include "models/store.h"

// The models that Ollama, LM Studio and Hugging Face's tools have stored for this user. Nothing
// here changes their folders. All calls block.

namespace murmur::models {

struct FoundModel {
  std::string label;    ///< as its program calls it
  std::string program;  ///< such as "Ollama"
  std::string path = {};
  std::string projector = {};  ///< empty: none, or one that lies beside `path`
  std::uint64_t bytes = 0;
  std::string obstacle = {};  ///< why it cannot load; inspect() finds more
  std::string name = {};      ///< that it has in the models folder, or would get there
  bool is_linked = false;
  std::vector<std::string> parts = {};  ///< of a split model of Ollama's, from `path` on
  std::string preset = std::string(engine::kNoPreset);
  std::optional<KnownModel> figures = {};  ///< set by inspect() if it can chat
};

/// Returns the path of each of its files, with the name of its link.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> files_of(const FoundModel& model);

/// Returns them by program and label. A folder that cannot be read is listed with its obstacle.
[[nodiscard]] std::vector<FoundModel> find_elsewhere(const Store& store);

/// Lets the bundled engine try the file, which takes a moment. Sets its obstacle or its figures.
void inspect(FoundModel& model);

/// Lists the model in the store, and returns the path to load. That is its own if no link can
/// be made.
[[nodiscard]] std::string link_found(Store store, const FoundModel& model);

}  // namespace murmur::models
