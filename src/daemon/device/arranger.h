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
#include "models/elsewhere.h"
#include "models/store.h"
#include "node/arranging/follower.h"

namespace murmur::daemon {

/// Offers arrangements (models::Planner), and carries out this device's part in the chosen one
/// (arranging::Follower). Call it on the node's thread.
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
    std::function<void()> keep_config;          ///< for the next start
    std::function<std::uint64_t()> room_bytes;  ///< in place of all loaded models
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
  /// Says what would let each member add more.
  void advise(http::ClusterView& view) const;

 private:
  /// Says whose models a plan may change, and what it may use.
  enum class Purpose : std::uint8_t {
    Present,     ///< it changes nothing
    Auto,        ///< only those who have left the choice, with small downloads
    FirstOffer,  ///< the same devices; the owner sees it, so also the models of other programs
    Offer,       ///< the same for all devices
    Suggestion,  ///< all devices; others than the owner may see it
    Copy,        ///< the same, and each device may copy the others' models
  };

  [[nodiscard]] HousemateReport report();
  /// With `wanted`, it also plans with that model if the hub has refused it.
  [[nodiscard]] models::Planner planner(Purpose purpose, const std::string& wanted = {}) const;
  [[nodiscard]] std::uint64_t unasked_download_max(const models::Housemate& member) const;
  /// Returns those of `own_models_` that a plan may use or name.
  [[nodiscard]] std::vector<models::FoundModel> own_models(Purpose purpose) const;
  /// Returns the one with this planned name, unless the catalogue's file is here; else null.
  [[nodiscard]] const models::FoundModel* own_file(const std::string& model) const;
  [[nodiscard]] boost::asio::awaitable<void> look_for_own_models(Purpose purpose);
  /// Asks the hub about the downloads of the offers, or only of the recommended one, until the
  /// answers change nothing more.
  [[nodiscard]] boost::asio::awaitable<void> confirm_offers(Purpose purpose, std::string languages,
                                                            bool only_recommended);
  [[nodiscard]] bool is_measuring() const;
  /// Returns those of the last order, and `own`; by default that is this device's.
  [[nodiscard]] std::string household_languages(const std::string& own = {}) const;
  [[nodiscard]] ArrangementsView view(Purpose purpose, const std::string& languages);
  [[nodiscard]] models::Arrangement with_commands(models::Arrangement plan);
  [[nodiscard]] boost::asio::awaitable<void> answer(http::ArrangeRequest request,
                                                    http::OnArranged done);
  /// Does what the owner's command would do for this device's part in a plan.
  [[nodiscard]] Result<void> take_own_part(const models::Arrangement& plan);
  void leave_choice();
  [[nodiscard]] Result<void> take(const http::ArrangeRequest& request, Purpose purpose);
  [[nodiscard]] boost::asio::awaitable<std::optional<models::Arrangement>> first_recommendation(
      Purpose purpose);
  void suggest();

  void choose(models::Arrangement plan, const std::string& languages, bool is_named = false,
              bool is_offered = true);
  void hear(const std::string& order);
  void keep_record();
  [[nodiscard]] arranging::Members members();
  [[nodiscard]] boost::asio::awaitable<void> watch();
  [[nodiscard]] arranging::Situation situation() const;
  void follow();
  void end_download();
  void load(const std::string& model);

  Host host_;
  std::string record_path_;
  models::Store store_{models_folder(host_.config)};
  arranging::Follower follower_;
  std::string kept_record_;
  std::string logged_progress_;
  Instant ask_hub_at_;        // a silent one is left alone for a while
  Sentence hub_trouble_;      // at the last question to it
  bool must_choose_ = false;  // its owner has just left the choice to the cluster
  bool nothing_fits_ = false;
  bool is_asking_ = false;  // at the terminal, until the node has started
  std::vector<models::FoundModel> own_models_;
  std::string described_path_;                 // of the running model
  std::optional<models::KnownModel> figures_;  // of that
  std::map<std::string, std::string> paths_;   // of models that may lie outside the folder
  std::optional<models::Arrangement> suggestion_;
  std::map<std::string, std::string> copy_from_;  // by the device that would gain
  Household household_;
  net::TaskGroup tasks_;
  boost::asio::thread_pool helper_{1};  // asks the hub, and reads files
};

}  // namespace murmur::daemon
