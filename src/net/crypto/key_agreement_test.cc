#include "net/crypto/key_agreement.h"

#include <gtest/gtest.h>

#include <string>

#include "base/encoding.h"

namespace murmur::crypto {
namespace {

std::string bytes_of(std::string_view digits) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2) {
    bytes += static_cast<char>(std::stoi(std::string(digits.substr(i, 2)), nullptr, 16));
  }
  return bytes;
}

TEST(KeyAgreement, MatchesTheExampleOfRfc7748) {
  const auto alice = AgreementKey::from_secret(
      bytes_of("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"));
  const auto bob = AgreementKey::from_secret(
      bytes_of("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb"));
  EXPECT_EQ(to_hex(alice.public_key()),
            "8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
  EXPECT_EQ(to_hex(*alice.shared_with(bob.public_key())),
            "4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742");
  EXPECT_EQ(alice.shared_with(bob.public_key()), bob.shared_with(alice.public_key()));
}

TEST(KeyAgreement, RefusesWhatIsNoKeyAndKeysOfLowOrder) {
  const AgreementKey own = AgreementKey::generate();
  EXPECT_FALSE(own.shared_with(""));
  EXPECT_FALSE(own.shared_with(std::string(31, 'k')));
  EXPECT_FALSE(own.shared_with(std::string(kAgreementKeyBytes, '\0')));
  EXPECT_FALSE(own.shared_with("\x01" + std::string(kAgreementKeyBytes - 1, '\0')));
}

TEST(KeyAgreement, DerivesBytesAsInTheFirstExampleOfRfc5869) {
  const std::string bytes = derived(std::string(22, '\x0b'), bytes_of("000102030405060708090a0b0c"),
                                    bytes_of("f0f1f2f3f4f5f6f7f8f9"), 42);
  EXPECT_EQ(to_hex(bytes),
            "3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865");
}

}  // namespace
}  // namespace murmur::crypto
