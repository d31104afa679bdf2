#include "daemon/process/run_node.h"

#include <gtest/gtest.h>

#include "cluster/gossip/join_token.h"

namespace murmur::daemon {
namespace {

gossip::Endpoint at(const char* four_bytes, std::uint16_t port = 7946) {
  return *gossip::Endpoint::from_bytes(std::string(four_bytes, 4), port);
}

gossip::Keyring ring() {
  gossip::Keyring made;
  made.add(*gossip::Key::from_bytes("0123456789abcdef")).value();
  return made;
}

std::string token_in(const std::string& banner) {
  const std::size_t begin = banner.find(" murmur-") + 1;
  return banner.substr(begin, banner.find(' ', begin) - begin);
}

TEST(UpBanner, HasTheCompleteCommandForOtherDevices) {
  const std::vector<gossip::Endpoint> members(9, at("\xc0\xa8\x01\x07"));
  const std::string banner = up_banner(ring(), members);
  EXPECT_TRUE(banner.starts_with("gossiping at 192.168.1.7:7946\n")) << banner;
  EXPECT_NE(banner.find("\n  murmur join\n"), std::string::npos) << banner;
  const auto token = gossip::parse_join_token(token_in(banner));
  ASSERT_TRUE(token) << banner;
  EXPECT_EQ(token->key, ring().primary());
  EXPECT_EQ(token->seeds.size(), gossip::JoinToken::kSeedsMax);
  EXPECT_EQ(token->seeds.front(), members.front());
  EXPECT_EQ(banner.find("--data"), std::string::npos);
}

TEST(UpBanner, OnLoopbackTheOthersNeedTheirOwnPortAndFolder) {
  const std::vector here{at("\x7f\0\0\1")};
  EXPECT_NE(up_banner(ring(), here).find("murmur join --port 0 --data FOLDER --model MODEL"),
            std::string::npos);
}

TEST(UpBanner, ForALogThereIsNoToken) {
  EXPECT_EQ(up_line(at("\xc0\xa8\x01\x07")),
            "gossiping at 192.168.1.7:7946; other devices on this network join with murmur join\n");
}

TEST(UpBanner, WithoutAKeyThereIsNoToken) {
  const std::vector here{at("\x7f\0\0\1", 7000)};
  const std::string banner = up_banner({}, here);
  EXPECT_EQ(banner.find("join "), std::string::npos) << banner;
  EXPECT_NE(banner.find("murmur serve --no-key --join-at 127.0.0.1:7000 --gossip 127.0.0.1 "),
            std::string::npos)
      << banner;
}

}  // namespace
}  // namespace murmur::daemon
