#include "cluster/membership/node_meta.h"

#include <gtest/gtest.h>

#include "cluster/gossip/messages.h"
#include "cluster/gossip/tags.h"
#include "cluster/membership/signatures_test_support.h"

namespace murmur::membership {
namespace {

Checksums checksums('k');

NodeMeta attic() {
  NodeMeta meta;
  meta.version = "0.1.0";
  meta.peer_url = "https://192.168.1.7:8412";
  meta.public_key = checksums.public_key();
  meta.model = "qwen2.5-1.5b-instruct-q4_k_m";
  meta.model_hash = "0123456789abcdef";
  meta.features = "load";
  meta.parameters = 1'540'000'000;
  meta.context_tokens = 4096;
  meta.slots = 2;
  meta.prefill_tokens_per_s = 120;
  meta.decode_tokens_per_s = 11;
  meta.own_percent = 35;
  meta.load = LoadBucket::Queued;
  meta.device = {.type = "laptop", .memory_bytes = 16ULL << 30U, .display_name = "客廳電腦"};
  return meta;
}

TEST(NodeMeta, RoundTrips) {
  const std::string bytes = encode_node_meta("attic", attic(), checksums);
  const auto read = decode_node_meta("attic", bytes, checksums);
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->genuine);
  EXPECT_EQ(read->meta, attic());
}

TEST(NodeMeta, FitsWhateverItsFieldsHold) {
  NodeMeta meta = attic();
  meta.version = meta.model = meta.model_hash = meta.features = std::string(5000, 'x');
  meta.peer_url = "https://[1111:2222:3333:4444:5555:6666:7777:8888]:65535";
  meta.parameters = UINT64_MAX / 2;
  meta.context_tokens = meta.slots = UINT32_MAX;
  meta.prefill_tokens_per_s = meta.decode_tokens_per_s = UINT32_MAX;
  meta.own_percent = 100;
  meta.is_outside = true;
  const Stamp stamp{UINT32_MAX, *gossip::Endpoint::from_bytes(std::string(16, '\x88'), 65535)};
  const std::string bytes = encode_node_meta("attic", meta, checksums, stamp);
  EXPECT_LE(bytes.size(), gossip::kMetaBytesMax);
  const auto read = decode_node_meta("attic", bytes, checksums);
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->genuine);
  EXPECT_EQ(read->meta.peer_url, meta.peer_url);
  EXPECT_EQ(read->stamp, stamp);
  EXPECT_TRUE(read->meta.is_outside);
  EXPECT_TRUE(read->meta.model.starts_with(std::string(24, 'x')));
}

constexpr std::uint64_t kMiB = 1U << 20U;
const MemoryFacts kLeased{{true, 100 * kMiB, 9'870'000'000, LeaseFacts{"00c0ffee", 12, 900 * kMiB}},
                          {.kept_layers = 7}};

TEST(NodeMeta, KeepsItsFactsOfMemoryWhateverTheOtherFieldsHold) {
  NodeMeta meta = attic();
  meta.version = meta.model = meta.model_hash = meta.features = std::string(5000, 'x');
  meta.peer_url = "https://[1111:2222:3333:4444:5555:6666:7777:8888]:65535";
  meta.parameters = UINT64_MAX / 2;
  meta.context_tokens = meta.slots = UINT32_MAX;
  meta.prefill_tokens_per_s = meta.decode_tokens_per_s = UINT32_MAX;
  meta.own_percent = 100;
  meta.memory = kLeased;
  ASSERT_EQ(encode_memory_facts(kLeased).size(), MemoryFacts::kTextBytesMax);
  const Stamp stamp{UINT32_MAX, *gossip::Endpoint::from_bytes(std::string(16, '\x88'), 65535)};
  const auto read_back = [&] {
    return decode_node_meta("attic", encode_node_meta("attic", meta, checksums, stamp), checksums);
  };
  EXPECT_TRUE(read_back().value().genuine);
  EXPECT_EQ(read_back()->meta.memory, kLeased);
  EXPECT_FALSE(read_back()->meta.model.empty()) << "or nobody would ask it";

  // With the largest figures that occur, only the device's facts give way.
  meta.version = "0.2.0+g1a2b3c4";
  meta.model = std::string(40, 'm');
  meta.model_hash = attic().model_hash;
  meta.parameters = 999'000'000'000;
  meta.context_tokens = 1U << 20U;
  meta.slots = 256;
  meta.prefill_tokens_per_s = meta.decode_tokens_per_s = 99'999;
  EXPECT_EQ(read_back()->meta.model, meta.model);
  EXPECT_EQ(read_back()->meta.device.memory_bytes, 0U);
}

TEST(MemoryFacts, RoundSoThatNobodyCountsOnMemoryThatIsNotThere) {
  const MemoryFacts read = decode_memory_facts(encode_memory_facts(
      {{true, 2 * kMiB - 1, 1, LeaseFacts{"0123456789abcdef", UINT32_MAX, UINT64_MAX}},
       {.missing_bytes = 1}}));
  EXPECT_EQ(read.lending.offer_bytes, kMiB);
  EXPECT_EQ(read.lending.bytes_per_s, 10'000'000U);
  EXPECT_EQ(read.lending.lease, (LeaseFacts{"01234567", 0xffff, 0xff'ffff * kMiB}));
  EXPECT_EQ(read.split, SplitFacts{.missing_bytes = kMiB});
  EXPECT_EQ(encode_memory_facts({}), "");
}

TEST(MemoryFacts, ThatAreInvalidAreSkippedAndLongerOnesAreRead) {
  const std::string text = encode_memory_facts(kLeased);
  EXPECT_EQ(decode_memory_facts(text + "AAAA"), kLeased);
  for (const std::string& bad : {std::string("<b>"), text.substr(0, 8), text.substr(0, 20)}) {
    const gossip::Tag tags[] = {{"app", "murmur"}, {"b", bad}};
    const auto read = decode_node_meta("attic", *gossip::encode_tags(tags), checksums);
    EXPECT_EQ(read.value().meta.memory, MemoryFacts{}) << bad;
  }
}

TEST(NodeMeta, HasRoomForTheLongestDisplayNameBesideALongModel) {
  NodeMeta meta = attic();
  meta.version = "0.2.0+g1a2b3c4";
  meta.peer_url = "https://192.168.178.123:54321";
  meta.features = "load,can=7,own,gpu";
  meta.model = std::string(48, 'm');
  meta.device = {"container", 128ULL << 30U, std::string(DeviceFacts::kNameBytesMax, 'n')};
  const std::string bytes = encode_node_meta("attic", meta, checksums, Stamp{});
  EXPECT_EQ(decode_node_meta("attic", bytes, checksums)->meta, meta);
}

TEST(NodeMeta, CutsTheDisplayNameAtACharacterIfNothingElseFits) {
  NodeMeta meta = attic();
  meta.version = meta.features = std::string(24, 'x');
  meta.model = std::string(NodeMeta::kModelBytesMax, 'm');
  meta.peer_url = "https://[1111:2222:3333:4444:5555:6666:7777:8888]:65535";
  meta.device.display_name.clear();
  for (int i = 0; i < 21; ++i) { meta.device.display_name += "電"; }
  const std::string bytes = encode_node_meta("attic", meta, checksums);
  const auto read = decode_node_meta("attic", bytes, checksums);
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->genuine);
  const std::string& cut = read->meta.device.display_name;
  EXPECT_TRUE(cut.starts_with("電電電"));
  EXPECT_LT(cut.size(), meta.device.display_name.size());
  meta.device.display_name = cut;
  EXPECT_EQ(read->meta, meta);
}

TEST(NodeMeta, WithInvalidFactsOfItsDeviceOnlyLacksThem) {
  const auto device_with = [](std::string_view key, std::string_view value) {
    const gossip::Tag tags[] = {{"app", "murmur"}, {key, value}};
    return decode_node_meta("attic", *gossip::encode_tags(tags), checksums).value().meta.device;
  };
  for (const char* value : {"", "laptop", "laptop/", "laptop/-1", "<b>/1", "a/99999999999999999"}) {
    EXPECT_EQ(device_with("d", value), DeviceFacts{}) << value;
  }
  EXPECT_EQ(device_with("n", "\x1b[2J"), DeviceFacts{});
  EXPECT_EQ(device_with("d", "/1").memory_bytes, 1U << 20U);
  EXPECT_EQ(device_with("d", "toaster/0").type, "toaster");
}

TEST(NodeMeta, OfAnEarlierVersionHasNoOwnPercent) {
  const gossip::Tag tags[] = {{"app", "murmur"}, {"m", "tiny"}};
  EXPECT_EQ(decode_node_meta("attic", *gossip::encode_tags(tags), checksums)->meta.own_percent, 0U);
}

TEST(NodeMeta, OfOneNodeCannotPassForAnothers) {
  const std::string bytes = encode_node_meta("attic", attic(), checksums);
  EXPECT_FALSE(decode_node_meta("cellar", bytes, checksums)->genuine);
}

TEST(NodeMeta, ThatWasChangedIsNotGenuine) {
  std::string bytes = encode_node_meta("attic", attic(), checksums);
  bytes.replace(bytes.find("192.168.1.7"), 11, "192.168.1.8");
  const auto read = decode_node_meta("attic", bytes, checksums);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->meta.peer_url, "https://192.168.1.8:8412");
  EXPECT_FALSE(read->genuine);
}

TEST(NodeMeta, WithoutAKeyOrASignatureIsNotGenuine) {
  const gossip::Tag bare[] = {{"app", "murmur"}, {"m", "tiny"}};
  const auto read = decode_node_meta("attic", *gossip::encode_tags(bare), checksums);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->meta.model, "tiny");
  EXPECT_FALSE(read->genuine);
}

TEST(NodeMeta, OfASerfAgentIsRefused) {
  const gossip::Tag tags[] = {{"role", "oracle"}};
  EXPECT_FALSE(decode_node_meta("agent", *gossip::encode_tags(tags), checksums));
  EXPECT_FALSE(decode_node_meta("agent", "", checksums));
  EXPECT_FALSE(decode_node_meta("agent", "\xff\x81", checksums));
}

TEST(NodeMeta, ThatIsInvalidIsRefused) {
  const auto read_with = [](std::string_view key, std::string_view value) {
    const gossip::Tag tags[] = {{"app", "murmur"}, {key, value}};
    return decode_node_meta("attic", *gossip::encode_tags(tags), checksums).has_value();
  };
  EXPECT_FALSE(read_with("c", "many"));
  EXPECT_FALSE(read_with("c", "-1"));
  EXPECT_FALSE(read_with("s", "0"));
  EXPECT_FALSE(read_with("p", "99999999999999999999"));
  EXPECT_FALSE(read_with("r", "12"));
  EXPECT_FALSE(read_with("l", "4"));
  EXPECT_FALSE(read_with("o", "101"));
  EXPECT_FALSE(read_with("k", "abcd"));
  EXPECT_FALSE(read_with("m", "\x1b[2J"));
  EXPECT_FALSE(read_with("m", "\xc3\x28"));
  EXPECT_TRUE(read_with("of a later version", "whatever"));
}

TEST(NodeMeta, SignatureCoversTagsOfLaterVersions) {
  std::string later = encode_node_meta("attic", attic(), checksums);
  auto tags = *gossip::decode_tags(later);
  tags.insert(tags.begin(), {"zz", "new"});
  EXPECT_FALSE(decode_node_meta("attic", *gossip::encode_tags(tags), checksums)->genuine);
}

}  // namespace
}  // namespace murmur::membership
