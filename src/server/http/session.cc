#include "server/http/session.h"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <utility>

#include "api/chat/member_job.h"
#include "base/result.h"
#include "base/text.h"
#include "cluster/membership/node_meta.h"
#include "node/wire/headers.h"
#include "node/wire/load.h"
#include "server/admin/cluster_json.h"
#include "server/admin/erasing.h"
#include "server/admin/ollama_pull.h"
#include "server/admin/operation.h"
#include "server/admin/page.h"
#include "server/admin/rename_operation.h"
#include "server/attachments/file_loader.h"
#include "server/chat/chat.h"
#include "server/chat/engine_event.h"
#include "server/chat/engine_routes.h"
#include "server/chat/info.h"
#include "server/chat/member_routes.h"
#include "server/chat/model_name.h"
#include "server/chat/verdict.h"
#include "server/http/caller.h"
#include "server/http/client_identity.h"
#include "server/http/gate.h"
#include "server/http/receive.h"
#include "server/http/route_family.h"
#include "server/http/send.h"
#include "server/jobs/file_routes.h"
#include "server/jobs/job_routes.h"

namespace murmur::http {
namespace {

namespace beast = boost::beast;

constexpr std::size_t kHeadReadBytes = 8U << 10U;
/// How much a client may send ahead while it waits for an answer. Beyond that the session stops
/// reading, and notices a hang-up only when it writes.
constexpr std::size_t kReadAheadBytes = 64U << 10U;
/// How much a refused client may still send before its connection is closed.
constexpr std::size_t kLingerBytes = 64U << 20U;

/// Sends what is due even if the node reports nothing new.
void keep_pace(Outbox& outbox, Reply& reply, Clock::time_point silence_ends) {
  const auto now = Clock::now();
  if (reply.flush_at() <= now) { reply.flush(); }
  if (silence_ends <= now && outbox.empty() && !outbox.ended()) { reply.show_life(); }
}

/// Returns whether a request lists the models, or seems to name one that is not listed.
bool needs_fresh_models(const Request& request, NodeService& service) {
  if (service.models() == nullptr || request.is_proposal) { return false; }
  const auto endpoint = route(request);
  if (!endpoint) { return request.method == "POST" && request.path == "/v1/batches"; }
  if (*endpoint == Endpoint::Chat || *endpoint == Endpoint::Relay || *endpoint == Endpoint::Query) {
    const std::string name(text_after(request.body, "\"model\"").substr(0, 256));
    return !name.empty() && name != "murmur" && name != "local" &&
           !is_listed(name, service.status());
  }
  return *endpoint == Endpoint::Models || *endpoint == Endpoint::Model ||
         (*endpoint == Endpoint::Ollama && request.path != "/api/version");
}

/// Returns whether a member with another protocol asks for work.
bool asks_for_work_in_vain(const Request& request) {
  return (asks_for_proposal(request) || asks_for_job(request) || asks_for_offers(request)) &&
         request.propose.protocol != std::to_string(membership::kProtocol);
}

}  // namespace

Session::Session(net::StreamSocket socket, std::shared_ptr<ServerContext> context, Visitor visitor)
    : context_(std::move(context)),
      visitor_(std::move(visitor)),
      usage_(visitor_.network, context_->held_bytes),
      stream_(std::move(socket)),
      buffer_(std::max(context_->limits.header_bytes, kReadAheadBytes) + kHeadReadBytes) {
  // These options only improve speed, and read_ahead() works in both modes.
  beast::error_code ignored;
  stream_.socket().set_option(asio::ip::tcp::no_delay(true), ignored);
  stream_.socket().set_option(asio::socket_base::keep_alive(true), ignored);
  stream_.socket().non_blocking(true, ignored);
  context_->sessions.insert(this);
}

Session::~Session() { context_->sessions.erase(this); }

bool Session::owes_nothing() const {
  return usage_.phase() == Phase::Idle || usage_.phase() == Phase::Sends;
}

void Session::close() {
  if (context_->stopping && usage_.phase() == Phase::Idle) { visitor_.hasten_tunnel(); }
  usage_.enter(Phase::Gone);
  if (outbox_ != nullptr) { outbox_->break_off(); }
  stream_.close();
}

void Session::give_up_answer(const Failure& failure) {
  if (outbox_ == nullptr || outbox_->ended()) { return; }
  if (reply_ != nullptr) { return reply_->on_end(failure); }
  if (!outbox_->started()) { outbox_->end(failure_response(failure, error_format_)); }
}

void Session::reset() {
  beast::error_code ignored;  // errors while closing do not matter
  stream_.socket().set_option(asio::socket_base::linger(true, 0), ignored);
  close();
  visitor_.end_tunnel(Duration::zero());
}

void Session::give_up_place() {
  if (usage_.phase() != Phase::Idle) { return reset(); }
  close();
  visitor_.end_tunnel(context_->limits.linger);
}

void Session::give_up_memory() {
  if (usage_.phase() != Phase::Sends) { return reset(); }
  usage_.enter(Phase::Idle);  // this stops receive()
  stream_.cancel();
}

asio::awaitable<void> Session::run(std::shared_ptr<Session> self) {
  while (!self->context_->stopping) {
    const bool has_request = co_await self->await_first_byte();
    if (!has_request) { break; }
    self->usage_.enter(Phase::Sends);
    auto request = co_await receive(self->stream_, self->buffer_, *self->context_, self->usage_);
    self->usage_.enter(Phase::Reads);
    // A connection that waits for its answer should use little memory.
    self->buffer_.shrink_to_fit();
    if (!request) {
      ReceiveFailure failure = request.error();
      if (failure.answer) { co_await self->turn_away(std::move(failure)); }
      break;
    }
    if (!self->visitor_.still_welcome()) { break; }
    identify(*request, self->visitor_, *self->context_);
    request->client = client_of(*request, self->visitor_.network, self->visitor_.fingerprint);
    request->custody = custody_of(*request, self->visitor_.fingerprint);
    self->error_format_ = error_format(request->path);
    self->body_ = request->stream;
    const bool go_on = co_await self->answer(std::move(*request));
    if (self->has_unread_body()) {
      co_await self->linger();
      break;
    }
    if (!go_on) { break; }
    self->body_.reset();
    self->usage_.enter(Phase::Idle);
  }
  self->stream_.close();
}

asio::awaitable<bool> Session::await_first_byte() {
  if (buffer_.size() > 0) { co_return true; }
  stream_.expires_after(context_->limits.idle);
  const auto [ec, n] = co_await stream_.async_read_some(buffer_.prepare(kHeadReadBytes), kNoThrow);
  buffer_.commit(n);
  co_return !ec;
}

Framing Session::framing_of(const Request& request) {
  return {.request_id = wire::to_hex(RunId{context_->ids.next()}),
          .keep_alive = request.keep_alive && !context_->stopping,
          .http_1_0 = request.http_1_0,
          .head_only = request.method == "HEAD",
          .is_proposal = request.is_proposal,
          .cross_origin = cross_origin_lines(request, context_->origins)};
}

void Session::stamp(Framing& framing) const {
  if (framing.is_proposal) { framing.load = wire::to_header(context_->service.load()); }
}

asio::awaitable<bool> Session::answer(Request request) {
  Framing framing = framing_of(request);
  const openai::ApiFormat api_format = error_format(request.path);
  const bool offers_models = context_->proposals_only && context_->service.models() != nullptr;
  // Whoever asks for spare time expects refusals.
  const bool is_logged = request.method == "POST" && request.propose.spare.empty() &&
                         request.propose.background.empty();
  logged_as_ =
      is_logged ? "request " + framing.request_id + " to " + request.path.substr(0, 80) : "";
  Response response;
  if (const auto refused =
          refusal(request, context_->on_loopback, context_->origins, context_->host_names)) {
    response = error_response(*refused, api_format);
  } else if (is_preflight(request) && context_->origins.hold(request.origin)) {
    response = preflight_response(request);
  } else if (context_->proposals_only && is_new_key(request)) {
    response = take_new_key(request, context_->cluster);
  } else if (context_->proposals_only && is_new_name(request)) {
    response = take_new_name(request, context_->cluster);
  } else if (context_->proposals_only && context_->device != nullptr && asks_to_erase(request)) {
    response = erasure_for_member(request);
  } else if (context_->proposals_only && context_->device != nullptr && request.method == "POST" &&
             request.path == kContextPath) {
    co_return co_await operate(Endpoint::Operation, std::move(request), std::move(framing));
  } else if (context_->proposals_only && asks_for_work_in_vain(request)) {
    response = failure_response({FailureKind::EngineUnavailable, say("other_protocol")});
  } else if (offers_models && asks_for_offers(request)) {
    co_await look_for_models(request);
    response.body = openai::offers_json(context_->service.models()->offers_to_members());
  } else if (offers_models && asks_for_job(request)) {
    co_return co_await converse(Endpoint::Relay, std::move(request), std::move(framing));
  } else if (context_->proposals_only && !asks_for_proposal(request)) {
    response = error_response(proposals_only());
  } else if (auto closed = closed_to_guest(request)) {
    response = *std::move(closed);
  } else {
    if (needs_fresh_models(request, context_->service)) { co_await look_for_models(request); }
    co_return co_await dispatch(std::move(request), std::move(framing));
  }
  co_return co_await respond(std::move(response), std::move(framing));
}

asio::awaitable<void> Session::look_for_models(const Request& request) {
  ModelService& models = *context_->service.models();
  // With --unknown-model, every question may have an unknown name.
  const bool is_routine = !context_->unknown_model.empty() && request.method == "POST";
  if (is_routine) {
    models.refresh(true, [] {});
  }
  const auto signal = std::make_shared<Outbox>(stream_.get_executor(), 0, [] {});
  models.refresh(!asks_for_offers(request) && !is_routine, [signal] { signal->end(); });
  co_await signal->wait(Clock::now() + (models.is_incomplete() ? 30s : 3s));
}

void Session::note_failure(const std::string& cause) {
  if (logged_as_.empty()) { return; }
  context_->on_failed(std::exchange(logged_as_, {}) + " failed: " + cause);
}

void Session::note_failure(const Response& response) {
  if (response.status < 400 || logged_as_.empty()) { return; }
  note_failure(openai::to_failure(response.status, response.body, "").message);
}

asio::awaitable<bool> Session::dispatch(Request request, Framing framing) {
  for (RouteFamily* const family : context_->families) {
    if (context_->proposals_only || !family->takes(request)) { continue; }
    FamilyConnection connection(*this, std::move(framing));
    co_return co_await family->answer(std::move(request), connection);
  }
  Response response;
  if (const auto endpoint = route(request); !endpoint) {
    response = endpoint.error();
  } else if (*endpoint == Endpoint::Chat || *endpoint == Endpoint::Relay) {
    co_return co_await converse(*endpoint, std::move(request), std::move(framing));
  } else if (request.path == "/api/pull" && context_->device != nullptr) {
    FamilyConnection connection(*this, std::move(framing));
    co_return co_await answer_pull(std::move(request), connection);
  } else if (*endpoint == Endpoint::Upload) {
    co_return co_await upload(std::move(request), std::move(framing));
  } else if (*endpoint == Endpoint::Query || *endpoint == Endpoint::Verdict) {
    co_return co_await operate(*endpoint, std::move(request), std::move(framing));
  } else if (*endpoint == Endpoint::Events && !framing.head_only) {
    co_return co_await tell_events(std::move(framing));
  } else if (*endpoint == Endpoint::Operation) {
    const auto not_done = operation_refusal(request);
    if (!not_done) {
      co_return co_await operate(*endpoint, std::move(request), std::move(framing));
    }
    response = error_response(*not_done);
  } else {
    response = tell(*endpoint, request);
  }
  co_return co_await respond(std::move(response), std::move(framing));
}

Response Session::tell(Endpoint endpoint, const Request& request) const {
  const NodeService& service = context_->service;
  switch (endpoint) {
    case Endpoint::Page: return page_response(request.path);
    case Endpoint::Events: return {.content_type = std::string(kEventStream)};  // to HEAD
    case Endpoint::Front:
      if (request.wants_page && !page_files().empty()) { return page_response(request.path); }
      return front_page(service.status(),
                        (context_->is_secure ? "https://" : "http://") + request.host);
    case Endpoint::DeviceModels:
      context_->device->measure_speed();
      return {.body = to_json(context_->device->models())};
    case Endpoint::Peers: return {.body = to_json(context_->cluster.view())};
    case Endpoint::Erase: {
      const std::string id = printable(request.path.substr(kChatPrefix.size()));
      Response deleted = deleted_response("chat", id);
      deleted.erases->sources = {prompt::source_of_chat(id)};
      return deleted;
    }
    case Endpoint::Models: return models_response(service.status(), context_->started_s);
    case Endpoint::Model:
      return model_response(service.status(), context_->started_s, request.path);
    case Endpoint::Ollama:
      return ollama_info(request, service.status(), context_->unknown_model, context_->started_s,
                         pulled_names(*context_->device));
    case Endpoint::Metrics:
      return {.body = service.metrics(),
              .content_type = "text/plain; version=0.0.4; charset=utf-8"};
    case Endpoint::Health:
      return shows_key(request, context_->keys)
                 ? with_storage_trouble(health_response(service.status()), context_->jobs)
                 : short_health_response(service.status());
    case Endpoint::Chat:
    case Endpoint::Relay:
    case Endpoint::Query:
    case Endpoint::Upload:
    case Endpoint::Verdict:
    case Endpoint::Operation: break;
  }
  MURMUR_ASSERT(false);  // these do something, so they are answered elsewhere
  return {};
}

asio::awaitable<bool> Session::respond(Response response, Framing framing) {
  if (response.erases) {
    for (RouteFamily* const family : context_->families) { family->erase(*response.erases); }
    response = co_await with_erasure(std::move(response), *context_->device);
  }
  note_failure(response);
  stamp(framing);
  if (has_unread_body()) { framing.keep_alive = false; }
  // Keep one copy, not two: a client may take long to read it.
  const std::string bytes = to_bytes(std::exchange(response, {}), framing);
  const bool written = co_await send(stream_, bytes, *context_, usage_);
  if (!written) { co_return false; }
  co_return framing.keep_alive;
}

asio::awaitable<bool> Session::converse(Endpoint endpoint, Request request, Framing framing) {
  const Duration first_silence =
      asks_for_job(request) ? context_->limits.sign_of_life : first_silence_for(request, *context_);
  FileMemory memory(*context_);
  usage_.enter(Phase::Waits);
  auto files = co_await take_files(request, *context_, memory);
  if (files && !files->empty()) {
    FamilyConnection connection(*this, framing);
    auto refused = co_await load_stored_files(*files, request, connection, memory);
    if (refused) { files = *std::move(refused); }
  }
  if (usage_.phase() == Phase::Gone) { co_return false; }
  usage_.enter(Phase::Reads);
  if (!files || files->empty()) { memory.release(); }
  if (!files) { co_return co_await respond(files.error(), std::move(framing)); }
  Outbox outbox(stream_.get_executor(), context_->limits.unsent_bytes, [this] { close(); });
  ChatPlace place{.service = &context_->service,
                  .out = outbox,
                  .limits = context_->limits,
                  .unknown_model = context_->unknown_model,
                  .id = framing.request_id,
                  .now_s = unix_time_s(),
                  .documents = context_->documents,
                  .files = std::move(*files),
                  .on_files_read = [&memory] { memory.release(); },
                  .owner = request.owner};
  auto active = endpoint == Endpoint::Chat ? start_chat(std::move(request), std::move(place))
                : asks_for_job(request)    ? start_member_job(request, place)
                                           : start_relay(std::move(request), std::move(place));
  if (!active) { co_return co_await respond(active.error(), std::move(framing)); }
  begin_exchange(outbox);
  reply_ = active->reply.get();
  bool go_on = false;
  if (active->reply->streams()) {
    go_on = co_await deliver(outbox, *active->reply, std::move(framing), first_silence);
  } else {
    go_on = co_await deliver_whole(outbox, *active->reply, std::move(framing));
  }
  end_exchange();
  if (active->reply->failure()) { note_failure(active->reply->cause()); }
  if (active->reply->ended() && !active->reply->failure()) { active->afterwards(); }
  NodeService& service = active->service != nullptr ? *active->service : context_->service;
  if (!active->run && !active->reply->ended()) { service.abandon(active->request); }
  co_return go_on;
}

asio::awaitable<bool> Session::upload(Request request, Framing framing) {
  FileMemory memory(*context_);
  if (auto busy = memory.take(request)) {
    std::string().swap(request.body);
    co_return co_await respond(std::move(*busy), std::move(framing));
  }
  Outbox outbox(stream_.get_executor(), context_->limits.unsent_bytes, [] {});
  auto pending = start_upload(std::move(request), context_->documents, outbox);
  begin_exchange(outbox);
  while (!outbox.whole() && !outbox.broken()) {
    co_await outbox.wait(Clock::now() + context_->limits.operation);
  }
  end_exchange();
  pending.reset();
  memory.release();
  if (outbox.broken()) { co_return false; }
  co_return co_await respond(std::move(*outbox.whole()), std::move(framing));
}

asio::awaitable<bool> Session::tell_events(Framing framing) {
  Outbox outbox(stream_.get_executor(), context_->limits.unsent_bytes, [this] { close(); });
  ClusterEvents events(outbox, context_->service, context_->cluster, *context_->device);
  begin_exchange(outbox);
  usage_.enter(Phase::Idle);  // who only listens makes room for others
  const Duration first_silence = context_->limits.sign_of_life;
  const bool go_on = co_await deliver(outbox, events, std::move(framing), first_silence);
  end_exchange();
  co_return go_on;
}

asio::awaitable<bool> Session::operate(Endpoint endpoint, Request request, Framing framing) {
  FileMemory memory(*context_);  // for pictures whose tokens are counted
  usage_.enter(Phase::Waits);
  const auto fits = co_await take_files(request, *context_, memory);
  if (usage_.phase() == Phase::Gone) { co_return false; }
  usage_.enter(Phase::Reads);
  if (!fits) { co_return co_await respond(fits.error(), std::move(framing)); }
  const auto outbox =
      std::make_shared<Outbox>(stream_.get_executor(), context_->limits.unsent_bytes, [] {});
  const std::optional<Operation> operation = operation_at(request.path);
  // Loading has limits of its own, and a split model's weights may cross a slow network.
  const bool loads = operation == Operation::UseModel || operation == Operation::Context;
  const Duration time_max = loads ? std::chrono::hours(24) : context_->limits.operation;
  const auto give_up_at = Clock::now() + time_max;
  begin_exchange(*outbox);
  if (operation) {
    start_operation(*operation, request, *context_, outbox);
  } else if (endpoint == Endpoint::Query) {
    start_query(std::move(request), context_->service, outbox);
  } else {
    start_verdict(request, context_->service, outbox);
  }
  while (!outbox->whole() && !outbox->broken() && Clock::now() < give_up_at) {
    co_await outbox->wait(give_up_at);
  }
  end_exchange();
  if (outbox->broken()) { co_return false; }
  Response response = outbox->whole() ? std::move(*outbox->whole()) : operation_timeout();
  co_return co_await respond(std::move(response), std::move(framing));
}

void Session::begin_exchange(Outbox& outbox) {
  usage_.enter(Phase::Waits);
  outbox_ = &outbox;
  context_->tasks.spawn(watch(shared_from_this(), ++exchange_));
}

void Session::end_exchange() {
  ++exchange_;
  outbox_ = nullptr;
  reply_ = nullptr;
  beast::error_code ignored;  // a closed socket has nothing to cancel
  stream_.socket().cancel(ignored);
}

asio::awaitable<bool> Session::deliver(Outbox& outbox, Reply& reply, Framing framing,
                                       Duration first_silence) {
  std::string batch;
  std::string bytes;
  bool head_sent = false;
  auto silence_ends = Clock::now() + first_silence;
  for (;;) {
    co_await outbox.wait(std::min(reply.flush_at(), silence_ends));
    if (outbox.broken()) { co_return false; }
    keep_pace(outbox, reply, silence_ends);
    if (outbox.whole()) { break; }
    const bool is_last = outbox.ended();
    if (outbox.empty() && !is_last) { continue; }

    bytes.clear();
    if (!std::exchange(head_sent, true)) {
      stamp(framing);
      bytes = stream_head(framing, reply.stream_form().content_type, reply.header_lines());
    }
    outbox.take(batch);
    if (!batch.empty()) { append_stream_data(bytes, batch, framing); }
    if (is_last) { append_stream_end(bytes, framing); }
    const bool written = co_await send(stream_, bytes, *context_, usage_);
    if (!written) { co_return false; }
    if (is_last) { co_return framing.keep_alive; }
    silence_ends = Clock::now() + context_->limits.sign_of_life;
  }
  co_return co_await respond(std::move(*outbox.whole()), std::move(framing));
}

asio::awaitable<bool> Session::deliver_whole(Outbox& outbox, const Reply& reply, Framing framing) {
  std::string bytes;
  auto silence_ends = Clock::now() + context_->limits.whole_silence;
  bool head_sent = false;
  while (!outbox.whole()) {
    co_await outbox.wait(silence_ends);
    if (outbox.broken()) { co_return false; }
    if (outbox.whole() || Clock::now() < silence_ends) { continue; }
    bytes.clear();
    if (!std::exchange(head_sent, true)) {
      stamp(framing);
      bytes = stream_head(framing, "application/json", reply.header_lines());
    }
    append_stream_data(bytes, " ", framing);
    const bool written = co_await send(stream_, bytes, *context_, usage_);
    if (!written) { co_return false; }
    silence_ends = Clock::now() + context_->limits.whole_silence;
  }
  Response response = std::move(*outbox.whole());
  if (!head_sent) { co_return co_await respond(std::move(response), std::move(framing)); }
  note_failure(response);
  bytes.clear();
  const std::string body = std::exchange(response.body, {});
  if (!body.empty()) { append_stream_data(bytes, body, framing); }
  const bool succeeded = response.status == 200;
  (succeeded ? append_stream_end : append_broken_end)(bytes, framing);
  const bool written = co_await send(stream_, bytes, *context_, usage_);
  co_return written&& succeeded&& framing.keep_alive;
}

asio::awaitable<void> Session::turn_away(ReceiveFailure failure) {
  Framing framing{.request_id = wire::to_hex(RunId{context_->ids.next()}),
                  .keep_alive = false,
                  .cross_origin = std::move(failure.cross_origin)};
  // A stranger without a key must not be able to fill the log.
  const bool is_logged = !context_->keys.needed() || Clock::now() >= context_->logs_stranger_at;
  if (is_logged) { context_->logs_stranger_at = Clock::now() + 10s; }
  logged_as_ = is_logged ? "request " + framing.request_id : "";
  co_await respond(std::move(*failure.answer), std::move(framing));
  co_await linger();
}

bool Session::has_unread_body() const { return body_ && !body_->ended(); }

asio::awaitable<void> Session::linger() {
  // Closing now, with unread bytes from the client, would reset the connection, and the client
  // might lose the answer before it has read it (RFC 9112 9.6).
  beast::error_code ignored;
  stream_.socket().shutdown(asio::socket_base::shutdown_send, ignored);
  usage_.enter(Phase::Idle);
  stream_.expires_after(context_->limits.linger);
  // If a client sends without a pause, no read ever waits, so a timer would not end this.
  const auto give_up_at = Clock::now() + context_->limits.linger;
  for (std::size_t total = 0; total < kLingerBytes && Clock::now() < give_up_at;) {
    buffer_.clear();
    const auto [ec, n] =
        co_await stream_.async_read_some(buffer_.prepare(kReadAheadBytes), kNoThrow);
    if (ec) { break; }
    total += n;
  }
}

asio::awaitable<void> Session::watch(std::shared_ptr<Session> self, std::uint64_t exchange) {
  while (self->exchange_ == exchange) {
    const auto [ec] =
        co_await self->stream_.socket().async_wait(asio::socket_base::wait_read, kNoThrow);
    if (ec || self->exchange_ != exchange) { co_return; }
    const ReadAhead outcome = self->read_ahead();
    if (outcome == ReadAhead::HungUp) { self->close(); }
    if (outcome != ReadAhead::GoOn) { co_return; }
  }
}

Session::ReadAhead Session::read_ahead() {
  if (buffer_.size() >= kReadAheadBytes) { return ReadAhead::Full; }
  beast::error_code ec;
  const std::size_t n = stream_.socket().read_some(buffer_.prepare(kHeadReadBytes), ec);
  if (ec == asio::error::would_block || ec == asio::error::try_again) { return ReadAhead::GoOn; }
  if (ec) { return ReadAhead::HungUp; }
  buffer_.commit(n);
  return ReadAhead::GoOn;
}

}  // namespace murmur::http
