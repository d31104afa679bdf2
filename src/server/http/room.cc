#include "server/http/room.h"

#include <functional>
#include <vector>

#include "server/http/session.h"

namespace murmur::http {
namespace {

/// Returns the connection to close for a limit; `amount_of` says how much of it each one uses.
/// Spares those that use nothing. Returns null if there is no other.
Session* choose_session(const ServerContext& context, const auto& amount_of) {
  std::vector<Session*> sessions;
  std::vector<net::EvictionCandidate> claims;
  for (Session* session : context.sessions) {
    net::EvictionCandidate claim = session->usage().claim();
    claim.amount = amount_of(session->usage());
    if (claim.amount == 0) { continue; }
    sessions.push_back(session);
    claims.push_back(claim);
  }
  return claims.empty() ? nullptr : sessions[net::choose_to_close(claims)];
}

}  // namespace

bool make_room_for_connection(ServerContext& context) {
  if (context.sessions.size() < context.limits.connections) { return true; }
  Session* const chosen = choose_session(context, [](const ConnectionUsage& usage) {
    return usage.phase() == Phase::Waits || usage.phase() == Phase::Gone ? 0U : 1U;
  });
  if (chosen == nullptr) { return false; }
  chosen->give_up_place();
  return true;
}

void make_room_in_memory(ServerContext& context) {
  while (context.held_bytes > context.limits.held_bytes_in_all) {
    choose_session(context, std::mem_fn(&ConnectionUsage::held))->give_up_memory();
  }
}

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
