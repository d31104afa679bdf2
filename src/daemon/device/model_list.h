#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/result.h"
#include "models/arrangement.h"
#include "models/rerankers.h"
#include "node/split/placement.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// The room that a device has for a model. `trained_tokens` is the context that a model was trained
/// for; 0: not known.
struct ModelRoom {
  std::uint64_t bytes = 0;  ///< on the device itself
  /// Returns the context of all slots together.
  std::function<std::uint64_t(std::uint64_t trained_tokens)> tokens;
  /// Returns where a model would stand now, or why it can't run. Empty: nothing is planned, and a
  /// model only fits or not.
  std::function<Result<split::Placement>(const std::string& name, const split::ModelShape& shape,
                                         std::uint64_t trained_tokens)>
      place = {};
  split::Device device = {};                    ///< without speeds, nothing is recommended
  std::vector<models::Housemate> lenders = {};  ///< for the cluster's recommendation
};

/// Returns this device with its memory, its disk and the catalogue's models in `store`.
[[nodiscard]] models::Housemate housemate_with(const models::Store& store, split::Device device,
                                               std::uint64_t tokens);

/// Returns the largest chat model of a folder that fits, to answer until its owner chooses one.
/// Returns an empty text if there is none, or if the owner keeps any from the members.
[[nodiscard]] std::string stand_in(const std::string& folder,
                                   const std::vector<std::string>& withheld,
                                   const std::function<bool(const models::StoredModel&)>& fits);

/// Returns the room of a device that is in no cluster, and has one slot.
[[nodiscard]] ModelRoom room_alone(split::Device device, std::uint64_t context_tokens);

/// Writes a placement, or the reason why there is none, into a model's view.
void show_placement(const Result<split::Placement>& placement, http::ModelView& model);

/// Lists the language models in a folder and in the catalogue, with their needs, their predicted
/// speeds and the recommendations. Reads the head of each file once.
class ModelList {
 public:
  explicit ModelList(std::string folder) : folder_(std::move(folder)) {}

  /// `used` is the path of the model in use; empty: none. `outside` are the paths of further
  /// models. The result has no rerankers.
  [[nodiscard]] http::ModelsView view(const ModelRoom& room, const std::string& used = "",
                                      const std::set<std::string>& outside = {});
  [[nodiscard]] models::RerankerFinder& rerankers() { return rerankers_; }

 private:
  struct FileShape {
    std::uint64_t bytes = 0;
    std::filesystem::file_time_type written;
    std::optional<split::ModelShape> shape;  ///< missing: the file is no usable model
    std::uint64_t trained_tokens = 0;
    Sentence damage = {};
  };

  [[nodiscard]] http::ModelView view_of_file(const models::StoredModel& model,
                                             const ModelRoom& room);

  std::string folder_;
  models::RerankerFinder rerankers_;
  std::map<std::string, FileShape> shapes_;  // by path; only of the files of the last list
};

/// Returns whether both paths lead to one file.
[[nodiscard]] bool is_same_file(const std::string& a, const std::string& b);

}  // namespace murmur::daemon
