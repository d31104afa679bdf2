#include "daemon/driver/peer_links.h"

#include <utility>

#include "base/assert.h"

namespace murmur::daemon {

void PeerLinks::attach(NodeId peer, std::unique_ptr<net::PeerClient> client) {
  clients_.emplace(peer, std::move(client));
}

void PeerLinks::close_idle() {
  for (const auto& [peer, client] : clients_) { client->close_idle(); }
}

void PeerLinks::perform(const node::AskPeer& ask) {
  calls_.emplace(ask.call, ask.peer);
  clients_.at(ask.peer)->ask(ask.call, ask.propose);
}

void PeerLinks::perform(const node::CancelCall& cancel) {
  const auto call = calls_.find(cancel.call);
  MURMUR_ASSERT(call != calls_.end());
  clients_.at(call->second)->cancel(cancel.call);
  calls_.erase(call);
}

void PeerLinks::on_peer_load(CallId call, const wire::Load& load) {
  loop_.tell(node::PeerLoad{call, load});
}

void PeerLinks::on_proposal_text(CallId call, prompt::Delta delta) {
  loop_.tell(node::ProposalText{call, std::move(delta)});
}

void PeerLinks::on_proposal_ended(CallId call, prompt::GenerationEnd end, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::ProposalEnded{call, std::move(end), bytes});
}

void PeerLinks::on_proposal_refused(CallId call, Failure failure, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::ProposalRefused{call, std::move(failure), bytes});
}

void PeerLinks::on_peer_failed(CallId call, Sentence reason, ByteCount bytes) {
  calls_.erase(call);
  loop_.tell(node::PeerFailed{call, std::move(reason), bytes});
}

}  // namespace murmur::daemon
