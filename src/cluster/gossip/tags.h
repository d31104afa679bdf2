#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/gossip/decode_error.h"

// A node's metadata as tags, in the format of Serf. Texts are views of the decoded bytes.
namespace murmur::gossip {

struct Tag {
  std::string_view key;
  std::string_view value;
  friend bool operator==(const Tag&, const Tag&) = default;
};

/// Returns `tags` as the metadata of a node, in the order given. BadMeta if that takes more than
/// kMetaBytesMax bytes. Requires that no key appears twice.
[[nodiscard]] Decoded<std::string> encode_tags(std::span<const Tag> tags);

/// Returns the tags in a node's metadata; none if it is empty. Of equal keys, the last value
/// counts, in the place of the first. BadMeta for metadata in any other form.
[[nodiscard]] Decoded<std::vector<Tag>> decode_tags(std::string_view meta);

}  // namespace murmur::gossip
