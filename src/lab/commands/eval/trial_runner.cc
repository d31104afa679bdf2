#include "lab/commands/eval/trial_runner.h"

#include <algorithm>
#include <array>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <chrono>
#include <exception>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "answers/tuning.h"
#include "base/hash.h"
#include "base/rng.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/question.h"
#include "cli/terminal/command_context.h"
#include "lab/commands/progress.h"
#include "net/http_client.h"

namespace murmur::study {
namespace {

namespace asio = boost::asio;
using Clock = std::chrono::steady_clock;

constexpr Duration kTrialSilenceMax = std::chrono::minutes(5);
constexpr unsigned kDeadlineExceeded = 504;

/// Returns the maximum number of generations for a trial in this setting. A trial can take many
/// times as long as another one, so the progress is counted in generations.
std::size_t generations(const eval::Setting& setting) {
  if (setting.samples > 0) { return std::size_t{setting.samples} + 1; }
  return setting.layers * (std::size_t{setting.fan_out} + 1) + 1;
}

/// Sets every option that the setting's plan takes, so that no default of a node applies.
void set_plan_options(const eval::Setting& setting, cli::Question& question) {
  question.layers = setting.layers;
  if (setting.samples > 0) {
    question.samples = setting.samples;
    return;
  }
  question.fan_out = setting.fan_out;
  if (setting.strategy.takes_aggregator) { question.aggregator = to_string(setting.aggregator); }
}

/// The remaining trials of one kind, which run in parallel on all nodes.
struct Pass {
  std::string name;
  std::vector<std::vector<eval::TrialKey>> of_node;
  std::size_t recorded = 0;  ///< generations of this kind's other trials, which are in the journal

  [[nodiscard]] std::size_t all_generations() const {
    std::size_t all = 0;
    for (const auto& keys : of_node) {
      for (const eval::TrialKey& key : keys) { all += generations(key.setting); }
    }
    return all;
  }
};

/// Determines which trials to run.
class Agenda {
 public:
  Agenda(const eval::Design& design, const std::vector<eval::Question>& questions,
         const eval::Journal& journal)
      : design_(design),
        questions_(questions),
        journal_(journal) {}

  [[nodiscard]] std::vector<Pass> passes() const {
    std::vector<Pass> all{alone()};
    for (const eval::Setting& setting : design_.settings) { all.push_back(together(setting)); }
    return all;
  }

 private:
  /// Returns every question for every node alone.
  [[nodiscard]] Pass alone() const {
    Pass pass = named("each model alone");
    for (std::uint32_t node = 0; node < pass.of_node.size(); ++node) {
      for (const eval::Question& question : questions_) {
        for (std::uint32_t repeat = 0; repeat < design_.repeats; ++repeat) {
          add({{}, node, repeat, question.id}, pass);
        }
      }
    }
    return pass;
  }

  /// Returns every question for one node, which asks the others.
  [[nodiscard]] Pass together(const eval::Setting& setting) const {
    Pass pass = named(to_string(setting));
    if (setting.layers == 0) { return pass; }  // that is each model alone
    const eval::Origins origins(questions_, pass.of_node.size());
    for (std::size_t i = 0; i < questions_.size(); ++i) {
      for (std::uint32_t repeat = 0; repeat < design_.repeats; ++repeat) {
        add({setting, origins.of(i, repeat), repeat, questions_[i].id}, pass);
      }
    }
    return pass;
  }

  [[nodiscard]] Pass named(std::string name) const {
    return {std::move(name), std::vector<std::vector<eval::TrialKey>>(design_.models.size())};
  }

  void add(eval::TrialKey key, Pass& pass) const {
    if (journal_.has(key)) {
      pass.recorded += generations(key.setting);
    } else {
      pass.of_node[key.node].push_back(std::move(key));
    }
  }

  const eval::Design& design_;
  const std::vector<eval::Question>& questions_;
  const eval::Journal& journal_;
};

std::size_t all_generations(const std::vector<Pass>& passes) {
  std::size_t all = 0;
  for (const Pass& pass : passes) { all += pass.all_generations(); }
  return all;
}

using Clients = std::map<std::uint32_t, net::HttpClient*>;

/// Registers a node's client for as long as it lives, so that it can be aborted.
class ClientRegistration {
 public:
  ClientRegistration(Clients& clients, std::uint32_t node, net::HttpClient& client)
      : clients_(clients),
        node_(node) {
    clients_[node_] = &client;
  }
  ~ClientRegistration() { clients_.erase(node_); }
  ClientRegistration(const ClientRegistration&) = delete;
  ClientRegistration& operator=(const ClientRegistration&) = delete;

 private:
  Clients& clients_;
  std::uint32_t node_;
};

class Trials {
 public:
  Trials(cli::CommandContext& command, const cli::LocalNodes& nodes, const eval::Design& design,
         const std::vector<eval::Question>& questions, const TrialSampling& sampling,
         eval::Journal& journal, bool in_turn)
      : command_(command),
        nodes_(nodes),
        design_(design),
        questions_(questions),
        sampling_(sampling),
        journal_(journal),
        in_turn_(in_turn),
        progress_(command.errors) {
    for (std::size_t i = 0; i < questions_.size(); ++i) { index_[questions_[i].id] = i; }
  }

  Result<void> run() {
    std::vector<Pass> passes = Agenda(design_, questions_, journal_).passes();
    for (const Pass& pass : passes) { done_ += pass.recorded; }
    progress_.begin(
        {.unit = " generations", .steps = done_ + all_generations(passes), .done = done_});
    for (Pass& pass : passes) {
      if (auto done = run_pass(std::move(pass)); !done) { return done.error(); }
    }
    return {};
  }

 private:
  Result<void> run_pass(Pass pass) {
    const auto nodes = static_cast<std::uint32_t>(pass.of_node.size());
    const std::uint32_t at_once = in_turn_ ? 1 : nodes;
    for (std::uint32_t first = 0; first < nodes; first += at_once) {
      if (auto done = run_nodes(pass, first, first + at_once); !done) { return done; }
    }
    return {};
  }

  Result<void> run_nodes(Pass& pass, std::uint32_t first, std::uint32_t end) {
    std::size_t busy = end - first;
    for (std::uint32_t node = first; node < end; ++node) {
      asio::co_spawn(command_.context, run_node(node, std::move(pass.of_node[node])),
                     [this, &busy](std::exception_ptr escaped) {
                       if (escaped) { escaped_ = std::move(escaped); }
                       --busy;
                     });
    }
    const cli::Ticker ticker(command_.context, cli::kTickPeriod,
                             [&] { progress_.show(done_, pass.name); });
    while (busy > 0) {
      command_.context.run_one();
      if (stopping()) { abort_all(); }
    }
    progress_.end();
    if (escaped_) { std::rethrow_exception(std::exchange(escaped_, nullptr)); }
    if (!failure_.empty()) { return Error{failure_}; }
    if (command_.broken_off()) { return Error{"interrupted"}; }
    return {};
  }

  [[nodiscard]] bool stopping() const {
    return command_.broken_off() || !failure_.empty() || escaped_ != nullptr;
  }

  void abort_all() {
    for (auto& [node, client] : clients_) { client->abort(); }
  }

  asio::awaitable<void> run_node(std::uint32_t node, std::vector<eval::TrialKey> keys) {
    net::HttpClient client(command_.context.get_executor(), nodes_.endpoint(node),
                           {.silence = kTrialSilenceMax});
    const ClientRegistration registration(clients_, node, client);
    for (const eval::TrialKey& key : keys) {
      if (stopping()) { break; }
      std::optional<eval::Trial> trial = co_await run_trial(client, key);
      if (stopping() || !trial) { break; }
      const eval::Question& question = questions_[index_.at(key.question)];
      if (const auto added = journal_.add(*std::move(trial), question); !added) {
        failure_ = added.error().message;
        break;
      }
      done_ += generations(key.setting);
    }
  }

  /// Returns nothing if the node could not be reached or could not work. That says nothing about
  /// the question, which is asked again when the evaluation continues.
  asio::awaitable<std::optional<eval::Trial>> run_trial(net::HttpClient& client,
                                                        const eval::TrialKey& key) {
    cli::AnswerView view;
    const Clock::time_point asked_at = Clock::now();
    cli::AnswerReader reader(view, [asked_at] { return Duration(Clock::now() - asked_at); });
    net::HttpRequest request = request_for(key);
    net::HttpClient::OnEvent on_event = [&reader](std::string_view data) {
      return reader.take(data);
    };
    const auto response = co_await client.stream(std::move(request), std::move(on_event));
    eval::Trial trial{.key = key};
    const std::string fault =
        response ? take(*response, reader, trial) : response.error().message.text();
    if (fault.empty()) { co_return trial; }
    if (!stopping()) {
      failure_ = eval::node_name(key.node) + ": " + fault +
                 "; fix this, then run the same command to resume";
    }
    co_return std::nullopt;
  }

  [[nodiscard]] net::HttpRequest request_for(const eval::TrialKey& key) const {
    cli::Question question;
    question.prompt = questions_[index_.at(key.question)].prompt;
    question.plan = key.setting.strategy.name;
    set_plan_options(key.setting, question);
    question.read_ahead = false;  // the engines keep no prompt
    question.max_tokens = sampling_.max_tokens;
    // Nodes that choose their usual temperature themselves join at 0.
    if (sampling_.temperature != moa::kTuning.texts.temperature) {
      question.temperature = sampling_.temperature;
    }
    question.seed = seed_of(key);
    question.wait_for_all = true;  // or the answer would depend on how busy the machine is
    question.trace = cli::Question::Trace::Final;
    return cli::chat_request(question);
  }

  /// Returns the same seed for a question, whatever was asked before and in any setting.
  [[nodiscard]] std::uint32_t seed_of(const eval::TrialKey& key) const {
    TraceHash hash;
    hash.add(std::uint64_t{sampling_.seed} + key.repeat);
    hash.add(key.question);
    return static_cast<std::uint32_t>(Rng(hash.value()).next() >> 33U);
  }

  /// Fills in a trial. Returns the node's problem, if one prevented the answer.
  [[nodiscard]] static std::string take(const net::HttpResponse& response,
                                        cli::AnswerReader& reader, eval::Trial& trial) {
    if (response.status != 200) {
      const std::string message = cli::error_message(response.body);
      // A model that is too slow for a question always will be; other failures can be fixed.
      const bool is_verdict = response.status < 500 || response.status == kDeadlineExceeded;
      if (!is_verdict) { return message; }
      trial.error = message;
      return {};
    }
    const Result<cli::Answer> answer = reader.finish();
    if (!answer) { return answer.error().message; }
    trial.answer = answer->text;
    trial.latency_s = to_seconds(answer->latency);
    if (answer->report) { add_report(*answer->report, trial); }
    return {};
  }

  static void add_report(const openai::RunReport& report, eval::Trial& trial) {
    trial.path = report.path;
    trial.bytes = report.bytes_sent + report.bytes_received;
    trial.missing_proposals = missing_proposals(report, trial.key.setting);
    const auto add = [&trial](const openai::GenerationReport& generation) {
      trial.queue_wait_s += generation.queue_wait_ms / 1000;
      trial.texts += generation.tokens > 0 ? 1 : 0;
    };
    for (const openai::GenerationReport& proposal : report.proposals) { add(proposal); }
    for (const openai::GenerationReport& aggregation : report.aggregations) { add(aggregation); }
    trial.texts += report.omitted;
    trial.tokens = report.completion_tokens;
  }

  cli::CommandContext& command_;
  const cli::LocalNodes& nodes_;
  const eval::Design& design_;
  const std::vector<eval::Question>& questions_;
  const TrialSampling& sampling_;
  eval::Journal& journal_;
  bool in_turn_;
  Progress progress_;
  std::size_t done_ = 0;  // generations
  std::map<std::string, std::size_t> index_;
  Clients clients_;
  std::string failure_;
  std::exception_ptr escaped_;
};

}  // namespace

std::uint64_t missing_proposals(const openai::RunReport& report, const eval::Setting& setting) {
  if (setting.layers == 0) { return 0; }
  const auto written = [](const openai::GenerationReport& proposal) {
    constexpr std::array<std::string_view, 4> kWritten{"done", "cut", "too_long", "empty"};
    return std::ranges::find(kWritten, proposal.outcome) != kWritten.end();
  };
  const auto lacking = [&](std::uint64_t wanted) {
    const auto have = static_cast<std::uint64_t>(std::ranges::count_if(report.proposals, written));
    return wanted - std::min(wanted, have + report.omitted);
  };
  // A sample that fails is written again.
  if (setting.samples > 0) { return lacking(setting.samples); }
  const bool were_chosen =
      setting.strategy.chooses_members &&
      (report.path == "alone" || std::ranges::any_of(report.proposals, [](const auto& proposal) {
         return proposal.accuracy > 0;
       }));
  if (were_chosen) {
    return static_cast<std::uint64_t>(
        std::ranges::count_if(report.proposals, std::not_fn(written)));
  }
  // A node that knows no other to be up answers without any layer.
  const std::uint64_t layers = std::max(report.layers, 1U);
  return lacking(layers * (setting.fan_out + 1));
}

bool has_all_trials(const eval::Design& design, const std::vector<eval::Question>& questions,
                    const eval::Journal& journal) {
  return all_generations(Agenda(design, questions, journal).passes()) == 0;
}

Result<void> run_trials(cli::CommandContext& command, const cli::LocalNodes& nodes,
                        const eval::Design& design, const std::vector<eval::Question>& questions,
                        const TrialSampling& sampling, eval::Journal& journal, bool in_turn) {
  return Trials(command, nodes, design, questions, sampling, journal, in_turn).run();
}

}  // namespace murmur::study
