#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <vector>

#include "daemon/settings/node_config.h"
#include "node/wire/model_offer.h"

namespace murmur::daemon {

/// A model that this device could load.
struct ShelvedModel {
  wire::ModelOffer offer;
  std::string path = {};  ///< empty: the node's Ollama has it
};

/// Knows the models in the node's folder and those of its Ollama, with their sizes and abilities.
/// It looks into a file again only after that has changed, also over a restart: the file `offers`
/// in the folder has a line for each, with its path, its version and its offer.
class Shelf {
 public:
  /// `config` must outlive it.
  explicit Shelf(const NodeConfig& config) : config_(config) {}

  /// Brings models() up to date. Only one scan may run at a time. `ollama_model` is the node's own
  /// model if its engine is an Ollama, and otherwise empty.
  [[nodiscard]] boost::asio::awaitable<void> scan(std::string ollama_model);
  [[nodiscard]] const std::vector<ShelvedModel>& models() const { return models_; }
  /// Returns whether --withhold names it.
  [[nodiscard]] bool withholds(const wire::ModelOffer& offer) const;
  /// Returns whether its file is kept elsewhere, and so from members.
  [[nodiscard]] bool is_only_linked(const std::string& name) const;
  [[nodiscard]] bool has_scanned() const { return has_scanned_; }

 private:
  struct Seen {
    std::string version;
    wire::ModelOffer offer;  // has no name if the file is no usable model
    bool knows_abilities = false;
  };

  [[nodiscard]] boost::asio::awaitable<void> scan_folder(std::vector<ShelvedModel>& found);
  [[nodiscard]] boost::asio::awaitable<void> scan_ollama(std::vector<ShelvedModel>& found,
                                                         std::string own);

  void recall();
  void remember(const std::vector<ShelvedModel>& models) const;

  const NodeConfig& config_;
  std::map<std::string, Seen> seen_;  // by path, or by Ollama's name
  std::vector<ShelvedModel> models_;
  bool has_scanned_ = false;
};

}  // namespace murmur::daemon
