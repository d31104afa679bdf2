#include <gtest/gtest.h>

#include "node/node_core.h"

// The form that a client requires of its answer (tools, a grammar) goes to the model that writes
// it.
namespace murmur::node {
namespace {

template <class T>
std::vector<T> of_kind(const Effects& effects) {
  std::vector<T> found;
  for (const Action& action : effects.actions) {
    if (const auto* one = std::get_if<T>(&action)) { found.push_back(*one); }
  }
  return found;
}

const prompt::ChatGeneration& chat_of(const StartJob& start) {
  return std::get<prompt::ChatGeneration>(*start.generation);
}

constexpr std::uint64_t kSmaller = 100'000'000;
constexpr std::uint64_t kLarger = 7'000'000'000;

prompt::Delta event_with(const char* text) {
  return {.text = text, .tokens = 1, .event = std::make_shared<const std::string>("{}")};
}

class FormTest : public testing::Test {
 protected:
  FormTest() { tell(EngineReady{"tiny", 4096}); }

  void tell(const Input& input) {
    out_.clear();
    now_ = now_ + 1ms;
    core_->step(now_, input, out_);
  }
  void submit(moa::Plan plan) {
    auto conversation = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, "Why?"});
    tell(PromptSubmitted{RequestId{1}, {{std::move(conversation)}, {}, form_}, plan});
  }
  /// The node's own model has one billion parameters.
  void start_with_peer(std::uint64_t parameters) {
    core_ = std::make_unique<NodeCore>(node::Setup{
        .self = {NodeId{1}, "attic"},
        .peers = std::make_shared<const PeerDirectory>(std::vector<PeerDirectory::Entry>{
            {{NodeId{2}, "cellar"}, {.model = "other", .parameters = parameters}}})});
    tell(EngineReady{"own-1b", 4096});
  }
  [[nodiscard]] CallId called() const { return of_kind<AskPeer>(out_).at(0).call; }
  [[nodiscard]] std::string sent() const {
    std::string text;
    for (const ReplyPiece& piece : of_kind<ReplyPiece>(out_)) { text += piece.delta.text; }
    return text;
  }
  [[nodiscard]] StartJob started() const {
    const auto jobs = of_kind<StartJob>(out_);
    EXPECT_EQ(jobs.size(), 1U);
    return jobs.empty() ? StartJob{} : jobs[0];
  }

  std::unique_ptr<NodeCore> core_ =
      std::make_unique<NodeCore>(node::Setup{.self = {NodeId{1}, "attic"}});
  Instant now_ = Instant(0s);
  Effects out_;
  prompt::AnswerFormPtr form_ =
      std::make_shared<const prompt::AnswerForm>(prompt::AnswerForm{R"("tools":[{}])"});
};

TEST_F(FormTest, GoesToTheAggregatorAndToNoProposer) {
  submit({.strategy = moa::Strategy::kMoa, .layers = 1, .fan_out = 0});
  const StartJob proposal = started();
  EXPECT_EQ(chat_of(proposal).form, nullptr);
  tell(Generated{proposal.job, {.text = "42", .tokens = 1}});
  tell(JobEnded{proposal.job, prompt::GenerationEnd{}});
  EXPECT_EQ(chat_of(started()).form, form_);
}

TEST_F(FormTest, AlsoAppliesWhenANodeAnswersAlone) {
  submit({.layers = 0});
  EXPECT_EQ(chat_of(started()).form, form_);
}

TEST_F(FormTest, SeveralAnswersTakeAsManyPlaces) {
  NodeCore core{node::Setup{.self = {NodeId{1}, "attic"}, .queue_limits = {.jobs = 8}}};
  const auto submit_with = [&](std::uint64_t request, std::uint32_t choices) {
    auto conversation = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, "Why?"});
    auto form = std::make_shared<const prompt::AnswerForm>(prompt::AnswerForm{"", choices});
    out_.clear();
    core.step(now_, PromptSubmitted{RequestId{request}, {{conversation}, {}, form}, {.layers = 0}},
              out_);
    core.check_invariants();
    const auto ends = of_kind<ReplyEnd>(out_);
    return ends.empty() ? "taken" : std::string(to_string(std::get<Failure>(ends[0].end).kind));
  };
  EXPECT_EQ(submit_with(1, 5), "taken");
  EXPECT_EQ(submit_with(2, 4), "queue_full");
  EXPECT_EQ(submit_with(3, 3), "taken");
  EXPECT_EQ(submit_with(4, 9), "bad_request");
  core.step(now_, RequestAbandoned{RequestId{1}}, out_);
  EXPECT_EQ(submit_with(5, 5), "taken");
}

TEST_F(FormTest, AnEventWithoutTextReachesTheClient) {
  submit({.layers = 0});
  prompt::Delta call;
  call.event = std::make_shared<const std::string>("{}");
  call.choice = 2;
  tell(Generated{started().job, call});
  const auto pieces = of_kind<ReplyPiece>(out_);
  ASSERT_EQ(pieces.size(), 1U);
  EXPECT_EQ(pieces[0].delta.event, call.event);
  EXPECT_EQ(pieces[0].delta.choice, 2U);
}

TEST_F(FormTest, ARunReportsItsPathOrItsFailure) {
  submit({.layers = 0});
  const JobId job = started().job;
  tell(JobEnded{job, Failure{FailureKind::EngineFailed, "killed"}});
  for (const Notice& notice : out_.notices) {
    if (const auto* ended = std::get_if<RunEnded>(&notice)) {
      EXPECT_FALSE(ended->answered);
      EXPECT_EQ(ended->failure, FailureKind::EngineFailed);
      return;
    }
  }
  FAIL() << "nothing was said";
}

TEST_F(FormTest, ARefusalOfTheOwnEngineEndsTheRunWithoutBlamingPeers) {
  start_with_peer(kSmaller);
  submit({.strategy = moa::Strategy::kMoa, .layers = 2, .fan_out = 1});
  EXPECT_EQ(of_kind<AskPeer>(out_).size(), 1U);
  tell(JobEnded{started().job, Failure{FailureKind::BadRequest, "a cut tool call"}});
  const auto ends = of_kind<ReplyEnd>(out_);
  ASSERT_EQ(ends.size(), 1U);
  EXPECT_EQ(std::get<Failure>(ends[0].end).message, "a cut tool call");
  EXPECT_EQ(of_kind<CancelCall>(out_).size(), 1U);
  for (const Notice& notice : out_.notices) {
    EXPECT_FALSE(std::holds_alternative<PeerMarkedDown>(notice));
  }
}

TEST_F(FormTest, AToolCallThatIsHeldBackDoesNotCountAsReadingThePrompt) {
  submit({.layers = 0});
  const JobId job = started().job;
  now_ = now_ + 4999ms;
  tell(JobEnded{job, prompt::GenerationEnd{.timings = {.decode_time = 3s}}});
  const auto end = of_kind<ReplyEnd>(out_).at(0).end;
  EXPECT_EQ(std::get<0>(end).timings.ttft, 2s);
}

TEST_F(FormTest, AWholeAnswerBeginsAgainIfThePeerDies) {
  start_with_peer(kLarger);
  submit({.streams = false});
  const CallId call = called();
  tell(ProposalText{call, event_with("[1,")});
  EXPECT_EQ(sent(), "");
  tell(PeerFailed{call, "gone"});
  const StartJob own = started();
  EXPECT_EQ(chat_of(own).form, form_);
  tell(Generated{own.job, event_with("[2]")});
  tell(JobEnded{own.job, prompt::GenerationEnd{}});
  EXPECT_EQ(sent(), "[2]");
}

TEST_F(FormTest, AWholeAnswerBeginsAgainIfTheOwnEngineDies) {
  start_with_peer(kSmaller);
  submit({.streams = false});
  const JobId job = started().job;
  tell(Generated{job, event_with("[1,")});
  EXPECT_EQ(sent(), "");
  tell(JobEnded{job, Failure{FailureKind::EngineFailed, "killed"}});
  EXPECT_EQ(of_kind<AskPeer>(out_).at(0).propose.prompt.conversation->size(), 1U);
  const CallId call = called();
  tell(ProposalText{call, event_with("[2]")});
  tell(ProposalEnded{call});
  EXPECT_EQ(sent(), "[2]");
}

TEST_F(FormTest, APeerMayReadALongPromptForMinutesAndTheClientSeesHowFarItIs) {
  start_with_peer(kLarger);
  submit({.trace = moa::TraceLevel::Stream});
  const CallId call = called();
  for (std::uint32_t minute = 1; minute <= 5; ++minute) {
    now_ = now_ + 60s;
    tell(ProposalText{call, {.prefill = prompt::Prefill{minute * 256, 2000}}});
    ASSERT_TRUE(of_kind<CancelCall>(out_).empty());
    EXPECT_EQ(of_kind<ReplyProgress>(out_).at(0).progress.prefill->processed, minute * 256);
  }
}

TEST_F(FormTest, AStreamHasNotBegunWhileThePromptIsRead) {
  start_with_peer(kSmaller);
  submit({});
  const JobId job = started().job;
  tell(Generated{job, {.prefill = prompt::Prefill{256, 2000}}});
  tell(JobEnded{job, Failure{FailureKind::EngineFailed, "killed"}});
  EXPECT_EQ(of_kind<AskPeer>(out_).size(), 1U);
}

TEST_F(FormTest, APeerThatRepeatsItsProgressDoesNotFloodTheClient) {
  start_with_peer(kLarger);
  submit({.trace = moa::TraceLevel::Stream});
  const ProposalText progress{called(), {.prefill = prompt::Prefill{256, 2000}}};
  tell(progress);
  tell(progress);
  EXPECT_TRUE(of_kind<ReplyProgress>(out_).empty());
}

TEST_F(FormTest, APeerLearnsWhenItsJobLeavesTheQueue) {
  submit({.layers = 0});
  const StartJob first = started();
  tell(ProposalAsked{RequestId{2},
                     {.prompt = chat_of(first).prompt, .time_left = 60s, .is_answer = true}});
  EXPECT_TRUE(of_kind<ReplyPiece>(out_).empty());
  tell(JobEnded{first.job, prompt::GenerationEnd{}});
  EXPECT_TRUE(of_kind<ReplyPiece>(out_).at(0).delta.prefill);
}

TEST_F(FormTest, APeerThatThinksWithoutEndLosesTheAnswerToAnother) {
  form_ = nullptr;
  start_with_peer(kLarger);
  submit({});
  const CallId call = called();
  const prompt::Delta thought{.reasoning = std::string(moa::kThoughtBytesMax / 2, 'm')};
  tell(ProposalText{call, thought});
  tell(ProposalText{call, thought});
  EXPECT_TRUE(of_kind<CancelCall>(out_).empty());
  tell(ProposalText{call, thought});
  EXPECT_EQ(of_kind<CancelCall>(out_).size(), 1U);
  EXPECT_EQ(of_kind<StartJob>(out_).size(), 1U);
}

}  // namespace
}  // namespace murmur::node
