#pragma once

#include <functional>
#include <string>

#include "daemon/device/device_models.h"
#include "daemon/device/phone_link.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

class NodeLending;
class OwnModel;

/// Changes the model, lends memory and opens the page to phones, while the node runs. One thread.
class DeviceControl final : public http::DeviceService {
 public:
  /// The functions that it needs from the node's process.
  struct Process {
    std::function<void(std::string path, std::function<void(Result<void>)> done)> use_model;
    PhoneLink::Process phone;
  };

  /// `reranker` is as in NodeConfig. `own` must outlive it.
  DeviceControl(const boost::asio::any_io_executor& executor, std::string models_folder,
                std::string reranker, OwnModel& own, Process process);

  /// Connects the lending switch, for a node in a cluster. `lending` must outlive it.
  void lend_through(NodeLending& lending) { lending_ = &lending; }

  /// Returns the file of the reranker that the node should use now; empty: none.
  [[nodiscard]] std::string reranker_path() { return models_.reranker_path(); }
  [[nodiscard]] ModelPull& pulls() { return models_.pulls(); }
  [[nodiscard]] PhoneLink& phone() { return phone_; }

  // http::DeviceService
  [[nodiscard]] http::ModelsView models() override;
  void measure_speed() override;
  [[nodiscard]] Result<void> pull_model(const std::string& name) override;
  void stop_pull() override { models_.stop_pull(); }
  void use_model(const std::string& name, std::function<void(Result<void>)> done) override;
  [[nodiscard]] Result<void> lend(std::uint64_t bytes) override;
  [[nodiscard]] Result<std::string> open_to_phones() override { return phone_.open(); }
  [[nodiscard]] Result<std::string> renew_phone_link() override { return phone_.renew(); }
  [[nodiscard]] std::string phone_link() const override { return phone_.url(); }
  [[nodiscard]] Result<void> close_to_phones() override { return phone_.close(); }

 private:
  [[nodiscard]] ModelRoom room();
  void show_own_model(http::ModelView& model) const;

  DeviceModels models_;
  OwnModel& own_;
  NodeLending* lending_ = nullptr;  // null: the node is in no cluster
  bool predicts_ = false;           // somebody has asked for speeds
  bool was_measuring_ = true;       // at the last view
  Process process_;
  PhoneLink phone_;
};

}  // namespace murmur::daemon
