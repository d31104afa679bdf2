#include "net/crypto/identity.h"

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/x509.h>

#include <array>
#include <memory>
#include <utility>

#include "base/encoding.h"
#include "base/result.h"
#include "net/crypto/openssl.h"

namespace murmur::crypto {

struct Identity::Key {
  PkeyPtr it;
};

Identity::Identity(std::shared_ptr<const Key> key)
    : key_(std::move(key)),
      public_key_(raw_public_key(key_->it.get(), kPublicKeyBytes)) {}

Identity Identity::generate() {
  PkeyPtr key(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"));
  MURMUR_ASSERT(key != nullptr);
  return Identity(std::make_shared<Key>(Key{std::move(key)}));
}

Result<Identity> Identity::from_pem(std::string_view pem) {
  const BioPtr bio(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  MURMUR_ASSERT(bio != nullptr);
  // Never ask for a passphrase: a node restarts without a person at the terminal.
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };
  PkeyPtr key(PEM_read_bio_PrivateKey(bio.get(), nullptr, no_passphrase, nullptr));
  if (key == nullptr || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_ED25519) {
    return Error{"this is not an Ed25519 key in PEM"};
  }
  return Identity(std::make_shared<Key>(Key{std::move(key)}));
}

std::string Identity::to_pem() const {
  const BioPtr bio(BIO_new(BIO_s_mem()));
  MURMUR_ASSERT(bio != nullptr);
  must(PEM_write_bio_PKCS8PrivateKey(bio.get(), key_->it.get(), nullptr, nullptr, 0, nullptr,
                                     nullptr));
  char* text = nullptr;
  const long size = BIO_get_mem_data(bio.get(), &text);
  return {text, static_cast<std::size_t>(size)};
}

std::string Identity::sign(std::string_view message) const {
  const DigestPtr context(EVP_MD_CTX_new());
  MURMUR_ASSERT(context != nullptr);
  must(EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, key_->it.get()));
  std::string signature(kSignatureBytes, '\0');
  std::size_t size = signature.size();
  must(EVP_DigestSign(context.get(), octets(signature), &size, octets(message), message.size()));
  MURMUR_ASSERT(size == kSignatureBytes);
  return signature;
}

bool verify(std::string_view public_key, std::string_view message, std::string_view signature) {
  if (public_key.size() != kPublicKeyBytes || signature.size() != kSignatureBytes) { return false; }
  const PkeyPtr key(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, octets(public_key),
                                                public_key.size()));
  const DigestPtr context(EVP_MD_CTX_new());
  MURMUR_ASSERT(context != nullptr);
  return key != nullptr &&
         EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
         EVP_DigestVerify(context.get(), octets(signature), signature.size(), octets(message),
                          message.size()) == 1;
}

std::string fingerprint(std::string_view public_key) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  SHA256(octets(public_key), public_key.size(), hash.data());
  return to_hex({reinterpret_cast<const char*>(hash.data()), kFingerprintDigits / 2});
}

namespace {

/// Sets subject and issuer, which every certificate must have.
void name(X509& certificate) {
  constexpr std::string_view kName = "murmur";
  X509_NAME* const subject = X509_get_subject_name(&certificate);
  must(X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                                  reinterpret_cast<const unsigned char*>(kName.data()),
                                  static_cast<int>(kName.size()), -1, 0) == 1);
  must(X509_set_issuer_name(&certificate, subject) == 1);
}

std::string to_der(X509& certificate) {
  unsigned char* bytes = nullptr;
  const int size = i2d_X509(&certificate, &bytes);
  must(size > 0);
  std::string der(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size));
  OPENSSL_free(bytes);
  return der;
}

}  // namespace

std::string self_signed_certificate(const Identity& identity) {
  const PkeyPtr& key = identity.key_->it;
  const X509Ptr certificate(X509_new());
  must(certificate != nullptr);
  must(X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  must(ASN1_INTEGER_set(X509_get_serialNumber(certificate.get()), 1) == 1);
  // A device without a battery may start with a clock of 1970. The end date is RFC 5280's "no
  // well-defined expiration date".
  must(ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate.get()), "19700101000000Z") == 1);
  must(ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate.get()), "99991231235959Z") == 1);
  name(*certificate);
  must(X509_set_pubkey(certificate.get(), key.get()) == 1);
  must(X509_sign(certificate.get(), key.get(), nullptr) > 0);  // Ed25519 has a digest of its own
  return to_der(*certificate);
}

Result<std::string> certified_key(std::string_view der) {
  const auto* at = reinterpret_cast<const unsigned char*>(der.data());
  const auto* const end = at + der.size();
  const X509Ptr certificate(d2i_X509(nullptr, &at, static_cast<long>(der.size())));
  if (certificate == nullptr || at != end) { return Error{"this is not an X.509 certificate"}; }
  const EVP_PKEY* const key = X509_get0_pubkey(certificate.get());
  if (key == nullptr || EVP_PKEY_get_base_id(key) != EVP_PKEY_ED25519) {
    return Error{"the certificate does not contain an Ed25519 key"};
  }
  return {boost::system::in_place_value, raw_public_key(key, kPublicKeyBytes)};
}

}  // namespace murmur::crypto
