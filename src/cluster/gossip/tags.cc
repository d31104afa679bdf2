#include "cluster/gossip/tags.h"

#include "cluster/gossip/messages.h"
#include "cluster/gossip/msgpack.h"

namespace murmur::gossip {
namespace {

constexpr char kTagsMark = '\xff';  // their first byte

/// Sets the value of `tag.key` in `tags`.
void put_tag(std::vector<Tag>& tags, Tag tag) {
  for (Tag& known : tags) {
    if (known.key == tag.key) {
      known.value = tag.value;
      return;
    }
  }
  tags.push_back(tag);
}

}  // namespace

Decoded<std::string> encode_tags(std::span<const Tag> tags) {
  std::string meta;
  MsgpackWriter out = begin_message(kTagsMark, tags.size(), meta);
  for (const Tag& tag : tags) {
    out.field(tag.key, tag.value);
    if (meta.size() > kMetaBytesMax) { return DecodeError::BadMeta; }
  }
  return meta;
}

Decoded<std::vector<Tag>> decode_tags(std::string_view meta) {
  std::vector<Tag> tags;
  if (meta.empty()) { return tags; }
  if (meta.size() > kMetaBytesMax || meta[0] != kTagsMark) { return DecodeError::BadMeta; }
  MsgpackReader in(meta.substr(1));
  const std::uint64_t count = in.read_map();
  for (std::uint64_t i = 0; i < count && in.ok(); ++i) {
    Tag tag;
    in.read(tag.key);
    in.read(tag.value);
    if (in.ok()) { put_tag(tags, tag); }
  }
  if (!in.ok()) { return in.error(); }
  return tags;
}

}  // namespace murmur::gossip
