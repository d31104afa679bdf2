#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Says whose a text is and who may see it (docs/decisions/0038-owner-and-audience.md).
namespace murmur::prompt {

/// Says how far a text may travel from the device that holds it. Each includes those before it.
enum class Audience : std::uint8_t {
  Device,   ///< it is private
  Model,    ///< lenders that hold layers of this device's model
  Members,  ///< those that are asked to answer
  Helpers,  ///< members that read along, guess, fetch its state, or recognise and index its files
};

/// The device whose user has asked. It decides how long the prompt's state may stay on this one.
enum class Asker : std::uint8_t { Own, Member, KeepingMember };

/// Stands for something that can be deleted, such as a chat or a file, equally on all nodes.
using Source = std::uint32_t;
[[nodiscard]] Source source_of(std::string_view id);
/// A client chooses a chat's id, so that must not stand for anything else.
[[nodiscard]] Source source_of_chat(std::string_view id);
// These ids stand for all texts of other devices, and for all lines of batches.
inline constexpr std::string_view kOfMembers = "members";
inline constexpr std::string_view kOfBatches = "batches";

/// A Bloom filter of sources, so that any number of them fits into a header and a file's name. A
/// false match costs one more reading of a text.
class Sources {
 public:
  void add(Source source);
  void add(const Sources& others);
  [[nodiscard]] bool may_have(Source source) const;

  /// Returns 64 hex digits.
  [[nodiscard]] std::string to_text() const;
  /// Reads them. Any other text gives a filter that has every source.
  [[nodiscard]] static Sources from_text(std::string_view text);

  friend bool operator==(const Sources&, const Sources&) = default;

 private:
  std::array<std::uint64_t, 4> words_{};
};

/// The owner and the audience of a text. They are fixed where it enters, and travel with it.
struct Custody {
  Audience audience = Audience::Model;
  Asker asker = Asker::Own;
  std::uint64_t owner = 0;      ///< a hash; 0: somebody without a key on another device
  bool has_key = false;         ///< `owner` stands for an API key
  bool may_leave_home = false;  ///< the asking device lets it go to this one's outside server
  Sources sources = {};
  /// The only devices that may see it, if the asking device's owner has named them.
  std::optional<std::vector<std::string>> only = {};

  friend bool operator==(const Custody&, const Custody&) = default;
};

/// A device or a server that would get a text.
struct Recipient {
  enum class Role : std::uint8_t { Lender, Member, Helper, OutsideServer };

  Role role;
  std::string_view name = {};
  bool is_trusted = true;  ///< the owner of this device allows it (node::Sharing)
};

/// Returns whether a text may go there. Whatever sends text asks this function.
[[nodiscard]] bool may_get(const Custody& text, const Recipient& to);

/// Returns whether a request may use what a model has computed from an earlier text. A request that
/// does so learns how far both texts are equal.
[[nodiscard]] bool may_match(const Custody& earlier, const Custody& request);

/// Guards a prompt cache that has no walls, such as that of another program's server.
class OpenCache {
 public:
  /// Notes that the cache gets a text, given as the hashes of its messages, if it has any. Returns
  /// whether the best match is one that it may have.
  [[nodiscard]] bool admit(const Custody& request, std::vector<std::uint64_t> messages);

 private:
  struct Text {
    Custody custody;
    std::vector<std::uint64_t> messages;
  };
  std::deque<Text> texts_;  // the latest
};

/// The places beyond its own device where a model's texts are computed.
struct ModelPlace {
  std::vector<std::string> lenders = {};
  bool is_outside = false;  ///< its engine is a server outside the home
};

}  // namespace murmur::prompt
