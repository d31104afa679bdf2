#include "api/chat/run_report.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace murmur::openai {
namespace {

namespace json = boost::json;

moa::ProposalTrace a_proposal(std::string node) {
  moa::ProposalTrace proposal;
  proposal.node = std::move(node);
  proposal.model = "tiny";
  proposal.usage = {.prompt_tokens = 10, .completion_tokens = 3};
  proposal.timings = {.queue_wait = 1ms, .ttft = 2500us, .service_time = 4ms, .decode_time = 1s};
  proposal.outcome = moa::ProposalOutcome::Done;
  proposal.text = "Blue.";
  proposal.agrees = true;
  proposal.accuracy = 0.75;
  proposal.expected_seconds = 2;
  proposal.bytes_sent = 100;
  proposal.bytes_received = 200;
  return proposal;
}

moa::RunTrace a_trace() {
  moa::RunTrace trace{.run = RunId{0xabc}, .path = moa::AnswerPath::Synthesis, .reason = "why"};
  trace.layers = {{{a_proposal("a"), a_proposal("b")}}, {{a_proposal("c")}}};
  trace.layers[1].depth = 2;
  trace.layers[0].proposals[0].own = true;
  trace.layers[1].proposals[0].outcome = moa::ProposalOutcome::PeerFailed;
  trace.layers[1].proposals[0].detail = "connection reset";
  trace.aggregations = {a_proposal("a")};
  return trace;
}

TEST(TraceJson, ContainsEveryProposal) {
  const json::value trace = json::parse(trace_json(a_trace()));
  EXPECT_EQ(trace.at("run"), "0000000000000abc");
  EXPECT_EQ(trace.at("path"), "synthesis");
  EXPECT_EQ(trace.at("reason"), "why");
  ASSERT_EQ(trace.at("layers").as_array().size(), 2U);
  EXPECT_EQ(trace.at("layers").at(1).at("layer"), 2);
  const json::value& first = trace.at("layers").at(0).at("proposals").at(0);
  EXPECT_EQ(first, json::parse(R"({"node":"a","model":"tiny","class":"propose","tokens":3,
      "prompt_tokens":10,"queue_wait_ms":1,"ttft_ms":2.5,"service_ms":4,"tokens_per_s":2,
      "prompt_cut":false,"own":true,"layer":1,"outcome":"done","detail":"","text":"Blue.",
      "agrees":true,"accuracy":0.75,"bytes_sent":100,"bytes_received":200})"));
  const json::value& failed = trace.at("layers").at(1).at("proposals").at(0);
  EXPECT_EQ(failed.at("class"), "refine");
  EXPECT_EQ(failed.at("outcome"), "peer_failed");
  EXPECT_EQ(failed.at("detail"), "connection reset");
}

TEST(TraceJson, TotalsAreConsistent) {
  const json::value trace = json::parse(trace_json(a_trace()));
  EXPECT_EQ(trace.at("aggregation").at("class"), "aggregate");
  EXPECT_EQ(trace.at("prompt_tokens"), 40);
  EXPECT_EQ(trace.at("completion_tokens"), 12);
  EXPECT_EQ(trace.at("bytes_sent"), 400);
  EXPECT_EQ(trace.at("bytes_received"), 800);
}

TEST(TraceJson, HasEveryAggregationAndCountsWhatIsOmitted) {
  moa::RunTrace trace = a_trace();
  trace.aggregations.push_back(a_proposal("peer"));
  trace.aggregations[0].own = true;
  trace.omitted = 5;
  trace.omitted_usage = {.prompt_tokens = 1000, .completion_tokens = 100};
  const std::string text = trace_json(trace);
  EXPECT_EQ(json::parse(text).at("aggregation").at("node"), "peer");
  JsonReader reader(text, {});
  const RunReport report = read_run_report(reader.root());
  ASSERT_EQ(report.aggregations.size(), 2U);
  EXPECT_TRUE(report.aggregations[0].own);
  EXPECT_FALSE(report.aggregations[1].own);
  EXPECT_EQ(report.aggregations[1].bytes_sent, 100U);
  EXPECT_EQ(report.omitted, 5U);
  EXPECT_EQ(report.completion_tokens, 115U);
}

TEST(TraceJson, ARunThatVotedHasNoAggregation) {
  moa::RunTrace trace = a_trace();
  trace.aggregations.clear();
  EXPECT_TRUE(json::parse(trace_json(trace)).at("aggregation").is_null());
}

TEST(TraceJson, IsReadBackAsItWasWritten) {
  moa::RunTrace trace = a_trace();
  trace.begun_by = "b";
  JsonReader json(trace_json(trace), {});
  const RunReport report = read_run_report(json.root());
  EXPECT_EQ(report.begun_by, "b");
  EXPECT_EQ(report.run, "0000000000000abc");
  EXPECT_EQ(report.path, "synthesis");
  EXPECT_EQ(report.layers, 2U);
  EXPECT_EQ(report.bytes_received, 800U);
  ASSERT_EQ(report.proposals.size(), 3U);
  EXPECT_TRUE(report.proposals[0].own);
  EXPECT_EQ(report.proposals[0].text, "Blue.");
  EXPECT_EQ(report.proposals[0].ttft_ms, 2.5);
  EXPECT_EQ(report.proposals[2].layer, 2U);
  EXPECT_EQ(report.proposals[2].outcome, "peer_failed");
  EXPECT_EQ(report.proposals[2].detail, "connection reset");
  ASSERT_EQ(report.aggregations.size(), 1U);
  EXPECT_EQ(report.aggregations[0].job_class, "aggregate");
  EXPECT_EQ(report.aggregations[0].tokens, 3U);
}

TEST(TraceJson, StaysValidForAnyEngineText) {
  moa::RunTrace trace = a_trace();
  trace.layers[0].proposals[0].text = "cut \xf0\x9f";
  EXPECT_NO_THROW((void)json::parse(trace_json(trace)));
}

}  // namespace
}  // namespace murmur::openai
