#include "cli/batch/batch_view.h"

#include <algorithm>
#include <vector>

#include "cli/terminal/progress_line.h"
#include "cli/terminal/text_width.h"

namespace murmur::cli {

void BatchView::show(const BatchStatus& batch) {
  // A terminal cuts the reason in a member's line, so it gets the whole sentence too.
  for (const std::string& notice : batch_notices(batch)) { say_once(notice); }
  if (!output_.is_terminal()) {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_line_ || batch.status == "validating") { return; }
    next_line_ = now + std::chrono::seconds(15);
    const std::string shares = batch_shares_text(batch);
    return say(batch_progress_text(batch) + (shares.empty() ? "" : "; " + shares));
  }
  std::vector<std::string> lines = batch_member_lines(batch);
  const std::string done =
      bar(batch.completed + batch.failed, std::max<std::uint64_t>(batch.total, 1));
  lines.insert(lines.begin(), done + " " + batch_progress_text(batch));
  const Output::Size size = output_.size();
  lines.resize(std::min<std::size_t>(lines.size(), std::max(size.rows, 2U) - 1));
  for (std::string& line : lines) { line = cut_end(line, std::max(size.columns, 2U) - 1); }
  output_.write(block_.draw(lines));
}

void BatchView::say(const std::string& line) {
  erase();
  output_.write(one_line(line) + "\n");
}

void BatchView::say_once(const std::string& line) {
  constexpr std::size_t kRememberedMax = 1000;
  if (said_.size() == kRememberedMax) { said_.clear(); }
  if (said_.insert(line).second) { say(line); }
}

void BatchView::show_shares(const BatchStatus& batch) {
  erase();
  for (const std::string& line : batch_member_lines(batch)) { output_.write(line + "\n"); }
}

}  // namespace murmur::cli
