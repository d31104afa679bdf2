#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/say.h"
#include "server/http/response.h"

namespace murmur::http {

/// The part of a model on one device.
struct PartView {
  std::string device;  ///< its name in the API
  std::uint32_t layers = 0;
  std::uint64_t bytes = 0;

  friend bool operator==(const PartView&, const PartView&) = default;
};

/// A model that this device has or can get.
struct ModelView {
  std::string name;
  std::uint64_t bytes = 0;         ///< of its files; approximate if it is not here
  std::uint64_t memory_bytes = 0;  ///< that a node with it needs, approximately
  bool here = false;
  bool in_use = false;
  bool loading = false;  ///< it will be in use
  bool fits = true;      ///< this device alone can hold it
  /// The devices that hold it or would hold it, this one first. Empty: it is not split.
  std::vector<PartView> split = {};
  Sentence lacks = {};      ///< why it can't run now, not even split; empty: it can
  double tokens_per_s = 0;  ///< predicted; 0: it can't run, or a device is not measured yet
  /// The statements of its maker, as codes; empty for a model that is not in the catalogue.
  std::vector<std::string> good_at = {};
  std::vector<std::string> languages = {};
  std::uint32_t language_count = 0;  ///< may exceed the named ones
  double prompt_tokens_per_s = 0;    ///< predicted like tokens_per_s
  double ten_pages_s = 0;            ///< likewise
  Sentence damage = {};              ///< why its file cannot load; empty: it looks whole
  std::string source = {};           ///< from which it was pulled; empty: it was not
  bool removable = false;            ///< it is in the models folder

  friend bool operator==(const ModelView&, const ModelView&) = default;
};

/// The latest download.
struct PullView {
  std::string model;
  bool running = false;
  std::uint64_t done = 0;   ///< bytes
  std::uint64_t whole = 0;  ///< 0: not known yet
  Sentence error;           ///< why it ended without the model; empty: it did not
  std::string from = {};    ///< the member that sends it; empty: the hub
  bool was_stopped = false;
  Sentence trouble = {};  ///< why its last try failed, while it tries again

  friend bool operator==(const PullView&, const PullView&) = default;
};

/// The names of the recommended models; empty: none.
struct AdviceView {
  std::string language;         ///< of the user; empty: any that has no advice of its own
  std::string device;           ///< for this device alone
  std::string cluster;          ///< with the lenders; empty if they allow no better model
  std::string guesser = {};     ///< for another device, to guess for `device`; may be empty
  double guesser_gain_min = 0;  ///< times as fast; 0: not known
  double guesser_gain_max = 0;

  friend bool operator==(const AdviceView&, const AdviceView&) = default;
};

/// The memory that this device lends to members.
struct OwnLendingView {
  std::uint64_t bytes = 0;  ///< the most that its owner allows; 0: it does not lend
  std::string head;         ///< the member that uses it now, by its name in the API; empty: none
  std::string model;        ///< of that member
  std::uint32_t layers = 0;
  std::uint64_t held_bytes = 0;
  Sentence obstacle;  ///< why it offers nothing although it lends; empty: it offers

  friend bool operator==(const OwnLendingView&, const OwnLendingView&) = default;
};

/// The models of this device, and its room for them.
struct ModelsView {
  std::uint64_t memory_bytes = 0;  ///< of the device
  std::uint64_t disk_bytes = 0;    ///< free ones
  std::vector<ModelView> models;
  std::optional<PullView> pull;
  std::vector<ModelView> rerankers = {};  ///< they cannot chat, so they are not in `models`
  std::vector<ModelView> embedders = {};  ///< likewise
  std::uint64_t room_bytes = 0;           ///< the most that its own model may take
  bool measuring = false;                 ///< its speed is not known yet; predictions follow
  Sentence waits = {};                    ///< why it has no ready model; empty: it has or loads one
  std::vector<AdviceView> recommended = {};
  std::optional<OwnLendingView> lending = {};  ///< missing: the node is in no cluster

  friend bool operator==(const ModelsView&, const ModelsView&) = default;
};

/// How far the owner has come in giving the device a cluster on the page.
struct SetupView {
  struct Cluster {
    std::string digits;
    std::vector<std::string> members;
    bool confirmed = false;  ///< here; it still has to admit this device
  };
  /// "none": the node was not started for the page. Else "choosing", "searching", "unanswered",
  /// "starting" or "member".
  std::string state;
  std::string name = {};  ///< of this device, as the members show it
  std::vector<Cluster> found = {};
};

struct ArrangeRequest {
  std::string language;  ///< empty: the node's
  /// The plan keeps the models that other owners have chosen. Taking it leaves this device's choice
  /// to the cluster.
  bool is_first = false;
  std::string model = {};  ///< to apply; empty: only look
  bool cancels = false;    ///< the order that is under way
  bool retries = false;    ///< asks a hub again that has refused or was silent
  /// The owner agrees to this device's part: to leave its model to the cluster, and to lend.
  bool takes_own_part = false;
  bool is_offered = false;  ///< the owner has taken one of the offers, and named no model
};
using OnArranged = std::function<void(Result<std::string> json)>;

/// The route by which a member passes an EraseOrder on.
inline constexpr std::string_view kErasePath = "/murmur/erase";
/// The route by which the owner or a member asks for a longer context.
inline constexpr std::string_view kContextPath = "/murmur/context";

/// Names what an erasure has not reached.
struct Erased {
  Sentence failure = {};                      ///< on this device
  std::vector<Sentence> unreached = {};       ///< members, which get the order when they are back
  std::vector<Sentence> foreign_caches = {};  ///< devices and peers whose servers have their own
};
using OnErased = std::function<void(Erased)>;

/// Changes this device for its owner: loads another model, lends memory, or opens the page to
/// phones. All calls are on the node's thread. Errors are for the owner.
class DeviceService {
 public:
  virtual ~DeviceService() = default;

  [[nodiscard]] virtual ModelsView models() = 0;
  /// Begins to measure this device's speed, unless that is known. It keeps the processor busy for
  /// some seconds, so it waits until somebody asks for the list; the events alone do not.
  virtual void measure_speed() {}
  /// Downloads a model that `murmur pull` knows; models() shows the progress.
  [[nodiscard]] virtual Result<void> pull_model(const std::string& name) = 0;
  /// Returns whether a name is in the catalogue, or says plainly that it is one on the hub.
  [[nodiscard]] virtual bool can_pull(const std::string& /*name*/) const { return false; }
  [[nodiscard]] virtual std::string pulls_folder() const { return {}; }  ///< empty: none
  virtual void stop_pull() = 0;
  /// Answers with this model from now on. Calls `done` once it is loaded. If that fails, the node
  /// returns to the model that it had.
  virtual void use_model(const std::string& name, std::function<void(Result<void>)> done) = 0;
  /// Deletes a model's files. If it is the node's own, the node has none afterwards.
  virtual void remove_model(const std::string& name, std::function<void(Result<void>)> done) {
    done(Error{say("model_not_here", name)});
  }
  /// Lets members use up to `bytes` of this device's memory from now on; 0: none.
  [[nodiscard]] virtual Result<void> lend(std::uint64_t bytes) = 0;
  /// Loads the model again if its context is shorter. The error says why it stays as it is.
  virtual void widen_context(std::uint32_t /*tokens*/, bool /*is_for_member*/,
                             std::function<void(Result<void>)> done) {
    done({});
  }
  /// Asks the member that would write this node's tool calls to do so. The result has its name and
  /// its context afterwards, and is an empty object if no other device would write them.
  virtual void widen_writer(std::uint32_t /*tokens*/, const OnArranged& done) {
    done(Result<std::string>(boost::system::in_place_value, "{}"));
  }
  /// Sets whether the states of chats outlast the node, if `keeps` is set, and returns that.
  [[nodiscard]] virtual Result<bool> keep_chats(std::optional<bool> /*keeps*/) { return false; }
  /// Erases texts from the prompt caches, and calls `done`, now or within some seconds.
  virtual void erase_cached(const EraseOrder& /*order*/, const OnErased& done) { done({}); }
  /// Tells of the household's arrangements, once the members have been asked.
  virtual void arrange(const ArrangeRequest& /*request*/, const OnArranged& done) {
    done(Error{say("arrange_needs_cluster")});
  }

  /// Takes a step: "create" a cluster, "search" for one, "join" the one with these digits, or go
  /// "back". A member can "leave" its cluster, to choose again. An empty step only looks.
  [[nodiscard]] virtual Result<SetupView> set_up(const std::string& /*step*/,
                                                 const std::string& /*digits*/) {
    return SetupView{"none"};
  }

  /// Lets devices on the home network use the page, with a key that is made for it. Returns the
  /// address to open there, which contains the key; the same one until it is closed, also
  /// after a restart.
  [[nodiscard]] virtual Result<std::string> open_to_phones() = 0;
  /// Does the same with a new key, so that earlier addresses stop working.
  [[nodiscard]] virtual Result<std::string> renew_phone_link() = 0;
  /// Returns that address; empty while the page is not open to phones.
  [[nodiscard]] virtual std::string phone_link() const = 0;
  /// Returns whether there is a link that waits for the network on which it was made.
  [[nodiscard]] virtual bool phone_link_waits() const { return false; }
  /// Does the reverse of open_to_phones(). Idempotent.
  [[nodiscard]] virtual Result<void> close_to_phones() = 0;
};

}  // namespace murmur::http
