#include "answers/reading/conclusion.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "answers/helpers/relay.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/not_found.h"
#include "answers/reading/prompts.h"
#include "answers/reading/text/focus.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// The sources of an answer that no passages were chosen for are sought in so many.
constexpr std::size_t kSourcePassages = 40;

Citation citation_of(const document::Collection& collection, document::Quote quote) {
  const std::size_t file = collection.file_of(quote.passage);
  const document::Range all = collection.passages_of_file(file);
  const document::Source& source = collection.source_of(quote.passage);
  const document::Place place = document::place_of(source, quote.span.begin);
  const std::uint32_t from = collection.at(std::max(quote.passage, all.first + 1) - 1).span.begin;
  const std::uint32_t to = collection.at(std::min(quote.passage + 1, all.end - 1)).span.end;
  return {.file = collection.files()[file].name,
          .page = place.page,
          .line = place.line,
          .heading = std::string(place.heading),
          .quote = std::string(quote.span.in(source.text)),
          .before = std::string(document::Span{from, quote.span.begin}.in(source.text)),
          .after = std::string(document::Span{quote.span.end, to}.in(source.text))};
}

void cite(Inquiry& inquiry, std::span<const document::Quote> quotes) {
  for (const document::Quote quote : quotes) {
    inquiry.report.citations.push_back(citation_of(inquiry.collection(), quote));
    const document::Source& source = inquiry.collection().source_of(quote.passage);
    std::vector<Sentence> words;
    for (const document::Span word : source.unsure) {
      if (word.end > quote.span.begin && word.begin < quote.span.end) {
        words.emplace_back("“" + std::string(word.in(source.text)) + "”");
      }
    }
    inquiry.report.citations.back().is_unsure = !words.empty();
    if (!words.empty()) { inquiry.note(say("quotation_unsure", words)); }
  }
}

/// Returns whether an answer from passages with a table has a number that neither they nor the
/// question have. Single digits may number a list.
bool has_own_figure(const Inquiry& inquiry, std::span<const document::Range> read,
                    std::string_view answer) {
  const document::Collection& collection = inquiry.collection();
  const bool has_table = std::ranges::any_of(read, [&](document::Range range) {
    const std::vector<document::Span>& rows = collection.source_of(range.first).rows;
    const auto row = std::ranges::upper_bound(rows, collection.at(range.first).span.begin, {},
                                              &document::Span::end);
    return row != rows.end() && row->begin < collection.at(range.end - 1).span.end;
  });
  if (!has_table) { return false; }
  const std::multiset<std::string> known =
      document::digit_runs_in(excerpt_of(collection, read) + inquiry.question());
  return std::ranges::any_of(document::digit_runs_in(answer), [&](const std::string& it) {
    return it.size() > 1 && !known.contains(it);
  });
}

class Concluding final : public Machine {
 public:
  Concluding(InquiryPtr inquiry, Conclusion conclusion)
      : inquiry_(std::move(inquiry)),
        conclusion_(std::move(conclusion)),
        conversation_(
            std::make_shared<const prompt::Conversation>(std::move(conclusion_.conversation))) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (relay_.waits(run, orders)) { return; }
    const TaskPtr& writer = relay_.writer();
    if (!writer) {
      if (const auto obstacle = run.obstacle()) { return orders.end(*obstacle); }
      return start(run, orders);
    }
    if (was_too_long(*writer) && writer->error && !relay_.is_begun(run)) {
      const bool goes_on = conclusion_.if_too_long && inquiry_->tighten();
      return goes_on ? orders.hand_over(conclusion_.if_too_long()) : orders.end(*writer->error);
    }
    if (is_useless(*writer) && relay_.can_continue(run) && !run.obstacle() &&
        !run.failed_engines.is_suspect() && inquiry_->replace_leader()) {
      return start(run, orders);
    }
    Ending ending = ending_of(*writer, AnswerPath::Strongest, conclusion_.reason);
    if (auto* answer = std::get_if<Answer>(&ending)) { add_report(*writer, *answer); }
    orders.end(std::move(ending));
  }

 private:
  void start(const RunView& run, Orders& orders) {
    prompt::Sampling sampling = conclusion_.is_fact ? run.likeliest(run.sampling) : run.sampling;
    sampling.truncates = false;  // the oldest turn may hold the text
    if (!conclusion_.reads.empty()) {
      orders.expect(inquiry_->collection().parts(), inquiry_->time_to_read(conclusion_.reads));
    }
    relay_.start(run, orders,
                 {.prompt = {conversation_},
                  .sampling = std::move(sampling),
                  .member = inquiry_->leader(),
                  .purpose = Purpose::Join,
                  .reads = conclusion_.reads});
  }

  void add_report(const TaskState& writer, Answer& answer) {
    const document::Collection& collection = inquiry_->collection();
    const std::string& text = writer.task.gate->text();
    if (conclusion_.sources.empty()) {
      std::vector<std::uint32_t> passages;
      for (const auto hit : search(collection, document::Query().add(text), kSourcePassages)) {
        passages.push_back(hit.passage);
      }
      conclusion_.sources = document::as_ranges(collection, std::move(passages));
    }
    cite(*inquiry_, document::support_for(collection, conclusion_.sources, inquiry_->question(),
                                          text, conclusion_.citations_max));
    if (conclusion_.citations_max > 0 && has_own_figure(*inquiry_, conclusion_.sources, text)) {
      inquiry_->note(say("number_not_computed"));
    }
    if (std::optional<Supervision>& supervisor = inquiry_->report.supervisor) {
      supervisor->usage.prompt_tokens += writer.usage.prompt_tokens;
      supervisor->usage.completion_tokens += writer.usage.completion_tokens;
    }
    answer.reading = std::make_shared<const ReadingReport>(inquiry_->report);
  }

  InquiryPtr inquiry_;
  Conclusion conclusion_;
  prompt::ConversationPtr conversation_;
  Relay relay_;
};

/// Returns the longest beginning of whole lines within so many estimated tokens; at least one line.
std::string_view lines_within(std::string_view text, std::size_t tokens) {
  std::size_t end = 0;
  for (std::size_t used = 0; end < text.size();) {
    const std::size_t next = std::min(text.find('\n', end + 1), text.size());
    used += prompt::estimated_tokens(text.substr(end, next - end));
    if (used > tokens && end > 0) { break; }
    end = next;
  }
  return text.substr(0, end);
}

/// Returns the machine in which the leader puts a finding into the client's form.
std::unique_ptr<Machine> put_in_form(const InquiryPtr& inquiry, const Finding& finding) {
  const std::string text = finding.text();
  const std::string_view shown = lines_within(text, inquiry->room());
  if (shown.size() < text.size()) { inquiry->note(say("list_too_long")); }
  return conclude(inquiry, {.conversation = inquiry->conversation(shown, inquiry->last_question()),
                            .sources = {{0, 0}},
                            .reason = finding.reason,
                            .citations_max = 0,
                            .if_too_long = [=] { return put_in_form(inquiry, finding); }});
}

}  // namespace

std::unique_ptr<Machine> conclude(InquiryPtr inquiry, Conclusion conclusion) {
  return std::make_unique<Concluding>(std::move(inquiry), std::move(conclusion));
}

void end_with(const InquiryPtr& inquiry, Finding finding, const RunView& run, Orders& orders) {
  cite(*inquiry, finding.quotes);
  if (run.plan.formed) { return orders.hand_over(put_in_form(inquiry, finding)); }
  std::string text = finding.text();
  const std::size_t whole = text.size();
  text.resize(lines_within(text, run.sampling.max_tokens.value_or(UINT32_MAX)).size());
  if (text.size() >= finding.opening.size()) { inquiry->report.opening = finding.opening; }
  Answer answer{.text = std::move(text),
                .path = AnswerPath::Strongest,
                .reason = std::move(finding.reason),
                .reading = std::make_shared<const ReadingReport>(inquiry->report)};
  if (answer.text.size() < whole) { answer.finish = prompt::FinishReason::Length; }
  answer.written.node = inquiry->leader().name;
  answer.written.model = inquiry->leader().model_name;
  answer.written.usage.completion_tokens =
      static_cast<std::uint32_t>(prompt::estimated_tokens(answer.text));
  orders.end(std::move(answer));
}

void end_unanswered(const InquiryPtr& inquiry, std::span<const document::Range> read,
                    std::span<const document::Range> closest, const RunView& run, Orders& orders) {
  const document::Collection& collection = inquiry->collection();
  inquiry->report.found = false;
  std::set<std::uint32_t> passages;
  std::uint64_t tokens = 0;
  for (const document::Range range : read) {
    for (std::uint32_t i = range.first; i < range.end; ++i) {
      tokens += passages.insert(i).second ? collection.at(i).tokens : 0;
    }
  }
  const std::uint64_t pages = std::max<std::uint64_t>(pages_in(collection), 2);
  const std::uint64_t pages_read =
      passages.size() == collection.passages()
          ? 0
          : std::clamp<std::uint64_t>(
                (pages * tokens + collection.tokens() / 2) / collection.tokens(), 1, pages - 1);
  end_with(inquiry,
           {not_found(inquiry->question(), pages_read, pages),
            {},
            document::support_for(collection, closest, inquiry->question(), "", 1),
            say("no_passage_supports")},
           run, orders);
}

}  // namespace murmur::moa
