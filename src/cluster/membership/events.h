#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "cluster/gossip/messages.h"
#include "cluster/membership/node_meta.h"
#include "cluster/membership/record.h"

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
  NodeMeta meta;
};
/// This node's load has changed. Members get it in the acks to their probes.
struct LoadChanged {
  std::string payload;  ///< at most kLoadBytesMax; Membership does not read it
};
/// This node has another address from now on, because of a new lease or another network. It leaves
/// at the old address and returns at the new one. Its calls are dropped; a join fails.
struct AddressChanged {
  gossip::Endpoint endpoint;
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
  /// Returns whether a key may be that device's. Null: any may.
  std::function<bool(std::string_view key)> may_have = nullptr;
};
/// next_deadline() has come.
struct DeadlineReached {};

using Input = std::variant<DatagramHeard, VisitHeard, CallAnswered, CallFailed, JoinWanted,
                           MetaChanged, LoadChanged, AddressChanged, LeaveWanted, MemberRemoved,
                           AddressLeft, DeviceAdmitted, DeadlineReached>;

// The output of a member: orders for the driver, and news for observers.

/// The driver encrypts it if the cluster has a key.
struct SendDatagram {
  gossip::Endpoint to;
  std::string bytes;
};
/// Opens a stream, sends this message and reads one message. CallAnswered or CallFailed follows.
struct Call {
  StreamId call;
  gossip::Endpoint to;
  std::string bytes;
  Duration timeout;
};
/// Drops a call. Nothing follows.
struct DropCall {
  StreamId call;
};
/// Answers a visit and closes it.
struct ReplyToVisit {
  VisitId visit;
  std::string bytes;
};

using Action = std::variant<SendDatagram, Call, DropCall, ReplyToVisit>;

/// A member came, changed or went.
struct MemberChanged {
  enum class What : std::uint8_t { Joined, Updated, Suspected, Recovered, Failed, Left, Forgotten };
  What what;
  RecordPtr record;
};
/// A node claims a name that is already in use at another address. It may be this node's own name.
/// The claim is ignored.
struct NameConflict {
  RecordPtr known;
  gossip::Endpoint claimed;
  bool is_copy = false;  ///< both also claim the same identity, as a copied disk does
};
/// A node claims the name of a member that is gone, but does not have its key. The claim is
/// ignored.
struct NameRefused {
  RecordPtr claimed;
};
/// A member refuses this node, because its name belongs to another key there.
struct OwnNameRefused {
  std::string by;
};
/// A name no longer belongs to the key that had it.
struct NameHandedOver {
  std::string name;
  std::string by;  ///< `name` if its holder gave it up; else the member that admitted a new one
};
/// Others took this node for suspect or dead, and it has refuted that.
struct SelfRefuted {
  std::uint32_t incarnation;
};
/// A probe was answered. `round_trip` is absent if only a relay or a stream answered.
struct ProbeAnswered {
  RecordPtr record;
  std::optional<Duration> round_trip;
  /// The member's load, at most kLoadBytesMax. Empty if it sent none or too much, or if a relay
  /// answered.
  std::string payload;
  bool by_stream = false;  ///< no datagram got through, neither to it nor by others
};
/// A probe began later than it was due: this process did not get the processor in time.
struct ProbeLate {
  Duration by;
};
/// These say whether a seed was reached and whole views were exchanged, or why not.
struct Joined {
  gossip::Endpoint through;
};
struct JoinFailed {
  gossip::Endpoint through;
  std::string reason;
};
/// The others have been told; the node may stop.
struct Gone {};

using Notice = std::variant<MemberChanged, NameConflict, SelfRefuted, ProbeAnswered, ProbeLate,
                            Joined, JoinFailed, Gone, NameRefused, OwnNameRefused, NameHandedOver>;

/// Everything that one step orders and reports.
struct Effects {
  std::vector<Action> actions;
  std::vector<Notice> notices;

  void clear() {
    actions.clear();
    notices.clear();
  }
};

}  // namespace murmur::membership
