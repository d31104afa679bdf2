#include "server/http/gate.h"

#include <algorithm>
#include <array>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <boost/beast/core/string.hpp>
#include <utility>

#include "base/encoding.h"
#include "base/key_spelling.h"
#include "base/mime.h"
#include "base/say.h"
#include "base/text.h"
#include "net/crypto/sha256.h"
#include "server/admin/page.h"
#include "server/attachments/file_loader.h"
#include "server/chat/verdict.h"

namespace murmur::http {
namespace {

bool is_visible_ascii(char c) { return c > ' ' && c <= '~'; }

std::string key_digest(std::string_view key) {
  crypto::Sha256 hash;
  hash.add(key);
  return hash.finish();
}

/// Compares every byte, wherever the first difference is. Requires equal sizes.
bool equal_in_constant_time(std::string_view a, std::string_view b) {
  unsigned difference = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    difference |= static_cast<unsigned char>(a[i]) ^ static_cast<unsigned char>(b[i]);
  }
  return difference == 0;
}

}  // namespace

Result<void> check_api_key(std::string_view key) {
  if (key.size() < kApiKeyBytesMin || key.size() > kApiKeyBytesMax) {
    return Error{"a key must have " + std::to_string(kApiKeyBytesMin) + " to " +
                 std::to_string(kApiKeyBytesMax) + " characters; this one has " +
                 std::to_string(key.size())};
  }
  if (!std::all_of(key.begin(), key.end(), is_visible_ascii)) {
    return Error{"a key must consist of visible ASCII characters, without spaces"};
  }
  return {};
}

Result<std::vector<std::string>> parse_api_keys(std::string_view text) {
  std::vector<std::string> keys;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = trimmed(take_before(text, "\n"));
    if (line.empty() || line.starts_with('#')) { continue; }
    if (const auto good = check_api_key(line); !good) {
      return Error{"line " + std::to_string(number) + ": " + good.error().message};
    }
    keys.emplace_back(line);
  }
  if (keys.empty()) { return Error{"it contains no key; create one with openssl rand -hex 24"}; }
  return keys;
}

ApiKeys::ApiKeys(const std::vector<std::string>& keys) {
  for (const std::string& key : keys) { digests_.push_back(key_digest(key)); }
}

bool ApiKeys::hold(std::string_view key) const {
  const std::string shown = key_digest(key);
  bool found = false;
  for (const std::string& digest : digests_) { found |= equal_in_constant_time(digest, shown); }
  if (found && on_use) { on_use(); }
  return found;
}

namespace {

bool may_stand_in_authority(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
         std::string_view("-._~:[]").find(c) != std::string_view::npos;
}

}  // namespace

Result<std::string> parse_origin(std::string_view text) {
  std::string origin = lowered(text);
  const auto scheme = origin.find("://");
  if (scheme == origin.npos || scheme == 0) {
    return Error{"an origin must have the form https://host or http://host:port"};
  }
  const std::string_view authority = std::string_view(origin).substr(scheme + 3);
  const bool is_host =
      !authority.empty() && std::all_of(authority.begin(), authority.end(), may_stand_in_authority);
  if (!is_host) { return Error{"after https:// an origin can have only a host and a port"}; }
  return Result<std::string>(boost::system::in_place_value, std::move(origin));
}

bool AllowedOrigins::hold(std::string_view origin) const {
  return std::find(origins_.begin(), origins_.end(), lowered(origin)) != origins_.end();
}

std::string cross_origin_lines(const Request& request, const AllowedOrigins& allowed) {
  if (!allowed.any()) { return {}; }
  // Needed without permission too: a cache must not give one page's answer to another.
  std::string lines = "Vary: Origin\r\n";
  if (!allowed.hold(request.origin)) { return lines; }
  lines += "Access-Control-Allow-Origin: " + request.origin + "\r\n";
  return lines +
         "Access-Control-Expose-Headers: Retry-After, X-Request-Id, Murmur-Truncated, "
         "Idempotent-Replayed\r\n";
}

bool is_preflight(const Request& request) {
  return request.method == "OPTIONS" && !request.origin.empty() &&
         !request.preflight_method.empty();
}

Response preflight_response(const Request& request) {
  Response response{.content_type = {}};
  response.more_headers = "Access-Control-Allow-Methods: GET, HEAD, POST, DELETE\r\n";
  // Allow whatever clients send: OpenAI's and Anthropic's have a dozen headers of their own.
  if (!request.preflight_headers.empty()) {
    response.more_headers += "Access-Control-Allow-Headers: " + request.preflight_headers + "\r\n";
  }
  response.more_headers += "Access-Control-Max-Age: 600\r\n";
  return response;
}

namespace {

/// Returns the host of "host", "host:port", "[v6]" or "[v6]:port".
std::string_view without_port(std::string_view authority) {
  if (!authority.starts_with('[')) { return authority.substr(0, authority.find(':')); }
  const auto end = authority.find(']');
  return end == authority.npos ? authority : authority.substr(1, end - 1);
}

openai::ApiError forbidden(std::string message, std::string code) {
  return {.status = 403, .message = std::move(message), .code = std::move(code)};
}

bool may_stand_in_name(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-' || c == '.' || c == '_';
}

/// Returns whether no web site can have this name, given in lower case. The top-level domains
/// `localhost` and `internal` are reserved; host.docker.internal and the like mean this machine,
/// seen from a container.
bool is_private(std::string_view name) {
  return name == "localhost" || name.ends_with(".localhost") ||
         (name.starts_with("host.") && name.ends_with(".internal"));
}

/// Checks the `Host` header, which may have a port, of a request to a node on loopback.
std::optional<openai::ApiError> host_refusal(std::string_view host,
                                             const std::vector<std::string>& own_names) {
  boost::system::error_code ec;
  boost::asio::ip::make_address(without_port(host), ec);
  if (!ec) { return std::nullopt; }
  const Result<std::string> name = parse_host_name(without_port(host));
  if (!name) { return forbidden("the Host header names no host", "host_not_allowed"); }
  const bool is_own = std::find(own_names.begin(), own_names.end(), *name) != own_names.end();
  if (is_own || is_private(*name)) { return std::nullopt; }
  return forbidden(*name +
                       " is not a host name of this node, so a web site may have forged the "
                       "request; if the name is yours, start the node with --host-name " +
                       *name,
                   "host_not_allowed");
}

bool same_origin(const Request& request) {
  const std::string_view origin = request.origin;
  const auto scheme = origin.find("://");
  return scheme != origin.npos && boost::beast::iequals(origin.substr(scheme + 3), request.host);
}

bool is_owners(std::string_view path) {
  return path.starts_with("/murmur/") && path != kUploadPath && path != kVerdictPath &&
         !path.starts_with(kChatPrefix);
}

/// Returns the key of "Bearer KEY" (RFC 6750 2.1); empty for anything else.
std::string_view bearer_of(std::string_view authorization) {
  constexpr std::string_view kScheme = "Bearer ";
  if (!boost::beast::iequals(authorization.substr(0, kScheme.size()), kScheme)) { return {}; }
  authorization.remove_prefix(kScheme.size());
  const auto first = authorization.find_first_not_of(' ');
  return first == authorization.npos ? std::string_view() : authorization.substr(first);
}

}  // namespace

Result<std::string> parse_host_name(std::string_view text) {
  constexpr std::size_t kNameBytesMax = 253;  // of a DNS name
  std::string name = lowered(text);
  const bool is_name = !name.empty() && name.size() <= kNameBytesMax &&
                       std::all_of(name.begin(), name.end(), may_stand_in_name);
  if (!is_name) {
    return Error{"a host name must have the form desk.example, without http:// or a port"};
  }
  return Result<std::string>(boost::system::in_place_value, std::move(name));
}

std::optional<openai::ApiError> refusal(const Request& request, bool on_loopback,
                                        const AllowedOrigins& allowed,
                                        const std::vector<std::string>& own_names) {
  const bool is_allowed = allowed.hold(request.origin) && !is_owners(request.path);
  if (!request.origin.empty() && !same_origin(request) && !is_allowed) {
    return forbidden(
        "web pages of other origins may not use this node; allow one with --allow-origin",
        "origin_not_allowed");
  }
  if (on_loopback && !request.host.empty()) {
    if (auto refused = host_refusal(request.host, own_names)) { return refused; }
  }
  // A file has its own type. Only a page that names its origin, checked above, may send one.
  const bool is_upload =
      (takes_a_file(request.path) || request.path == kFilesPath) && !request.origin.empty();
  if (request.method == "POST" && request.is_from_browser && !request.content_type.empty() &&
      !says_json(request) && !is_upload) {
    return openai::ApiError{.status = 415,
                            .message = "Content-Type must be application/json",
                            .code = "unsupported_media_type"};
  }
  return std::nullopt;
}

bool came_by_proxy(const Request& request, std::uint16_t own_port) {
  const std::string name = lowered(without_port(request.host));
  boost::system::error_code ec;
  const bool names_loopback = boost::asio::ip::make_address(name, ec).is_loopback();
  const bool names_port =
      request.host.ends_with(":" + std::to_string(own_port)) ||
      ((own_port == 80 || own_port == 443) && name.size() == request.host.size());
  return request.is_forwarded ||
         !(name.empty() || is_private(name) || names_loopback || names_port);
}

bool may_name_web_site(const Request& request, const std::vector<std::string>& own_names) {
  const std::string name = lowered(without_port(request.host));
  if (name.find('.') == std::string::npos || !host_refusal(request.host, own_names)) {
    return false;
  }
  boost::system::error_code ignored;  // an empty name matches no host
  const std::string machine = lowered(boost::asio::ip::host_name(ignored));
  return !name.starts_with(machine.substr(0, machine.find('.')) + '.') &&
         std::ranges::none_of(std::array{".local", ".lan", ".home", ".home.arpa", ".internal"},
                              [&](const char* domain) { return name.ends_with(domain); });
}

bool shows_key(const Request& request, const ApiKeys& keys) {
  if (!keys.needed()) { return true; }
  return keys.hold(bearer_of(request.authorization)) || keys.hold(request.api_key);
}

std::string owner_of(const Request& request, const ApiKeys& keys) {
  if (!keys.needed() || !keys.shared_owner.empty()) { return keys.shared_owner; }
  const std::string_view bearer = bearer_of(request.authorization);
  return to_hex(key_digest(keys.hold(bearer) ? bearer : std::string_view(request.api_key)));
}

std::optional<openai::ApiError> key_refusal(const Request& request, const ApiKeys& keys) {
  const bool is_open = request.path == "/health" || request.path == "/v1/health" ||
                       request.path == kPhoneCertificatePath || is_preflight(request) ||
                       (is_page(request.path) &&
                        (request.path != "/" || (request.wants_page && !page_files().empty())));
  if (is_open || shows_key(request, keys)) { return std::nullopt; }
  const bool shows_none = request.authorization.empty() && request.api_key.empty();
  return openai::ApiError{.status = 401,
                          .message = shows_none ? say("key_required") : say("key_wrong"),
                          .type = "authentication_error",
                          .code = "invalid_api_key"};
}

bool says_json(const Request& request) {
  std::string_view type = request.content_type;
  return header_token(take_before(type, ";")) == "application/json";
}

bool asks_for_proposal(const Request& request) {
  return request.is_proposal && request.method == "POST" && request.path == "/v1/chat/completions";
}

openai::ApiError proposals_only() {
  return forbidden(
      "this port only answers peers that ask for proposals (POST /v1/chat/completions with a "
      "Murmur-Run header); the node's API is on another port",
      "proposals_only");
}

}  // namespace murmur::http
