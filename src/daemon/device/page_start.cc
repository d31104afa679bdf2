#include "daemon/device/page_start.h"

#include <boost/asio/post.hpp>
#include <utility>

namespace murmur::daemon {

PageSetup::PageSetup(boost::asio::any_io_executor executor, PageStart* start,
                     std::function<void()> end_node)
    : executor_(std::move(executor)),
      start_(start),
      end_node_(std::move(end_node)) {}

Result<http::SetupView> PageSetup::take(const std::string& step, const std::string& digits) {
  if (start_ != nullptr && !start_->coming && step == "leave") { choose({}); }
  if (start_ != nullptr && start_->goes_on) { return http::SetupView{"starting"}; }
  if (start_ == nullptr || !start_->coming) {
    const bool is_for_page = start_ != nullptr && start_->on_listening;
    if (step.empty()) { return http::SetupView{is_for_page ? "member" : "none"}; }
    return Error{"this node has nothing to choose; murmur open starts one that has"};
  }
  if (step == "create") {
    choose({});
  } else if (step == "search" || step == "back") {
    confirmed_.clear();
    search_.reset();
    if (step == "search") {
      search_.emplace(executor_, *start_->coming, [this] { look_for_admission(); });
    }
  } else if (step == "join" && search_) {
    confirmed_ = digits;
    look_for_admission();
  } else if (!step.empty()) {
    return Error{"the step must be create, search, back, or join after search"};
  }
  if (start_->goes_on) { return http::SetupView{"starting"}; }
  if (!search_) { return http::SetupView{"choosing"}; }
  http::SetupView view{
      .state = search_->is_in_vain() || search_->lacks_network() ? "unanswered" : "searching",
      .name = search_->name()};
  for (const pairing::FoundCluster& cluster : search_->found()) {
    view.found.push_back({cluster.digits, cluster.members, cluster.digits == confirmed_});
  }
  return view;
}

// Both are needed: a stranger's cluster would admit this device without being asked.
void PageSetup::look_for_admission() {
  if (!search_) { return; }
  for (const pairing::FoundCluster& cluster : search_->found()) {
    if (cluster.token && cluster.digits == confirmed_) { return choose(cluster.token); }
  }
}

void PageSetup::choose(std::optional<gossip::JoinToken> token) {
  if (std::exchange(start_->goes_on, true)) { return; }
  start_->token = std::move(token);
  boost::asio::post(executor_, end_node_);
}

}  // namespace murmur::daemon
