#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cluster/gossip/messages.h"

// The input of a member: facts, in the past tense. Views in messages are valid during the step.
// Invalid messages never get here: the driver decrypts, decodes and counts them.
namespace murmur::membership {

/// A stream that this node opened.
using StreamId = StrongId<struct GossipStreamTag>;
/// A stream that another node opened.
using VisitId = StrongId<struct GossipVisitTag>;

/// The most bytes of load that an ack carries.
inline constexpr std::size_t kLoadBytesMax = 64;

struct DatagramHeard {
  gossip::Endpoint from;
  std::span<const gossip::Message> messages;
};
/// The whole first message of a stream that another node opened. It gets at most one ReplyToVisit.
/// The driver closes the stream after the step, with or without a reply.
struct VisitHeard {
  VisitId visit;
  gossip::StreamMessage message;
};
/// The answer to a Call, which is over now.
struct CallAnswered {
  StreamId call;
  gossip::StreamMessage message;
};
/// A Call failed and is over: there was no connection, no answer in time, or no valid one.
struct CallFailed {
  StreamId call;
  std::string reason;
  bool refused = false;  ///< the machine is there, but nothing listens at that port
};
/// The user names nodes that may know the cluster.
struct JoinWanted {
  std::vector<gossip::Endpoint> nodes;
};
/// This node's metadata has changed.
struct MetaChanged {
  std::string meta;  ///< at most gossip::kMetaBytesMax
};
/// This node's load has changed. Murmur nodes get it in the acks to their probes.
struct LoadChanged {
  std::string payload;  ///< at most kLoadBytesMax; Membership does not read it
};
/// This node has another address from now on, because of a new lease or another network. It leaves
/// at the old address and returns at the new one. Its calls are dropped; a join fails.
struct AddressChanged {
  gossip::Endpoint endpoint;
};
/// A change of the cluster's keys, as Serf has them.
enum class KeyChange : std::uint8_t { Install, Use, Remove, List };
/// A change that the driver has to carry out.
using KeyRequestId = StrongId<struct KeyRequestTag>;

/// All members, including this one, have to change their keys. One KeyChangeEnded follows. It comes
/// at once if the change is refused, for example because another one is running.
struct KeyChangeWanted {
  KeyChange change = KeyChange::List;
  std::string key;  ///< its bytes; ignored for a List
};
/// The result of a ChangeKeys: exactly one for each.
struct KeysChanged {
  KeyRequestId request;
  bool done = false;
  std::string message;            ///< why not
  std::vector<std::string> keys;  ///< of a List: the bytes of each, the primary first
  std::string primary;            ///< of a List
};
/// The node has to stop, and the others have to know that it leaves on purpose. Gone follows.
struct LeaveWanted {
  bool gives_up_name = false;  ///< it leaves the cluster, and does not just stop
};
/// The owner has removed a member for good. It counts as one that has left, and its name is free.
struct MemberRemoved {
  std::string name;
};
/// A beacon says that a member has left the address of its entry. Beacons are not signed.
struct AddressLeft {
  std::string name;
};
/// The user has admitted a device on this node. It gets its name even if that belongs to a member
/// that is gone.
struct DeviceAdmitted {
  std::string name;  ///< as the user saw it
  std::uint32_t unix_time_s = 0;
  /// Returns a name as the user would have seen it. Null: unchanged.
  std::string (*shorten)(std::string_view name) = nullptr;
};
/// next_deadline() has come.
struct DeadlineReached {};

using Input =
    std::variant<DatagramHeard, VisitHeard, CallAnswered, CallFailed, JoinWanted, MetaChanged,
                 LoadChanged, AddressChanged, KeyChangeWanted, KeysChanged, LeaveWanted,
                 MemberRemoved, AddressLeft, DeviceAdmitted, DeadlineReached>;

}  // namespace murmur::membership
