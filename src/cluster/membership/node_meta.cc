#include "cluster/membership/node_meta.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "base/big_endian.h"
#include "base/encoding.h"
#include "base/numbers.h"
#include "base/result.h"
#include "base/text.h"
#include "cluster/gossip/messages.h"
#include "cluster/gossip/tags.h"
#include "cluster/membership/statements.h"

namespace murmur::membership {
namespace {

using gossip::kSignatureBytes;
using gossip::Tag;

// The tags' names are short, since all of them share 512 bytes.
constexpr std::string_view kApp = "app";
constexpr std::string_view kMurmur = "murmur";
constexpr std::string_view kVersion = "v";
constexpr std::string_view kUrl = "u";
constexpr std::string_view kKey = "k";
constexpr std::string_view kModel = "m";
constexpr std::string_view kHash = "h";
constexpr std::string_view kFeatures = "f";
constexpr std::string_view kParameters = "p";  // in millions
constexpr std::string_view kContext = "c";
constexpr std::string_view kSlots = "s";
constexpr std::string_view kSpeeds = "r";  // prefill/decode
constexpr std::string_view kOwn = "o";     // per cent
constexpr std::string_view kLoad = "l";
constexpr std::string_view kMemory = "b";
constexpr std::string_view kDevice = "d";  // type/MiB
constexpr std::string_view kDisplayName = "n";
constexpr std::string_view kOffered = "z";  // MiB
constexpr std::string_view kEngine = "e";
constexpr std::string_view kWeights = "w";
constexpr std::string_view kGuessing = "q";
constexpr std::string_view kTools = "t";
constexpr std::string_view kGpu = "x";  // MB/MB a second
constexpr std::string_view kProtocolTag = "y";
constexpr std::string_view kOutside = "a";
constexpr std::string_view kStamp = "i";
constexpr std::string_view kSignature = "g";

constexpr std::size_t kUrlBytesMax = 64;
constexpr std::size_t kWordBytesMax = 24;
constexpr std::size_t kFeaturesBytesMax = 32;
constexpr std::size_t kHashBytesMax = 16;
constexpr std::size_t kStampNumberBytes = 6;
constexpr std::uint64_t kMillion = 1'000'000;
constexpr std::uint64_t kMebibyte = 1U << 20U;

/// Returns the bytes, or an empty text if it is not exactly `bytes` bytes in hex.
std::string from_hex(std::string_view digits, std::size_t bytes) {
  if (digits.size() != 2 * bytes) { return {}; }
  std::string out;
  for (std::size_t i = 0; i < digits.size(); i += 2) {
    const auto byte = as_number<unsigned>(digits.substr(i, 2), 16);
    if (!byte) { return {}; }
    out += static_cast<char>(*byte);
  }
  return out;
}

template <class Number>
bool read(std::string_view text, Number& into) {
  const auto number = as_number<Number>(text);
  into = number.value_or(into);
  return number.has_value();
}

bool read_pair(std::string_view text, std::uint32_t& first, std::uint32_t& second) {
  const std::size_t slash = text.find('/');
  return slash != text.npos && read(text.substr(0, slash), first) &&
         read(text.substr(slash + 1), second);
}

bool read_load(std::string_view text, NodeMeta& into) {
  std::uint8_t bucket = 0;
  if (!read(text, bucket) || bucket > static_cast<std::uint8_t>(LoadBucket::Full)) { return false; }
  into.load = static_cast<LoadBucket>(bucket);
  return true;
}

/// Reads text of others, which must be safe for terminals and logs.
bool read_text(std::string_view text, std::string& into) {
  if (printable(text) != text) { return false; }
  into = text;
  return true;
}

/// Returns whether a URL has only a numeric address and a port. Anything else could send a client
/// elsewhere: to a name that it looks up, a socket of its own machine, or a path.
bool is_peer_url(std::string_view url) {
  constexpr std::string_view kScheme = "https://";
  if (!url.starts_with(kScheme)) { return false; }
  url.remove_prefix(kScheme.size());
  const std::size_t colon = url.rfind(':');
  if (colon == std::string_view::npos) { return false; }
  if (!as_number_within<std::uint16_t>(url.substr(colon + 1), 1, UINT16_MAX)) { return false; }
  std::string_view address = url.substr(0, colon);
  const bool is_v6 = address.size() > 2 && address.front() == '[' && address.back() == ']';
  if (is_v6) { address = address.substr(1, address.size() - 2); }
  const std::string_view allowed = is_v6 ? "0123456789abcdefABCDEF:." : "0123456789.";
  return !address.empty() && address.find_first_not_of(allowed) == std::string_view::npos;
}

bool read_parameters(std::string_view text, std::uint64_t& into) {
  std::uint64_t millions = 0;
  if (!read(text, millions) || millions > UINT64_MAX / kMillion) { return false; }
  into = millions * kMillion;
  return true;
}

void read_device(std::string_view text, DeviceFacts& into) {
  const std::size_t slash = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz");
  if (slash > kWordBytesMax || text[slash] != '/') { return; }
  std::uint32_t mebibytes = 0;
  if (!read(text.substr(slash + 1), mebibytes)) { return; }
  into.type = text.substr(0, slash);
  into.memory_bytes = mebibytes * kMebibyte;
}

/// Reads a tag about the device, and skips an invalid one. Earlier versions do not know these tags,
/// and all versions must accept the same members.
void read_device_tag(const Tag& tag, DeviceFacts& into) {
  if (tag.key == kDevice) { read_device(tag.value, into); }
  if (tag.key != kDisplayName) { return; }
  if (const auto name = to_display_name(tag.value)) { into.display_name = *name; }
}

/// Reads a tag. Returns false if its value is invalid; unknown tags are fine.
bool read_tag(const Tag& tag, NodeMeta& into) {
  if (tag.key == kVersion) { return read_text(tag.value, into.version); }
  if (tag.key == kUrl) { return is_peer_url(tag.value) && read_text(tag.value, into.peer_url); }
  if (tag.key == kModel) { return read_text(tag.value, into.model); }
  if (tag.key == kHash) { return read_text(tag.value, into.model_hash); }
  if (tag.key == kFeatures) { return read_text(tag.value, into.features); }
  if (tag.key == kParameters) { return read_parameters(tag.value, into.parameters); }
  if (tag.key == kContext) { return read(tag.value, into.context_tokens); }
  if (tag.key == kSlots) { return read(tag.value, into.slots) && into.slots > 0; }
  if (tag.key == kSpeeds) {
    return read_pair(tag.value, into.prefill_tokens_per_s, into.decode_tokens_per_s);
  }
  GpuFacts gpu = into.memory.gpu;
  if (tag.key == kGpu && read_pair(tag.value, gpu.megabytes, gpu.megabytes_per_s)) {
    into.memory.gpu = gpu;
  }
  if (tag.key == kOwn) { return read(tag.value, into.own_percent) && into.own_percent <= 100; }
  if (tag.key == kLoad) { return read_load(tag.value, into); }
  if (tag.key == kKey) {
    into.public_key = from_hex(tag.value, kPublicKeyBytes);
    return !into.public_key.empty();
  }
  if (tag.key == kWeights) { return read_text(tag.value, into.weights_hash); }
  if (tag.key == kEngine) { return read(tag.value, into.engine_generation); }
  if (tag.key == kProtocolTag) { return read(tag.value, into.protocol); }
  if (tag.key == kOutside) { into.is_outside = true; }
  if (tag.key == kTools) { into.lacks_tools = tag.value == "0"; }
  if (std::uint32_t level = 0; tag.key == kGuessing && read(tag.value, level)) {
    into.guessing =
        static_cast<Guessing>(std::min(level, static_cast<std::uint32_t>(Guessing::HasSmallModel)));
  }
  if (tag.key == kMemory) {
    into.memory = decode_memory_facts(tag.value);
    into.memory.gpu = gpu;
  }
  if (tag.key == kOffered && !read(tag.value, into.offered_mebibytes)) {
    into.offered_mebibytes = 0;
  }
  read_device_tag(tag, into.device);
  return true;
}

/// Returns the text that is signed. With the name in it, the record of one node cannot pass for
/// another's. With its first line, nothing else that this key signs can pass for a record.
std::string signed_text(std::string_view name, std::string_view tags) {
  std::string text = "murmur node record 1\n";
  text += name;
  text += '\n';
  text += tags;
  return text;
}

std::string encoded(const std::vector<Tag>& tags) {
  const auto bytes = gossip::encode_tags(tags);
  MURMUR_ASSERT(bytes);
  return *bytes;
}

/// Adds a tag if it has a value and leaves room for the signature. Returns whether it did.
bool add_if_room(std::vector<Tag>& tags, const Tag& tag) {
  if (tag.value.empty()) { return false; }
  const std::string signature(2 * kSignatureBytes, '0');
  std::vector<Tag> all = tags;
  all.insert(all.end(), {tag, Tag{kSignature, signature}});
  if (!gossip::encode_tags(all)) { return false; }
  tags.push_back(tag);
  return true;
}

/// Adds as many characters of a text as there is room for.
void add_front(std::vector<Tag>& tags, std::string_view key, std::string_view text) {
  while (!text.empty() && !add_if_room(tags, {key, text})) {
    text = utf8_prefix(text, text.size() - 1);
  }
}

/// Returns incarnation (4 bytes), port (2) and address (4 or 16) in base64, which is short.
std::string stamp_text(const Stamp& stamp) {
  const std::uint64_t numbers = (std::uint64_t{stamp.incarnation} << 16U) | stamp.endpoint.port();
  std::string bytes;
  append_big_endian(numbers, kStampNumberBytes, bytes);
  return to_base64(bytes.append(stamp.endpoint.address()));
}

std::optional<Stamp> read_stamp(std::string_view text) {
  const std::optional<std::string> bytes = from_base64(text);
  if (!bytes || bytes->size() < kStampNumberBytes) { return std::nullopt; }
  const std::uint64_t numbers = from_big_endian(bytes->substr(0, kStampNumberBytes));
  const auto endpoint = gossip::Endpoint::from_bytes(bytes->substr(kStampNumberBytes),
                                                     static_cast<std::uint16_t>(numbers & 0xffffU));
  if (!endpoint) { return std::nullopt; }
  return Stamp{static_cast<std::uint32_t>(numbers >> 16U), *endpoint};
}

/// Returns the value of kDevice; empty if nothing is known.
std::string device_text(const DeviceFacts& device) {
  if (device.type.empty() && device.memory_bytes == 0) { return {}; }
  return device.type + '/' + std::to_string(device.memory_bytes / kMebibyte);
}

}  // namespace

bool NodeMeta::has_feature(std::string_view word) const {
  return ("," + features + ",").find("," + std::string(word) + ",") != std::string::npos;
}

std::string encode_node_meta(std::string_view name, const NodeMeta& meta, Signatures& signatures,
                             const std::optional<Stamp>& stamp) {
  const std::string key = to_hex(meta.public_key);
  const std::string parameters = std::to_string((meta.parameters + kMillion / 2) / kMillion);
  const std::string context = std::to_string(meta.context_tokens);
  const std::string slots = std::to_string(meta.slots);
  const std::string speeds =
      std::to_string(meta.prefill_tokens_per_s) + '/' + std::to_string(meta.decode_tokens_per_s);
  const std::string own = std::to_string(std::min(meta.own_percent, 100U));
  const std::string load = std::to_string(static_cast<unsigned>(meta.load));
  std::vector<Tag> tags{{kApp, kMurmur}};
  const auto add = [&tags](std::string_view tag, std::string_view value) {
    if (!value.empty()) { tags.push_back({tag, value}); }
  };
  add(kVersion, utf8_prefix(meta.version, kWordBytesMax));
  add(kUrl, meta.peer_url.size() <= kUrlBytesMax ? std::string_view(meta.peer_url) : "");
  add(kKey, key);
  add(kHash, utf8_prefix(meta.model_hash, kHashBytesMax));
  add(kFeatures, utf8_prefix(meta.features, kFeaturesBytesMax));
  add(kParameters, parameters);
  add(kContext, context);
  add(kSlots, slots);
  add(kSpeeds, speeds);
  add(kOwn, own);
  add(kLoad, load);
  const std::string protocol = meta.protocol > 0 ? std::to_string(meta.protocol) : "";
  add(kProtocolTag, protocol);
  add(kOutside, meta.is_outside ? "1" : "");
  const std::string stamped = stamp ? stamp_text(*stamp) : "";
  add(kStamp, stamped);
  const std::string memory = encode_memory_facts(meta.memory);
  add(kMemory, memory);
  const std::string generation = std::to_string(meta.engine_generation);
  if (meta.engine_generation > 1) { add_if_room(tags, {kEngine, generation}); }
  if (meta.lacks_tools) { add_if_room(tags, {kTools, "0"}); }
  const std::string guessing = std::to_string(static_cast<int>(meta.guessing));
  if (meta.guessing != Guessing::None) { add_if_room(tags, {kGuessing, guessing}); }
  add_if_room(tags, {kWeights, utf8_prefix(meta.weights_hash, kHashBytesMax)});
  // Members would refuse the whole record for a character that is not printable.
  const std::string model = printable(meta.model);
  add_front(tags, kModel, utf8_prefix(model, NodeMeta::kModelBytesMax));
  const std::string device = device_text(meta.device);
  add_if_room(tags, {kDevice, device});
  const std::string offered = std::to_string(meta.offered_mebibytes);
  if (meta.offered_mebibytes > 0) { add_if_room(tags, {kOffered, offered}); }
  const GpuFacts& gpu = meta.memory.gpu;
  const auto card = std::to_string(gpu.megabytes) + '/' + std::to_string(gpu.megabytes_per_s);
  if (gpu != GpuFacts{}) { add_if_room(tags, {kGpu, card}); }
  add_front(tags, kDisplayName, utf8_prefix(meta.device.display_name, DeviceFacts::kNameBytesMax));
  const std::string signature = to_hex(signatures.sign(signed_text(name, encoded(tags))));
  add(kSignature, signature);
  return encoded(tags);
}

std::string claimed_owner(std::string_view meta) {
  const auto tags = gossip::decode_tags(meta);
  if (!tags) { return {}; }
  const auto key = std::ranges::find(*tags, kKey, &Tag::key);
  return key == tags->end() ? std::string() : from_hex(key->value, kPublicKeyBytes);
}

std::optional<SignedMeta> decode_node_meta(std::string_view name, std::string_view meta,
                                           Signatures& signatures) {
  auto tags = gossip::decode_tags(meta);
  if (!tags) { return std::nullopt; }
  const bool ours = std::find(tags->begin(), tags->end(), Tag{kApp, kMurmur}) != tags->end();
  if (!ours) { return std::nullopt; }
  SignedMeta read;
  read.meta.protocol = 0;
  std::string signature;
  std::vector<Tag> others;
  for (const Tag& tag : *tags) {
    if (tag.key == kSignature) {
      signature = from_hex(tag.value, kSignatureBytes);
      continue;
    }
    if (tag.key == kStamp) { read.stamp = read_stamp(tag.value); }
    if (!read_tag(tag, read.meta)) { return std::nullopt; }
    others.push_back(tag);
  }
  read.genuine =
      !signature.empty() && !read.meta.public_key.empty() &&
      signatures.verify(read.meta.public_key, signed_text(name, encoded(others)), signature);
  return read;
}

}  // namespace murmur::membership
