#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "daemon/device/hosted_model.h"
#include "daemon/device/household.h"
#include "daemon/device/model_pull.h"
#include "daemon/driver/node_driver.h"
#include "models/store.h"

namespace murmur::daemon {

/// Offers arrangements, and brings this device to its part in the chosen one. No member leads that:
/// each stores the order and watches the others, so any of them may sleep or be killed meanwhile.
/// Call it on the node's thread.
class Arranger {
 public:
  /// The parts of the node, which must outlive it.
  struct Host {
    NodeConfig& config;
    NodeDriver& driver;
    NodeLending& lending;
    HostedModel& model;
    ModelPull& pulls;
    /// Loads a file as the node's own model; with an empty path, none.
    std::function<void(std::string path, std::function<void(Result<void>)> done)> use_model;
    std::function<void()> keep_config;  ///< for the next start
  };

  /// Requires that the node has entered its cluster.
  Arranger(Host host, const std::string& data_folder);

  /// Shows the recommendation at the terminal, and returns whether the owner has taken it.
  [[nodiscard]] boost::asio::awaitable<bool> ask_owner(boost::asio::io_context& io);
  /// Begins to follow orders. Call it when the node has started.
  void start() { tasks_.spawn(watch()); }
  /// The owner has chosen a model.
  void take_choice_back();
  /// Returns why the device has no model, while it downloads none.
  [[nodiscard]] Sentence why_no_model() const;
  /// Implements http::DeviceService::arrange().
  void serve(http::ArrangeRequest request, http::OnArranged done);
  /// Replaces the advice for members if the planner knows the household's best model.
  void advise(http::ClusterView& view) const;

 private:
  /// Says whose models a plan may change.
  enum class Reach : std::uint8_t { Nobody, ThoseWhoLeftTheChoice, All };

  [[nodiscard]] HousemateReport report();
  /// With `wanted`, it also plans with that model if the hub has refused it.
  [[nodiscard]] models::Planner planner(Reach reach, const std::string& wanted = {}) const;
  /// Asks the hub about the downloads of the offers, or only of the recommended one, until the
  /// answers change nothing more.
  [[nodiscard]] boost::asio::awaitable<void> confirm_offers(Reach reach, std::string language,
                                                            bool only_recommended);
  [[nodiscard]] bool is_measuring() const;
  [[nodiscard]] ArrangementsView view(Reach reach, const std::string& language) const;
  [[nodiscard]] models::Arrangement with_commands(models::Arrangement plan) const;
  [[nodiscard]] boost::asio::awaitable<void> answer(http::ArrangeRequest request,
                                                    http::OnArranged done);
  [[nodiscard]] boost::asio::awaitable<std::optional<models::Arrangement>> first_recommendation();
  void choose(models::Arrangement plan, bool is_named = false);
  void hear(const std::string& order);
  void adopt(ArrangementOrder order);
  void keep_order();

  [[nodiscard]] boost::asio::awaitable<void> watch();
  void suggest();
  [[nodiscard]] const models::Part* own_part() const;
  [[nodiscard]] PartProgress progress_of(const models::Part& part) const;
  void follow(const models::Part& part);
  /// Begins the next download if it may. Returns whether the part can be loaded.
  [[nodiscard]] bool fetch(const models::Part& part, const models::Housemate& own);
  void load(const models::Part& part, const models::Housemate& own);
  void finish(const models::Part& part);
  [[nodiscard]] bool may_pull(const std::string& file);
  [[nodiscard]] bool has_its_lenders(const models::Part& part) const;
  [[nodiscard]] bool may_load(const models::Part& part) const;
  void show(std::string step, std::string file = {}, Sentence error = {},
            std::uint64_t percent = 0);

  Host host_;
  std::string order_path_;
  models::Store store_{models_folder(host_.config)};
  Instant ask_hub_at_;  // a silent one is left alone for a while
  ArrangementOrder order_;
  PartProgress progress_;
  bool must_choose_ = false;  // its owner has just left the choice to the cluster
  bool nothing_fits_ = false;
  std::string pulled_;      // the file of the pull that it has begun
  bool is_asking_ = false;  // at the terminal, until the node has started
  bool is_loading_ = false;
  bool has_loaded_ = false;  // its whole part
  int failed_loads_ = 0;
  Instant retry_at_;
  std::map<std::string, Instant> awaited_;  // files that a member has begun, and until when
  Instant idle_at_;                         // when it last had no job
  std::string former_path_;                 // of the model before this order
  bool knows_present_ = false;
  std::optional<models::Arrangement> suggestion_;
  Household household_;
  net::TaskGroup tasks_;
  boost::asio::thread_pool asker_{1};  // of the hub
};

}  // namespace murmur::daemon
