#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "lab/sim/background_work.h"
#include "lab/sim/batch_load.h"
#include "lab/sim/checker.h"

namespace murmur::sim {

/// Checks that each line of a batch ends exactly once, by a model that the batch permits, and never
/// with an error for having given way. It also checks that a node with a job in its queue has
/// cancelled all jobs of batches.
class CheckBatches final : public Checker {
 public:
  CheckBatches(std::size_t hosts, BatchLoad load)
      : Checker("batches"),
        load_(std::move(load)),
        records_(load_.batches.size()),
        hosts_(hosts) {}

  void on_step(const Step& step) override;
  void on_crash(Instant at, std::size_t host) override;
  void on_batch(const BatchNews& news) override;

 private:
  struct Record {
    std::map<batch::LineNumber, LineResult> results;
    /// The models that were the best: at first, or later beside one that was the best before.
    std::set<std::string> bests;
    std::string own_model;
    bool has_memory = false;
    bool has_ended = false;
  };

  void judge(const BatchNews& news, const batch::MembersListed& listed);
  void judge(const BatchNews& news, const BatchNews::Stored& stored);
  void judge(const BatchNews& news, const batch::StoreMemory& memory);
  void judge(const BatchNews& news, const batch::EndBatch& end);
  [[nodiscard]] bool permits(std::size_t index, batch::LineNumber line,
                             const std::string& model) const;
  void object_to(const BatchNews& news, const std::string& what);

  BatchLoad load_;
  std::vector<Record> records_;
  std::vector<BackgroundWork> hosts_;
};

}  // namespace murmur::sim
