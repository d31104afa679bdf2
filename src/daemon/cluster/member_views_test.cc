#include "daemon/cluster/member_views.h"

#include <gtest/gtest.h>

namespace murmur::daemon {
namespace {

http::PeerView member_with(const std::string& name, const membership::MemoryFacts& facts,
                           const char* state = "alive") {
  http::PeerView view{.name = name, .state = state, .fingerprint = name + "00"};
  describe_memory(facts, view);
  return view;
}

membership::MemoryFacts leased_to(const char* head, std::uint32_t layers) {
  return {{.lends = true, .lease = membership::LeaseFacts{head, layers, 100}}};
}

TEST(LendingViews, AModelStandsOnItsHeadAndOnTheLivingMembersThatHoldItsLayers) {
  std::vector<http::PeerView> members{
      member_with("attic", leased_to("desk", 3)), member_with("desk", {.split = {20}}),
      member_with("pi", leased_to("desk", 4), "dead"), member_with("tv", leased_to("gone", 5))};
  connect_leases(members);
  EXPECT_EQ(members[1].stands_on, (std::vector<http::ShareView>{{"desk", 20}, {"attic", 3, 100}}));
  EXPECT_EQ(members[0].lending.value().lease, (http::ShareView{"desk", 3, 100}));
  EXPECT_FALSE(members[1].lending);
  EXPECT_FALSE(members[2].lending);
  EXPECT_EQ(members[3].lending.value().lease, (http::ShareView{"", 5, 100}));
}

TEST(LendingViews, AHeadMayKeepNoLayer) {
  std::vector<http::PeerView> members{member_with("attic", leased_to("desk", 3)),
                                      member_with("desk", {})};
  connect_leases(members);
  EXPECT_EQ(members[1].stands_on, (std::vector<http::ShareView>{{"desk", 0}, {"attic", 3, 100}}));
}

}  // namespace
}  // namespace murmur::daemon
