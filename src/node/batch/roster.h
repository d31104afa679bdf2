#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/backoff.h"
#include "base/say.h"
#include "base/time.h"
#include "node/batch/samples.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// A member as one batch knows it.
struct Seat {
  /// Notes an answer that took so long in its slot, if that is known.
  void note_answer(std::optional<Duration> took);
  void note_failure(Instant now, LineNumber line, const Sentence& cause);
  /// Returns whether it has failed several different lines in a row. Then the member is at fault,
  /// not the lines: it gets one at a time, after growing pauses.
  [[nodiscard]] bool is_failing() const;

  std::string name;
  std::string model = {};  ///< its key; empty: not known
  std::string model_name = {};
  std::uint32_t context_tokens = 0;  ///< 0: not known
  std::uint32_t slots = 1;
  bool is_own = false;
  bool is_present = false;
  bool passes_on = false;  ///< it takes the lines of Reach::Named, even while it is not present
  bool has_work = false;   ///< other than lines of batches, as far as this node has heard
  std::optional<Instant> seen_at = {};  ///< when it was last listed
  bool is_probed = false;               ///< it has answered, so its model will be known

  std::uint32_t lines = 0;  ///< stored answers
  std::size_t open = 0;     ///< attempts
  std::uint64_t last_turn = 0;
  bool has_answered = false;
  std::optional<double> line_seconds = {};  ///< a moving mean of its lines' time in a slot
  std::vector<LineNumber> failed = {};      ///< since its last answer; only the first few
  Sentence last_failure = {};
  Backoff rest{std::chrono::milliseconds(500), std::chrono::seconds(30)};
};

/// The members of one batch, and which of them its policy permits.
class Roster {
 public:
  explicit Roster(const BatchOpened& opened);

  /// Takes the members that are there now, the best first.
  void list(Instant now, const std::vector<moa::Member>& members);
  [[nodiscard]] bool is_listed() const { return is_listed_; }

  /// Returns those that are present, the best first, and then all that took part or were seen.
  [[nodiscard]] const std::vector<Seat>& seats() const { return seats_; }
  /// Returns null if there is none. The pointer is valid until the next list() or add().
  [[nodiscard]] Seat* find(const std::string& name);
  [[nodiscard]] const Seat* find(const std::string& name) const;
  /// Returns the seat with this name, which is added if there is none.
  Seat& add(const std::string& name);

  [[nodiscard]] Models models() const { return models_; }
  [[nodiscard]] bool is_best(const Seat& seat) const {
    return !seat.model.empty() && seat.model == best_;
  }
  /// Returns whether the member's answers may be results, if a line does not name its model.
  [[nodiscard]] bool permits(const Seat& seat) const;
  /// Returns the best model's key; empty before it is chosen, and with Models::Any.
  [[nodiscard]] const std::string& best() const { return best_; }
  [[nodiscard]] const std::string& best_name() const { return best_name_; }
  /// Returns the member at which the best model was found.
  [[nodiscard]] const std::string& best_member() const { return best_member_; }
  [[nodiscard]] Samples& samples() { return samples_; }
  [[nodiscard]] const Samples& samples() const { return samples_; }

  /// Returns the text for StoreMemory: the best model, and the verdicts on the others.
  [[nodiscard]] std::string memory() const;

 private:
  [[nodiscard]] bool should_replace_best(Instant now, const Seat& first);
  void choose_best(Instant now);

  Models models_;
  std::vector<Seat> seats_;
  bool is_listed_ = false;
  std::optional<Instant> first_listed_at_;
  std::string best_;
  std::string best_name_;
  std::string best_member_;
  std::set<std::string> former_bests_;
  std::optional<Instant> outranked_since_;
  Samples samples_;
};

}  // namespace murmur::batch
