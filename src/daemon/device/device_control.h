#pragma once

#include <functional>
#include <optional>
#include <string>

#include "daemon/device/device_models.h"
#include "http/admin/device_service.h"
#include "http/server/server.h"

namespace murmur::daemon {

/// Changes the model and opens the page to phones, while the node runs. One thread.
class DeviceControl final : public http::DeviceService {
 public:
  /// The functions that it needs from the node's process.
  struct Process {
    /// Returns the path of the model in use; the error says why it cannot be changed.
    std::function<Result<std::string>()> model;
    std::function<bool()> is_loading;  ///< that model
    std::function<void(std::string path, std::function<void(Result<void>)> done)> use_model;
    /// Opens one more server for users, which needs the key. The error says why it cannot.
    std::function<Result<http::Server>(const std::string& key)> listen;
    /// Returns the address of a server for other devices.
    std::function<std::string(std::uint16_t port)> url;
    /// Closes a server and its connections.
    std::function<void(http::Server server)> retire;
  };

  /// `reranker` is as in NodeConfig.
  DeviceControl(boost::asio::any_io_executor executor, std::string models_folder,
                std::string reranker, Process process);

  /// Returns the file of the reranker that the node should use now; empty: none.
  [[nodiscard]] std::string reranker_path() { return models_.reranker_path(); }
  /// Reports that this device has another address.
  void moved();
  /// Returns the server for phones; empty while it is closed.
  [[nodiscard]] std::optional<http::Server>& phone_server() { return phone_server_; }

  // http::DeviceService
  [[nodiscard]] http::ModelsView models() override;
  [[nodiscard]] Result<void> pull_model(const std::string& name) override;
  void stop_pull() override { models_.stop_pull(); }
  void use_model(const std::string& name, std::function<void(Result<void>)> done) override;
  [[nodiscard]] Result<std::string> open_to_phones() override;
  void close_to_phones() override;

 private:
  DeviceModels models_;
  Process process_;
  std::optional<http::Server> phone_server_;
  std::string phone_key_;
};

}  // namespace murmur::daemon
