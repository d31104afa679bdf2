#include "server/kept/keyed_answers.h"

#include <algorithm>
#include <utility>

#include "base/say.h"
#include "server/attachments/file_loader.h"
#include "server/chat/engine_routes.h"
#include "server/chat/reply.h"
#include "server/http/server_context.h"
#include "server/jobs/file_routes.h"

namespace murmur::http {
namespace {

using KeyedPhase = KeyedAnswer::Phase;

/// A slow reader holds a copy of this much.
constexpr std::size_t kKeyedPieceBytes = 64U << 10U;

std::string keyed_header_lines(const KeyedAnswer& answer, bool is_repeat) {
  const Reply* const reply = answer.pending ? answer.pending->reply() : nullptr;
  return (reply != nullptr ? reply->header_lines() : answer.record.header_lines) +
         std::string(is_repeat ? kReplayedHeaderLine : "");
}

Clock::time_point next_look(const KeyedAnswer& answer, Clock::time_point silence_ends) {
  return answer.is_held() ? std::min(answer.held_until, silence_ends) : silence_ends;
}

asio::awaitable<bool> send_keyed_whole(Connection& connection, const KeyedAnswer& answer,
                                       bool is_repeat) {
  const Duration silence = connection.context().limits.whole_silence;
  auto silence_ends = Clock::now() + silence;
  bool has_begun = false;
  while (answer.phase == KeyedPhase::Running || answer.is_held()) {
    bool is_open = co_await connection.wait(next_look(answer, silence_ends));
    if (is_open && answer.phase != KeyedPhase::Running) { silence_ends = Clock::time_point::max(); }
    if (is_open && Clock::now() >= silence_ends) {
      const std::string lines = keyed_header_lines(answer, is_repeat);
      if (!std::exchange(has_begun, true)) {
        is_open = co_await connection.begin("application/json", lines);
      }
      if (is_open) { is_open = co_await connection.send(" "); }
      silence_ends = Clock::now() + silence;
    }
    if (!is_open) { co_return false; }
  }
  if (!has_begun) {
    Response response = answer.failure.value_or(Response{.body = answer.record.answer});
    if (!answer.failure) { response.more_headers = keyed_header_lines(answer, is_repeat); }
    co_return co_await connection.respond(std::move(response));
  }
  // After status 200, a failure must not be valid JSON: HTTP/1.0 cannot break a body off.
  const std::string body =
      answer.failure ? answer.failure->body + "\nThe request failed.\n" : answer.record.answer;
  const bool is_open = co_await connection.send(body);
  if (!is_open || answer.failure) { co_return false; }
  co_return co_await connection.end();
}

/// Waits until a stream has its first byte, or has failed without one.
asio::awaitable<bool> wait_for_keyed_head(Connection& connection, const KeyedAnswer& answer,
                                          Duration first_silence) {
  auto silence_ends = Clock::now() + first_silence;
  while (answer.phase == KeyedPhase::Running && answer.record.answer.empty()) {
    if (Clock::now() >= silence_ends) {
      answer.pending->sign_of_life();  // so a later failure is an event, for all connections
      silence_ends = Clock::time_point::max();
    }
    const bool is_open = co_await connection.wait(silence_ends);
    if (!is_open) { co_return false; }
  }
  co_return true;
}

asio::awaitable<bool> send_keyed_stream(Connection& connection, const KeyedAnswer& answer,
                                        bool is_repeat) {
  const std::string& bytes = answer.record.answer;
  const Duration silence = connection.context().limits.sign_of_life;
  const std::string lines = keyed_header_lines(answer, is_repeat);
  bool is_open = co_await connection.begin(answer.record.content_type, lines);
  auto silence_ends = Clock::now() + silence;
  for (std::size_t sent = 0; is_open && answer.phase != KeyedPhase::Cut;) {
    const bool is_held = answer.is_held();
    const std::size_t ready =
        is_held && sent <= answer.last_piece_at ? answer.last_piece_at : bytes.size();
    std::string piece = bytes.substr(sent, std::min(ready - sent, kKeyedPieceBytes));
    sent += piece.size();
    if (piece.empty() && answer.phase == KeyedPhase::Ended && !is_held) {
      co_return co_await connection.end();
    }
    if (piece.empty() && Clock::now() >= silence_ends) {
      if (answer.pending) { answer.pending->sign_of_life(); }
      silence_ends = Clock::now() + silence;
    }
    if (piece.empty()) {
      is_open = co_await connection.wait(next_look(answer, silence_ends));
    } else {
      is_open = co_await connection.send(piece);
      silence_ends = Clock::now() + silence;
    }
  }
  co_return false;
}

}  // namespace

asio::awaitable<bool> send_keyed(Connection& connection, std::shared_ptr<KeyedAnswer> answer,
                                 bool is_repeat, Duration first_silence) {
  const Watchers::Watch watch = answer->watchers.add(connection.waker());
  if (!answer->record.is_stream) {
    co_return co_await send_keyed_whole(connection, *answer, is_repeat);
  }
  const bool is_open = co_await wait_for_keyed_head(connection, *answer, first_silence);
  if (!is_open) { co_return false; }
  if (answer->failure) {
    Response failure = *answer->failure;
    co_return co_await connection.respond(std::move(failure));
  }
  co_return co_await send_keyed_stream(connection, *answer, is_repeat);
}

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

asio::awaitable<Result<std::vector<openai::AttachedFile>, Response>> files_of(
    Request& request, Connection& connection) {
  FileMemory memory(connection.context());
  auto files = co_await take_files(request, connection.context(), memory);
  if (!files) { co_return files; }
  auto refusal = co_await load_stored_files(*files, request, connection, memory);
  if (refusal) { files = *std::move(refusal); }
  co_return files;
}

void KeyedAnswer::start(const AnswerPlace& place, Request request,
                        std::vector<openai::AttachedFile> files, std::size_t others_bytes,
                        std::function<void(std::string_view)> on_events,
                        std::function<void(Answered)> done) {
  request_bytes = request.body.size();
  for (const openai::AttachedFile& file : files) { request_bytes += file.bytes.size(); }
  if (others_bytes > 0 && others_bytes + request_bytes > place.limits.file_bytes_in_all) {
    return done({.response = too_much_keyed(request.path), .failure = FailureKind::QueueFull});
  }
  pending = start_answer(place,
                         {.owner = request.owner,
                          .path = std::move(request.path),
                          .body = std::move(request.body),
                          .id = jobs::new_id(""),
                          .is_erased_by_id = false,
                          .client = request.client,
                          .custody = request.custody,
                          .files = std::move(files),
                          .on_events = std::move(on_events)},
                         std::move(done));
  if (const Reply* const reply = pending->reply(); reply != nullptr && reply->streams()) {
    record.is_stream = true;
    record.content_type = reply->stream_form().content_type;
  }
  phase = Phase::Running;
  watchers.wake();
}

void KeyedAnswer::add(std::string_view events) {
  last_piece_at = record.answer.size();
  record.answer += events;
  watchers.wake();
}

void KeyedAnswer::end(const AnswerPlace& place, Answered answered) {
  if (!record.answer.empty()) {
    const Reply& reply = *pending->reply();
    record.header_lines = reply.header_lines();
    if (answered.failure) { place.on_failed("a keyed stream failed: " + reply.cause()); }
  } else if (answered.response.status == 200) {
    record.header_lines = std::move(answered.response.more_headers);
    record.answer = std::move(answered.response.body);
  } else {
    failure = std::move(answered.response);
  }
  pending.reset();
  phase = Phase::Ended;
  watchers.wake();
}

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
  std::size_t others_bytes = 0;
  for (const auto& [index, other] : answers_) { others_bytes += other->running_bytes(); }
  // The answer owns these callbacks, so they must not own it.
  const std::weak_ptr<KeyedAnswer> weak = answer;
  answer->start(
      place_, std::move(request), std::move(files), others_bytes,
      [this, weak](std::string_view events) { on_events(weak.lock(), events); },
      [this, weak](Answered answered) { on_answered(weak.lock(), std::move(answered)); });
}

void KeyedAnswers::on_events(const Answer& answer, std::string_view bytes) {
  answer->add(bytes);
  if (answer->record.answer.size() <= kKeyedAnswerBytesMax) { return; }
  answer->phase = KeyedAnswer::Phase::Cut;
  answer->pending.reset();
  remove(answer);
}

void KeyedAnswers::on_answered(const Answer& answer, Answered answered) {
  const bool has_failed = answered.failure.has_value();
  answer->end(place_, std::move(answered));
  if (has_failed) { return remove(answer); }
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
