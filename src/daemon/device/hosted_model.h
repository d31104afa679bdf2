#pragma once

#include <array>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "base/result.h"
#include "daemon/core/engine_links.h"
#include "daemon/device/engine_host.h"
#include "daemon/lending/node_lending.h"
#include "daemon/settings/node_config.h"
#include "daemon/split/split_engine.h"

namespace murmur::daemon {

/// One model through its life: starts its engine on this device if it fits, and split over lenders
/// otherwise, and replaces it by another one. Call it on the node's thread.
class HostedModel {
 public:
  /// The references must outlive it. The model in `config` changes with use().
  HostedModel(boost::asio::any_io_executor executor, NodeConfig& config, const StartPlan& plan,
              EngineLink& link);

  /// Lets it split models over the members of a cluster. Call it before start().
  void borrow_from(NodeLending& lending, std::string own_fingerprint, std::string data_folder);
  /// Checks the model file, or reads the script or the key. Starts nothing.
  [[nodiscard]] Result<void> prepare();
  /// Starts the engine. Returns before one is ready if the node has no model, or one that must be
  /// split: its lenders are found only after the node has entered its cluster. An error is final.
  [[nodiscard]] boost::asio::awaitable<Result<void>> start();
  /// Returns whether start() has failed because a server that it needs has not come in time.
  [[nodiscard]] bool lacks_server() const { return host_ && host_->lacks_server(); }
  /// Goes on without the model that start() could not load. It becomes the missing one.
  [[nodiscard]] boost::asio::awaitable<Result<void>> set_aside(Sentence why);
  /// Returns why that model did not load; empty once it has, or if its file is gone.
  [[nodiscard]] Sentence fault() const;
  /// Returns whether this is the file of its model, or of the one that is set aside.
  [[nodiscard]] bool has_file(const std::string& path) const;
  /// Loads another model file, and returns when it is ready. If that fails, the node has the model
  /// that it had before.
  [[nodiscard]] boost::asio::awaitable<Result<void>> use(std::string path);
  /// Has the next use() fail unless this file passes its trial (trial.h).
  void doubt(std::string path) { doubted_ = std::move(path); }
  /// Gives the model so long a context at its next load. Returns the path for use(), which is empty
  /// if it has that context now. The error says why it cannot have it.
  [[nodiscard]] Result<std::string> widen(std::uint32_t wanted, bool is_for_member);
  [[nodiscard]] const std::string& states_folder() const { return plan_.states.folder; }
  /// Ends the engine, to make room for another model. A bring_in() that is under way then fails.
  [[nodiscard]] boost::asio::awaitable<void> unload();
  /// Starts an engine for the configured model. Requires that none runs.
  [[nodiscard]] boost::asio::awaitable<Result<void>> bring_in();
  /// Refuses other models from now on.
  void begin_stop();
  [[nodiscard]] boost::asio::awaitable<void> stop();

  /// Returns the path of the model in use, which is empty with --model none. The error says why
  /// the model cannot be changed.
  [[nodiscard]] Result<std::string> path() const;
  [[nodiscard]] bool is_loading() const;
  /// Returns the plan of a model that did not fit, or why it has none. Both are empty otherwise.
  [[nodiscard]] ModelStanding placement() const;
  /// Returns where a model would stand in place of the present one, or why it would not fit.
  /// `trained_tokens` is the context that it was trained for; 0: not known.
  [[nodiscard]] Result<split::Placement> preview(const std::string& name,
                                                 const split::ModelShape& shape,
                                                 std::uint64_t trained_tokens = 0);
  /// Returns the context of all slots together, for a model as in preview().
  [[nodiscard]] std::uint64_t tokens(std::uint64_t trained_tokens = 0) const;
  /// Returns the most memory that a model may take here, in place of the present one.
  [[nodiscard]] std::uint64_t room_bytes() const { return room_.bytes(); }
  [[nodiscard]] const MemoryRoom& room() const { return room_; }
  [[nodiscard]] bool is_split() const { return split_ != nullptr; }
  /// Returns whether it borrows memory, or waits for some.
  [[nodiscard]] bool is_head() const;
  /// Returns the memory that loading its file would take; 0 if it has no usable one.
  [[nodiscard]] std::uint64_t estimated_bytes(std::uint64_t tokens_max = UINT64_MAX) const;
  /// Returns what it would take of the card, if it had all of that.
  [[nodiscard]] std::uint64_t card_bytes() const;
  /// Sets the card in the configuration, once. Fails only if a GPU is required and there is none.
  [[nodiscard]] boost::asio::awaitable<Result<void>> find_card();
  /// Returns this device with its speeds, as real answers have corrected them. May start to
  /// measure.
  [[nodiscard]] split::Device device();
  [[nodiscard]] SpeedMeter& speeds() { return meter_; }

 private:
  /// A model file, and what is known of its size.
  struct Sized {
    WantedModel model;
    bool may_need_less = false;  ///< its cache may be smaller than the shape says
    std::uint64_t projector_bytes = 0;
  };

  [[nodiscard]] std::optional<Sized> sized(const NodeConfig& config) const;
  [[nodiscard]] bool can_split() const;
  [[nodiscard]] Sentence lack_of(const WantedModel& model) const;
  /// Returns whether to start a model on this device alone, although it seems too big.
  [[nodiscard]] bool may_fit_after_all(const Sized& file) const;
  /// Returns what the model takes of the main memory.
  [[nodiscard]] static std::uint64_t main_bytes(const WantedModel& model);
  [[nodiscard]] boost::asio::awaitable<Result<void>> load();
  [[nodiscard]] boost::asio::awaitable<Result<void>> load_whole(std::uint64_t bytes);
  [[nodiscard]] Result<void> load_split(WantedModel model);
  [[nodiscard]] boost::asio::awaitable<Result<void>> replace(std::string path);
  void identify();
  /// Keeps the hashes in the link up to date.
  void watch_identity();

  boost::asio::any_io_executor executor_;
  NodeConfig& config_;
  const StartPlan& plan_;
  EngineLink& link_;
  MemoryRoom room_;
  SpeedMeter meter_;
  std::optional<WantedModel> whole_;         // the model that runs here alone
  std::array<double, 2> corrections_{1, 1};  // of decoding and of prefill
  net::TaskGroup tasks_;
  NodeLending* lending_ = nullptr;  // null: the node is in no cluster
  std::optional<SplitPlanner> planner_;
  std::string data_folder_;
  // At most one of the two runs. Coroutines that wait for one hold it.
  std::shared_ptr<EngineHost> host_;
  std::shared_ptr<SplitEngine> split_;
  std::shared_ptr<ModelIdentity> identity_;  // null: it has no model file, or is in no cluster
  boost::asio::steady_timer identity_timer_{executor_};
  Sentence fault_;
  std::string doubted_;
  bool loading_ = true;  // from the start on
  bool stopping_ = false;
};

/// Returns the absolute path of the node's model or script, or its engine's URL.
[[nodiscard]] std::string model_source(const NodeConfig& config);

/// Returns the hash by which other nodes recognise equal models. It is empty for another server's
/// model and for a file that cannot be read; then they compare names.
[[nodiscard]] std::string hash_of_model_source(const NodeConfig& config);

}  // namespace murmur::daemon
