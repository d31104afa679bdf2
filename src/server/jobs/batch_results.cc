#include "server/jobs/batch_results.h"

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/say.h"
#include "batches/sheet/reader.h"
#include "batches/sheet/results.h"
#include "server/jobs/store_call.h"

namespace murmur::http {
namespace {

/// Makes the results of one batch piece by piece, on the store's thread.
class ResultPieces {
 public:
  ResultPieces(std::string owner, std::string id) : owner_(std::move(owner)), id_(std::move(id)) {}

  BodyPiece next(jobs::Database& database) {
    const auto batch = jobs::find_batch(database, owner_, id_, unix_time_s());
    if (!batch) { return {.refusal = no_such_batch()}; }
    if (batch->status == jobs::BatchStatus::Failed && batch->total == 0) {
      return {.refusal =
                  error_response({.message = say("batch_no_results"), .code = "batch_failed"})};
    }
    if (batch->task.empty()) { return next_lines(database); }
    if (!reader_) {
      const Result<sheet::Task> task = sheet::parse_task(batch->task);
      if (!task) {
        return {.refusal = error_response({.status = 500, .message = task.error().message})};
      }
      reader_.emplace(*task, false);
    }
    return next_records(database, *reader_, batch->input_file_id);
  }

 private:
  void read_lines(jobs::Database& database) {
    lines_ = jobs::read_lines(database, id_, position_, kBodyPieceBytes);
    position_ += static_cast<std::int64_t>(lines_.size());
    at_ = 0;
    has_more_lines_ = !lines_.empty();
  }

  BodyPiece next_lines(jobs::Database& database) {
    read_lines(database);
    BodyPiece piece{.content_type = "application/x-ndjson", .is_last = !has_more_lines_};
    for (const jobs::LineRecord& line : lines_) {
      if (line.result) { piece.bytes.append(line.result->text).append("\n"); }
    }
    return piece;
  }

  BodyPiece next_records(jobs::Database& database, sheet::Reader& reader, const std::string& file) {
    BodyPiece piece{.content_type = sheet::media_type(reader.task().format)};
    const std::int64_t read_until = offset_ + std::int64_t{kBodyPieceBytes};
    while (piece.bytes.size() < kBodyPieceBytes && offset_ < read_until && !piece.is_last) {
      if (const std::optional<sheet::Record> record = reader.next()) {
        piece.bytes += sheet::result_text(reader, *record, answer_to(database, *record));
      } else if (has_more_input_) {
        read_input(database, reader, file);
      } else {
        piece.is_last = true;
      }
    }
    return piece;
  }

  void read_input(jobs::Database& database, sheet::Reader& reader, const std::string& file) {
    constexpr std::size_t kInputPieceBytes = 64U << 10U;
    const std::string bytes = jobs::read_content(database, file, offset_, kInputPieceBytes);
    offset_ += static_cast<std::int64_t>(bytes.size());
    has_more_input_ = !bytes.empty();
    has_more_input_ ? reader.add(bytes) : reader.finish();
  }

  /// Requires that records come in the file's order.
  sheet::Answer answer_to(jobs::Database& database, const sheet::Record& record) {
    if (record.kind != sheet::Record::Kind::Request) { return {}; }
    const auto number = static_cast<std::int64_t>(record.line);
    for (; has_more_lines_; ++at_) {
      if (at_ == lines_.size()) { read_lines(database); }
      if (!has_more_lines_ || lines_[at_].number > number) { break; }
      const jobs::LineRecord& line = lines_[at_];
      if (line.number < number) { continue; }
      return line.result ? sheet::answer_of_result_line(line.result->text) : sheet::Answer{};
    }
    return {};
  }

  std::string owner_;
  std::string id_;

  std::vector<jobs::LineRecord> lines_;
  std::size_t at_ = 0;         // in lines_
  std::int64_t position_ = 0;  // of the line after lines_
  bool has_more_lines_ = true;

  std::optional<sheet::Reader> reader_;
  std::int64_t offset_ = 0;  // in the input file
  bool has_more_input_ = true;
};

}  // namespace

asio::awaitable<bool> get_batch_results(JobCall& call) {
  auto next = [pieces = std::make_shared<ResultPieces>(call.request.owner, call.id)](
                  jobs::Database& database) { return pieces->next(database); };
  const bool head_only = call.request.method == "HEAD";
  co_return co_await send_download(call.connection, head_only, std::move(next));
}

}  // namespace murmur::http
