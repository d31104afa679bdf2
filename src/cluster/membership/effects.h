#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/time.h"
#include "cluster/membership/input.h"
#include "cluster/membership/record.h"

// The output of a member: orders for the driver, and news for observers.
namespace murmur::membership {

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

/// Changes the node's keyring and saves it. KeysChanged follows. `key` has the length of a key, or
/// is empty for a List.
struct ChangeKeys {
  KeyRequestId request;
  KeyChange change;
  std::string key;
};

using Action = std::variant<SendDatagram, Call, DropCall, ReplyToVisit, ChangeKeys>;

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
  /// The member's load, at most kLoadBytesMax. Empty if the member is not `ours`, sent none or too
  /// much, or if a relay answered.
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
/// The change of keys that this node asked of all members is over: all have answered, or the time
/// is up. If `members` is 0, it was refused at once, and the only failure says why.
struct KeyChangeEnded {
  KeyChange change = KeyChange::List;
  std::size_t members = 0;
  std::size_t answered = 0;
  std::size_t done = 0;
  std::vector<std::string> failures;  ///< "name: why"; those that did not answer are not among them
  std::map<std::string, std::size_t> keys;  ///< of a List: in base64, and how many members have it
};
/// The others have been told; the node may stop.
struct Gone {};

using Notice =
    std::variant<MemberChanged, NameConflict, SelfRefuted, ProbeAnswered, ProbeLate, Joined,
                 JoinFailed, KeyChangeEnded, Gone, NameRefused, OwnNameRefused, NameHandedOver>;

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
