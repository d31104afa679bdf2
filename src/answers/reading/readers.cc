#include "answers/reading/readers.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string_view>
#include <utility>

#include "answers/helpers/layer.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/say.h"

namespace murmur::moa {
std::vector<Member> readers_for(Inquiry& inquiry, const RunView& run, bool is_final) {
  // By size alone, these are models of about a quarter and an eighth of the leader's.
  const double least = (is_final ? 0.4 : 0.26) * inquiry.leader().odds();
  std::vector<Member> readers;
  for (Member& member : run.cluster.members()) {
    if (member.model == inquiry.leader().model || member.odds() >= least) {
      readers.push_back(std::move(member));
    } else {
      inquiry.note(say("reader_too_weak", member.name, inquiry.leader().name));
    }
  }
  if (readers.empty()) { readers.push_back(inquiry.leader()); }
  return readers;
}

Finder::Finder(Inquiry& inquiry, document::Query query, std::string words,
               const std::set<std::uint32_t>& seen, const RunView& run, Orders& orders)
    : query_(std::move(query)),
      hits_(search(inquiry.collection(), query_, kTuning.reading.hits, seen)),
      gives_up_at_(run.now + std::min(kTuning.reading.ranking_time, share_of_time(run, 1, 4))) {
  if (hits_.size() < 2 || run.cluster.own_model().reranker.empty()) { return; }
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < std::min(hits_.size(), kTuning.reading.reranked); ++i) {
    const document::Range one{hits_[i].passage, hits_[i].passage + 1};
    texts.push_back(excerpt_of(inquiry.collection(), {&one, 1}));
  }
  ranking_ = orders.rank(std::move(words), std::move(texts));
}

bool Finder::waits(Inquiry& inquiry, const RunView& run, Orders& orders) {
  if (!ranking_) { return false; }
  if (ranking_->is_open && run.now < gives_up_at_) {
    orders.wake_at(gives_up_at_);
    return true;
  }
  const RankingPtr ranking = std::exchange(ranking_, nullptr);
  const std::vector<double>& scores = ranking->scores;
  if (scores.empty() || !std::ranges::all_of(scores, [](double it) { return std::isfinite(it); })) {
    inquiry.note(ranking->is_open ? say("reranker_late")
                                  : say("reranker_failed", ranking->failure));
    return false;
  }
  inquiry.report.reranker = run.cluster.own_model().reranker;
  // Only the order of its scores counts, because each model has its own scale. BM25 keeps a say:
  // a reranker may not know the language, and it overlooks codes and numbers.
  const Tuning::Reading& tuning = kTuning.reading;
  for (std::size_t i = 0; i < scores.size(); ++i) {
    const auto better = std::ranges::count_if(scores, [&](double it) { return it > scores[i]; });
    hits_[i].score += tuning.reranker_weight * std::exp2(-static_cast<double>(better) / 3);
  }
  std::ranges::stable_sort(hits_, std::ranges::greater(), &document::Hit::score);
  const double best = hits_.front().score;
  for (document::Hit& hit : hits_) { hit.score /= best; }
  return false;
}

}  // namespace murmur::moa
