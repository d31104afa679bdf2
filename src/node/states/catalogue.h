#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "answers/prompt/custody.h"

// A state is what a model has computed from some tokens: its KV cache, and its recurrent state.
namespace murmur::states {

using Tokens = std::vector<std::int32_t>;
using Id = std::uint64_t;

/// No state is copied to spare the reading of so few tokens.
inline constexpr std::size_t kSlackTokens = 40;

[[nodiscard]] std::size_t same_tokens(std::span<const std::int32_t> one,
                                      std::span<const std::int32_t> other);

/// Says whose a state is. The defaults are the strictest.
struct Label {
  prompt::Custody custody = {prompt::Audience::Device, prompt::Asker::Member, UINT64_MAX};
  bool is_background = false;  ///< it is a batch's, the exam's or the guesser's, and no person's
  bool is_guessers = false;    ///< so it is of no use to the model itself
};

/// Describes a state, or the one that a request will leave.
struct Summary {
  Tokens tokens;
  /// A prompt that shares so many tokens is the same chat, and replaces the answer after them.
  std::size_t question_end = 0;
  /// The places to which it can be cut back, ascending. Not set: any place.
  std::optional<std::vector<std::size_t>> checkpoints = {};
  Label label = {};
  std::uint64_t bytes = 0;
  std::int64_t read_at_s = 0;  ///< Unix time; its template may have put that date into the tokens
  std::int64_t used_at_s = 0;  ///< when its user last asked
  bool has_returned = false;   ///< its chat has had an earlier turn

  /// Returns how many tokens a prompt need not read if it begins with `same` of these.
  [[nodiscard]] std::size_t usable(std::size_t same) const;
  /// Does the same for the prompt of a request, whose last token is always read.
  [[nodiscard]] std::size_t usable_for(const Summary& request) const;
};

/// How fast the device reads and copies. The defaults hold until it has done either.
struct Speeds {
  double token_s = 0.02;
  double slot_bytes_per_s = 1e9;  ///< into and out of a slot, whose layers may be on lenders
  double disk_bytes_per_s = 2e8;
};

/// The policy of one engine's store of states. It holds no state's bytes.
class Catalogue {
 public:
  struct Entry : Summary {
    bool is_on_disk = false;  ///< otherwise it is in memory
  };
  struct Orders {
    std::vector<Id> to_write;  ///< these leave the memory; the most recently used first
    std::vector<Id> to_delete;
    /// For a state to write, an earlier turn of its chat among those to delete from the disk.
    std::map<Id, Id> earlier = {};
  };

  Catalogue(std::uint64_t memory_bytes, bool has_disk)
      : memory_bytes_(memory_bytes),
        has_disk_(has_disk) {}

  /// Returns whether to save a slot's state before the request `next` overwrites it.
  [[nodiscard]] bool is_worth_saving(const Summary& slot, const Summary& next) const;
  /// Returns the state that saves a request the most time, if its slot has `present` of its tokens.
  [[nodiscard]] std::optional<Id> best_for(const Summary& request, std::size_t present) const;
  /// Gives a request the sources of the turns that it continues, and notes whether there are any.
  /// `slot` is the state in its slot.
  void link_to_earlier(Summary& request, const Summary& slot) const;
  /// Notes that a request has loaded this state. It is deleted from memory if it lives on in the
  /// slot.
  [[nodiscard]] Orders use(Id id, const Summary& request);

  /// Takes a state into memory, and evicts what no longer fits, which may be this one. It replaces
  /// the earlier turns of its chat: those on the disk only when it leaves the memory.
  [[nodiscard]] Orders add(Id id, Summary state);
  void add_from_disk(Id id, Summary state) { entries_[id] = {std::move(state), true}; }
  void remove(Id id) { entries_.erase(id); }
  /// Evicts all states from memory, before the engine stops.
  [[nodiscard]] Orders evict_all();

  [[nodiscard]] const std::map<Id, Entry>& entries() const { return entries_; }
  [[nodiscard]] std::uint64_t bytes_in_memory() const;

  Speeds speeds;

 private:
  [[nodiscard]] double copy_s(std::uint64_t bytes, bool with_disk) const;
  [[nodiscard]] bool beats_reading(double seconds, std::size_t tokens) const;
  /// Returns how many of a state's tokens the other states can spare its chat.
  [[nodiscard]] std::size_t tokens_in_others(const Summary& state) const;
  /// Returns the longest of them, or 0.
  Id delete_earlier_turns(const Summary& state, bool on_disk, Orders& orders);
  void evict_down_to(std::uint64_t bytes, Orders& orders);
  void evict(Id id, Orders& orders);

  std::uint64_t memory_bytes_;
  bool has_disk_;
  std::map<Id, Entry> entries_;  // the folder's quota limits those on disk
};

}  // namespace murmur::states
