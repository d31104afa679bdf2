#pragma once

#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "api/chat/member_job.h"
#include "daemon/device/own_model.h"
#include "daemon/driver/node_driver.h"
#include "daemon/named/shelf.h"
#include "node/residence.h"

namespace murmur::daemon {

/// Answers jobs with any model of this device. A guest, which is any but the own one, gets a core
/// and an engine of its own, so its jobs queue and fail like all others. node::Residence decides
/// which of them are loaded.
class Guests {
 public:
  /// The parts of the node, which must outlive it.
  struct Host {
    const NodeConfig& config;
    const StartPlan& plan;
    NodeDriver& driver;
    OwnModel& model;
  };

  Guests(const Host& host, const Shelf& shelf);
  ~Guests();
  Guests(const Guests&) = delete;
  Guests& operator=(const Guests&) = delete;

  /// Returns this device's models as they stand now, without those that its owner withholds.
  [[nodiscard]] std::vector<wire::ModelOffer> offers() const;
  /// Starts a job, and returns the function that abandons it. The job may end before this returns.
  /// Requires that offers() has its model.
  [[nodiscard]] std::function<void()> start(openai::NamedJob job, http::ReplySink& sink);
  /// Works like OwnModel::use(), once the guests have finished their running jobs and left.
  [[nodiscard]] boost::asio::awaitable<Result<void>> use_as_own(std::string path);
  /// Returns the memory that guests need although the system counts it as free.
  [[nodiscard]] std::uint64_t reserved_bytes() const;
  [[nodiscard]] boost::asio::awaitable<void> stop();

 private:
  struct Guest;
  using Order = node::Residence::Order;

  [[nodiscard]] Host parts_of(const std::string& name) const;
  void describe(const std::string& name, wire::ModelOffer& offer) const;
  void admit(const ShelvedModel& model);
  [[nodiscard]] std::uint64_t bytes_of(const std::string& name) const;
  [[nodiscard]] std::uint64_t room_bytes() const;
  void note(const std::string& name);
  void settle_at(Instant at);
  void settle();
  void refuse(const std::string& name, const Sentence& why);
  [[nodiscard]] boost::asio::awaitable<void> load(Order order);
  [[nodiscard]] boost::asio::awaitable<void> unload(std::string name);

  Host host_;
  const Shelf& shelf_;
  node::Residence residence_;
  std::map<std::string, std::unique_ptr<Guest>> guests_;   // all that were ever asked
  std::uint64_t own_bytes_ = 0;                            // when it was last loaded
  std::map<std::string, std::vector<RequestId>> started_;  // by model; some may have ended
  std::size_t jobs_told_ = 0;
  bool is_changing_own_ = false;
  bool is_stopping_ = false;
  boost::asio::steady_timer timer_;
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
