#include "daemon/jobs/input_lines.h"

#include <cstdint>
#include <string>
#include <utility>

#include "base/say.h"
#include "batches/sheet/reader.h"

namespace murmur::daemon {
namespace {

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
  explicit TaskLines(const Result<sheet::Task>& task) : reader_(task ? *task : sheet::Task()) {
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
    bytes_ += record.body.size();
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

}  // namespace

std::unique_ptr<InputLines> input_lines(const jobs::BatchRecord& batch) {
  if (batch.task.empty()) { return std::make_unique<RequestLines>(batch.endpoint); }
  return std::make_unique<TaskLines>(sheet::parse_task(batch.task));
}

}  // namespace murmur::daemon
