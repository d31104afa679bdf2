#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/effects.h"
#include "cluster/membership/input.h"
#include "cluster/membership/name_book.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// Keeps each name with its key: judges the records of others by their signatures, and carries out
/// handovers. In a view without signatures it has no opinion.
class NameGuard {
 public:
  /// The time in which an admitted device has to appear.
  static constexpr Duration kAdmissionFor = std::chrono::minutes(10);

  enum class Verdict : std::uint8_t {
    Refuse,
    Doubt,     ///< refuse it, and suspect the entry: its node may no longer be at its address
    Ordinary,  ///< no signature decides it, so memberlist's rules do
    Replace,   ///< it replaces the entry, whatever that one's address and incarnation are
  };

  /// `view` and `dissemination` must outlive it.
  NameGuard(View& view, Dissemination& dissemination, NameBook book)
      : view_(view),
        dissemination_(dissemination),
        book_(std::move(book)) {}

  /// Returns whether a claim cannot change this entry. It verifies no signature, so it is cheap.
  [[nodiscard]] bool is_old_news(const Member& entry, const gossip::Alive& claim) const;
  /// Judges the claim that another node is alive, and reports a refusal. `record` has its content.
  [[nodiscard]] Verdict judge(Instant now, const gossip::Alive& claim, const RecordPtr& record,
                              Effects& out);
  /// Binds the name of a record that the view has accepted. `has_come`: its node was gone before.
  void accept(const Record& record, bool has_come);
  /// Returns whether the key in the member's record has signed this goodbye.
  [[nodiscard]] bool is_signed(const Member& member, const gossip::Dead& goodbye) const;

  /// Carries out a handover if it is signed and fresh, and if the old holder is gone.
  void hear(const Handover& handover, Effects& out);
  void expect(Instant now, const DeviceAdmitted& device);
  void free(std::string_view name) { book_.forget(name); }
  /// Returns the note with which this node gives up its own name; empty if it cannot sign.
  [[nodiscard]] std::string resignation() const;

  [[nodiscard]] const NameBook& book() const { return book_; }

 private:
  static constexpr std::size_t kAdmissionsMax = 16;  // beyond that, the oldest is dropped

  struct Admission {
    DeviceAdmitted device;
    Instant until;
  };

  [[nodiscard]] Verdict refuse(const Member* entry, const RecordPtr& record, Effects& out) const;
  /// Compares a genuine record of the name's holder with the entry.
  [[nodiscard]] Verdict compare(const Member& entry, const SignedMeta& claimed,
                                std::uint32_t incarnation) const;
  /// Hands the name over to this key if the user has admitted a device with that name.
  void admit_if_expected(Instant now, const gossip::Alive& claim, const std::string& key,
                         Effects& out);
  /// Returns a signed handover that is later than all that is known of the name.
  [[nodiscard]] Handover issue(std::string_view name, std::string key, std::uint32_t time) const;
  [[nodiscard]] bool is_signed(const Handover& handover) const;
  void carry_out(const Handover& handover, Effects& out);
  void bind(std::string_view name, std::string_view key);
  [[nodiscard]] bool is_present(std::string_view name) const;

  View& view_;
  Dissemination& dissemination_;
  NameBook book_;
  std::vector<Admission> admissions_;
};

}  // namespace murmur::membership
