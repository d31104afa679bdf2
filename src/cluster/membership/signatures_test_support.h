#pragma once

#include <string>
#include <string_view>

#include "base/hash.h"
#include "cluster/membership/node_meta.h"

namespace murmur::membership {

/// Signs with a checksum of key and message. This shows who signed what, but protects nothing.
class Checksums final : public Signatures {
 public:
  /// The key is 32 times the byte `key`.
  explicit Checksums(char key) : key_(32, key) {}
  /// The key of the node with this name.
  explicit Checksums(std::string_view name) : key_(name) { key_.resize(32); }

  std::string sign(std::string_view message) override { return checksum(key_, message); }
  bool verify(std::string_view key, std::string_view message, std::string_view signature) override {
    return checksum(key, message) == signature;
  }
  [[nodiscard]] const std::string& public_key() const { return key_; }

 private:
  static std::string checksum(std::string_view key, std::string_view message) {
    TraceHash hash;
    hash.add(key);
    hash.add(message);
    std::string bytes(64, '\0');
    for (std::size_t i = 0; i < 8; ++i) {
      bytes[i] = static_cast<char>(hash.value() >> (8 * i) & 0xffU);
    }
    return bytes;
  }

  std::string key_;
};

}  // namespace murmur::membership
