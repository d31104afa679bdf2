#include "net/tls_issuing.h"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <map>

#include "base/encoding.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/openssl.h"

namespace murmur::net {
namespace {

/// Returns a new key with its certificate, which signs itself if `authority` is empty.
Result<std::string> certify(const std::string& authority, std::map<int, std::string> extensions,
                            std::int64_t now_s, std::chrono::days lifetime) {
  const crypto::BioPtr in(BIO_new_mem_buf(authority.c_str(), -1));
  const crypto::X509Ptr their_certificate(PEM_read_bio_X509(in.get(), nullptr, nullptr, nullptr));
  const crypto::PkeyPtr their_key(PEM_read_bio_PrivateKey(in.get(), nullptr, nullptr, nullptr));
  ERR_clear_error();
  if (!authority.empty() && !(their_certificate && their_key)) { return Error{"it is damaged"}; }
  const crypto::PkeyPtr key(EVP_EC_gen("P-256"));  // browsers take no Ed25519
  const crypto::X509Ptr made(X509_new());
  X509* const issuer = their_key ? their_certificate.get() : made.get();
  // Browsers refuse a second certificate with the issuer's name and the number of an earlier one.
  const std::string serial = to_hex(crypto::random_key().bytes().substr(0, 7));
  const std::string name = "Murmur " + serial;
  auto now = static_cast<std::time_t>(now_s);
  crypto::must(X509_set_version(made.get(), X509_VERSION_3));
  crypto::must(ASN1_INTEGER_set_uint64(X509_get_serialNumber(made.get()),
                                       std::stoull("1" + serial, nullptr, 16)));
  crypto::must(X509_NAME_add_entry_by_txt(X509_get_subject_name(made.get()), "CN", MBSTRING_ASC,
                                          crypto::octets(name), -1, -1, 0));
  crypto::must(X509_set_issuer_name(made.get(), X509_get_subject_name(issuer)));
  crypto::must(X509_set_pubkey(made.get(), key.get()));
  X509_time_adj_ex(X509_getm_notBefore(made.get()), -1, 0, &now);  // a phone's clock may be behind
  X509_time_adj_ex(X509_getm_notAfter(made.get()), static_cast<int>(lifetime.count()), 0, &now);
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, made.get(), nullptr, nullptr, 0);
  extensions.insert({{NID_ext_key_usage, "serverAuth"}, {NID_subject_key_identifier, "hash"}});
  for (const auto& [kind, text] : extensions) {
    const std::unique_ptr<X509_EXTENSION, decltype(&X509_EXTENSION_free)> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, kind, text.c_str()), X509_EXTENSION_free);
    if (!extension) { return Error{"no certificate can have " + text}; }
    crypto::must(X509_add_ext(made.get(), extension.get(), -1));
  }
  const crypto::BioPtr out(BIO_new(BIO_s_mem()));
  if (X509_sign(made.get(), their_key ? their_key.get() : key.get(), EVP_sha256()) <= 0) {
    return Error{"its key cannot sign"};
  }
  crypto::must(PEM_write_bio_X509(out.get(), made.get()));
  crypto::must(
      PEM_write_bio_PrivateKey(out.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr));
  std::string pem(BIO_ctrl_pending(out.get()), '\0');
  BIO_read(out.get(), pem.data(), static_cast<int>(pem.size()));
  return {boost::system::in_place_value, std::move(pem)};
}

}  // namespace

Result<std::string> make_authority(const std::string& subnet, std::int64_t now_s) {
  constexpr std::chrono::days kThirtyYears{30 * 365};
  return certify("",
                 {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                  {NID_key_usage, "critical,keyCertSign"},
                  {NID_name_constraints, "critical,permitted;DNS:invalid,permitted;IP:" + subnet}},
                 now_s, kThirtyYears);
}

Result<std::string> issue_certificate(const std::string& authority, const std::string& address,
                                      std::int64_t now_s) {
  return certify(authority,
                 {{NID_basic_constraints, "critical,CA:FALSE"},
                  {NID_key_usage, "critical,digitalSignature"},
                  {NID_authority_key_identifier, "keyid"},
                  {NID_subject_alt_name, "IP:" + address}},
                 now_s, kIssuedLifetime);
}

std::string public_part(const std::string& pem) { return pem.substr(0, pem.find("-----BEGIN", 1)); }

}  // namespace murmur::net
