#include "lab/sim/calls.h"

#include <algorithm>

#include "base/client_id.h"
#include "lab/sim/names.h"

namespace murmur::sim {
namespace {

/// A connection that is silent for this long is given up, as in net/peer/peer_client.h.
constexpr Duration kSilenceMax = std::chrono::seconds(10);
constexpr std::size_t kHeaderBytes = 600;
constexpr std::size_t kTokenBytes = 4;

/// Returns a user of `host` as a program of that member, as http::client_of() does. The users of the
/// theory stay nobody in particular.
ClientId as_peer_sees(ClientId user, std::size_t host) {
  if (user == ClientId{}) { return user; }
  const auto party = static_cast<std::uint32_t>(user.value >> 32U);
  const std::uint32_t program = program_of(user) == 0 ? 0 : (party << 16U) + program_of(user);
  return client_id(static_cast<std::uint32_t>(host + 1), program);
}

}  // namespace

std::size_t Calls::bytes_of(std::uint32_t tokens) const {
  return hosts_.network().throttles() ? kHeaderBytes + kTokenBytes * std::size_t{tokens} : 0;
}

Instant Calls::arrival(std::size_t from, std::size_t to, std::size_t bytes, Instant not_before) {
  return std::max(not_before, hosts_.now() + hosts_.network().message(from, to, bytes));
}

RequestId Calls::add_prompt(std::size_t host, Instant submitted_at) {
  const RequestId request = ends_.at(host).request_ids.next();
  ends_[host].clients.add(request, User{submitted_at});
  return request;
}

std::optional<Instant> Calls::hang_up(std::size_t host, RequestId request) {
  auto& clients = ends_[host].clients;
  if (clients.find(request) == nullptr) { return std::nullopt; }
  return std::get<User>(clients.take(request)).submitted_at;
}

RequestId Calls::ask(std::size_t host, std::size_t peer, const node::AskPeer& ask) {
  const RequestId request = ends_[peer].request_ids.next();
  send(host, peer, request, ask);
  return request;
}

void Calls::send(std::size_t host, std::size_t peer, RequestId request, const node::AskPeer& ask) {
  const Instant now = hosts_.now();
  ends_[host].asked.add(ask.call, Asked{peer, hosts_.life(peer), request, now});
  if (!hosts_.runs(peer)) {
    const Instant refused = arrival(peer, host, 0, now);
    return hosts_.add(refused, host, event::CallBroken{ask.call, "connection refused"});
  }
  if (!hosts_.reaches(host, peer)) {
    return hosts_.add(now + kSilenceMax, host, event::CallBroken{ask.call, "silent"});
  }
  Network& network = hosts_.network();
  const std::uint32_t tokens = network.throttles() ? tokens_of(ask.propose.prompt) : 0;
  const Instant at = arrival(host, peer, bytes_of(tokens), now);
  ends_[host].asked.find(ask.call)->heard_at = at;
  if (network.breaks()) {
    return hosts_.add(at, host, event::CallBroken{ask.call, "connection reset"});
  }
  ends_[peer].clients.add(request, Asker{host, hosts_.life(host), ask.call, {}, 0, now});
  node::ProposalAsked asked{request, ask.propose};
  asked.propose.client = as_peer_sees(ask.propose.client, host);
  hosts_.add(at, peer, std::move(asked));
}

void Calls::cancel(std::size_t host, const node::CancelCall& cancel) {
  if (ends_[host].asked.find(cancel.call) == nullptr) { return; }  // it has broken already
  const Asked asked = ends_[host].asked.take(cancel.call);
  auto& clients = ends_[asked.host].clients;
  if (hosts_.life(asked.host) != asked.life || clients.find(asked.request) == nullptr) { return; }
  clients.take(asked.request);
  const Duration silence = hosts_.reaches(host, asked.host) ? Duration::zero() : kSilenceMax;
  hosts_.add(arrival(host, asked.host, 0, asked.heard_at) + silence, asked.host,
             node::RequestAbandoned{asked.request});
}

bool Calls::close(std::size_t host, CallId call) {
  if (ends_[host].asked.find(call) == nullptr) { return false; }
  ends_[host].asked.take(call);
  return true;
}

void Calls::add_piece(std::size_t host, const node::ReplyPiece& piece) {
  Client* client = ends_[host].clients.find(piece.request);
  auto* asker = client == nullptr ? nullptr : std::get_if<Asker>(client);
  if (asker == nullptr) { return; }  // the node's own user, or one that hung up
  asker->text += piece.delta.text;
  asker->tokens += piece.delta.tokens;
}

std::optional<Instant> Calls::end(std::size_t host, const node::ReplyEnd& end) {
  auto& clients = ends_[host].clients;
  if (clients.find(end.request) == nullptr) { return std::nullopt; }  // it hung up meanwhile
  Client client = clients.take(end.request);
  if (const auto* user = std::get_if<User>(&client)) { return user->submitted_at; }
  answer(host, std::get<Asker>(std::move(client)), end);
  return std::nullopt;
}

void Calls::answer(std::size_t host, Asker&& asker, const node::ReplyEnd& end) {
  if (hosts_.life(asker.host) != asker.life) { return; }
  if (!hosts_.reaches(host, asker.host)) {
    return hosts_.add(hosts_.now() + kSilenceMax, asker.host,
                      event::CallBroken{asker.call, "silent"});
  }
  const Instant at = arrival(host, asker.host, bytes_of(asker.tokens), asker.heard_at);
  if (hosts_.network().breaks()) {
    return hosts_.add(at, asker.host, event::CallBroken{asker.call, "connection reset"});
  }
  hosts_.add(at, asker.host,
             event::Reply{asker.call, std::move(asker.text), asker.tokens, end.end});
}

std::vector<Calls::Prompt> Calls::break_all(std::size_t host) {
  std::vector<Prompt> prompts;
  Ends& here = ends_[host];
  here.clients.for_each([&](RequestId request, Client& client) {
    if (const auto* user = std::get_if<User>(&client)) {
      prompts.push_back({request, user->submitted_at});
      return;
    }
    const Asker& asker = std::get<Asker>(client);
    if (hosts_.life(asker.host) != asker.life || !hosts_.runs(asker.host)) { return; }
    const Duration silence = hosts_.reaches(host, asker.host) ? Duration::zero() : kSilenceMax;
    hosts_.add(arrival(host, asker.host, 0, asker.heard_at) + silence, asker.host,
               event::CallBroken{asker.call, "connection reset"});
  });
  here.asked.for_each([&](CallId /*call*/, Asked& asked) {
    auto& clients = ends_[asked.host].clients;
    if (hosts_.life(asked.host) != asked.life || clients.find(asked.request) == nullptr) { return; }
    clients.take(asked.request);
    hosts_.add(arrival(host, asked.host, 0, asked.heard_at), asked.host,
               node::RequestAbandoned{asked.request});
  });
  here.clients.clear();
  here.asked.clear();
  return prompts;
}

}  // namespace murmur::sim
