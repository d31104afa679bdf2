#include "answers/run/machine.h"

#include <algorithm>
#include <utility>

#include "answers/tuning.h"
#include "base/hash.h"
#include "base/result.h"
#include "base/rng.h"
#include "base/say.h"

namespace murmur::moa {

std::optional<Failure> RunView::obstacle() const {
  if (is_out_of_time()) { return Failure{FailureKind::DeadlineExceeded, say("aggregation_late")}; }
  if (failed_engines.ends_all()) {
    return Failure{FailureKind::EngineFailed, say("engines_failed")};
  }
  return std::nullopt;
}

prompt::Sampling RunView::sampling_for(std::uint32_t layer, std::size_t seat) const {
  prompt::Sampling own = sampling;
  own.max_tokens = own.max_tokens.value_or(kTuning.texts.proposal_tokens);
  if (own.seed) {
    Rng mixed((std::uint64_t{*own.seed} << 32U) ^ (layer * 1000U + seat));
    own.seed = static_cast<std::uint32_t>(mixed.next());
  }
  return own;
}

prompt::Sampling RunView::likeliest(prompt::Sampling drawn) const {
  if (!client_set_temperature) { drawn.temperature = 0; }
  return drawn;
}

std::optional<std::uint64_t> RunView::draw_seed(std::uint32_t layer) const {
  if (!sampling.seed) { return std::nullopt; }
  // The conversation counts too, so that a client that always sends the same seed reaches all
  // peers.
  TraceHash hash;
  for (const prompt::Message& message : *conversation) { hash.add(message.content); }
  hash.add((std::uint64_t{layer} << 32U) | *sampling.seed);
  return Rng(hash.value()).next();
}

Duration time_believed(const Plan& plan) {
  const int deadlines = kTuning.waiting.work_believed;
  return deadlines * std::min(plan.layer_deadline, Duration::max() / deadlines);
}

namespace {

void report_sums(const std::vector<sums::Equation>& equations, Answer& answer) {
  constexpr std::size_t kListedMax = 6;
  std::vector<Sentence> listed;
  for (const sums::Equation& it : equations) {
    const Sentence line = it.text;
    const auto remark = [&](const Sentence& said) {
      if (std::ranges::count(answer.remarks, said) == 0) { answer.remarks.push_back(said); }
    };
    if (it.is_doubted && answer.remarks.size() < kListedMax) {
      remark(say("number_doubted", it.result, line));
    }
    if (it.slip_was_shown) { remark(say("number_was_wrong", it.slip, line)); }
    if (!it.slip.empty()) {
      remark(say("number_corrected", it.slip, line));
      answer.is_corrected = true;
    }
    if (std::ranges::count(listed, line) == 0) { listed.push_back(line); }
  }
  // The answer would look checked, although one of its steps is not.
  if (std::ranges::any_of(listed, &Sentence::empty) ||
      std::ranges::any_of(equations, &sums::Equation::is_doubted)) {
    return;
  }
  if (listed.size() > kListedMax) {
    listed.erase(listed.begin(), listed.end() - kListedMax);
    listed.front() = std::string("…");
  }
  if (!listed.empty()) { answer.checks.push_back(say("sums_computed", listed)); }
}

}  // namespace

Answer as_answer(const TaskState& task, AnswerPath path, Sentence reason) {
  const bool is_complete = task.outcome == ProposalOutcome::Done;
  Answer answer{task.is_shown() ? task.task.gate->held() : task.text,
                path,
                std::move(reason),
                is_complete ? prompt::FinishReason::Stop : prompt::FinishReason::Length,
                static_cast<const GenerationTrace&>(task),
                task.id};
  report_sums(task.equations, answer);
  return answer;
}

TaskPtr Orders::start(Task&& task) {
  MURMUR_ASSERT(task.prompt.conversation != nullptr);
  MURMUR_ASSERT(task.member || !task.gate);
  auto state = std::make_shared<TaskState>();
  state->id = ids_.next();
  state->task = std::move(task);
  if (state->task.member) { state->begin(*state->task.member, kind_, now_); }
  constexpr std::size_t kUsualStarts = 8;
  started_.reserve(kUsualStarts);
  started_.push_back(state);
  return state;
}

void Orders::cancel(const TaskPtr& task, CancelReason reason) {
  if (!task->is_open()) { return; }
  std::const_pointer_cast<TaskState>(task)->cancel(reason, now_);  // start() made it
  cancelled_.push_back(task);
}

RankingPtr Orders::rank(std::string query, std::vector<std::string> texts) {
  ranking_ = std::make_shared<Ranking>(Ranking{std::move(query), std::move(texts)});
  return ranking_;
}

void Orders::wake_at(Instant at) { wake_ = std::min(wake_, at); }

void Orders::hand_over(std::unique_ptr<Machine> successor) { successor_ = std::move(successor); }

void Orders::end(Ending ending) { ending_ = std::move(ending); }

}  // namespace murmur::moa
