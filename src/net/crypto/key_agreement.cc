#include "net/crypto/key_agreement.h"

#include <openssl/kdf.h>

#include <utility>

#include "base/result.h"
#include "net/crypto/openssl.h"

namespace murmur::crypto {
namespace {

using PkeyContextPtr = std::unique_ptr<EVP_PKEY_CTX, Free>;

int length_of(std::string_view bytes) { return static_cast<int>(bytes.size()); }

}  // namespace

struct AgreementKey::Key {
  PkeyPtr it;
};

AgreementKey::AgreementKey(std::shared_ptr<const Key> key)
    : key_(std::move(key)),
      public_key_(raw_public_key(key_->it.get(), kAgreementKeyBytes)) {}

AgreementKey AgreementKey::generate() {
  PkeyPtr key(EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519"));
  MURMUR_ASSERT(key != nullptr);
  return AgreementKey(std::make_shared<Key>(Key{std::move(key)}));
}

AgreementKey AgreementKey::from_secret(std::string_view secret) {
  MURMUR_ASSERT(secret.size() == kAgreementKeyBytes);
  PkeyPtr key(
      EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, octets(secret), secret.size()));
  MURMUR_ASSERT(key != nullptr);
  return AgreementKey(std::make_shared<Key>(Key{std::move(key)}));
}

std::optional<std::string> AgreementKey::shared_with(std::string_view other) const {
  if (other.size() != kAgreementKeyBytes) { return std::nullopt; }
  const PkeyPtr peer(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, octets(other), other.size()));
  MURMUR_ASSERT(peer != nullptr);
  const PkeyContextPtr context(EVP_PKEY_CTX_new(key_->it.get(), nullptr));
  MURMUR_ASSERT(context != nullptr);
  must(EVP_PKEY_derive_init(context.get()));
  must(EVP_PKEY_derive_set_peer(context.get(), peer.get()));
  std::string secret(kAgreementKeyBytes, '\0');
  std::size_t size = secret.size();
  // Fails if the result is zero, as with a key of low order.
  if (EVP_PKEY_derive(context.get(), octets(secret), &size) != 1) { return std::nullopt; }
  return secret;
}

std::string derived(std::string_view secret, std::string_view salt, std::string_view purpose,
                    std::size_t size) {
  const PkeyContextPtr context(EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr));
  MURMUR_ASSERT(context != nullptr);
  must(EVP_PKEY_derive_init(context.get()));
  must(EVP_PKEY_CTX_set_hkdf_md(context.get(), EVP_sha256()));
  must(EVP_PKEY_CTX_set1_hkdf_salt(context.get(), octets(salt), length_of(salt)));
  must(EVP_PKEY_CTX_set1_hkdf_key(context.get(), octets(secret), length_of(secret)));
  must(EVP_PKEY_CTX_add1_hkdf_info(context.get(), octets(purpose), length_of(purpose)));
  std::string bytes(size, '\0');
  must(EVP_PKEY_derive(context.get(), octets(bytes), &size));
  return bytes;
}

}  // namespace murmur::crypto
