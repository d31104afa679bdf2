#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "answers/trace/trace.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/say.h"

namespace murmur::openai {

/// One generation in a run's report.
struct GenerationReport {
  std::string node;
  std::string model;
  std::string job_class;    ///< propose, refine, aggregate or local
  std::uint32_t layer = 0;  ///< 1-based; 0: the aggregation
  bool own = false;         ///< written by the node that got the question
  std::string outcome;      ///< "done", "cut", "late", ...
  Sentence detail;          ///< the reason for a failure
  std::string text;
  bool agrees = false;  ///< with the answer of the run
  double accuracy = 0;  ///< share of right answers that was expected of it; 0: it was drawn
  std::uint64_t prompt_tokens = 0;
  std::uint64_t tokens = 0;  ///< generated
  bool prompt_cut = false;
  double queue_wait_ms = 0;
  double ttft_ms = 0;
  double service_ms = 0;
  double tokens_per_s = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
};

// Name the members of a generation in JSON (json_members.h): those of every one, and the further
// ones of proposals and of aggregations.
inline constexpr auto kFigures = [](auto& report, const auto& member) {
  member("node", report.node);
  member("model", report.model);
  member("class", report.job_class);
  member("tokens", report.tokens);
  member("prompt_tokens", report.prompt_tokens);
  member("queue_wait_ms", report.queue_wait_ms);
  member("ttft_ms", report.ttft_ms);
  member("service_ms", report.service_ms);
  member("tokens_per_s", report.tokens_per_s);
  member("prompt_cut", report.prompt_cut);
};
inline constexpr auto kPartsOfProposal = [](auto& report, const auto& member) {
  member("own", report.own);
  member("layer", report.layer);
  member("outcome", report.outcome);
  member("detail", report.detail);
  member("text", report.text);
  member("agrees", report.agrees);
  member("accuracy", report.accuracy);
  member("bytes_sent", report.bytes_sent);
  member("bytes_received", report.bytes_received);
};
inline constexpr auto kPartsOfAggregation = [](auto& report, const auto& member) {
  member("own", report.own);
  member("outcome", report.outcome);
  member("detail", report.detail);
  member("bytes_sent", report.bytes_sent);
  member("bytes_received", report.bytes_received);
};

/// A moa::VoteCount in a run's report.
struct VoteReport {
  std::uint64_t agree = 0;
  std::uint64_t answers = 0;
  std::string sureness;
};

/// The report of a run as its client gets it: the `murmur` object of an answer.
struct RunReport {
  std::string run;
  std::string path;                         ///< how the answer was made (moa::AnswerPath): "vote"
  std::string reason;                       ///< the reason, as text
  std::uint32_t layers = 0;                 ///< number of completed layers
  std::vector<GenerationReport> proposals;  ///< of all layers, in order
  std::vector<GenerationReport> aggregations;  ///< oldest first
  std::uint64_t omitted = 0;            ///< generations of a long run that are in neither list
  std::uint64_t completion_tokens = 0;  ///< of all generations
  std::uint64_t bytes_sent = 0;         ///< from the asked node to others
  std::uint64_t bytes_received = 0;
  std::string begun_by = {};  ///< as in moa::RunTrace
  std::string kind = {};      ///< of the question; empty: the node is too old to tell
  std::vector<Sentence> remarks = {};
  std::vector<Sentence> checks = {};
  std::optional<VoteReport> vote = {};
};

/// Returns the `murmur` object for a run: run, path, reason, kind, remarks, layers[].proposals[],
/// aggregations[], aggregation (the last one), omitted, prompt_tokens, completion_tokens,
/// bytes_sent, bytes_received.
[[nodiscard]] std::string trace_json(const moa::RunTrace& trace);
/// Writes the members `remarks` and `checks` of an open object.
void write_remarks(JsonWriter& out, const std::vector<Sentence>& remarks,
                   const std::vector<Sentence>& checks);
/// Writes the member `vote` of an open object.
void write_vote(JsonWriter& out, const VoteReport& vote);
/// Reads the object of trace_json(). Fields that are missing or have another type stay empty,
/// because the report is for people, and another version of a node may send other fields.
[[nodiscard]] RunReport read_run_report(const Field& murmur);

}  // namespace murmur::openai
