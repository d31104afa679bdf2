// A node whose peers gossip found: which of them it asks, and what it announces.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "node/cluster_test_support.h"
#include "node/node_core.h"
#include "node/referee_test_support.h"

namespace murmur::node {
namespace {

using membership::NodeMeta;

/// A model that was trained to aggregate, so that every peer is asked.
const EngineReady kSmall{.model = "small",
                         .context_tokens = 4096,
                         .parameters = 1'000'000,
                         .model_hash = "00ff",
                         .aggregates = true};

/// The node "attic", number 1. The test controls its time and its neighbours.
class ClusterNodeTest : public testing::Test {
 protected:
  ClusterNodeTest() { start({}); }

  void start(std::vector<Identity> named, Sharing sharing = Sharing(), bool own_work_only = false,
             const ClusterEntered& entered = test::entered("attic", 1)) {
    core_ = std::make_unique<NodeCore>(node::Setup{.self = {NodeId{1}, "attic"},
                                                   .peers = directory_of(std::move(named)),
                                                   .queue_limits = {},
                                                   .slots = 1,
                                                   .seed = 1,
                                                   .records = &records_,
                                                   .signatures = &signatures_,
                                                   .own_work_only = own_work_only,
                                                   .sharing = std::move(sharing)});
    referee_ = test::Referee(1);  // a new core uses the same ids again
    referee_.engine_is(true);
    tell(entered);
    tell(kSmall);
  }

  void tell(const Input& fact) {
    effects_.clear();
    core_->step(now_, fact, effects_);
    referee_.watch(effects_);
    core_->check_invariants();
    EXPECT_GT(core_->next_deadline().at, now_);
  }
  void gossip(const gossip::Message& message) {
    tell(GossipHeard{membership::DatagramHeard{test::endpoint(99), std::span(&message, 1)}});
  }
  /// `signer` is the member whose key signs the record, if that is another.
  void alive(const std::string& name, unsigned char number, const NodeMeta& meta,
             std::optional<unsigned char> signer = std::nullopt) {
    const membership::Stamp stamp{++incarnation_, test::endpoint(number)};
    const std::string bytes = test::signed_meta(name, signer.value_or(number), meta, stamp);
    gossip(gossip::Alive{stamp.incarnation, name, stamp.endpoint, bytes, {}});
  }
  void says_goodbye(const std::string& name) {
    membership::Checksums own(core_->cluster()->peer_info(name)->meta->public_key.front());
    const std::string signature = own.sign(membership::goodbye_text(name, incarnation_));
    gossip(gossip::Dead{incarnation_, name, name, signature});
  }
  void meet(const std::string& name, unsigned char number) {
    alive(name, number, test::meta_of(number));
  }
  void wake_until(Instant end) {
    while (core_->next_deadline().at <= end) {
      now_ = core_->next_deadline().at;
      tell(DeadlineReached{});
    }
    now_ = end;
  }

  /// Returns the orders of the last step.
  template <class Order>
  std::vector<Order> orders() const {
    std::vector<Order> found;
    for (const Action& action : effects_.actions) {
      if (const auto* order = std::get_if<Order>(&action)) { found.push_back(*order); }
    }
    return found;
  }

  template <class News>
  std::vector<News> notices() const {
    std::vector<News> found;
    for (const Notice& notice : effects_.notices) {
      if (const auto* news = std::get_if<News>(&notice)) { found.push_back(*news); }
    }
    return found;
  }

  /// Submits a prompt and returns the names of the peers that are asked.
  std::set<std::string> ask(std::uint32_t fan_out) {
    const RequestId request = requests_.next();
    referee_.request_opened(request);
    moa::Plan plan;
    plan.fan_out = fan_out;
    plan.choice = choice_;
    plan.trace = moa::TraceLevel::Final;
    tell(PromptSubmitted{request, {{conversation_}}, plan});
    std::set<std::string> names;
    for (const AskPeer& asked : orders<AskPeer>()) {
      names.insert(core_->peers().name(asked.peer));
    }
    return names;
  }

  /// Returns this node's metadata as others see it.
  NodeMeta announced() {
    const auto* self = core_->cluster()->membership().find("attic");
    const auto read = membership::decode_node_meta("attic", self->record->meta, signatures_);
    EXPECT_TRUE(read && read->genuine);
    return read->meta;
  }

  membership::Checksums signatures_{1};
  membership::RecordPool records_;
  std::unique_ptr<NodeCore> core_;
  test::Referee referee_{1};
  Effects effects_;
  Instant now_{1s};
  std::uint32_t incarnation_ = 0;
  moa::PeerChoice choice_ = moa::PeerChoice::Uniform;
  IdSequence<RequestId> requests_;
  prompt::ConversationPtr conversation_ =
      std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "Why?"});
};

/// The node has a small model, and "desk" a far larger one.
class ClusterWithBetterMember : public ClusterNodeTest {
 protected:
  ClusterWithBetterMember() {
    tell(EngineReady{.model = "small", .parameters = 100'000'000, .model_hash = "00aa"});
    meet_with("desk", 2, 30'000'000'000);
  }

  void meet_with(const std::string& name, unsigned char number, std::uint64_t parameters) {
    NodeMeta meta = test::meta_of(number, name + "-model");
    meta.parameters = parameters;
    alive(name, number, meta);
  }

  /// Lets the own model write the answer that it was just asked for, and returns the remarks.
  std::vector<Sentence> remarks_on_own_answer() {
    const JobId job = orders<StartJob>().at(0).job;
    tell(Generated{job, {"Because.", {}, 2, nullptr}});
    referee_.job_ended(job);
    tell(JobEnded{job, prompt::GenerationEnd{}});
    return orders<ReplyEnd>().at(0).trace.value().remarks;
  }
  std::vector<Sentence> next_remarks(std::uint32_t fan_out = 3) {
    EXPECT_TRUE(ask(fan_out).empty());
    return remarks_on_own_answer();
  }

  const std::vector<Sentence> away_{"desk knows more, but is away, so attic answered"};
};

TEST_F(ClusterWithBetterMember, SkipsAWriterWhoseModelWentAfterItWasChosen) {
  meet_with("shed", 3, 7'000'000'000);
  const RequestId request = requests_.next();
  referee_.request_opened(request);
  const moa::Plan plan{.strategy = moa::Strategy::kMoa, .aggregator = moa::Aggregator::Strongest};
  tell(PromptSubmitted{request, {{conversation_}}, plan});
  const JobId own = orders<StartJob>().at(0).job;
  for (const AskPeer& asked : orders<AskPeer>()) {
    tell(ProposalText{asked.call, {"Because."}});
    referee_.call_ended(asked.call);
    tell(ProposalEnded{asked.call, {}, {}});
  }
  referee_.job_ended(own);
  tell(JobEnded{own, prompt::GenerationEnd{}});
  const AskPeer synthesis = orders<AskPeer>().at(0);
  ASSERT_EQ(core_->peers().name(synthesis.peer), "desk");
  alive("shed", 3, test::meta_of(3, ""));
  referee_.call_ended(synthesis.call);
  tell(PeerFailed{synthesis.call, "it is silent", {}});
  EXPECT_TRUE(orders<AskPeer>().empty());
  EXPECT_EQ(orders<StartJob>().size(), 1U);
}

TEST_F(ClusterWithBetterMember, WaitsForAFarLargerModelThatWritesOneTokenASecond) {
  NodeMeta meta = test::meta_of(2, "desk-model");
  meta.parameters = 30'000'000'000;
  meta.decode_tokens_per_s = 1;
  alive("desk", 2, meta);
  // Members that are new are compared on such a question, in a layer of at most two minutes.
  conversation_ = std::make_shared<const prompt::Conversation>(
      1, prompt::Message{prompt::Role::User, "How many are 17 and 25?"});
  ASSERT_EQ(ask(3), std::set<std::string>{"desk"});
  EXPECT_TRUE(orders<StartJob>().empty());
  const CallId call = referee_.open_calls().begin()->first;
  for (int token = 0; token < 400; ++token) {
    now_ = now_ + 1s;
    alive("desk", 2, meta);  // nobody answers the probes here
    tell(ProposalText{call, {.text = std::to_string(token * token) + " ", .tokens = 1}});
    ASSERT_EQ(orders<ReplyPiece>().size(), 1U) << token;
  }
}

TEST_F(ClusterWithBetterMember, AnAnswerSaysThatItFailedAndTheNextThatItIsAway) {
  ASSERT_EQ(ask(3), std::set<std::string>{"desk"});
  says_goodbye("desk");
  EXPECT_EQ(remarks_on_own_answer(),
            std::vector<Sentence>{"desk knows more, but gave no answer, so attic answered"});
  EXPECT_EQ(next_remarks(), away_);
}

TEST_F(ClusterWithBetterMember, ASmallModelIsMissedBesideATinyOne) {
  meet_with("desk", 2, 500'000'000);
  says_goodbye("desk");
  EXPECT_EQ(next_remarks(), away_);
}

TEST_F(ClusterWithBetterMember, ItIsMissedWhileSuspect) {
  gossip(gossip::Suspect{incarnation_, "desk", "shed"});
  EXPECT_EQ(next_remarks(), away_);
}

TEST_F(ClusterWithBetterMember, ItIsNotCalledAwayWhileOnlyItsEngineFails) {
  ASSERT_EQ(ask(3), std::set<std::string>{"desk"});
  const CallId call = referee_.open_calls().begin()->first;
  referee_.call_ended(call);
  tell(ProposalRefused{call, {FailureKind::EngineUnavailable, "loading"}, {}});
  const std::vector<Sentence> failed{"desk knows more, but gave no answer, so attic answered"};
  EXPECT_EQ(remarks_on_own_answer(), failed);
  EXPECT_EQ(next_remarks(), failed);
}

TEST_F(ClusterWithBetterMember, ItIsNotMissedIfItsContextIsTooSmall) {
  NodeMeta meta = test::meta_of(2, "desk-model");
  meta.parameters = 30'000'000'000;
  meta.context_tokens = 16;
  alive("desk", 2, meta);
  says_goodbye("desk");
  EXPECT_TRUE(next_remarks().empty());
}

TEST_F(ClusterWithBetterMember, ItIsMissedForADay) {
  says_goodbye("desk");
  now_ = now_ + (Absences::kMissedFor - 1s);
  EXPECT_EQ(next_remarks(), away_);
  now_ = now_ + 1s;
  EXPECT_TRUE(next_remarks().empty());
}

TEST_F(ClusterWithBetterMember, ItIsNotMissedOnceItIsRemoved) {
  says_goodbye("desk");
  tell(GossipHeard{membership::MemberRemoved{"desk"}});
  EXPECT_TRUE(next_remarks().empty());
}

TEST_F(ClusterWithBetterMember, ItIsNotMissedByAQuestionForTheOwnModel) {
  says_goodbye("desk");
  EXPECT_TRUE(next_remarks(0).empty());
}

TEST_F(ClusterWithBetterMember, AMemberThatKnowsNoMoreIsNotMissed) {
  tell(GossipHeard{membership::MemberRemoved{"desk"}});
  meet_with("pi", 3, 100'000'000);
  says_goodbye("pi");
  EXPECT_TRUE(next_remarks().empty());
}

TEST_F(ClusterNodeTest, AsksPeersThatGossipFound) {
  meet("cellar", 2);
  const auto attached = orders<AttachPeer>();
  ASSERT_EQ(attached.size(), 1U);
  EXPECT_EQ(attached[0].name, "cellar");
  EXPECT_EQ(attached[0].url, "https://10.0.0.2:8412");
  EXPECT_EQ(attached[0].public_key, std::string(32, '\2'));
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, DoesNotAskMembersWithoutAModel) {
  alive("loading", 3, test::meta_of(3, ""));
  EXPECT_TRUE(ask(3).empty());
}

TEST_F(ClusterNodeTest, DoesNotAskAMemberWithAForgedRecord) {
  alive("cellar", 2, test::meta_of(2), 7);  // another's signature
  EXPECT_TRUE(orders<AttachPeer>().empty());
  EXPECT_TRUE(ask(3).empty());
  EXPECT_EQ(core_->cluster()->peer_info("cellar"), nullptr);
}

TEST_F(ClusterNodeTest, AnotherKeyCannotTakeOverAName) {
  meet("cellar", 2);
  NodeMeta impostor = test::meta_of(7);
  alive("cellar", 2, impostor, 7);  // signed, but not by its owner
  EXPECT_TRUE(orders<AttachPeer>().empty());
  EXPECT_EQ(core_->cluster()->peer_info("cellar")->meta->public_key, std::string(32, '\2'));
  EXPECT_TRUE(ask(3).empty()) << "it has to show that it is still at that address";
  meet("cellar", 2);
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AnotherNodeWithItsNameIsNotMistakenForItself) {
  meet("cellar", 2);
  for (int i = 0; i < 10; ++i) {
    alive("attic", 9, test::meta_of(9));
    wake_until(now_ + 10s);
    EXPECT_EQ(core_->cluster()->membership().find("attic")->state, membership::NodeState::Alive);
  }
}

TEST_F(ClusterNodeTest, ReportsAFailedCallEvenIfItsPeerGoesInTheSameStep) {
  meet("cellar", 2);
  ASSERT_EQ(ask(1).size(), 1U);
  gossip(gossip::Suspect{incarnation_, "cellar", "shed"});
  now_ = now_ + 600s;  // past the suspicion's deadline, which was not reported
  const CallId call = referee_.open_calls().begin()->first;
  referee_.call_ended(call);
  tell(PeerFailed{call, "it is silent", {}});
  ASSERT_EQ(notices<PeerMarkedDown>().size(), 1U);
  EXPECT_EQ(notices<PeerMarkedDown>()[0].name, "cellar");
  EXPECT_EQ(orders<DetachPeer>().size(), 1U);
}

TEST_F(ClusterNodeTest, TellsOthersOfAJobThatTakesLong) {
  (void)ask(1);
  EXPECT_EQ(core_->load(now_ + 90s).wait_estimate, 90s);
}

TEST_F(ClusterNodeTest, WithoutAnEngineOffersNothing) {
  tell(EngineLost{"killed"});
  EXPECT_EQ(announced().model, "small");  // a restart follows
  EXPECT_EQ(core_->load(now_).free_slots, 0U);
  tell(EngineLost{"no such file"});
  wake_until(now_ + 10s);
  EXPECT_EQ(announced().model, "");
  tell(kSmall);
  wake_until(now_ + 10s);
  EXPECT_EQ(announced().model, "small");
}

TEST_F(ClusterNodeTest, AnnouncesALastingLossAndTheReturnOfItsModelWithinASecond) {
  tell(EngineLost{"a lender went", true});
  wake_until(now_ + 1s);
  EXPECT_EQ(announced().model, "");
  tell(kSmall);
  wake_until(now_ + 1s);
  EXPECT_EQ(announced().model, "small");
}

TEST_F(ClusterNodeTest, AnnouncesWhatItLendsAndLacksWithoutAModel) {
  constexpr std::uint64_t kGiB = 1U << 30U;
  start({}, Sharing(), true);
  tell(EngineReady{.model = "small", .on_gpu = true});
  wake_until(now_ + 10s);
  for (const auto word : {membership::kOwnWorkOnly, membership::kOnGpu}) {
    EXPECT_TRUE(announced().has_feature(word)) << word;
  }
  tell(EngineLost{"memory is missing", true});
  membership::MemoryFacts facts{{true, 4 * kGiB, 9'000'000'000}, {.missing_bytes = kGiB}};
  tell(LendingChanged{facts.lending});
  tell(SplitChanged{facts.split});
  wake_until(now_ + 1s);
  EXPECT_EQ(announced().memory, facts);

  tell(LendingChanged{{true, 4 * kGiB - kGiB / 100, 9'000'000'000}});
  wake_until(now_ + 60s);
  EXPECT_EQ(announced().memory, facts) << "free memory never stands still";

  facts.lending.lease = membership::LeaseFacts{"0123abcd", 12, kGiB};
  tell(LendingChanged{facts.lending});
  EXPECT_EQ(announced().memory, facts);
}

TEST_F(ClusterNodeTest, AsksAMemberOnlyWhileItHasAModel) {
  const auto announce = [&](const char* model) { alive("cellar", 2, test::meta_of(2, model)); };
  announce("");
  EXPECT_TRUE(ask(3).empty());
  announce("tiny");
  ASSERT_EQ(ask(3), std::set<std::string>{"cellar"});
  const CallId call = referee_.open_calls().begin()->first;
  referee_.call_ended(call);
  tell(ProposalRefused{call, {FailureKind::EngineUnavailable, "a lender went"}, {}});
  announce("");
  announce("tiny");
  EXPECT_EQ(core_->peers().up(now_).size(), 1U) << "its failure is forgotten";
}

TEST_F(ClusterNodeTest, TheGoodbyeOfAMemberEndsItsCalls) {
  meet("cellar", 2);
  meet("shed", 3);
  ASSERT_EQ(ask(3), (std::set<std::string>{"cellar", "shed"}));
  ASSERT_EQ(referee_.open_calls().size(), 2U);
  says_goodbye("shed");
  EXPECT_EQ(orders<CancelCall>().size(), 1U);
  EXPECT_EQ(orders<DetachPeer>().size(), 1U);
  EXPECT_EQ(referee_.open_calls().size(), 1U);
  EXPECT_EQ(core_->runs_active(), 1U);  // it continues with the other proposals
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, ALayerOfGoneMembersClosesAtOnce) {
  meet("cellar", 2);
  ASSERT_EQ(ask(1).size(), 1U);
  const JobId own = *referee_.running().begin();
  referee_.job_ended(own);
  tell(Generated{own, {"An answer.", {}, 2, nullptr}});
  tell(JobEnded{own, prompt::GenerationEnd{}});
  EXPECT_TRUE(orders<ReplyEnd>().empty());
  says_goodbye("cellar");
  EXPECT_FALSE(orders<StartJob>().empty() && orders<ReplyEnd>().empty());
}

TEST_F(ClusterNodeTest, ASuspectIsNotAskedUntilItRecovers) {
  meet("cellar", 2);
  gossip(gossip::Suspect{incarnation_, "cellar", "shed"});
  EXPECT_TRUE(ask(3).empty());
  meet("cellar", 2);
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AMemberThatIsAccusedAgainAndAgainIsStillAsked) {
  meet("cellar", 2);
  gossip(gossip::Suspect{incarnation_, "cellar", "shed"});
  meet("cellar", 2);
  gossip(gossip::Suspect{incarnation_, "cellar", "shed"});
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AMemberThatWorksOnlyForItselfIsNoPeer) {
  meet("cellar", 2);
  ASSERT_EQ(ask(3).size(), 1U);
  NodeMeta meta = test::meta_of(2);
  meta.features = "own";
  alive("cellar", 2, meta);
  EXPECT_EQ(orders<CancelCall>().size(), 1U);
  EXPECT_EQ(core_->peers().size(), 0U);
  EXPECT_EQ(core_->background_members(now_, {}).size(), 1U);
}

TEST_F(ClusterNodeTest, ANodeThatWorksOnlyForItselfSaysSoAndRefusesEveryKindOfWork) {
  start({}, Sharing(), true);
  EXPECT_TRUE(announced().has_feature(membership::kOwnWorkOnly));
  for (int kind = 0; kind < 3; ++kind) {
    wire::Propose propose{.prompt = {conversation_}, .time_left = 60s};
    propose.is_spare = kind == 1;
    propose.is_background = kind == 2;
    const RequestId request = requests_.next();
    referee_.request_opened(request);
    tell(ProposalAsked{request, propose});
    EXPECT_TRUE(std::holds_alternative<Failure>(orders<ReplyEnd>().at(0).end));
    EXPECT_TRUE(orders<StartJob>().empty());
  }
  meet("cellar", 2);
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"}) << "it may still ask others";
}

TEST_F(ClusterNodeTest, OnlyItsAudienceBecomesItsPeers) {
  start({{NodeId{2}, "garage"}, {NodeId{3}, "cloud"}},
        Sharing(Sharing::Names{"cellar", "garage", "nobody"}));
  meet("cellar", 2);
  meet("shed", 3);
  meet("cloud", 4);
  EXPECT_EQ(core_->peers().size(), 2U);
  EXPECT_EQ(ask(8), (std::set<std::string>{"cellar", "garage"}));
}

TEST_F(ClusterNodeTest, AMemberWithAnotherProtocolGetsNoWorkUntilItIsUpgraded) {
  membership::NodeMeta meta = test::meta_of(2);
  for (const std::uint32_t protocol : {0U, membership::kProtocol + 1}) {
    meta.protocol = protocol;
    alive("cellar", 2, meta);
    EXPECT_EQ(core_->cluster()->peer_info("cellar")->meta->protocol, protocol);
    EXPECT_EQ(core_->peers().size(), 0U);
  }
  meet("cellar", 2);
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AMemberWithAnOutsideServerIsAskedOnlyWithConsent) {
  start({}, Sharing({}, {"shed"}));
  const auto moves_out = [&](const std::string& name, unsigned char number) {
    meet(name, number);
    membership::NodeMeta meta = test::meta_of(number);
    meta.is_outside = true;
    alive(name, number, meta);
  };
  moves_out("cellar", 2);
  moves_out("shed", 3);
  EXPECT_EQ(ask(3), std::set<std::string>{"shed"});
  EXPECT_TRUE(orders<AskPeer>().at(0).propose.custody.may_leave_home);
}

TEST_F(ClusterNodeTest, ANameInItsAudienceDoesNotPassToAnotherKey) {
  start({}, Sharing(Sharing::Names{"cellar"}));
  meet("cellar", 2);
  tell(GossipHeard{membership::MemberRemoved{"cellar"}});  // any member can order this
  ClusterEntered again = test::entered("attic", 1);
  again.audience_keys = core_->sharing().keys();
  start({}, Sharing(Sharing::Names{"cellar"}), false, again);
  meet("cellar", 7);
  EXPECT_NE(core_->cluster()->peer_info("cellar"), nullptr);
  EXPECT_EQ(core_->peers().size(), 0U);
  says_goodbye("cellar");
  tell(GossipHeard{membership::DeviceAdmitted{"cellar"}});
  meet("cellar", 8);
  EXPECT_NE(core_->cluster()->peer_info("cellar"), nullptr);
  EXPECT_EQ(core_->peers().size(), 0U);
}

TEST_F(ClusterNodeTest, APeerThatLeftIsNotAskedUntilItComesBack) {
  meet("cellar", 2);
  says_goodbye("cellar");
  EXPECT_EQ(orders<DetachPeer>().size(), 1U);
  EXPECT_TRUE(ask(3).empty());
  meet("cellar", 2);
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AMemberIsAwayUntilItComesBackEvenIfItIsForgotten) {
  meet("cellar", 2);
  says_goodbye("cellar");
  wake_until(now_ + 60s);
  EXPECT_EQ(core_->cluster()->membership().find("cellar"), nullptr);
  EXPECT_EQ(core_->cluster()->away().size(), 1U);
  EXPECT_EQ(core_->cluster()->away().at("cellar")->name, "cellar");
  meet("cellar", 2);
  EXPECT_TRUE(core_->cluster()->away().empty());
}

TEST_F(ClusterNodeTest, APeerThatMovedIsAskedAtItsNewAddress) {
  meet("cellar", 2);
  ASSERT_EQ(ask(1).size(), 1U);
  NodeMeta moved = test::meta_of(2);
  moved.peer_url = "https://10.0.0.2:9000";
  alive("cellar", 2, moved);
  EXPECT_EQ(orders<CancelCall>().size(), 1U);
  ASSERT_EQ(orders<AttachPeer>().size(), 1U);
  EXPECT_EQ(orders<AttachPeer>()[0].url, "https://10.0.0.2:9000");
}

TEST_F(ClusterNodeTest, AChangeOfSpeedCancelsNoCall) {
  meet("cellar", 2);
  ASSERT_EQ(ask(1).size(), 1U);
  NodeMeta faster = test::meta_of(2);
  faster.decode_tokens_per_s = 50;
  faster.own_percent = 30;
  alive("cellar", 2, faster);
  EXPECT_TRUE(orders<CancelCall>().empty());
  EXPECT_TRUE(orders<AttachPeer>().empty());
  EXPECT_EQ(core_->peers().up(now_).front().traits.capacity, (moa::Capacity{50, 0.3}));
}

TEST_F(ClusterNodeTest, APeerNamedByHandKeepsTheUsersSettings) {
  start({{NodeId{2}, "cellar"}});
  meet("cellar", 2);
  EXPECT_TRUE(orders<AttachPeer>().empty());
  says_goodbye("cellar");
  EXPECT_TRUE(orders<DetachPeer>().empty());
  EXPECT_EQ(ask(3), std::set<std::string>{"cellar"});
}

TEST_F(ClusterNodeTest, AnnouncesItsModelAsSoonAsItIsLoaded) {
  const NodeMeta meta = announced();
  EXPECT_EQ(meta.model, "small");
  EXPECT_EQ(meta.model_hash, "00ff");
  EXPECT_EQ(meta.context_tokens, 4096U);
  EXPECT_EQ(meta.peer_url, "https://10.0.0.1:8412");
}

TEST_F(ClusterNodeTest, AnnouncesAModelThatWasLoadedBeforeItEntered) {
  core_ = std::make_unique<NodeCore>(
      node::Setup{.self = {NodeId{1}, "attic"}, .records = &records_, .signatures = &signatures_});
  tell(kSmall);
  tell(test::entered("attic", 1));
  EXPECT_EQ(announced().model, "small");
}

TEST_F(ClusterNodeTest, ASlowStartIsNotALateProbe) {
  now_ = now_ + 60s;
  start({});
  meet("cellar", 2);
  wake_until(now_ + 5s);
  EXPECT_EQ(core_->cluster()->probe_late_max(), 0s);
}

TEST_F(ClusterNodeTest, AnnouncesItsNewAddress) {
  meet("cellar", 2);
  tell(ClusterMoved{test::endpoint(77), "https://10.0.0.77:8412"});
  wake_until(now_ + 20s);
  EXPECT_EQ(announced().peer_url, "https://10.0.0.77:8412");
  EXPECT_EQ(core_->cluster()->membership().find("attic")->record->endpoint, test::endpoint(77));
}

TEST_F(ClusterNodeTest, AnnouncesANewDisplayNameAtOnceAndKeepsIt) {
  ask(0);  // its load is news that has to wait
  tell(DeviceRenamed{"客廳電腦"});
  EXPECT_EQ(announced().device.display_name, "客廳電腦");
  wake_until(now_ + 20s);
  EXPECT_EQ(announced().device.display_name, "客廳電腦");
  EXPECT_EQ(announced().model, "small");
  tell(DeviceRenamed{""});
  EXPECT_EQ(announced().device.display_name, "");
}

TEST_F(ClusterNodeTest, AnnouncesItsSpeedAfterAWhile) {
  ask(0);
  const JobId job = *referee_.running().begin();
  now_ = now_ + 1s;
  tell(Generated{job, {"An answer.", {}, 1, nullptr}});
  now_ = now_ + 1s;
  referee_.job_ended(job);
  tell(JobEnded{job, prompt::GenerationEnd{.usage = {50, 21}}});
  EXPECT_EQ(announced().decode_tokens_per_s, 0U);  // the last announcement was a moment ago
  wake_until(now_ + 10s);
  EXPECT_EQ(announced().decode_tokens_per_s, 20U);
  EXPECT_EQ(announced().prefill_tokens_per_s, 50U);
}

TEST_F(ClusterNodeTest, AnnouncesWithinSecondsThatItBecameSlow) {
  ask(0);
  const JobId job = *referee_.running().begin();
  const auto write = [&](int tokens, Duration each) {
    for (int i = 0; i < tokens; ++i) {
      wake_until(now_ + each);
      tell(Generated{job, {std::to_string(i) + " ", {}, 1, nullptr}});
    }
  };
  write(200, 50ms);
  EXPECT_EQ(announced().decode_tokens_per_s, 20U);
  write(16, 500ms);
  EXPECT_EQ(announced().decode_tokens_per_s, 2U);
}

TEST_F(ClusterNodeTest, AnnouncesItsOwnUsersShare) {
  for (int prompt = 0; prompt < 30; ++prompt) {
    ask(0);
    while (!referee_.running().empty()) {
      const JobId job = *referee_.running().begin();
      wake_until(now_ + 4s);
      referee_.job_ended(job);
      tell(JobEnded{job, prompt::GenerationEnd{}});
    }
    wake_until(now_ + 6s);
  }
  wake_until(now_ + 10s);
  // The average after five minutes of a steady stream, with a memory of ten.
  const double expected = 40 * (1 - std::exp(-0.5));
  EXPECT_NEAR(announced().own_percent, expected, 6);
}

TEST_F(ClusterNodeTest, AsksPeersWithSpareCapacityMoreOften) {
  NodeMeta busy = test::meta_of(2);
  busy.own_percent = 90;
  alive("cellar", 2, busy);
  meet("shed", 3);
  choice_ = moa::PeerChoice::Capacity;
  int cellar = 0;
  for (int prompt = 0; prompt < 50; ++prompt) { cellar += ask(1).contains("cellar") ? 1 : 0; }
  EXPECT_LT(cellar, 20);
}

TEST_F(ClusterNodeTest, RemembersTheLoadThatAPeerReported) {
  meet("cellar", 2);
  ask(1);
  wire::Load load;
  load.waiting = 3;
  tell(PeerLoad{referee_.open_calls().begin()->first, load});
  EXPECT_EQ(core_->cluster()->peer_info("cellar")->load, load);
}

TEST_F(ClusterNodeTest, SpreadsABurstOverEqualPeersBeforeTheyReportTheirLoad) {
  const auto meet_large = [&](const char* name, unsigned char number) {
    NodeMeta meta = test::meta_of(number, "large");
    meta.parameters = 7'000'000'000;
    meta.slots = 1;
    alive(name, number, meta);
  };
  meet_large("cellar", 2);
  meet_large("shed", 3);
  std::multiset<std::string> asked;
  for (int prompt = 0; prompt < 8; ++prompt) { asked.merge(ask(3)); }
  EXPECT_EQ(asked.count("cellar"), 4U);
  EXPECT_EQ(asked.count("shed"), 4U);
}

}  // namespace
}  // namespace murmur::node
