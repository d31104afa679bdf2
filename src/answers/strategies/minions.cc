#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "answers/reading/readers.h"
#include "answers/reading/supervised.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

/// The best passages for a job are always read, because some models say no to every text. Others do
/// not abstain in words, so further passages are first judged in one token.
class Minions final : public Supervised {
 public:
  Minions()
      : Supervised({.way = "minions", .jobs_max = 3, .rounds_max = 3, .readers_max = SIZE_MAX}) {}

 private:
  bool work(bool is_new, const RunView& run, const Event& event, Orders& orders) override {
    if (is_new) { start_reading(); }
    while (!sweep_->waits(inquiry(), run, event, orders)) {
      std::vector<Sweep::Piece> likely;
      for (Sweep::Result result : sweep_->results()) {
        if (result.piece.job < jobs().size()) {
          add_extract(result);
          continue;
        }
        add_read(result.piece);
        result.piece.job -= jobs().size();
        if (result.judgement > 0) { likely.push_back(std::move(result.piece)); }
      }
      if (likely.empty()) { return false; }
      sweep_.emplace(asks_, std::move(likely), readers());
    }
    return true;
  }

  void start_reading() {
    const document::Collection& collection = inquiry().collection();
    const std::size_t waves = std::max(kTuning.reading.job_waves, readers().size());
    asks_.clear();
    std::vector<Sweep::Piece> pieces;
    for (const std::string& job : jobs()) {
      const document::Query query = query_for(job);
      std::set<std::uint32_t> seen;
      for (std::size_t wave = 0; wave < waves; ++wave) {
        const auto hits = search(collection, query, kTuning.reading.hits, seen);
        if (hits.empty()) { break; }
        const auto passages = choose(collection, hits, query, kTuning.reading.wave_tokens);
        seen.insert(passages.begin(), passages.end());
        const std::size_t ask = asks_.size() + (wave == 0 ? 0 : jobs().size());
        pieces.push_back({document::as_ranges(collection, passages), "", ask, wave});
      }
      asks_.push_back(with_findings(answering(job)));
    }
    for (const std::string& job : jobs()) { asks_.push_back(judging(job)); }
    sweep_.emplace(asks_, std::move(pieces), readers());
  }

  std::vector<Job> asks_;  // to answer each job, and then to judge a text for each
  std::optional<Sweep> sweep_;
};

}  // namespace

/// The supervisor writes jobs, and all readers do them on parts of the documents at once.
extern constinit const Strategy kMinions{
    .name = "minions",
    .summary = "a supervisor gives jobs to readers of documents",
    .make = make_machine<Minions>,
    .reads_documents = true};

namespace {

class Minion final : public Supervised {
 public:
  Minion() : Supervised({.way = "minion", .jobs_max = 1, .rounds_max = 3, .readers_max = 1}) {}

 private:
  bool work(bool is_new, const RunView& run, const Event& event, Orders& orders) override {
    const std::string& question = jobs().front();
    if (is_new) {
      finder_.emplace(inquiry(), query_for(question), question, std::set<std::uint32_t>(), run,
                      orders);
      reply_.reset();
    }
    if (finder_->waits(inquiry(), run, orders)) { return true; }
    if (!reply_) {
      // The paper's reader holds the whole document. This one gets the passages that matter.
      const document::Collection& collection = inquiry().collection();
      const auto passages =
          choose(collection, finder_->hits(), finder_->query(), kTuning.reading.wave_tokens);
      const std::vector<document::Range> ranges = document::as_ranges(collection, passages);
      reply_.emplace(std::vector{with_findings(answering(question))},
                     std::vector<Sweep::Piece>{{ranges}}, readers());
    }
    if (reply_->waits(inquiry(), run, event, orders)) { return true; }
    for (const Sweep::Result& result : reply_->results()) { add_extract(result); }
    return false;
  }

  std::optional<Finder> finder_;
  std::optional<Sweep> reply_;
};

}  // namespace

/// The supervisor talks with one reader, a question at a time.
extern constinit const Strategy kMinion{.name = "minion",
                                        .summary = "a supervisor questions one reader of documents",
                                        .make = make_machine<Minion>,
                                        .reads_documents = true};

}  // namespace murmur::moa
