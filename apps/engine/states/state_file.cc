#include "state_file.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "answers/prompt/job_context.h"
#include "net/crypto/aes_gcm.h"
#include "net/crypto/sha256.h"
#include "platform/file.h"

namespace murmur::states {
namespace {

/// Writes or reads values in sealed pieces. One function lists a file's fields for both.
class SealedStream {
 public:
  explicit SealedStream(const StateFile& file, unsigned mode = platform::File::kRead)
      : writes_(mode != platform::File::kRead),
        file_(platform::File::open(file.path, platform::File::kPlain | mode)),
        key_(key_of(file)),
        offset_(file_
                    ? platform::status_of(file_.descriptor()).value_or(platform::FileStatus()).bytes
                    : 0) {}

  /// It begins at the file's end. One that writes must stay there.
  [[nodiscard]] std::uint64_t offset() const { return offset_; }
  /// Returns false if another engine writes to the file, or has done so since it was opened.
  [[nodiscard]] bool lock() const {
    return file_ && file_.try_lock() &&
           platform::status_of(file_.descriptor()).value_or(platform::FileStatus()).bytes ==
               offset_;
  }
  void seek(std::uint64_t offset) { offset_ = offset; }

  template <class Value>
  bool pass(Value& value) {
    return pass_bytes(std::span(reinterpret_cast<char*>(&value), sizeof value));
  }
  template <class Value>
  bool pass(std::vector<Value>& values) {
    std::uint64_t size = values.size();
    if (!pass(size)) { return false; }
    if (!writes_) { values.resize(size); }
    return pass_bytes({reinterpret_cast<char*>(values.data()), size * sizeof(Value)});
  }

  bool pass_bytes(std::span<char> bytes) {
    constexpr std::size_t kPieceBytes = 256U << 10U;
    for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes) {
      if (!file_ || !pass_piece(bytes.subspan(at, std::min(kPieceBytes, bytes.size() - at)))) {
        return false;
      }
    }
    return true;
  }

 private:
  static gossip::Key key_of(const StateFile& file) {
    crypto::Sha256 hash;
    hash.add(file.secret);
    hash.add(std::filesystem::path(file.path).filename().string());
    return *gossip::Key::from_bytes(hash.finish());
  }

  bool pass_piece(std::span<char> piece) {
    gossip::Nonce nonce{};
    std::memcpy(nonce.data(), &offset_, sizeof offset_);
    const std::uint64_t at = std::exchange(offset_, offset_ + piece.size() + gossip::kTagBytes);
    out_.clear();
    if (writes_) {
      cipher_.seal(key_, nonce, "", {piece.data(), piece.size()}, out_);
      return file_.write_at(at, out_) == std::ssize(out_);
    }
    in_.resize(offset_ - at);
    if (file_.read_at(at, in_) != std::ssize(in_) || !cipher_.open(key_, nonce, "", in_, out_)) {
      return false;
    }
    std::ranges::copy(out_, piece.begin());
    return true;
  }

  bool writes_;
  platform::File file_;
  gossip::Key key_;
  std::uint64_t offset_;
  crypto::AesGcm cipher_;
  std::string in_;
  std::string out_;
};

bool pass_label(SealedStream& stream, Label& it) {
  const std::string text = prompt::to_header({it.custody});
  std::vector<char> custody(text.begin(), text.end());
  if (!stream.pass(custody)) { return false; }
  it.custody = prompt::context_from({custody.data(), custody.size()}).custody;
  return stream.pass(it.is_background) && stream.pass(it.is_guessers);
}

bool pass_summary(SealedStream& stream, Summary& it) {
  bool has_checkpoints = it.checkpoints.has_value();
  if (!stream.pass(has_checkpoints)) { return false; }
  if (has_checkpoints && !it.checkpoints) { it.checkpoints.emplace(); }
  return (!it.checkpoints || stream.pass(*it.checkpoints)) && stream.pass(it.tokens) &&
         stream.pass(it.question_end) && pass_label(stream, it.label) && stream.pass(it.bytes) &&
         stream.pass(it.read_at_s) && stream.pass(it.used_at_s) && stream.pass(it.has_returned);
}

struct Piece {
  std::uint64_t hash = 0;
  std::uint64_t bytes = 0;
  std::uint64_t offset = 0;  // in the file
};

struct Head {
  struct Checkpoint {
    std::int64_t tokens = 0;
    llama_pos first = 0;
    llama_pos last = 0;
    std::uint64_t bytes = 0;
  };
  Summary summary;
  std::vector<char> tokens = {};
  std::uint64_t bytes = 0;
  std::vector<Checkpoint> checkpoints = {};
  std::vector<Piece> pieces = {};  // of the state's bytes, and then of each checkpoint's

  bool pass(SealedStream& stream) {
    return pass_summary(stream, summary) && stream.pass(tokens) && stream.pass(bytes) &&
           stream.pass(checkpoints) && stream.pass(pieces);
  }
};

std::optional<Head> read_head(SealedStream& stream) {
  std::uint64_t place = 0;
  constexpr std::uint64_t kEndBytes = sizeof place + gossip::kTagBytes;
  if (stream.offset() < kEndBytes) { return std::nullopt; }
  stream.seek(stream.offset() - kEndBytes);
  if (!stream.pass(place)) { return std::nullopt; }
  stream.seek(place);
  Head head;
  return head.pass(stream) ? std::optional(std::move(head)) : std::nullopt;
}

std::vector<std::span<char>> blocks_of(State& state) {
  const auto all_of = [](std::vector<std::uint8_t>& it) {
    return std::span(reinterpret_cast<char*>(it.data()), it.size());
  };
  std::vector blocks{all_of(state.bytes)};
  for (common_prompt_checkpoint& it : state.prompt.checkpoints) {
    blocks.push_back(all_of(it.data_tgt));
  }
  return blocks;
}

/// Each layer's part of a state grows at its end, which moves all that follows. So the content
/// decides where a piece ends, about every 5 kB, and equal stretches get equal pieces.
std::size_t first_piece_bytes(std::string_view rest) {
  constexpr std::size_t kBytesMin = 1U << 10U;
  constexpr std::size_t kBytesMax = 64U << 10U;
  constexpr char kAnyByte = 0x25;
  rest = rest.substr(0, kBytesMax);
  std::uint64_t next = 0;
  for (std::size_t at = kBytesMin;
       (at = rest.find(kAnyByte, at)) != rest.npos && at + sizeof next <= rest.size(); ++at) {
    std::memcpy(&next, rest.data() + at, sizeof next);
    if ((next * 0x9e3779b97f4a7c15U) >> 60U == 0) { return at; }
  }
  return rest.size();
}

/// Lists the pieces in `head`, and returns those that the file must get at its `end`.
std::vector<std::span<char>> cut(State& state, std::span<const Piece> stored, std::uint64_t& end,
                                 Head& head) {
  std::unordered_map<std::uint64_t, Piece> known;
  for (const Piece& it : stored) { known.emplace(it.hash, it); }
  std::vector<std::span<char>> fresh;
  for (std::span<char> rest : blocks_of(state)) {
    while (!rest.empty()) {
      const std::size_t bytes = first_piece_bytes({rest.data(), rest.size()});
      const std::uint64_t hash = std::hash<std::string_view>()({rest.data(), bytes});
      Piece& piece = known[hash];
      if (piece.bytes != bytes) {
        piece = {hash, bytes, std::exchange(end, end + bytes + gossip::kTagBytes)};
        fresh.push_back(rest.first(bytes));
      }
      head.pieces.push_back(piece);
      rest = rest.subspan(bytes);
    }
  }
  return fresh;
}

std::vector<Piece> pieces_in(const StateFile& file) {
  SealedStream stream(file);
  return read_head(stream).value_or(Head()).pieces;
}

}  // namespace

void StateFile::write(bool is_new, const Summary& summary, const State& state,
                      const std::function<bool(std::uint64_t)>& may_add) const {
  Head head{summary, state.prompt.tokens.serialize(), state.bytes.size()};
  for (const common_prompt_checkpoint& it : state.prompt.checkpoints) {
    head.checkpoints.push_back({it.n_tokens, it.pos_min, it.pos_max, it.data_tgt.size()});
  }
  const std::vector<Piece> stored = pieces_in(*this);
  std::optional<SealedStream> stream(
      std::in_place, *this,
      platform::File::kWrite | (is_new ? unsigned{platform::File::kNew} : 0U));
  std::uint64_t place = stream->offset();
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): a stream that writes changes nothing
  const auto fresh = cut(const_cast<State&>(state), stored, place, head);
  const std::uint64_t head_bytes = std::span(head.pieces).size_bytes() + (2 * head.tokens.size());
  const bool begins = stream->lock() && may_add(place - stream->offset() + head_bytes);
  const bool is_whole =
      begins &&
      std::ranges::all_of(fresh, [&](std::span<char> it) { return stream->pass_bytes(it); }) &&
      head.pass(*stream) && stream->pass(place);
  stream.reset();
  if (!is_whole && (begins || is_new)) { platform::remove_file(path); }
}

std::optional<Summary> StateFile::read_summary() const {
  SealedStream stream(*this);
  std::optional<Head> head = read_head(stream);
  return head ? std::optional(std::move(head->summary)) : std::nullopt;
}

StatePtr StateFile::read() const {
  SealedStream stream(*this);
  const std::optional<Head> head = read_head(stream);
  if (!head) { return nullptr; }
  const auto state = std::make_shared<State>();
  state->bytes.resize(head->bytes);
  for (const Head::Checkpoint& it : head->checkpoints) {
    common_prompt_checkpoint& made = state->prompt.checkpoints.emplace_back();
    std::tie(made.n_tokens, made.pos_min, made.pos_max) = std::tie(it.tokens, it.first, it.last);
    made.data_tgt.resize(it.bytes);
  }
  auto piece = head->pieces.begin();
  for (std::span<char> rest : blocks_of(*state)) {
    for (; !rest.empty(); rest = rest.subspan(piece++->bytes)) {
      stream.seek(piece->offset);
      if (!stream.pass_bytes(rest.first(piece->bytes))) { return nullptr; }
    }
  }
  llama_tokens packed(head->tokens.size() / sizeof(llama_token));
  std::memcpy(packed.data(), head->tokens.data(), packed.size() * sizeof(llama_token));
  state->prompt.tokens = server_tokens::deserialize(packed, true);
  return state;
}

}  // namespace murmur::states
