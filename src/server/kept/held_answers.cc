#include "server/kept/held_answers.h"

#include <algorithm>
#include <iterator>
#include <string_view>

#include "base/percent.h"
#include "base/say.h"

namespace murmur::http {
namespace {

constexpr std::string_view kHeldPrefix = "/murmur/answers/";
/// Guests and phones share an owner, so only the id keeps them apart.
constexpr std::size_t kHeldIdBytesMin = 16;
constexpr std::size_t kHeldIdBytesMax = 128;
constexpr std::size_t kDeletedKeysMax = 256;

Response not_held() {
  return error_response(
      {.status = 404, .message = say("answer_not_found"), .code = "answer_not_found"});
}

}  // namespace

HeldAnswers::~HeldAnswers() {
  for (const auto& [key, held] : held_) { held.answer->pending.reset(); }
}

bool HeldAnswers::takes(const Request& request) const {
  if (request.path.starts_with(kHeldPrefix)) {
    return request.method == "GET" || request.method == "DELETE";
  }
  if (request.hold.empty() || request.is_proposal) { return false; }
  const auto endpoint = route(request);
  return endpoint && *endpoint == Endpoint::Chat;
}

asio::awaitable<bool> HeldAnswers::answer(Request request, Connection& connection) {
  const bool asks = request.method == "POST";
  const std::string id =
      asks ? request.hold : percent_decoded(request.path.substr(kHeldPrefix.size()));
  if (id.size() < kHeldIdBytesMin || id.size() > kHeldIdBytesMax) {
    Response refusal = error_response({.message = "an answer's id must have 16 to 128 characters"});
    co_return co_await connection.respond(std::move(refusal));
  }
  const std::string key = request.owner + ' ' + id;
  if (request.method == "DELETE") {
    if (held_.contains(key)) { drop(held_.find(key)); }
    deleted_.push_back(key);
    if (deleted_.size() > kDeletedKeysMax) { deleted_.pop_front(); }
    Response deleted{.body = R"({"deleted":true})"};
    co_return co_await connection.respond(std::move(deleted));
  }
  if (asks) {
    auto files = co_await files_of(request, connection);
    if (!files) { co_return co_await connection.respond(files.error()); }
    if (held_.contains(key) && held_.at(key).has_failed) { drop(held_.find(key)); }
    if (!held_.contains(key) && std::ranges::count(deleted_, key) == 0) {
      start(key, std::move(request), *std::move(files));
    }
  }
  if (!held_.contains(key)) { co_return co_await connection.respond(not_held()); }
  const Duration first_silence = connection.context().limits.sign_of_life;
  co_return co_await send_keyed(connection, held_.at(key).answer, false, first_silence);
}

void HeldAnswers::erase(const EraseOrder& order) {
  for (auto it = held_.begin(); it != held_.end();) {
    const Held& held = it->second;
    const bool is_named = std::ranges::count(order.sources, prompt::source_of_chat(held.chat)) > 0;
    const bool goes = order.is_everything ? !held.answer->pending : is_named && !held.chat.empty();
    it = goes ? drop(it) : std::next(it);
  }
}

void HeldAnswers::start(const std::string& key, Request request,
                        std::vector<openai::AttachedFile> files) {
  const auto begun = std::make_shared<KeyedAnswer>();
  held_.emplace(key, Held{begun, request.chat, {place_.executor, Clock::time_point::max()}});
  std::size_t others_bytes = 0;
  for (const auto& [other, held] : held_) { others_bytes += held.answer->running_bytes(); }
  // Dropping an answer cancels it, so these callbacks always find it.
  auto on_events = [this, key](std::string_view events) {
    held_.at(key).answer->add(events);
    bytes_ += events.size();
    make_room(key);
  };
  begun->start(place_, std::move(request), std::move(files), others_bytes, std::move(on_events),
               [this, key](Answered answered) { on_end(key, std::move(answered)); });
  make_room(key);
}

void HeldAnswers::on_end(const std::string& key, Answered answered) {
  Held& held = held_.at(key);
  held.has_failed = answered.failure.has_value();
  bytes_ -= held.answer->record.answer.size();
  held.answer->end(place_, std::move(answered));
  bytes_ += held.answer->record.answer.size();
  const auto took = std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - held.begun);
  held.answer->record.header_lines += "Murmur-Took-Ms: " + std::to_string(took.count()) + "\r\n";
  held.timer.expires_after(limits_.time);
  held.timer.async_wait([this, key](const boost::system::error_code& cancelled) {
    if (cancelled) { return; }
    const auto found = held_.find(key);  // it may have been replaced since the timer expired
    if (found != held_.end() && !found->second.answer->pending) { drop(found); }
  });
  make_room(key);
}

void HeldAnswers::make_room(const std::string& key) {
  const auto expiry_of = [](const auto& entry) { return entry.second.timer.expiry(); };
  while (held_.contains(key) && (held_.size() > limits_.answers || bytes_ > limits_.bytes)) {
    const auto first = std::ranges::min_element(held_, {}, expiry_of);
    drop(first->second.answer->pending ? held_.find(key) : first);
  }
}

HeldAnswers::Table::iterator HeldAnswers::drop(Table::iterator held) {
  KeyedAnswer& dropped = *held->second.answer;
  bytes_ -= dropped.record.answer.size();
  if (dropped.pending) {
    dropped.pending.reset();
    dropped.phase = KeyedAnswer::Phase::Cut;
    dropped.failure = not_held();
    dropped.watchers.wake();
  }
  return held_.erase(held);
}

}  // namespace murmur::http
