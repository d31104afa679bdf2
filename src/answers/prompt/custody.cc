#include "answers/prompt/custody.h"

#include <algorithm>
#include <cstddef>

#include "base/big_endian.h"
#include "base/encoding.h"
#include "base/hash.h"
#include "base/numbers.h"

namespace murmur::prompt {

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
  // The owner of this device has made that server its model.
  if (to.role == OutsideServer) { return text.asker == Asker::Own || text.may_leave_home; }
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

bool OpenCache::admit(const Custody& request) {
  const bool is_safe = !has_several_owners_ && (!walled_ || may_match(*walled_, request));
  if (!may_match(request, {})) {
    has_several_owners_ = !is_safe;
    walled_ = request;
  }
  return is_safe;
}

}  // namespace murmur::prompt
