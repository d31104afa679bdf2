#include "server/kept/keyed_answers.h"

#include <algorithm>

#include "base/say.h"
#include "server/chat/engine_routes.h"
#include "server/chat/reply.h"
#include "server/http/server_context.h"

namespace murmur::http {
namespace {

constexpr std::size_t kKeyedAnswerBytesMax = 64U << 20U;
constexpr std::size_t kUnstoredAnswersMax = 1024;
/// The longest wait for a disk that hangs. After it, a request is answered without the store.
constexpr Duration kKeyStoreWait = std::chrono::seconds(10);

std::string index_of_key(const jobs::KeyRecord& key) { return key.owner + ' ' + key.name; }

Response too_much_keyed(std::string_view path) {
  return retry_if_busy(error_response(
      {.status = 503, .message = say("too_many_requests"), .type = "server_error", .code = "busy"},
      error_format(path)));
}

}  // namespace

KeyedAnswers::~KeyedAnswers() {
  for (const auto& [index, answer] : answers_) { answer->pending.reset(); }
}

KeyedAnswers::Answer KeyedAnswers::find(const jobs::KeyRecord& key) {
  forget_oldest();
  const auto found = answers_.find(index_of_key(key));
  if (found != answers_.end()) { return found->second; }
  std::erase_if(being_read_, [](const auto& entry) { return entry.second.expired(); });
  const auto read = being_read_.find(index_of_key(key));
  const Answer answer = read == being_read_.end() ? nullptr : read->second.lock();
  return answer && unix_time_s() < answer->record.expires_at ? answer : nullptr;
}

std::optional<Response> KeyedAnswers::replay(const Answer& answer, jobs::KeyRecord stored,
                                             std::string_view path) {
  std::size_t bytes = stored.answer.size();
  for (const auto& [index, weak] : being_read_) {
    if (const Answer other = weak.lock()) { bytes += other->record.answer.size(); }
  }
  if (bytes > std::max(place_.limits.held_bytes_in_all, stored.answer.size())) {
    return too_much_keyed(path);
  }
  answer->record = std::move(stored);
  answer->phase = KeyedAnswer::Phase::Ended;
  leave_to_readers(answer);
  return std::nullopt;
}

void KeyedAnswers::leave_to_readers(const Answer& answer) {
  being_read_[index_of_key(answer->record)] = answer;
  remove(answer);
}

KeyedAnswers::Answer KeyedAnswers::open(jobs::KeyRecord key) {
  auto answer = std::make_shared<KeyedAnswer>();
  answer->record = std::move(key);
  answers_.emplace(index_of_key(answer->record), answer);
  return answer;
}

void KeyedAnswers::drop(const Answer& answer) {
  if (answer->phase != KeyedAnswer::Phase::Opening) { return; }
  answer->phase = KeyedAnswer::Phase::Dropped;
  remove(answer);
}

void KeyedAnswers::remove(const Answer& answer) {
  const auto found = answers_.find(index_of_key(answer->record));
  if (found != answers_.end() && found->second == answer) { answers_.erase(found); }
  answer->watchers.wake();
}

asio::awaitable<std::optional<jobs::KeyRecord>> KeyedAnswers::look_up(Connection& connection,
                                                                      jobs::KeyRecord key) {
  using Found = std::optional<jobs::KeyRecord>;
  struct Outcome {
    bool has_come = false;
    Found found;
  };
  if (is_store_late_) { co_return std::nullopt; }
  const auto outcome = std::make_shared<Outcome>();
  jobs_.store().run(
      jobs::Access::Read,
      [key](jobs::Database& database) {
        return jobs::find_key(database, key.owner, key.name, unix_time_s());
      },
      [this, outcome, wake = connection.waker()](Result<Found, jobs::Fault> found) {
        is_store_late_ = false;
        outcome->has_come = true;
        if (found) { outcome->found = *std::move(found); }
        wake();
      });
  const auto give_up_at = Clock::now() + kKeyStoreWait;
  while (!outcome->has_come && Clock::now() < give_up_at) {
    const bool is_open = co_await connection.wait(give_up_at);
    // A client that is gone leaves the look-up to its repeat, which may be waiting already.
    if (!is_open) { co_return std::nullopt; }
  }
  if (!outcome->has_come) { is_store_late_ = true; }
  co_return std::move(outcome->found);
}

void KeyedAnswers::start(const Answer& answer, Request request,
                         std::vector<openai::AttachedFile> files) {
  answer->request_bytes = request.body.size();
  for (const openai::AttachedFile& file : files) { answer->request_bytes += file.bytes.size(); }
  std::size_t bytes = answer->request_bytes;
  for (const auto& [index, other] : answers_) {
    bytes += other->pending ? other->request_bytes : 0;
  }
  if (bytes > std::max(place_.limits.file_bytes_in_all, answer->request_bytes)) {
    return on_answered(
        answer, {.response = too_much_keyed(request.path), .failure = FailureKind::QueueFull});
  }
  // The answer owns these callbacks, so they must not own it.
  const std::weak_ptr<KeyedAnswer> weak = answer;
  answer->pending = start_answer(
      place_,
      {.path = std::move(request.path),
       .body = std::move(request.body),
       .id = jobs::new_id(""),
       .client = request.client,
       .files = std::move(files),
       .on_events = [this, weak](std::string_view events) { on_events(weak.lock(), events); }},
      [this, weak](Answered answered) { on_answered(weak.lock(), std::move(answered)); });
  if (const Reply* const reply = answer->pending->reply(); reply != nullptr && reply->streams()) {
    answer->record.is_stream = true;
    answer->record.content_type = reply->stream_form().content_type;
  }
  answer->phase = KeyedAnswer::Phase::Running;
  answer->watchers.wake();
}

void KeyedAnswers::on_events(const Answer& answer, std::string_view bytes) {
  answer->last_piece_at = answer->record.answer.size();
  answer->record.answer += bytes;
  answer->watchers.wake();
  if (answer->record.answer.size() <= kKeyedAnswerBytesMax) { return; }
  answer->phase = KeyedAnswer::Phase::Cut;
  answer->pending.reset();
  remove(answer);
}

void KeyedAnswers::on_answered(const Answer& answer, Answered answered) {
  jobs::KeyRecord& record = answer->record;
  const bool has_streamed = !record.answer.empty();
  if (has_streamed) {
    record.header_lines = answer->pending->reply()->header_lines();
  } else if (answered.response.status == 200) {
    record.header_lines = std::move(answered.response.more_headers);
    record.answer = std::move(answered.response.body);
  } else {
    answer->failure = std::move(answered.response);
  }
  answer->pending.reset();
  answer->phase = KeyedAnswer::Phase::Ended;
  if (answered.failure) { return remove(answer); }
  keep(answer);
}

void KeyedAnswers::keep(const Answer& answer) {
  answer->record.expires_at = unix_time_s() + kKeySeconds;
  answer->watchers.wake();
  unstored_.push_back(answer);
  forget_oldest();
  if (is_store_late_) { return; }
  answer->held_until = Clock::now() + kKeyStoreWait;
  jobs_.store().run(
      jobs::Access::Add,
      [record = answer->record](jobs::Database& database) { jobs::add_key(database, record); },
      [this, answer](const Result<void, jobs::Fault>& stored) {
        answer->held_until = {};
        answer->watchers.wake();
        if (!stored) { return; }
        std::erase(unstored_, answer);
        leave_to_readers(answer);
      });
}

void KeyedAnswers::forget_oldest() {
  std::size_t bytes = 0;
  for (const Answer& answer : unstored_) { bytes += answer->record.answer.size(); }
  for (; !unstored_.empty(); unstored_.pop_front()) {
    const Answer& oldest = unstored_.front();
    const bool fits = unstored_.size() <= kUnstoredAnswersMax && bytes <= kKeyedAnswerBytesMax;
    if (fits && unix_time_s() < oldest->record.expires_at) { return; }
    bytes -= oldest->record.answer.size();
    remove(oldest);
  }
}

}  // namespace murmur::http
