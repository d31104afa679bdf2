#include "server/admin/cluster_json.h"

#include <gtest/gtest.h>

namespace murmur::http {
namespace {

ClusterView two_members() {
  return {.self = "attic",
          .gossips = true,
          .encrypted = true,
          .awareness = 2,
          .probe_late_max = 3ms,
          .bytes_sent = 10,
          .bytes_received = 20,
          .datagrams_dropped = 30,
          .members = {{.name = "attic",
                       .address = "10.0.0.7:7946",
                       .state = "alive",
                       .is_self = true,
                       .model = "qwen",
                       .model_hash = "5f0a",
                       .parameters = 600'000'000,
                       .context_tokens = 4096,
                       .slots = 2,
                       .prefill_tokens_per_s = 100.5,
                       .decode_tokens_per_s = 12.25,
                       .skills = {{"numbers", 0.75, 31}, {"facts", 0.5, 4}},
                       .peer_url = "https://10.0.0.7:8412",
                       .fingerprint = "f1",
                       .version = "0.1.0",
                       .load = wire::Load{1, 2, 3, 4s, 0.5},
                       .round_trip = 2ms,
                       .last_heard = 5s,
                       .display_name = "客廳電腦",
                       .named = true,
                       .renamable = true,
                       .device_type = "desktop",
                       .memory_bytes = 16ULL << 30U,
                       .answers = 3,
                       .answer_share = 0.75,
                       .lending = LendingView{5, 6, ShareView{"desk", 7, 8}},
                       .stands_on = {{"attic", 9}, {"pi", 10, 11}},
                       .missing_bytes = 12},
                      {.name = "agent", .state = "left"}},
          .missed_key_change = true,
          .troubles = {"UDP does not get through"},
          .answers = 4,
          .absent = {{"pi-879f", "pi", true}}};
}

TEST(ClusterJson, ReadsANodesAnswer) {
  EXPECT_EQ(*read_cluster(to_json(two_members())), two_members());
  EXPECT_EQ(*read_cluster(to_json(ClusterView{})), ClusterView{});
  const KeyListing keys{{{"5f0a", true}, {"77aa", false}}};
  EXPECT_EQ(*read_keys(to_json(keys)), keys);
  KeyRotation rotation{{{"install", 3, 3, 3, {}}, {"use", 3, 2, 2, {"cellar: gone"}}}};
  EXPECT_EQ(*read_rotation(to_json(rotation)), rotation);
  rotation.complete = true;
  rotation.away = {"pi"};
  EXPECT_EQ(*read_rotation(to_json(rotation)), rotation);
}

TEST(ClusterJson, RefusesAnotherProgramsAnswer) {
  for (const char* text : {"", "[]", "{}", "<html>", R"({"members":{}})", R"({"members":[)"}) {
    EXPECT_FALSE(read_cluster(text)) << text;
    EXPECT_FALSE(read_keys(text)) << text;
    EXPECT_FALSE(read_rotation(text)) << text;
  }
}

TEST(ClusterJson, AFieldOfAnotherTypeIsUnknown) {
  const auto view = read_cluster(
      R"({"members":[1,{"name":7,"slots":"x","load":[],"last_heard_ms":"soon","round_trip_ms":-1}]})");
  ASSERT_TRUE(view);
  ASSERT_EQ(view->members.size(), 1U);
  EXPECT_EQ(view->members[0], (PeerView{.round_trip = 0ns}));
}

}  // namespace
}  // namespace murmur::http
