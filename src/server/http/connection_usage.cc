#include "server/http/connection_usage.h"

namespace murmur::http {
namespace {

constexpr std::size_t kStrideBytes = 16U << 10U;

}  // namespace

ConnectionUsage::ConnectionUsage(net::ClientNetwork client, std::size_t& held_in_all)
    : client_(client),
      held_in_all_(held_in_all) {}

ConnectionUsage::~ConnectionUsage() { hold(0); }

void ConnectionUsage::enter(Phase phase) {
  if (phase_ == Phase::Gone) { return; }
  hold(0);
  phase_ = phase;
  moved_at_ = Clock::now();
  moved_since_ = 0;
}

void ConnectionUsage::moved(std::size_t bytes) {
  moved_since_ += bytes;
  if (moved_since_ < kStrideBytes) { return; }
  moved_since_ = 0;
  moved_at_ = Clock::now();
}

void ConnectionUsage::hold(std::size_t bytes) {
  if (phase_ == Phase::Gone) { bytes = 0; }
  held_in_all_ += bytes;
  held_in_all_ -= held_;
  held_ = bytes;
}

net::EvictionCandidate ConnectionUsage::claim() const {
  return {.client = client_, .moved_at = moved_at_};
}

}  // namespace murmur::http
