#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "lending/bulk_network.h"

namespace murmur::lending {

/// Connects this node's engine to those of members, over one service. The engine opens a
/// local socket and sends a ticket on one line; all further bytes are the engines' own.
class EngineExchange {
 public:
  /// Called on the network's thread when a member's engine calls.
  using OnCall = std::function<void(const std::string& ticket, const std::string& caller)>;

  /// `network` must outlive it. Without a socket at `place`, the engine reaches nobody.
  EngineExchange(BulkNetwork& network, std::string service, std::string place, OnCall on_call);
  ~EngineExchange();
  EngineExchange(const EngineExchange&) = delete;
  EngineExchange& operator=(const EngineExchange&) = delete;

  /// Sets the members that the engine may call, by their tickets.
  void allow(std::map<std::string, Member> members);
  /// Ends a member's call, unless it has ended.
  void end_call(std::string ticket);

 private:
  struct State;
  BulkNetwork& network_;
  std::shared_ptr<State> state_;  // used on the network's thread
};

}  // namespace murmur::lending
