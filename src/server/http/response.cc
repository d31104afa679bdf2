#include "server/http/response.h"

#include <array>
#include <boost/beast/http/status.hpp>
#include <charconv>

#include "api/ollama/ollama.h"
#include "node/wire/load.h"

namespace murmur::http {
namespace {

std::string status_line(unsigned status) {
  namespace beast = boost::beast::http;
  const auto reason = beast::obsolete_reason(beast::int_to_status(status));
  std::string line = "HTTP/1.1 " + std::to_string(status) + " ";
  line.append(reason.data(), reason.size());
  return line + "\r\nServer: murmur/" MURMUR_VERSION "\r\n";
}

void append_connection_headers(std::string& out, const Framing& framing) {
  if (!framing.request_id.empty()) { out += "X-Request-Id: " + framing.request_id + "\r\n"; }
  if (!framing.load.empty()) {
    out.append(wire::kLoadHeader).append(": ").append(framing.load).append("\r\n");
  }
  out += framing.cross_origin;
  if (!framing.keep_alive) { out += "Connection: close\r\n"; }
}

}  // namespace

Response error_response(const openai::ApiError& error, openai::ApiFormat api_format) {
  if (openai::is_ollama(api_format)) {
    return {.status = error.status, .body = openai::to_ollama_json(error)};
  }
  const bool anthropic = api_format == openai::ApiFormat::Messages;
  return {.status = error.status,
          .body = anthropic ? openai::to_messages_json(error) : openai::to_json(error)};
}

Response failure_response(const Failure& failure, openai::ApiFormat api_format) {
  Response response = error_response(openai::to_api_error(failure), api_format);
  response.retry_after = failure.retry_after;
  return response;
}

Response retry_if_busy(Response response) {
  if (response.status == 429 || response.status == 503) { response.retry_after = 1s; }
  return response;
}

Response engine_failure_response(const Failure& failure, openai::ApiFormat api_format) {
  const bool is_too_long = failure.kind == FailureKind::ContextExceeded;
  if (failure.said == nullptr || openai::is_ollama(api_format) ||
      (is_too_long && api_format == openai::ApiFormat::Messages)) {
    return failure_response(failure, api_format);
  }
  Response response{.status = failure.said->status,
                    .body = failure.said->body,
                    .retry_after = failure.retry_after};
  // OpenAI's clients expect a code here, where llama-server's chat repeats the status.
  if (api_format == openai::ApiFormat::Chat && is_too_long) {
    auto coded = openai::with_code(response.body, to_string(failure.kind));
    if (!coded) { return failure_response(failure, api_format); }
    response.body = *std::move(coded);
  }
  return response;
}

std::string to_bytes(const Response& response, const Framing& framing) {
  std::string out = status_line(response.status);
  if (!response.content_type.empty()) { out += "Content-Type: " + response.content_type + "\r\n"; }
  out += "Content-Length: " + std::to_string(response.body.size()) + "\r\n";
  if (!response.allow.empty()) { out += "Allow: " + response.allow + "\r\n"; }
  if (response.retry_after > Duration::zero()) {
    const auto wait = std::chrono::ceil<std::chrono::seconds>(response.retry_after);
    out += "Retry-After: " + std::to_string(wait.count()) + "\r\n";
  }
  out += response.more_headers;
  append_connection_headers(out, framing);
  out += "\r\n";
  if (!framing.head_only) { out += response.body; }
  return out;
}

std::string stream_head(const Framing& framing, std::string_view content_type,
                        std::string_view more_headers) {
  std::string out = status_line(200);
  out.append("Content-Type: ").append(content_type).append("\r\n");
  // Without these, nginx buffers the answer, and so does anything that compresses on the way.
  out += "Cache-Control: no-store, no-transform\r\nX-Accel-Buffering: no\r\n";
  if (!framing.http_1_0) { out += "Transfer-Encoding: chunked\r\n"; }
  out += more_headers;
  append_connection_headers(out, framing);
  return out + "\r\n";
}

void append_stream_data(std::string& out, std::string_view data, const Framing& framing) {
  if (framing.http_1_0) {
    out += data;
    return;
  }
  std::array<char, 16> size{};
  const auto [end, ec] = std::to_chars(size.begin(), size.end(), data.size(), 16);
  out.append(size.data(), static_cast<std::size_t>(end - size.data()));
  out += "\r\n";
  out += data;
  out += "\r\n";
}

void append_stream_end(std::string& out, const Framing& framing) {
  if (!framing.http_1_0) { out += "0\r\n\r\n"; }
}

void append_broken_end(std::string& out, const Framing& framing) {
  // In HTTP/1.1 the last chunk is missing. HTTP/1.0, which nginx speaks to its servers by default,
  // has no such mark: there the body must not be valid JSON.
  if (framing.http_1_0) { out += "\nThe request failed.\n"; }
}

}  // namespace murmur::http
