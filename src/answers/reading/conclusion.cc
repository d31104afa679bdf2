#include "answers/reading/conclusion.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "answers/helpers/relay.h"
#include "answers/language/claims.h"
#include "answers/language/focus.h"
#include "answers/language/months.h"
#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/not_found.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// The sources of an answer that no passages were chosen for are sought in so many.
constexpr std::size_t kSourcePassages = 40;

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

bool has_table(const document::Collection& collection, std::span<const document::Range> read) {
  return std::ranges::any_of(read, [&](document::Range range) {
    const std::vector<document::Span>& rows = collection.source_of(range.first).rows;
    const auto row = std::ranges::upper_bound(rows, collection.at(range.first).span.begin, {},
                                              &document::Span::end);
    return row != rows.end() && row->begin < collection.at(range.end - 1).span.end;
  });
}

/// Notes the numbers and names of an answer that neither the passages nor the user have given.
/// Returns whether there are any.
bool mark_inventions(Inquiry& inquiry, std::span<const document::Range> read,
                     std::string_view answer, std::span<const sums::Equation> equations = {}) {
  constexpr std::size_t kMarksMax = 8;
  std::string known = excerpt_of(inquiry.collection(), read) + "\n" + inquiry.question() + "\n" +
                      inquiry.collection().files()[0].name;
  for (const prompt::Message& message : inquiry.earlier()) {
    // A draft builds on the answers so far, which have had their marks.
    if (message.role != prompt::Role::Assistant || !inquiry.wants_facts()) {
      known += "\n" + message.content;
    }
  }
  for (const prompt::Message& message : inquiry.later()) { known += "\n" + message.content; }
  // Code has done the arithmetic, but the model has chosen the rows.
  if (inquiry.wants_facts() && has_table(inquiry.collection(), read) &&
      (!equations.empty() || !document::numbers_missing(answer, known).empty())) {
    inquiry.note(say("number_not_computed"));
  }
  for (const sums::Equation& equation : equations) { known += "\n" + equation.result; }
  std::vector<Sentence> marks;
  for (std::string& number : document::numbers_missing(answer, known)) {
    if (inquiry.wants_facts() || number.size() > 1) { marks.emplace_back(std::move(number)); }
  }
  if (inquiry.wants_facts()) {
    for (std::string& name : document::names_missing(answer, known)) {
      // The file may write a month in digits.
      if (document::month_named(name) == 0) { marks.emplace_back(std::move(name)); }
    }
  }
  if (marks.size() > kMarksMax) {
    marks.resize(kMarksMax);
    marks.emplace_back("…");
  }
  if (!marks.empty()) { inquiry.note(say("not_in_files", marks)); }
  return !marks.empty();
}

/// Gives an answer its sources and its marks.
void check_answer(Inquiry& inquiry, const Conclusion& conclusion, const TaskState& writer) {
  const std::string_view answer = writer.task.gate->text();
  const bool is_marked = mark_inventions(inquiry, conclusion.sources, answer, writer.equations);
  if (!inquiry.wants_facts()) { return; }
  // A supervisor saw only quotations, so the closest are its sources in any language.
  const auto find = inquiry.report.supervisor ? document::support_for : document::evidence_for;
  const std::vector<document::Quote> quotes =
      find(inquiry.collection(), conclusion.sources, inquiry.question(), answer,
           conclusion.citations_max);
  cite(inquiry, quotes);
  const bool may_say_more = !quotes.empty() && document::sentences_in(answer).size() > 1;
  if (may_say_more || inquiry.wish().request == Request::Summary) { return; }
  inquiry.report.found = !reports_miss(answer);
  if (inquiry.report.found && quotes.empty() && !is_marked) {
    inquiry.note(say("answer_unsupported"));
  }
}

bool may_be_miss(std::string_view reply) { return !has_opening(reply) || reports_miss(reply); }

class Concluding final : public Machine {
 public:
  Concluding(InquiryPtr inquiry, Conclusion conclusion)
      : inquiry_(std::move(inquiry)),
        conclusion_(std::move(conclusion)),
        conversation_(
            std::make_shared<const prompt::Conversation>(std::move(conclusion_.conversation))) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    const TaskPtr& writer = relay_.writer();
    if (writer && has_missed(*writer)) {
      return conclusion_.if_missed(writer->task.gate->text(), run, orders);
    }
    if (relay_.waits(run, orders)) { return; }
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
  [[nodiscard]] bool has_missed(const TaskState& writer) const {
    const AnswerGate& gate = *writer.task.gate;
    return conclusion_.if_missed && !gate.anything_sent() && !writer.is_open() &&
           is_usable(writer) && reports_miss(gate.text());
  }

  void start(const RunView& run, Orders& orders) {
    prompt::Sampling sampling = conclusion_.varies ? run.sampling : run.likeliest(run.sampling);
    sampling.truncates = false;  // the oldest turn may hold the text
    if (run.plan.formed) { conclusion_.if_missed = nullptr; }
    if (conclusion_.if_missed) { relay_.hold_while(may_be_miss); }
    std::vector<document::Quote> found;
    for (const std::uint32_t passage : conclusion_.found) {
      const document::Range one{passage, passage + 1};
      const auto best = support_for(inquiry_->collection(), {&one, 1}, inquiry_->request(), "", 1);
      found.push_back(best.empty()
                          ? document::Quote{passage, inquiry_->collection().at(passage).span}
                          : best[0]);
    }
    relay_.start(run, orders,
                 {.prompt = {conversation_},
                  .sampling = std::move(sampling),
                  .member = inquiry_->leader(),
                  .purpose = Purpose::Join,
                  .reads = conclusion_.reads,
                  .found = std::move(found)});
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
    if (conclusion_.citations_max > 0) { check_answer(*inquiry_, conclusion_, writer); }
    if (std::optional<Supervision>& supervisor = inquiry_->report.supervisor) {
      supervisor->usage.prompt_tokens += writer.usage.prompt_tokens;
      supervisor->usage.completion_tokens += writer.usage.completion_tokens;
    }
    if (inquiry_->turn_keys().size() == 1) { inquiry_->follow_language(writer.text); }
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
  if (run.plan.formed || run.plan.documents->is_unasked || !inquiry->later().empty()) {
    return orders.hand_over(put_in_form(inquiry, finding));
  }
  std::string text = finding.text();
  const std::size_t whole = text.size();
  text.resize(lines_within(text, run.sampling.max_tokens.value_or(UINT32_MAX)).size());
  if (text.size() >= finding.opening.size() && inquiry->report.opening.empty()) {
    inquiry->report.opening = finding.opening;
  }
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
                    std::span<const document::Range> closest, const RunView& run, Orders& orders,
                    std::string_view reply) {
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
  const std::vector<document::Quote> evidence =
      reply.empty() ? std::vector<document::Quote>()
                    : evidence_for(collection, read, inquiry->question(), reply, 1);
  const bool says_more = !evidence.empty() || document::sentences_in(reply).size() > 1;
  if (says_more) { mark_inventions(*inquiry, read, reply); }
  Finding finding{.reason = say("no_passage_supports")};
  if (evidence.empty()) {
    finding.opening = not_found(inquiry->question(), pages_read, pages);
    finding.items = says_more ? "\n\n" + std::string(reply) : "";
    finding.quotes = document::support_for(collection, closest, inquiry->question(), "", 1);
  } else {
    // Small models often doubt first, and then give the answer. No verdict must stand before it.
    if (pages_read > 0) { inquiry->note(say("pages_read", pages_read, pages)); }
    finding.items = reply;
    finding.quotes = evidence;
  }
  end_with(inquiry, std::move(finding), run, orders);
}

}  // namespace murmur::moa
