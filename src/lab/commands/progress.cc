#include "lab/commands/progress.h"

#include <algorithm>
#include <utility>

#include "cli/terminal/units.h"

namespace murmur::study {

void Progress::begin(Work work) {
  work_ = std::move(work);
  began_ = Clock::now();
}

void Progress::show(std::size_t done, const std::string& state) {
  done = std::min(done, work_.steps);
  const Duration elapsed = Clock::now() - began_;
  std::string text = cli::bar(done, work_.steps) + " " + std::to_string(done) + " of " +
                     std::to_string(work_.steps) + work_.unit + " after " +
                     cli::seconds_text(elapsed);
  if (done > work_.done) {
    const double per_step_s = to_seconds(elapsed) / static_cast<double>(done - work_.done);
    const Duration left = from_seconds(per_step_s * static_cast<double>(work_.steps - done));
    text += ", about " + cli::seconds_text(left + work_.after) + " left";
  }
  if (!work_.name.empty()) { text += ": " + work_.name; }
  if (!state.empty()) { text += (work_.name.empty() ? ": " : ", ") + state; }
  line_.show(text);
}

}  // namespace murmur::study
