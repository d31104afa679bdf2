#include "node/examiner.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <utility>

#include "answers/exam/schedule.h"
#include "answers/tuning.h"
#include "base/backoff.h"
#include "base/text.h"

namespace murmur::node {
namespace {

constexpr const moa::Tuning::Exam& kExam = moa::kTuning.exam;

std::vector<moa::Source> sources_of(const std::vector<moa::Member>& members) {
  std::vector<moa::Source> sources;
  sources.reserve(members.size());
  for (const moa::Member& member : members) { sources.push_back(member.source()); }
  return sources;
}

std::vector<moa::Member> examinees_of(const NodeParts& node, Instant now) {
  std::vector<moa::Member> members = node.members.examinees(now);
  if (!may_examine_own_model(node)) {
    std::erase_if(members, [](const moa::Member& it) { return it.own; });
  }
  return members;
}

/// Returns whether a text was cut in its thoughts. Most servers keep those out of the text.
bool is_cut_in_thoughts(std::string_view text, const prompt::GenerationEnd& end) {
  text = trimmed(text);
  const bool only_thoughts =
      text.empty() || (text.starts_with("<think>") && text.find("</think>") == text.npos);
  return only_thoughts && end.finish == prompt::FinishReason::Length;
}

}  // namespace

Examiner::Examiner(NodeParts node, ExamAnswers& answers, moa::ExamQuestions questions)
    : node_(node),
      answers_(answers),
      questions_(std::move(questions)) {}

void Examiner::give_way(Instant now, Effects& out) {
  if (!questions_) { return; }
  for (const auto& [member, open] : std::exchange(open_, {})) { take_back(open, out); }
  look_at_ = now + kExam.quiet;
}

void Examiner::take_back(const OpenQuestion& open, Effects& out) {
  if (const auto* job = std::get_if<JobId>(&open.work)) {
    return node_.dispatcher.cancel(*job, out);
  }
  out.actions.emplace_back(CancelCall{std::get<CallId>(open.work)});
}

void Examiner::forget(NodeId peer, Effects& out) {
  if (const auto open = open_.extract(peer)) { take_back(open.mapped(), out); }
  conduct_.erase(peer);
}

void Examiner::settle(Instant now, Effects& out) {
  const bool has_begun = look_at_ != Instant::never();
  if (!questions_ || (has_begun && now < look_at_)) { return; }
  std::vector<NodeId> late;
  for (const auto& [member, open] : open_) {
    if (open.due > now) { continue; }
    take_back(open, out);
    late.push_back(member);
  }
  for (const NodeId member : late) {
    fail(now, member, {FailureKind::DeadlineExceeded, "its answer took too long"}, out);
  }
  // An answer that the own model has given before is graded at once.
  for (std::uint64_t before = UINT64_MAX; before != node_.members.reliability().recorded();) {
    before = node_.members.reliability().recorded();
    look(now, out);
  }
  look_at_ = now + kExam.pause;
}

void Examiner::look(Instant now, Effects& out) {
  const std::vector<moa::Member> members = examinees_of(node_, now);
  const moa::Reliability& reliability = node_.members.reliability();
  Situation situation{sources_of(members), reliability.recorded(), node_.members.scripts().size(),
                      has_calls_left()};
  if (situation == done_with_) { return; }
  count_questions();
  bool is_needed = false;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const moa::Member& member = members[i];
    if (open_.contains(member.node)) {
      is_needed = true;
      continue;
    }
    const std::vector<moa::Topic> topics = topics_for(situation.members[i]);
    std::optional<moa::ThinkingTrial> turn;
    const auto topic = moa::next_exam_topic(reliability, situation.members, i, topics);
    // The first round comes first, because every answer depends on it. Further ones can take hours.
    const bool is_in_first_round =
        topic && reliability.exam_of(situation.members[i], *topic).answers < kExam.round;
    if (member.own && situation.has_calls_left && !is_in_first_round) {
      turn = {{.has_tools = true}};
    } else if (topic) {
      turn = {*topic};
    } else if (member.can_think && moa::is_exam_over(reliability, situation.members, i, topics)) {
      turn = moa::next_thinking_trial(reliability, situation.members, i);
    }
    is_needed = is_needed || turn;
    if (turn && !member.busy && conduct_[member.node].rests_until <= now) {
      ask(now, member, *turn, out);
    }
  }
  if (std::exchange(is_under_way_, is_needed) != is_needed) {
    out.notices.emplace_back(ExamNews{!is_needed});
  }
  done_with_ = is_needed ? std::nullopt : std::optional(std::move(situation));
}

/// Adds the topics of new scripts.
void Examiner::count_questions() {
  for (const document::Script script : node_.members.scripts()) {
    for (const moa::Wanted kind : moa::kKinds) {
      const moa::Topic topic{kind, script};
      if (lengths_.contains(topic)) { continue; }
      std::uint32_t length = 0;
      for (std::uint32_t step = std::bit_floor(kExam.questions_max); step > 0; step /= 2) {
        if (questions_(topic, length + step - 1)) { length += step; }
      }
      lengths_.emplace(topic, length);
    }
  }
}

/// Returns the topics that have another question for this member. Numbers come last, because their
/// answers take longest.
std::vector<moa::Topic> Examiner::topics_for(const moa::Source& member) const {
  std::vector<moa::Topic> topics;
  for (const auto& [topic, length] : lengths_) {
    if (node_.members.reliability().exam_of(member, topic).answers < length) {
      topics.push_back(topic);
    }
  }
  std::stable_partition(topics.begin(), topics.end(),
                        [](moa::Topic it) { return it.kind != moa::Wanted::Number; });
  return topics;
}

void Examiner::ask(Instant now, const moa::Member& member, moa::ThinkingTrial turn, Effects& out) {
  if (turn.topic.has_tools) { return ask_for_calls(now, out); }
  const moa::Source source = turn.thinks ? moa::while_thinking(member.source()) : member.source();
  const std::uint32_t number = node_.members.reliability().exam_of(source, turn.topic).answers;
  std::optional<moa::ExamQuestion> question = questions_(turn.topic, number);
  if (!question) { return; }
  const prompt::Prompt prompt{std::make_shared<const prompt::Conversation>(
      1, prompt::Message{prompt::Role::User, question->prompt})};
  prompt::Sampling sampling;
  sampling.temperature = 0;
  const bool thinks = turn.thinks || conduct_[member.node].thinks;
  sampling.max_tokens = question->max_tokens + (thinks ? kExam.thinking_tokens : 0);
  if (turn.thinks) {  // as it would think for a user
    allow_thoughts(sampling, moa::kTuning.texts.thought_tokens);
    sampling.is_default_temperature = true;
    sampling.seed = 1;
  }
  OpenQuestion open{*std::move(question), turn.topic, number, {}, now + kExam.answer_time};
  open.thinks = turn.thinks;
  if (member.own) { return ask_own_model(now, std::move(open), {prompt, sampling}, out); }
  const CallId call = node_.call_ids.next();
  open.work = call;
  const prompt::Custody nobodys{.asker = prompt::Asker::Member, .may_leave_home = true};
  out.actions.emplace_back(AskPeer{call,
                                   member.node,
                                   {.run = RunId{node_.rng.next()},
                                    .prompt = prompt,
                                    .sampling = sampling,
                                    .time_left = kExam.answer_time,
                                    .is_spare = true,
                                    .custody = nobodys}});
  open_.emplace(member.node, std::move(open));
}

bool Examiner::has_calls_left() const {
  return !node_.engine.lacks_tools &&
         node_.members.call_marks().size() < moa::call_question_count();
}

void Examiner::ask_for_calls(Instant now, Effects& out) {
  const auto number = static_cast<std::uint32_t>(node_.members.call_marks().size());
  prompt::ChatGeneration chat = moa::call_question(number);
  if (auto& most = chat.sampling.max_tokens; most && conduct_[node_.self.id].thinks) {
    *most += kExam.thinking_tokens;
  }
  ask_own_model(now, {{}, {.has_tools = true}, number, {}, now + kExam.answer_time},
                std::move(chat), out);
}

void Examiner::ask_own_model(Instant now, OpenQuestion open, prompt::ChatGeneration chat,
                             Effects& out) {
  if (const ExamAnswers::Kept* const kept = answers_.find(chat)) {
    open.text = kept->text;
    open_.emplace(node_.self.id, std::move(open));
    return end(now, node_.self.id, kept->end);
  }
  const auto started = answers_.start(now, AnswerInExam{}, std::move(chat), out);
  if (!std::holds_alternative<JobId>(started)) { return; }
  open.work = std::get<JobId>(started);
  open_.emplace(node_.self.id, std::move(open));
}

std::optional<NodeId> Examiner::peer_of(CallId call) const {
  for (const auto& [member, open] : open_) {
    const auto* own = std::get_if<CallId>(&open.work);
    if (own != nullptr && *own == call) { return member; }
  }
  return std::nullopt;
}

void Examiner::add_text(NodeId member, const prompt::Delta& delta) {
  const auto found = open_.find(member);
  if (found == open_.end()) { return; }
  std::string& text = found->second.text;
  if (text.size() + delta.text.size() <= moa::kProposalBytesMax) { text += delta.text; }
  if (found->second.topic.has_tools && delta.event) {
    moa::add_tools_called(*delta.event, found->second.called);
  }
}

void Examiner::end(Instant now, NodeId member, const prompt::GenerationEnd& end) {
  const auto open = open_.extract(member);
  if (!open) { return; }
  if (member != node_.self.id) { node_.peers.heard(member, end); }
  look_at_ = now;
  const bool needs_more_tokens = open.mapped().called.empty() &&
                                 is_cut_in_thoughts(open.mapped().text, end) &&
                                 !std::exchange(conduct_[member].thinks, true);
  if (!needs_more_tokens) { grade(now, member, open.mapped()); }
}

void Examiner::fail(Instant now, NodeId member, const Failure& failure, Effects& out) {
  const FailureKind kind = failure.kind;
  auto open = open_.extract(member);
  if (!open) { return; }
  Conduct& conduct = conduct_[member];
  // Only these failures are the model's. Others may be its server's, and pass.
  const bool is_too_slow =
      kind == FailureKind::DeadlineExceeded && std::exchange(conduct.was_late, true);
  // A server may refuse all tools, or fail to read a call. That must not hold up the exam.
  const bool cannot_call = open.mapped().topic.has_tools && conduct.failures > 0 &&
                           (kind == FailureKind::BadRequest || kind == FailureKind::EngineFailed);
  if (is_too_slow || cannot_call || kind == FailureKind::ContextExceeded) {
    open.mapped().text.clear();
    open.mapped().has_failed = true;
    look_at_ = now;
    return grade(now, member, open.mapped());
  }
  Duration longest = kExam.pause_max;  // the question itself may be the cause
  // Some servers refuse a limit that leaves their model no room to think, others a high one.
  if (kind == FailureKind::BadRequest) { conduct.thinks = !conduct.thinks; }
  const bool is_own = member == node_.self.id;
  const bool is_busy = kind == FailureKind::QueueFull && !is_own;
  if (is_busy) { longest = kExam.pause_if_busy_max; }
  if (kind == FailureKind::EngineUnavailable) { longest = PeerTable::kBackoffMax; }
  if (!is_busy && ++conduct.failures == kExam.failures_to_report) {
    out.notices.emplace_back(
        ExamStuck{is_own ? node_.self.name : node_.peers.name(member), failure.message});
  }
  conduct.pause = next_pause(conduct.pause, kExam.pause, longest);
  conduct.rests_until = now + conduct.pause;
}

void Examiner::grade(Instant now, NodeId member, const OpenQuestion& open) {
  Conduct& conduct = conduct_[member];
  conduct = {.thinks = conduct.thinks};
  if (open.topic.has_tools) {
    if (node_.members.call_marks().size() != open.number) { return; }  // it has another model now
    const moa::CallMark mark =
        open.has_failed ? moa::CallMark::Wrong : moa::call_mark(open.number, open.called);
    return node_.members.learn_call_mark(static_cast<char>(mark));
  }
  // A peer that was named by hand shows its model only by answering. That may be a known one.
  moa::Source source = node_.members.source_of(now, member);
  if (open.thinks) { source = moa::while_thinking(std::move(source)); }
  if (node_.members.reliability().exam_of(source, open.topic).answers != open.number) { return; }
  const std::uint32_t next = open.number + 1;
  node_.members.learn_exam(source, open.topic, open.question.is_right(open.text),
                           next % kExam.round == 0 || next == lengths_.at(open.topic));
}

std::vector<moa::Source> Examiner::examinees(Instant now) const {
  return sources_of(examinees_of(node_, now));
}

ExamState Examiner::state_of(const moa::Source& member, std::vector<moa::Source> members) const {
  const bool is_spared = member.node.empty() && !may_examine_own_model(node_);
  if (!questions_ || is_spared) { return ExamState::Off; }
  if (member.node.empty() && has_calls_left()) { return ExamState::Open; }
  const auto index = static_cast<std::size_t>(std::ranges::find(members, member) - members.begin());
  if (index == members.size()) { members.push_back(member); }
  const bool is_over =
      moa::is_exam_over(node_.members.reliability(), members, index, topics_for(member));
  return is_over && !lengths_.empty() ? ExamState::Done : ExamState::Open;
}

}  // namespace murmur::node
