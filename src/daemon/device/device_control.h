#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <chrono>
#include <functional>
#include <set>
#include <string>

#include "base/result.h"
#include "daemon/device/model_list.h"
#include "daemon/device/model_pull.h"
#include "daemon/device/phone_link.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

class NodeLending;
class HostedModel;
class Arranger;

/// Shows the models folder to its owner, and downloads one model at a time. Changes the model,
/// lends memory and opens the page to phones, while the node runs. One thread.
class DeviceControl final : public http::DeviceService {
 public:
  /// The functions that it needs from the node's process.
  struct Process {
    std::function<void(std::string path, std::function<void(Result<void>)> done)> use_model;
    PhoneLink::Process phone;
    std::function<Result<http::SetupView>(const std::string&, const std::string&)> set_up;
    std::function<void(const http::EraseOrder&, const http::OnErased&)> erase;
    std::function<void(std::uint32_t tokens, const http::OnArranged&)> widen_writer;
  };

  /// `reranker` is as in NodeConfig. `own` must outlive it.
  DeviceControl(const boost::asio::any_io_executor& executor, std::string models_folder,
                std::string reranker, HostedModel& own, Process process);
  DeviceControl(const DeviceControl&) = delete;
  DeviceControl& operator=(const DeviceControl&) = delete;

  /// Connects the lending switch, for a node in a cluster. `lending` must outlive it.
  void lend_through(NodeLending& lending) { lending_ = &lending; }
  void arrange_through(Arranger& arranger) { arranger_ = &arranger; }  ///< likewise

  /// Returns the file of the reranker that the node should use now; empty: none.
  [[nodiscard]] std::string reranker_path();
  [[nodiscard]] std::string embedder_path();  ///< likewise
  [[nodiscard]] ModelPull& pulls() { return pulls_; }
  [[nodiscard]] PhoneLink& phone() { return phone_; }

  // http::DeviceService
  [[nodiscard]] http::ModelsView models() override;
  void measure_speed() override;
  [[nodiscard]] Result<void> pull_model(const std::string& name) override;
  [[nodiscard]] bool can_pull(const std::string& name) const override;
  [[nodiscard]] std::string pulls_folder() const override { return folder_; }
  void stop_pull() override { pulls_.stop(); }
  void use_model(const std::string& name, std::function<void(Result<void>)> done) override;
  void remove_model(const std::string& name, std::function<void(Result<void>)> done) override;
  [[nodiscard]] Result<void> lend(std::uint64_t bytes) override;
  void widen_context(std::uint32_t tokens, bool is_for_member,
                     std::function<void(Result<void>)> done) override;
  void widen_writer(std::uint32_t tokens, const http::OnArranged& done) override {
    process_.widen_writer(tokens, done);
  }
  [[nodiscard]] Result<bool> keep_chats(std::optional<bool> keeps) override;
  void erase_cached(const http::EraseOrder& order, const http::OnErased& done) override {
    process_.erase(order, done);
  }
  void arrange(const http::ArrangeRequest& request, const http::OnArranged& done) override;
  [[nodiscard]] Result<http::SetupView> set_up(const std::string& step,
                                               const std::string& digits) override {
    return process_.set_up(step, digits);
  }
  [[nodiscard]] Result<std::string> open_to_phones() override { return phone_.open(); }
  [[nodiscard]] Result<std::string> renew_phone_link() override { return phone_.renew(); }
  [[nodiscard]] std::string phone_link() const override { return phone_.url(); }
  [[nodiscard]] bool phone_link_waits() const override { return phone_.is_elsewhere(); }
  [[nodiscard]] Result<void> close_to_phones() override { return phone_.close(); }

 private:
  using Clock = std::chrono::steady_clock;

  /// Lists the models on this device and in the catalogue, unless it did so up to 5 s ago. `used`
  /// is the path of the model in use, which may be outside the folder; empty: none.
  void refresh_view(const std::string& used);
  /// Makes the next view a new one.
  void forget_view() { list_again_at_ = {}; }
  [[nodiscard]] std::vector<http::ModelView> list_helpers(bool embed);  ///< or rerank
  /// Returns the file of a model on this device that can chat.
  [[nodiscard]] Result<std::string> path_of(const std::string& name) const;
  [[nodiscard]] Result<void> remove_files(const std::string& name);
  [[nodiscard]] ModelRoom room();
  void show_own_model(http::ModelView& model) const;

  std::string folder_;
  std::string reranker_;
  ModelList list_{folder_};
  std::set<std::string> outside_;  // paths of models that were in use and are not in the folder
  http::ModelsView listed_;        // reading the folder takes a while
  std::string listed_for_;         // the path of the model in use at that time
  Clock::time_point list_again_at_;
  ModelPull pulls_;
  HostedModel& own_;
  NodeLending* lending_ = nullptr;  // null: the node is in no cluster
  Arranger* arranger_ = nullptr;
  bool predicts_ = false;      // somebody has asked for speeds
  bool was_measuring_ = true;  // at the last view
  Process process_;
  PhoneLink phone_;
};

}  // namespace murmur::daemon
