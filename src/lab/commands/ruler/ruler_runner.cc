#include "lab/commands/ruler/ruler_runner.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "api/json/json_members.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/ask_input.h"
#include "cli/ask/node_request.h"
#include "cli/terminal/command_context.h"
#include "lab/commands/progress.h"

namespace murmur::study {
namespace {

/// One text, and the systems that have not answered it.
struct OpenSample {
  const eval::RulerTask* task;
  eval::RulerDraw draw;
  std::vector<eval::RulerKey> keys = {};
};

/// Orders by sample first, so that an interrupted run has seen every task and length.
std::vector<OpenSample> open_samples(const RulerRun& run, const eval::RulerJournal& journal) {
  std::vector<OpenSample> all;
  for (std::uint32_t sample = 0; sample < run.design.samples; ++sample) {
    for (const std::uint32_t length : run.design.lengths) {
      for (const eval::RulerTask* task : run.design.tasks) {
        all.push_back({task, {run.seed, sample, length, run.passages}});
      }
    }
  }
  for (OpenSample& open : all) {
    for (const std::string& system : run.design.systems) {
      eval::RulerKey key{system, std::string(open.task->name), open.draw.length, open.draw.sample};
      if (!journal.has(key)) { open.keys.push_back(std::move(key)); }
    }
  }
  std::erase_if(all, [](const OpenSample& open) { return open.keys.empty(); });
  return all;
}

class RulerRunner {
 public:
  RulerRunner(cli::CommandContext& command, const cli::NodeAddress& node,
              eval::RulerJournal& journal)
      : place_{command.context, command.interrupt, command.output},
        node_(node),
        journal_(journal),
        progress_(command.errors) {}

  Result<void> run(const std::vector<OpenSample>& samples, std::size_t all_trials) {
    done_ = all_trials;
    for (const OpenSample& open : samples) { done_ -= open.keys.size(); }
    progress_.begin({.unit = " answers", .steps = all_trials, .done = done_});
    const cli::Ticker ticker(place_.context, cli::kTickPeriod,
                             [this] { progress_.show(done_, state_); });
    for (const OpenSample& open : samples) {
      if (Result<void> ran = run_sample(open); !ran) { return ran; }
    }
    return {};
  }

 private:
  Result<void> run_sample(const OpenSample& open) {
    const Result<eval::RulerSample> sample = eval::fitted_sample(
        *open.task, open.draw, [this](const std::string& text) { return count_tokens(text); });
    if (!sample) { return sample.error(); }
    for (const eval::RulerKey& key : open.keys) {
      state_ = key.task + " at " + std::to_string(key.length) + ", " + key.system;
      const Result<eval::RulerTrial> trial = ask(key, *sample, open.task->answer_tokens);
      if (!trial) { return trial.error(); }
      if (!trial->error.empty()) { progress_.say(state_ + ": " + trial->error); }
      if (Result<void> added = journal_.add(*trial); !added) { return added; }
      ++done_;
    }
    return {};
  }

  Result<std::size_t> count_tokens(const std::string& text) {
    net::HttpClient client =
        cli::client_of(place_.context, node_, {.silence = cli::kOperationPatience});
    const auto reply = cli::fetch_json(
        place_, client, cli::with_key(cli::owner_post("/tokenize", "content", text), node_));
    if (!reply) { return Error{"the node cannot count tokens: " + reply.error().message}; }
    openai::JsonReader json(*reply, {.depth = 4, .values = reply->size()});
    const std::size_t tokens = json.root()["tokens"].size();
    if (tokens == 0) { return Error{"the node's reply at /tokenize has no tokens"}; }
    return tokens;
  }

  Result<eval::RulerTrial> ask(const eval::RulerKey& key, const eval::RulerSample& sample,
                               std::uint32_t answer_tokens) {
    cli::Question question;
    question.prompt = sample.prompt;
    question.plan = key.system;
    question.max_tokens = answer_tokens;
    question.temperature = 0;
    question.think = "off";  // thoughts would use up the few tokens of an answer
    question.sources_apart = key.system != "local";  // a quotation must not earn the score
    cli::AnswerView view;
    const auto answer = cli::ask_node(place_, node_, question, view);
    if (place_.interrupt.raised() || place_.output.closed()) { return Error{"stopped"}; }
    eval::RulerTrial trial{.key = key, .expected = sample.answers};
    if (answer) {
      const bool is_found = !answer->reading || answer->reading->report.found;
      trial.answer = answer->text;
      trial.score = is_found ? eval::ruler_score(sample, answer->text) : 0;
      trial.seconds = to_seconds(answer->latency);
      trial.way = answer->reading ? answer->reading->report.way : "";
    } else if (answer.error().unreachable) {
      return Error{"the node does not answer: " + answer.error().message};
    } else if (cli::is_too_long(answer.error())) {
      trial.refused = true;
    } else {
      trial.error = answer.error().message;
    }
    return trial;
  }

  cli::AskPlace place_;
  const cli::NodeAddress& node_;
  eval::RulerJournal& journal_;
  Progress progress_;
  std::size_t done_ = 0;
  std::string state_;
};

}  // namespace

Result<void> run_ruler(cli::CommandContext& command, const cli::NodeAddress& node,
                       const RulerRun& run, eval::RulerJournal& journal) {
  const eval::RulerDesign& design = run.design;
  const std::size_t all =
      design.systems.size() * design.tasks.size() * design.lengths.size() * design.samples;
  return RulerRunner(command, node, journal).run(open_samples(run, journal), all);
}

}  // namespace murmur::study
