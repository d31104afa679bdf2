#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/catalogue.h"
#include "node/arranging/arrangement.h"
#include "node/split/placement.h"

// The planner: which model a household should run, and what each device does for it. Pure.

namespace murmur::models {

using arranging::Arrangement;
using arranging::Excess;
using arranging::Part;

inline constexpr double kWordsPerToken = 0.75;
/// About the speed at which people read: 4 words a second.
inline constexpr double kReadingTokensPerS = 5;
/// A model of kLargeParameters gains less over a smaller one, so its download must write this fast.
inline constexpr double kLargeTokensPerS = 8;
inline constexpr std::uint64_t kLargeParameters = 6'000'000'000;
/// A page is then read in half a minute.
inline constexpr double kPromptTokensPerS = 20;
/// The most that a device downloads before its first answer, or without asking. This takes a
/// quarter of an hour at 60 Mbit/s.
inline constexpr std::uint64_t kFirstDownloadBytesMax = 7'000'000'000;

/// A device as the planner sees it. Models have their planned_name().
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
  std::string lends_to = {};     ///< the head for which it holds `lent_layers` now
  std::uint32_t lent_layers = 0;
  /// The figures of the models that its owner has brought. No other device gets their files.
  std::vector<KnownModel> own_models = {};
  std::vector<std::string> catalogue = {};  ///< the names of the models that it could download
  std::vector<std::string> unwanted = {};   ///< files that it must not download
  std::uint64_t download_max = UINT64_MAX;  ///< without its owner being asked

  [[nodiscard]] bool has(std::string_view file) const;
  [[nodiscard]] bool can_have(const KnownModel& wanted) const;
};

/// `languages` are codes with spaces between them.
class Planner {
 public:
  /// `models` can be downloaded. Members without speeds get no work.
  Planner(std::vector<Housemate> members, std::span<const KnownModel> models);

  /// Returns the arrangement with the greatest Merit.
  [[nodiscard]] std::optional<Arrangement> recommend(std::string_view languages) const;
  /// Says why the smallest better model is not recommended; empty if there is none.
  [[nodiscard]] Sentence why_not_better(std::string_view languages) const;
  /// Returns at most three, from quick to best, with the recommended one. Each is clearly faster
  /// than those that are better.
  [[nodiscard]] std::vector<Arrangement> offer(std::string_view languages) const;
  /// Returns the best way to run this model; without a name, the best model that can run at all.
  [[nodiscard]] std::optional<Arrangement> with(std::string_view model,
                                                std::string_view languages) const;
  /// Returns a number that is greater for a better model; 0 for one that it cannot judge.
  [[nodiscard]] std::size_t rank(std::string_view model) const;

 private:
  /// The policy. Arrangements are compared by these fields, in this order.
  struct Merit {
    bool may_download = false;
    bool knows_languages = false;
    bool keeps_limits = false;  ///< see Excess
    bool keeps_up = false;      ///< it reads and writes fast enough
    std::size_t rank = 0;       ///< counts only if the two above hold
    double answers_per_s = 0;

    auto operator<=>(const Merit&) const = default;
  };

  [[nodiscard]] Merit merit_of(const Arrangement& plan, std::string_view languages) const;
  [[nodiscard]] bool writes_fast_enough(const Arrangement& plan) const;
  [[nodiscard]] std::optional<Arrangement> best_way(const KnownModel& model) const;
  [[nodiscard]] const KnownModel* known(std::string_view name) const;
  [[nodiscard]] const Housemate& writer_of(const Arrangement& plan) const;
  [[nodiscard]] const std::optional<split::Placement>& alone(const Housemate& member,
                                                             const KnownModel& model) const;
  /// Returns the limit that a member exceeds with these models; nothing if it cannot have them.
  [[nodiscard]] std::optional<Excess> excess_of(const Housemate& member, const KnownModel& model,
                                                const KnownModel* guesser = nullptr) const;
  [[nodiscard]] bool holds(const Housemate& member, const KnownModel& model, bool keeps_limits,
                           const KnownModel* guesser = nullptr) const;
  [[nodiscard]] std::optional<Arrangement> whole(const KnownModel& model, const Housemate& writer,
                                                 const Housemate* guesser) const;
  /// Returns false, and changes nothing, if that member cannot guess for the plan's writer.
  [[nodiscard]] bool add_guesser(Arrangement& plan, const Housemate& guesser) const;
  void add_readers(Arrangement& plan, const Housemate& writer, const Housemate* guesser) const;
  [[nodiscard]] std::optional<Arrangement> lent(const KnownModel& model, const Housemate& writer,
                                                bool takes_new_lenders) const;
  [[nodiscard]] std::uint64_t held_bytes(const Housemate& member) const;
  /// Returns the best model for a member alone that is no better than the plan's; empty: none.
  [[nodiscard]] std::string lesser_model(const Housemate& member, const Arrangement& plan,
                                         std::string_view languages,
                                         std::uint64_t download_max) const;
  [[nodiscard]] std::string spare_model(const Housemate& member, const Arrangement& plan,
                                        std::string_view languages) const;
  void add_first_model(Arrangement& plan, std::string_view languages) const;
  [[nodiscard]] Arrangement completed(Arrangement plan, std::string_view languages) const;
  void list_files(const Housemate& member, Part& part) const;

  std::vector<Housemate> members_;                      // by name
  std::vector<KnownModel> models_;                      // the best one last
  std::vector<std::optional<split::Placement>> alone_;  // by member, and within that by model
  std::vector<Arrangement> ways_;  // the best for each model that can run, the best model first
};

}  // namespace murmur::models
