#include "answers/reading/item_list.h"

#include <algorithm>
#include <utility>

#include "answers/document/words.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/trim.h"

namespace murmur::moa {
namespace {

/// Returns the form in which equal items are equal. Signs stay: "C++" is not "C", nor "-5" "5".
std::string identity_of(std::string_view item) {
  std::string plain = folded(document::comparable(item));
  std::erase_if(plain, [](char sign) { return sign == '"' || sign == '*'; });
  if (plain.ends_with("。")) { plain.resize(plain.rfind("。")); }
  plain.resize(plain.find_last_not_of(".,; ") + 1);
  return plain;
}

}  // namespace

void ItemList::add(const Inquiry& inquiry, std::span<const document::Range> passages,
                   std::string_view reply) {
  const document::Collection& collection = inquiry.collection();
  const document::Wording wording(excerpt_of(collection, passages), inquiry.documents().fields);
  for (const std::string& item : items_of(reply)) {
    std::string identity = identity_of(item);
    if (known_.contains(identity)) {
      ++repeated_;
      continue;
    }
    if (wording.share_of(item) < kTuning.reading.item_in_text) {
      ++invented_;
      continue;
    }
    known_.insert(std::move(identity));
    finding_.items.append("\n").append(std::to_string(known_.size())).append(". ").append(item);
    if (known_.size() > kTuning.reading.list_citations) { continue; }
    for (const auto quote : support_for(collection, passages, "", item, 1)) {
      if (std::ranges::count(finding_.quotes, quote) == 0) { finding_.quotes.push_back(quote); }
    }
  }
}

Finding ItemList::finding(Inquiry& inquiry) const {
  if (invented_ > 0) { inquiry.note(say("items_invented", invented_)); }
  if (repeated_ > 0) { inquiry.note(say("items_repeated", known_.size() + repeated_)); }
  Finding finding = finding_;
  if (!known_.empty()) { finding.opening = say("items_found", known_.size()); }
  return finding;
}

}  // namespace murmur::moa
