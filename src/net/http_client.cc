#include "net/http_client.h"

#include <algorithm>
#include <boost/asio/error.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/error.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/result.h"
#include "base/say.h"
#include "net/asio.h"
#include "net/connection.h"
#include "net/endpoint.h"
#include "net/response_parser.h"

namespace murmur::net {
namespace {

void add_header(std::string& text, std::string_view name, std::string_view value) {
  MURMUR_ASSERT(name.find_first_of("\r\n: ") == name.npos);
  MURMUR_ASSERT(value.find_first_of("\r\n") == value.npos);
  text.append(name).append(": ").append(value).append("\r\n");
}

/// Returns the bytes of a request. Requires headers without line breaks: they are our own.
/// The caller sends `more_bytes` of the body after them.
std::string request_text(const HttpRequest& request, const Endpoint& endpoint,
                         std::size_t more_bytes) {
  MURMUR_ASSERT(request.target.starts_with('/'));
  MURMUR_ASSERT(request.target.find_first_of("\r\n ") == std::string::npos);
  std::string text;
  text.reserve(request.body.size() + 512);
  text.append(request.method).append(" ").append(endpoint.base_path).append(request.target);
  text.append(" HTTP/1.1\r\n");
  add_header(text, "Host", authority(endpoint));
  add_header(text, "User-Agent", "murmur");  // some proxies refuse requests without one
  for (const auto& [name, value] : request.headers) { add_header(text, name, value); }
  const bool has_type = std::ranges::any_of(
      request.headers, [](const auto& header) { return header.first == "Content-Type"; });
  if (!request.body.empty() && !has_type) { add_header(text, "Content-Type", "application/json"); }
  if (request.method != "GET") {
    add_header(text, "Content-Length", std::to_string(request.body.size() + more_bytes));
  }
  text.append("\r\n").append(request.body);
  return text;
}

namespace http = boost::beast::http;

constexpr std::size_t kReadBytes = 32U << 10U;
/// Limits parts that can only be parsed whole: a header, a chunk's size, a trailer.
constexpr std::size_t kBufferBytesMax = 64U << 10U;
/// How long to wait for the proper end of a stream after "[DONE]". Without that end the connection
/// cannot be reused, but a new one costs less than waiting for a server that never sends it.
constexpr Duration kEndMax = 500ms;
constexpr int kInterimMax = 8;

bool is_tls(const TransportSecurity& security) {
  return !std::holds_alternative<std::monostate>(security);
}

bool is_http(const error_code& ec) {
  return ec.category() == http::make_error_code(http::error::bad_value).category();
}

/// Parses as much of the buffer as possible.
error_code parse(ResponseParser& parser, boost::beast::flat_buffer& buffer) {
  while (buffer.size() > 0 && !parser.is_done()) {
    error_code ec;
    const std::size_t taken = parser.put(buffer.data(), ec);
    buffer.consume(taken);
    if (ec == http::error::need_more) { return {}; }
    if (ec) { return ec; }
    MURMUR_ASSERT(taken > 0);
  }
  return {};
}

}  // namespace

class HttpClient::Impl {
 public:
  Impl(asio::any_io_executor executor, Endpoint endpoint, HttpTimeouts timeouts,
       TransportSecurity security)
      : endpoint_(endpoint),
        shown_(is_tls(security) ? "https://" + authority(endpoint) + endpoint.base_path
                                : to_string(endpoint)),
        timeouts_(timeouts),
        connection_(std::move(executor), std::move(endpoint), timeouts, std::move(security)),
        buffer_(kBufferBytesMax) {}

  /// `self` keeps the state alive if the client is destroyed during the exchange.
  static asio::awaitable<Result<HttpResponse>> exchange(std::shared_ptr<Impl> self,
                                                        HttpRequest request,
                                                        std::size_t body_bytes_max,
                                                        OnNamedEvent on_event, OnHead on_head,
                                                        HttpTransfer transfer) {
    if (self->aborted_) { co_return self->about("aborted"); }
    const Turn turn(*self);
    if (!self->authorization_.empty()) {
      request.headers.emplace_back("Authorization", self->authorization_);
    }
    const std::string bytes = request_text(request, self->endpoint_, transfer.more_bytes);
    ResponseBody body(body_bytes_max, self->until_aborted(std::move(on_event)), std::move(on_head));
    body.pass_to(transfer.on_bytes);
    const bool warm = self->connection_.is_warm();
    const auto begun = Clock::now();
    auto response = co_await self->attempt(bytes, transfer, body);
    // The server may close a kept connection just while we write to it. Nothing came back, so try
    // once more on a fresh one. That is safe for a POST too: if the server did read it, it has seen
    // the connection close and cancelled the generation, as it does for all our requests. A server
    // that closes later has run into a timeout, and would do so again.
    const bool soon = Clock::now() - begun < self->timeouts_.connect;
    if (warm && soon && !response && self->connection_.bytes().received == 0 &&
        !self->connection_.broken()) {
      response = co_await self->attempt(bytes, transfer, body);
    }
    co_return response;
  }

  void abort() {
    aborted_ = true;
    connection_.abort();
  }

  void authorize(std::string authorization) { authorization_ = std::move(authorization); }
  void allow_silence(Duration silence_max) { connection_.allow_silence(silence_max); }

  [[nodiscard]] ByteCount bytes() const { return connection_.bytes(); }

 private:
  /// Marks the client as busy: it does one exchange at a time.
  class Turn {
   public:
    explicit Turn(Impl& impl) : impl_(impl) {
      MURMUR_ASSERT(!impl.busy_);
      impl.busy_ = true;
      impl.connection_.begin();
    }
    ~Turn() {
      impl_.connection_.end();
      impl_.busy_ = false;
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    Impl& impl_;
  };

  /// Stops the events after abort(): one read may bring many, and handling one may call abort().
  OnNamedEvent until_aborted(OnNamedEvent on_event) {
    if (!on_event) { return on_event; }
    return [this, on_event = std::move(on_event)](std::string_view name, std::string_view data) {
      return !connection_.broken() && on_event(name, data) && !connection_.broken();
    };
  }

  asio::awaitable<Result<HttpResponse>> attempt(const std::string& request,
                                                const HttpTransfer& transfer, ResponseBody& body) {
    if (!connection_.is_warm()) {
      const error_code ec = co_await connection_.open();
      if (ec) { co_return failed(say("cannot_connect"), ec); }
    }
    // A server that refuses a request answers and closes before it has read all of it. So look for
    // an answer even if the write failed.
    std::string with_key;
    if (!connection_.local_key().empty()) {
      with_key = request;
      with_key.insert(request.find('\n') + 1,
                      "Authorization: Bearer " + connection_.local_key() + "\r\n");
    }
    const std::string_view first = with_key.empty() ? request : with_key;
    error_code written = co_await connection_.write(first);
    for (std::size_t sent = 0; sent < transfer.more_bytes && !written;) {
      const std::string piece = transfer.read_more(sent);
      if (piece.empty()) {
        connection_.close();
        co_return about("the request's body could not be read");
      }
      MURMUR_ASSERT(piece.size() <= transfer.more_bytes - sent);
      sent += piece.size();
      written = co_await connection_.write(piece);
    }
    if (connection_.broken()) { co_return failed(say("cannot_send"), written); }
    buffer_.clear();
    std::optional<ResponseParser> parser;
    error_code ec;
    for (int i = 0; i < kInterimMax && !ec && (!parser || parser->is_interim()); ++i) {
      parser.emplace(body);
      ec = co_await read(*parser, body);
    }
    if (ec || written || !parser->is_done() || !parser->keep_alive() || buffer_.size() > 0) {
      connection_.close();
    }
    if (auto trouble = trouble_with(*parser, body, ec)) { co_return std::move(*trouble); }
    co_return HttpResponse{parser->head().status, parser->head().retry_after,
                           std::move(body).text(), parser->head().content_type};
  }

  asio::awaitable<error_code> read(ResponseParser& parser, ResponseBody& body) {
    connection_.allow_silence(timeouts_.silence);
    error_code parsed = parse(parser, buffer_);
    while (!parsed && !parser.is_done()) {
      const std::size_t room = kBufferBytesMax - buffer_.size();
      if (room == 0) { co_return http::error::header_limit; }
      const auto space = buffer_.prepare(std::min(room, kReadBytes));
      const auto [ec, n] = co_await connection_.read_some(space);
      if (ec == asio::error::eof && parser.got_some()) {
        parser.put_eof(parsed);
        co_return parsed;
      }
      if (ec) { co_return ec; }
      buffer_.commit(n);
      const bool was_done = body.done();
      parsed = parse(parser, buffer_);
      if (!body.done()) { connection_.sign_of_life(); }
      if (body.done() && !was_done) {
        connection_.allow_silence(std::min(kEndMax, timeouts_.silence));
      }
    }
    co_return parsed;
  }

  std::optional<Error> trouble_with(const ResponseParser& parser, const ResponseBody& body,
                                    const error_code& ec) const {
    if (connection_.broken() == asio::error::operation_aborted) { return about("aborted"); }
    if (!body.error().empty()) { return about(body.error()); }
    if (body.refused() || body.done()) { return std::nullopt; }  // the caller has all it wants
    if (!ec && parser.is_done() && !parser.is_interim()) { return std::nullopt; }
    if (connection_.bytes().received == 0) { return failed(say("no_response"), ec); }
    const bool is_cut = !ec || ec == http::error::partial_message || !is_http(ec);
    if (is_cut) { return failed(say("response_broke_off"), ec); }
    return failed("its answer is not HTTP/1.1", ec);
  }

  [[nodiscard]] Error failed(const Sentence& what, const error_code& ec) const {
    if (connection_.broken() == asio::error::operation_aborted) { return about("aborted"); }
    Sentence text = what;
    if (const std::string trouble = connection_.trouble(); !trouble.empty()) {
      text = trouble;
    } else if (connection_.broken()) {
      text = say("about", what, say("silence"));
    } else if (ec && ec != asio::error::eof && ec != http::error::partial_message) {
      text = say("about", what, ec.message());
    }
    return about(text);
  }

  [[nodiscard]] Error about(const Sentence& what) const {
    return Error{say("about", shown_, what)};
  }

  Endpoint endpoint_;
  std::string shown_;  // in errors
  HttpTimeouts timeouts_;
  std::string authorization_;
  Connection connection_;
  boost::beast::flat_buffer buffer_;
  bool busy_ = false;
  bool aborted_ = false;
};

HttpClient::HttpClient(asio::any_io_executor executor, Endpoint endpoint, HttpTimeouts timeouts,
                       TransportSecurity security)
    : impl_(std::make_shared<Impl>(std::move(executor), std::move(endpoint), timeouts,
                                   std::move(security))) {}

HttpClient::~HttpClient() {
  if (impl_ != nullptr) { impl_->abort(); }
}

HttpClient::HttpClient(HttpClient&&) noexcept = default;

HttpClient& HttpClient::operator=(HttpClient&& other) noexcept {
  if (impl_ != nullptr && impl_ != other.impl_) { impl_->abort(); }
  impl_ = std::move(other.impl_);
  return *this;
}

asio::awaitable<Result<HttpResponse>> HttpClient::fetch(HttpRequest request,
                                                        std::size_t body_bytes_max) {
  return Impl::exchange(impl_, std::move(request), body_bytes_max, nullptr, nullptr, {});
}

asio::awaitable<Result<HttpResponse>> HttpClient::transfer(HttpRequest request,
                                                           HttpTransfer transfer) {
  constexpr std::size_t kStoredBytesMax = 64U << 20U;
  return Impl::exchange(impl_, std::move(request), kStoredBytesMax, nullptr, nullptr,
                        std::move(transfer));
}

asio::awaitable<Result<HttpResponse>> HttpClient::stream(HttpRequest request, OnEvent on_event,
                                                         OnHead on_head) {
  constexpr std::size_t kOtherBodyMax = 1U << 20U;  // an error, or the wrong page
  OnNamedEvent any_name = [on_event = std::move(on_event)](
                              std::string_view, std::string_view data) { return on_event(data); };
  return Impl::exchange(impl_, std::move(request), kOtherBodyMax, std::move(any_name),
                        std::move(on_head), {});
}

asio::awaitable<Result<HttpResponse>> HttpClient::stream_named(HttpRequest request,
                                                               OnNamedEvent on_event,
                                                               std::size_t other_body_bytes_max) {
  return Impl::exchange(impl_, std::move(request), other_body_bytes_max, std::move(on_event),
                        nullptr, {});
}

void HttpClient::authorize(std::string authorization) {
  impl_->authorize(std::move(authorization));
}

void HttpClient::allow_silence(Duration silence_max) { impl_->allow_silence(silence_max); }
void HttpClient::abort() { impl_->abort(); }

ByteCount HttpClient::bytes() const { return impl_->bytes(); }

}  // namespace murmur::net
