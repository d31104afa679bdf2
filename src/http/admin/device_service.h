#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/sentence.h"

namespace murmur::http {

/// A model that this device has or can get.
struct ModelView {
  std::string name;
  std::uint64_t bytes = 0;         ///< of its files; approximate if it is not here
  std::uint64_t memory_bytes = 0;  ///< that a node with it needs, approximately
  bool here = false;
  bool in_use = false;
  bool loading = false;  ///< it will be in use

  friend bool operator==(const ModelView&, const ModelView&) = default;
};

/// The latest download.
struct PullView {
  std::string model;
  bool running = false;
  std::uint64_t done = 0;   ///< bytes
  std::uint64_t whole = 0;  ///< 0: not known yet
  Sentence error;           ///< why it ended without the model; empty: it did not

  friend bool operator==(const PullView&, const PullView&) = default;
};

/// The models of this device, and its room for them.
struct ModelsView {
  std::uint64_t memory_bytes = 0;  ///< of the device
  std::uint64_t disk_bytes = 0;    ///< free ones
  std::vector<ModelView> models;
  std::optional<PullView> pull;
  std::vector<ModelView> rerankers = {};  ///< they cannot chat, so they are not in `models`

  friend bool operator==(const ModelsView&, const ModelsView&) = default;
};

/// Changes this device for its owner: loads another model, or opens the page to phones. All calls
/// are on the node's thread. Errors are for the owner.
class DeviceService {
 public:
  virtual ~DeviceService() = default;

  [[nodiscard]] virtual ModelsView models() = 0;
  /// Downloads a model that `murmur pull` knows; models() shows the progress.
  [[nodiscard]] virtual Result<void> pull_model(const std::string& name) = 0;
  virtual void stop_pull() = 0;
  /// Answers with this model from now on. Calls `done` once it is loaded. If that fails, the node
  /// returns to the model that it had.
  virtual void use_model(const std::string& name, std::function<void(Result<void>)> done) = 0;

  /// Lets devices on the home network use the page, with a key that is made for it. Returns the
  /// address to open there, which contains the key; the same one until it is closed, also
  /// after a restart.
  [[nodiscard]] virtual Result<std::string> open_to_phones() = 0;
  /// Does the same with a new key, so that earlier addresses stop working.
  [[nodiscard]] virtual Result<std::string> renew_phone_link() = 0;
  /// Returns that address; empty while the page is not open to phones.
  [[nodiscard]] virtual std::string phone_link() const = 0;
  /// Does the reverse of open_to_phones(). Idempotent.
  [[nodiscard]] virtual Result<void> close_to_phones() = 0;
};

}  // namespace murmur::http
