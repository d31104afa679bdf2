#include <algorithm>
#include <optional>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/readers.h"
#include "answers/reading/sweep.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Has the readers join neighbouring notes until all fit, and then the leader answer from them.
class Folding final : public Machine {
 public:
  Folding(InquiryPtr inquiry, std::vector<std::string> notes, std::vector<Member> readers)
      : inquiry_(std::move(inquiry)),
        notes_(std::move(notes)),
        readers_(std::move(readers)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    for (;;) {
      if (sweep_ && sweep_->waits(*inquiry_, run, event, orders)) { return; }
      if (sweep_) { take_notes(); }
      const std::size_t room = std::min(inquiry_->room(), kTuning.reading.notes_tokens);
      const std::vector<Sweep::Piece> all = groups_within(room);
      if (all.size() == 1) { return orders.hand_over(conclusion_from(all.front().text)); }
      sweep_.emplace(std::vector{noting(inquiry_->question())},
                     groups_within(std::min(room, kTuning.reading.fold_tokens)), readers_);
    }
  }

 private:
  /// A group has at least two notes, so each round leaves fewer.
  [[nodiscard]] std::vector<Sweep::Piece> groups_within(std::size_t tokens) const {
    std::vector<Sweep::Piece> groups;
    std::size_t used = 0;
    std::size_t count = 0;
    for (const std::string& note : notes_) {
      const std::size_t size = prompt::estimated_tokens(note) + 1;
      if (groups.empty() || (count >= 2 && used + size > tokens)) {
        groups.push_back({.rank = groups.size()});
        used = count = 0;
      }
      groups.back().text.append(count++ == 0 ? "" : "\n").append(note);
      used += size;
    }
    return groups;
  }

  void take_notes() {
    constexpr std::size_t kKeptBytes = 300;
    notes_.assign(sweep_->results().size() + sweep_->missed().size(), "");
    for (const Sweep::Result& result : sweep_->results()) {
      notes_[result.piece.rank] = folded(result.reply);
    }
    for (const Sweep::Piece& piece : sweep_->missed()) {
      notes_[piece.rank] = utf8_prefix(piece.text, kKeptBytes);
      inquiry_->note(say("notes_cut", sweep_->failure().message));
    }
  }

  [[nodiscard]] std::unique_ptr<Machine> conclusion_from(const std::string& text) const {
    const std::string ask = "These are notes on all parts of the text, in order. Use only them.\n" +
                            inquiry_->question();
    return conclude(inquiry_, {.conversation = inquiry_->conversation(text, ask),
                               .reason = say("read_everything"),
                               .citations_max = kTuning.reading.summary_citations,
                               .if_too_long = [inquiry = inquiry_, notes = notes_, all = readers_] {
                                 return std::make_unique<Folding>(inquiry, notes, all);
                               }});
  }

  InquiryPtr inquiry_;
  std::vector<std::string> notes_;  // never empty
  std::vector<Member> readers_;
  std::optional<Sweep> sweep_;
};

class ReadingAll final : public Machine {
 public:
  /// Without `readers`, all read that can.
  ReadingAll(InquiryPtr inquiry, Request request, std::string job, std::vector<Member> readers)
      : inquiry_(std::move(inquiry)),
        lists_(request == Request::List),
        job_(std::move(job)),
        readers_(std::move(readers)) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (readers_.empty()) {
      inquiry_->report.way = "read-all";
      readers_ = readers_for(*inquiry_, run, lists_);
    }
    if (!sweep_) {
      const Job job = lists_ ? listing(job_, inquiry_->documents().fields) : noting(job_);
      sweep_.emplace(std::vector{job}, pieces_of(inquiry_->collection()), readers_, lists_);
    }
    if (joined_ == 0 && sweep_->waits(*inquiry_, run, event, orders)) { return; }
    if (sweep_->results().empty()) { return orders.end(sweep_->failure()); }
    if (!sweep_->missed().empty()) {
      inquiry_->note(say("parts_not_read", sweep_->failure().message));
    }
    constexpr std::size_t kJoinedInStep = 50;  // then the node does other work
    const std::vector<Sweep::Result>& results = sweep_->results();
    for (const auto end = std::min(joined_ + kJoinedInStep, results.size()); joined_ < end;) {
      join(results[joined_++]);
    }
    if (joined_ < results.size()) { return orders.wake_at(run.now + 20ms); }
    if (!lists_) {
      return orders.hand_over(std::make_unique<Folding>(inquiry_, std::move(notes_), readers_));
    }
    Finding finding = list_.finding(*inquiry_);
    if (finding.items.empty()) { return end_unanswered(inquiry_, read_, {}, run, orders); }
    end_with(inquiry_, std::move(finding), run, orders);
  }

 private:
  void join(const Sweep::Result& result) {
    const document::Collection& collection = inquiry_->collection();
    read_.push_back(result.piece.passages.front());
    if (lists_) { return list_.add(*inquiry_, result.piece.passages, result.reply); }
    const document::Wording wording(excerpt_of(collection, result.piece.passages));
    const std::string& file = collection.files()[collection.file_of(read_.back().first)].name;
    notes_.push_back((collection.files().size() == 1 ? "" : file + ": ") +
                     folded(wording.without_foreign_numbers(result.reply)));
  }

  InquiryPtr inquiry_;
  bool lists_;
  std::string job_;
  std::vector<Member> readers_;
  std::optional<Sweep> sweep_;
  ItemList list_;
  std::vector<std::string> notes_;
  std::size_t joined_ = 0;  // results
  std::vector<document::Range> read_;
};

std::unique_ptr<Machine> make_read_all() { return choose_way(true); }

}  // namespace

std::unique_ptr<Machine> read_all(InquiryPtr inquiry, Request request,
                                  std::vector<Member> readers) {
  if (auto refusal = refusal_to_read(*inquiry)) { return refusal; }
  std::string job = request == Request::Summary ? inquiry->question() : inquiry->request();
  return std::make_unique<ReadingAll>(std::move(inquiry), request, std::move(job),
                                      std::move(readers));
}

/// All members that can do it read parts of the documents, for a summary, a list or a schema.
extern constinit const Strategy kReadAll{.name = "read-all",
                                         .summary = "have the members read all of the documents",
                                         .make = make_read_all,
                                         .reads_documents = true};

}  // namespace murmur::moa
