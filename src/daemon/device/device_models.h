#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <functional>
#include <set>
#include <string>

#include "base/result.h"
#include "daemon/device/model_list.h"
#include "daemon/device/model_pull.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// The models folder of this device, as its owner sees it on the page, and one download at a time.
/// Used from the executor's thread.
class DeviceModels {
 public:
  /// `reranker` is as in NodeConfig.
  DeviceModels(boost::asio::any_io_executor executor, std::string folder, std::string reranker);
  DeviceModels(const DeviceModels&) = delete;
  DeviceModels& operator=(const DeviceModels&) = delete;

  /// Returns the models on this device and in the catalogue, as they were up to 5 s ago. `used` is
  /// the path of the model in use, which may be outside the folder; empty: none.
  [[nodiscard]] http::ModelsView view(const std::string& used,
                                      const std::function<ModelRoom()>& room);
  /// Makes the next view a new one.
  void forget_view() { list_again_at_ = {}; }
  /// Returns the file of a model on this device that can chat.
  [[nodiscard]] Result<std::string> path_of(const std::string& name) const;
  /// Returns the file of the reranker that the node should use now; empty: none.
  [[nodiscard]] std::string reranker_path();

  [[nodiscard]] Result<void> pull(const std::string& name) { return pulls_.start(name); }
  void stop_pull() { pulls_.stop(); }
  [[nodiscard]] ModelPull& pulls() { return pulls_; }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] std::vector<http::ModelView> list_rerankers();

  std::string folder_;
  std::string reranker_;
  ModelList list_{folder_};
  std::set<std::string> outside_;  // paths of models that were in use and are not in the folder
  http::ModelsView listed_;        // reading the folder takes a while
  std::string listed_for_;         // the path of the model in use at that time
  Clock::time_point list_again_at_;
  ModelPull pulls_;
};

}  // namespace murmur::daemon
