#include "models/hub.h"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "base/key_spelling.h"
#include "base/say.h"
#include "base/text.h"
#include "base/text_decoder.h"
#include "models/url.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

constexpr const char* kEndpoint = "https://huggingface.co";
constexpr std::size_t kTokenBytesMax = 4096;

std::string value_of(const Environment& environment, const char* name) {
  return environment(name).value_or("");
}

std::string token_path(const Environment& environment) {
  if (std::string path = value_of(environment, "HF_TOKEN_PATH"); !path.empty()) { return path; }
  if (const std::string home = value_of(environment, "HF_HOME"); !home.empty()) {
    return home + "/token";
  }
  if (const std::string cache = value_of(environment, "XDG_CACHE_HOME"); !cache.empty()) {
    return cache + "/huggingface/token";
  }
  const std::string home = value_of(environment, platform::kHomeVariable);
  return home.empty() ? "" : home + "/.cache/huggingface/token";
}

Result<std::string> find_token(const Environment& environment) {
  std::string from = "HF_TOKEN";
  std::string token(trimmed(value_of(environment, "HF_TOKEN")));
  if (token.empty()) {
    from = token_path(environment);
    const auto text = read_file(from, kTokenBytesMax);
    if (text) {  // without a file there is no token
      const auto decoded = decode_text(*text, Alphabet::Ascii);
      token = trimmed(decoded ? *decoded : *text);
    }
  }
  const bool good =
      token.size() <= kTokenBytesMax &&
      std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c < '\x7f'; });
  if (!good) { return Error{from + " does not contain a valid token: a token is one word"}; }
  return Result<std::string>(boost::system::in_place_value, std::move(token));
}

std::string below(const Hub& hub, const std::string& path) {
  return hub.endpoint.substr(0, hub.endpoint.find_last_not_of('/') + 1) + encoded_path(path);
}

bool is_of(const Hub& hub, const std::string& url) {
  return origin_of(hub.endpoint) == origin_of(url);
}

}  // namespace

std::optional<std::string> process_environment(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody changes it
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

Result<Hub> find_hub(const Environment& environment) {
  const std::string named(trimmed(value_of(environment, "HF_ENDPOINT")));
  const auto endpoint = parse_url(named.empty() ? kEndpoint : named);
  if (!endpoint) {
    return Error{"HF_ENDPOINT is not the address of a hub: " + endpoint.error().message};
  }
  const auto token = find_token(environment);
  if (!token) { return token.error(); }
  return Hub{*endpoint, *token};
}

std::string listing_url(const Hub& hub, const std::string& repo) {
  return below(hub, "/api/models/" + repo + "/revision/main") + "?blobs=true";
}

std::string tree_url(const Hub& hub, const std::string& repo, const std::string& revision) {
  return below(hub, "/api/models/" + repo + "/tree/" + revision) + "?recursive=true";
}

std::string file_url(const Hub& hub, const std::string& repo, const std::string& revision,
                     const std::string& path) {
  return below(hub, "/" + repo + "/resolve/" + revision + "/" + path);
}

std::string direct_url(const Hub& hub, std::string url) {
  constexpr std::string_view kPage = "/blob/";
  const std::size_t page = url.find(kPage, origin_of(url).size());
  if (is_of(hub, url) && page != std::string::npos) {
    url.replace(page, kPage.size(), "/resolve/");
  }
  return url;
}

std::string authorization(const Hub& hub, const std::string& url) {
  const bool may_know = is_of(hub, url) && keeps_secrets(url);
  return hub.token.empty() || !may_know ? "" : "Bearer " + hub.token;
}

LinkedFile linked_file(const WebHead& head) {
  return {sha256_from(head.field("x-linked-etag")), head.number("x-linked-size")};
}

std::string sha256_from(std::string_view text) {
  constexpr std::size_t kDigits = 64;
  if (text.size() == kDigits + 2 && text.front() == '"' && text.back() == '"') {
    text = text.substr(1, kDigits);
  }
  const std::string digits = lowered(text);
  const bool is_hex = digits.find_first_not_of("0123456789abcdef") == std::string::npos;
  return is_hex && digits.size() == kDigits ? digits : "";
}

Sentence refusal(const Hub& hub, const WebHead& head, const std::string& what) {
  const std::string_view code = head.field("x-error-code");
  const std::string status = " (" + std::to_string(head.status) + ")";
  if (head.status == 404) { return say("hub_not_found", what); }
  if (head.status == 429) { return say("hub_too_many_requests", what); }
  const std::string said = printable(head.field("x-error-message").substr(0, 200));
  // The hub itself would give a reason.
  if (head.status == 403 && hub.token.empty() && code.empty() && said.empty()) {
    return say("hub_blocked", what);
  }
  if (head.status == 401 || head.status == 403) {
    const bool is_gated = code == "GatedRepo";
    if (hub.token.empty()) {
      return is_gated ? say("hub_gated", what, head.status) : say("hub_private", what, head.status);
    }
    if (!keeps_secrets(hub.endpoint)) {
      return what + ": requires a token" + status +
             ", which is sent only over https; HF_ENDPOINT is " + origin_of(hub.endpoint);
    }
    return what + ": your token has no access" + status + "; accept its terms on its page there" +
           (is_gated ? "" : ", if it has any") +
           ", and check HF_TOKEN, or log in again if its token has expired";
  }
  const Sentence refused = say("hub_refused", what, head.status);
  return said.empty() ? refused : say("about", refused, said);
}

bool may_pass(unsigned status) {
  constexpr std::array<unsigned, 6> kPassing{408, 429, 500, 502, 503, 504};
  return std::find(kPassing.begin(), kPassing.end(), status) != kPassing.end();
}

}  // namespace murmur::models
