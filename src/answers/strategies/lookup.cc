#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/inquiry.h"
#include "answers/reading/readers.h"
#include "answers/reading/sweep.h"
#include "answers/reading/text/support.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Passages that the leader has read together.
struct Wave {
  std::vector<std::uint32_t> passages;  ///< the best first
  std::vector<document::Range> ranges;
  double support = 0;  ///< log-odds that they answer the question
  std::size_t number = 1;
};

std::size_t waves_for(Effort effort) {
  const Tuning::Reading& tuning = kTuning.reading;
  if (effort == Effort::Best) { return tuning.waves_best; }
  return effort == Effort::Fast ? tuning.waves_fast : tuning.waves;
}

class LookingUp final : public Machine {
 public:
  LookingUp(InquiryPtr inquiry, bool is_whole, std::unique_ptr<Machine> otherwise)
      : inquiry_(std::move(inquiry)),
        is_whole_(is_whole),
        otherwise_(std::move(otherwise)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (!inquiry_) { inquiry_ = std::make_shared<Inquiry>(run); }
    while ((this->*stage_)(run, event, orders)) {}
  }

 private:
  // Each stage returns true if it has set the next one.
  using Stage = bool (LookingUp::*)(const RunView&, const Event&, Orders&);
  bool go_on(Stage next) {
    stage_ = next;
    return true;
  }

  bool begin(const RunView& run, const Event& /*event*/, Orders& orders) {
    const document::Collection& collection = inquiry_->collection();
    inquiry_->report.way = is_whole_ ? "whole" : "lookup";
    known_ = inquiry_->words_known();
    if (is_whole_ || collection.tokens() <= wave_tokens()) {
      wave_.passages.resize(collection.passages());
      for (std::uint32_t i = 0; i < collection.passages(); ++i) { wave_.passages[i] = i; }
      return judge(orders);
    }
    finder_.emplace(*inquiry_, inquiry_->query(), inquiry_->request(), seen_, run, orders);
    return go_on(&LookingUp::searching);
  }

  bool searching(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (finder_->waits(*inquiry_, run, orders)) { return false; }
    if (finder_->hits().empty()) { return finish(run, orders); }
    if (readers_.size() > 1) {
      sifting_.emplace(std::vector{judging(inquiry_->request())}, bundles(), readers_);
      return go_on(&LookingUp::sifting);
    }
    wave_.passages = with_the_best_so_far(
        choose(inquiry_->collection(), finder_->hits(), finder_->query(), wave_tokens()));
    return judge(orders);
  }

  /// All readers judge the next passages, and the leader gets those that they found best.
  bool sifting(const RunView& run, const Event& event, Orders& orders) {
    if (sifting_->waits(*inquiry_, run, event, orders)) { return false; }
    std::vector<std::uint32_t> passages;
    for (const Sweep::Result& result : sifting_->best_first()) {
      const Sweep::Piece& piece = result.piece;
      read_.insert(read_.end(), piece.passages.begin(), piece.passages.end());
      for (const document::Range range : piece.passages) {
        for (auto i = range.first; i < range.end; ++i) { passages.push_back(i); }
      }
    }
    if (passages.empty()) { return finish(run, orders); }
    seen_.insert(passages.begin(), passages.end());
    wave_.passages = with_the_best_so_far(passages);
    return judge(orders);
  }

  bool judge(Orders& orders) {
    wave_.ranges = document::as_ranges(inquiry_->collection(), wave_.passages);
    orders.expect(static_cast<std::uint32_t>(parts_in(inquiry_->collection(), wave_.ranges)),
                  inquiry_->time_to_read(wave_.ranges));
    consult(judging(inquiry_->question()), true, orders);
    return go_on(&LookingUp::judged);
  }

  bool judged(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (consultation_.waits(*inquiry_, run, orders)) { return false; }
    if (was_too_long(consultation_.reply()) && !best_ && inquiry_->tighten()) {
      is_whole_ = false;
      return go_on(&LookingUp::begin);
    }
    if (!consultation_.has_reply()) {
      if (best_) { return finish(run, orders); }
      orders.end(consultation_.failure());
      return false;
    }
    const Tuning::Reading& tuning = kTuning.reading;
    // A small model says "Yes" to a text that has not even the question's words.
    wave_.support =
        judgement_of(consultation_.reply()) + tuning.known_weight * (known_ - tuning.known_neutral);
    seen_.insert(wave_.passages.begin(), wave_.passages.end());
    read_.insert(read_.end(), wave_.ranges.begin(), wave_.ranges.end());
    // The first wave has the best passages by the search, so a later one must be clearly better.
    if (!best_ || wave_.support > best_->support + tuning.later_margin) { best_ = wave_; }
    if (wave_.support >= tuning.settled) { return answer(wave_, orders); }
    return go_on(&LookingUp::doubting);
  }

  bool doubting(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (probes_.waits(run, orders)) { return false; }
    const Aptitude aptitude = run.cluster.memory().aptitude_of(inquiry_->leader().model);
    if (aptitude.judging && !aptitude.judging->is_able) {
      // Its doubt means nothing, and it could not tell a better wave either.
      inquiry_->note(say("leader_cannot_judge", inquiry_->leader().name));
      if (known_ >= kTuning.reading.words_known) { best_->support = kTuning.reading.settled; }
      return finish(run, orders);
    }
    if (known_ < kTuning.reading.words_known) { return go_on(&LookingUp::going_further); }
    Job draft = answering(inquiry_->question());
    draft.tokens_max = kTuning.reading.draft_tokens;
    consult(draft, false, orders);
    return go_on(&LookingUp::drafting);
  }

  /// A small model says "No" if the answer takes two steps, although it can take them. So it tries,
  /// and code checks that its words are from the passages.
  bool drafting(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (consultation_.waits(*inquiry_, run, orders)) { return false; }
    const std::string draft = consultation_.reply().text;
    const document::Wording wording(excerpt_of(inquiry_->collection(), wave_.ranges),
                                    inquiry_->question());
    if (!consultation_.has_reply() || wording.share_of(draft) < kTuning.reading.draft_in_text) {
      return go_on(&LookingUp::going_further);
    }
    prompt::Conversation messages = conversation_on(wave_, answering(inquiry_->question()).ask);
    const Job job = judging_own_reply();
    messages.push_back({prompt::Role::Assistant, draft});
    messages.push_back({prompt::Role::User, job.ask});
    consultation_.start(*inquiry_, task_for(std::move(messages), job), orders);
    return go_on(&LookingUp::drafted);
  }

  bool drafted(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (consultation_.waits(*inquiry_, run, orders)) { return false; }
    return judgement_of(consultation_.reply()) > 0 ? answer(wave_, orders)
                                                   : go_on(&LookingUp::going_further);
  }

  bool going_further(const RunView& run, const Event& /*event*/, Orders& orders) {
    const bool is_in_a_hurry = run.plan.deadline && run.deadline - run.now < *run.plan.deadline / 2;
    if (wave_.number >= waves_for(run.plan.strategy.effort) || is_in_a_hurry ||
        seen_.size() == inquiry_->collection().passages()) {
      return finish(run, orders);
    }
    readers_ = probes_.able(*inquiry_, run);
    consult(moa::searching(inquiry_->question()), false, orders);
    return go_on(&LookingUp::rephrasing);
  }

  bool rephrasing(const RunView& run, const Event& /*event*/, Orders& orders) {
    if (consultation_.waits(*inquiry_, run, orders)) { return false; }
    const std::string words(trimmed(consultation_.reply().text));
    ++wave_.number;
    finder_.emplace(*inquiry_, inquiry_->query().add(words, kTuning.reading.follow_up_weight),
                    inquiry_->request() + " " + words, seen_, run, orders);
    return go_on(&LookingUp::searching);
  }

  bool finish(const RunView& run, Orders& orders) {
    if (best_->support >= kTuning.reading.supported) { return answer(*best_, orders); }
    if (otherwise_) {
      orders.hand_over(std::move(otherwise_));
    } else {
      if (seen_.size() < inquiry_->collection().passages()) {
        inquiry_->note(say("other_plans_read_more"));
      }
      end_unanswered(inquiry_, read_, best_->ranges, run, orders);
    }
    return false;
  }

  bool answer(const Wave& wave, Orders& orders) {
    const bool is_settled = wave.support >= kTuning.reading.settled;
    if (!is_settled) { inquiry_->note(say("passages_doubted")); }
    Sentence reason = is_settled ? say("wave_supports", wave.number, wave_.number)
                                 : say("wave_closest", wave.number, wave_.number);
    if (wave_.number == 1) {
      reason = is_settled ? say("first_wave_supports") : say("first_wave_closest");
    }
    orders.hand_over(conclude(
        inquiry_, {.conversation = conversation_on(wave, inquiry_->last_question()),
                   .sources = wave.ranges,
                   .reason = std::move(reason),
                   .is_fact = true,
                   .if_too_long = [inquiry = inquiry_] { return look_up(inquiry, false); }}));
    return false;
  }

  [[nodiscard]] std::uint64_t wave_tokens() const {
    return std::min(inquiry_->room(), kTuning.reading.wave_tokens);
  }

  [[nodiscard]] prompt::Conversation conversation_on(const Wave& wave, std::string_view ask) const {
    return inquiry_->conversation(excerpt_of(inquiry_->collection(), wave.ranges), ask, is_whole_);
  }

  void consult(const Job& job, bool is_first_reading, Orders& orders) {
    Task task = task_for(conversation_on(wave_, job.ask), job);
    if (is_first_reading) { task.reads = wave_.ranges; }
    consultation_.start(*inquiry_, std::move(task), orders);
  }

  /// Returns as many of these passages as a wave holds. It keeps the best passage of the best wave,
  /// which may have the first step of the answer.
  [[nodiscard]] std::vector<std::uint32_t> with_the_best_so_far(
      std::vector<std::uint32_t> passages) const {
    if (best_) { passages.insert(passages.begin(), best_->passages.front()); }
    std::vector<std::uint32_t> kept;
    std::uint64_t used = 0;
    for (const std::uint32_t passage : passages) {
      if (std::ranges::count(kept, passage) > 0) { continue; }
      used += inquiry_->collection().at(passage).tokens;
      if (used > wave_tokens() && kept.size() > (best_ ? 1U : 0U)) { break; }
      kept.push_back(passage);
    }
    return kept;
  }

  /// Returns the next hits in bundles of half a wave, two for each reader.
  [[nodiscard]] std::vector<Sweep::Piece> bundles() const {
    const document::Collection& collection = inquiry_->collection();
    std::vector<Sweep::Piece> pieces;
    auto hit = finder_->hits().begin();
    while (hit != finder_->hits().end() && pieces.size() < 2 * readers_.size()) {
      std::vector<std::uint32_t> passages;
      for (std::uint64_t used = 0; hit != finder_->hits().end(); ++hit) {
        used += collection.at(hit->passage).tokens;
        if (2 * used > wave_tokens() && !passages.empty()) { break; }
        passages.push_back(hit->passage);
      }
      pieces.push_back({.passages = as_ranges(collection, passages), .rank = pieces.size()});
    }
    return pieces;
  }

  InquiryPtr inquiry_;
  bool is_whole_;
  std::unique_ptr<Machine> otherwise_;
  Stage stage_ = &LookingUp::begin;
  double known_ = 0;  // the share of the question's words that the documents have
  std::optional<Finder> finder_;
  Readers probes_{Craft::Judge};
  std::vector<Member> readers_;  // empty in the first wave, which has to be quick
  std::optional<Sweep> sifting_;
  Consultation consultation_;
  Wave wave_;
  std::optional<Wave> best_;
  std::set<std::uint32_t> seen_;  // passages
  std::vector<document::Range> read_;
};

std::unique_ptr<Machine> make_lookup() { return look_up(nullptr, false); }

}  // namespace

std::unique_ptr<Machine> look_up(InquiryPtr inquiry, bool is_whole,
                                 std::unique_ptr<Machine> otherwise) {
  return std::make_unique<LookingUp>(std::move(inquiry), is_whole, std::move(otherwise));
}

/// A search finds passages, and the strongest member answers from them if they support an answer.
/// If not, it names what is missing, and all members that can do it judge the next passages.
extern constinit const Strategy kLookup{.name = "lookup",
                                        .summary = "search documents, and read the best passages",
                                        .make = make_lookup,
                                        .reads_documents = true};

}  // namespace murmur::moa
