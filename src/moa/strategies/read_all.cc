#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/trim.h"
#include "base/utf8.h"
#include "document/words.h"
#include "moa/reading/conclusion.h"
#include "moa/reading/readers.h"
#include "moa/reading/sweep.h"
#include "moa/reading/ways.h"
#include "moa/tuning.h"
#include "prompt/token_estimate.h"

namespace murmur::moa {
namespace {

/// Returns an item's words without case and punctuation, by which duplicates are recognised.
std::string identity_of(std::string_view item) {
  const std::string plain = document::comparable(item);
  std::string words;
  for (const document::Span word : document::words_in(plain)) {
    words.append(word.in(plain)).append(" ");
  }
  return words;
}

/// Joins the readers' lists. An item whose words are not in its passages was invented.
Finding joined_list(Inquiry& inquiry, const std::vector<Sweep::Result>& results) {
  const document::Collection& collection = inquiry.collection();
  const std::string given = inquiry.documents().fields;
  Finding finding{.reason = "the members listed, and code removed duplicates"};
  std::set<std::string> known;
  std::size_t invented = 0;
  for (const Sweep::Result& result : results) {
    const std::vector<std::string> items = items_of(result.reply);
    const std::string text = items.empty() ? "" : excerpt_of(collection, result.piece.passages);
    for (const std::string& item : items) {
      if (known.contains(identity_of(item))) { continue; }
      if (document::share_in(item, text, given) < kTuning.reading.item_in_text) {
        ++invented;
        continue;
      }
      known.insert(identity_of(item));
      finding.text.append("\n").append(std::to_string(known.size())).append(". ").append(item);
      if (finding.quotes.size() >= kTuning.reading.list_citations) { continue; }
      for (const auto quote : support_for(collection, result.piece.passages, "", item, 1)) {
        if (std::ranges::count(finding.quotes, quote) == 0) { finding.quotes.push_back(quote); }
      }
    }
  }
  if (invented > 0) {
    inquiry.note("Left out, because their words are not in the text: " + std::to_string(invented) +
                 " of the readers' items.");
  }
  if (!known.empty()) { finding.text.insert(0, "Found " + std::to_string(known.size()) + ":"); }
  return finding;
}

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
      inquiry_->note("Some notes were cut instead of joined: " + sweep_->failure().message + ".");
    }
  }

  [[nodiscard]] std::unique_ptr<Machine> conclusion_from(const std::string& text) const {
    const std::string ask =
        "These are notes on all parts of a document, in order. Use only them.\n" +
        inquiry_->question();
    return conclude(inquiry_, {.conversation = inquiry_->conversation(text, ask),
                               .reason = "the members read everything, and wrote notes",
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
  ReadingAll(InquiryPtr inquiry, Request request)
      : inquiry_(std::move(inquiry)),
        lists_(request == Request::List) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (!sweep_) {
      if (probes_.waits(run, orders, inquiry_->leader().model)) { return; }
      inquiry_->report.way = "read-all";
      readers_ = probes_.able(*inquiry_, run);
      const std::string& question = inquiry_->question();
      const Job job = lists_ ? listing(question, inquiry_->documents().fields) : noting(question);
      sweep_.emplace(std::vector{job}, pieces_of(inquiry_->collection()), readers_, lists_);
    }
    if (sweep_->waits(*inquiry_, run, event, orders)) { return; }
    if (sweep_->results().empty()) { return orders.end(sweep_->failure()); }
    if (!sweep_->missed().empty()) {
      inquiry_->note("Some parts were not read, so the answer may be incomplete: " +
                     sweep_->failure().message + ".");
    }
    lists_ ? end_list(run, orders) : fold(orders);
  }

 private:
  void end_list(const RunView& run, Orders& orders) const {
    Finding finding = joined_list(*inquiry_, sweep_->results());
    if (!finding.text.empty()) { return end_with(inquiry_, std::move(finding), run, orders); }
    std::vector<document::Range> read;
    for (const Sweep::Result& result : sweep_->results()) {
      read.push_back(result.piece.passages.front());
    }
    end_unanswered(inquiry_, read, {}, run, orders);
  }

  void fold(Orders& orders) const {
    std::vector<std::string> notes;
    for (const Sweep::Result& result : sweep_->results()) { notes.push_back(folded(result.reply)); }
    orders.hand_over(std::make_unique<Folding>(inquiry_, std::move(notes), readers_));
  }

  InquiryPtr inquiry_;
  bool lists_;
  Readers probes_{Craft::Extract};
  std::vector<Member> readers_;
  std::optional<Sweep> sweep_;
};

std::unique_ptr<Machine> make_read_all() { return choose_way(true); }

}  // namespace

std::unique_ptr<Machine> read_all(InquiryPtr inquiry, Request request) {
  return std::make_unique<ReadingAll>(std::move(inquiry), request);
}

/// All members that can do it read parts of the documents, for a summary, a list or a schema.
extern constinit const Strategy kReadAll{.name = "read-all",
                                         .summary = "have the members read all of the documents",
                                         .make = make_read_all,
                                         .reads_documents = true};

}  // namespace murmur::moa
