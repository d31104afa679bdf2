#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "base/say.h"

// The planner (models/arrangement.h) offers these arrangements, and members pass them on as orders.

namespace murmur::arranging {

/// Describes one device's work in an arrangement.
struct Part {
  std::string device;
  /// Each role is "write", "guess", "read", "lend", "search" or "take_over".
  std::vector<std::string> roles = {};
  std::string model = {};               ///< empty: none
  std::string guesser = {};             ///< a draft model beside that
  std::vector<std::string> files = {};  ///< those that it must get
  std::uint32_t layers = 0;             ///< of a split model
  std::uint64_t lent_bytes = 0;
  std::string while_asleep = {};  ///< the model that answers without it; empty: none
  std::string command = {};       ///< for its owner; the planner leaves it empty

  friend bool operator==(const Part&, const Part&) = default;
};

/// The limit for recommendations that an arrangement exceeds.
enum class Excess : std::uint8_t {
  None,
  Download,  ///< more than a device may download
  Memory,    ///< more than half of a device's memory, and more than its owner lends
  Lender,    ///< memory that its owner does not lend yet
};

struct Arrangement {
  std::string model;
  std::vector<Part> parts = {};  ///< the writer's is first
  double tokens_per_s = 0;
  double page_s = 0;                 ///< until the first word after split::kPageTokens
  double ten_pages_s = 0;            ///< 0: an earlier release has planned it
  std::uint64_t download_bytes = 0;  ///< of the files that no member has
  /// The writer runs this smaller model until its own is there; empty: it needs none.
  std::string first_model = {};
  std::uint64_t first_download_bytes = 0;  ///< among `download_bytes`
  Excess excess = Excess::None;
  bool is_recommended = false;

  [[nodiscard]] bool is_split() const { return parts.size() > 1 && parts[1].lent_bytes > 0; }
  /// Returns the time for a page and a usual answer.
  [[nodiscard]] double seconds() const { return page_s + (200 / tokens_per_s); }
  friend bool operator==(const Arrangement&, const Arrangement&) = default;
};

/// An arrangement that has been chosen. Members keep the newest one.
struct Order {
  std::uint64_t number = 0;  ///< 0: there is none
  Arrangement plan = {};
  bool is_named = false;       ///< an owner has asked for this model, so no other will do
  bool is_cancelled = false;   ///< it only ends the order before it
  std::string languages = {};  ///< of the household, with spaces between them; empty: not known
  /// Decides between orders that were given at once. All releases must derive the same text.
  std::string tie_break = {};
  bool is_offered = false;  ///< Murmur has proposed its model, which must therefore pass a trial

  [[nodiscard]] bool is_newer_than(const Order& other) const {
    return std::tie(number, tie_break, languages) >
           std::tie(other.number, other.tie_break, other.languages);
  }
};

enum class Step : std::uint8_t {
  Waits,  ///< for a file that another member downloads
  Downloads,
  Ready,  ///< and waits for its turn
  Loads,
  Done,
  Failed,
  Away,
  Owner,  ///< must type a command
};

/// How far a device has come with its part.
struct Progress {
  std::string device;
  Step step = Step::Done;
  std::string file = {};
  std::uint64_t percent = 0;
  Sentence error = {};
  std::uint64_t bytes = 0;  ///< of the whole download; 0: not known
};

}  // namespace murmur::arranging
