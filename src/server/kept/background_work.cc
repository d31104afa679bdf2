#include "server/kept/background_work.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "api/backends/engine_event.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/client_id.h"
#include "base/say.h"
#include "server/http/client_identity.h"
#include "server/jobs/job_call.h"

namespace murmur::http {
namespace {

constexpr std::size_t kOpenResponsesMax = 1024;
constexpr std::size_t kOpenResponsesOfPartyMax = 256;
constexpr std::size_t kResponseLogBytesMax = 64U << 20U;
/// As often as OpenAI's SDKs try a request by themselves.
constexpr std::size_t kResponseFailuresMax = 3;
/// Ends a response that makes the node itself crash.
constexpr std::int64_t kResponseStartsMax = 20;
constexpr Duration kResponseWaitMax = std::chrono::hours(1);
constexpr Duration kResponsePauseMin = std::chrono::milliseconds(250);
constexpr Duration kResponsePauseMax = std::chrono::seconds(10);
/// After a fault of the disk.
constexpr Duration kDiskPause = std::chrono::seconds(1);
/// Each write waits for the disk, so the events of this time are stored together.
constexpr Duration kEventWritePause = std::chrono::milliseconds(100);

openai::ApiError response_failure(Sentence message, std::string code) {
  return {.status = 500,
          .message = std::move(message),
          .type = "server_error",
          .code = std::move(code)};
}

openai::ApiError error_in_json(std::string_view json, unsigned status) {
  openai::JsonReader reader(json, {});
  return openai::read_error(reader.root(), status);
}

}  // namespace

BackgroundWork::BackgroundWork(AnswerPlace place, JobService& jobs)
    : place_(std::move(place)),
      jobs_(jobs),
      timer_(place_.executor),
      load_unfinished_at_(Clock::now()) {
  wake_at(Clock::now());
}

std::optional<Response> BackgroundWork::refusal(ClientId client) const {
  if (jobs_.is_stopping()) { return stopping_response(); }
  std::vector<ClientId> clients = accepting_;
  for (const auto& [key, job] : open_) { clients.push_back(job.client); }
  const auto own = static_cast<std::size_t>(std::ranges::count_if(
      clients, [&](ClientId it) { return party_of(it) == party_of(client); }));
  const bool has_enough = own >= kOpenResponsesOfPartyMax;
  if (!has_enough && clients.size() < kOpenResponsesMax) { return std::nullopt; }
  return failure_response({.kind = FailureKind::QueueFull,
                           .message = say("responses_too_many", has_enough ? own : clients.size()),
                           .retry_after = kResponsePauseMax});
}

void BackgroundWork::accept(BackgroundRequest request, ClientId client, OnAccepted done) {
  accepting_.push_back(client);
  jobs::EventRange events = ResponseLog(request.record.object).hand_out(0);
  const prompt::Custody custody = request.custody;
  jobs_.store().run(
      jobs::Access::Add,
      [request = std::move(request), events = std::move(events)](jobs::Database& database) {
        return jobs::add_response(database, request.record, request.request, events);
      },
      [this, client, custody,
       done = std::move(done)](Result<jobs::ResponseRecord, jobs::Fault> record) {
        accepting_.erase(std::ranges::find(accepting_, client));
        if (record) { add(*record, client, custody); }
        done(std::move(record));
      });
}

void BackgroundWork::take_up(const jobs::ResponseRecord& record) {
  if (!record.has_ended) { add(record, client_of_owner(record.owner), {}); }
}

void BackgroundWork::add(const jobs::ResponseRecord& record, ClientId client,
                         std::optional<prompt::Custody> custody) {
  if (open_.contains(record.key)) { return; }
  open_.emplace(record.key, Job{.record = record,
                                .client = client,
                                .custody = std::move(custody),
                                .waits_until = Clock::now() + kResponseWaitMax});
  wake_at(Clock::now());
}

void BackgroundWork::cancel(std::int64_t key) {
  Job* const job = find(key);
  if (job == nullptr) { return; }
  job->is_cancelled = true;
  job->trouble.reset();
  job->attempt.reset();
  if (job->log) {
    job->log->cancel();
    write(*job);
  } else if (!job->is_loading) {
    load(*job);
  }
}

void BackgroundWork::forget(std::int64_t key) {
  const auto removed = open_.extract(key);
  if (!removed) { return; }
  removed.mapped().watchers.wake();
  for (auto& [other_key, other] : open_) {  // its place in the queue is free
    if (other.lacked_room) { other.start_at = {}; }
  }
  wake_at(Clock::now());
}

std::optional<BackgroundWork::State> BackgroundWork::state(std::int64_t key) const {
  const auto found = open_.find(key);
  if (found == open_.end()) { return std::nullopt; }
  const Job& job = found->second;
  return State{.has_begun = job.log && job.log->has_begun(), .trouble = job.trouble};
}

Watchers::Watch BackgroundWork::watch(std::int64_t key, std::function<void()> wake) {
  Job* const job = find(key);
  if (job == nullptr) { return nullptr; }
  wake_at(Clock::now());
  return job->watchers.add(std::move(wake));
}

BackgroundWork::Job* BackgroundWork::find(std::int64_t key) {
  const auto found = open_.find(key);
  return found == open_.end() ? nullptr : &found->second;
}

void BackgroundWork::load_unfinished() {
  load_unfinished_at_.reset();
  jobs_.store().run(jobs::Access::Read, &jobs::unfinished_responses,
                    [this](const Result<std::vector<jobs::ResponseRecord>, jobs::Fault>& records) {
                      if (!records) {
                        wake_at(load_unfinished_at_.emplace(Clock::now() + kResponsePauseMax));
                        return;
                      }
                      for (const jobs::ResponseRecord& record : *records) { take_up(record); }
                    });
}

void BackgroundWork::wake_at(Clock::time_point time) {
  if (time >= armed_at_) { return; }
  armed_at_ = time;
  timer_.expires_at(time);
  timer_.async_wait([this](const boost::system::error_code& ec) {
    if (ec) { return; }
    armed_at_ = Clock::time_point::max();
    advance();
  });
}

bool BackgroundWork::is_due(Clock::time_point time) {
  if (time <= Clock::now()) { return true; }
  wake_at(time);
  return false;
}

void BackgroundWork::advance() {
  if (load_unfinished_at_ && is_due(*load_unfinished_at_)) { load_unfinished(); }
  for (auto& [key, job] : open_) {
    const bool has_news = job.log && job.log->size() > job.stored && job.writes == 0;
    const bool is_wanted = job.has_ended() || job.watchers.any() || job.trouble;
    if (has_news && is_wanted && is_due(job.write_at)) { write(job); }
  }
  if (open_.empty() || jobs_.is_stopping()) { return; }
  // The names of models have no meaning while the engine starts for the first time.
  const NodeService::Status status = place_.service.status();
  if (status.local_model.empty() && status.why_no_model.empty()) {
    return wake_at(Clock::now() + kResponsePauseMin);
  }
  start_waiting();
}

/// Only the oldest waiting response of each client tries the queue.
void BackgroundWork::start_waiting() {
  std::size_t bytes = 0;
  for (const auto& [key, job] : open_) {
    if (job.attempt || job.is_loading) {
      bytes += static_cast<std::size_t>(job.record.request_bytes);
    }
  }
  std::set<ClientId> served;
  for (auto& [key, job] : open_) {
    if (job.attempt || job.has_ended()) { continue; }
    const bool is_next = served.insert(job.client).second;
    const auto more = static_cast<std::size_t>(job.record.request_bytes);
    const bool fits = bytes == 0 || bytes + more <= place_.limits.file_bytes_in_all;
    if (job.is_loading || !is_next || !fits || !is_due(job.start_at)) { continue; }
    bytes += more;
    load(job);
  }
}

void BackgroundWork::load(Job& job) {
  job.is_loading = true;
  const std::int64_t key = job.record.key;
  const bool is_first = !job.log;
  jobs_.store().run(
      is_first ? jobs::Access::Change : jobs::Access::Read,
      [key, is_first](jobs::Database& database) {
        Loaded loaded{.request = jobs::response_request(database, key)};
        if (!is_first) { return loaded; }
        constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
        loaded.events = jobs::read_events(database, key, 0, kAll).events;
        loaded.starts = jobs::count_response_start(database, key);
        return loaded;
      },
      [this, key](Result<Loaded, jobs::Fault> loaded) {
        if (Job* const known = find(key)) { on_loaded(*known, std::move(loaded)); }
      });
}

void BackgroundWork::on_loaded(Job& job, Result<Loaded, jobs::Fault> loaded) {
  job.is_loading = false;
  wake_at(Clock::now());
  if (!loaded && loaded.error().kind == jobs::Fault::Kind::Damaged && !job.has_ended()) {
    if (!job.log) { job.log.emplace(job.record.object, Loaded().events); }
    fail(job, response_failure(loaded.error().message, "store_damaged"));
    return write(job);
  }
  if (!loaded) {
    job.trouble = loaded.error();
    job.start_at = Clock::now() + kDiskPause;
    return job.watchers.wake();
  }
  if (job.has_ended()) { return; }
  // It has ended or was deleted after the record was read.
  if (loaded->request.body.empty()) { return forget(job.record.key); }
  job.trouble.reset();
  if (!job.log) {
    job.stored = loaded->events.size();
    job.log.emplace(job.record.object, std::move(loaded->events));
  }
  if (job.is_cancelled) { job.log->cancel(); }
  if (loaded->starts > kResponseStartsMax) {
    fail(job, response_failure(say("response_interrupted", kResponseStartsMax), "interrupted"));
  }
  if (job.has_ended()) { return write(job); }
  submit(job, std::move(loaded->request));
}

void BackgroundWork::submit(Job& job, jobs::ResponseRequest request) {
  job.has_seed = request.seed != 0 && !job.refuses_seed;
  if (job.has_seed) {
    request.body =
        openai::MemberEdit().set("seed", std::to_string(request.seed)).apply(request.body);
  }
  job.parser = openai::SseParser(kResponseLogBytesMax);
  job.error.reset();
  // The job owns the attempt, so it outlives these calls.
  job.attempt =
      start_answer(place_,
                   {.owner = job.record.owner,
                    .path = "/v1/responses",
                    .body = std::move(request.body),
                    .id = job.record.id,
                    .client = job.client,
                    .custody = job.custody,
                    .files = attached_files(std::move(request.files)),
                    .on_events = [this, &job](std::string_view bytes) { on_events(job, bytes); }},
                   [this, &job](const Answered& answered) { on_answered(job, answered); });
  if (const Response* const refused = job.attempt->refusal()) {
    // At once, or the client's next response would try a queue that is known to be full.
    const FailureKind kind = openai::to_failure(refused->status, refused->body, "").kind;
    return on_answered(job, {.response = *refused, .failure = kind});
  }
  job.lacked_room = false;
  job.log->begin_attempt();
  renew_waits(job.client);
}

void BackgroundWork::renew_waits(ClientId client) {
  const auto is_running = [&](const auto& entry) {
    return entry.second.attempt && party_of(entry.second.client) == party_of(client);
  };
  if (std::ranges::none_of(open_, is_running)) { return; }
  for (auto& [key, job] : open_) {
    if (party_of(job.client) == party_of(client)) {
      job.waits_until = Clock::now() + kResponseWaitMax;
    }
  }
}

void BackgroundWork::on_events(Job& job, std::string_view bytes) {
  const Result<void> parsed = job.parser.feed(bytes, [&](std::string_view json) {
    if (job.parser.event_name() == kErrorEvent) { job.error = error_in_json(json, 500); }
    job.log->add(job.parser.event_name(), json, unix_time_s());
  });
  if (!parsed || job.log->bytes() > kResponseLogBytesMax) {
    fail(job, response_failure(say("response_too_long", kResponseLogBytesMax >> 20U),
                               "answer_too_long"));
  }
  if (job.has_ended()) {
    job.attempt.reset();
    return write(job);
  }
  if (job.writes == 0 && job.watchers.any()) { wake_at(job.write_at); }
}

void BackgroundWork::on_answered(Job& job, const Answered& answered) {
  using enum FailureKind;
  job.attempt.reset();
  const Clock::time_point now = Clock::now();
  const FailureKind kind = answered.failure.value_or(EngineFailed);
  job.lacked_room = kind == QueueFull || kind == EngineUnavailable;
  if (job.lacked_room) { renew_waits(job.client); }
  const bool may_pass = kind == EngineFailed || kind == NoProposals;
  const bool may_be_seed = kind == BadRequest && job.has_seed;  // some engines take none
  job.refuses_seed = job.refuses_seed || may_be_seed;
  if (may_pass) { ++job.failures; }
  if (kind == Draining || may_be_seed || (job.lacked_room && now < job.waits_until) ||
      (may_pass && job.failures < kResponseFailuresMax)) {
    job.start_at =
        now + std::clamp(answered.response.retry_after, kResponsePauseMin, kResponsePauseMax);
    return wake_at(now);
  }
  openai::ApiError error = job.error ? *job.error : error_in_json(answered.response.body, 500);
  error.status = job.lacked_room ? 503 : openai::to_api_error({.kind = kind}).status;
  if (job.lacked_room) { error.message = say("response_waited", error.message); }
  fail(job, error);
  write(job);
}

void BackgroundWork::fail(Job& job, const openai::ApiError& error) const {
  place_.on_failed("resp_" + job.record.id + " failed: " + error.message);
  job.log->fail(error);
}

/// Includes the events of writes that are under way, because those may fail.
void BackgroundWork::write(Job& job) {
  ++job.writes;
  const std::int64_t key = job.record.key;
  const std::size_t count = job.log->size();
  const bool is_last = job.has_ended();
  jobs_.store().run(
      is_last ? jobs::Access::Change : jobs::Access::Continue,
      [key, events = job.log->hand_out(job.stored),
       object = job.log->final_object()](jobs::Database& database) {
        jobs::append_events(database, key, events);
        if (!object.empty()) { jobs::end_response(database, key, object, unix_time_s()); }
      },
      [this, key, count, is_last](const Result<void, jobs::Fault>& written) {
        Job* const known = find(key);
        if (known == nullptr) { return; }
        on_written(*known, count, is_last, written ? std::nullopt : std::optional(written.error()));
      });
}

void BackgroundWork::on_written(Job& job, std::size_t events, bool is_last,
                                std::optional<jobs::Fault> fault) {
  if (is_last && !fault) { return forget(job.record.key); }
  --job.writes;
  if (!fault) { job.stored = events; }
  job.write_at = Clock::now() + (fault ? kDiskPause : kEventWritePause);
  job.trouble = std::move(fault);
  job.watchers.wake();
  wake_at(job.write_at);
}

}  // namespace murmur::http
