#include "daemon/cluster/gossip_link.h"

#include <gtest/gtest.h>

#include "cluster/gossip/decode_error.h"

namespace murmur::daemon {
namespace {

using namespace std::string_literals;

class Troubles : public testing::Test {
 protected:
  static gossip::Endpoint host(char last) {
    return *gossip::Endpoint::from_bytes("\x0a\0\0"s + last, 7946);
  }
  static membership::JoinFailed other_key() {
    return {host(7), std::string(to_string(gossip::DecodeError::CannotDecrypt))};
  }
  membership::RecordPtr record(std::string_view name) {
    return records_.get({.name = name, .endpoint = host(7)});
  }
  void probe_desk(bool by_stream) {
    troubles_.note(membership::ProbeAnswered{.record = record("desk"), .by_stream = by_stream},
                   start_);
  }

  membership::RecordPool records_;
  ClusterTroubles troubles_{"attic"};
  Instant start_{Duration::zero()};
};

TEST_F(Troubles, AProblemIsShownOnceUntilAWhileAfterItLastApplied) {
  const membership::NameConflict conflict{record("attic"), host(8)};
  const Instant last = start_ + std::chrono::minutes(1);
  troubles_.note(conflict, start_);
  troubles_.note(conflict, last);
  EXPECT_EQ(troubles_.shown(start_ + ClusterTroubles::kShownFor),
            std::vector<Sentence>{"another node is called attic too, at 10.0.0.8:7946: start "
                                  "one of them with another --name"});
  EXPECT_TRUE(troubles_.shown(last + ClusterTroubles::kShownFor).empty());
}

TEST_F(Troubles, UdpCountsAsBlockedAfterThreeProbesInARowAndUntilADatagramArrives) {
  for (const bool by_stream : {true, true, false, true, true}) { probe_desk(by_stream); }
  EXPECT_TRUE(troubles_.shown(start_).empty());
  probe_desk(true);
  ASSERT_EQ(troubles_.shown(start_).size(), 1U);
  EXPECT_TRUE(troubles_.shown(start_).front().starts_with("UDP does not get through to desk"));
  probe_desk(false);
  EXPECT_TRUE(troubles_.shown(start_).empty());
}

TEST_F(Troubles, AnOrdinaryFailureToJoinIsNotShown) {
  troubles_.note(other_key(), /*was_member=*/false, start_);
  troubles_.note({host(7), "connection refused"}, /*was_member=*/true, start_);
  EXPECT_TRUE(troubles_.shown(start_).empty());
  EXPECT_FALSE(troubles_.missed_key_change(start_));
}

TEST_F(Troubles, AMissedChangeOfTheKeyIsShownUntilTheNodeMeetsAMember) {
  troubles_.note(other_key(), /*was_member=*/true, start_);
  EXPECT_TRUE(troubles_.missed_key_change(start_));
  EXPECT_FALSE(troubles_.missed_key_change(start_ + ClusterTroubles::kShownFor));
  troubles_.note_company();
  EXPECT_FALSE(troubles_.missed_key_change(start_));
  EXPECT_TRUE(troubles_.shown(start_).empty());
}

}  // namespace
}  // namespace murmur::daemon
