#include "answers/prompt/custody.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/big_endian.h"
#include "base/encoding.h"
#include "base/hash.h"
#include "base/numbers.h"

namespace murmur::prompt {

Source source_of_chat(std::string_view id) { return source_of("chat " + std::string(id)); }

Source source_of(std::string_view id) {
  TraceHash hash;
  hash.add(id);
  return static_cast<Source>(hash.value());
}

void Sources::add(Source source) {
  for (std::uint64_t& word : words_) {
    word |= std::uint64_t{1} << (source % 64);
    source >>= 8U;
  }
}

void Sources::add(const Sources& others) {
  for (std::size_t i = 0; i < words_.size(); ++i) { words_.at(i) |= others.words_.at(i); }
}

bool Sources::may_have(Source source) const {
  Sources with_it = *this;
  with_it.add(source);
  return with_it == *this;
}

std::string Sources::to_text() const {
  std::string bytes;
  for (const std::uint64_t word : words_) { append_big_endian(word, sizeof word, bytes); }
  return to_hex(bytes);
}

Sources Sources::from_text(std::string_view text) {
  constexpr std::size_t kDigits = 16;
  Sources read;
  if (text.size() != read.words_.size() * kDigits) { text = {}; }
  for (std::uint64_t& word : read.words_) {
    word = as_number<std::uint64_t>(text.substr(0, kDigits), 16).value_or(UINT64_MAX);
    text.remove_prefix(std::min(kDigits, text.size()));
  }
  return read;
}

bool may_get(const Custody& text, const Recipient& to) {
  using enum Recipient::Role;
  if (to.role == OutsideServer) {  // the owner of this device has made that server its model
    return text.audience != Audience::Device && (text.asker == Asker::Own || text.may_leave_home);
  }
  const Audience needed = to.role == Lender   ? Audience::Model
                          : to.role == Member ? Audience::Members
                                              : Audience::Helpers;
  const bool is_named = !text.only || std::ranges::count(*text.only, to.name) > 0;
  return to.is_trusted && is_named && text.audience >= needed;
}

bool may_match(const Custody& earlier, const Custody& request) {
  if (earlier.has_key != request.has_key) { return false; }
  const bool is_households = !earlier.has_key && earlier.audience != Audience::Device;
  return is_households || earlier.owner == request.owner;
}

bool OpenCache::admit(const Custody& request, std::vector<std::uint64_t> messages) {
  constexpr std::size_t kTextsMax = 1000;
  std::size_t allowed = 0;    // messages that it has in common with a text that it may match
  std::size_t forbidden = 0;  // messages in which it can have anything in common with another
  for (const Text& it : texts_) {
    const auto equal = static_cast<std::size_t>(std::ranges::mismatch(it.messages, messages).in1 -
                                                it.messages.begin());
    if (may_match(it.custody, request)) {
      allowed = std::max(allowed, equal);
    } else {
      // The server may have dropped a key's own text, and would then match another key's.
      const bool is_strict = it.custody.has_key || request.has_key || it.messages.empty();
      forbidden = std::max(forbidden, is_strict ? SIZE_MAX : equal + 1);
    }
  }
  std::erase_if(texts_, [&](const Text& it) {
    return it.custody == request && !it.messages.empty() &&
           std::ranges::mismatch(it.messages, messages).in1 == it.messages.end();  // it continues
  });
  if (texts_.size() == kTextsMax) {  // nobody can make it forget a text behind a wall
    const auto open = std::ranges::find_if(
        texts_, [&](const Text& it) { return may_match(it.custody, request); });
    texts_.erase(open == texts_.end() ? texts_.begin() : open);
  }
  texts_.push_back({request, std::move(messages)});
  return forbidden <= allowed;
}

}  // namespace murmur::prompt
