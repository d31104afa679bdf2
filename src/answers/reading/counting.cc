#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "answers/language/focus.h"
#include "answers/language/sentences.h"
#include "answers/language/tally.h"
#include "answers/language/words.h"
#include "answers/reading/choice.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/inquiry.h"
#include "answers/reading/prompts.h"
#include "base/numbers.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Code counts so many passages in one step, and then lets the node do other work.
constexpr std::uint32_t kCountedInStep = 400;
constexpr std::size_t kUsualTopWords = 10;
constexpr std::size_t kTopWordsMax = 200;
constexpr std::uint32_t kPhraseTokens = 16;

Task naming_phrase(std::string_view question) {
  using enum prompt::Role;
  return task_for({{System, "Copy the word or name that the question wants counted."},
                   {User, "How often is New York mentioned?"},
                   {Assistant, "New York"},
                   {User, "Wie oft spricht Anna Berg?"},
                   {Assistant, "Anna Berg"},
                   {User, std::string(question)}},
                  {.tokens_max = kPhraseTokens, .form = grammar_form("root ::= [^\\n]+")});
}

/// Returns the first number in the question that is no year, code or place, or else the usual one.
std::size_t words_wanted(std::string_view question) {
  constexpr std::size_t kYearMin = 1000;
  const std::string plain = document::without_places(question);
  for (const document::Span word : document::atoms_in(plain)) {
    const auto number = number_or<std::size_t>(word.in(plain), 0);
    if (number > 0 && number < kYearMin) { return std::min(number, kTopWordsMax); }
  }
  return kUsualTopWords;
}

class Counting final : public Machine {
 public:
  Counting(InquiryPtr inquiry, Request request)
      : inquiry_(std::move(inquiry)),
        counts_words_(request == Request::Words) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    const std::string& question = inquiry_->question();
    if (event.kind == Event::Kind::Begun && !counts_words_) {
      phrase_ = document::quoted_in(question);
      if (phrase_.empty()) { naming_.start(*inquiry_, naming_phrase(question), orders); }
    }
    if (naming_.waits(*inquiry_, run, orders)) { return; }
    if (!counts_words_ && !mentions_) {
      if (phrase_.empty()) { phrase_ = trimmed(naming_.reply().text); }
      const bool is_quoted = !document::quoted_in(question).empty();
      if (!is_quoted && document::Wording(question).share_of(phrase_) < 1) {
        return orders.hand_over(converse(inquiry_, inquiry_->fits()));
      }
      mentions_.emplace(phrase_);
    }
    const document::Collection& collection = inquiry_->collection();
    for (const auto end = std::min(next_ + kCountedInStep, collection.passages()); next_ < end;) {
      counts_words_ ? words_.add(collection, next_++) : mentions_->add(collection, next_++);
    }
    if (next_ < collection.passages()) { return orders.wake_at(run.now + 20ms); }
    ReadingReport& report = inquiry_->report;
    report.way = "count";
    report.parts_read = collection.parts();
    report.tokens_read = collection.tokens();
    end_with(inquiry_, counts_words_ ? top_words() : mentioned(), run, orders);
  }

 private:
  [[nodiscard]] Finding top_words() const {
    std::string text;
    for (const auto& [word, times] : words_.top(words_wanted(inquiry_->question()))) {
      text.append("\n- ").append(word).append(": ").append(std::to_string(times));
    }
    return {say("frequent_words"), std::move(text), {}, say("words_counted")};
  }

  [[nodiscard]] Finding mentioned() const {
    const std::uint64_t times = mentions_->count();
    const std::uint64_t starts = mentions_->line_starts();
    Sentence opening = times == 1 ? say("occurs_once", phrase_) : say("occurs", phrase_, times);
    if (starts > 1) { opening = say("occurs_at_line_starts", phrase_, times, starts); }
    return {std::move(opening), {}, mentions_->first(), say("phrase_counted")};
  }

  InquiryPtr inquiry_;
  bool counts_words_;
  Consultation naming_;
  std::string phrase_;
  std::optional<document::Mentions> mentions_;
  document::WordCounts words_;
  std::uint32_t next_ = 0;  // passage
};

}  // namespace

std::unique_ptr<Machine> count(InquiryPtr inquiry, Request request) {
  if (auto refusal = refusal_to_read(*inquiry)) { return refusal; }
  return std::make_unique<Counting>(std::move(inquiry), request);
}

}  // namespace murmur::moa
