#include "api/chat/run_report.h"

#include <cstddef>

#include "api/json/json_members.h"
#include "api/json/sentence_json.h"
#include "node/queueing/service_times.h"
#include "node/wire/headers.h"

namespace murmur::openai {
namespace {

struct Totals {
  std::uint64_t prompt_tokens = 0;
  std::uint64_t completion_tokens = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;

  void add(const moa::ProposalTrace& generation) {
    prompt_tokens += generation.usage.prompt_tokens;
    completion_tokens += generation.usage.completion_tokens;
    bytes_sent += generation.bytes_sent;
    bytes_received += generation.bytes_received;
  }
};

Totals sum(const moa::RunTrace& trace) {
  Totals totals{.prompt_tokens = trace.omitted_usage.prompt_tokens,
                .completion_tokens = trace.omitted_usage.completion_tokens,
                .bytes_sent = trace.omitted_traffic.sent,
                .bytes_received = trace.omitted_traffic.received};
  for (const moa::LayerTrace& layer : trace.layers) {
    for (const moa::ProposalTrace& proposal : layer.proposals) { totals.add(proposal); }
  }
  for (const moa::ProposalTrace& aggregation : trace.aggregations) { totals.add(aggregation); }
  return totals;
}

// Ignore layers and proposals beyond what any node allows.
constexpr std::size_t kLayersShownMax = 64;
constexpr std::size_t kProposalsShownMax = 4096;
constexpr std::size_t kRemarksShownMax = 8;

constexpr auto kVoteMembers = [](auto& vote, const auto& member) {
  member("agree", vote.agree);
  member("answers", vote.answers);
  member("sureness", vote.sureness);
};

GenerationReport report_of(const moa::ProposalTrace& generation, queueing::JobClass job_class) {
  const prompt::Timings& timings = generation.timings;
  GenerationReport report{.node = generation.node, .model = generation.model};
  report.job_class = to_string(job_class);
  report.tokens = generation.usage.completion_tokens;
  report.prompt_tokens = generation.usage.prompt_tokens;
  report.queue_wait_ms = to_milliseconds(timings.queue_wait);
  report.ttft_ms = to_milliseconds(timings.ttft);
  report.service_ms = to_milliseconds(timings.service_time);
  report.tokens_per_s = tokens_per_s(generation.usage, timings);
  report.prompt_cut = generation.prompt_cut;
  report.own = generation.own;
  report.outcome = to_string(generation.outcome);
  report.detail = generation.detail;
  report.bytes_sent = generation.bytes_sent;
  report.bytes_received = generation.bytes_received;
  return report;
}

GenerationReport report_of(const moa::ProposalTrace& proposal, std::uint32_t layer,
                           std::uint32_t depth) {
  using queueing::JobClass;
  GenerationReport report = report_of(proposal, depth == 1 ? JobClass::Propose : JobClass::Refine);
  report.layer = layer;
  report.text = proposal.text;
  report.agrees = proposal.agrees;
  const bool was_chosen = proposal.expected_seconds > 0;
  report.accuracy = was_chosen ? proposal.accuracy : 0;
  return report;
}

void write_generation(JsonWriter& out, const GenerationReport& report) {
  out.begin_object();
  kFigures(report, MemberWriter{out});
  if (report.layer > 0) {
    kPartsOfProposal(report, MemberWriter{out});
  } else {
    kPartsOfAggregation(report, MemberWriter{out});
  }
  out.end_object();
}

void write_layers(JsonWriter& out, const std::vector<moa::LayerTrace>& layers) {
  std::uint32_t number = 0;
  out.key("layers").begin_array();
  for (const moa::LayerTrace& layer : layers) {
    out.begin_object().member("layer", ++number).key("proposals").begin_array();
    for (const moa::ProposalTrace& proposal : layer.proposals) {
      write_generation(out, report_of(proposal, number, layer.depth));
    }
    out.end_array().end_object();
  }
  out.end_array();
}

void write_aggregation(JsonWriter& out, const moa::ProposalTrace& aggregation,
                       moa::AnswerPath path) {
  using queueing::JobClass;
  // On these paths, the own model tried to answer alone; it failed unless the path is Alone.
  const bool alone = path == moa::AnswerPath::Alone || path == moa::AnswerPath::Strongest;
  write_generation(out, report_of(aggregation, alone ? JobClass::Local : JobClass::Aggregate));
}

void write_aggregations(JsonWriter& out, const moa::RunTrace& trace) {
  out.key("aggregations").begin_array();
  for (const auto& aggregation : trace.aggregations) {
    write_aggregation(out, aggregation, trace.path);
  }
  out.end_array().key("aggregation");
  if (trace.aggregations.empty()) {
    out.null();
  } else {
    write_aggregation(out, trace.aggregations.back(), trace.path);
  }
}

GenerationReport read_generation(const Field& from) {
  GenerationReport report;
  kFigures(report, MemberReader{from});
  kPartsOfProposal(report, MemberReader{from});
  return report;
}

/// Returns the entries of a list, at most `count_max`.
std::vector<Field> first_items(const Field& list, std::size_t count_max) {
  std::vector<Field> items = list.items(list.size());
  while (items.size() > count_max) { items.pop_back(); }
  return items;
}

std::vector<GenerationReport> read_aggregations(const Field& murmur) {
  std::vector<GenerationReport> aggregations;
  for (const Field& aggregation : first_items(murmur["aggregations"], kProposalsShownMax)) {
    aggregations.push_back(read_generation(aggregation));
  }
  return aggregations;
}

}  // namespace

void write_remarks(JsonWriter& out, const std::vector<Sentence>& remarks,
                   const std::vector<Sentence>& checks) {
  out.key("remarks").begin_array();
  for (const Sentence& remark : remarks) { write_sentence(out, remark); }
  out.end_array().key("checks").begin_array();
  for (const Sentence& check : checks) { write_sentence(out, check); }
  out.end_array();
}

void write_vote(JsonWriter& out, const VoteReport& vote) {
  MemberWriter{out.key("vote")}.write_object(vote, kVoteMembers);
}

std::string trace_json(const moa::RunTrace& trace) {
  JsonWriter out;
  if (trace.has_only_remarks) {
    write_remarks(out.begin_object(), trace.remarks, trace.checks);
    return out.end_object().take();
  }
  out.begin_object().member("run", wire::to_hex(trace.run));
  out.member("path", to_string(trace.path));
  MemberWriter{out}("reason", trace.reason);
  out.member("kind", to_string(trace.kind));
  write_remarks(out, trace.remarks, trace.checks);
  if (const auto& vote = trace.vote) {
    write_vote(out, {vote->agree, vote->answers, std::string(to_string(vote->sureness))});
  }
  if (!trace.begun_by.empty()) {
    out.member("begun_by", trace.begun_by);
    MemberWriter{out}("continued_because", trace.continued_because);
  }
  write_layers(out, trace.layers);
  write_aggregations(out, trace);
  out.member("omitted", trace.omitted);
  const Totals totals = sum(trace);
  out.member("prompt_tokens", totals.prompt_tokens);
  out.member("completion_tokens", totals.completion_tokens);
  out.member("bytes_sent", totals.bytes_sent).member("bytes_received", totals.bytes_received);
  out.end_object();
  return out.take();
}

RunReport read_run_report(const Field& murmur) {
  RunReport report;
  const MemberReader member{murmur};
  member("run", report.run);
  member("path", report.path);
  member("reason", report.reason);
  member("begun_by", report.begun_by);
  member("kind", report.kind);
  member("vote", report.vote, kVoteMembers);
  for (const Field& remark : first_items(murmur["remarks"], kRemarksShownMax)) {
    report.remarks.push_back(read_sentence(remark));
  }
  for (const Field& check : first_items(murmur["checks"], kRemarksShownMax)) {
    report.checks.push_back(read_sentence(check));
  }
  member("omitted", report.omitted);
  member("completion_tokens", report.completion_tokens);
  member("bytes_sent", report.bytes_sent);
  member("bytes_received", report.bytes_received);
  for (const Field& layer : first_items(murmur["layers"], kLayersShownMax)) {
    ++report.layers;
    const std::size_t room = kProposalsShownMax - report.proposals.size();
    for (const Field& proposal : first_items(layer["proposals"], room)) {
      report.proposals.push_back(read_generation(proposal));
      report.proposals.back().layer = report.layers;
    }
  }
  report.aggregations = read_aggregations(murmur);
  return report;
}

}  // namespace murmur::openai
