#pragma once

#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "api/chat/member_job.h"
#include "daemon/device/hosted_model.h"
#include "daemon/driver/node_driver.h"
#include "daemon/named/shelf.h"
#include "engine/reranker.h"
#include "node/residence.h"

namespace murmur::daemon {

/// Holds every model that this device runs: its own, those that clients name, and those that search
/// documents. Each has a core and an engine, so its jobs queue and fail like all others.
/// node::Residence decides which of them are loaded.
class ModelTable {
 public:
  /// The parts of the node, which must outlive it.
  struct Host {
    const NodeConfig& config;
    const StartPlan& plan;
    NodeDriver& driver;
    HostedModel& model;
  };

  ModelTable(const Host& host, const Shelf& shelf);
  ~ModelTable();
  ModelTable(const ModelTable&) = delete;
  ModelTable& operator=(const ModelTable&) = delete;

  /// Returns this device's models as they stand now, without those that its owner withholds.
  [[nodiscard]] std::vector<wire::ModelOffer> offers() const;
  /// Starts a job, and returns the function that abandons it. The job may end before this returns.
  /// Requires that offers() has its model.
  [[nodiscard]] std::function<void()> start(openai::NamedJob job, http::ReplySink& sink);
  /// These search documents with any such model, and evict no chat model for it. The embedder needs
  /// no query, and gives its vectors in a row.
  [[nodiscard]] engine::Reranker& reranker() { return *reranker_; }
  [[nodiscard]] engine::Reranker& embedder() { return *embedder_; }
  /// Works like HostedModel::use(), once the guests have finished their users' jobs and left.
  [[nodiscard]] boost::asio::awaitable<Result<void>> use_as_own(std::string path);
  /// Returns the memory that its models need although the system counts it as free.
  [[nodiscard]] std::uint64_t reserved_bytes() const;
  /// Returns the memory for all models together, with that of the loaded ones.
  [[nodiscard]] std::uint64_t room_bytes() const;
  /// Unloads the own model if it is idle. The next job loads it again.
  void rest();
  [[nodiscard]] boost::asio::awaitable<void> stop();

 private:
  struct Guest;
  struct Entry;
  class Search;
  using Order = node::Residence::Order;

  [[nodiscard]] Entry& own() const { return *entries_.at(node::Residence::kOwn); }
  [[nodiscard]] Entry& entry_for(const ShelvedModel& model);
  void describe(const Entry& entry, wire::ModelOffer& offer) const;
  [[nodiscard]] std::string metrics() const;
  [[nodiscard]] std::uint64_t planned_bytes(const Entry& entry) const;
  /// Looks at the entry's file and memory, and then calls note().
  void measure(Entry& entry);
  /// Tells the Residence of the entry's jobs.
  void note(Entry& entry);
  [[nodiscard]] boost::asio::awaitable<void> watch();
  void settle_at(Instant at);
  void settle();
  void obey(const Order& order);
  [[nodiscard]] std::string reason_to_leave(const Order& order) const;
  void refuse(Entry& entry, const Sentence& why);
  [[nodiscard]] boost::asio::awaitable<void> load(Entry& entry, Order order);
  [[nodiscard]] boost::asio::awaitable<void> unload(Entry& entry);

  Host host_;
  const Shelf& shelf_;
  node::Residence residence_;
  std::map<std::string, std::unique_ptr<Entry>> entries_;  // all that were ever asked, by key
  std::unique_ptr<engine::Reranker> reranker_;
  std::unique_ptr<engine::Reranker> embedder_;
  bool is_changing_own_ = false;
  bool is_stopping_ = false;
  boost::asio::steady_timer timer_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
