#include "moa/reading/supervised.h"

#include <algorithm>
#include <utility>

#include "base/trim.h"
#include "moa/helpers/candidates.h"
#include "moa/reading/conclusion.h"
#include "moa/reading/prompts.h"
#include "prompt/token_estimate.h"

namespace murmur::moa {
namespace {

constexpr std::string_view kFindJob = "FIND:";
constexpr std::string_view kEveryJob = "EVERY:";
constexpr std::uint32_t kJobTokens = 48;

std::string jobs_grammar(std::size_t jobs_max, bool offers_all, bool may_end) {
  const std::string kinds = offers_all ? R"(("FIND: " | "EVERY: "))" : R"("FIND: ")";
  std::string jobs = "job";
  for (std::size_t i = 1; i < jobs_max; ++i) { jobs += R"( ("\n" job)?)"; }
  return "root ::= " + jobs + (may_end ? R"( | "DONE")" : "") + "\njob ::= " + kinds + "[^\\n]+";
}

}  // namespace

bool Supervised::begin(const RunView& run, Orders& orders) {
  inquiry_ = std::make_shared<Inquiry>(run);
  inquiry_->report.way = rules_.way;
  const std::string& name = inquiry_->documents().supervisor;
  Member supervisor = inquiry_->leader();
  if (!name.empty()) {
    const std::vector<Member> members = run.cluster.members();
    auto named = std::ranges::find(members, name, &Member::name);
    if (named == members.end()) { named = std::ranges::find(members, name, &Member::model_name); }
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

void Supervised::choose_readers(const RunView& run) {
  const auto supervises = [&](const Member& it) { return it.node == inquiry_->leader().node; };
  std::vector<Member> others = run.cluster.members();
  std::erase_if(others, supervises);
  const std::size_t notes = inquiry_->report.notes.size();
  readers_ = probes_.able(*inquiry_, run);
  std::erase_if(readers_, supervises);
  if (!readers_.empty()) { return; }
  // The supervisor may be somebody else's server, so even a poor reader is preferred to it.
  inquiry_->report.notes.resize(notes);
  readers_ = best_of(std::move(others), run, Effort::Best, 1);
  if (readers_.empty()) { readers_ = {inquiry_->leader()}; }
  inquiry_->note(supervises(readers_.front())
                     ? "There is no other member, so the supervisor read the passages itself."
                     : readers_.front().name + " read, although no reader passed its test.");
}

std::string Supervised::extracts() const {
  std::size_t first = extracts_.size();
  for (std::size_t used = 0; first > 0; --first) {
    used += prompt::estimated_tokens(extracts_[first - 1]);
    if (used > inquiry_->room()) { break; }
  }
  if (first > 0) { inquiry_->note("The oldest extracts did not fit the supervisor's context."); }
  std::string text;
  for (std::size_t i = first; i < extracts_.size(); ++i) { text.append(extracts_[i]).append("\n"); }
  return text;
}

void Supervised::ask_for_jobs(Orders& orders) {
  const bool is_first = asked_.empty();
  std::string ask = "Question: " + inquiry_->question() +
                    "\nYou cannot see the document. Assistants read it for you. Write " +
                    (rules_.jobs_max == 1 ? "one line" : "a line for each fact that you need") +
                    ": \"FIND: \" and a short question about one fact.";
  if (rules_.offers_all) {
    ask += " Write \"EVERY: \" instead if all parts must be read, as for a list or a summary.";
  }
  if (!is_first) { ask += " If their findings above are enough, write only DONE."; }
  const Job job{.tokens_max = kJobTokens * static_cast<std::uint32_t>(rules_.jobs_max),
                .form = grammar_form(jobs_grammar(rules_.jobs_max, rules_.offers_all, !is_first))};
  planning_.start(*inquiry_, task_for(inquiry_->conversation(extracts(), ask), job), orders);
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
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    const bool is_for_all = line.find(kEveryJob) != line.npos;
    if (!is_for_all && line.find(kFindJob) == line.npos) { continue; }
    std::string question(trimmed(line.substr(line.find(':') + 1)));
    if (question.empty() || std::ranges::count(asked_, question) > 0) { continue; }
    asked_.push_back(question);
    jobs_.push_back({std::move(question), is_for_all && rules_.offers_all});
  }
  if (asked_.empty()) {  // its server has no grammars, and it did not follow the form
    asked_.push_back(inquiry_->question());
    jobs_.push_back({inquiry_->question()});
  }
  supervision.rounds += jobs_.empty() ? 0U : 1U;
}

void Supervised::add_extract(const Sweep::Result& result) {
  const document::Collection& collection = inquiry_->collection();
  const Order& job = jobs_[result.piece.job];
  read_.insert(read_.end(), result.piece.passages.begin(), result.piece.passages.end());
  const auto quotes = support_for(collection, result.piece.passages, job.question, result.reply, 1);
  if (trimmed(result.reply).empty() || quotes.empty()) { return; }
  std::string extract = "Asked: " + job.question + "\nReply: " + folded(result.reply) + "\n";
  if (!job.is_for_all) {
    const document::Quote quote = quotes.front();
    extract += "Source: " + folded(quote.span.in(collection.source_of(quote.passage).text)) + "\n";
  }
  quoted_.push_back(quotes.front().passage);
  if (std::ranges::count(extracts_, extract) == 0) { extracts_.push_back(std::move(extract)); }
}

void Supervised::finish(const RunView& run, Orders& orders) {
  if (extracts_.empty()) { return end_unanswered(inquiry_, read_, {}, run, orders); }
  orders.hand_over(conclude(
      inquiry_,
      {.conversation = inquiry_->conversation(extracts(), final_question(inquiry_->question())),
       .sources = document::as_ranges(inquiry_->collection(), quoted_),
       .reason = "the supervisor answered from the readers' extracts"}));
}

void Supervised::step(const RunView& run, const Event& event, Orders& orders) {
  if (!inquiry_ && !begin(run, orders)) { return; }
  if (stage_ == Stage::Probing) {
    if (probes_.waits(run, orders, inquiry_->leader().model)) { return; }
    choose_readers(run);
    ask_for_jobs(orders);
  }
  for (;;) {
    const bool is_new = stage_ == Stage::Planning;
    if (is_new) {
      if (planning_.waits(*inquiry_, run, orders)) { return; }
      if (!planning_.has_reply()) { return orders.end(planning_.failure()); }
      take_jobs();
      if (jobs_.empty()) { return finish(run, orders); }
      stage_ = Stage::Working;
    }
    if (work(is_new, run, event, orders)) { return; }
    if (read_.empty()) {
      return orders.end(Failure{FailureKind::NoProposals, "no reader could do the jobs"});
    }
    if (inquiry_->report.supervisor->rounds == rules_.rounds_max) { return finish(run, orders); }
    ask_for_jobs(orders);
  }
}

}  // namespace murmur::moa
