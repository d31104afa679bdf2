#include "net/crypto/aes_gcm.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <array>
#include <string>

#include "base/result.h"
#include "net/crypto/openssl.h"

namespace murmur::crypto {
namespace {

const EVP_CIPHER* cipher_for(const gossip::Key& key) {
  switch (key.bytes().size()) {
    case 16: return EVP_aes_128_gcm();
    case 24: return EVP_aes_192_gcm();
    default: return EVP_aes_256_gcm();
  }
}

}  // namespace

struct AesGcm::Context {
  std::unique_ptr<EVP_CIPHER_CTX, Free> it{EVP_CIPHER_CTX_new()};
};

AesGcm::AesGcm() : context_(std::make_unique<Context>()) { MURMUR_ASSERT(context_->it != nullptr); }
AesGcm::~AesGcm() = default;

void AesGcm::seal(const gossip::Key& key, const gossip::Nonce& nonce, std::string_view associated,
                  std::string_view plaintext, std::string& out) {
  EVP_CIPHER_CTX* const context = context_->it.get();
  const std::string_view iv(nonce.data(), nonce.size());
  must(EVP_EncryptInit_ex(context, cipher_for(key), nullptr, octets(key.bytes()), octets(iv)));
  int written = 0;
  if (!associated.empty()) {
    must(EVP_EncryptUpdate(context, nullptr, &written, octets(associated),
                           static_cast<int>(associated.size())));
  }
  const std::size_t start = out.size();
  out.resize(start + plaintext.size() + gossip::kTagBytes);
  must(EVP_EncryptUpdate(context, octets(out, start), &written, octets(plaintext),
                         static_cast<int>(plaintext.size())));
  const std::size_t tag = start + plaintext.size();
  must(EVP_EncryptFinal_ex(context, octets(out, tag), &written));
  must(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, gossip::kTagBytes, octets(out, tag)));
}

bool AesGcm::open(const gossip::Key& key, const gossip::Nonce& nonce, std::string_view associated,
                  std::string_view sealed, std::string& out) {
  if (sealed.size() < gossip::kTagBytes) { return false; }
  const std::string_view ciphertext = sealed.substr(0, sealed.size() - gossip::kTagBytes);
  std::string tag(sealed.substr(ciphertext.size()));
  EVP_CIPHER_CTX* const context = context_->it.get();
  const std::string_view iv(nonce.data(), nonce.size());
  must(EVP_DecryptInit_ex(context, cipher_for(key), nullptr, octets(key.bytes()), octets(iv)));
  int written = 0;
  if (!associated.empty()) {
    must(EVP_DecryptUpdate(context, nullptr, &written, octets(associated),
                           static_cast<int>(associated.size())));
  }
  const std::size_t start = out.size();
  // One byte more, because the position after the last byte must exist even for an empty plaintext.
  out.resize(start + ciphertext.size() + 1);
  must(EVP_DecryptUpdate(context, octets(out, start), &written, octets(ciphertext),
                         static_cast<int>(ciphertext.size())));
  must(EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, gossip::kTagBytes, octets(tag, 0)));
  const bool authentic =
      EVP_DecryptFinal_ex(context, octets(out, start + ciphertext.size()), &written) == 1;
  out.resize(authentic ? start + ciphertext.size() : start);
  return authentic;
}

gossip::Nonce RandomNonces::next() {
  gossip::Nonce nonce;
  must(RAND_bytes(reinterpret_cast<unsigned char*>(nonce.data()), nonce.size()));
  return nonce;
}

gossip::Key random_key() {
  std::array<char, gossip::Key::kBytesMax> bytes{};
  const int done =
      RAND_bytes(reinterpret_cast<unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  MURMUR_ASSERT(done == 1);  // without randomness there is no secret
  return *gossip::Key::from_bytes({bytes.data(), bytes.size()});
}

void wipe(std::string& secret) {
  OPENSSL_cleanse(secret.data(), secret.size());
  secret.clear();
}

}  // namespace murmur::crypto
