#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace murmur::crypto {

/// Computes the SHA-256 (FIPS 180-4) of data that comes in parts.
class Sha256 {
 public:
  static constexpr std::size_t kBytes = 32;

  Sha256();
  ~Sha256();

  void add(std::string_view bytes);
  /// Returns kBytes bytes. Call it once; nothing may be added afterwards.
  [[nodiscard]] std::string finish();

 private:
  struct Context;
  std::unique_ptr<Context> context_;
};

}  // namespace murmur::crypto
