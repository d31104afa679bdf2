#pragma once

#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/named/member_models.h"
#include "daemon/named/model_table.h"

namespace murmur::daemon {

/// Lists the models of all devices, and takes each job for one of them to the device that suits it
/// best. If that device fails before its first word, the next one gets the job.
class NamedModels final : public http::ModelService {
 public:
  explicit NamedModels(const ModelTable::Host& host);
  ~NamedModels() override;
  NamedModels(const NamedModels&) = delete;
  NamedModels& operator=(const NamedModels&) = delete;

  /// Adds the members' models. The references must outlive it.
  void join(const Cluster& cluster, const NodeLending& lending);
  [[nodiscard]] ModelTable& table() { return table_; }
  [[nodiscard]] Duration idle_for() const;

  void refresh(bool with_members, std::function<void()> done) override;
  [[nodiscard]] http::ModelListPtr list() const override { return list_; }
  [[nodiscard]] bool is_away(const std::string& name) const override {
    return members_ && members_->is_away(name);
  }
  [[nodiscard]] bool is_incomplete() const override;
  [[nodiscard]] std::vector<wire::ModelOffer> offers_to_members() const override;
  [[nodiscard]] http::NodeService& service_for(const wire::ModelOffer& model, Reach reach) override;
  void keep(const wire::ModelOffer& model, Reach reach, Duration stay) override;
  void end_all(const Failure& failure) override;

 private:
  class Service;
  struct Job;
  using JobPtr = std::shared_ptr<Job>;

  [[nodiscard]] std::vector<wire::ModelOffer> offers(Reach reach) const;
  [[nodiscard]] boost::asio::awaitable<void> scan();
  [[nodiscard]] boost::asio::awaitable<void> follow_members();
  void take_news();
  void submit(const JobPtr& job);
  void try_next(const JobPtr& job, const Failure& last);

  ModelTable::Host host_;
  Shelf shelf_;
  ModelTable table_;
  std::optional<MemberModels> members_;
  http::ModelListPtr list_;
  Instant last_end_;
  bool is_scanning_ = false;
  std::vector<std::pair<bool, std::function<void()>>> waiting_;  // the arguments of refresh()
  std::map<std::tuple<std::string, std::string, Reach>, std::unique_ptr<Service>> services_;
  std::deque<std::pair<std::uint64_t, std::string>> conversations_;  // and their members
  net::TaskGroup tasks_;
};

}  // namespace murmur::daemon
