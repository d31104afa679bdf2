#include "answers/run/run_record.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "answers/trust/opinions.h"
#include "answers/trust/vote.h"
#include "answers/votes/plain_text.h"
#include "base/result.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

constexpr std::size_t kMishapBytesMax = 4096;

bool is_listed(const Task& task) {
  return task.purpose != Purpose::ReadAhead && task.purpose != Purpose::Probe;
}

}  // namespace

RunRecord::RunRecord(RunId id, std::size_t texts, bool is_traced)
    : id_(id),
      is_traced_(is_traced),
      room_(std::max(texts, kListedMin)) {}

std::optional<std::uint32_t> RunRecord::began(const TaskPtr& attempt) {
  const Task& task = attempt->task;
  if (!is_listed(task) || !(is_traced_ || task.teaches)) { return std::nullopt; }
  if (task.gate) {
    if (!task.gate->text().empty() && !begun_by_) { begun_by_ = last_writer_; }
    last_writer_ = attempt;
  } else if (room_ == 0) {
    ++omitted_;
    unlisted_.insert(attempt.get());
    return std::nullopt;
  } else {
    --room_;
  }
  if (task.purpose != Purpose::Propose && task.purpose != Purpose::Read) {
    aggregations_.push_back(attempt);
    return std::nullopt;
  }
  MURMUR_ASSERT(task.layer >= 1);
  layers_.resize(std::max<std::size_t>(layers_.size(), task.layer));
  std::vector<TaskPtr>& layer = layers_[task.layer - 1];
  layer.push_back(attempt);
  if (task.purpose == Purpose::Read) { return std::nullopt; }
  return static_cast<std::uint32_t>(layer.size() - 1);
}

void RunRecord::ended(const TaskState& attempt) {
  read_with_.insert(attempt.read_with.begin(), attempt.read_with.end());
  for (const prompt::Guessed& it : attempt.guessed_by) { guessed_[it.node] += it.tokens; }
  if (!attempt.guessed_by.empty()) { helped_tokens_ += attempt.usage.completion_tokens; }
  if (!is_listed(attempt.task)) { return; }
  if (!attempt.task.gate) {
    helping_tokens_ += std::uint64_t{attempt.usage.prompt_tokens} + attempt.usage.completion_tokens;
  }
  if (unlisted_.erase(&attempt) > 0) {
    omitted_usage_.prompt_tokens += attempt.usage.prompt_tokens;
    omitted_usage_.completion_tokens += attempt.usage.completion_tokens;
    omitted_traffic_.sent += attempt.bytes_sent;
    omitted_traffic_.received += attempt.bytes_received;
  }
  // Each part of a document is another prompt, which the scheduler watches by itself.
  const bool is_part = attempt.task.purpose == Purpose::Read && !attempt.task.member;
  const bool is_deadly = !is_part && has_ended_engine(attempt);
  if (attempt.own) {
    own_failed_ = own_failed_ || is_deadly;
  } else {
    if (is_deadly) { failed_.insert(attempt.proposer); }
    ++tally_.asked[static_cast<std::size_t>(attempt.outcome)];
    tally_.bytes_sent += attempt.bytes_sent;
    tally_.bytes_received += attempt.bytes_received;
  }
  const bool is_logged = attempt.task.purpose == Purpose::Propose || !attempt.own;
  if (is_logged && !is_usable(attempt) && tally_.mishaps.size() < kMishapBytesMax) {
    tally_.mishaps.append("; ").append(attempt.node).append(" ").append(to_string(attempt.outcome));
  }
}

RunTrace RunRecord::trace(const Answer& answer, const Asked& asked) const {
  RunTrace trace{.run = id_,
                 .path = answer.path,
                 .reason = answer.reason,
                 .omitted = omitted_,
                 .omitted_usage = omitted_usage_,
                 .omitted_traffic = omitted_traffic_,
                 .remarks = answer.remarks,
                 .vote = answer.vote,
                 .checks = answer.checks};
  if (!read_with_.empty()) {
    trace.checks.push_back(
        say("read_with", std::vector<Sentence>(read_with_.begin(), read_with_.end())));
  }
  for (const auto& [node, tokens] : guessed_) {
    trace.checks.push_back(say("guessed_by", node, tokens, helped_tokens_));
  }
  if (answer.vote && answer.vote->sureness == Sureness::Unsettled) {
    trace.remarks.push_back(say("vote_unsettled", answer.vote->agree, answer.vote->answers));
  }
  // A draft may have replaced a continued text that the client had not seen.
  if (begun_by_ && answer.path != AnswerPath::Draft) {
    trace.reason = say("continued_text", answer.written.node);
    trace.begun_by = begun_by_->node;
    trace.continued_because =
        begun_by_->detail.empty() ? say_outcome(*begun_by_) : begun_by_->detail;
    trace.remarks.push_back(
        say("text_taken_over", trace.begun_by, trace.continued_because, answer.written.node));
  }
  const ProposalTrace* chosen = nullptr;
  trace.layers.reserve(layers_.size());
  for (const std::vector<TaskPtr>& layer : layers_) {
    LayerTrace& traced = trace.layers.emplace_back();
    traced.proposals.reserve(layer.size());  // so that `chosen` stays valid
    for (const TaskPtr& attempt : layer) {
      traced.depth = attempt->task.depth;
      traced.proposals.push_back(static_cast<const ProposalTrace&>(*attempt));
      if (attempt->id == answer.from && is_usable(*attempt)) { chosen = &traced.proposals.back(); }
    }
  }
  for (const TaskPtr& attempt : aggregations_) {
    trace.aggregations.push_back(static_cast<const ProposalTrace&>(*attempt));
  }
  mark_agreement(trace, asked, chosen);
  // Programs find the reader of a look-up in its first layer. Its costs are in the aggregation.
  if (answer.reading && answer.reading->way == "lookup" && layers_.empty() && last_writer_) {
    ProposalTrace& reader = trace.layers.emplace_back().proposals.emplace_back(*last_writer_);
    reader.usage = {};
    reader.bytes_sent = reader.bytes_received = 0;
  }
  return trace;
}

std::vector<TaskPtr> RunRecord::listed() const {
  std::vector<TaskPtr> all;
  for (const std::vector<TaskPtr>& layer : layers_) {
    all.insert(all.end(), layer.begin(), layer.end());
  }
  all.insert(all.end(), aggregations_.begin(), aggregations_.end());
  return all;
}

std::optional<Sentence> RunRecord::dissent(const Answer& answer, const Asked& asked) const {
  const std::vector<TaskPtr> all = listed();
  const auto written = std::ranges::find_if(
      all, [&](const TaskPtr& it) { return it->id == answer.from && is_usable(*it); });
  return written == all.end() ? std::nullopt : dissent_from(**written, all, asked);
}

std::map<std::string, bool> RunRecord::who_answered() const {
  std::map<std::string, bool> has_answered;
  for (const TaskPtr& attempt : listed()) {
    if (attempt->is_open() || attempt->cancelled == CancelReason::Needless ||
        attempt->task.is_opinion) {
      continue;
    }
    has_answered[attempt->node] |= is_usable(*attempt);
  }
  return has_answered;
}

std::vector<Opinion> RunRecord::opinions(const Asked& asked, bool had_room) const {
  std::vector<const ProposalTrace*> ended;
  for (const std::vector<TaskPtr>& layer : layers_) {
    for (const TaskPtr& attempt : layer) {
      const bool has_ended = !attempt->is_open() && attempt->cancelled != CancelReason::Needless;
      if (attempt->task.teaches && has_ended && !attempt->model_key.empty()) {
        ended.push_back(attempt.get());
      }
    }
  }
  return opinions_of(ended, asked, had_room);
}

namespace {

constexpr std::size_t kDissentersNamedMax = 8;
constexpr std::size_t kDissentBytesMax = 80;

/// The final answer of one member.
struct Stance {
  const TaskState* proposal;
  std::string_view answer;
};

/// Returns a final answer as its member wrote it. The normal form has no capitals, and its yes and
/// no are English. A number stays in that form.
std::string in_own_words(const Stance& stance, const Asked& asked) {
  const std::string_view form = stance.answer;
  if (form.find_first_not_of("0123456789.-/") == form.npos) { return std::string(form); }
  if (asked.wanted == Wanted::Option && form.size() == 1 && form[0] >= 'a' && form[0] <= 'z') {
    return {static_cast<char>(form[0] - 'a' + 'A')};
  }
  const std::string written = plain_with_case(stance.proposal->text);
  const std::string lower = without_case(written);
  const std::size_t at = lower.size() == written.size() ? lower.rfind(form) : lower.npos;
  if (at != lower.npos) { return written.substr(at, form.size()); }
  const std::string_view text = trimmed(stance.proposal->text);
  return std::string(text.substr(0, text.find('\n')));
}

Sentence member_said(const Stance& stance, const Asked& asked) {
  const std::string words = in_own_words(stance, asked);
  const std::string shown(utf8_prefix(words, kDissentBytesMax));
  return say("member_said", stance.proposal->node,
             shown.size() < words.size() ? shown + "…" : shown);
}

}  // namespace

std::optional<Sentence> dissent_from(const TaskState& answer, std::span<const TaskPtr> generations,
                                     const Asked& asked) {
  if (asked.wanted == Wanted::Anything || answer.outcome != ProposalOutcome::Done) {
    return std::nullopt;
  }
  std::vector<const TaskState*> others;
  std::vector<std::string_view> texts;
  for (const TaskPtr& other : generations) {
    const bool is_proposal = other->task.purpose == Purpose::Propose && !other->task.is_opinion;
    if (is_proposal && other->outcome == ProposalOutcome::Done && other->node != answer.node) {
      others.push_back(other.get());
      texts.push_back(other->text);
    }
  }
  // The gate also has the beginning, if another member wrote that.
  texts.emplace_back(answer.is_shown() ? answer.task.gate->text() : answer.text);
  const std::vector<std::string> finals = final_answers(texts, asked);
  const std::string& given = finals.back();
  if (given.empty()) { return std::nullopt; }

  std::vector<Stance> stances;
  for (std::size_t i = 0; i < others.size(); ++i) {
    // A fact is easily misread: a text that has the given answer anywhere may mean it.
    const bool may_be_misread = asked.wanted == Wanted::Fact && finals[i] != given &&
                                mentions_answer(others[i]->text, given, asked);
    if (finals[i].empty() || may_be_misread) { continue; }
    const Stance stance{others[i], finals[i]};
    const auto known = std::ranges::find_if(
        stances, [&](const Stance& it) { return it.proposal->node == stance.proposal->node; });
    if (known == stances.end()) {
      stances.push_back(stance);
    } else if (known->answer != given || known->proposal->task.layer < others[i]->task.layer) {
      *known = stance;
    }
  }
  const std::size_t members = stances.size() + 1;
  std::erase_if(stances, [&](const Stance& it) { return it.answer == given; });
  if (stances.empty()) { return std::nullopt; }
  std::vector<Sentence> named;
  for (std::size_t i = 0; i < std::min(stances.size(), kDissentersNamedMax); ++i) {
    named.push_back(member_said(stances[i], asked));
  }
  return say("others_disagreed", stances.size(), members, named);
}

namespace {

Sentence outcome_alone(ProposalOutcome outcome) {
  switch (outcome) {
    case ProposalOutcome::Pending: break;
    case ProposalOutcome::Done: return say("outcome_done");
    case ProposalOutcome::Cut: return say("outcome_cut");
    case ProposalOutcome::TooLong: return say("outcome_too_long");
    case ProposalOutcome::Empty: return say("outcome_empty");
    case ProposalOutcome::Refused: return say("outcome_refused");
    case ProposalOutcome::PeerFailed: return say("outcome_peer_failed");
    case ProposalOutcome::EngineFailed: return say("outcome_engine_failed");
    case ProposalOutcome::Late: return say("outcome_late");
  }
  return say("outcome_pending");
}

}  // namespace

Sentence say_outcome(const ProposalTrace& generation) {
  Sentence said = outcome_alone(generation.outcome);
  if (!generation.node.empty()) { said = say("node_outcome", generation.node, said); }
  return generation.detail.empty() ? said : say("with_detail", said, generation.detail);
}

}  // namespace murmur::moa
