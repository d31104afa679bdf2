#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "cli/demo/local_nodes.h"
#include "lab/commands/bench/batch_speeds.h"
#include "net/http_client.h"

namespace murmur::study {

/// Runs several jobs at a time on a node's own model, and records its engine's timings.
class CalibrationJobs {
 public:
  /// `command` and `nodes` must outlive this object. Uses the first node.
  CalibrationJobs(cli::CommandContext& command, const cli::LocalNodes& nodes)
      : command_(command),
        nodes_(nodes) {}

  /// Runs `jobs` simultaneous jobs, and returns the engine's timings when all have ended. Each job
  /// has its own prompt with `numbers` numbers, and an answer of `answer_tokens` tokens.
  [[nodiscard]] Result<std::vector<JobMarks>> run(std::size_t jobs, std::uint32_t numbers,
                                                  std::uint32_t answer_tokens);

 private:
  boost::asio::awaitable<void> ask(net::HttpRequest request, JobMarks& marks);
  [[nodiscard]] net::HttpRequest next_request(std::uint32_t numbers, std::uint32_t answer_tokens);
  void break_off();

  cli::CommandContext& command_;
  const cli::LocalNodes& nodes_;
  Rng rng_{1};  // for the prompts
  std::set<net::HttpClient*> clients_;
  std::string failure_;
};

/// Returns how many numbers a prompt of `prompt_tokens` tokens has, found by running jobs. These
/// jobs also warm the engine up, which nodes do not do at their start.
[[nodiscard]] Result<std::uint32_t> fitting_numbers(CalibrationJobs& jobs,
                                                    std::uint32_t prompt_tokens,
                                                    std::uint32_t answer_tokens);

}  // namespace murmur::study
