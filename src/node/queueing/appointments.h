#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "base/ids.h"
#include "base/time.h"

namespace murmur::queueing {

/// The requests that were refused and told when to come again. Each is in the book of the account
/// whose room it waits for. Many clients never return, so a book learns which share of them does.
class Appointments {
 public:
  /// How long after its time a request is still recognised.
  static constexpr Duration kGrace = std::chrono::seconds(10);
  /// Bounds all books together. A book gets no entry beyond as many as are still free.
  static constexpr std::size_t kEntriesMax = 16'384;

  void add(ClientId book, ClientId client, std::uint64_t digest, Instant due);
  /// Returns whether this request comes at a time that it was given, which is then used up.
  [[nodiscard]] bool redeem(ClientId client, std::uint64_t digest, Instant now);
  /// Returns how many of a book's requests will probably come, as of the last redeem().
  [[nodiscard]] double expected(ClientId book) const;
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    ClientId book;
    ClientId client;
    std::uint64_t digest;
  };
  struct Book {
    std::size_t entries = 0;
    double turnout = 1;
  };
  using Entries = std::multimap<Instant, Entry>;

  void learn(const Entry& entry, bool has_come);
  void close(Entries::iterator entry);

  Entries entries_;  // by their time
  std::map<ClientId, Book> books_;
  Instant missed_until_;  // entries up to this time count as missed already
};

}  // namespace murmur::queueing
