
#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "cli/ask/node_request.h"
#include "cli/batch/batch_client.h"
#include "cli/batch/batch_results.h"
#include "cli/command.h"
#include "cli/options/options.h"
#include "cli/terminal/command_context.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "platform/file.h"

namespace murmur::cli {
namespace {

/// Shows a batch's progress: in place on a terminal, and elsewhere as a line from time to time.
class BatchView {
 public:
  /// `output` must outlive this object.
  explicit BatchView(Output& output) : output_(output) {}

  void show(const BatchStatus& batch);
  /// Prints a line that stays.
  void say(const std::string& line);
  /// Prints a line that stays, unless it has been printed before.
  void say_once(const std::string& line);
  /// Replaces the progress by each member's share.
  void show_shares(const BatchStatus& batch);
  /// Removes the progress from a terminal.
  void erase() { output_.write(block_.erase()); }

 private:
  Output& output_;
  LiveBlock block_;
  std::chrono::steady_clock::time_point next_line_;
  std::set<std::string> said_;
};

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

/// The results are written, but some records have none.
constexpr int kSomeRecordsFailed = 3;

std::string input_summary(const BatchInput& input) {
  std::string text = input.name + ": " + counted(input.requests + input.bad.count, "record");
  if (input.bad.count > 0) { text += ", " + std::to_string(input.bad.count) + " bad"; }
  // Shows a table without a header, whose first row is no request.
  for (std::size_t i = 0; i < input.columns.size(); ++i) {
    text += (i == 0 ? "; columns: " : ", ") + input.columns[i];
  }
  return text;
}

/// One run of the command, once its input is read. Its public methods return the exit code.
class BatchRun {
 public:
  BatchRun(const BatchOptions& options, NodeAddress node)
      : options_(options),
        client_(command_.place(), std::move(node),
                [this](const std::string& line) { view_.say(line); }) {}

  int start(BatchInput input) {
    folder_ = std::move(input.folder);
    view_.say(input_summary(input));
    for (const std::string& remark : input.remarks) { view_.say(input.name + ": " + remark); }
    show_faults(input.bad);
    const BatchClient::Reply<BatchStatus> batch = find_or_create(input);
    return batch ? wait_and_write(*batch) : failed(batch.error());
  }

  int pick_up() {
    const BatchClient::Reply<BatchStatus> batch = client_.get(options_.id);
    if (!batch) { return failed(batch.error()); }
    std::error_code error;
    const std::filesystem::path out(options_.out);
    if (out.filename() == batch->filename && std::filesystem::is_regular_file(out, error)) {
      return report("batch", "--out " + options_.out + " may be the input; choose another file",
                    kUsage);
    }
    return options_.action == BatchOptions::Action::Resume ? wait_and_write(*batch) : write(*batch);
  }

  int list() {
    const auto batches = client_.list([](const BatchStatus&) { return false; });
    if (!batches) { return failed(batches.error()); }
    if (batches->empty()) {
      view_.say(client_.why_unlisted().empty() ? "this node has no batch" : client_.why_unlisted());
    } else {
      Output& output = command_.output;
      output.write(batch_table(*batches, std::time(nullptr), output.table_columns()));
    }
    return command_.output.closed() ? command_.output.exit_code_of_closed() : kDone;
  }

  int cancel() {
    const BatchClient::Reply<BatchStatus> batch = client_.cancel(options_.id);
    if (!batch) { return failed(batch.error()); }
    view_.say(batch->id + " is " + batch->status +
              "; for its results so far: " + command_for("--results", batch->id));
    return kDone;
  }

  int remove() {
    const BatchClient::Reply<std::vector<std::string>> remains = client_.remove(options_.id);
    if (!remains) { return failed(remains.error()); }
    view_.say(options_.id + " is deleted");
    for (const std::string& line : *remains) { view_.say(line); }
    return kDone;
  }

 private:
  [[nodiscard]] std::string command_for(const std::string& flag, const std::string& id) const {
    const std::string& node = options_.node.url;
    return "murmur batch " + flag + " " + id + (node.empty() ? "" : " --node " + node);
  }

  BatchClient::Reply<BatchStatus> find_or_create(const BatchInput& input) {
    const auto is_same = [&](const BatchStatus& batch) {
      if (batch.fingerprint != input.fingerprint || batch.status == "cancelling") { return false; }
      return !batch.has_ended() || (batch.status == "completed" && !options_.again);
    };
    // A node that stops may have made the batch without saying so. So each try looks first.
    constexpr int kTriesMax = 3;
    for (int tries = 1;; ++tries) {
      const auto batches = client_.list(is_same);
      if (!batches) { return batches.error(); }
      if (!batches->empty() && is_same(batches->back())) {
        const BatchStatus& batch = batches->back();
        view_.say(batch.has_ended() ? batch.id + " has done this before; --again runs it anew"
                                    : "continuing " + batch.id);
        return batch;
      }
      BatchClient::Reply<BatchStatus> batch = client_.create(input, options_.models);
      if (batch) { announce(*batch, *batches); }
      if (batch || !batch.error().unreachable || tries == kTriesMax) { return batch; }
    }
  }

  /// A user who changes the prompt after Ctrl-C may not know that the first batch goes on.
  void announce(const BatchStatus& batch, const std::vector<BatchStatus>& older) {
    view_.say("started " + batch.id);
    for (const BatchStatus& other : older) {
      if (other.has_ended() || other.status == "cancelling" || other.filename != batch.filename) {
        continue;
      }
      view_.say("another batch for " + other.filename +
                " still runs; to stop it: " + command_for("--cancel", other.id));
    }
  }

  int wait_and_write(BatchStatus batch) {
    constexpr Duration kBetweenLooksMax = std::chrono::milliseconds(500);
    running_id_ = batch.id;
    for (Duration time = kBetweenLooksMax / 16; !batch.has_ended();
         time = std::min(2 * time, kBetweenLooksMax)) {
      view_.show(batch);
      pause(command_.place(), time);
      BatchClient::Reply<BatchStatus> newer = client_.get(batch.id);
      if (!newer) { return failed(newer.error()); }
      batch = *std::move(newer);
    }
    return write(batch);
  }

  int write(const BatchStatus& batch) {
    view_.erase();
    if (batch.status == "failed") {
      const std::string cause = batch.errors.empty() ? "" : ": " + batch.errors.back().message;
      return report("batch", batch.id + " failed" + cause, kFailed);
    }
    const auto faults = write_batch_results(client_, batch, folder_, options_.out, command_.output);
    if (!faults) { return failed(faults.error()); }
    if (command_.output.closed()) { return command_.output.exit_code_of_closed(); }
    const bool is_complete = batch.status == "completed";
    if (is_complete) { show_faults(*faults); }
    const auto unread = static_cast<std::uint64_t>(
        std::ranges::count(folder_, std::uint64_t{0}, &FolderEntry::line));
    // The node counts an answer that is cut off, or is none of the labels, as done.
    BatchStatus shown = batch;
    if (is_complete) {
      shown.failed = std::min(faults->count, batch.total) + unread;
      shown.total += unread;
      shown.completed = shown.total - shown.failed;
    }
    view_.say(batch_progress_text(shown) +
              (options_.out.empty() ? "" : "; results in " + options_.out));
    view_.show_shares(batch);
    if (is_complete) { return shown.failed == 0 ? kDone : kSomeRecordsFailed; }
    if (options_.action == BatchOptions::Action::Results) { return kSomeRecordsFailed; }
    return report("batch", batch.id + " is " + batch.status + ", so some results are missing",
                  kFailed);
  }

  void show_faults(const BatchFaults& faults) {
    for (const auto& [line, cause] : faults.first) {
      view_.say_once(record_name(folder_, line) + ": " + cause);
    }
    if (faults.count > faults.first.size()) {
      view_.say("and " + std::to_string(faults.count - faults.first.size()) +
                " more; the results have each error");
    }
    if (!faults.only_label.empty()) {
      view_.say("Every record got the label " + faults.only_label +
                ". If that is wrong, put the question before the record, or use a larger model.");
    }
  }

  int failed(const AskFailure& failure) {
    view_.erase();
    const int code = command_.interrupt.raised() ? killed_by(command_.interrupt.signal())
                                                 : report("batch", failure);
    if (running_id_.empty() || failure.status == 404) { return code; }
    const bool finds_it_again = options_.action == BatchOptions::Action::Run &&
                                options_.input != "-" && client_.why_unlisted().empty();
    view_.say("The node keeps this batch, and goes on with it.");
    view_.say("To get its results: " +
              (finds_it_again ? "the same command again" : command_for("--resume", running_id_)));
    view_.say("To stop it: " + command_for("--cancel", running_id_));
    return code;
  }

  const BatchOptions& options_;
  CommandContext command_;
  BatchView view_{command_.errors};
  BatchClient client_;
  std::vector<FolderEntry> folder_;
  std::string running_id_;  // empty until the command waits for a batch
};

}  // namespace

int batch_command(const CommandLine& line) {
  const Result<BatchOptions, Stop> options = parse_batch(line);
  if (!options) { return report(options.error()); }
  if (const Result<void> good = check_destination(options->out); !good) {
    return report("batch", good.error().message, kUsage);
  }
  const Result<NodeAddress> node = node_address(options->node);
  if (!node) { return report("batch", node.error().message, kUsage); }
  using enum BatchOptions::Action;
  if (options->action == Run) { tell_whose_node("batch", options->node); }
  const bool destroys = options->action == Cancel || options->action == Delete;
  if (destroys && !may_destroy("batch", options->node)) { return kFailed; }
  switch (options->action) {
    case BatchOptions::Action::List: return BatchRun(*options, *node).list();
    case BatchOptions::Action::Resume:
    case BatchOptions::Action::Results: return BatchRun(*options, *node).pick_up();
    case BatchOptions::Action::Cancel: return BatchRun(*options, *node).cancel();
    case BatchOptions::Action::Delete: return BatchRun(*options, *node).remove();
    case BatchOptions::Action::Run: break;
  }
  // Signals are not caught yet, so Ctrl-C ends a read that waits.
  Output notes(platform::kErrors);
  Result<BatchInput> input = read_batch_input(*options, notes);
  if (!input) { return report("batch", input.error().message, kUsage); }
  return BatchRun(*options, *node).start(*std::move(input));
}

}  // namespace murmur::cli
