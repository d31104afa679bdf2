#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/say.h"
#include "base/time.h"
#include "node/wire/load.h"

namespace murmur::http {

/// The node's estimate of how well a member's model answers one kind of question.
struct SkillView {
  std::string kind;            ///< "facts", "numbers", "multiple choice" or "open questions"
  double accuracy = 0;         ///< estimated share of right answers
  std::uint64_t checked = 0;   ///< how many were compared with those of others
  std::uint64_t examined = 0;  ///< questions of the exam that it has answered
  std::uint64_t passed = 0;    ///< the right ones among these
  std::uint64_t judged = 0;    ///< answers that the user has called right or wrong
  std::string script = {};     ///< of the questions: "latin", "chinese" and so on
  /// "answers" or "votes" if `auto` asks it such questions while all are idle; else empty.
  std::string role = {};

  friend bool operator==(const SkillView&, const SkillView&) = default;
};

/// Whether plans help a model to decide on its tool calls, and what the exam has shown of that.
struct CallHelpView {
  bool is_on = false;
  std::string reason;  ///< "exam", or "family" while the exam is open or shows no clear difference
  std::uint64_t examined = 0;        ///< cases that it has answered both ways
  std::uint64_t passed = 0;          ///< the right ones among these, with the help
  std::uint64_t passed_without = 0;  ///< and without it

  friend bool operator==(const CallHelpView&, const CallHelpView&) = default;
};

/// The part of a split model that one member holds.
struct ShareView {
  std::string member;  ///< empty: a member that this node does not know
  std::uint64_t layers = 0;
  std::uint64_t bytes = 0;  ///< 0: not known

  friend bool operator==(const ShareView&, const ShareView&) = default;
};

/// The memory that a member lends.
struct LendingView {
  std::uint64_t offer_bytes = 0;   ///< on offer now
  std::uint64_t bytes_per_s = 0;   ///< its worker's speed for Q4_K; 0: not measured
  std::optional<ShareView> lease;  ///< the layers that it holds; `member` is their head

  friend bool operator==(const LendingView&, const LendingView&) = default;
};

/// One member as a node sees it. Unknown texts are empty and unknown numbers 0.
struct PeerView {
  std::string name;
  std::string address;  ///< its gossip address: "10.0.0.7:7946"
  std::string state;    ///< "alive", "suspect", "dead", "left" or "removed"
  bool is_self = false;

  std::string model;
  std::string model_hash;
  std::uint64_t parameters = 0;
  std::uint64_t offered_bytes = 0;  ///< of its model, if members may copy that
  std::uint64_t context_tokens = 0;
  std::uint64_t slots = 0;
  bool on_gpu = false;  ///< the model runs on a GPU, at least in part
  double prefill_tokens_per_s = 0;
  double decode_tokens_per_s = 0;
  std::vector<SkillView> skills;         ///< the best first; empty: nothing is known yet
  std::vector<SkillView> other_scripts;  ///< the same for other scripts than Latin
  std::string exam;                      ///< "open", "done" or "off"
  bool outvoted = false;                 ///< the exam has refuted what it says about its model
  std::string peer_url;
  std::string fingerprint;
  std::string version;

  std::optional<wire::Load> load;  ///< from its last answer
  std::optional<Duration> round_trip;
  std::optional<Duration> last_heard;  ///< how long ago

  std::string display_name;  ///< for people; it tells the member from all others
  bool named = false;        ///< its owner has chosen the display name
  bool renamable = false;    ///< this node can change its display name now
  std::string device_type;   ///< "laptop", "board" and so on
  std::uint64_t memory_bytes = 0;
  std::uint64_t answers = 0;  ///< to this node's users, that it wrote
  double answer_share = 0;    ///< of ClusterView::answers, from 0 to 1

  bool own_work_only = false;     ///< its owner keeps it from taking the work of others
  bool prompts_withheld = false;  ///< this node's owner does not let it see this node's prompts

  std::optional<LendingView> lending = {};  ///< empty: it lends nothing
  std::vector<ShareView> stands_on = {};    ///< its split model, the head first; empty: not split
  std::uint64_t missing_bytes = 0;          ///< memory that its model waits for

  Sentence adds = {};          ///< what it does for its cluster now; empty: it is away or alone
  Sentence could_add = {};     ///< what would add more; may be empty
  std::string copy_from = {};  ///< the member whose model `could_add` advises; else empty
  std::uint32_t engine_generation = 0;  ///< only the node itself knows this of its members
  std::uint8_t guessing = 0;            ///< likewise; a membership::Guessing
  std::string weights_hash = {};        ///< members with the same one can read together
  std::uint64_t gpu_bytes = 0;          ///< that models may take
  std::uint64_t gpu_bytes_per_s = 0;
  bool is_outside = false;   ///< its engine is a server outside the home
  std::string upgrade = {};  ///< with another protocol, the older device: "it" or "this"
  std::optional<CallHelpView> call_help = {};  ///< only of the node itself, if its model has tools

  friend bool operator==(const PeerView&, const PeerView&) = default;
};

/// A device that wants to join, and waits for a person who compares the digits.
struct JoinRequestView {
  std::string name;
  std::string digits;

  friend bool operator==(const JoinRequestView&, const JoinRequestView&) = default;
};

/// A device of the cluster that is off or out of reach, so that it would miss a new key.
struct AbsentView {
  std::string name;
  std::string display_name;
  bool locked_out = false;  ///< it has missed one since this node started

  friend bool operator==(const AbsentView&, const AbsentView&) = default;
};

/// The cluster as one node sees it.
struct ClusterView {
  std::string self;
  bool gossips = false;  ///< false: its peers are configured, and there are no members
  bool encrypted = false;
  unsigned awareness = 0;      ///< its Lifeguard awareness; 0: healthy
  Duration probe_late_max{0};  ///< the longest delay of its own probes
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t datagrams_dropped = 0;
  std::vector<PeerView> members;  ///< with itself; empty before it has loaded its model
  /// The others have changed the cluster's key while this node was away: its own opens nothing.
  bool missed_key_change = false;
  std::vector<Sentence> troubles;  ///< problems for the owner, each with its remedy, on one line
  std::vector<JoinRequestView> join_requests;
  std::vector<PeerView> away;      ///< they failed or left, and are no longer among `members`
  std::vector<std::string> gone;   ///< only in events: members that the node has forgotten
  std::uint64_t answers = 0;       ///< to this node's users, by all members
  bool own_work_only = false;      ///< this node takes no work of others
  bool restricts_prompts = false;  ///< only the devices in `share_with` may see this node's prompts
  std::vector<std::string> share_with = {};
  std::vector<AbsentView> absent = {};  ///< also those that went before this node started

  friend bool operator==(const ClusterView&, const ClusterView&) = default;
};

/// Which keys a node holds. Keys are identified by fingerprint; the key itself never leaves a
/// node.
struct KeyListing {
  struct Key {
    std::string fingerprint;
    bool primary = false;  ///< the node encrypts with it
    friend bool operator==(const Key&, const Key&) = default;
  };
  std::vector<Key> keys;

  friend bool operator==(const KeyListing&, const KeyListing&) = default;
};

/// The progress of a key change, step by step. It stops after the first step that failed on any
/// member.
struct KeyRotation {
  struct Step {
    /// "ask", which changes nothing, and then "replace".
    std::string what;
    std::size_t members = 0;
    std::size_t answered = 0;
    std::size_t done = 0;
    std::vector<std::string> failures;  ///< "NAME: why"
    friend bool operator==(const Step&, const Step&) = default;
  };
  std::vector<Step> steps;
  bool complete = false;  ///< every member has the new key and no other
  /// Known members that were not there to be asked: to come back they need a new token.
  std::vector<std::string> away;

  friend bool operator==(const KeyRotation&, const KeyRotation&) = default;
};

/// The order of a member to the others to replace the cluster's key. It goes over TLS, where the
/// old key does not reveal it.
struct NewKey {
  std::string removed;  ///< the member that does not get it; empty: all do
  std::string key;  ///< the new key, in base64; empty: only asks whether the order would be obeyed
};

/// A change of a member's name for people: as it is wanted, or as it was made.
struct Renaming {
  std::string member;        ///< empty: this node
  std::string display_name;  ///< empty: the default

  friend bool operator==(const Renaming&, const Renaming&) = default;
};

/// The reason why a member keeps its name.
struct RenameRefusal {
  enum class Why { TooLong, NotPrintable, Taken, Other };
  Why why = Why::Other;
  Sentence message;
};

/// The result of a removal.
struct Removal {
  std::string removed;
  std::size_t members = 0;  ///< the remaining ones, with this node, that have the new key
  /// Members that did not get the new key, as "NAME: why": they have to join again.
  std::vector<std::string> failures;
  std::vector<std::string> away;  ///< members that were not there to be asked: the same

  friend bool operator==(const Removal&, const Removal&) = default;
};

}  // namespace murmur::http
