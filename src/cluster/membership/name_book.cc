#include "cluster/membership/name_book.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <system_error>
#include <utility>

#include "base/base64.h"
#include "cluster/gossip/messages.h"

namespace murmur::membership {
namespace {

constexpr std::string_view kNameLine = "name";
constexpr std::string_view kHandoverLine = "handover";

/// Removes the text up to the next `separator`, and returns it.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view front = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(front.size() + 1, text.size()));
  return front;
}

}  // namespace

const NameBook::Holder* NameBook::find(std::string_view name) const {
  const auto found = holders_.find(name);
  return found == holders_.end() ? nullptr : &found->second;
}

void NameBook::bind(std::string_view name, std::string_view key, const IsInUse& is_in_use) {
  const Holder* const before = find(name);
  if (before != nullptr ? before->key == key : !make_room(is_in_use)) { return; }
  const std::uint64_t order = before != nullptr ? before->order : ++orders_;
  holders_.insert_or_assign(std::string(name), Holder{std::string(key), 0, order});
  ++changes_;
}

bool NameBook::make_room(const IsInUse& is_in_use) {
  if (holders_.size() < kNamesMax) { return true; }
  auto latest = holders_.end();
  for (auto it = holders_.begin(); it != holders_.end(); ++it) {
    const bool is_later = latest == holders_.end() || it->second.order > latest->second.order;
    if (is_later && !(is_in_use && is_in_use(it->first))) { latest = it; }
  }
  if (latest == holders_.end()) { return false; }
  holders_.erase(latest);
  return true;
}

void NameBook::raise(std::string_view name, std::uint32_t incarnation, bool matters) {
  const auto found = holders_.find(name);
  if (found == holders_.end() || found->second.incarnation >= incarnation) { return; }
  found->second.incarnation = incarnation;
  if (matters) { ++changes_; }
}

void NameBook::forget(std::string_view name) {
  changes_ += std::erase_if(handovers_, [name](const Handover& it) { return it.name == name; });
  changes_ += holders_.erase(std::string(name));
}

void NameBook::keep(Handover handover) {
  std::erase_if(handovers_, [&](const Handover& it) { return it.name == handover.name; });
  if (handovers_.size() == kHandoversMax) {
    // Members that keep different ones would otherwise replace them at every exchange.
    const auto oldest = std::ranges::min_element(handovers_, {}, &Handover::time);
    if (oldest->time >= handover.time) { return; }
    handovers_.erase(oldest);
  }
  handovers_.push_back(std::move(handover));
  ++changes_;
}

const Handover* NameBook::handover_of(std::string_view name) const {
  const auto found = std::ranges::find(handovers_, name, &Handover::name);
  return found == handovers_.end() ? nullptr : &*found;
}

std::string NameBook::to_text() const {
  std::map<std::uint64_t, std::string> lines;
  for (const auto& [name, holder] : holders_) {
    // A name from the network may contain any bytes.
    lines[holder.order] = std::string(kNameLine) + ' ' + to_base64(name) + ' ' +
                          to_base64(holder.key) + ' ' + std::to_string(holder.incarnation) + '\n';
  }
  std::string text;
  for (const auto& [order, line] : lines) { text += line; }
  for (const Handover& handover : handovers_) {
    text += std::string(kHandoverLine) + ' ' + to_base64(encode_note(handover)) + '\n';
  }
  return text;
}

NameBook NameBook::from_text(std::string_view text) {
  NameBook book;
  while (!text.empty()) { book.read_line(take_until(text, '\n')); }
  book.changes_ = 0;
  return book;
}

void NameBook::read_line(std::string_view line) {
  const std::string_view kind = take_until(line, ' ');
  const std::optional<std::string> first = from_base64(take_until(line, ' '));
  if (!first) { return; }
  if (kind == kHandoverLine) {
    const std::optional<Note> note = decode_note(*first);
    if (const auto* handover = note ? std::get_if<Handover>(&*note) : nullptr) { keep(*handover); }
    return;
  }
  const std::optional<std::string> key = from_base64(take_until(line, ' '));
  std::uint32_t incarnation = 0;
  const bool is_valid =
      kind == kNameLine && gossip::is_node_name(*first) && key && key->size() == kPublicKeyBytes &&
      std::from_chars(line.data(), line.data() + line.size(), incarnation).ec == std::errc();
  if (!is_valid || holders_.size() == kNamesMax) { return; }
  bind(*first, *key);
  raise(*first, incarnation, false);
}

}  // namespace murmur::membership
