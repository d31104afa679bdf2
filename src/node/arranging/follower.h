#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "node/arranging/arrangement.h"

namespace murmur::arranging {

/// A device as it has last reported itself.
struct Member {
  std::string model = {};  ///< empty: none
  bool has_guesser = false;
  std::uint64_t lend_limit = 0;
  std::vector<std::string> stored = {};  ///< the files of the catalogue that it has
  bool leaves_choice = false;            ///< to the cluster
  bool is_asleep = false;
  bool is_awaited = false;  ///< it has just come, and its first report has not
  std::uint64_t order = 0;  ///< the number of its own
  Progress progress = {};

  [[nodiscard]] bool has(const std::string& file) const;
  /// Returns whether its owner must choose another model for this part.
  [[nodiscard]] bool needs_choice_for(const Part& part) const;
};
using Members = std::map<std::string, Member>;  ///< with this device, and without those that left

/// Holds the facts that only the device itself knows.
struct Situation {
  std::vector<std::string> catalogue = {};  ///< the files that it may download
  std::vector<std::string> own_files = {};  ///< models that its owner has brought
  std::optional<Progress> download = {};    ///< one that runs, whoever has begun it
  bool is_loading = false;
  bool has_jobs = false;
  bool is_head = false;       ///< of a split model
  std::string lends_to = {};  ///< a head
  /// The devices that hold its model, if that is placed over the cluster.
  std::optional<std::vector<std::string>> stands_on = {};
};

/// Brings one device to its part in the newest order. No member leads: each stores the order and
/// watches the others, so any of them may sleep or be killed meanwhile. It has no clock, and
/// downloads and loads nothing itself.
class Follower {
 public:
  /// Downloads that leave nothing to resume, such as those with a wrong checksum.
  static constexpr std::uint32_t kWastedMax = 3;
  /// All failed downloads. Their pauses grow from a minute to an hour, so these take a day.
  static constexpr std::uint32_t kFailuresMax = 30;
  /// A split may fail because gossip has not brought the lenders' new offers yet.
  static constexpr std::uint32_t kLoadsMax = 3;

  /// The caller stores this record. After a restart, a failed step gets one more try.
  struct Record {
    Order order = {};
    bool is_done = false;
    bool is_stopped = false;  ///< its owner has stopped a download
    std::uint32_t failures = 0;
    std::uint32_t wasted = 0;
    /// The files that orders have used. If one is gone, only a named order gets it again.
    std::vector<std::string> used = {};
    std::string former_model = {};  ///< before the device lent its memory
  };
  struct Action {
    enum class What : std::uint8_t {
      Download,      ///< call downloaded() afterwards
      StopDownload,  ///< the one that it has begun
      Load,          ///< call loaded() afterwards; without a file, it unloads the model
    };
    What what;
    std::string file = {};
  };
  enum class Outcome : std::uint8_t { Complete, Stopped, Interrupted, Wasted };

  Follower(std::string name, Record record);

  /// Takes the order if it is newer than its own, and returns whether it has.
  bool hear(Order order);
  /// Returns what to do now. Call it every second or so while it is_busy().
  [[nodiscard]] std::optional<Action> next(Instant now, const Members& members,
                                           const Situation& own);
  void downloaded(Instant now, Outcome outcome, const Sentence& error);
  /// A failure that `is_final` gets no further attempt.
  void loaded(Instant now, const Result<void>& result, bool is_final = false);
  /// Lets later orders download files that the owner has removed.
  void forget_removals() { record_.used.clear(); }

  [[nodiscard]] bool is_busy() const { return !record_.is_done || !download_.empty(); }
  [[nodiscard]] const Record& record() const { return record_; }
  [[nodiscard]] const Order& order() const { return record_.order; }
  /// Returns null if the order has none for this device.
  [[nodiscard]] const Part* part() const;
  /// Returns the file of the download that it has begun; empty: there is none.
  [[nodiscard]] const std::string& download() const { return download_; }
  [[nodiscard]] const Progress& progress() const { return progress_; }
  [[nodiscard]] Progress progress_of(const Part& part, const Members& members) const;

 private:
  /// A load that is under way.
  struct Load {
    std::string model;
    bool completes_part = false;
  };

  [[nodiscard]] std::optional<Action> follow(Instant now, const Part& part, const Members& members,
                                             const Situation& own);
  /// Returns the files that it lacks, in the order in which it gets them.
  [[nodiscard]] std::vector<std::string> missing(const Part& part, const Member& self,
                                                 const Situation& own);
  [[nodiscard]] std::optional<Action> fetch(Instant now, const std::vector<std::string>& files,
                                            const Members& members, const Situation& own);
  /// Returns the device whose owner must act before the order can be carried out; empty: none.
  [[nodiscard]] std::string awaited_owner(const Members& members) const;
  [[nodiscard]] bool may_download(Instant now, const std::string& file, const Members& members);
  [[nodiscard]] bool has_turn(const Part& part, const Members& members, const Situation& own) const;
  [[nodiscard]] std::optional<Action> finish(const Part& part, const Members& members);
  /// Takes the former model back, if lending has left the device without one.
  [[nodiscard]] std::optional<Action> restore(const Member& self);
  [[nodiscard]] Action load(std::string model, bool completes_part);
  /// Returns whether it must still wait after a failure, and then shows that.
  [[nodiscard]] bool pauses(Instant now);
  void show(Step step, std::string file = {}, Sentence error = {});

  std::string name_;
  Record record_;
  Progress progress_;
  std::string download_;
  bool is_abandoned_ = false;  // that download
  std::optional<Load> load_;
  bool has_loaded_ = false;  // its whole part
  std::uint32_t failed_loads_ = 0;
  Duration pause_{0};  // after the last failed download
  Instant retry_at_;
  Progress failure_;                        // the last one
  std::optional<Instant> busy_since_;       // with jobs
  std::map<std::string, Instant> awaited_;  // files that a member has begun, and until when
};

}  // namespace murmur::arranging
