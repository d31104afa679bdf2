#include "models/web_client.h"

#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include <utility>

#include "base/result.h"
#include "base/say.h"
#include "models/url.h"
#include "net/tls_certificate.h"
#include "platform/sockets.h"

namespace murmur::models {
namespace {

constexpr long kConnectSecondsMax = 20;

/// Trusts the authorities in SSL_CERT_FILE and SSL_CERT_DIR, or else the system's.
CURLcode trust_as_openssl(CURL* /*curl*/, void* context, void* /*unused*/) {
  platform::trust_system_authorities(static_cast<SSL_CTX*>(context));
  return CURLE_OK;  // without any, the handshake says so
}

int check_progress(void* go_on, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return (*static_cast<std::function<bool()>*>(go_on))() ? 0 : 1;
}

using FieldList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

void add(FieldList& list, const std::string& field) {
  list.reset(curl_slist_append(list.release(), field.c_str()));
}

std::string certificate_error(CURL* curl) {
  long verdict = 0;
  curl_easy_getinfo(curl, CURLINFO_SSL_VERIFYRESULT, &verdict);
  // libcurl itself compares the host's name, after OpenSSL has accepted the certificate.
  const bool is_accepted = verdict <= X509_V_ERR_UNSPECIFIED;
  return net::certificate_trouble(is_accepted ? X509_V_ERR_HOSTNAME_MISMATCH : verdict);
}

}  // namespace

/// The response to one request, while it arrives.
class WebClient::Response {
 public:
  Response(WebClient& client, const OnHead& on_head, const OnBytes& on_bytes)
      : client_(client),
        on_head_(on_head),
        on_bytes_(on_bytes) {}

  /// Gets the body from libcurl piece by piece. Returning less than `bytes` ends the request.
  static std::size_t take_body(const char* data, std::size_t, std::size_t bytes, void* response) {
    auto& self = *static_cast<Response*>(response);
    self.take_head();
    if (self.refused_ || self.head_.is_redirect()) { return 0; }
    self.client_.received_ += bytes;
    return self.on_bytes_({data, bytes}) ? bytes : 0;
  }

  /// Reads the head unless that is done: before the body, or at the end of a response without one.
  void take_head() {
    if (head_.status != 0) { return; }
    CURL* const curl = client_.curl_.get();
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    head_.status = static_cast<unsigned>(status);
    curl_header* field = nullptr;
    while ((field = curl_easy_nextheader(curl, CURLH_HEADER, -1, field)) != nullptr) {
      head_.fields.emplace_back(field->name, field->value);
    }
    client_.contacted_ = true;
    refused_ = !on_head_(head_);
  }

  [[nodiscard]] const WebHead& head() const { return head_; }
  [[nodiscard]] bool refused() const { return refused_; }

 private:
  WebClient& client_;
  const OnHead& on_head_;
  const OnBytes& on_bytes_;
  WebHead head_;
  bool refused_ = false;  // by on_head_
};

WebClient::WebClient(const Hub& hub, std::function<bool()> go_on, std::chrono::seconds silence_max)
    : hub_(hub),
      go_on_(std::move(go_on)),
      curl_(curl_easy_init(), &curl_easy_cleanup) {
  const auto set = [this](CURLoption option, auto value) {
    MURMUR_ASSERT(curl_easy_setopt(curl_.get(), option, value) == CURLE_OK);
  };
  set(CURLOPT_USERAGENT, "murmur");
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});  // or later
  set(CURLOPT_CAINFO, nullptr);
  set(CURLOPT_CAPATH, nullptr);
  set(CURLOPT_SSL_CTX_FUNCTION, &trust_as_openssl);
  set(CURLOPT_CONNECTTIMEOUT, kConnectSecondsMax);
  set(CURLOPT_LOW_SPEED_LIMIT, 1L);  // bytes per second: less is silence
  set(CURLOPT_LOW_SPEED_TIME, static_cast<long>(silence_max.count()));
  set(CURLOPT_QUICK_EXIT, 1L);  // Ctrl-C does not wait for a name server
  set(CURLOPT_ERRORBUFFER, problem_.data());
  set(CURLOPT_NOPROGRESS, 0L);
  set(CURLOPT_XFERINFOFUNCTION, &check_progress);
  set(CURLOPT_XFERINFODATA, &go_on_);
  set(CURLOPT_WRITEFUNCTION, &Response::take_body);
}

Result<WebHead, TransferError> WebClient::get(std::string url,
                                              const std::vector<std::string>& fields,
                                              const OnHead& on_head, const OnBytes& on_bytes) {
  bool is_token_refused = false;  // an expired one is refused even for a public model
  for (int redirects = 0; redirects <= kRedirectsMax; ++redirects) {
    const std::string token = is_token_refused ? "" : authorization(hub_, url);
    const OnHead on_other_head = [&](const WebHead& head) {
      return (token.empty() || head.status != 401) && on_head(head);
    };
    Response response(*this, on_other_head, on_bytes);
    const CURLcode code = exchange(url, fields, token, response);
    // A write error means that take_body() ended the request.
    if (code != CURLE_OK && code != CURLE_WRITE_ERROR) { return error_of(code, url); }
    response.take_head();
    if (!token.empty() && response.head().status == 401) {
      is_token_refused = true;
      continue;
    }
    if (response.refused() || !response.head().is_redirect()) { return response.head(); }
    const std::string from = origin_of(url) + ": redirects ";
    const auto next = parse_url(std::string(response.head().field("location")), url);
    if (!next) { return TransferError{from + "to an invalid URL: " + next.error().message}; }
    if (url.starts_with("https:") && !next->starts_with("https:")) {
      return TransferError{from + "from https to http, which is not allowed"};
    }
    url = *next;
  }
  return TransferError{origin_of(url) + ": redirects too many times"};
}

CURLcode WebClient::exchange(const std::string& url, const std::vector<std::string>& fields,
                             const std::string& token, Response& response) {
  FieldList list(nullptr, &curl_slist_free_all);
  add(list, "Accept-Encoding: identity");  // ranges and hashes are those of the unencoded file
  for (const std::string& field : fields) { add(list, field); }
  if (!token.empty()) { add(list, "Authorization: " + token); }
  CURL* const curl = curl_.get();
  curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl, CURLOPT_HTTPHEADER, list.get());
  // A proxy must not get a token that goes to this machine without TLS.
  curl_easy_setopt(curl, CURLOPT_PROXY, is_local(url) ? "" : nullptr);
  curl_easy_setopt(curl, CURLOPT_WRITEDATA, &response);
  problem_[0] = '\0';
  return curl_easy_perform(curl);
}

TransferError WebClient::error_of(CURLcode code, const std::string& url) const {
  long request_bytes = 0;
  long proxy_status = 0;
  curl_easy_getinfo(curl_.get(), CURLINFO_REQUEST_SIZE, &request_bytes);
  curl_easy_getinfo(curl_.get(), CURLINFO_HTTP_CONNECTCODE, &proxy_status);
  const auto at_server = [&url](const Sentence& what) {
    return say("about", origin_of(url), what);
  };
  const std::string why = problem_[0] == '\0' ? curl_easy_strerror(code) : problem_.data();
  if (proxy_status >= 300) {
    return {at_server(say("proxy_refuses", proxy_status)),
            may_pass(static_cast<unsigned>(proxy_status)),
            {}};
  }
  // If no server has answered yet, there may be no network, or the name may be wrong.
  const bool is_connected = request_bytes > 0;
  const bool is_temporary = is_connected || contacted_;
  switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST: return {at_server(say("host_not_found")), is_temporary, {}};
    case CURLE_COULDNT_CONNECT:
    case CURLE_GOT_NOTHING:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_PARTIAL_FILE:
    case CURLE_RECV_ERROR:
    case CURLE_SEND_ERROR: {
      const Sentence lost =
          code == CURLE_OPERATION_TIMEDOUT ? say("silence") : say("transfer_broke_off");
      const Sentence what = is_connected ? lost : say("cannot_connect");
      return {at_server(say("with_detail", what, why)), is_temporary, {}};
    }
    case CURLE_PEER_FAILED_VERIFICATION: return {at_server(certificate_error(curl_.get()))};
    default: return {at_server(why)};
  }
}

}  // namespace murmur::models
