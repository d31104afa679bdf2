#include "models/url.h"

#include <curl/curl.h>

#include <memory>

#include "net/endpoint.h"

namespace murmur::models {
namespace {

using UrlParts = std::unique_ptr<CURLU, decltype(&curl_url_cleanup)>;

UrlParts no_parts() { return {curl_url(), &curl_url_cleanup}; }

/// Returns a part as libcurl writes it; empty if it is missing.
std::string part_of(const UrlParts& url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url.get(), part, &text, CURLU_NO_DEFAULT_PORT) != CURLUE_OK) { return {}; }
  const std::unique_ptr<char, decltype(&curl_free)> owner(text, &curl_free);
  return text;
}

}  // namespace

Result<std::string> parse_url(const std::string& text, const std::string& base) {
  constexpr unsigned kRules = CURLU_URLENCODE | CURLU_ALLOW_SPACE | CURLU_DISALLOW_USER;
  const UrlParts url = no_parts();
  if (!base.empty()) { curl_url_set(url.get(), CURLUPART_URL, base.c_str(), 0); }
  const CURLUcode wrong = curl_url_set(url.get(), CURLUPART_URL, text.c_str(), kRules);
  if (wrong != CURLUE_OK) {
    return Error{std::string("it is not a valid URL (") + curl_url_strerror(wrong) + ")"};
  }
  const std::string scheme = part_of(url, CURLUPART_SCHEME);
  if (scheme != "https" && scheme != "http") {
    return Error{"it must begin with https:// or http://"};
  }
  curl_url_set(url.get(), CURLUPART_FRAGMENT, nullptr, 0);
  return Result<std::string>(boost::system::in_place_value, part_of(url, CURLUPART_URL));
}

std::string origin_of(const std::string& url) {
  constexpr std::size_t kSchemeBytesMax = 8;  // "https://"
  return url.substr(0, url.find('/', kSchemeBytesMax));
}

std::string without_query(const std::string& url) { return url.substr(0, url.find('?')); }

std::string encoded_path(const std::string& path) {
  const UrlParts url = no_parts();
  curl_url_set(url.get(), CURLUPART_PATH, path.c_str(), CURLU_URLENCODE);
  return part_of(url, CURLUPART_PATH);
}

bool is_local(const std::string& url) {
  const std::string origin = origin_of(url);
  const auto server = net::parse_host_port(origin.substr(origin.find("//") + 2));
  return server && (server->host == "localhost" || net::is_loopback(server->host));
}

bool keeps_secrets(const std::string& url) { return url.starts_with("https://") || is_local(url); }

}  // namespace murmur::models
