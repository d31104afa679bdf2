#pragma once

#include <map>
#include <memory>
#include <string>

#include "base/sentence.h"
#include "daemon/driver/core_loop.h"
#include "net/peer/peer_client.h"

namespace murmur::daemon {

/// Connects the core to the peers that it may ask: passes each call to its peer's client, and turns
/// the answers into inputs.
class PeerLinks final : public net::PeerSink {
 public:
  /// `loop` must outlive it.
  explicit PeerLinks(CoreLoop& loop) : loop_(loop) {}

  /// Requires that this object is the client's sink.
  void attach(NodeId peer, std::unique_ptr<net::PeerClient> client);
  /// Closes the kept connections, because the address from which they were made may be gone.
  void close_idle();

  void perform(const node::AskPeer& ask);
  void perform(const node::CancelCall& cancel);
  void perform(const node::DetachPeer& gone) { clients_.erase(gone.peer); }

  void on_peer_load(CallId call, const wire::Load& load) override;
  void on_proposal_text(CallId call, prompt::Delta delta) override;
  void on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) override;
  void on_proposal_refused(CallId call, Failure failure, ByteCount bytes) override;
  void on_peer_failed(CallId call, Sentence reason, ByteCount bytes) override;

 private:
  CoreLoop& loop_;
  std::map<NodeId, std::unique_ptr<net::PeerClient>> clients_;
  std::map<CallId, NodeId> calls_;  // which peer to tell when a call is cancelled
};

}  // namespace murmur::daemon
