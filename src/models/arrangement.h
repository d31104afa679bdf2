#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/catalogue.h"
#include "node/split/placement.h"

// The planner: which model a household should run, and what each device does for it. Pure.

namespace murmur::models {

/// About the speed at which people read: 4 words a second.
inline constexpr double kReadingTokensPerS = 5;
/// A page is then read in half a minute.
inline constexpr double kPromptTokensPerS = 20;
/// This takes a quarter of an hour at 60 Mbit/s.
inline constexpr std::uint64_t kFirstDownloadBytesMax = 7'000'000'000;

/// A device as the planner sees it. Models have their names in the catalogue, if they are in it.
struct Housemate {
  split::Device device;            ///< its bytes are those in place of its present model
  std::uint64_t memory_bytes = 0;  ///< all that it has; 0: not known
  std::uint64_t disk_bytes = UINT64_MAX;
  std::uint64_t tokens = 4096;       ///< of its context, in all slots
  std::uint64_t lendable_bytes = 0;  ///< if it had no model; 0: it cannot lend
  std::uint64_t lend_limit = 0;      ///< its owner's; 0: lending is off
  bool helps = true;                 ///< it may guess and read for others
  bool keeps_model = false;
  std::string model = {};  ///< empty: none
  bool has_guesser = false;
  std::vector<std::string> stored = {};
  bool refuses_guesses = false;  ///< as a writer on its processor, at temperature 0

  [[nodiscard]] bool has(std::string_view file) const;
};

/// What one device does in an arrangement.
struct Part {
  std::string device;
  /// Of "write", "guess", "read", "lend", "search" and "take_over".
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

struct Arrangement {
  std::string model;
  std::vector<Part> parts = {};  ///< the writer's is first
  double tokens_per_s = 0;
  double page_s = 0;                 ///< until the first word after split::kPageTokens
  double ten_pages_s = 0;            ///< 0: an earlier release has planned it
  std::uint64_t download_bytes = 0;  ///< of the files that no member has
  /// It leaves each owner half of the memory, has no download over kFirstDownloadBytesMax, and
  /// needs no new lender. Owners who lend have asked for a large model, so a split may be larger.
  bool is_modest = true;
  bool is_recommended = false;

  [[nodiscard]] bool is_split() const { return parts.size() > 1 && parts[1].lent_bytes > 0; }
  /// Returns the time for a page and a usual answer.
  [[nodiscard]] double seconds() const { return page_s + (200 / tokens_per_s); }
  friend bool operator==(const Arrangement&, const Arrangement&) = default;
};

class Planner {
 public:
  /// Members without speeds get no work.
  Planner(std::vector<Housemate> members, std::span<const KnownModel> models);

  /// Returns the best modest one that reads and writes fast enough, or else the fastest. Any model
  /// that has the language comes before those that lack it.
  [[nodiscard]] std::optional<Arrangement> recommend(std::string_view language) const;
  /// Returns at most three, from quick to best, with the recommended one. Each is clearly faster
  /// than those that are better.
  [[nodiscard]] std::vector<Arrangement> offer(std::string_view language) const;
  /// Returns the best way to run this model; without a name, the best model that can run at all.
  [[nodiscard]] std::optional<Arrangement> with(std::string_view model,
                                                std::string_view language) const;

 private:
  [[nodiscard]] const KnownModel* known(std::string_view name) const;
  [[nodiscard]] std::uint32_t quality(std::string_view name) const;
  [[nodiscard]] const std::optional<split::Placement>& alone(const Housemate& member,
                                                             const KnownModel& model) const;
  [[nodiscard]] bool holds(const Housemate& member, const KnownModel& model, bool is_modest,
                           const KnownModel* guesser = nullptr) const;
  [[nodiscard]] std::optional<Arrangement> whole(const KnownModel& model, const Housemate& writer,
                                                 const Housemate* guesser, bool is_modest) const;
  void add_readers(Arrangement& plan, const Housemate& writer, const Housemate* guesser) const;
  [[nodiscard]] std::optional<Arrangement> lent(const KnownModel& model, const Housemate& writer,
                                                bool is_modest) const;
  [[nodiscard]] std::uint64_t held_bytes(const Housemate& member) const;
  [[nodiscard]] std::string spare_model(const Housemate& member, const Arrangement& plan,
                                        std::string_view language) const;
  [[nodiscard]] Arrangement completed(Arrangement plan, std::string_view language) const;
  void list_files(const Housemate& member, Part& part) const;

  std::vector<Housemate> members_;  // by name
  std::vector<KnownModel> models_;
  std::vector<std::optional<split::Placement>> alone_;  // by member, and within that by model
  std::vector<Arrangement> ways_;  // the best for each model that can run, the best model first
};

}  // namespace murmur::models
