#include "daemon/jobs/stage.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/batches/batch_line.h"
#include "api/json/json_writer.h"
#include "api/json/sentence_json.h"
#include "base/say.h"
#include "batches/jobs/batch_work.h"
#include "batches/jobs/contents.h"
#include "batches/jobs/store.h"
#include "batches/jobs/stored_batches.h"
#include "batches/sheet/reader.h"
#include "batches/sheet/results.h"

namespace murmur::daemon {
namespace {

/// The requests in a batch's input file, be they request lines or the records of a task. It is used
/// like openai::BatchReader.
class InputLines {
 public:
  virtual ~InputLines() = default;

  virtual void add(std::string_view bytes) = 0;
  virtual void finish() = 0;
  [[nodiscard]] virtual std::optional<openai::BatchLine> next() = 0;
  [[nodiscard]] virtual std::optional<openai::BatchError> failure() const = 0;
};

/// Each request of a task repeats its prompt, so they can be far larger than the file.
constexpr std::uint64_t kTaskMebibytesMax = 1024;

class RequestLines final : public InputLines {
 public:
  explicit RequestLines(std::string endpoint) : reader_(std::move(endpoint)) {}

  void add(std::string_view bytes) override { reader_.add(bytes); }
  void finish() override { reader_.finish(); }
  std::optional<openai::BatchLine> next() override { return reader_.next(); }
  [[nodiscard]] std::optional<openai::BatchError> failure() const override {
    return reader_.failure();
  }

 private:
  openai::BatchReader reader_;
};

openai::BatchError batch_error_of(const char* code, const sheet::Problem& problem) {
  return {code, problem.message, problem.field, problem.line};
}

class TaskLines final : public InputLines {
 public:
  /// Without `makes_bodies` it is quick, and counts only the least that each request has.
  TaskLines(const Result<sheet::Task>& task, bool makes_bodies)
      : reader_(task ? *task : sheet::Task(), makes_bodies) {
    if (!task) { failure_ = {"invalid_task", task.error().message, "murmur.task"}; }
  }

  void add(std::string_view bytes) override { reader_.add(bytes); }
  void finish() override { reader_.finish(); }

  std::optional<openai::BatchLine> next() override {
    while (!failure_) {
      std::optional<sheet::Record> record = reader_.next();
      if (!record) { break; }
      const bool is_bad = record->kind == sheet::Record::Kind::Bad;
      if (!is_bad && record->kind != sheet::Record::Kind::Request) { continue; }
      count(*record);
      return openai::BatchLine{
          .number = record->line,
          .custom_id = "line-" + std::to_string(record->line),
          .body = std::move(record->body),
          .error = is_bad ? std::optional(batch_error_of("invalid_record", record->problem))
                          : std::nullopt};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<openai::BatchError> failure() const override {
    if (failure_ || !reader_.failure()) { return failure_; }
    return batch_error_of("invalid_file", *reader_.failure());
  }

 private:
  void count(const sheet::Record& record) {
    const sheet::Task& task = reader_.task();
    const bool is_request = record.kind == sheet::Record::Kind::Request;
    bytes_ += record.body.empty() && is_request
                  ? task.prompt.size() + task.system.size() + task.schema.size()
                  : record.body.size();
    if (++records_ > openai::kBatchRequestsMax) {
      failure_ = {"too_many_requests", say("task_too_many_records", openai::kBatchRequestsMax), "",
                  record.line};
    } else if (bytes_ > kTaskMebibytesMax << 20U) {
      failure_ = {"task_too_large", say("task_too_large", kTaskMebibytesMax), "murmur.task"};
    }
  }

  sheet::Reader reader_;
  std::uint64_t records_ = 0;
  std::uint64_t bytes_ = 0;
  std::optional<openai::BatchError> failure_;
};

std::unique_ptr<InputLines> input_lines(const jobs::BatchRecord& batch, bool makes_bodies) {
  if (batch.task.empty()) { return std::make_unique<RequestLines>(batch.endpoint); }
  return std::make_unique<TaskLines>(sheet::parse_task(batch.task), makes_bodies);
}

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
        input_(input_lines(batch, true)) {
    if (batch.task.size() * openai::kBatchRequestsMax > (kTaskMebibytesMax << 20U) / 2) {
      after_count_ = std::exchange(input_, input_lines(batch, false));
    }
  }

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
    if (after_count_) {
      unstored_.clear();
      if (has_all_) { start_over(); }
      return false;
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
  void start_over() {
    input_ = std::move(after_count_);
    offset_ = lines_ = 0;
    is_at_end_ = has_all_ = false;
    problems_.clear();
  }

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
  /// Set while `input_` only counts, so that a task with a long prompt is refused before it is
  /// stored.
  std::unique_ptr<InputLines> after_count_;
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
    is_ending_ = !write_results(database, batch->record);
    if (is_ending_) {
      const std::string progress = with_flaws(batch->record.last_progress);
      jobs::end_batch(database, id_, next_.output, next_.errors, progress, now);
    }
    return is_ending_;
  }

  void settle(const std::optional<jobs::Fault>& fault) override {
    if (!fault) {
      done_ = next_;
    } else if (std::exchange(is_ending_, false) || fault->kind == jobs::Fault::Kind::Damaged) {
      // After a failed fsync(), what was written before may be lost.
      done_.position = done_.output.bytes = done_.errors.bytes = done_.cut_off = done_.unusable = 0;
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
    std::int64_t cut_off = 0;  ///< of the answers that are written
    std::int64_t unusable = 0;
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

  /// Counts an answer that is no whole result. Only a task says which answers are unusable.
  void count_flaw(const Result<sheet::Task>& task, std::string_view line) {
    sheet::Answer answer = sheet::answer_of_result_line(line);
    if (task) { answer = sheet::checked_answer(*task, std::move(answer)); }
    if (answer.state == sheet::Answer::State::CutOff) { ++next_.cut_off; }
    if (answer.state == sheet::Answer::State::Failed && task) { ++next_.unusable; }
  }

  /// Returns the JSON object `progress` with the counts of count_flaw().
  [[nodiscard]] std::string with_flaws(std::string_view progress) const {
    openai::JsonWriter out;
    out.begin_object().member("cut_off", next_.cut_off).member("unusable", next_.unusable);
    if (progress.size() > 2) { out.raw_members(progress.substr(1, progress.size() - 2)); }
    return out.end_object().take();
  }

  /// Returns false if no line was left.
  bool write_results(jobs::Database& database, const jobs::BatchRecord& batch) {
    const Result<sheet::Task> task = sheet::parse_task(batch.task);
    const bool has_texts = batch.endpoint != "/v1/embeddings";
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
      if (line.result->is_success && has_texts) { count_flaw(task, line.result->text); }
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
