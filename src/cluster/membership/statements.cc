#include "cluster/membership/statements.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "cluster/gossip/messages.h"
#include "cluster/gossip/msgpack.h"

namespace murmur::membership {
namespace {

// The first byte of a note.
constexpr char kHandoverNote = 'H';
constexpr char kRefusalNote = 'R';

void append_note(const Handover& handover, std::string& bytes) {
  gossip::MsgpackWriter out = gossip::begin_message(kHandoverNote, 5, bytes);
  out.field("Key", handover.key);
  out.field("Name", handover.name);
  out.field("Sig", handover.signature);
  out.field("Signer", handover.signer);
  out.field("Time", handover.time);
}

void append_note(const Refusal& refusal, std::string& bytes) {
  gossip::MsgpackWriter out = gossip::begin_message(kRefusalNote, 2, bytes);
  out.field("By", refusal.by);
  out.field("Key", refusal.key);
}

bool read_string(gossip::MsgpackReader& in, std::string& into) {
  std::string_view text;
  in.read(text);
  into = text;
  return true;
}

std::optional<Note> read_handover(gossip::MsgpackReader& in) {
  Handover it;
  gossip::read_fields(in, [&](std::string_view key) {
    return (key == "Key" && read_string(in, it.key)) ||
           (key == "Name" && read_string(in, it.name)) ||
           (key == "Sig" && read_string(in, it.signature)) ||
           (key == "Signer" && read_string(in, it.signer)) || (key == "Time" && in.read(it.time));
  });
  const bool is_valid = in.ok() && gossip::is_node_name(it.name) &&
                        gossip::is_node_name(it.signer) &&
                        (it.key.empty() || it.key.size() == kPublicKeyBytes) &&
                        it.signature.size() == gossip::kSignatureBytes;
  return is_valid ? std::optional<Note>(std::move(it)) : std::nullopt;
}

std::optional<Note> read_refusal(gossip::MsgpackReader& in) {
  Refusal it;
  gossip::read_fields(in, [&](std::string_view key) {
    return (key == "By" && read_string(in, it.by)) || (key == "Key" && read_string(in, it.key));
  });
  const bool is_valid = in.ok() && gossip::is_node_name(it.by) && it.key.size() == kPublicKeyBytes;
  return is_valid ? std::optional<Note>(std::move(it)) : std::nullopt;
}

}  // namespace

std::string goodbye_text(std::string_view name, std::uint32_t incarnation) {
  return "murmur goodbye 1\n" + std::to_string(incarnation) + '\n' + std::string(name);
}

std::string Handover::text() const {
  return "murmur handover 1\n" + std::to_string(time) + '\n' + to_hex(key) + '\n' + to_hex(signer) +
         '\n' + name;
}

std::string encode_note(const Note& note) {
  std::string bytes;
  std::visit([&bytes](const auto& it) { append_note(it, bytes); }, note);
  return bytes;
}

std::optional<Note> decode_note(std::string_view bytes) {
  if (bytes.empty()) { return std::nullopt; }
  gossip::MsgpackReader in(bytes.substr(1));
  if (bytes.front() == kHandoverNote) { return read_handover(in); }
  return bytes.front() == kRefusalNote ? read_refusal(in) : std::nullopt;
}

std::string encode_handovers(std::span<const Handover> handovers) {
  std::string bytes;
  if (handovers.empty()) { return bytes; }
  gossip::MsgpackWriter out(bytes);
  out.array(handovers.size());
  for (const Handover& handover : handovers) { out.raw(encode_note(handover)); }
  return bytes;
}

std::vector<Handover> decode_handovers(std::string_view bytes, std::size_t count_max) {
  std::vector<Handover> handovers;
  gossip::MsgpackReader in(bytes);
  const std::uint64_t count = std::min<std::uint64_t>(in.read_array(), count_max);
  for (std::uint64_t i = 0; i < count; ++i) {
    std::string_view each;
    in.read(each);
    std::optional<Note> note = decode_note(each);
    if (auto* handover = note ? std::get_if<Handover>(&*note) : nullptr) {
      handovers.push_back(std::move(*handover));
    }
  }
  return handovers;
}

}  // namespace murmur::membership
