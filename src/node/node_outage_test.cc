// Nodes without a model, and answers whose writer loses its engine. Real cores ask each other.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/overloaded.h"
#include "node/node_core.h"
#include "node/peer_choice.h"

namespace murmur::node {
namespace {

const std::string kLenderWent = "the lender attic went";

/// Returns the text that every model writes before its node's name. No gate holds back half of it.
std::string essay() {
  std::string text;
  for (int word = 1; text.size() < 700; ++word) { text += std::to_string(word * word) + " bends "; }
  return text;
}

/// Node 0 is the head, whose model is the largest. Everything happens at one instant, so a
/// request that waits for a time never ends.
class Household {
 public:
  explicit Household(std::size_t nodes, bool aggregates = false) : aggregates_(aggregates) {
    std::vector<PeerDirectory::Entry> entries;
    for (std::size_t i = 0; i < nodes; ++i) {
      entries.push_back({{NodeId{i + 1}, name(i)},
                         {.model = model_key(name(i), ""), .parameters = parameters(i)}});
    }
    const auto peers = std::make_shared<const PeerDirectory>(entries);
    for (const PeerDirectory::Entry& entry : entries) {
      cores_.push_back(std::make_unique<NodeCore>(
          node::Setup{.self = entry.identity, .peers = peers, .queue_limits = {}, .seed = 1}));
    }
  }

  static std::string name(std::size_t node) {
    return node == 0 ? "head" : "node-" + std::to_string(node);
  }
  void start_engine(std::size_t node) {
    tell(node, EngineReady{
                   .model = name(node), .parameters = parameters(node), .aggregates = aggregates_});
  }
  void start_engines() {
    for (std::size_t i = 0; i < cores_.size(); ++i) { start_engine(i); }
  }
  void tell(std::size_t node, Input input) {
    inbox_.emplace_back(node, std::move(input));
    while (!inbox_.empty()) {
      const auto [to, next] = std::move(inbox_.front());
      inbox_.pop_front();
      step(to, next);
    }
  }
  void ask(std::size_t node, moa::Plan plan, const char* question = "Explain why rivers bend.") {
    plan.trace = moa::TraceLevel::Final;
    plan.samples = 2;
    seen.clear();
    ends.clear();
    const auto conversation = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, question});
    tell(node, PromptSubmitted{requests_.next(), {{conversation}}, plan});
  }
  void ask_local(std::size_t node) {
    ends.clear();
    tell(node, PlainSubmitted{requests_.next(), {}});
  }

  /// Lets the engines write their jobs, one at a time. The head's engine is lost in the middle of
  /// its job with this number. Returns whether it got so far.
  bool work(std::size_t fatal_job = SIZE_MAX, bool is_lasting = true) {
    bool was_lost = false;
    for (std::size_t of_head = 0; !jobs_.empty();) {
      const auto [node, start] = jobs_.front();
      jobs_.pop_front();
      const std::string text = text_for(node, *start.generation);
      if (node != 0 || of_head++ != fatal_job) {
        tell(node, Generated{start.job, {.text = text, .tokens = 100}});
        tell(node, JobEnded{start.job, prompt::GenerationEnd{}});
        continue;
      }
      was_lost = true;
      tell(node, Generated{start.job, {.text = text.substr(0, text.size() / 2), .tokens = 50}});
      seen_at_loss = seen;
      tell(node, EngineLost{kLenderWent, is_lasting});
      tell(node, JobEnded{start.job, Failure{FailureKind::EngineFailed, kLenderWent}});
    }
    return was_lost;
  }

  [[nodiscard]] const NodeCore& core(std::size_t node) const { return *cores_.at(node); }
  [[nodiscard]] std::string failure() const {
    if (ends.empty()) { return "no end"; }
    const auto* failed = std::get_if<Failure>(&ends.back().end);
    return failed == nullptr ? "" : std::string(to_string(failed->kind)) + ": " + failed->message;
  }
  /// Returns the name at the end of the answer, if the text before it is whole and not repeated.
  [[nodiscard]] std::string writer() const {
    return seen.starts_with(essay()) ? seen.substr(essay().size()) : "broken: " + seen;
  }

  Instant now{1s};
  std::string seen;  ///< by the client
  std::string seen_at_loss;
  std::vector<ReplyEnd> ends;

 private:
  [[nodiscard]] std::uint64_t parameters(std::size_t node) const {
    return node == 0 && !aggregates_ ? 14'000'000'000 : 8'000'000'000;
  }
  static std::string text_for(std::size_t node, const prompt::Generation& generation) {
    const prompt::Message& last =
        std::get<prompt::ChatGeneration>(generation).prompt.conversation->back();
    const std::size_t written = last.role == prompt::Role::Assistant ? last.content.size() : 0;
    return essay().substr(written) + name(node);
  }

  void step(std::size_t node, const Input& input) {
    Effects effects;
    cores_[node]->step(now, input, effects);
    cores_[node]->check_invariants();
    for (const Action& action : effects.actions) {
      std::visit(Overloaded{
                     [&](const StartJob& start) { jobs_.emplace_back(node, start); },
                     [&](const AskPeer& ask) {
                       const RequestId request = requests_.next();
                       calls_.emplace(request, std::pair(node, ask.call));
                       inbox_.emplace_back(ask.peer.value - 1, ProposalAsked{request, ask.propose});
                     },
                     [&](const ReplyPiece& piece) { pass_on(piece); },
                     [&](const ReplyEnd& end) { pass_on(end); },
                     [](const auto&) {},
                 },
                 action);
    }
  }
  void pass_on(const ReplyPiece& piece) {
    const auto call = calls_.find(piece.request);
    if (call == calls_.end()) {
      seen += piece.delta.text;
      return;
    }
    inbox_.emplace_back(call->second.first, ProposalText{call->second.second, piece.delta});
  }
  void pass_on(const ReplyEnd& end) {
    const auto found = calls_.find(end.request);
    if (found == calls_.end()) { return ends.push_back(end); }
    const auto [asker, call] = found->second;
    if (const auto* failed = std::get_if<Failure>(&end.end)) {
      inbox_.emplace_back(asker, ProposalRefused{call, *failed, {}});
    } else {
      inbox_.emplace_back(asker, ProposalEnded{call, std::get<prompt::GenerationEnd>(end.end), {}});
    }
  }

  bool aggregates_;
  std::vector<std::unique_ptr<NodeCore>> cores_;
  std::deque<std::pair<std::size_t, Input>> inbox_;
  std::deque<std::pair<std::size_t, StartJob>> jobs_;
  std::map<RequestId, std::pair<std::size_t, CallId>> calls_;
  IdSequence<RequestId> requests_;
};

std::vector<moa::Plan> all_plans() {
  std::vector<moa::Plan> plans;
  for (const moa::Strategy* strategy : moa::kStrategies) {
    plans.push_back({.strategy = *strategy});
    if (!strategy->takes_aggregator) { continue; }
    plans.push_back({.strategy = *strategy, .aggregator = moa::Aggregator::Strongest});
  }
  return plans;
}

void expect_news_of_takeover(const Household& house) {
  const moa::RunTrace& trace = house.ends.at(0).trace.value();
  EXPECT_EQ(trace.begun_by, "head");
  EXPECT_TRUE(trace.continued_because.ends_with(kLenderWent)) << trace.continued_because;
  EXPECT_EQ(trace.remarks,
            std::vector<Sentence>{"head failed while it wrote (" + trace.continued_because +
                                  "), so " + house.writer() + " wrote the rest"});
}

/// The number of nodes, the one that is asked, whether the client reads along, whether the loss
/// lasts, and whether the models were trained to aggregate.
using Outage = std::tuple<std::size_t, std::size_t, bool, bool, bool>;
class LostHead : public testing::TestWithParam<Outage> {};

TEST_P(LostHead, EveryPlanGivesAWholeAnswerWhicheverJobIsHit) {
  const auto [nodes, asked, streams, is_lasting, aggregates] = GetParam();
  std::size_t continued = 0;
  for (moa::Plan plan : all_plans()) {
    plan.streams = streams;
    for (std::size_t job = 0; job < 8; ++job) {
      SCOPED_TRACE(std::string(plan.strategy.name) + ", job " + std::to_string(job));
      Household house(nodes, aggregates);
      house.start_engines();
      house.ask(asked, plan);
      if (!house.work(job, is_lasting)) { break; }
      if (!is_lasting) {  // jobs may wait for a quick restart
        house.start_engine(0);
        house.work();
      }
      ASSERT_EQ(house.failure(), "");
      EXPECT_TRUE(house.writer() == "head" || house.writer().starts_with("node-")) << house.seen;
      EXPECT_TRUE(house.core(asked).idle());
      if (house.seen_at_loss.empty() && house.ends[0].trace->begun_by.empty()) { continue; }
      ++continued;
      expect_news_of_takeover(house);
    }
  }
  EXPECT_GT(continued, 0U);
}

INSTANTIATE_TEST_SUITE_P(Everywhere, LostHead,
                         testing::Combine(testing::Values(2U, 4U), testing::Values(0U, 1U),
                                          testing::Bool(), testing::Bool(),
                                          testing::Values(false)));
INSTANTIATE_TEST_SUITE_P(Trained, LostHead,
                         testing::Combine(testing::Values(2U, 4U), testing::Values(0U),
                                          testing::Bool(), testing::Bool(), testing::Values(true)));

TEST(NodeOutage, JobsWithoutTextDoNotWaitForTheNextPlan) {
  for (const std::size_t asked : {0U, 1U}) {
    Household house(2);
    house.start_engines();
    const moa::Plan best{.strategy = moa::Strategy::kBest, .wait_for_all = true};
    house.ask(asked, best);  // it runs, and the engine would keep it for its next start
    house.ask(asked, best);  // it waits
    ASSERT_EQ(house.core(0).queue().waiting(), 1U);
    house.tell(0, EngineLost{kLenderWent, true});
    EXPECT_EQ(house.core(1).queue().running() + house.core(1).queue().waiting(), 2U);
    house.work();
    EXPECT_EQ(house.seen, essay() + "node-1" + essay() + "node-1");
  }
}

TEST(NodeOutage, APlanThatAsksNobodyElseIsNotContinuedByOthers) {
  Household house(2);
  house.start_engines();
  house.ask(0, {.strategy = moa::Strategy::kMoa, .fan_out = 0});
  ASSERT_TRUE(house.work(1));
  EXPECT_EQ(house.failure(), "engine_unavailable: the engine is not running: " + kLenderWent);
}

TEST(NodeOutage, ANodeWithoutAModelAnswersWithEveryPlanThroughTheOthers) {
  for (const std::size_t nodes : {2U, 4U}) {
    for (const moa::Plan& plan : all_plans()) {
      SCOPED_TRACE(plan.strategy.name);
      Household house(nodes);
      house.tell(1, EngineLost{"no model", true});
      for (std::size_t i = 0; i < nodes; ++i) {
        if (i != 1) { house.start_engine(i); }
      }
      house.ask(1, plan);
      house.work();
      ASSERT_EQ(house.failure(), "");
      EXPECT_EQ(house.writer(), "head");
      const moa::RunTrace& trace = house.ends[0].trace.value();
      EXPECT_TRUE(std::ranges::none_of(trace.aggregations, &moa::ProposalTrace::own));
      EXPECT_TRUE(std::ranges::none_of(trace.layers.at(0).proposals, &moa::ProposalTrace::own));
      EXPECT_EQ(trace.remarks, std::vector<Sentence>());
    }
  }
}

TEST(NodeOutage, WithoutAModelAndAnybodyToAskTheClientHearsWhyAtOnce) {
  const std::string refusal = "engine_unavailable: the engine is not running: 2 GB are missing";
  Household alone(1);
  alone.tell(0, EngineLost{"2 GB are missing", true});
  for (const moa::Plan& plan : all_plans()) {
    alone.ask(0, plan);
    EXPECT_EQ(alone.failure(), refusal) << plan.strategy.name;
  }
  Household two(2);
  two.start_engine(1);
  two.tell(0, EngineLost{"2 GB are missing", true});
  two.ask_local(0);
  EXPECT_EQ(two.failure(), refusal);
  two.ask(0, {.layers = 0});
  EXPECT_EQ(two.failure(), refusal);
}

TEST(NodeOutage, TheHeadIsAskedAgainAndItsModelHasLostNoCredit) {
  Household house(2);
  house.start_engines();
  const moa::Source head{"head", model_key("head", ""), 14'000'000'000};
  const auto accuracy = [&] {
    const NodeCore& core = house.core(1);
    return core.reliability()
        .of(head, core.members().own_source(), document::Script::Latin)[moa::Wanted::Number]
        .accuracy;
  };
  const double before = accuracy();
  house.ask(1, {}, "How many are 17 and 25?");
  ASSERT_TRUE(house.work(0));
  EXPECT_DOUBLE_EQ(accuracy(), before);
  EXPECT_NE(house.core(0).why_no_model(), nullptr);
  house.start_engine(0);
  EXPECT_EQ(house.core(0).why_no_model(), nullptr);
  house.now = house.now + PeerTable::kBackoffMin;
  house.ask(1, {});
  house.work();
  EXPECT_EQ(house.writer(), "head");
}

}  // namespace
}  // namespace murmur::node
