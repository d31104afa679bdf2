#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/attachments/file_parts.h"
#include "batches/jobs/stored_responses.h"
#include "server/http/route_family.h"
#include "server/http/routes.h"
#include "server/jobs/answer.h"
#include "server/jobs/job_service.h"
#include "server/kept/response_log.h"

namespace murmur::http {

inline constexpr std::string_view kReplayedHeaderLine = "Idempotent-Replayed: true\r\n";

/// The answer to a request with an Idempotency-Key or a Murmur-Hold. All connections with that key
/// read it, each from its start and at its own pace.
struct KeyedAnswer {
  enum class Phase {
    Opening,  ///< its first connection has not started it yet, and the others wait
    Running,
    Ended,
    Cut,      ///< it grew too long or was cancelled, and is broken off
    Dropped,  ///< it never started; those that waited try for themselves
  };

  jobs::KeyRecord record;  ///< its `answer` grows with a stream
  Phase phase = Phase::Opening;
  std::optional<Response> failure = {};  ///< instead of an answer
  /// Its end is withheld while it is being stored, at most until then: a client that has all of it
  /// must find it after a crash.
  Clock::time_point held_until = {};
  std::size_t last_piece_at = 0;  ///< in a stream
  std::size_t request_bytes = 0;
  Watchers watchers = {};
  std::unique_ptr<PendingAnswer> pending = nullptr;  ///< set while it is Running

  [[nodiscard]] bool is_held() const { return phase == Phase::Ended && Clock::now() < held_until; }
  [[nodiscard]] std::size_t running_bytes() const { return pending ? request_bytes : 0; }

  /// Submits the request, whose `files` were taken out of its body. The callbacks must call add()
  /// and end(). Calls `done` at once if there is no room beside the others' running_bytes().
  void start(const AnswerPlace& place, Request request, std::vector<openai::AttachedFile> files,
             std::size_t others_bytes, std::function<void(std::string_view)> on_events,
             std::function<void(Answered)> done);
  void add(std::string_view events);
  void end(const AnswerPlace& place, Answered answered);
};

/// Takes the files out of a request's body, and loads those that it names by an id. The arguments
/// must outlive the coroutine.
[[nodiscard]] asio::awaitable<Result<std::vector<openai::AttachedFile>, Response>> files_of(
    Request& request, Connection& connection);

/// Sends an answer that is past Opening, in the same way as one without a key. `first_silence` is
/// the longest wait for a stream's head. Returns whether the connection can continue.
[[nodiscard]] asio::awaitable<bool> send_keyed(Connection& connection,
                                               std::shared_ptr<KeyedAnswer> answer, bool is_repeat,
                                               Duration first_silence);

/// The answers to requests with an Idempotency-Key that are in memory: those under way, stored ones
/// that connections are reading, and the newest that the store did not take. There is at most one
/// for each key.
class KeyedAnswers {
 public:
  using Answer = std::shared_ptr<KeyedAnswer>;

  /// `jobs` must outlive it.
  KeyedAnswers(AnswerPlace place, JobService& jobs) : place_(std::move(place)), jobs_(jobs) {}
  /// Cancels what is under way, although connections may still hold its answer.
  ~KeyedAnswers();
  KeyedAnswers(const KeyedAnswers&) = delete;
  KeyedAnswers& operator=(const KeyedAnswers&) = delete;

  /// Returns the answer with that owner and name, or null.
  [[nodiscard]] Answer find(const jobs::KeyRecord& key);
  /// Adds an answer that is Opening. Requires that find() has none. start(), replay() or drop()
  /// must follow.
  [[nodiscard]] Answer open(jobs::KeyRecord key);
  /// Gives the key back, unless the answer is past Opening.
  void drop(const Answer& answer);
  /// Submits the request, whose `files` were taken out of its body. It goes on without a client.
  /// Only an answer that succeeds is kept.
  void start(const Answer& answer, Request request, std::vector<openai::AttachedFile> files);

  /// Makes it the answer that was `stored`. Returns the error for a request to `path` if too much
  /// of such answers is being read; it is still Opening then.
  [[nodiscard]] std::optional<Response> replay(const Answer& answer, jobs::KeyRecord stored,
                                               std::string_view path);

  /// Looks for a key in the store. Returns nothing if it is not there, the store cannot tell in
  /// time, or the client has hung up.
  [[nodiscard]] asio::awaitable<std::optional<jobs::KeyRecord>> look_up(Connection& connection,
                                                                        jobs::KeyRecord key);

 private:
  void on_events(const Answer& answer, std::string_view bytes);
  void on_answered(const Answer& answer, Answered answered);
  void keep(const Answer& answer);
  /// Leaves a stored answer to the connections that read it, and to those that join them.
  void leave_to_readers(const Answer& answer);
  void remove(const Answer& answer);
  /// Bounds the ended answers in memory, in number, bytes and age.
  void forget_oldest();

  AnswerPlace place_;
  JobService& jobs_;
  std::map<std::string, Answer> answers_;                         // by owner and name
  std::map<std::string, std::weak_ptr<KeyedAnswer>> being_read_;  // likewise
  std::deque<Answer> unstored_;  // those that have ended, the oldest first
  bool is_store_late_ = false;   // nobody waits for it until it answers again
};

/// How long a key is kept after its answer.
inline constexpr std::int64_t kKeySeconds = std::int64_t{24} * 3600;

}  // namespace murmur::http
