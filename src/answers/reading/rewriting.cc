#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <utility>

#include "answers/language/markup.h"
#include "answers/language/pieces.h"
#include "answers/language/support.h"
#include "answers/language/words.h"
#include "answers/prompt/token_estimate.h"
#include "answers/reading/choice.h"
#include "answers/reading/prompts.h"
#include "answers/reading/readers.h"
#include "answers/tuning.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// Pieces are started at most so far ahead of the one that the client waits for.
constexpr std::size_t kPiecesAhead = 64;
/// A result of less or more than this share of a piece's tokens has lost or invented something.
constexpr double kShortestShare = 0.45;
constexpr double kLongestShare = 3;
constexpr double kJoinedShare = 0.75;
constexpr std::size_t kSlackTokens = 8;
constexpr std::size_t kLabelWords = 3;
/// Equal cells and headings are done once, so that they stay equal.
constexpr std::size_t kRememberedBytes = 120;

bool is_remembered(const document::Piece& piece) {
  return piece.text.size() <= kRememberedBytes && piece.marks.empty();
}

/// The pieces with one kind of fault.
struct FaultCount {
  SentenceCode<2> note;  ///< for the user; its values are `count` and `first`
  std::size_t count = 0;
  std::string first = {};

  void add(std::string_view text) {
    constexpr std::size_t kShownBytes = 80;
    if (count++ == 0) {
      first = std::string(utf8_prefix(text, kShownBytes)) + (text.size() > kShownBytes ? "…" : "");
    }
  }
};

/// Has the members do the request to each piece of the text, and sends the results in order.
class Rewriting final : public Machine {
 public:
  Rewriting(InquiryPtr inquiry, bool translates)
      : inquiry_(std::move(inquiry)),
        translates_(translates) {}

  void step(const RunView& run, const Event& event, Orders& orders) override {
    if (!writers_) { begin(run, orders); }
    if (event.kind == Event::Kind::Ended) {
      if (auto ended = open_.extract(event.task->id)) { take(*event.task, ended.mapped()); }
    }
    for (std::size_t room = run.room;;) {
      send_finished(run, orders);
      const bool is_cut = written_tokens_ >= run.sampling.max_tokens.value_or(UINT32_MAX);
      const bool is_late = run.plan.deadline && run.deadline - run.now < *run.plan.deadline / 20;
      if (is_cut || is_late || failures_in_a_row_ >= kTuning.scheduling.window) {
        return end(false, run, orders);
      }
      if (waiting_.empty() && file_ == inquiry_->collection().files().size()) {
        return end(true, run, orders);
      }
      if (waiting_.empty()) {
        load_file();
        continue;
      }
      if (!start_some(room, orders)) { break; }
    }
    if (run.plan.deadline) {
      orders.wake_at(run.now + (run.deadline - run.now - (*run.plan.deadline / 25)));
    }
  }

 private:
  struct Work {
    document::Piece piece;
    std::uint32_t passage = 0;
    std::optional<std::string> result = {};
    bool is_open = false;
    unsigned attempts = 0;
  };

  /// A model that is much smaller than the leader's would show in the text.
  void begin(const RunView& run, Orders& orders) {
    const Member& leader = inquiry_->leader();
    std::vector<NodeId> writers;
    for (const Member& member : readers_for(*inquiry_, run, true)) {
      if (member.model == leader.model || 3 * member.parameters >= 2 * leader.parameters) {
        writers.push_back(member.node);
      } else {
        inquiry_->note(say("writer_too_small", member.name, leader.name));
      }
    }
    writers_ = std::make_shared<const std::vector<NodeId>>(std::move(writers));
    orders.expect(inquiry_->collection().parts(), std::nullopt);
  }

  void load_file() {
    const document::Collection& collection = inquiry_->collection();
    const document::Named& file = collection.files()[file_];
    for (document::Piece& piece : document::pieces_to_rewrite(file)) {
      const std::uint32_t passage = collection.passage_at(file_, piece.byte);
      waiting_.push_back({std::move(piece), passage});
    }
    waiting_.back().result = "";
    if (collection.files().size() > 1) {
      waiting_.front().piece.before.insert(
          0, (file_ > 0 ? "\n\n# " : "# ") + document::disarmed(file.name) + "\n\n");
    }
    ++file_;
  }

  [[nodiscard]] Task task_on_piece(const Work& work) const {
    const auto tokens = static_cast<double>(prompt::estimated_tokens(work.piece.text));
    // The second attempt has the request after the text, where a small model heeds it more.
    const std::string rule =
        "Reply only with the new text. Leave nothing out, add nothing, and keep all numbers" +
        std::string(work.piece.marks.empty() ? "." : ", links, tags and code.");
    const std::string request =
        inquiry_->wish().continues ? inquiry_->request() : inquiry_->question();
    prompt::Conversation messages{
        {prompt::Role::System, "You get one piece of a longer text. " + rule},
        {prompt::Role::User, request + "\n\n" + work.piece.text}};
    if (work.attempts > 0) {
      messages = {{prompt::Role::User, as_data(work.piece.text) + request + "\n" + rule}};
    }
    // Alone, a word or two make a model ask what they mean.
    const bool is_label = work.attempts == 0 &&
                          document::words_in(work.piece.text).size() <= kLabelWords &&
                          work.piece.text.find('"') == std::string::npos;
    if (is_label) {
      const std::string quoted = '"' + work.piece.text + '"';
      messages.back().content =
          as_data(text_around(inquiry_->collection().source_of(work.passage), work.piece)) +
          request + "\nDo that only to " + quoted + ".";
      messages.push_back({prompt::Role::Assistant, quoted + " becomes \""});
    }
    Task task = task_for(
        std::move(messages),
        {.tokens_max = static_cast<std::uint32_t>((kLongestShare * tokens) + (3 * kSlackTokens))});
    if (is_label) { task.sampling.stop = {"\"", "\n"}; }
    task.among = writers_;
    task.reads = {{work.passage, work.passage + 1}};
    return allowances_.given_to(std::move(task));
  }

  /// Returns whether a piece has got a result.
  bool start_some(std::size_t& room, Orders& orders) {
    bool has_result = false;
    std::size_t ahead = 0;
    for (Work& work : waiting_) {
      if (++ahead > kPiecesAhead) { break; }
      if (work.result || work.is_open) { continue; }
      if (const auto known = remembered_.find(work.piece.text);
          known != remembered_.end() && work.attempts == 0 && is_remembered(work.piece)) {
        work.result = known->second;
        has_result = has_result || work.result;
      } else if (room > 0) {
        --room;
        work.is_open = true;
        open_.emplace(orders.start(task_on_piece(work))->id, &work);
        if (is_remembered(work.piece)) { remembered_[work.piece.text]; }
      }
    }
    return has_result;
  }

  void take(const TaskState& reply, Work* work) {
    const std::string& text = work->piece.text;
    std::string result = folded(reply.text);
    if (reply.task.prompt.conversation->back().role == prompt::Role::Assistant) {
      result.resize(std::min(result.find('"'), result.size()));  // it may have had no stop text
    }
    const auto tokens = static_cast<double>(prompt::estimated_tokens(result));
    const auto given = static_cast<double>(prompt::estimated_tokens(text));
    const bool is_whole = reply.outcome == ProposalOutcome::Done && !result.empty() &&
                          tokens + kSlackTokens >= kShortestShare * given &&
                          tokens <= (kLongestShare * given) + kSlackTokens &&
                          trimmed(reply.text).find("\n\n") == std::string_view::npos;
    const std::multiset<std::string> numbers = document::digit_runs_in(text);
    const bool keeps_numbers = std::ranges::includes(document::digit_runs_in(result), numbers);
    const bool is_copy = translates_ && result == text && document::words_in(text).size() > 3;
    // Sentences may be joined, but then the text is about as long.
    const bool is_short = tokens < kJoinedShare * given && document::sentences_in(result).size() <
                                                               document::sentences_in(text).size();
    failures_in_a_row_ = has_replied(reply) ? 0 : failures_in_a_row_ + 1;
    has_reply_ = has_reply_ || has_replied(reply);
    if (!has_replied(reply)) { failure_ = reply.detail; }
    work->is_open = false;
    if (allowances_.learn_from(reply)) {
      work->attempts = 1;
      failures_in_a_row_ = 0;
      return;
    }
    const bool has_marks = keeps_marks(work->piece, result);
    if ((!is_whole || !keeps_numbers || !has_marks || is_copy || is_short) &&
        work->attempts++ == 0) {
      return;
    }
    if (!has_marks) { return split(*work); }
    if (!is_whole) {
      kept_.add(result = text);
    } else if (is_copy) {
      unchanged_.add(text);
    } else if (!keeps_numbers) {
      renumbered_.add(result);
    } else if (is_short) {
      shorter_.add(result);
    }
    if (is_remembered(work->piece)) { remembered_[text] = result; }
    work->result = std::move(result);
  }

  /// A model that loses links or tags gets the texts between them one by one.
  void split(Work& work) {
    split_.add(work.piece.text);
    const auto place = std::ranges::find(waiting_, &work, [](Work& it) { return &it; });
    std::vector<document::Piece> parts = between_marks(work.piece);
    work.piece = std::move(parts.back());
    work.result = "";
    parts.pop_back();
    for (document::Piece& part : parts) { waiting_.insert(place, {std::move(part), work.passage}); }
  }

  void send_finished(const RunView& run, Orders& orders) {
    for (; !waiting_.empty() && waiting_.front().result &&
           written_tokens_ < run.sampling.max_tokens.value_or(UINT32_MAX);
         waiting_.pop_front()) {
      const Work& work = waiting_.front();
      const std::string text = work.piece.before + in_place_of(work.piece, *work.result);
      written_tokens_ += prompt::estimated_tokens(text);
      orders.show(text);
    }
  }

  void end(bool is_complete, const RunView& run, Orders& orders) {
    if (failures_in_a_row_ >= kTuning.scheduling.window ||
        (is_complete && !has_reply_ && kept_.count > 0)) {
      return orders.end(Failure{FailureKind::NoProposals, say("nobody_could_read", failure_)});
    }
    if (kept_.count > 0 && run.plan.documents->is_unasked) {  // no note would tell the client
      return orders.end(
          Failure{FailureKind::ContextExceeded, say(kept_.note, kept_.count, kept_.first) +
                                                    " To get the rest, send the text as a file."});
    }
    ReadingReport& report = inquiry_->report;
    report.way = "rewrite";
    for (const FaultCount* it : {&kept_, &unchanged_, &split_, &shorter_, &renumbered_}) {
      if (it->count > 0) { inquiry_->note(say(it->note, it->count, it->first)); }
    }
    is_complete =
        is_complete || (waiting_.empty() && file_ == inquiry_->collection().files().size());
    if (is_complete) {
      report.parts_read = inquiry_->collection().parts();
      report.tokens_read = inquiry_->collection().tokens();
    } else if (written_tokens_ < run.sampling.max_tokens.value_or(UINT32_MAX)) {
      inquiry_->note(say("parts_not_read", say("deadline_came_first")));
    }
    Answer answer{.path = AnswerPath::Strongest,
                  .reason = say("text_rewritten"),
                  .finish = is_complete ? prompt::FinishReason::Stop : prompt::FinishReason::Length,
                  .reading = std::make_shared<const ReadingReport>(report)};
    answer.written.node = inquiry_->leader().name;
    answer.written.model = inquiry_->leader().model_name;
    answer.written.usage.completion_tokens = static_cast<std::uint32_t>(written_tokens_);
    orders.end(std::move(answer));
  }

  InquiryPtr inquiry_;
  bool translates_;
  std::shared_ptr<const std::vector<NodeId>> writers_;
  std::size_t file_ = 0;     // the next one to cut
  std::list<Work> waiting_;  // the pieces of one file that the client has not got
  std::map<TaskId, Work*> open_;
  std::map<std::string, std::optional<std::string>> remembered_;  // empty: it is under way
  std::size_t written_tokens_ = 0;
  std::size_t failures_in_a_row_ = 0;
  Sentence failure_;
  bool has_reply_ = false;
  Allowances allowances_;
  FaultCount kept_{"pieces_kept"};
  FaultCount unchanged_{"pieces_unchanged"};
  FaultCount renumbered_{"pieces_numbers_differ"};
  FaultCount shorter_{"pieces_shorter"};
  FaultCount split_{"pieces_split"};
};

}  // namespace

std::unique_ptr<Machine> rewrite(InquiryPtr inquiry, bool translates) {
  if (auto refusal = refusal_to_read(*inquiry)) { return refusal; }
  return std::make_unique<Rewriting>(std::move(inquiry), translates);
}

}  // namespace murmur::moa
