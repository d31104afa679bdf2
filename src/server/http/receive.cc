#include "server/http/receive.h"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <functional>
#include <limits>
#include <memory>
#include <utility>

#include "api/batches/batch_line.h"
#include "api/json/json_writer.h"
#include "base/key_spelling.h"
#include "base/say.h"
#include "net/watchdog.h"
#include "server/attachments/file_loader.h"
#include "server/chat/engine_routes.h"
#include "server/http/gate.h"
#include "server/http/room.h"
#include "server/http/route_family.h"
#include "server/http/routes.h"

namespace murmur::http {
namespace {

namespace beast = boost::beast;
namespace bhttp = boost::beast::http;

using Parser = bhttp::request_parser<bhttp::string_body>;
using Head = Parser::value_type;

constexpr std::size_t kReadBytes = 32U << 10U;
/// The size of a BodyStream's pieces.
constexpr std::size_t kStreamPieceBytes = 256U << 10U;
/// The limit on a form with a file: the largest file, and room for the other fields.
constexpr std::size_t kFormBytesMax = openai::kBatchFileBytesMax + (64U << 10U);

/// Writes the error in the form of the route's API, if the head was read far enough to tell.
ReceiveFailure answer_with(const Head& head, unsigned status, Sentence message, std::string code) {
  return {error_response({.status = status, .message = std::move(message), .code = std::move(code)},
                         error_format(path_of(head.target())))};
}

ReceiveFailure too_large(const Head& head, std::size_t bytes_max) {
  return answer_with(head, 413, say("body_too_large", bytes_max), "request_too_large");
}

ReceiveFailure form_too_large(const Head& head) {
  return answer_with(head, 413, say("upload_too_large", openai::kBatchFileBytesMax >> 20U),
                     "file_too_large");
}

ReceiveFailure failure_of(const beast::error_code& ec, const Head& head, const Limits& limits) {
  if (ec == asio::error::timed_out) {
    return answer_with(head, 408, say("request_too_slow"), "too_slow");
  }
  if (ec == asio::error::no_buffer_space) {
    ReceiveFailure busy = answer_with(head, 503, say("too_many_requests"), "busy");
    busy.answer->retry_after = 1s;
    return busy;
  }
  if (ec == bhttp::error::header_limit || ec == bhttp::error::buffer_overflow) {
    return answer_with(head, 431,
                       "the request headers are over the limit of " +
                           std::to_string(limits.header_bytes) + " bytes",
                       "headers_too_large");
  }
  const bool is_malformed =
      ec.category() == bhttp::make_error_code(bhttp::error::bad_value).category();
  const bool is_gone = ec == bhttp::error::end_of_stream || ec == bhttp::error::partial_message;
  if (!is_malformed || is_gone) { return {}; }  // closed, broken, or too slow
  return answer_with(head, 400, "this is not an HTTP/1.1 request: " + ec.message(), "bad_http");
}

/// Rejects what Beast accepts but two servers could read differently (RFC 9112 3.2, 6.1).
std::optional<ReceiveFailure> ambiguity_of(const Head& head) {
  const auto encodings = head.equal_range(bhttp::field::transfer_encoding);
  for (auto field = encodings.first; field != encodings.second; ++field) {
    if (!beast::iequals(field->value(), "chunked")) {
      return answer_with(head, 501, "the only supported Transfer-Encoding is chunked", "bad_http");
    }
  }
  if (head.count(bhttp::field::host) > 1) {
    return answer_with(head, 400, "there is more than one Host header", "bad_http");
  }
  return std::nullopt;
}

/// Rejects a compressed body, which would otherwise be reported as invalid JSON.
std::optional<ReceiveFailure> compression_of(const Head& head) {
  const auto encoding = head[bhttp::field::content_encoding];
  if (encoding.empty() || beast::iequals(encoding, "identity")) { return std::nullopt; }
  return answer_with(head, 415, "Content-Encoding is not supported: send the body uncompressed",
                     "unsupported_media_type");
}

bool is_forwarded(const Head& head) {
  // Without any setting, nginx adds no header, but speaks HTTP/1.0 and asks to close.
  if (head.version() < 11 && beast::iequals(head[bhttp::field::connection], "close")) {
    return true;
  }
  return std::any_of(head.begin(), head.end(), [](const auto& field) {
    const std::string name = lowered(field.name_string());
    // Such as X-Forwarded-For, X-Real-IP and CF-Connecting-IP.
    return name == "via" || name.find("forwarded") != std::string::npos || name.ends_with("-ip");
  });
}

/// Converts everything but the body.
Request to_request(const Head& head) {
  Request request;
  request.method = head.method_string();
  request.path = known_path(path_of(head.target()));
  const std::string target = head.target();
  if (const auto mark = target.find('?'); mark != target.npos) {
    request.query = target.substr(mark + 1);
  }
  request.host = head[bhttp::field::host];
  request.origin = head[bhttp::field::origin];
  request.content_type = head[bhttp::field::content_type];
  request.is_from_browser =
      !request.origin.empty() || !head["Sec-Fetch-Site"].empty() || !head["Referer"].empty();
  request.wants_page = head["Accept"].find("text/html") != std::string::npos;
  request.authorization = head[bhttp::field::authorization];
  request.api_key = head["X-Api-Key"];
  request.idempotency_key = head["Idempotency-Key"];
  request.preflight_method = head[bhttp::field::access_control_request_method];
  request.preflight_headers = head[bhttp::field::access_control_request_headers];
  request.propose = {.run = head[wire::kRunHeader],
                     .layer = head[wire::kLayerHeader],
                     .time_left_ms = head[wire::kTimeLeftHeader],
                     .live = head[wire::kLiveHeader],
                     .answer = head[wire::kAnswerHeader],
                     .siblings = head[wire::kSiblingsHeader],
                     .spare = head[wire::kSpareHeader],
                     .background = head[wire::kBackgroundHeader],
                     .client = head[wire::kClientHeader],
                     .context = head[prompt::kContextHeader],
                     .protocol = head[wire::kProtocolHeader]};
  request.chat = head["Murmur-Chat"];
  request.hold = head["Murmur-Hold"];
  request.is_unsent = head.count("Murmur-Unsent") > 0;
  request.forwarded_for = head["X-Forwarded-For"];
  request.user_agent = head[bhttp::field::user_agent];
  request.is_forwarded = is_forwarded(head);
  request.is_anthropic = head.count("Anthropic-Version") > 0;
  request.is_proposal = head.count(wire::kRunHeader) > 0;
  request.http_1_0 = head.version() < 11;
  request.keep_alive = head.keep_alive() && !request.http_1_0;
  return request;
}

/// Refuses a client without a valid key before it can make the node store a body.
std::optional<ReceiveFailure> stranger_told_off(const Request& request,
                                                const ServerContext& context) {
  const auto refused = key_refusal(request, context.keys);
  if (!refused) { return std::nullopt; }
  Response response = error_response(*refused, error_format(request.path));
  response.more_headers = "WWW-Authenticate: Bearer\r\n";
  return ReceiveFailure{std::move(response), cross_origin_lines(request, context.origins)};
}

/// The source of a request, and whether its time is up.
struct Source {
  Stream& stream;
  beast::flat_buffer& buffer;
  ServerContext& context;
  ConnectionUsage& usage;
  bool too_slow = false;
  std::function<void()> extend_time = [] {};
  std::size_t bytes_in_time = 0;  // since the time was last extended

  /// Returns why reading stops although the client may still be sending.
  [[nodiscard]] beast::error_code broken_off() const {
    if (too_slow) { return asio::error::timed_out; }
    if (usage.phase() != Phase::Sends) { return asio::error::no_buffer_space; }
    return {};
  }
};

/// Returns a timer that ends the source's reads. The stream's own deadline would close it, and the
/// client could not be told why.
net::Watchdog deadline_for(Source& source) {
  source.stream.expires_never();
  return {source.stream.get_executor(), [&source] {
            source.too_slow = true;
            source.stream.cancel();
          }};
}

/// Says when enough of a request is read.
using IsEnough = bool (*)(const Parser&);
bool has_head(const Parser& parser) { return parser.is_header_done(); }
bool has_body(const Parser& parser) { return parser.is_done(); }
bool has_piece(const Parser& parser) {
  return parser.is_done() || parser.get().body().size() >= kStreamPieceBytes;
}

/// Parses what has arrived. The body uses memory only as it arrives, whatever length was announced:
/// the string reserves all of it, but the system provides pages only when they are written.
beast::error_code parse(Parser& parser, IsEnough done, Source& source) {
  beast::error_code ec;
  while (!ec && source.buffer.size() > 0 && !done(parser)) {
    source.buffer.consume(parser.put(source.buffer.data(), ec));
  }
  source.usage.hold(parser.get().body().size());
  make_room_in_memory(source.context);
  return ec == bhttp::error::need_more ? beast::error_code() : ec;
}

/// Reads until the parser is `done`. If a client always has one more byte, no read ever waits, so a
/// timer could not end it: check the time between two reads.
asio::awaitable<beast::error_code> read_until(IsEnough done, Parser& parser, Source& source) {
  for (;;) {
    const beast::error_code ec = parse(parser, done, source);
    if (ec || done(parser)) { co_return ec; }
    if (const auto why = source.broken_off()) { co_return why; }
    const std::size_t room = source.buffer.max_size() - source.buffer.size();
    if (room == 0) { co_return bhttp::error::buffer_overflow; }
    const auto space = source.buffer.prepare(std::min(room, kReadBytes));
    const auto [read_ec, n] = co_await source.stream.async_read_some(space, kNoThrow);
    if (const auto why = source.broken_off()) { co_return why; }  // this may have ended the read
    if (read_ec) { co_return read_ec; }
    source.buffer.commit(n);
    source.usage.moved(n);
    source.bytes_in_time += n;
    if (source.bytes_in_time > source.context.limits.body_bytes) {
      source.bytes_in_time = 0;
      source.extend_time();
    }
  }
}

/// Tells a client that waits for it to send its body. Returns false if the connection is lost.
asio::awaitable<bool> invite_body(const Parser& parser, Stream& stream) {
  if (parser.is_done() || !beast::iequals(parser.get()[bhttp::field::expect], "100-continue")) {
    co_return true;
  }
  constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
  const auto [ec, n] = co_await asio::async_write(stream, asio::buffer(kContinue), kNoThrow);
  co_return !ec;
}

/// Reads the body of a request whose head is parsed. Each piece has Limits::receive to arrive.
class ParsedStream final : public BodyStream {
 public:
  ParsedStream(std::unique_ptr<Parser> parser, const Source& source)
      : parser_(std::move(parser)),
        source_{source.stream, source.buffer, source.context, source.usage} {}

  asio::awaitable<Result<std::string, Response>> read() override {
    source_.usage.enter(Phase::Sends);
    net::Watchdog deadline = deadline_for(source_);
    deadline.start(source_.context.limits.receive);
    if (!std::exchange(is_invited_, true)) {
      co_await invite_body(*parser_, source_.stream);  // if this fails, so does the read
    }
    const auto ec = co_await read_until(has_piece, *parser_, source_);
    source_.usage.enter(Phase::Reads);
    if (!ec) { co_return std::exchange(parser_->get().body(), {}); }
    const Head& head = parser_->get();
    const ReceiveFailure failure = ec == bhttp::error::body_limit
                                       ? form_too_large(head)
                                       : failure_of(ec, head, source_.context.limits);
    co_return failure.answer.value_or(error_response({.message = say("upload_broken_off")}));
  }

  [[nodiscard]] bool ended() const override { return parser_->is_done(); }

 private:
  std::unique_ptr<Parser> parser_;
  Source source_;
  bool is_invited_ = false;
};

}  // namespace

asio::awaitable<Result<Request, ReceiveFailure>> receive(Stream& stream, beast::flat_buffer& buffer,
                                                         ServerContext& context,
                                                         ConnectionUsage& usage) {
  Source source{stream, buffer, context, usage};
  net::Watchdog deadline = deadline_for(source);
  source.extend_time = [&deadline] { deadline.sign_of_life(); };
  deadline.start(context.limits.receive);

  const Limits& limits = context.limits;
  auto owned_parser = std::make_unique<Parser>();
  Parser& parser = *owned_parser;
  parser.header_limit(static_cast<std::uint32_t>(limits.header_bytes));
  parser.body_limit(std::numeric_limits<std::uint64_t>::max());  // the route decides
  const auto head_ec = co_await read_until(has_head, parser, source);
  if (head_ec) { co_return failure_of(head_ec, parser.get(), limits); }
  if (auto ambiguity = ambiguity_of(parser.get())) { co_return std::move(*ambiguity); }
  if (auto compressed = compression_of(parser.get())) { co_return std::move(*compressed); }

  Request request = to_request(parser.get());
  const bool is_stream =
      request.method == "POST" && request.path == kFilesPath && context.jobs != nullptr;
  const std::size_t bytes_max = is_stream ? kFormBytesMax : body_bytes_max(request, context);
  if (parser.content_length().value_or(0) > bytes_max) {
    co_return is_stream ? form_too_large(parser.get()) : too_large(parser.get(), bytes_max);
  }
  parser.body_limit(bytes_max);
  if (auto stranger = stranger_told_off(request, context)) { co_return std::move(*stranger); }
  if (is_stream) {
    request.stream = std::make_shared<ParsedStream>(std::move(owned_parser), source);
    co_return request;
  }
  const bool is_invited = co_await invite_body(parser, stream);
  if (!is_invited) { co_return ReceiveFailure{}; }
  const auto body_ec = co_await read_until(has_body, parser, source);
  if (body_ec == bhttp::error::body_limit) { co_return too_large(parser.get(), bytes_max); }
  if (body_ec) { co_return failure_of(body_ec, parser.get(), limits); }
  request.body = std::move(parser.get().body());
  // A file is no text, and take_files() repairs a larger body on another thread.
  if (takes_a_file(request.path) || request.body.size() > limits.body_bytes) { co_return request; }
  request.body = openai::repair_text(std::move(request.body));
  // The replacement of a broken character is longer than the original.
  if (request.body.size() > bytes_max) { co_return too_large(parser.get(), bytes_max); }
  co_return request;
}

}  // namespace murmur::http
