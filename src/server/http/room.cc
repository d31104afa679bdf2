#include "server/http/room.h"

#include <vector>

#include "server/http/session.h"

namespace murmur::http {
namespace {

/// The connections that may be closed, and what each uses.
struct Candidates {
  std::vector<Session*> sessions;
  std::vector<net::EvictionCandidate> claims;

  void add(Session& session, const net::EvictionCandidate& claim) {
    sessions.push_back(&session);
    claims.push_back(claim);
  }
  [[nodiscard]] Session* choose() const {
    return claims.empty() ? nullptr : sessions[net::choose_to_close(claims)];
  }
};

Session* choose_by_connections(const ServerContext& context) {
  Candidates candidates;
  for (Session* session : context.sessions) {
    const Phase phase = session->usage().phase();
    if (phase == Phase::Waits || phase == Phase::Gone) { continue; }
    candidates.add(*session, session->usage().claim());
  }
  return candidates.choose();
}

Session* choose_by_memory(const ServerContext& context) {
  Candidates candidates;
  for (Session* session : context.sessions) {
    net::EvictionCandidate claim = session->usage().claim();
    claim.amount = session->usage().held();
    if (claim.amount > 0) { candidates.add(*session, claim); }
  }
  return candidates.choose();
}

}  // namespace

bool make_room_for_connection(ServerContext& context) {
  if (context.sessions.size() < context.limits.connections) { return true; }
  Session* const chosen = choose_by_connections(context);
  if (chosen == nullptr) { return false; }
  chosen->give_up_place();
  return true;
}

void make_room_in_memory(ServerContext& context) {
  while (context.held_bytes > context.limits.held_bytes_in_all) {
    choose_by_memory(context)->give_up_memory();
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
