#include "lab/eval/replay.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <variant>

#include "answers/trust/repetition.h"
#include "answers/tuning.h"
#include "base/overloaded.h"
#include "base/result.h"
#include "base/rng.h"
#include "lab/eval/rater.h"
#include "lab/eval/trial.h"
#include "node/node_core.h"
#include "node/peer_choice.h"

namespace murmur::eval {
namespace {

constexpr double kUsualSeconds = 1;  // if it is not known how long a model took
/// A node knows speeds, and expects this many tokens in an answer. Each model gets the speed at
/// which they take its mean recorded time.
constexpr std::uint32_t kUsualTokens = moa::kTuning.texts.usual_tokens;

Duration time_of(const RecordedAnswer& answer) {
  return from_seconds(answer.seconds.value_or(kUsualSeconds));
}

Duration mean_time(const Recording& recording, std::size_t model) {
  double sum = 0;
  for (const RecordedQuestion& question : recording.questions) {
    sum += to_seconds(time_of(question.answers[model].front()));
  }
  const auto count = static_cast<double>(std::max<std::size_t>(recording.questions.size(), 1));
  return std::max<Duration>(from_seconds(sum / count), 1ms);
}

node::Identity identity_of(std::size_t model) {
  return {NodeId{model + 1}, node_name(static_cast<std::uint32_t>(model))};
}

std::uint64_t parameters_of(const RecordedModel& model) {
  return model.parameters > 0 ? model.parameters : moa::parameters_in(model.name);
}

/// Returns a node for each model, with the traits that it would announce.
node::PeerDirectoryPtr nodes_of(const Recording& recording) {
  std::vector<node::PeerDirectory::Entry> nodes;
  for (std::size_t i = 0; i < recording.models.size(); ++i) {
    const RecordedModel& model = recording.models[i];
    nodes.push_back({identity_of(i),
                     {.model = node::model_key(model.name, model.hash),
                      .parameters = parameters_of(model),
                      .tokens_per_s = kUsualTokens / to_seconds(mean_time(recording, i)),
                      .slots = model.slots}});
  }
  return std::make_shared<const node::PeerDirectory>(std::move(nodes));
}

/// Returns how a peer ends a text. It cuts off a proposal that loops, as the asked node does.
prompt::GenerationEnd end_at_peer(const RecordedAnswer& answer, const wire::Propose& propose) {
  moa::LoopWatch watch;
  if (!propose.is_answer) { watch.push(answer.text); }
  return {.finish = watch.loops() ? prompt::FinishReason::Length : prompt::FinishReason::Stop};
}

/// A node whose engine and peers answer from a recording. A text comes in one piece, when the
/// recorded model would have finished it.
class RecordedCluster {
 public:
  /// `exam` may be null.
  RecordedCluster(const Recording& recording, std::size_t asked, const RecordedExam* exam,
                  moa::Reliability learned = {})
      : asked_(asked),
        exam_(exam),
        node_({.self = identity_of(asked),
               .peers = nodes_of(recording),
               .slots = recording.models[asked].slots,
               .reliability = std::move(learned),
               .exam = exam != nullptr ? exam->questions() : nullptr}) {
    const RecordedModel& model = recording.models[asked];
    tell(node::EngineReady{.model = model.name,
                           .parameters = parameters_of(model),
                           .model_hash = model.hash,
                           .lacks_tools = true});  // a recording has no calls
    take_exam();
    measure_own_speed(mean_time(recording, asked));
  }

  /// Asks the node a question, and waits until the node is idle again.
  Replayed ask(const RecordedQuestion& question, const moa::Plan& plan) {
    take_exam();
    Exchange exchange{question};
    auto conversation = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, question.question.prompt});
    tell(node::PromptSubmitted{requests_.next(), {.prompt = {std::move(conversation)}}, plan});
    serve(exchange);
    while (!node_.idle()) {
      tell(next_input(exchange));
      serve(exchange);
    }
    return exchange.result;
  }

  /// Returns whether half of the 292 years that the node's clock can count have passed.
  [[nodiscard]] bool needs_restart() const { return now_.since_start() > Duration::max() / 2; }
  [[nodiscard]] const moa::Reliability& learned() const { return node_.reliability(); }

 private:
  /// The state of one question.
  struct Exchange {
    const RecordedQuestion& question;
    std::multimap<Instant, node::Input> agenda = {};  ///< equal times: in the order of insertion
    std::map<std::size_t, std::size_t> begun = {};    ///< how many texts each model has begun
    std::string said = {};
    std::optional<moa::VoteCount> vote = {};
    Replayed result = {};
  };

  void tell(const node::Input& input) {
    effects_.clear();
    node_.step(now_, input, effects_);
  }

  /// Lets the node be idle until it needs no more answers to its exam. Each comes at once.
  void take_exam() {
    if (exam_ == nullptr) { return; }
    std::deque<node::Input> agenda;
    answer_exam(agenda);
    do {
      if (agenda.empty()) {
        now_ = node_.next_deadline().at;
        agenda.emplace_back(node::DeadlineReached{});
      }
      tell(agenda.front());
      agenda.pop_front();
      answer_exam(agenda);
    } while (!agenda.empty() || !node_.examiner().is_done());
  }

  /// Puts the answers to the exam's questions of the last step on the agenda.
  void answer_exam(std::deque<node::Input>& agenda) const {
    const auto answer = [&](const prompt::Prompt& prompt, std::size_t model) {
      return prompt::Delta{exam_->answer(prompt.conversation->back().content, model)};
    };
    for (const node::Action& action : effects_.actions) {
      if (const auto* start = std::get_if<node::StartJob>(&action)) {
        const auto& chat = std::get<prompt::ChatGeneration>(*start->generation);
        agenda.emplace_back(node::Generated{start->job, answer(chat.prompt, asked_)});
        agenda.emplace_back(node::JobEnded{start->job, {}});
      } else if (const auto* call = std::get_if<node::AskPeer>(&action)) {
        agenda.emplace_back(
            node::ProposalText{call->call, answer(call->propose.prompt, call->peer.value - 1)});
        agenda.emplace_back(node::ProposalEnded{call->call});
      }
    }
  }

  /// Has the engine write one text of usual length. Later jobs count no tokens, so the node keeps
  /// this speed.
  void measure_own_speed(Duration usual) {
    tell(node::PlainSubmitted{requests_.next(), {}});
    const JobId job = std::get<node::StartJob>(effects_.actions.front()).job;
    now_ = now_ + usual;
    tell(node::JobEnded{job, prompt::GenerationEnd{.usage = {.completion_tokens = kUsualTokens + 1},
                                                   .timings = {.decode_time = usual}}});
  }

  /// Moves the clock to the next input, and returns it.
  node::Input next_input(Exchange& exchange) {
    const Instant deadline = node_.next_deadline().at;
    if (exchange.agenda.empty() || deadline <= exchange.agenda.begin()->first) {
      MURMUR_ASSERT(deadline != Instant::never());
      now_ = deadline;
      return node::DeadlineReached{};
    }
    auto next = exchange.agenda.extract(exchange.agenda.begin());
    now_ = next.key();
    return std::move(next.mapped());
  }

  /// Carries out the effects of the last step. The node ignores what comes for a cancelled call or
  /// for a job that has ended, so that stays on the agenda.
  void serve(Exchange& exchange) {
    for (const node::Action& action : effects_.actions) {
      std::visit(Overloaded{
                     [&](const node::StartJob& start) { write(exchange, start); },
                     [&](const node::AskPeer& call) { write(exchange, call); },
                     [&](const node::CancelJob& cancel) {
                       exchange.agenda.emplace(now_, node::JobEnded{cancel.job, {}});
                     },
                     [&](const node::ReplyEnd& end) {
                       if (end.trace && end.trace->vote) { exchange.vote = end.trace->vote; }
                     },
                     [&](const node::ReplyPiece& piece) { exchange.said += piece.delta.text; },
                     [](const auto& /*other*/) {},
                 },
                 action);
    }
    for (const node::Notice& notice : effects_.notices) {
      if (const auto* ended = std::get_if<node::RunEnded>(&notice)) { grade(exchange, *ended); }
    }
  }

  void write(Exchange& exchange, const node::StartJob& start) const {
    const auto& chat = std::get<prompt::ChatGeneration>(*start.generation);
    const RecordedAnswer& answer = begin(exchange, asked_, chat.sampling);
    const Instant end = now_ + time_of(answer);
    exchange.agenda.emplace(end, node::Generated{start.job, {answer.text}});
    exchange.agenda.emplace(end, node::JobEnded{start.job, {}});
  }

  void write(Exchange& exchange, const node::AskPeer& call) const {
    const RecordedAnswer& answer = begin(exchange, call.peer.value - 1, call.propose.sampling);
    const Instant end = now_ + time_of(answer);
    if (call.propose.live) {  // the peer says that it has begun, so that nobody else is asked
      exchange.agenda.emplace(now_, node::ProposalText{call.call, {.prefill = prompt::Prefill{}}});
    }
    exchange.agenda.emplace(end, node::ProposalText{call.call, {answer.text}});
    exchange.agenda.emplace(end, node::ProposalEnded{call.call, end_at_peer(answer, call.propose)});
  }

  /// Returns the model's next answer to the question, or its first one again, and counts it.
  /// Answers that are marked as drawn at temperature 0 serve that temperature, and no other.
  static const RecordedAnswer& begin(Exchange& exchange, std::size_t model,
                                     const prompt::Sampling& sampling) {
    const auto& answers = exchange.question.answers[model];
    const RecordedAnswer* chosen = nullptr;
    const auto likeliest = std::ranges::find_if(answers, &RecordedAnswer::is_likeliest);
    if (sampling.temperature == 0.0 && likeliest != answers.end()) { chosen = &*likeliest; }
    for (std::size_t left = answers.size(); chosen == nullptr; --left) {
      const RecordedAnswer& next = answers[exchange.begun[model]++ % answers.size()];
      if (!next.is_likeliest || left == 1) { chosen = &next; }
    }
    const RecordedAnswer& answer = *chosen;
    ++exchange.result.texts;
    exchange.result.tokens += answer.tokens;
    return answer;
  }

  static void grade(Exchange& exchange, const node::RunEnded& run) {
    exchange.result.seconds = to_seconds(run.latency);
    exchange.result.right = run.answered && is_right(exchange.said, exchange.question);
    exchange.result.path = run.answered ? to_string(run.path) : to_string(run.failure);
    exchange.result.is_sure = exchange.vote && exchange.vote->sureness == moa::Sureness::Sure;
  }

  std::size_t asked_;
  const RecordedExam* exam_;
  node::NodeCore node_;
  node::Effects effects_;
  IdSequence<RequestId> requests_;
  Instant now_;
};

}  // namespace

bool can_replay(const moa::Strategy& strategy) { return strategy.chooses_members; }

std::vector<Replayed> replay(const Recording& recording, std::size_t asked, const Setting& setting,
                             const RecordedExam* exam) {
  MURMUR_ASSERT(can_replay(setting.strategy));
  const moa::Plan plan{.strategy = setting.strategy,
                       .layers = setting.layers,
                       .fan_out = setting.fan_out,
                       .layer_deadline = std::chrono::hours(24),  // as live nodes get it in eval
                       .trace = moa::TraceLevel::Final};
  auto cluster = std::make_unique<RecordedCluster>(recording, asked, exam);
  std::vector<Replayed> replayed;
  replayed.reserve(recording.questions.size());
  for (const RecordedQuestion& question : recording.questions) {
    if (cluster->needs_restart()) {
      cluster = std::make_unique<RecordedCluster>(recording, asked, exam, cluster->learned());
    }
    replayed.push_back(cluster->ask(question, plan));
  }
  return replayed;
}

namespace {

/// Returns whether it is known how long the models took.
bool is_timed(const Recording& recording) {
  return std::ranges::all_of(recording.questions, [](const RecordedQuestion& question) {
    return std::ranges::all_of(
        question.answers, [](const auto& answers) { return answers.front().seconds.has_value(); });
  });
}

SettingSummary costs_of(const ReplayedSetting& replay, bool timed) {
  SettingSummary summary{.setting = replay.setting,
                         .asked = node_name(static_cast<std::uint32_t>(replay.asked))};
  for (const Replayed& answer : replay.answers) {
    ++summary.paths[answer.path];
    summary.sure += answer.is_sure ? 1 : 0;
    summary.sure_right += answer.is_sure && answer.right ? 1 : 0;
    summary.texts += answer.texts;
    summary.tokens += answer.tokens;
    if (timed) {
      summary.latency_mean_s += answer.seconds / static_cast<double>(replay.answers.size());
    }
  }
  return summary;
}

}  // namespace

Recording shuffled(Recording recording, std::uint64_t seed) {
  const std::size_t count = recording.questions.size();
  recording.questions = Rng(seed).sample(std::move(recording.questions), count);
  return recording;
}

void drop_first(std::size_t count, Recording& recording, std::vector<ReplayedSetting>& replays) {
  MURMUR_ASSERT(count < recording.questions.size());
  const auto drop = [count](auto& all) {
    all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(count));
  };
  drop(recording.questions);
  for (ReplayedSetting& replay : replays) { drop(replay.answers); }
}

Summary summarise(const Recording& recording, const std::vector<ReplayedSetting>& replays) {
  Summary summary{.questions = recording.questions.size(),
                  .hardware = recording.hardware,
                  .graded = recording.questions.size(),
                  .ungraded = recording.left_out};
  std::vector<Scores> alone;
  for (std::size_t model = 0; model < recording.models.size(); ++model) {
    alone.push_back(scores_alone(recording, model));
    summary.members.push_back({node_name(static_cast<std::uint32_t>(model)),
                               recording.models[model].name, recording.models[model].hash});
  }
  const Rater rater(recording, 1, std::move(alone));
  rater.rate_members(summary);
  const bool timed = is_timed(recording);
  for (const ReplayedSetting& replay : replays) {
    Scores scores;
    std::vector<std::uint32_t> texts;
    for (const Replayed& answer : replay.answers) {
      scores.push_back(answer.right ? 1 : 0);
      texts.push_back(answer.texts);
    }
    rater.rate(scores, texts, summary.settings.emplace_back(costs_of(replay, timed)));
  }
  return summary;
}

}  // namespace murmur::eval
