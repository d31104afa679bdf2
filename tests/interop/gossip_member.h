#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <memory>

#include "cluster/membership/membership.h"
#include "net/peer/gossip_transport.h"

namespace murmur::net {

/// Runs a Membership on real sockets and clocks: passes what the transport receives to the core,
/// performs the core's orders and wakes it at its deadlines. It makes no decisions. One thread.
class GossipMember final : public GossipSink {
 public:
  using OnNotice = std::function<void(const membership::Notice& notice)>;

  GossipMember(boost::asio::any_io_executor executor, membership::Setup setup, OnNotice on_notice);
  ~GossipMember() override;
  GossipMember(const GossipMember&) = delete;
  GossipMember& operator=(const GossipMember&) = delete;

  /// Must be called before anything can be sent. `transport` must outlive the member, or be
  /// replaced by another one.
  void attach(GossipTransport& transport);

  /// May be called by a notice's observer: the input is then handled after the current step.
  void tell(const membership::Input& input);
  [[nodiscard]] const membership::Membership& core() const { return core_; }

  // GossipSink
  void on_datagram(const gossip::Endpoint& from,
                   std::span<const gossip::Message> messages) override;
  void on_visit(membership::VisitId visit, const gossip::StreamMessage& message) override;
  void on_answer(membership::StreamId call, const gossip::StreamMessage& message) override;
  void on_call_failed(const membership::CallFailed& failure) override;

 private:
  [[nodiscard]] Instant now() const;
  void step(const membership::Input& input);
  void arm_timer();

  std::chrono::steady_clock::time_point started_at_;
  membership::RecordPool pool_;
  membership::Membership core_;
  OnNotice on_notice_;
  GossipTransport* transport_ = nullptr;
  boost::asio::steady_timer timer_;
  Instant armed_for_ = Instant::never();
  std::deque<membership::Input> inbox_;
  bool stepping_ = false;
  // A timer that has already fired cannot be cancelled, so its handler checks whether this is
  // alive.
  std::shared_ptr<GossipMember*> alive_ = std::make_shared<GossipMember*>(this);
};

}  // namespace murmur::net
