#include "answers/reading/supervised.h"

#include <algorithm>
#include <utility>

#include "answers/helpers/candidates.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/conclusion.h"
#include "answers/reading/prompts.h"
#include "answers/tuning.h"
#include "base/mime.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kFindJob = "FIND:";
constexpr std::string_view kListJob = "LIST:";
constexpr std::string_view kSummaryJob = "SUMMARIZE:";
constexpr std::uint32_t kJobTokens = 48;

std::string jobs_grammar(std::size_t jobs_max, bool offers_all, bool may_end) {
  const std::string kinds = offers_all ? R"(("FIND: " | "LIST: " | "SUMMARIZE: "))" : R"("FIND: ")";
  std::string jobs = "job";
  for (std::size_t i = 1; i < jobs_max; ++i) { jobs += R"( ("\n" job)?)"; }
  return "root ::= " + jobs + (may_end ? R"( | "DONE")" : "") + "\njob ::= " + kinds + "[^\\n]+";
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
  std::string ask =
      "Question: " + inquiry_->question() +
      "\nYou cannot see the document. Assistants read it for you. Write " +
      (rules_.jobs_max == 1 ? "one line" : "a line for each fact that you need") +
      ": \"FIND: \" and a short question about one fact, in the language of the question.";
  if (rules_.offers_all) {
    ask +=
        " Only if the question asks for a complete list or a summary, write \"LIST: \" or "
        "\"SUMMARIZE: \" and the subject instead.";
  }
  if (!is_first) { ask += " If their findings above are enough, write only DONE."; }
  const Job job{.tokens_max = kJobTokens * static_cast<std::uint32_t>(rules_.jobs_max),
                .form = grammar_form(jobs_grammar(rules_.jobs_max, rules_.offers_all, !is_first))};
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
  for (std::string_view rest = reply.text; !rest.empty() && jobs_.size() < rules_.jobs_max;) {
    const std::string_view line = take_before(rest, "\n");
    const auto is = [&](std::string_view kind) { return line.find(kind) != line.npos; };
    const std::size_t kind =
        std::min({line.find(kFindJob), line.find(kListJob), line.find(kSummaryJob)});
    if (kind == line.npos) { continue; }
    if (rules_.offers_all && jobs_.empty() && !is(kFindJob)) {
      for_all_ = is(kListJob) ? Request::List : Request::Summary;
    }
    std::string question(trimmed(
        line.substr(std::min(line.find_first_not_of(":* ", line.find(':', kind)), line.size()))));
    if (question.empty() || std::ranges::count(asked_, question) > 0) { continue; }
    asked_.push_back(question);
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
  return document::Query().add(job).add(inquiry_->question(), kTuning.reading.earlier_weight);
}

void Supervised::add_read(const Sweep::Piece& piece) {
  read_.insert(read_.end(), piece.passages.begin(), piece.passages.end());
}

void Supervised::add_extract(const Sweep::Result& result) {
  const document::Collection& collection = inquiry_->collection();
  const std::string& job = jobs_[result.piece.job];
  const auto quotes = support_for(collection, result.piece.passages,
                                  job + " " + inquiry_->question(), result.reply, 1);
  if (trimmed(result.reply).empty() || quotes.empty()) { return; }
  const document::Quote quote = quotes.front();
  std::string extract = "Asked: " + job + "\nReply: " + folded(result.reply) + "\nSource: " +
                        folded(quote.span.in(collection.source_of(quote.passage).text)) + "\n";
  quoted_.push_back(quote.passage);
  if (std::ranges::count(extracts_, extract) == 0) { extracts_.push_back(std::move(extract)); }
}

void Supervised::finish(const RunView& run, Orders& orders) {
  if (extracts_.empty()) { return end_unanswered(inquiry_, read_, {}, run, orders); }
  orders.hand_over(
      answer_from(inquiry_, extracts_, document::as_ranges(inquiry_->collection(), quoted_)));
}

/// Takes the supervisor's reply. Returns false if that ends this machine.
bool Supervised::begins_round(const RunView& run, Orders& orders) {
  if (!planning_.has_reply() && extracts_.empty()) {
    orders.end(planning_.failure());
    return false;
  }
  take_jobs();
  if (jobs_.empty()) {
    finish(run, orders);
  } else if (for_all_) {
    orders.hand_over(read_all(inquiry_, *for_all_, jobs_.front(), readers_));
  }
  stage_ = Stage::Working;
  return !jobs_.empty() && !for_all_;
}

void Supervised::step(const RunView& run, const Event& event, Orders& orders) {
  if (!inquiry_) {
    if (!begin(run, orders) || !choose_readers(run, orders)) { return; }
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
    ask_for_jobs(orders);
  }
}

}  // namespace murmur::moa
