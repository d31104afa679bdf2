#include "exchange.h"

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <list>
#include <span>
#include <utility>

#include "base/big_endian.h"
#include "net/crypto/sha256.h"
#include "platform/machine.h"

namespace murmur::states {
namespace {

using together::Channel;
using together::Kind;

/// Prompts are compared in whole blocks, so that nobody can guess a text token by token.
constexpr std::size_t kBlockTokens = 32;
constexpr std::size_t kHashBytes = 16;
constexpr std::size_t kHashesBytesMax = 1U << 20U;
constexpr std::size_t kPartBytes = 1U << 20U;
constexpr std::size_t kNumberBytes = 8;

/// Returns a hash for each block, of that block and all before it. Ends before the first picture.
/// The hashes differ for each API key.
std::string block_hashes(std::span<const std::int32_t> tokens, const prompt::Custody& custody) {
  std::string hashes;
  std::string last = custody.has_key ? std::to_string(custody.owner) : "";
  for (; tokens.size() >= kBlockTokens; tokens = tokens.subspan(kBlockTokens)) {
    for (const std::int32_t token : tokens.first(kBlockTokens)) {
      if (token < 0) { return hashes; }
      append_big_endian(static_cast<std::uint64_t>(token), 4, last);
    }
    crypto::Sha256 hash;
    hash.add(last);
    last = hash.finish().substr(0, kHashBytes);
    hashes += last;
  }
  return hashes;
}

bool send_number(const Channel& channel, std::uint64_t number) {
  std::string bytes;
  append_big_endian(number, kNumberBytes, bytes);
  return channel.send(Kind::Offer, bytes);
}

/// Returns 0 if none comes.
std::uint64_t receive_number(const Channel& channel) {
  return from_big_endian(channel.receive(Kind::Offer, kNumberBytes, kNumberBytes).value_or(""));
}

/// The saved form of a cache depends on its slots.
std::string greeting(const together::Model& model) {
  return model.signature() + std::to_string(llama_n_seq_max(model.context));
}

/// Returns a state without all that follows its first `tokens`; empty if that fails.
std::vector<std::uint8_t> cut_back(const together::Model& model, const State& state,
                                   std::size_t tokens) {
  const std::size_t all = state.prompt.tokens.size();
  const together::Scratch scratch(model, static_cast<std::uint32_t>(all),
                                  llama_n_seq_max(model.context));
  llama_context* const context = scratch.context();
  if (context == nullptr ||
      llama_state_seq_set_data(context, state.bytes.data(), state.bytes.size(), 0) == 0) {
    return {};
  }
  const auto& checkpoints = state.prompt.checkpoints;
  const auto there = std::ranges::find(checkpoints, static_cast<std::int64_t>(tokens),
                                       &common_prompt_checkpoint::n_tokens);
  if (tokens < all && !checkpoints.empty() &&
      (there == checkpoints.end() ||
       !there->load_tgt(context, 0, LLAMA_STATE_SEQ_FLAGS_PARTIAL_ONLY))) {
    return {};
  }
  const auto end = static_cast<llama_pos>(tokens);
  if (!llama_memory_seq_rm(llama_get_memory(context), 0, end, -1) ||
      llama_memory_seq_pos_max(llama_get_memory(context), 0) != end - 1) {
    return {};
  }
  std::vector<std::uint8_t> bytes(llama_state_seq_get_size(context, 0));
  bytes.resize(llama_state_seq_get_data(context, bytes.data(), bytes.size(), 0));
  return bytes;
}

/// A call to one member.
struct Call {
  Call(const prompt::Tickets& holders, const std::string& ticket)
      : channel(holders.place, ticket) {}
  ~Call() { channel.hang_up(); }  // so that `offer` ends
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  Channel channel;
  std::future<std::uint64_t> offer;  // of tokens
};

/// Gives up as soon as the rest would take longer than `reading_s`.
std::vector<std::uint8_t> download(const Channel& channel, double reading_s,
                                   const std::function<bool()>& has_hung_up) {
  using Clock = std::chrono::steady_clock;
  std::atomic<std::uint64_t> whole = 0;
  std::atomic<std::uint64_t> done = 0;
  auto result = std::async(std::launch::async, [&] {
    std::vector<std::uint8_t> bytes;
    whole = channel.send(Kind::Order, "") ? receive_number(channel) : 0;
    if (whole > platform::free_memory_bytes().value_or(UINT32_MAX) / 2) { return bytes; }
    bytes.reserve(whole);
    for (; done < whole; done = bytes.size()) {
      const auto part =
          channel.receive(Kind::Prefix, 1, std::min<std::size_t>(kPartBytes, whole - done));
      if (!part) { return std::vector<std::uint8_t>(); }
      bytes.insert(bytes.end(), part->begin(), part->end());
    }
    return bytes;
  });
  constexpr double kTrialS = 1.5;
  const auto asked = Clock::now();
  for (auto began = asked; result.wait_for(20ms) != std::future_status::ready;) {
    if (whole == 0) { began = Clock::now(); }
    const double spent_s = to_seconds(Clock::now() - began);
    const double left_s = spent_s * static_cast<double>(whole - done) /
                          static_cast<double>(std::max<std::uint64_t>(done, 1));
    if (has_hung_up() || (spent_s > kTrialS && left_s > reading_s) ||
        to_seconds(Clock::now() - asked) > (whole == 0 ? 0.5 : 2) * reading_s + 0.5) {
      channel.hang_up();
    }
  }
  return result.get();
}

}  // namespace

StatePtr fetch(Slots& slots, const Summary& request, const prompt::Tickets& holders,
               const std::function<bool()>& has_hung_up) {
  constexpr double kReadingMinS = 0.5;
  const std::size_t present = slots.present_for(request);
  const double token_s = slots.token_s();
  const auto reading_s = [&](std::size_t tokens) {
    return tokens < present + (3 * kBlockTokens) ? 0
                                                 : static_cast<double>(tokens - present) * token_s;
  };
  if (reading_s(request.tokens.size()) < kReadingMinS) { return nullptr; }
  const std::string hashes = block_hashes(
      std::span(request.tokens).first(request.tokens.size() - 1), request.label.custody);
  std::list<Call> calls;
  for (const std::string& ticket : holders.words) {
    Call& call = calls.emplace_back(holders, ticket);
    call.offer = std::async(std::launch::async, [&channel = call.channel, &hashes, &slots] {
      const bool is_sent =
          channel.send(Kind::Hello, greeting(slots.model())) && channel.send(Kind::Text, hashes);
      return is_sent ? receive_number(channel) : 0;
    });
  }
  // A member that sleeps may cost only a small part of the reading.
  const auto end = std::chrono::steady_clock::now() +
                   from_seconds(std::clamp(0.03 * reading_s(request.tokens.size()), 0.2, 3.0));
  const Call* best = nullptr;
  std::size_t tokens = 0;
  for (Call& call : calls) {
    const bool has_answered = call.offer.wait_until(end) == std::future_status::ready;
    const std::uint64_t offer = has_answered ? call.offer.get() : 0;
    if (offer > tokens && offer <= hashes.size() / kHashBytes * kBlockTokens) {
      best = &call;
      tokens = offer;
    }
  }
  if (best == nullptr || reading_s(tokens) < kReadingMinS) { return nullptr; }
  const auto state = std::make_shared<State>();
  state->bytes = download(best->channel, reading_s(tokens), has_hung_up);
  const auto first = request.tokens.begin();
  state->prompt.tokens = server_tokens({first, first + static_cast<std::ptrdiff_t>(tokens)}, false);
  std::fprintf(stderr, "states: %s %zu tokens from a member\n",
               state->bytes.empty() ? "gave up fetching" : "fetched", tokens);
  return state->bytes.empty() ? nullptr : state;
}

void give(Slots& slots, const Channel& channel) {
  if (channel.receive(Kind::Hello, 0, together::kHelloBytesMax) != greeting(slots.model())) {
    return;
  }
  const std::string hashes = channel.receive(Kind::Text, 0, kHashesBytesMax).value_or("");
  Holding best;
  std::size_t tokens = 0;
  for (Holding& it : slots.holdings()) {
    const prompt::Custody& custody = it.summary.label.custody;
    if (!may_get(custody, {prompt::Recipient::Role::Helper}) || it.is_busy) { continue; }
    const std::string own = block_hashes(it.summary.tokens, custody);
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(own, hashes).in1 - own.begin());
    const std::size_t usable = it.summary.usable(same / kHashBytes * kBlockTokens);
    if (usable > tokens) {
      tokens = usable;
      best = std::move(it);
    }
  }
  // It is in memory three times for a moment.
  const bool has_room = 3 * best.summary.bytes < platform::free_memory_bytes().value_or(UINT64_MAX);
  if (!send_number(channel, has_room ? tokens : 0) || tokens == 0 || !has_room ||
      !channel.receive(Kind::Order, 0, 0)) {
    return;
  }
  std::vector<std::uint8_t> bytes;
  if (const StatePtr state = slots.state_of(best)) {
    bytes = cut_back(slots.model(), *state, tokens);
  }
  std::fprintf(stderr, "states: giving %zu of %zu tokens, in %zu bytes\n", tokens,
               best.summary.tokens.size(), bytes.size());
  const std::string_view all(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  bool is_sent = send_number(channel, all.size());
  for (std::size_t at = 0; is_sent && at < all.size(); at += kPartBytes) {
    is_sent = channel.send(Kind::Prefix, all.substr(at, kPartBytes));
  }
  std::ignore = channel.receive(Kind::Hello, 0, 0);  // the member hangs up once it has all
}

}  // namespace murmur::states
