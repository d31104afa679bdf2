#pragma once

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"

// Shared by this module's OpenSSL calls.

namespace murmur::crypto {

struct Free {
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(EVP_PKEY_CTX* context) const { EVP_PKEY_CTX_free(context); }
  void operator()(EVP_CIPHER_CTX* context) const { EVP_CIPHER_CTX_free(context); }
  void operator()(EVP_MD_CTX* context) const { EVP_MD_CTX_free(context); }
  void operator()(BIO* bio) const { BIO_free(bio); }
  void operator()(X509* certificate) const { X509_free(certificate); }
};
using PkeyPtr = std::unique_ptr<EVP_PKEY, Free>;
using DigestPtr = std::unique_ptr<EVP_MD_CTX, Free>;
using BioPtr = std::unique_ptr<BIO, Free>;
using X509Ptr = std::unique_ptr<X509, Free>;

inline const unsigned char* octets(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}
inline unsigned char* octets(std::string& bytes, std::size_t from = 0) {
  return reinterpret_cast<unsigned char*>(bytes.data() + from);
}

/// These OpenSSL calls fail only if memory runs out or if we use them wrongly.
inline void must(int result) { MURMUR_ASSERT(result == 1); }

/// Returns the public part of a key. Requires that it has `size` bytes.
inline std::string raw_public_key(const EVP_PKEY* key, std::size_t size) {
  std::string bytes(size, '\0');
  must(EVP_PKEY_get_raw_public_key(key, octets(bytes), &size));
  MURMUR_ASSERT(size == bytes.size());
  return bytes;
}

}  // namespace murmur::crypto
