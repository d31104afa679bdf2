#include "server/kept/keyed_answer.h"

#include <algorithm>
#include <utility>

#include "api/streams/sse.h"
#include "server/chat/reply.h"
#include "server/http/server_context.h"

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
  const std::string_view sign_of_life =
      answer.record.content_type == kEventStream ? openai::kSseComment : " ";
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
    if (piece.empty() && Clock::now() >= silence_ends) { piece = sign_of_life; }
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

}  // namespace murmur::http
