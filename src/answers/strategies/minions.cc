#include <algorithm>
#include <optional>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/reading/readers.h"
#include "answers/reading/supervised.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

/// Small models do not abstain in words. So readers first judge each part in one token, and answer
/// only from the best, which they have cached by then.
class Minions final : public Supervised {
 public:
  Minions() : Supervised({.way = "minions", .jobs_max = 3, .rounds_max = 2, .offers_all = true}) {}

 private:
  bool work(bool is_new, const RunView& run, const Event& event, Orders& orders) override {
    if (is_new) { start_judging(); }
    if (!answers_) {
      if (judgements_->waits(inquiry(), run, event, orders)) { return true; }
      start_answering();
    }
    if (answers_->waits(inquiry(), run, event, orders)) { return true; }
    for (const Sweep::Result& result : answers_->results()) { add_extract(result); }
    return false;
  }

  void start_judging() {
    const document::Collection& collection = inquiry().collection();
    const std::size_t count = std::max(kTuning.reading.job_parts, 2 * readers().size());
    std::vector<Job> asks;
    std::vector<Sweep::Piece> pieces;
    for (const std::string& job : jobs()) {
      asks.push_back(judging(job));
      std::vector<std::uint32_t> parts;
      for (const auto hit : search(collection, query_for(job), kTuning.reading.hits)) {
        const std::uint32_t part = collection.part_of(hit.passage);
        if (parts.size() == count || std::ranges::count(parts, part) > 0) { continue; }
        pieces.push_back({{collection.passages_of_part(part)}, "", asks.size() - 1, parts.size()});
        parts.push_back(part);
      }
    }
    judgements_.emplace(std::move(asks), std::move(pieces), readers());
    answers_.reset();
  }

  void start_answering() {
    std::vector<Job> asks;
    for (const std::string& job : jobs()) { asks.push_back(answering(job)); }
    std::vector<Sweep::Piece> pieces;
    for (const Sweep::Result& result : judgements_->best_first()) {
      add_read(result.piece);
      const auto taken = std::ranges::count(pieces, result.piece.job, &Sweep::Piece::job);
      if (result.judgement >= 0 && std::cmp_less(taken, kTuning.reading.job_extracts)) {
        pieces.push_back(result.piece);
      }
    }
    answers_.emplace(std::move(asks), std::move(pieces), readers());
  }

  std::optional<Sweep> judgements_;
  std::optional<Sweep> answers_;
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
