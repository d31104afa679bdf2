#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "cluster/membership/dissemination.h"
#include "cluster/membership/events.h"
#include "cluster/membership/statements.h"
#include "cluster/membership/view.h"

namespace murmur::membership {

/// Records which key each name belongs to, and the latest handovers. Unlike a view, it remembers
/// members that are gone, and a node saves it for its next start.
class NameBook {
 public:
  static constexpr std::size_t kNamesMax = 4096;
  /// Every exchange of views carries them. Beyond this number, the oldest is dropped.
  static constexpr std::size_t kHandoversMax = 16;
  /// No result of to_text() is longer.
  static constexpr std::size_t kTextBytesMax = 1U << 20U;

  struct Holder {
    std::string key;
    std::uint32_t incarnation = 0;  ///< the highest that it is known to have signed; 0: none
    std::uint64_t order = 0;        ///< higher for a later binding
  };
  using Holders = std::map<std::string, Holder, std::less<>>;
  using IsInUse = std::function<bool(std::string_view name)>;

  /// Returns null if the name is free.
  [[nodiscard]] const Holder* find(std::string_view name) const;
  [[nodiscard]] const Holders& holders() const { return holders_; }

  /// Gives a name to a key. A full book drops the latest name that is not in use, so that a flood
  /// of new names cannot push out the old ones. If all are in use, the name stays free.
  void bind(std::string_view name, std::string_view key, const IsInUse& is_in_use = {});
  /// Notes an incarnation that the holder has signed. This counts as a change only if it `matters`,
  /// because flash memory wears out.
  void raise(std::string_view name, std::uint32_t incarnation, bool matters);
  /// Frees a name, and drops its handover.
  void forget(std::string_view name);

  /// Keeps a handover in place of an earlier one of that name. Does not carry it out.
  void keep(Handover handover);
  /// Returns null if there is none.
  [[nodiscard]] const Handover* handover_of(std::string_view name) const;
  [[nodiscard]] const std::vector<Handover>& handovers() const { return handovers_; }

  /// Returns a number that rises with each change that is worth saving. It starts at 0.
  [[nodiscard]] std::uint64_t changes() const { return changes_; }
  [[nodiscard]] std::string to_text() const;
  /// Skips lines that are damaged, or that only later versions know.
  [[nodiscard]] static NameBook from_text(std::string_view text);

 private:
  [[nodiscard]] bool make_room(const IsInUse& is_in_use);
  void read_line(std::string_view line);

  Holders holders_;
  std::vector<Handover> handovers_;
  std::uint64_t orders_ = 0;
  std::uint64_t changes_ = 0;
};

/// Keeps each name with its key: judges the records of others by their signatures, and carries out
/// handovers.
class NameGuard {
 public:
  /// The time in which an admitted device has to appear.
  static constexpr Duration kAdmissionFor = std::chrono::minutes(10);

  enum class Verdict : std::uint8_t {
    Refuse,
    Doubt,    ///< refuse it, and suspect the entry: its node may no longer be at its address
    Replace,  ///< it replaces the entry, whatever that one's address and incarnation are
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
  /// Returns the note with which this node gives up its own name.
  [[nodiscard]] std::string resignation() const;

  [[nodiscard]] const NameBook& book() const { return book_; }

 private:
  static constexpr std::size_t kAdmissionsMax = 16;  // beyond that, the oldest is dropped

  struct Admission {
    DeviceAdmitted device;
    Instant until;
  };

  [[nodiscard]] Verdict refuse(const Member* entry, const RecordPtr& record, Effects& out) const;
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
