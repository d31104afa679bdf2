#include "node/sharing.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/say.h"

namespace murmur::node {

PeerDirectoryPtr Sharing::among(PeerDirectoryPtr named) const {
  if (!names_) { return named; }
  std::vector<PeerDirectory::Entry> entries;
  for (const PeerDirectory::Entry& entry : *named) {
    if (names_->contains(entry.identity.name)) { entries.push_back(entry); }
  }
  return std::make_shared<const PeerDirectory>(std::move(entries));
}

void Sharing::learn(const membership::NameBook& book) {
  for (const Names& list : {names_.value_or(Names()), outside_}) {
    for (const std::string& name : list) {
      const auto* const holder = book.find(name);
      if (holder != nullptr && keys_.find(name) == nullptr) { keys_.bind(name, holder->key); }
    }
  }
}

bool Sharing::lists(const Names& list, std::string_view name, std::string_view key) const {
  const auto* const holder = keys_.find(name);
  return list.contains(name) && holder != nullptr && holder->key == key;
}

bool Sharing::includes(std::string_view name, std::string_view key) const {
  return !names_ || lists(*names_, name, key);
}

bool Sharing::trusts(std::string_view name, const membership::NodeMeta& meta) const {
  return meta.protocol == membership::kProtocol && includes(name, meta.public_key) &&
         (!meta.is_outside || lists(outside_, name, meta.public_key));
}

prompt::Custody Sharing::hand_over(prompt::Custody text, const std::string& self,
                                   std::string_view member) const {
  if (names_ || text.audience != prompt::Audience::Helpers) {
    text.audience = prompt::Audience::Model;
  }
  if (names_) { text.only.emplace(names_->begin(), names_->end()).push_back(self); }
  if (!text.has_key) { text.owner = 0; }
  text.asker = prompt::Asker::Member;
  text.may_leave_home = outside_.contains(member);
  return text;
}

std::optional<Failure> refusal_at(const prompt::ModelPlace& place, const std::string& model,
                                  const prompt::Custody& text) {
  using enum prompt::Recipient::Role;
  if (place.is_outside && !may_get(text, {OutsideServer})) {
    return text.asker == prompt::Asker::Own
               ? Failure{FailureKind::BadRequest, say("private_but_outside", model)}
               : Failure{FailureKind::EngineUnavailable, say("outside_needs_consent")};
  }
  std::vector<Sentence> barred;
  for (const std::string& it : place.lenders) {
    if (!may_get(text, {Lender, it})) { barred.emplace_back(it); }
  }
  if (barred.empty()) { return std::nullopt; }
  return text.asker == prompt::Asker::Own
             ? Failure{FailureKind::BadRequest, say("private_but_split", model, barred)}
             : Failure{FailureKind::EngineUnavailable, say("lender_not_shared_with", barred)};
}

}  // namespace murmur::node
