#include <algorithm>
#include <optional>

#include "answers/helpers/candidates.h"
#include "answers/reading/finder.h"
#include "answers/reading/supervised.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

class Minion final : public Supervised {
 public:
  Minion() : Supervised({.way = "minion", .jobs_max = 1, .rounds_max = 3, .offers_all = false}) {}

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
      reply_.emplace(std::vector{answering(question), judging(question)},
                     std::vector<Sweep::Piece>{{ranges, "", 0}, {ranges, "", 1}},
                     best_of(readers(), run, Effort::Best, 1));
    }
    if (reply_->waits(inquiry(), run, event, orders)) { return true; }
    const std::vector<Sweep::Result>& results = reply_->results();
    const bool is_denied =
        !results.empty() && results.back().piece.job == 1 && results.back().judgement < 0;
    for (const Sweep::Result& result : results) {
      add_read(result.piece);
      if (result.piece.job == 0 && !is_denied) { add_extract(result); }
    }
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
