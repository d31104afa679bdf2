#include "cluster/membership/name_book.h"

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "base/encoding.h"
#include "base/mime.h"
#include "base/numbers.h"
#include "cluster/gossip/messages.h"

namespace murmur::membership {
namespace {

constexpr std::string_view kNameLine = "name";
constexpr std::string_view kHandoverLine = "handover";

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
  while (!text.empty()) { book.read_line(take_before(text, "\n")); }
  book.changes_ = 0;
  return book;
}

void NameBook::read_line(std::string_view line) {
  const std::string_view kind = take_before(line, " ");
  const std::optional<std::string> first = from_base64(take_before(line, " "));
  if (!first) { return; }
  if (kind == kHandoverLine) {
    const std::optional<Note> note = decode_note(*first);
    if (const auto* handover = note ? std::get_if<Handover>(&*note) : nullptr) { keep(*handover); }
    return;
  }
  const std::optional<std::string> key = from_base64(take_before(line, " "));
  const auto incarnation = take_leading<std::uint32_t>(line);
  const bool is_valid = kind == kNameLine && gossip::is_node_name(*first) && key &&
                        key->size() == kPublicKeyBytes && incarnation;
  if (!is_valid || holders_.size() == kNamesMax) { return; }
  bind(*first, *key);
  raise(*first, *incarnation, false);
}

bool NameGuard::is_old_news(const Member& entry, const gossip::Alive& claim) const {
  if (claim.incarnation > entry.incarnation) { return false; }
  const Record& known = *entry.record;
  return claim.meta == known.meta || claimed_owner(claim.meta) == claimed_owner(known.meta);
}

NameGuard::Verdict NameGuard::judge(Instant now, const gossip::Alive& claim,
                                    const RecordPtr& record, Effects& out) {
  const SignedMeta* const claimed = view_.genuine(*record);
  if (claimed == nullptr || claimed->stamp != Stamp{claim.incarnation, claim.endpoint}) {
    return Verdict::Refuse;
  }
  const std::string& key = claimed->meta.public_key;
  admit_if_expected(now, claim, key, out);
  const Member* const entry = view_.table.find(claim.node);
  const NameBook::Holder* const holder = book_.find(claim.node);
  if (holder != nullptr && key != holder->key) { return refuse(entry, record, out); }
  const bool is_old = entry != nullptr && claimed_owner(entry->record->meta) == key &&
                      claim.incarnation <= entry->incarnation;
  return is_old ? Verdict::Refuse : Verdict::Replace;
}

NameGuard::Verdict NameGuard::refuse(const Member* entry, const RecordPtr& record,
                                     Effects& out) const {
  const bool is_there = entry != nullptr && !entry->gone();
  if (is_there && entry->record->endpoint != record->endpoint) {
    out.notices.emplace_back(NameConflict{entry->record, record->endpoint});
    return Verdict::Refuse;
  }
  out.notices.emplace_back(NameRefused{record});
  const std::string note =
      encode_note(Refusal{std::string(claimed_owner(record->meta)), view_.name});
  Dissemination::send_bare(record->endpoint, gossip::User{note}, out);
  // A device that was set up anew at its old address answers the probes of its old self.
  return is_there ? Verdict::Doubt : Verdict::Refuse;
}

void NameGuard::accept(const Record& record, bool has_come) {
  const SignedMeta* const read = view_.genuine(record);
  if (read == nullptr) { return; }
  bind(record.name, read->meta.public_key);
  if (read->stamp) { book_.raise(record.name, read->stamp->incarnation, has_come); }
}

void NameGuard::bind(std::string_view name, std::string_view key) {
  book_.bind(name, key, [this](std::string_view other) { return is_present(other); });
}

bool NameGuard::is_present(std::string_view name) const {
  const Member* const member = view_.table.find(name);
  return member != nullptr && !member->gone();
}

bool NameGuard::is_signed(const Member& member, const gossip::Dead& goodbye) const {
  const SignedMeta* const read = view_.genuine(*member.record);
  return read != nullptr && !goodbye.signature.empty() &&
         view_.signatures.verify(read->meta.public_key,
                                 goodbye_text(goodbye.node, goodbye.incarnation),
                                 goodbye.signature);
}

bool NameGuard::is_signed(const Handover& handover) const {
  std::string_view key;
  if (view_.is_self(handover.signer)) {
    if (const SignedMeta* own = view_.genuine(*view_.self().record)) { key = own->meta.public_key; }
  } else if (const NameBook::Holder* signer = book_.find(handover.signer)) {
    key = signer->key;
  }
  return !key.empty() && view_.signatures.verify(key, handover.text(), handover.signature);
}

void NameGuard::hear(const Handover& handover, Effects& out) {
  // Only its holder can free a name.
  const bool frees = handover.key.empty();
  if (frees && handover.signer != handover.name) { return; }
  const Handover* const last = book_.handover_of(handover.name);
  const bool is_known = last != nullptr && *last == handover;
  // A holder's clock may be behind that of the member that admitted it.
  if (last != nullptr && !is_known && !frees && handover.time <= last->time) { return; }
  const NameBook::Holder* const holder = book_.find(handover.name);
  const std::string_view key = holder != nullptr ? holder->key : std::string_view();
  if (view_.is_self(handover.name) || key == handover.key) {
    if (!is_known && is_signed(handover)) { book_.keep(handover); }
    return;
  }
  // An exchange of views brings it again, so one that comes too early is not lost.
  if (is_present(handover.name)) { return; }
  if (holder != nullptr && handover.time < holder->incarnation) { return; }
  if (is_signed(handover)) { carry_out(handover, out); }
}

void NameGuard::carry_out(const Handover& handover, Effects& out) {
  if (book_.find(handover.name) != nullptr) {
    out.notices.emplace_back(NameHandedOver{handover.name, handover.signer});
  }
  if (handover.key.empty()) {
    book_.forget(handover.name);
  } else {
    bind(handover.name, handover.key);
  }
  book_.keep(handover);
}

void NameGuard::expect(Instant now, const DeviceAdmitted& device) {
  if (admissions_.size() == kAdmissionsMax) { admissions_.erase(admissions_.begin()); }
  admissions_.push_back({device, now + kAdmissionFor});
}

void NameGuard::admit_if_expected(Instant now, const gossip::Alive& claim, const std::string& key,
                                  Effects& out) {
  std::erase_if(admissions_, [now](const Admission& it) { return it.until <= now; });
  const auto admission = std::ranges::find_if(admissions_, [&](const Admission& it) {
    if (it.device.may_have && !it.device.may_have(key)) { return false; }
    const auto shorten = it.device.shorten;
    return it.device.name == (shorten != nullptr ? shorten(claim.node) : std::string(claim.node));
  });
  if (admission == admissions_.end() || is_present(claim.node)) { return; }
  const NameBook::Holder* const holder = book_.find(claim.node);
  if (holder != nullptr && holder->key == key) { return; }
  // Others may know an earlier holder even if this node does not.
  const Handover handover = issue(claim.node, key, admission->device.unix_time_s);
  admissions_.erase(admission);
  carry_out(handover, out);
  const std::string note = encode_note(handover);
  for (const Member* member : view_.told_in_person()) {
    dissemination_.send_together(*member, {gossip::User{note}, claim}, out);
  }
}

Handover NameGuard::issue(std::string_view name, std::string key, std::uint32_t time) const {
  if (const NameBook::Holder* holder = book_.find(name)) {
    time = std::max(time, holder->incarnation);
  }
  if (const Handover* last = book_.handover_of(name)) {
    time = std::max(time, std::min(last->time, kIncarnationMax) + 1);
  }
  Handover handover{std::string(name), std::move(key), time, view_.name, {}};
  handover.signature = view_.signatures.sign(handover.text());
  return handover;
}

std::string NameGuard::resignation() const {
  return encode_note(issue(view_.name, {}, view_.self().incarnation));
}

}  // namespace murmur::membership
