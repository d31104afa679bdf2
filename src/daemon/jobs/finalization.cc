#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "api/batches/result_line.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/contents.h"
#include "batches/jobs/store.h"
#include "daemon/jobs/stage.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kFinalizationStepBytes = 1 << 20;
constexpr std::size_t kFinalizationStepLines = 1000;

void append_results(jobs::Database& database, jobs::ResultFile& file, const std::string& text) {
  if (text.empty()) { return; }
  jobs::write_content(database, file.id, file.bytes, text);
  file.bytes += std::ssize(text);
}

class Finalization final : public Stage {
 public:
  explicit Finalization(std::string id) : id_(std::move(id)) {}

  bool step(jobs::Database& database, std::int64_t now) override {
    next_ = done_;
    is_ending_ = false;
    const std::optional<jobs::OpenBatch> batch = jobs::open_batch(database, id_);
    if (!batch) {
      abandon(database);
      return true;
    }
    if (!next_.has_all_results) {
      close_lines(database, batch->ending == jobs::BatchStatus::Cancelled);
      return false;
    }
    is_ending_ = !write_results(database);
    if (is_ending_) { jobs::end_batch(database, id_, next_.output, next_.errors, now); }
    return is_ending_;
  }

  void settle(const std::optional<jobs::Fault>& fault) override {
    if (!fault) {
      done_ = next_;
    } else if (std::exchange(is_ending_, false) || fault->kind == jobs::Fault::Kind::Damaged) {
      // After a failed fsync(), what was written before may be lost.
      done_.position = done_.output.bytes = done_.errors.bytes = 0;
    }
  }

  void abandon(jobs::Database& database) override {
    jobs::discard_content(database, done_.output.id);
    jobs::discard_content(database, done_.errors.id);
  }

 private:
  struct Place {
    bool has_all_results = false;
    std::int64_t position = 0;  ///< of the next line to close or to write
    jobs::ResultFile output{jobs::new_id("file-")};
    jobs::ResultFile errors{jobs::new_id("file-")};
  };

  void close_lines(jobs::Database& database, bool is_cancelled) {
    const auto lines = jobs::read_open_lines(database, id_, next_.position, kFinalizationStepLines,
                                             kFinalizationStepBytes);
    const openai::BatchError error =
        is_cancelled ? openai::batch_cancelled() : openai::batch_expired();
    for (const jobs::LineRecord& line : lines) {
      const openai::ResultHead head{id_, static_cast<std::uint64_t>(line.number), line.custom_id};
      jobs::add_result(database, id_, line.position, {.text = openai::error_line(head, error)});
    }
    next_.has_all_results = lines.empty();
    next_.position = lines.empty() ? 0 : lines.back().position + 1;
  }

  /// Returns false if no line was left.
  bool write_results(jobs::Database& database) {
    const auto lines = jobs::read_lines(database, id_, next_.position, kFinalizationStepBytes);
    std::string output;
    std::string errors;
    for (const jobs::LineRecord& line : lines) {
      if (!line.result) {
        database.fail(
            jobs::fault_of(jobs::Fault::Kind::Damaged, database.folder(), "a result is missing"));
        break;
      }
      (line.result->is_success ? output : errors).append(line.result->text).append("\n");
      next_.position = line.position + 1;
    }
    append_results(database, next_.output, output);
    append_results(database, next_.errors, errors);
    return !lines.empty();
  }

  std::string id_;
  Place done_;          // after the last step that was committed
  Place next_ = done_;  // after the last step that ran
  bool is_ending_ = false;
};

}  // namespace

std::shared_ptr<Stage> make_finalization(const jobs::BatchRecord& batch) {
  return std::make_shared<Finalization>(batch.id);
}

}  // namespace murmur::daemon
