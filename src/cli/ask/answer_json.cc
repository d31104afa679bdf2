#include "cli/ask/answer_json.h"

#include "api/json/json_writer.h"

namespace murmur::cli {
namespace {

using openai::JsonWriter;

void write_generation(JsonWriter& out, const openai::GenerationReport& generation) {
  const auto member = [&](std::string_view name, const auto& value) {
    const bool is_left_out = (name == "outcome" && generation.outcome.empty()) ||
                             (name == "detail" && generation.detail.empty());
    if (!is_left_out) { out.member(name, value); }
  };
  out.begin_object();
  openai::kFigures(generation, member);
  openai::kPartsOfProposal(generation, member);
  out.end_object();
}

/// Returns the last aggregation with its text, which the trace does not repeat: it is the answer.
/// The text stays empty if the answer is a proposal.
openai::GenerationReport aggregation_of(const openai::RunReport& report, std::string_view answer) {
  openai::GenerationReport aggregation = report.aggregations.back();
  if (report.path == "synthesis" || report.path == "alone") { aggregation.text = answer; }
  return aggregation;
}

void write_report(JsonWriter& out, const openai::RunReport& report, std::string_view answer) {
  out.member("run", report.run).member("path", report.path).member("reason", report.reason);
  out.member("kind", report.kind);
  openai::write_remarks(out, report.remarks);
  out.key("proposals").begin_array();
  for (const openai::GenerationReport& proposal : report.proposals) {
    write_generation(out, proposal);
  }
  out.end_array().key("aggregations").begin_array();
  for (const openai::GenerationReport& aggregation : report.aggregations) {
    const bool is_last = &aggregation == &report.aggregations.back();
    write_generation(out, is_last ? aggregation_of(report, answer) : aggregation);
  }
  out.end_array().key("aggregation");
  if (report.aggregations.empty()) {
    out.null();
  } else {
    write_generation(out, aggregation_of(report, answer));
  }
  out.member("omitted", report.omitted);
  out.member("bytes_sent", report.bytes_sent).member("bytes_received", report.bytes_received);
}

}  // namespace

std::string answer_json(const Answer& answer, const AskedFor& asked) {
  JsonWriter out;
  out.begin_object().member("answer", answer.text);
  if (!answer.reasoning.empty()) { out.member("reasoning", answer.reasoning); }
  out.member("finish_reason", answer.finish_reason);
  // A request for the local model alone has no run and no report.
  write_report(out, answer.report.value_or(openai::RunReport{.path = "local"}), answer.text);
  out.member("layers", asked.layers.value_or(answer.report ? answer.report->layers : 0));
  if (asked.fan_out) { out.member("fan_out", *asked.fan_out); }
  if (asked.nodes) { out.member("nodes", *asked.nodes); }
  if (answer.reading) { out.key("reading").raw(answer.reading->json); }
  if (answer.usage) {
    out.key("usage").begin_object();
    out.member("prompt_tokens", answer.usage->prompt_tokens);
    out.member("completion_tokens", answer.usage->completion_tokens);
    out.end_object();
  }
  out.member("latency_ms", to_milliseconds(answer.latency));
  out.member("ttft_ms", to_milliseconds(answer.ttft));
  out.end_object();
  return out.take();
}

}  // namespace murmur::cli
