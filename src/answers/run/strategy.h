#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "answers/trust/panel.h"

namespace murmur::moa {

class Machine;
struct Plan;

/// The most samples that a client can ask for.
inline constexpr std::uint32_t kSamplesMax = 1024;

/// The most that one run holds at a time. The node reserves it when it accepts the run.
struct Needs {
  std::size_t texts;     ///< of at most kProposalBytesMax each
  std::size_t own_jobs;  ///< at the node's own engine; further ones wait for these
};

/// A way to make one answer from many. Each is a file in strategies/.
struct Strategy {
  std::string_view name;     ///< as users write it
  std::string_view summary;  ///< for help, in a few words
  /// Returns the state machine for one run (run/machine.h).
  std::unique_ptr<Machine> (*make)();
  /// Returns the needs of a run on a node with so many peers. Null: the scheduler's whole window.
  Needs (*needs)(const Plan& plan, std::size_t peers) = nullptr;
  /// Runs as in the paper's experiments: a layer waits for all of its proposals and is opened even
  /// if there is no peer, and all jobs of the node wait in one line.
  bool as_in_paper = false;
  /// Chooses among the members' own answers by their reliability, which it learns from them.
  bool chooses_members = false;
  Effort effort = Effort::Balanced;         ///< for the choice of members
  bool takes_samples = false;               ///< it uses Plan::samples, and no layers of drawn peers
  bool takes_aggregator = false;            ///< it uses Plan::aggregator
  std::uint32_t samples_max = kSamplesMax;  ///< a strategy may take fewer
  /// It is a way to read Plan::documents, and answers as kAuto if there are none. With any other
  /// strategy, the run chooses a way itself.
  bool reads_documents = false;

  // Those that other code names.
  static const Strategy kAuto;
  static const Strategy kFast;
  static const Strategy kBest;
  static const Strategy kMoa;
  static const Strategy kSelect;
  static const Strategy kSelfMoa;
  static const Strategy kSelfMoaSeq;

  friend bool operator==(const Strategy& a, const Strategy& b) { return a.name == b.name; }
  friend auto operator<=>(const Strategy& a, const Strategy& b) { return a.name <=> b.name; }
};

/// All strategies, in the order of their files' names. The API, the flags and the simulator take
/// them from here. The build collects them (cmake/list_strategies.cmake).
extern const std::span<const Strategy* const> kStrategies;

/// Returns the strategy with this name, or nothing.
[[nodiscard]] std::optional<Strategy> strategy_from(std::string_view name);

}  // namespace murmur::moa
