#include "daemon/cluster/key_operations.h"

#include <gtest/gtest.h>

#include "base/encoding.h"
#include "net/crypto/identity.h"

namespace murmur::daemon {
namespace {

TEST(KeyListing, NamesKeysByTheirFingerprints) {
  const gossip::Key own = *gossip::Key::from_bytes(std::string(32, 'o'));
  membership::KeysListed list{.members = 3, .answered = 3};
  list.keys = {{to_base64(own.bytes()), 3}, {to_base64(std::string(32, 'f')), 1}};
  const http::KeyListing listing = key_listing(list, own).value();
  ASSERT_EQ(listing.keys.size(), 2U);
  for (const auto& key : listing.keys) {
    EXPECT_EQ(key.primary, key.fingerprint == crypto::fingerprint(own.bytes()));
    EXPECT_EQ(key.holders, key.primary ? 3U : 1U);
  }
}

TEST(KeyListing, AListThatCannotBeRequestedIsAnError) {
  const gossip::Key own = *gossip::Key::from_bytes(std::string(32, 'o'));
  EXPECT_EQ(key_listing({.failures = {"this node is leaving"}}, own).error().message,
            "this node is leaving");
}

}  // namespace
}  // namespace murmur::daemon
