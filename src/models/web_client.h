#pragma once

#include <curl/curl.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/hub.h"
#include "models/transfer_error.h"
#include "models/web_head.h"

namespace murmur::models {

/// Gets files from the hub and other web servers with libcurl, one at a time; each call blocks.
/// Uses the proxies that HTTPS_PROXY and the like name. Follows redirects, but never from https to
/// http, and sends the hub's token to no other server. If the hub refuses the token, it asks
/// once more without it.
class WebClient {
 public:
  static constexpr int kRedirectsMax = 10;

  /// `hub` must outlive the client. `go_on` is called at least once a second; returning false ends
  /// the request. A request also ends after too much silence, but its total time is not limited.
  WebClient(const Hub& hub, std::function<bool()> go_on,
            std::chrono::seconds silence_max = std::chrono::seconds(30));
  WebClient(const WebClient&) = delete;
  WebClient& operator=(const WebClient&) = delete;

  /// Called for each response head: those of redirects, then the last one. Returning false ends the
  /// request there, which is not an error.
  using OnHead = std::function<bool(const WebHead& head)>;
  /// Takes the next bytes of the last response's body. Returning false ends the request, which is
  /// not an error.
  using OnBytes = std::function<bool(std::string_view bytes)>;
  /// Returns the last head, whatever its status. `fields` are headers like "Range: bytes=5-".
  [[nodiscard]] Result<WebHead, TransferError> get(std::string url,
                                                   const std::vector<std::string>& fields,
                                                   const OnHead& on_head, const OnBytes& on_bytes);

  /// Returns how many bytes of bodies have arrived since the beginning.
  [[nodiscard]] std::uint64_t received() const { return received_; }

 private:
  class Response;
  /// Sends one request, and returns when `response` has ended.
  CURLcode exchange(const std::string& url, const std::vector<std::string>& fields,
                    const std::string& token, Response& response);
  /// Explains why a request to `url` has failed.
  [[nodiscard]] TransferError error_of(CURLcode code, const std::string& url) const;

  const Hub& hub_;
  std::function<bool()> go_on_;
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl_;
  std::array<char, CURL_ERROR_SIZE> problem_{};  // libcurl's text about the last error
  bool contacted_ = false;                       // whether a server has answered
  std::uint64_t received_ = 0;
};

}  // namespace murmur::models
