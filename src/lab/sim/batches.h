#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "base/rng.h"
#include "base/time.h"
#include "lab/sim/batch_load.h"
#include "lab/sim/calls.h"
#include "lab/sim/hosts.h"
#include "lab/sim/observer.h"
#include "node/batch/pump.h"

namespace murmur::sim {

class World;

/// Drives the shipped batch::Pump of each host that has batches, as the daemon does. Its store is a
/// model: it does one thing at a time, fails while the disk is full, and loses in a crash what it
/// has not written yet. A write may also reach the disk although the pump never learns so.
class Batches final : public Observer {
 public:
  /// The first four are the world's, and must outlive it.
  Batches(const World& world, Hosts& hosts, Calls& calls, const std::vector<Observer*>& observers,
          BatchLoad load, std::uint64_t seed);

  void on(const event::BatchDue& due);
  /// Opens the stored batches of a host whose process has started again.
  void on_restart(std::size_t host);
  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;

  [[nodiscard]] const BatchLoad& load() const { return load_; }
  /// Returns how many batches have not ended yet, or not begun.
  [[nodiscard]] std::size_t open() const;
  /// Returns nothing unless the batch with this index is open in a pump.
  [[nodiscard]] std::optional<batch::Progress> progress(std::size_t index) const;

 private:
  using Key = std::pair<batch::BatchId, batch::LineNumber>;
  /// The state that a crash loses.
  struct Origin {
    batch::Pump pump;
    std::map<RequestId, batch::StartLine> requests;
    std::map<Key, std::optional<LineResult>> kept;  // lines, with their results
    LineResult last_result;                         // of the attempt that has just ended
    Instant store_free_at;
    Instant armed_for = Instant::never();
  };

  /// Runs `what` at that time. With `in_this_life`, only if the host's process still runs then.
  void schedule(Instant at, std::size_t host, bool in_this_life, std::function<void()> what);
  void open(std::size_t index);
  void tell(std::size_t host, const batch::Fact& fact);
  void tell_soon(std::size_t host, batch::Fact fact, Duration delay = {});
  void end_attempt(std::size_t host, RequestId request,
                   const std::variant<prompt::GenerationEnd, Failure>& end);
  /// Runs `what` once the store has done its earlier work and this one.
  void use_store(std::size_t host, std::function<void()> what);
  /// Runs `commit` in the store, unless the disk is full, and tells the pump.
  void write(std::size_t host, batch::WriteId id, std::function<void()> commit);
  void report(batch::BatchId batch, decltype(BatchNews::what) what);
  StoredBatch& stored(batch::BatchId batch) { return stored_.at(batch.value - 1); }

  void perform(std::size_t host, const batch::ListMembers& order);
  void perform(std::size_t host, const batch::ReadLines& order);
  void perform(std::size_t host, const batch::ForgetLine& order);
  void perform(std::size_t host, const batch::StartLine& order);
  void perform(std::size_t host, const batch::StopLine& order);
  void perform(std::size_t host, const batch::StoreResult& order);
  void perform(std::size_t host, const batch::StoreMemory& order);
  void perform(std::size_t host, const batch::EndBatch& order);

  const World& world_;
  Hosts& hosts_;
  Calls& calls_;
  const std::vector<Observer*>& observers_;
  BatchLoad load_;
  Rng rng_;
  prompt::ConversationPtr conversation_;
  std::vector<StoredBatch> stored_;  // by index
  std::map<std::size_t, Origin> origins_;
  std::map<std::uint64_t, std::function<void()>> scheduled_;  // a crash leaves some behind
  std::uint64_t last_key_ = 0;
};

}  // namespace murmur::sim
