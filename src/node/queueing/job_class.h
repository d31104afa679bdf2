#pragma once

#include <array>
#include <cstddef>
#include <string_view>

namespace murmur::queueing {

/// The purpose of a generation. Service times differ by class: refine and aggregate read k+1
/// proposals.
enum class JobClass {
  Propose,    ///< a first-layer proposal, own or for a peer
  Refine,     ///< a proposal of a later layer
  Aggregate,  ///< the final answer of one of this node's runs
  Local,      ///< an answer of the local model alone
  Read,       ///< the beginning of an aggregation's prompt, read while proposals are missing
};
inline constexpr std::array kJobClasses{JobClass::Propose, JobClass::Refine, JobClass::Aggregate,
                                        JobClass::Local, JobClass::Read};

[[nodiscard]] constexpr std::string_view to_string(JobClass job_class) {
  constexpr std::array<std::string_view, kJobClasses.size()> kNames{"propose", "refine",
                                                                    "aggregate", "local", "read"};
  return kNames[static_cast<std::size_t>(job_class)];
}

/// Where a job waits.
enum class Line {
  Common,  ///< for other nodes; with the paper's plan, for everybody
  Owner,   ///< the node owner's line: served first, but the common line still gets its turns
};

}  // namespace murmur::queueing
