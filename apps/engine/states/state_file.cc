#include "state_file.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <span>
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
  SealedStream(const StateFile& file, bool writes)
      : writes_(writes),
        file_(platform::File::open(file.path,
                                   writes ? platform::File::kWrite | platform::File::kNew
                                          : platform::File::kRead | platform::File::kPlain)),
        key_(key_of(file)) {}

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

 private:
  static gossip::Key key_of(const StateFile& file) {
    crypto::Sha256 hash;
    hash.add(file.secret);
    hash.add(std::filesystem::path(file.path).filename().string());
    return *gossip::Key::from_bytes(hash.finish());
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

  bool pass_piece(std::span<char> piece) {
    gossip::Nonce nonce{};
    std::memcpy(nonce.data(), &offset_, sizeof offset_);
    const std::uint64_t at = std::exchange(offset_, offset_ + piece.size() + gossip::kTagBytes);
    out_.clear();
    if (writes_) {
      cipher_.seal(key_, nonce, "", {piece.data(), piece.size()}, out_);
      return file_.write(out_);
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
  crypto::AesGcm cipher_;
  std::uint64_t offset_ = 0;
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
         stream.pass(it.read_at_s) && stream.pass(it.used_at_s);
}

bool pass_state(SealedStream& stream, std::vector<char>& tokens, State& state) {
  return stream.pass(tokens) && stream.pass(state.bytes) &&
         std::ranges::all_of(state.prompt.checkpoints, [&](common_prompt_checkpoint& it) {
           return stream.pass(it.n_tokens) && stream.pass(it.pos_min) && stream.pass(it.pos_max) &&
                  stream.pass(it.data_tgt);
         });
}

}  // namespace

void StateFile::write(const Summary& summary, const State& state) const {
  Summary head = summary;
  std::vector<char> tokens = state.prompt.tokens.serialize();
  std::optional<SealedStream> stream(std::in_place, *this, true);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): a stream that writes changes nothing
  auto& same = const_cast<State&>(state);
  const bool is_whole = pass_summary(*stream, head) && pass_state(*stream, tokens, same);
  stream.reset();
  if (!is_whole) { platform::remove_file(path); }
}

std::optional<Summary> StateFile::read_summary() const {
  SealedStream stream(*this, false);
  Summary summary;
  return pass_summary(stream, summary) ? std::optional(std::move(summary)) : std::nullopt;
}

StatePtr StateFile::read() const {
  SealedStream stream(*this, false);
  Summary summary;
  if (!pass_summary(stream, summary)) { return nullptr; }
  const auto state = std::make_shared<State>();
  state->prompt.checkpoints.resize(summary.checkpoints ? summary.checkpoints->size() : 0);
  std::vector<char> bytes;
  if (!pass_state(stream, bytes, *state)) { return nullptr; }
  llama_tokens packed(bytes.size() / sizeof(llama_token));
  std::memcpy(packed.data(), bytes.data(), packed.size() * sizeof(llama_token));
  state->prompt.tokens = server_tokens::deserialize(packed, true);
  return state;
}

}  // namespace murmur::states
