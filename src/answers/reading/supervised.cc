#include "answers/reading/supervised.h"

#include <algorithm>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/language/claims.h"
#include "answers/language/sentences.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/mime.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kJobLabel = "ASK:";
constexpr std::uint32_t kJobTokens = 48;
constexpr std::size_t kEchoBytesMin = 30;
constexpr std::size_t kFindingsBytesMax = 1200;  // they stand beside a reader's passages

std::string miss_of(const std::string& job) {
  return "Asked: " + job + "\nReply: Nothing was found.\n";
}

std::string jobs_grammar(std::size_t jobs_max, bool may_end) {
  std::string jobs = "job";
  for (std::size_t i = 1; i < jobs_max; ++i) { jobs += R"( ("\n" job)?)"; }
  return "root ::= " + std::string(may_end ? R"("Yes" | "No\n" )" : "") + jobs + "\n" +
         R"(job ::= "ASK: " [^\n?？؟]+ [?？؟]?)";
}

/// Returns whether a job is a statement, or has a name that its writer was not told. Small readers
/// confirm whatever a job presumes, so a guess would become a fact.
bool presumes(std::string_view job, std::string_view question, std::string_view known) {
  return (document::has_question_mark(question) && !document::has_question_mark(job)) ||
         !document::names_missing(job, known).empty();
}

/// Returns the newest extracts that fit the supervisor's context.
std::string within_room(Inquiry& inquiry, const std::vector<std::string>& extracts) {
  std::size_t first = extracts.size();
  for (std::size_t used = 0; first > 0; --first) {
    used += prompt::estimated_tokens(extracts[first - 1]);
    if (used > inquiry.room()) { break; }
  }
  if (first > 0) { inquiry.note(say("extracts_dropped")); }
  std::string text;
  for (std::size_t i = first; i < extracts.size(); ++i) { text.append(extracts[i]).append("\n"); }
  return text;
}

std::unique_ptr<Machine> answer_from(const InquiryPtr& inquiry,
                                     const std::vector<std::string>& extracts,
                                     const std::vector<document::Range>& sources) {
  return conclude(inquiry,
                  {.conversation = inquiry->conversation(within_room(*inquiry, extracts),
                                                         inquiry->last_question()),
                   .sources = sources,
                   .reason = say("supervisor_answered"),
                   .if_too_long = [=] { return answer_from(inquiry, extracts, sources); }});
}

}  // namespace

bool Supervised::begin(const RunView& run, Orders& orders) {
  inquiry_ = std::make_shared<Inquiry>(run);
  inquiry_->report.way = rules_.way;
  const std::string& name = inquiry_->documents().supervisor;
  Member supervisor = inquiry_->leader();
  if (!name.empty()) {
    const std::vector<Member> members = run.cluster.members();
    const auto named = std::ranges::find(members, name, &Member::name);
    if (named == members.end()) {
      std::string message = "no member that is up can supervise as \"" + name + "\"; there are:";
      for (const Member& member : members) { message.append(" ").append(member.name); }
      orders.end(Failure{FailureKind::BadRequest, std::move(message)});
      return false;
    }
    supervisor = *named;
  }
  inquiry_->report.supervisor = {.node = supervisor.name, .model = supervisor.model_name};
  inquiry_->appoint(std::move(supervisor));
  return true;
}

bool Supervised::choose_readers(const RunView& run, Orders& orders) {
  const auto supervises = [&](const Member& it) { return it.node == inquiry_->leader().node; };
  std::vector<Member> others = run.cluster.members();
  std::erase_if(others, supervises);
  const std::size_t notes = inquiry_->report.notes.size();
  readers_ = readers_for(*inquiry_, run, false);
  std::erase_if(readers_, supervises);
  if (readers_.size() > rules_.readers_max) {
    readers_ = best_of(std::move(readers_), run, Effort::Best, rules_.readers_max);
  }
  if (!readers_.empty()) { return true; }
  // The supervisor may be somebody else's server, so even a poor reader is preferred to it.
  inquiry_->report.notes.resize(notes);
  readers_ = best_of(std::move(others), run, Effort::Best, 1);
  if (readers_.empty() && !inquiry_->leader().own) {
    orders.end(Failure{FailureKind::EngineUnavailable,
                       say("no_reader_for_supervisor", inquiry_->leader().name)});
    return false;
  }
  if (readers_.empty()) { readers_ = {inquiry_->leader()}; }
  if (supervises(readers_.front())) { inquiry_->note(say("supervisor_read_itself")); }
  return true;
}

void Supervised::ask_for_jobs(Orders& orders) {
  const bool is_first = asked_.empty();
  // A small model would copy an example. One that may write either jobs or a word for the end
  // hardly ever ends.
  const std::string ask =
      "You cannot see the document. Assistants read it for you. Ask them short questions, each "
      "about one fact, with only the names that you were given. If the question has several "
      "steps, ask only for the " +
      std::string(is_first ? "first" : "next") + ".\n\nQuestion: " + inquiry_->question() +
      (is_first ? "\nWrite "
                : "\nDo the replies answer this question? Reply Yes or No. After No, write ") +
      (rules_.jobs_max == 1 ? "one line" : "a line for each fact that you need now") +
      ", in the same language as this question. Begin it with ASK:";
  const Job job{.tokens_max = kJobTokens * static_cast<std::uint32_t>(rules_.jobs_max),
                .form = grammar_form(jobs_grammar(rules_.jobs_max, !is_first))};
  planning_.start(*inquiry_,
                  task_for(inquiry_->conversation(within_room(*inquiry_, extracts_), ask), job),
                  orders);
  stage_ = Stage::Planning;
}

void Supervised::take_jobs() {
  const TaskState& reply = planning_.reply();
  Supervision& supervision = *inquiry_->report.supervisor;
  supervision.model = reply.model;
  supervision.usage.prompt_tokens += reply.usage.prompt_tokens;
  supervision.usage.completion_tokens += reply.usage.completion_tokens;
  jobs_.clear();
  std::string known = inquiry_->question();
  for (const prompt::Message& it : inquiry_->earlier()) { known += "\n" + it.content; }
  for (const std::string& it : extracts_) { known += "\n" + it; }
  for (std::string_view rest = reply.text; !rest.empty() && jobs_.size() < rules_.jobs_max;) {
    const std::string_view line = take_before(rest, "\n");
    const std::size_t kind = line.find(kJobLabel);
    if (kind == line.npos) { continue; }
    std::string question(trimmed(
        line.substr(std::min(line.find_first_not_of(":* ", line.find(':', kind)), line.size()))));
    if (presumes(question, inquiry_->question(), known)) { question = inquiry_->question(); }
    // A job that has failed is worth another try once the readers know more.
    const bool is_new = !std::ranges::contains(settled_, question) &&
                        !std::ranges::contains(asked_, findings_ + question);
    if (question.empty() || !is_new) { continue; }
    asked_.push_back(findings_ + question);
    jobs_.push_back(std::move(question));
  }
  if (asked_.empty()) {  // its server has no grammars, and it did not follow the form
    asked_.push_back(inquiry_->question());
    jobs_.push_back(inquiry_->question());
  }
  supervision.rounds += jobs_.empty() ? 0U : 1U;
}

/// A small supervisor may write its job in another language than the client and the documents.
document::Query Supervised::query_for(std::string_view job) const {
  return document::Query().add(job).add(inquiry_->question() + " " + findings_,
                                        kTuning.reading.earlier_weight);
}

Job Supervised::with_findings(Job job) const {
  if (!findings_.empty()) { job.ask = "Known from other pages: " + findings_ + "\n" + job.ask; }
  return job;
}

void Supervised::add_read(const Sweep::Piece& piece) {
  read_.insert(read_.end(), piece.passages.begin(), piece.passages.end());
}

void Supervised::add_extract(const Sweep::Result& result) {
  const document::Collection& collection = inquiry_->collection();
  const std::string& job = jobs_[result.piece.job];
  add_read(result.piece);
  std::string reply;  // up to the sentence that says what the passages lack
  bool lacks = false;
  std::vector<document::Span> sentences = document::sentences_in(result.reply);
  // A supervisor would make up the end of an unfinished sentence.
  if (result.is_cut && sentences.size() > 1) { sentences.pop_back(); }
  for (const document::Span span : sentences) {
    lacks = reports_miss(span.in(result.reply));
    if (lacks) { break; }
    // A reader may only repeat what it was told, and these passages are no source for that. A
    // short reply, such as "Yes.", can answer several jobs.
    const std::string sentence = folded(span.in(result.reply)) + " ";
    if (sentence.size() < kEchoBytesMin || !findings_.contains(sentence)) { reply += sentence; }
  }
  const auto quotes =
      support_for(collection, result.piece.passages, job + " " + inquiry_->question(), reply, 1);
  if (trimmed(reply).empty() || quotes.empty()) { return; }
  if (!lacks) { settled_.push_back(job); }
  findings_ += reply;
  if (findings_.size() > kFindingsBytesMax) {
    findings_.erase(0, findings_.find(' ', findings_.size() - kFindingsBytesMax) + 1);
  }
  std::erase(extracts_, miss_of(job));
  const document::Quote quote = quotes.front();
  const std::string source = folded(quote.span.in(collection.source_of(quote.passage).text)) + "\n";
  std::string extract = "Asked: " + job + "\nReply: " + folded(reply) + "\nSource: " + source;
  quoted_.push_back(quote.passage);
  if (std::ranges::contains(extracts_, extract)) { return; }
  extracts_.push_back(std::move(extract));
  facts_.push_back(job + " " + folded(reply) + "\n" + source);
}

/// A supervisor that hears nothing of a job would only write it again.
void Supervised::report_misses() {
  for (const std::string& job : jobs_) {
    const std::string asked = "Asked: " + job + "\n";
    if (std::ranges::none_of(extracts_, [&](const auto& it) { return it.starts_with(asked); })) {
      extracts_.push_back(miss_of(job));
    }
  }
}

void Supervised::finish(const RunView& run, Orders& orders) {
  if (quoted_.empty()) { return end_unanswered(inquiry_, read_, {}, run, orders); }
  orders.hand_over(
      answer_from(inquiry_, facts_, document::as_ranges(inquiry_->collection(), quoted_)));
}

/// Takes the supervisor's reply. Returns false if that ends this machine.
bool Supervised::begins_round(const RunView& run, Orders& orders) {
  if (!planning_.has_reply() && quoted_.empty()) {
    orders.end(planning_.failure());
    return false;
  }
  take_jobs();
  if (jobs_.empty()) { finish(run, orders); }
  stage_ = Stage::Working;
  return !jobs_.empty();
}

void Supervised::step(const RunView& run, const Event& event, Orders& orders) {
  if (!inquiry_) {
    if (!begin(run, orders) || !choose_readers(run, orders)) { return; }
    if (const Request request = request_to_readers(*inquiry_); request != Request::Fact) {
      return orders.hand_over(read_all(inquiry_, request, readers_));
    }
    ask_for_jobs(orders);
  }
  for (;;) {
    const bool is_new = stage_ == Stage::Planning;
    if (is_new) {
      if (planning_.waits(*inquiry_, run, orders)) { return; }
      if (!begins_round(run, orders)) { return; }
    }
    if (work(is_new, run, event, orders)) { return; }
    if (read_.empty()) {
      return orders.end(Failure{FailureKind::NoProposals, say("no_reader_did_jobs")});
    }
    if (inquiry_->report.supervisor->rounds == rules_.rounds_max) { return finish(run, orders); }
    report_misses();
    ask_for_jobs(orders);
  }
}

}  // namespace murmur::moa
