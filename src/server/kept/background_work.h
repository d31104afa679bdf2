#pragma once

#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/chat/api_error.h"
#include "api/streams/sse.h"
#include "base/ids.h"
#include "batches/jobs/stored_responses.h"
#include "server/jobs/answer.h"
#include "server/jobs/job_service.h"
#include "server/kept/background_request.h"
#include "server/kept/response_log.h"

namespace murmur::http {

/// Brings each accepted background response to its end: submits it when the queue has room, again
/// after a failure that may pass, and stores its events. Clients read only from the store, so they
/// never see what a crash could take back. A response is known here until its end is stored.
class BackgroundWork {
 public:
  /// Takes up the responses that earlier processes left. `jobs` must outlive it.
  BackgroundWork(AnswerPlace place, JobService& jobs);

  /// Returns why a response of this client cannot be accepted now, if so.
  [[nodiscard]] std::optional<Response> refusal(ClientId client) const;
  using OnAccepted = std::function<void(Result<jobs::ResponseRecord, jobs::Fault>)>;
  /// Stores the response, and then works on it. Requires that there is no refusal().
  void accept(BackgroundRequest request, ClientId client, OnAccepted done);
  /// Works on a stored response, unless it has ended or is known already.
  void take_up(const jobs::ResponseRecord& record);
  /// Stops its generation and stores its end. A response whose answer is complete stays so.
  void cancel(std::int64_t key);
  /// Stops the work on a response that was deleted.
  void forget(std::int64_t key);

  struct State {
    bool has_begun = false;
    std::optional<jobs::Fault> trouble;  ///< why it cannot go on now
  };
  /// Returns nothing for a response that is not known.
  [[nodiscard]] std::optional<State> state(std::int64_t key) const;
  /// Calls `wake` whenever events were stored or there is trouble. Events before the last are
  /// stored only while somebody watches. Returns null for a response that is not known.
  [[nodiscard]] Watchers::Watch watch(std::int64_t key, std::function<void()> wake);

 private:
  struct Job {
    jobs::ResponseRecord record;
    ClientId client;
    std::optional<prompt::Custody> custody;  ///< see AnswerOrder
    Clock::time_point waits_until = {};      ///< for room in the queue
    Clock::time_point start_at = {};
    Clock::time_point write_at = {};
    std::optional<ResponseLog> log = {};  ///< set once it was loaded
    std::size_t stored = 0;               ///< events
    std::size_t writes = 0;               ///< under way
    std::size_t failures = 0;
    bool is_loading = false;
    bool is_cancelled = false;
    bool lacked_room = false;  ///< at its last attempt
    bool has_seed = false;     ///< its attempt has one that the client did not choose
    bool refuses_seed = false;
    std::optional<jobs::Fault> trouble = {};
    Watchers watchers = {};
    openai::SseParser parser{};
    std::optional<openai::ApiError> error = {};  ///< from the attempt's stream
    std::unique_ptr<PendingAnswer> attempt = nullptr;

    [[nodiscard]] bool has_ended() const { return log && log->has_ended(); }
  };
  struct Loaded {
    jobs::ResponseRequest request;
    std::vector<jobs::ResponseEvent> events = {};  // only at the first time
    std::int64_t starts = 0;                       // likewise
  };

  void add(const jobs::ResponseRecord& record, ClientId client,
           std::optional<prompt::Custody> custody);
  [[nodiscard]] Job* find(std::int64_t key);
  void load_unfinished();
  /// Makes advance() run at `time`, or earlier.
  void wake_at(Clock::time_point time);
  void advance();
  /// Returns whether `time` has come; if not, advance() runs again then.
  [[nodiscard]] bool is_due(Clock::time_point time);
  void start_waiting();
  void load(Job& job);
  void on_loaded(Job& job, Result<Loaded, jobs::Fault> loaded);
  void submit(Job& job, jobs::ResponseRequest request);
  /// Lets a client's responses wait anew if one of them is in the queue, which is moving then.
  void renew_waits(ClientId client);
  void on_events(Job& job, std::string_view bytes);
  void on_answered(Job& job, const Answered& answered);
  void fail(Job& job, const openai::ApiError& error) const;
  void write(Job& job);
  void on_written(Job& job, std::size_t events, bool is_last, std::optional<jobs::Fault> fault);

  AnswerPlace place_;
  JobService& jobs_;
  asio::steady_timer timer_;
  Clock::time_point armed_at_ = Clock::time_point::max();
  std::optional<Clock::time_point> load_unfinished_at_;
  std::vector<ClientId> accepting_;   // one for each response that is being stored
  std::map<std::int64_t, Job> open_;  // by key, and so in the order of acceptance
};

}  // namespace murmur::http
