#include "cluster/gossip/codec.h"

#include <algorithm>
#include <array>
#include <type_traits>

#include "base/overloaded.h"
#include "cluster/gossip/lzw.h"
#include "cluster/gossip/messages.h"
#include "cluster/gossip/msgpack.h"

namespace murmur::gossip {
namespace {

/// The least bytes that an honest entry of a push/pull takes. It only limits how much memory is
/// reserved.
constexpr std::size_t kEntryBytesUsual = 64;
constexpr std::size_t kVersionsBytes = 6;

/// The three optional fields that name the node that wants the answer to a ping.
struct SourceFields {
  std::string_view address;
  std::uint16_t port = 0;
  std::string_view node;

  bool read(std::string_view key, MsgpackReader& in) {
    return (key == "SourceAddr" && in.read(address)) || (key == "SourcePort" && in.read(port)) ||
           (key == "SourceNode" && in.read(node));
  }

  /// As in memberlist, there is no source without an address and a port.
  [[nodiscard]] Decoded<std::optional<Source>> checked() const {
    if (address.empty() || port == 0) { return std::optional<Source>(); }
    if (node.size() > kNameBytesMax) { return DecodeError::BadName; }
    const Decoded<Endpoint> endpoint = Endpoint::from_bytes(address, port);
    if (!endpoint) { return endpoint.error(); }
    return std::optional<Source>(Source{*endpoint, node});
  }
};

/// The fields that an Alive and an entry of a push/pull have in common.
struct NodeFields {
  std::string_view name;
  std::string_view address;
  std::uint16_t port = 0;
  std::string_view meta;
  std::uint32_t incarnation = 0;
  std::string_view versions;

  bool read(std::string_view key, std::string_view name_key, MsgpackReader& in) {
    return (key == "Addr" && in.read(address)) || (key == "Port" && in.read(port)) ||
           (key == "Meta" && in.read(meta)) || (key == "Incarnation" && in.read(incarnation)) ||
           (key == "Vsn" && in.read(versions)) || (key == name_key && in.read(name));
  }
};

Decoded<Versions> checked_versions(std::string_view bytes) {
  if (bytes.size() != kVersionsBytes) { return DecodeError::BadVersions; }
  const auto at = [bytes](std::size_t i) { return static_cast<std::uint8_t>(bytes[i]); };
  const Versions versions{at(0), at(1), at(2), at(3), at(4), at(5)};
  if (versions.protocol_min == 0 || versions.protocol_min > versions.protocol_max) {
    return DecodeError::BadVersions;
  }
  return versions;
}

Decoded<NodeEntry> checked_node(const NodeFields& fields) {
  if (!is_node_name(fields.name)) { return DecodeError::BadName; }
  if (fields.meta.size() > kMetaBytesMax) { return DecodeError::BadMeta; }
  const Decoded<Endpoint> endpoint = Endpoint::from_bytes(fields.address, fields.port);
  if (!endpoint) { return endpoint.error(); }
  const Decoded<Versions> versions = checked_versions(fields.versions);
  if (!versions) { return versions.error(); }
  return NodeEntry{.name = fields.name,
                   .endpoint = *endpoint,
                   .meta = fields.meta,
                   .incarnation = fields.incarnation,
                   .versions = *versions};
}

Decoded<Ping> decode_ping(std::string_view body) {
  Ping ping;
  SourceFields source;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) {
    return (key == "SeqNo" && in.read(ping.sequence)) || (key == "Node" && in.read(ping.node)) ||
           source.read(key, in);
  });
  if (!in.ok()) { return in.error(); }
  if (ping.node.size() > kNameBytesMax) { return DecodeError::BadName; }
  const auto checked = source.checked();
  if (!checked) { return checked.error(); }
  ping.source = *checked;
  return ping;
}

Decoded<IndirectPing> decode_indirect_ping(std::string_view body) {
  IndirectPing ping;
  SourceFields source;
  std::string_view address;
  std::uint16_t port = 0;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) {
    return (key == "SeqNo" && in.read(ping.sequence)) || (key == "Node" && in.read(ping.node)) ||
           (key == "Target" && in.read(address)) || (key == "Port" && in.read(port)) ||
           (key == "Nack" && in.read(ping.wants_nack)) || source.read(key, in);
  });
  if (!in.ok()) { return in.error(); }
  if (ping.node.size() > kNameBytesMax) { return DecodeError::BadName; }
  const auto target = Endpoint::from_bytes(address, port);
  if (!target) { return target.error(); }
  const auto checked = source.checked();
  if (!checked) { return checked.error(); }
  ping.target = *target;
  ping.source = *checked;
  return ping;
}

Decoded<Ack> decode_ack(std::string_view body) {
  Ack ack;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) {
    return (key == "SeqNo" && in.read(ack.sequence)) || (key == "Payload" && in.read(ack.payload));
  });
  if (!in.ok()) { return in.error(); }
  return ack;
}

Decoded<Nack> decode_nack(std::string_view body) {
  Nack nack;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) { return key == "SeqNo" && in.read(nack.sequence); });
  if (!in.ok()) { return in.error(); }
  return nack;
}

/// Decodes a Suspect or a Dead, which have the same fields.
template <class Accusation>
Decoded<Accusation> decode_accusation(std::string_view body) {
  Accusation said;
  std::string_view signature;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) {
    return (key == "Incarnation" && in.read(said.incarnation)) ||
           (key == "Node" && in.read(said.node)) || (key == "From" && in.read(said.from)) ||
           (key == "Sig" && in.read(signature));
  });
  if (!in.ok()) { return in.error(); }
  if (!is_node_name(said.node) || !is_node_name(said.from)) { return DecodeError::BadName; }
  if constexpr (std::is_same_v<Accusation, Dead>) {
    if (signature.size() == kSignatureBytes) { said.signature = signature; }
  }
  return said;
}

Decoded<Alive> decode_alive(std::string_view body) {
  NodeFields fields;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) { return fields.read(key, "Node", in); });
  if (!in.ok()) { return in.error(); }
  const Decoded<NodeEntry> node = checked_node(fields);
  if (!node) { return node.error(); }
  return Alive{node->incarnation, node->name, node->endpoint, node->meta, node->versions};
}

Decoded<NodeEntry> decode_entry(std::string_view map) {
  NodeFields fields;
  std::uint32_t state = 0;
  MsgpackReader in(map);
  read_fields(in, [&](std::string_view key) {
    return fields.read(key, "Name", in) || (key == "State" && in.read(state));
  });
  if (!in.ok()) { return in.error(); }
  if (state > static_cast<std::uint32_t>(NodeState::Left)) { return DecodeError::BadState; }
  Decoded<NodeEntry> node = checked_node(fields);
  if (node) { node->state = static_cast<NodeState>(state); }
  return node;
}

Decoded<PushPull> decode_push_pull(std::string_view body) {
  const Decoded<PushPullHeader> header = split_push_pull_header(body);
  if (!header) { return header.error(); }
  PushPull exchange;
  exchange.join = header->join;
  exchange.nodes.reserve(std::min<std::size_t>(header->nodes, body.size() / kEntryBytesUsual));
  for (std::uint32_t i = 0; i < header->nodes; ++i) {
    const Decoded<std::string_view> map = split_value(body);
    if (!map) { return map.error(); }
    const Decoded<NodeEntry> node = decode_entry(*map);
    if (node) {
      exchange.nodes.push_back(*node);
    } else {
      ++exchange.refused;
    }
  }
  if (header->user_bytes > body.size()) { return DecodeError::Truncated; }
  exchange.user_state = body.substr(0, header->user_bytes);
  return exchange;
}

Decoded<User> decode_streamed_user(std::string_view body) {
  const Decoded<std::uint32_t> bytes = split_user_header(body);
  if (!bytes) { return bytes.error(); }
  if (*bytes > body.size()) { return DecodeError::Truncated; }
  return User{body.substr(0, *bytes)};
}

Decoded<StreamError> decode_stream_error(std::string_view body) {
  StreamError error;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) { return key == "Error" && in.read(error.text); });
  if (!in.ok()) { return in.error(); }
  return error;
}

/// Converts the result for one type of message to the variant of all types.
template <class Any, class One>
Decoded<Any> widened(Decoded<One>&& one) {
  if (!one) { return one.error(); }
  return Any(*std::move(one));
}

}  // namespace

Decoded<Message> decode_message(std::string_view bytes) {
  if (bytes.empty()) { return DecodeError::Empty; }
  const std::string_view body = bytes.substr(1);
  switch (static_cast<MessageType>(bytes[0])) {
    case MessageType::Ping: return widened<Message>(decode_ping(body));
    case MessageType::IndirectPing: return widened<Message>(decode_indirect_ping(body));
    case MessageType::Ack: return widened<Message>(decode_ack(body));
    case MessageType::Nack: return widened<Message>(decode_nack(body));
    case MessageType::Suspect: return widened<Message>(decode_accusation<Suspect>(body));
    case MessageType::Alive: return widened<Message>(decode_alive(body));
    case MessageType::Dead: return widened<Message>(decode_accusation<Dead>(body));
    case MessageType::User: return Message(User{body});
    default: return DecodeError::UnexpectedType;
  }
}

Decoded<StreamMessage> decode_stream_message(std::string_view bytes) {
  if (bytes.empty()) { return DecodeError::Empty; }
  const std::string_view body = bytes.substr(1);
  switch (static_cast<MessageType>(bytes[0])) {
    case MessageType::PushPull: return widened<StreamMessage>(decode_push_pull(body));
    case MessageType::Ping: return widened<StreamMessage>(decode_ping(body));
    case MessageType::Ack: return widened<StreamMessage>(decode_ack(body));
    case MessageType::User: return widened<StreamMessage>(decode_streamed_user(body));
    case MessageType::Error: return widened<StreamMessage>(decode_stream_error(body));
    default: return DecodeError::UnexpectedType;
  }
}

Decoded<std::string_view> decode_compressed(std::string_view body) {
  std::uint64_t algorithm = 0;
  std::string_view compressed;
  MsgpackReader in(body);
  read_fields(in, [&](std::string_view key) {
    return (key == "Algo" && in.read(algorithm)) || (key == "Buf" && in.read(compressed));
  });
  if (!in.ok()) { return in.error(); }
  if (algorithm != 0) { return DecodeError::BadCompression; }
  return compressed;
}

Decoded<PushPullHeader> split_push_pull_header(std::string_view& bytes) {
  PushPullHeader header;
  MsgpackReader in(bytes);
  read_fields(in, [&](std::string_view key) {
    return (key == "Nodes" && in.read(header.nodes)) ||
           (key == "UserStateLen" && in.read(header.user_bytes)) ||
           (key == "Join" && in.read(header.join));
  });
  if (!in.ok()) { return in.error(); }
  if (header.nodes > kEntriesMax) { return DecodeError::TooMany; }
  bytes = in.rest();
  return header;
}

Decoded<std::uint32_t> split_user_header(std::string_view& bytes) {
  std::uint32_t length = 0;
  MsgpackReader in(bytes);
  read_fields(in, [&](std::string_view key) { return key == "UserMsgLen" && in.read(length); });
  if (!in.ok()) { return in.error(); }
  bytes = in.rest();
  return length;
}

namespace {

void name_field(MsgpackWriter& out, std::string_view key, std::string_view name) {
  MURMUR_ASSERT(name.size() <= kNameBytesMax);
  out.field(key, name);
}

void meta_field(MsgpackWriter& out, std::string_view meta) {
  MURMUR_ASSERT(meta.size() <= kMetaBytesMax);
  out.field_or_nil("Meta", meta);
}

void versions_field(MsgpackWriter& out, const Versions& v) {
  const std::array<char, 6> bytes = {
      static_cast<char>(v.protocol_min), static_cast<char>(v.protocol_max),
      static_cast<char>(v.protocol),     static_cast<char>(v.delegate_min),
      static_cast<char>(v.delegate_max), static_cast<char>(v.delegate)};
  out.field("Vsn", {bytes.data(), bytes.size()});
}

/// Returns how many of these three fields are encoded: Go leaves out those that are zero.
std::size_t source_pairs(const std::optional<Source>& source) {
  if (!source) { return 0; }
  return 1 + std::size_t{!source->node.empty()} + std::size_t{source->endpoint.port() != 0};
}

void source_fields(MsgpackWriter& out, const std::optional<Source>& source) {
  if (!source) { return; }
  out.field("SourceAddr", source->endpoint.address());
  if (!source->node.empty()) { name_field(out, "SourceNode", source->node); }
  if (source->endpoint.port() != 0) { out.field("SourcePort", source->endpoint.port()); }
}

void append(const Ping& ping, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::Ping, 2 + source_pairs(ping.source), to);
  name_field(out, "Node", ping.node);
  out.field("SeqNo", ping.sequence);
  source_fields(out, ping.source);
}

void append(const IndirectPing& ping, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::IndirectPing, 5 + source_pairs(ping.source), to);
  out.boolean_field("Nack", ping.wants_nack);
  name_field(out, "Node", ping.node);
  out.field("Port", ping.target.port());
  out.field("SeqNo", ping.sequence);
  source_fields(out, ping.source);
  out.field("Target", ping.target.address());
}

void append(const Ack& ack, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::Ack, 2, to);
  out.field_or_nil("Payload", ack.payload);
  out.field("SeqNo", ack.sequence);
}

void append(const Nack& nack, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::Nack, 1, to);
  out.field("SeqNo", nack.sequence);
}

void append_accusation(MessageType type, std::string_view from, std::uint32_t incarnation,
                       std::string_view node, std::string_view signature, std::string& to) {
  MsgpackWriter out = begin_message(type, signature.empty() ? 3 : 4, to);
  name_field(out, "From", from);
  out.field("Incarnation", incarnation);
  name_field(out, "Node", node);
  if (!signature.empty()) { out.field("Sig", signature); }
}

void append(const Suspect& suspect, std::string& to) {
  append_accusation(MessageType::Suspect, suspect.from, suspect.incarnation, suspect.node, {}, to);
}

void append(const Dead& dead, std::string& to) {
  append_accusation(MessageType::Dead, dead.from, dead.incarnation, dead.node, dead.signature, to);
}

void append(const Alive& alive, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::Alive, 6, to);
  out.field("Addr", alive.endpoint.address());
  out.field("Incarnation", alive.incarnation);
  meta_field(out, alive.meta);
  name_field(out, "Node", alive.node);
  out.field("Port", alive.endpoint.port());
  versions_field(out, alive.versions);
}

void append(const User& user, std::string& to) {
  to.push_back(static_cast<char>(MessageType::User));
  to.append(user.bytes);
}

void append_entry(const NodeEntry& node, MsgpackWriter& out) {
  out.map(7);
  out.field("Addr", node.endpoint.address());
  out.field("Incarnation", node.incarnation);
  meta_field(out, node.meta);
  name_field(out, "Name", node.name);
  out.field("Port", node.endpoint.port());
  out.field("State", static_cast<std::uint64_t>(node.state));
  versions_field(out, node.versions);
}

void append(const PushPull& exchange, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::PushPull, 3, to);
  out.boolean_field("Join", exchange.join);
  out.field("Nodes", exchange.nodes.size());
  out.field("UserStateLen", exchange.user_state.size());
  for (const NodeEntry& node : exchange.nodes) { append_entry(node, out); }
  to.append(exchange.user_state);
}

void append_to_stream(const User& user, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::User, 1, to);
  out.field("UserMsgLen", user.bytes.size());
  to.append(user.bytes);
}

void append(const StreamError& error, std::string& to) {
  MsgpackWriter out = begin_message(MessageType::Error, 1, to);
  out.field("Error", error.text);
}

}  // namespace

void append_message(const Message& message, std::string& out) {
  std::visit([&out](const auto& alternative) { append(alternative, out); }, message);
}

void append_compressed(std::string_view message, std::string& out) {
  std::string codes;
  lzw_encode(message, codes);
  MsgpackWriter to = begin_message(MessageType::Compress, 2, out);
  to.field("Algo", 0U);
  to.field("Buf", codes);
}

void append_stream_message(const StreamMessage& message, std::string& out) {
  std::visit(Overloaded{[&out](const User& user) { append_to_stream(user, out); },
                        [&out](const auto& alternative) { append(alternative, out); }},
             message);
}

}  // namespace murmur::gossip
