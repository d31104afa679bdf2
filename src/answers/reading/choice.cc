#include "answers/reading/choice.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "answers/reading/computing.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/inquiry.h"
#include "answers/reading/prompts.h"
#include "answers/reading/readers.h"
#include "answers/reading/text/words.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

// A model names the kind of a request in one token, so the request may be in any language.
constexpr std::string_view kKindInstruction =
    "Name the function that handles a request about a document: answer, summarize, list_all, "
    "count_mentions, top_words, translate or rewrite.";
constexpr std::array<std::pair<std::string_view, std::string_view>, 14> kKindExamples{{
    {"Who signed the lease?", "answer"},
    {"Worum geht es?", "summarize"},
    {"how many rooms does the hotel have", "answer"},
    {"How often is Rome mentioned?", "count_mentions"},
    {"Put this into Spanish", "translate"},
    {"列出所有日期", "list_all"},
    {"这座桥有多少米长？", "answer"},
    {"Korrigiere die Fehler im Text", "rewrite"},
    {"Which words occur most often?", "top_words"},
    {"Write a reply to this letter", "answer"},
    {"Make it sound more polite", "rewrite"},
    {"what are the top five teams?", "answer"},
    {"What are the codes for Anna and Ben?", "answer"},
    {"Which products are named?", "list_all"},
}};
constexpr std::size_t kClassifiedBytesMax = 600;

Task classifying(std::string_view question) {
  prompt::Conversation messages{{prompt::Role::System, std::string(kKindInstruction)}};
  for (const auto& [request, kind] : kKindExamples) {
    messages.push_back({prompt::Role::User, std::string(request)});
    messages.push_back({prompt::Role::Assistant, std::string(kind)});
  }
  messages.push_back({prompt::Role::User, std::string(utf8_prefix(question, kClassifiedBytesMax))});
  return task_for(std::move(messages), {.form = odds_form()});
}

struct Guess {
  Request request = Request::Fact;
  double odds = 0;
};

/// Returns the most probable kind other than Fact.
Guess guess_of(const TaskState& reply) {
  const double summary = std::max(odds_of(reply, "summarize"), odds_of(reply, "summary"));
  const double translation = odds_of(reply, "translate");
  const double rewriting = odds_of(reply, "rewrite");
  return std::max(
      {Guess{Request::Summary, summary}, Guess{Request::List, odds_of(reply, "list_all")},
       Guess{Request::Mentions, odds_of(reply, "count_mentions")},
       Guess{Request::Words, odds_of(reply, "top_words")},
       Guess{translation > rewriting ? Request::Translation : Request::Rewriting,
             translation + rewriting}},
      [](Guess a, Guess b) { return a.odds < b.odds; });
}

class Choosing final : public Machine {
 public:
  explicit Choosing(bool reads_all) : reads_all_(reads_all) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (!inquiry_) {
      inquiry_ = std::make_shared<Inquiry>(run);
      kind_.start(*inquiry_, classifying(inquiry_->question()), orders);
    }
    if (kind_.waits(*inquiry_, run, orders)) { return; }
    if (!kind_.has_reply() && !was_too_long(kind_.reply())) { return orders.end(kind_.failure()); }
    Guess guess = guess_of(kind_.reply());
    const bool is_likely = guess.odds >= kTuning.reading.kind_likely;
    if (guess.request == Request::Translation || guess.request == Request::Rewriting) {
      if (is_likely && !run.plan.formed) {
        return orders.hand_over(rewrite(inquiry_, guess.request == Request::Translation));
      }
      guess = {};
    }
    // "How many orders" looks like a count of mentions, and "the top three" like one of words.
    const bool counts_phrase =
        guess.request == Request::Mentions && !quoted_in(inquiry_->question()).empty();
    const bool has_tables = std::ranges::any_of(
        inquiry_->collection().files(),
        [](const document::Named& it) { return !it.document->source.tables.empty(); });
    if (reads_all_ || counts_phrase || !has_tables) { return orders.hand_over(way_for(guess)); }
    const bool is_doubted =
        is_likely && (guess.request == Request::Summary || guess.request == Request::Words);
    orders.hand_over(compute(inquiry_, is_doubted, way_for(guess)));
  }

 private:
  [[nodiscard]] std::unique_ptr<Machine> way_for(Guess guess) const {
    const Tuning::Reading& tuning = kTuning.reading;
    const document::Collection& collection = inquiry_->collection();
    const bool is_count = guess.request == Request::Mentions || guess.request == Request::Words;
    const bool is_possible = guess.odds >= tuning.kind_possible && !is_count;
    // A request for a summary shares hardly a word with its document, so no search could serve it.
    const bool is_likely = guess.odds >= tuning.kind_likely ||
                           (is_possible && inquiry_->words_known() < tuning.words_known);
    if (is_likely && is_count) {
      return count(inquiry_, guess.request, reads_all_ || guess.odds >= tuning.kind_sure);
    }
    // A schema is filled from the whole document.
    const bool has_schema = !inquiry_->documents().fields.empty();
    const Request request = is_likely ? guess.request : Request::Fact;
    if (reads_all_) {
      return read_all(inquiry_, has_schema && request == Request::Fact ? Request::List : request);
    }
    const bool fits = collection.tokens() <= inquiry_->room();
    // A list about a code begins where that stands, and goes on by the links from there.
    if (request == Request::List && !has_schema && !fits &&
        inquiry_->names_code(tuning.code_passages)) {
      return look_up(inquiry_, false, read_all(inquiry_, request));
    }
    if (is_likely || has_schema) {
      const Request wanted = request == Request::Fact ? Request::List : request;
      return fits ? whole_for(wanted) : read_all(inquiry_, wanted);
    }
    // A task such as "Write a reply" has no answer that could be found or missed.
    if (fits && !document::has_question_mark(inquiry_->question())) {
      return whole_for(Request::Fact);
    }
    if (!is_possible) { return look_up(inquiry_, fits); }
    return look_up(inquiry_, fits,
                   fits ? whole_for(guess.request) : read_all(inquiry_, guess.request));
  }

  [[nodiscard]] std::unique_ptr<Machine> whole_for(Request request) const {
    const std::vector<document::Range> all = everything_in(inquiry_->collection());
    inquiry_->report.way = "whole";
    return conclude(inquiry_,
                    {.conversation = inquiry_->conversation(excerpt_of(inquiry_->collection(), all),
                                                            inquiry_->question(), true),
                     .reads = all,
                     .reason = say("documents_fit"),
                     .citations_max = kTuning.reading.summary_citations,
                     .if_too_long = [inquiry = inquiry_, request] {
                       return request == Request::Fact ? look_up(inquiry, false)
                                                       : read_all(inquiry, request);
                     }});
  }

  bool reads_all_;
  InquiryPtr inquiry_;
  Consultation kind_;
};

/// Probes all models first if the size of one is not known, so that the right member leads.
class Introducing final : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (event.kind == Event::Kind::Begun) {
      const std::vector<Member> members = run.cluster.members();
      probes_needed_ =
          members.size() > 1 && std::ranges::count(members, 0U, &Member::parameters) > 0;
    }
    if (probes_needed_ && probes_.waits(run, orders)) { return; }
    const Strategy& strategy = run.plan.strategy;
    orders.hand_over(strategy.reads_documents ? strategy.make() : choose_way(false));
  }

 private:
  bool probes_needed_ = false;
  Readers probes_{Craft::Judge};
};

}  // namespace

std::unique_ptr<Machine> choose_way(bool reads_all) {
  return std::make_unique<Choosing>(reads_all);
}

std::unique_ptr<Machine> read_documents() { return std::make_unique<Introducing>(); }

std::vector<document::Range> everything_in(const document::Collection& collection) {
  std::vector<document::Range> all;
  for (std::size_t file = 0; file < collection.files().size(); ++file) {
    all.push_back(collection.passages_of_file(file));
  }
  return all;
}

}  // namespace murmur::moa
