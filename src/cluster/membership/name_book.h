#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/statements.h"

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

}  // namespace murmur::membership
