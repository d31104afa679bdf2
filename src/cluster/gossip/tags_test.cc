#include "cluster/gossip/tags.h"

#include <gtest/gtest.h>

#include "cluster/gossip/messages.h"
#include "cluster/gossip/test_support.h"

namespace murmur::gossip {
namespace {

using test::bytes;

using Tags = std::vector<Tag>;

TEST(NodeTags, RoundTrip) {
  const Tags tags = {{"app", "moa"}, {"model", "qwen"}, {"key", std::string_view("\0\xff", 2)}};
  const std::string meta = encode_tags(tags).value();
  EXPECT_EQ(meta.substr(0, 9), bytes("ff83 a3") + "app" + bytes("a3") + "mo");
  EXPECT_EQ(decode_tags(meta).value(), tags);
}

TEST(NodeTags, FillFiveHundredAndTwelveBytesAndNoMore) {
  const std::string most(505, 'v');
  const std::string more(506, 'v');
  EXPECT_EQ(encode_tags(Tags{{"k", most}}).value().size(), kMetaBytesMax);
  EXPECT_EQ(encode_tags(Tags{{"k", more}}).error(), DecodeError::BadMeta);
}

TEST(NodeTags, MayBeNoneButNoOtherText) {
  EXPECT_EQ(decode_tags("").value(), Tags());
  EXPECT_EQ(decode_tags(bytes("ff80")).value(), Tags());
  EXPECT_EQ(decode_tags("web").error(), DecodeError::BadMeta);
}

TEST(NodeTags, WithOneKeyTwiceHaveTheLastValue) {
  EXPECT_EQ(decode_tags(bytes("ff83 a161 a131 a162 a132 a161 a133")).value(),
            (Tags{{"a", "3"}, {"b", "2"}}));
}

TEST(NodeTags, ThatAreNotTextsAreRefused) {
  EXPECT_EQ(decode_tags(bytes("ff81 a161 01")).error(), DecodeError::WrongKind);
  EXPECT_EQ(decode_tags(bytes("ff81 01 a161")).error(), DecodeError::WrongKind);
  EXPECT_EQ(decode_tags(bytes("ff81 a161")).error(), DecodeError::Truncated);
  EXPECT_EQ(decode_tags(bytes("ff")).error(), DecodeError::Truncated);
  EXPECT_EQ(decode_tags(std::string(513, 'x')).error(), DecodeError::BadMeta);
}

}  // namespace
}  // namespace murmur::gossip
