#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "answers/language/claims.h"
#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/reading/readers.h"
#include "answers/reading/transcript.h"
#include "answers/run/strategy.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kPassagesPreviewed = 3;

std::size_t waves_for(Effort effort) {
  const Tuning::Reading& tuning = kTuning.reading;
  if (effort == Effort::Best) { return tuning.waves_best; }
  return effort == Effort::Fast ? tuning.waves_fast : tuning.waves;
}

/// What a turn keeps from one wave of passages to the next.
struct Waves {
  std::size_t number = 0;
  std::optional<Transcript> transcript;
  std::set<std::uint32_t> seen;
  std::vector<document::Range> closest;  ///< the first wave
  std::string doubted;  ///< the last reply that reported a miss, but told something from the text
};

/// Shows the leader the files, or one wave of passages, and lets it answer.
class Conversing final : public Machine {
 public:
  Conversing(InquiryPtr inquiry, bool is_whole, Waves waves = {})
      : inquiry_(std::move(inquiry)),
        is_whole_(is_whole),
        waves_(std::move(waves)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (event.kind == Event::Kind::Begun && !begins_search(run, orders)) {
      return answer({.reason = shows_all() ? say("documents_fit") : say("no_search_needed")}, run,
                    orders);
    }
    if (keywords_.waits(*inquiry_, run, orders)) { return; }
    if (!finder_) {
      const std::string words = waves_.number > 1 ? " " + keywords_of(keywords_.reply().text) : "";
      finder_.emplace(*inquiry_, inquiry_->query().add(words, kTuning.reading.follow_up_weight),
                      inquiry_->request() + words, waves_.seen, run, orders);
    }
    if (!finder_->waits(*inquiry_, run, orders)) { answer(with_next_wave(run), run, orders); }
  }

 private:
  [[nodiscard]] std::uint64_t wave_tokens() const {
    return std::min(inquiry_->room(), kTuning.reading.wave_tokens);
  }

  [[nodiscard]] bool shows_all() const {
    return is_whole_ || inquiry_->collection().tokens() <= wave_tokens();
  }

  bool begins_search(const RunView& run, Orders& orders) {
    if (!inquiry_) { inquiry_ = std::make_shared<Inquiry>(run); }
    if (++waves_.number > 1) {
      const Job job = searching(inquiry_->question());
      keywords_.start(*inquiry_, task_for(waves_.transcript->conversation(job.ask), job), orders);
      return true;
    }
    inquiry_->report.way = is_whole_ ? "whole" : "lookup";
    waves_.transcript.emplace(*inquiry_, run.cluster.memory());
    if (shows_all()) { waves_.transcript->show_all(); }
    const Request request = inquiry_->wish().request;
    if (shows_all() && request == Request::Fact && !run.plan.formed) {
      waves_.transcript->ask_for_fact();
    }
    const bool is_about_chat = request == Request::Talk || request == Request::Revision;
    return !shows_all() &&
           (!is_about_chat || (inquiry_->brings_file() && !inquiry_->query().terms().empty()));
  }

  Conclusion with_next_wave(const RunView& run) {
    const document::Collection& collection = inquiry_->collection();
    // Most misses are right, and the user waits for each further wave.
    const bool is_brief = waves_.number > 1 && run.plan.strategy.effort != Effort::Best;
    const std::vector<std::uint32_t> passages =
        choose(collection, finder_->hits(), finder_->query(), wave_tokens() / (is_brief ? 2 : 1));
    waves_.transcript->show(passages);
    waves_.seen.merge(waves_.transcript->passages());
    if (waves_.number == 1) { waves_.closest = as_ranges(collection, passages); }
    Conclusion conclusion{.reason = waves_.number == 1
                                        ? say("first_wave_supports")
                                        : say("wave_supports", waves_.number, waves_.number)};
    for (std::size_t i = 0; i < std::min(passages.size(), kPassagesPreviewed); ++i) {
      conclusion.found.push_back(passages[i]);
    }
    if (!inquiry_->wants_facts()) { return conclusion; }
    waves_.transcript->ask_for_fact();
    const bool is_in_a_hurry = run.plan.deadline && run.deadline - run.now < *run.plan.deadline / 2;
    const bool is_last = waves_.number >= waves_for(run.plan.strategy.effort) || is_in_a_hurry ||
                         waves_.seen.size() == collection.passages();
    conclusion.if_missed = [inquiry = inquiry_, waves = waves_, is_last](std::string_view reply,
                                                                         const RunView& then,
                                                                         Orders& orders) mutable {
      const auto read = as_ranges(inquiry->collection(), {waves.seen.begin(), waves.seen.end()});
      if (!evidence_for(inquiry->collection(), read, inquiry->question(), reply, 1).empty()) {
        waves.doubted = reply;
      }
      if (!is_last) {
        return orders.hand_over(std::make_unique<Conversing>(inquiry, false, waves));
      }
      if (waves.seen.size() < inquiry->collection().passages()) {
        inquiry->note(say("other_plans_read_more"));
      }
      end_unanswered(inquiry, read, waves.closest, then, orders,
                     waves.doubted.empty() ? reply : waves.doubted);
    };
    return conclusion;
  }

  void answer(Conclusion conclusion, const RunView& run, Orders& orders) {
    const Transcript& transcript = *waves_.transcript;
    // Whoever asks for the same draft again wants another one.
    conclusion.varies = !inquiry_->wants_facts() && !run.sampling.seed &&
                        run.cluster.memory().last_read(inquiry_->turn_keys().back());
    transcript.remember(run.cluster.memory());
    conclusion.conversation = transcript.conversation();
    conclusion.reads = conclusion.sources = transcript.ranges();
    const Request request = inquiry_->wish().request;
    if (request == Request::Summary || request == Request::List) {
      conclusion.citations_max = kTuning.reading.summary_citations;
    }
    conclusion.if_too_long = [inquiry = inquiry_, was_whole = is_whole_] {
      return was_whole ? way_without_table(inquiry, false) : converse(inquiry, false);
    };
    orders.expect(static_cast<std::uint32_t>(parts_in(inquiry_->collection(), conclusion.reads)),
                  inquiry_->time_to_read(transcript.unread()));
    orders.hand_over(conclude(inquiry_, std::move(conclusion)));
  }

  InquiryPtr inquiry_;
  bool is_whole_;
  Waves waves_;
  Consultation keywords_;
  std::optional<Finder> finder_;
};

std::unique_ptr<Machine> make_lookup() { return converse(nullptr, false); }

}  // namespace

std::unique_ptr<Machine> converse(InquiryPtr inquiry, bool is_whole) {
  return std::make_unique<Conversing>(std::move(inquiry), is_whole);
}

/// A search finds passages, and the strongest member answers from them. If it misses the fact, it
/// names what to search for next.
extern constinit const Strategy kLookup{.name = "lookup",
                                        .summary = "search documents, and read the best passages",
                                        .make = make_lookup,
                                        .reads_documents = true};

}  // namespace murmur::moa
