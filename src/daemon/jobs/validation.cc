#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "api/batches/result_line.h"
#include "api/json/sentence_json.h"
#include "batches/jobs/batch_work.h"
#include "daemon/jobs/input_lines.h"
#include "daemon/jobs/stage.h"

namespace murmur::daemon {
namespace {

constexpr std::size_t kInputPieceBytes = 64 << 10;
/// A step ends when it has read and made this much.
constexpr std::size_t kValidationStepBytes = 1 << 20;

jobs::Problem stored_problem(const openai::BatchError& error) {
  openai::JsonWriter message;
  openai::write_sentence(message, error.message);
  return {static_cast<std::int64_t>(error.line), error.code, error.param, message.take()};
}

class Validation final : public Stage {
 public:
  explicit Validation(const jobs::BatchRecord& batch)
      : id_(batch.id),
        file_id_(batch.input_file_id),
        input_(input_lines(batch)) {}

  bool step(jobs::Database& database, std::int64_t now) override {
    const std::optional<jobs::OpenBatch> batch = jobs::open_batch(database, id_);
    if (!batch || batch->record.total > 0) { return true; }
    if (batch->record.status == jobs::BatchStatus::Cancelling) {
      jobs::end_unvalidated(database, id_, jobs::BatchStatus::Cancelled, {}, now);
      return true;
    }
    if (!has_begun_ && jobs::clear_lines(database, id_)) { return false; }
    if (database.fault()) { return false; }
    has_begun_ = true;
    if (unstored_.empty() && !failure_) { read_on(database); }
    if (failure_) {
      jobs::end_unvalidated(database, id_, jobs::BatchStatus::Failed, {stored_problem(*failure_)},
                            now);
      return true;
    }
    jobs::add_lines(database, id_, unstored_);
    if (has_all_) { jobs::finish_validation(database, id_, problems_, now); }
    return has_all_;
  }

  void settle(const std::optional<jobs::Fault>& fault) override {
    if (!fault) { return unstored_.clear(); }
    // If it is the database that is damaged, this cannot be stored, and nothing changes.
    if (fault->kind == jobs::Fault::Kind::Damaged) { failure_ = {"file_damaged", fault->message}; }
  }

 private:
  void read_on(jobs::Database& database) {
    for (std::size_t bytes = 0; bytes < kValidationStepBytes && !has_all_ && !failure_;) {
      if (std::optional<openai::BatchLine> line = input_->next()) {
        bytes += sizeof(jobs::LineRecord) + line->body.size();
        take(*std::move(line));
        continue;
      }
      failure_ = input_->failure();
      has_all_ = is_at_end_;
      if (is_at_end_) { return; }
      const std::string piece = jobs::read_content(database, file_id_, offset_, kInputPieceBytes);
      if (database.fault()) { return; }
      offset_ += std::ssize(piece);
      bytes += piece.size();
      is_at_end_ = piece.empty();
      if (is_at_end_) {
        input_->finish();
      } else {
        input_->add(piece);
      }
    }
  }

  void take(openai::BatchLine line) {
    jobs::LineRecord record{lines_++, static_cast<std::int64_t>(line.number), line.custom_id,
                            std::move(line.body), std::nullopt};
    if (line.error) {
      record.result = {.text = openai::error_line({id_, line.number, line.custom_id}, *line.error)};
      if (problems_.size() < jobs::kProblemsMax) {
        problems_.push_back(stored_problem(*line.error));
      }
    }
    unstored_.push_back(std::move(record));
  }

  std::string id_;
  std::string file_id_;
  std::unique_ptr<InputLines> input_;
  bool has_begun_ = false;  // the lines of an interrupted validation are gone
  std::int64_t offset_ = 0;
  bool is_at_end_ = false;  // of the file
  bool has_all_ = false;    // of its lines
  std::int64_t lines_ = 0;
  std::vector<jobs::LineRecord> unstored_;
  std::vector<jobs::Problem> problems_;
  std::optional<openai::BatchError> failure_;
};

}  // namespace

std::shared_ptr<Stage> make_validation(const jobs::BatchRecord& batch) {
  return std::make_shared<Validation>(batch);
}

}  // namespace murmur::daemon
