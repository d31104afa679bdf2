#include "cluster/membership/view.h"

#include <utility>

#include "base/assert.h"

namespace murmur::membership {

View::View(const Config& its_config, std::string its_name, RecordPool& records, std::uint64_t seed,
           Signatures* its_signatures)
    : config(its_config),
      name(std::move(its_name)),
      pool(records),
      signatures(its_signatures),
      rng(seed),
      table(rng.next()) {
  MURMUR_ASSERT(!name.empty());
}

const Member& View::self() const {
  const Member* own = table.find(name);
  MURMUR_ASSERT(own != nullptr);
  return *own;
}

Member& View::self() { return const_cast<Member&>(std::as_const(*this).self()); }

const SignedMeta* View::genuine(const Record& record) const {
  if (signatures == nullptr) { return nullptr; }
  const std::optional<SignedMeta>& read = record.signed_meta(*signatures);
  return read && read->genuine ? &*read : nullptr;
}

bool View::is_stamped(const Record& record) const {
  const SignedMeta* const read = genuine(record);
  return read != nullptr && read->stamp.has_value();
}

std::vector<const Member*> View::told_in_person() const {
  std::vector<const Member*> told;
  for (const Member& member : table.members()) {
    if (told.size() == kToldInPersonMax) { break; }
    if (!member.gone() && !is_self(member.record->name)) { told.push_back(&member); }
  }
  return told;
}

Duration View::part_of(Duration interval) {
  return Duration(
      static_cast<std::int64_t>(rng.below(static_cast<std::uint64_t>(interval.count()))));
}

void View::forget_gone(Instant now, Duration patience, Effects& out) {
  for (RecordPtr& record : table.forget_gone(Instant(now.since_start() - patience))) {
    out.notices.push_back(MemberChanged{MemberChanged::What::Forgotten, std::move(record)});
  }
}

}  // namespace murmur::membership
