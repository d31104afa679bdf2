#include "node/demands.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/node_core.h"

namespace murmur::node {
namespace {

/// A node with one slot and two places, and a peer with a larger model.
class Lines : public ::testing::Test {
 protected:
  Lines() { tell(EngineReady{.model = "small-1b"}); }

  static node::Setup setup() {
    std::vector<PeerDirectory::Entry> peers{
        {{NodeId{2}, "attic"}, {.model = "large", .parameters = 70'000'000'000}}};
    return {.self = {NodeId{1}, "desk"},
            .peers = std::make_shared<const PeerDirectory>(std::move(peers)),
            .queue_limits = {.jobs = 2}};
  }

  static prompt::Prompt question() {
    return {std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, "Why?"})};
  }

  void tell(const Input& input) {
    Effects out;
    node_.step(Instant(), input, out);
    node_.check_invariants();
    for (const Action& action : out.actions) {
      if (const auto* job = std::get_if<StartJob>(&action)) { jobs_.push_back(job->job); }
      if (const auto* job = std::get_if<CancelJob>(&action)) { cancelled_.push_back(job->job); }
      if (const auto* call = std::get_if<AskPeer>(&action)) { calls_.push_back(*call); }
      if (const auto* reply = std::get_if<ReplyEnd>(&action)) {
        const auto* const failure = std::get_if<Failure>(&reply->end);
        ends_[reply->request] += failure != nullptr ? to_string(failure->kind) : "answered";
      }
    }
  }

  RequestId ask(const moa::Plan& plan) {
    const RequestId request = requests_.next();
    tell(PromptSubmitted{request, {question()}, plan});
    return request;
  }
  RequestId line_for(const std::string& member) {
    return ask({.background = moa::Background{{member}}});
  }
  RequestId line_of_peer() {
    const RequestId request = requests_.next();
    tell(ProposalAsked{request, {.prompt = question(), .time_left = 9s, .is_background = true}});
    return request;
  }
  void finish(JobId job) {
    tell(Generated{job, {"Because."}});
    tell(JobEnded{job, prompt::GenerationEnd{}});
  }

  NodeCore node_{setup()};
  IdSequence<RequestId> requests_;
  std::vector<JobId> jobs_;
  std::vector<JobId> cancelled_;
  std::vector<AskPeer> calls_;
  std::map<RequestId, std::string> ends_;
};

TEST_F(Lines, WaitInTheirOrderAndAreNoLoad) {
  const RequestId first = line_for("desk");
  const RequestId second = line_of_peer();
  EXPECT_EQ(node_.load(Instant()), (wire::Load{.free_slots = 1}));
  ASSERT_EQ(jobs_.size(), 1U);
  finish(jobs_[0]);
  ASSERT_EQ(jobs_.size(), 2U);
  finish(jobs_[1]);
  EXPECT_EQ(ends_[first], "answered");
  EXPECT_EQ(ends_[second], "answered");
  EXPECT_TRUE(calls_.empty());
  EXPECT_TRUE(node_.idle());
}

TEST_F(Lines, OfPeersAreRefusedWhenTooManyWaitButThoseOfOwnRunsAreNot) {
  for (int i = 0; i < 3; ++i) { line_of_peer(); }
  EXPECT_TRUE(ends_.empty());
  EXPECT_EQ(ends_[line_of_peer()], "queue_full");
  EXPECT_EQ(ends_[line_for("desk")], "");
}

TEST_F(Lines, GiveWayToTheOwnerAtOnce) {
  const RequestId running = line_of_peer();
  const RequestId waiting = line_for("desk");
  const RequestId owners = ask({.layers = 0, .fan_out = 0});
  EXPECT_EQ(cancelled_, jobs_);
  EXPECT_EQ(ends_[running], "queue_full");
  EXPECT_EQ(ends_[waiting], "queue_full");
  EXPECT_EQ(ends_[line_for("desk")], "queue_full");
  tell(JobEnded{jobs_[0], Failure{FailureKind::Cancelled, ""}});
  ASSERT_EQ(jobs_.size(), 2U);
  finish(jobs_[1]);
  EXPECT_EQ(ends_[owners], "answered");
  EXPECT_TRUE(calls_.empty());
}

TEST_F(Lines, GoOnWhileAnotherMemberAnswersTheOwner) {
  line_for("desk");
  ask({});
  ASSERT_EQ(calls_.size(), 1U);
  EXPECT_FALSE(calls_[0].propose.is_background);
  EXPECT_TRUE(cancelled_.empty());
}

TEST_F(Lines, TellAPeerThatWasLostWithThemFromOneThatIsAway) {
  const RequestId lost = line_for("attic");
  tell(PeerFailed{calls_.at(0).call, "gone", {.sent = 500}});
  EXPECT_EQ(ends_[lost], to_string(FailureKind::EngineUnavailable));
}

TEST_F(Lines, AreNeverAnsweredByAMemberThatTheyDoNotName) {
  const RequestId refused = line_for("attic");
  const RequestId too_long = line_for("attic");
  const RequestId lost = line_for("attic");
  ASSERT_EQ(calls_.size(), 3U);
  EXPECT_TRUE(calls_[0].propose.is_background);
  tell(ProposalRefused{calls_[0].call, no_spare_time(), {}});
  tell(ProposalRefused{calls_[1].call, {FailureKind::ContextExceeded, "too long"}, {}});
  tell(PeerFailed{calls_[2].call, "gone", {}});
  EXPECT_EQ(ends_[refused], "queue_full");
  EXPECT_EQ(ends_[too_long], "context_length_exceeded");
  EXPECT_EQ(ends_[lost], "queue_full");
  EXPECT_EQ(ends_[line_for("attic")], "queue_full");  // it is down now
  EXPECT_EQ(calls_.size(), 3U);
  EXPECT_TRUE(jobs_.empty());
}

TEST_F(Lines, DoNotHoldUpADrain) {
  const RequestId here = line_for("desk");
  const RequestId there = line_for("attic");
  tell(DrainStarted{});
  tell(JobEnded{jobs_.at(0), Failure{FailureKind::Cancelled, ""}});
  EXPECT_EQ(ends_[here], "draining");
  EXPECT_EQ(ends_[there], "draining");
  EXPECT_TRUE(node_.idle());
}

}  // namespace
}  // namespace murmur::node
