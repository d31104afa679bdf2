#include "net/tls_certificate.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <boost/asio/ssl/error.hpp>

#include "base/result.h"
#include "net/asio.h"
#include "net/tls_context.h"

namespace murmur::net {
namespace {

namespace ssl = boost::asio::ssl;

void set_server_rules(SSL_CTX* context) {
  MURMUR_ASSERT(SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1);
  // Clients keep the state for resumption in their tickets; the server stores none.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);  // streams are idle most of the time
}

Error wrong(const NamedPem& pem, const std::string& what, const error_code& ec) {
  return Error{pem.name + " " + what + ": " + ec.message()};
}

bool says_keys_differ(const error_code& ec) {
  const auto code = static_cast<unsigned long>(ec.value());
  return ERR_GET_LIB(code) == ERR_LIB_X509 && (ERR_GET_REASON(code) == X509_R_KEY_VALUES_MISMATCH ||
                                               ERR_GET_REASON(code) == X509_R_KEY_TYPE_MISMATCH);
}

/// Returns an empty text if the certificate is valid today.
std::string trouble_with_dates(const X509* certificate) {
  if (X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0) { return "has expired"; }
  if (X509_cmp_current_time(X509_get0_notBefore(certificate)) > 0) { return "is not valid yet"; }
  return {};
}

}  // namespace

TlsCertificate::TlsCertificate() : context_(std::make_unique<Context>()) {}
TlsCertificate::~TlsCertificate() = default;

Result<TlsCertificatePtr> TlsCertificate::from_pem(const NamedPem& certificate,
                                                   const NamedPem& key) {
  const std::shared_ptr<TlsCertificate> made(new TlsCertificate);
  ssl::context& context = made->context_->it;
  set_server_rules(context.native_handle());
  error_code ec;
  context.use_certificate_chain(asio::buffer(certificate.text), ec);
  if (ec) { return wrong(certificate, "contains no usable PEM certificate", ec); }
  // Else OpenSSL would ask for it on the terminal.
  context.set_password_callback(
      [](std::size_t, ssl::context::password_purpose) { return std::string(); }, ec);
  context.use_private_key(asio::buffer(key.text), ssl::context::pem, ec);
  const bool is_read = !ec || says_keys_differ(ec);
  if (!is_read) { return wrong(key, "contains no PEM private key without a password", ec); }
  if (ec || SSL_CTX_check_private_key(context.native_handle()) != 1) {
    return Error{"the key in " + key.name + " does not match the certificate in " +
                 certificate.name};
  }
  const std::string trouble = trouble_with_dates(SSL_CTX_get0_certificate(context.native_handle()));
  if (!trouble.empty()) {
    made->warning_ = "the certificate in " + certificate.name + " " + trouble;
  }
  return TlsCertificatePtr(made);
}

namespace {

using boost::system::error_code;

bool is_openssls(const error_code& ec) {
  return ec.category() == boost::asio::error::get_ssl_category();
}

int reason_of(const error_code& ec) {
  return ERR_GET_REASON(static_cast<unsigned long>(ec.value()));
}

/// Returns whether the other side has sent an alert that rejects our certificate.
bool is_about_our_certificate(const error_code& ec) {
  if (!is_openssls(ec)) { return false; }
  const int alert = reason_of(ec) - SSL_AD_REASON_OFFSET;
  const bool is_certificate_alert =
      alert >= SSL3_AD_BAD_CERTIFICATE && alert <= SSL3_AD_CERTIFICATE_UNKNOWN;
  return is_certificate_alert || alert == SSL_AD_UNKNOWN_CA || alert == SSL_AD_ACCESS_DENIED ||
         alert == TLS13_AD_CERTIFICATE_REQUIRED;
}

constexpr const char* kNotAccepted = "it does not accept this node's identity";

}  // namespace

std::string certificate_trouble(long verdict) {
  switch (verdict) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH: return "its certificate is for another host";
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "its certificate is not valid today; is this machine's clock right?";
    default:
      return std::string("its certificate is not trusted (") +
             X509_verify_cert_error_string(verdict) +
             "); install ca-certificates, or set SSL_CERT_FILE to the authority's certificate file";
  }
}

std::string handshake_trouble(const error_code& ec) {
  if (is_about_our_certificate(ec)) { return kNotAccepted; }
  if (!is_openssls(ec)) { return "it broke off the TLS handshake"; }
  switch (reason_of(ec)) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED: return "the peer's identity is not the one it announced";
    case SSL_R_WRONG_VERSION_NUMBER:
    case SSL_R_PACKET_LENGTH_TOO_LONG: return "it does not speak TLS";
    default: return "the TLS handshake failed: " + ec.message();
  }
}

bool is_plain_http(const error_code& ec) {
  return is_openssls(ec) && reason_of(ec) == SSL_R_HTTP_REQUEST;
}

std::string stream_trouble(const error_code& ec) {
  if (is_about_our_certificate(ec)) { return kNotAccepted; }
  return is_openssls(ec) ? "TLS failed: " + ec.message() : "";
}

}  // namespace murmur::net
