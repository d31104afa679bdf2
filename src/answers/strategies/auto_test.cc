// How the plan "auto" asks the members of a cluster whose models were not trained to aggregate.
#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"
#include "answers/trust/members_test_support.h"

namespace murmur::moa {
namespace {

using namespace test;  // NOLINT: the words of these tests

constexpr const char* kSum = "How many are 17 and 25?";
constexpr const char* kEssay = "Explain why rivers bend.";

/// A run and the members that it may ask.
class AutoAmongMembers : public testing::Test {
 protected:
  void ask(const char* question, const std::vector<double>& accuracies, Plan plan = {},
           prompt::Sampling sampling = {}) {
    run_.emplace(plan, std::move(sampling), question);
    members_ = members_with(accuracies);
  }
  /// Node-2 has the largest model, although others know more.
  void ask_for_tools() { ask(kSum, {0.5, 0.7, 0.6}, {.formed = true}); }
  /// Returns the names of the members that the run asks next, or else what it does.
  std::string open(Instant now = at(0s)) {
    run_->cluster.all = members_;
    return run_->who_is_asked(now);
  }
  bool waits(Instant now) { return open(now) == "wait"; }
  void say(std::size_t seat, const char* text, Instant now = at(1s)) {
    run_->write(seat, text, now);
  }
  void begin_tool_call() {
    run_->send(run_->seats[0], {.event = std::make_shared<const std::string>("{}")});
  }
  void note_work(Instant now) { say(0, "", now); }
  void finish(std::size_t seat, ProposalOutcome outcome = Done, Instant now = at(1s)) {
    run_->end(seat, end_as(outcome), now);
  }
  /// Returns the reason with which the own model answers alone.
  std::string why_alone(Instant now = at(0s)) {
    open(now);
    EXPECT_EQ(run_->task().purpose, Purpose::Alone);
    run_->say(0, "So.");
    open(now);
    return run_->answer().reason;
  }

  std::vector<Member> members_;
  std::optional<TestRun> run_;
};

TEST_F(AutoAmongMembers, AnOpenQuestionGoesToTheStrongestAndItsTextStreams) {
  ask(kEssay, {0.3, 0.7, 0.5});
  EXPECT_EQ(open(), "node-2");
  say(0, "Water ");
  EXPECT_EQ(run_->seen, "Water ") << "from the first word on";
  say(0, "erodes the outer bank.");
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: ") << "the client has seen all of it";
  EXPECT_EQ(run_->seen, "Water erodes the outer bank.");
}

TEST_F(AutoAmongMembers, TheAskedNodeAnswersAloneIfItIsTheStrongest) {
  ask(kEssay, {0.7, 0.5, 0.3});
  EXPECT_EQ(open(), "generate alone");
}

TEST_F(AutoAmongMembers, AChatStaysWithTheMemberThatHasReadItButNotWithAWorseModel) {
  std::string question = kEssay;
  while (question.size() < 8000) { question += " And tell more."; }
  const auto asked = [&](const char* holder, Cluster::Cached cached, double wait_seconds) {
    ask(question.c_str(), {0.3, 0.7, 0.7});
    members_[2].model = members_[1].model;
    for (Member& it : members_) { it.context_tokens = 0; }
    members_[2].wait_seconds = wait_seconds;
    members_[2].seconds += wait_seconds;
    run_->cluster.cached[holder] = cached;
    return open();
  };
  EXPECT_EQ(asked("node-3", {0, false}, 0), "node-2");
  EXPECT_EQ(asked("node-3", {2000, true}, 0), "node-3");
  EXPECT_EQ(asked("node-1", {2000, true}, 0), "node-2");
  EXPECT_EQ(asked("node-3", {2000, true}, 20), "node-2") << "fetching beats waiting";
  EXPECT_EQ(asked("node-3", {2000, false}, 20), "node-3") << "waiting beats reading";
  EXPECT_EQ(asked("node-3", {2000, false}, 200), "node-2");
}

TEST_F(AutoAmongMembers, IfTheStrongestIsGoneTheNextOneContinuesItsText) {
  ask(kEssay, {0.3, 0.7, 0.65});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water erodes ");
  finish(0, ProposalOutcome::PeerFailed);
  EXPECT_EQ(open(at(1s)), "node-3");
  const prompt::Conversation& prompt = *run_->task().prompt.conversation;
  EXPECT_EQ(prompt.back().role, prompt::Role::Assistant);
  EXPECT_EQ(prompt.back().content, "Water erodes ");
  EXPECT_EQ(run_->trace().begun_by, "node-2");
  say(0, "the outer bank.");
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: ");
  EXPECT_EQ(run_->seen, "Water erodes the outer bank.");
}

TEST_F(AutoAmongMembers, AMuchWeakerModelDoesNotFinishAText) {
  ask(kEssay, {0.3, 0.7, 0.5});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water erodes ");
  finish(0, ProposalOutcome::PeerFailed);
  EXPECT_EQ(open(at(1s)), "engine_failed");
  EXPECT_TRUE(run_->failure().message.text().contains("much weaker"));
  EXPECT_EQ(run_->seen, "Water erodes ");
}

TEST_F(AutoAmongMembers, AMuchWeakerModelBeginsAnewIfTheClientHasSeenNothing) {
  ask(kEssay, {0.3, 0.7, 0.5}, {.streams = false});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water erodes ");
  finish(0, ProposalOutcome::PeerFailed);
  ASSERT_EQ(open(at(1s)), "node-3");
  say(0, "Rivers bend.");
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: Rivers bend.");
}

TEST_F(AutoAmongMembers, TheAskedNodeContinuesTheTextToo) {
  ask(kEssay, {0.62, 0.7});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water ");
  finish(0, ProposalOutcome::PeerFailed);
  ASSERT_EQ(open(at(1s)), "node-1");
  EXPECT_EQ(run_->task().prompt.conversation->back().content, "Water ");
  say(0, "erodes the outer bank.");
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: ");
  EXPECT_EQ(run_->seen, "Water erodes the outer bank.");
}

TEST_F(AutoAmongMembers, WithoutAnyWorkingMemberTheRunFails) {
  ask(kEssay, {0.3, 0.7});
  ASSERT_EQ(open(), "node-2");
  finish(0, ProposalOutcome::PeerFailed);
  ASSERT_EQ(open(at(1s)), "generate alone");
  finish(0, EngineFailed);
  EXPECT_EQ(open(at(1s)), "engine_failed");
  EXPECT_TRUE(run_->failure().message.ends_with("; also asked: node-2 peer_failed"));
}

TEST_F(AutoAmongMembers, IfItsOwnEngineFailsMidwayTheNextOneContinuesItsText) {
  ask(kEssay, {0.7, 0.65});
  ASSERT_EQ(open(), "generate alone");
  say(0, "Water erodes ", at(1s));
  finish(0, EngineFailed);
  ASSERT_EQ(open(at(1s)), "node-2");
  EXPECT_EQ(run_->task().prompt.conversation->back().content, "Water erodes ");
  EXPECT_EQ(run_->trace().begun_by, "node-1");
  say(0, "the outer bank.");
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: ");
  EXPECT_EQ(run_->seen, "Water erodes the outer bank.");
}

TEST_F(AutoAmongMembers, IfItsOwnEngineFailsOthersAreAsked) {
  ask(kEssay, {0.7, 0.5});
  ASSERT_EQ(open(), "generate alone");
  finish(0, EngineFailed);
  EXPECT_EQ(open(at(1s)), "node-2");
}

TEST_F(AutoAmongMembers, MembersOfEqualStrengthVoteOnAShortAnswer) {
  ask(kSum, {0.6, 0.7, 0.7, 0.7});
  ASSERT_EQ(open(), "node-2 node-3 node-4 node-1");
  say(0, "17 + 25 = 32");
  say(1, "17 + 25 = 42");
  say(2, "That makes 42.");
  say(3, "42");
  EXPECT_EQ(run_->seen, "") << "what streams cannot be outvoted";
  for (std::size_t seat = 0; seat < 4; ++seat) { finish(seat); }
  EXPECT_EQ(open(at(1s)), "vote: 17 + 25 = 42");
  const RunTrace trace = run_->trace();
  std::vector<bool> agree;
  for (const ProposalTrace& it : trace.layers[0].proposals) { agree.push_back(it.agrees); }
  EXPECT_EQ(agree, (std::vector{false, true, true, true}));
}

TEST_F(AutoAmongMembers, TheLayerClosesOnceTheMissingVotesChangeNothing) {
  ask(kSum, {0.7, 0.75, 0.7, 0.7});
  ASSERT_EQ(open(), "node-2 node-1 node-3 node-4");
  say(1, "42");
  finish(1);
  EXPECT_TRUE(waits(at(1s)));
  say(2, "42");
  finish(2);
  EXPECT_TRUE(waits(at(1s))) << "two others could still agree on another answer";
  say(0, "42");
  finish(0);
  EXPECT_EQ(open(at(1s)), "vote: 42");
}

TEST_F(AutoAmongMembers, IfAllDifferAndWouldRepeatThemselvesTheMostReliableIsRight) {
  ask(kSum, {0.7, 0.69, 0.75}, {}, {.temperature = 0});
  ASSERT_EQ(open(), "node-3 node-1 node-2");
  for (std::size_t seat = 0; seat < 3; ++seat) {
    say(seat, seat == 0 ? "42" : seat == 1 ? "41" : "40");
    finish(seat);
  }
  EXPECT_EQ(open(at(1s)), "strongest: 42");
}

TEST_F(AutoAmongMembers, WaitsForASlowMemberAsLongAsItsSpeedPromises) {
  ask(kSum, {0.7, 0.7, 0.7});
  members_[2].seconds = 30;  // three times as long as the others
  ASSERT_EQ(open(), "node-1 node-2 node-3");
  for (std::size_t seat = 0; seat < 2; ++seat) {
    say(seat, seat == 0 ? "41" : "42", at(10s));
    finish(seat, Done, at(10s));
  }
  EXPECT_TRUE(waits(at(33s)));
  EXPECT_FALSE(waits(at(34s)));
}

TEST_F(AutoAmongMembers, ADeadlineIsForThoseWhoKeepIt) {
  ask(kEssay, {0.3, 0.7, 0.5}, {.deadline = 20s});
  members_[1].seconds = 30;
  EXPECT_EQ(open(), "node-3");
  ask(kEssay, {0.3, 0.7, 0.5}, {.deadline = 1s});
  members_[1].seconds = 9;
  EXPECT_EQ(open(), "node-2") << "if nobody can keep it, the fastest one tries";
}

TEST_F(AutoAmongMembers, AVoteHasNearlyAllTheTimeUntilTheDeadline) {
  ask(kSum, {0.7, 0.7, 0.7}, {.deadline = 100s});
  ASSERT_EQ(open(), "node-1 node-2 node-3");
  EXPECT_EQ(run_->time_left, 95s);
}

TEST_F(AutoAmongMembers, ALongConversationIsForThoseWithRoomForIt) {
  ask((std::string(8000, 'x') + "? Explain.").c_str(), {0.3, 0.7, 0.5});
  members_[1].context_tokens = 2048;
  members_[2].context_tokens = 4096;
  EXPECT_EQ(open(), "node-3");
}

TEST_F(AutoAmongMembers, NewModelsAreComparedWithOthers) {
  ask(kSum, {0.1, 0.7, 0.2, 0.2});
  for (Member& member : members_) { member.skills = {}; }
  members_[3].model = members_[2].model;
  EXPECT_EQ(open(), "node-1 node-2 node-3") << "equal models say nothing about each other";
  say(1, "42");
  finish(1);
  EXPECT_EQ(run_->run.opinions().size(), 1U);
}

TEST_F(AutoAmongMembers, ACompleteAnswerIsOneAlthoughItsWriterDies) {
  ask(kEssay, {0.3, 0.7, 0.65});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water erodes the outer bank.");
  finish(0, ProposalOutcome::PeerFailed);
  ASSERT_EQ(open(), "node-3");
  finish(0);  // there is nothing to add
  EXPECT_EQ(open(at(1s)), "strongest: ");
}

TEST_F(AutoAmongMembers, WhoContinuesATextGetsTheTokensThatAreLeft) {
  ask(kEssay, {0.3, 0.7, 0.65}, {}, {.max_tokens = 100});
  ASSERT_EQ(open(), "node-2");
  EXPECT_EQ(run_->task().sampling.max_tokens, 100U);
  say(0, std::string(320, 'x').c_str());  // about 80 tokens
  finish(0, ProposalOutcome::PeerFailed);
  ASSERT_EQ(open(), "node-3");
  EXPECT_EQ(run_->task().sampling.max_tokens, 20U);
}

TEST_F(AutoAmongMembers, AMemberThatOnlySaysThatItWorksIsBelievedForAWhile) {
  ask(kEssay, {0.3, 0.7, 0.5});
  ASSERT_EQ(open(), "node-2");
  for (int minute = 1; minute < 10; ++minute) {
    EXPECT_TRUE(waits(at(minute * 60s))) << minute;
    note_work(at(minute * 60s));
  }
  EXPECT_FALSE(waits(at(600s)));
}

TEST_F(AutoAmongMembers, AMemberMayReadALongPromptInSilenceButNotPauseInItsText) {
  std::string question;
  while (question.size() < 30'000) { question += "Explain why rivers bend. "; }
  ask(question.c_str(), {0.3, 0.7, 0.65});
  for (Member& member : members_) { member.context_tokens = 32'768; }
  ASSERT_EQ(open(), "node-2");
  note_work(at(1s));
  EXPECT_TRUE(waits(at(20min)));
  note_work(at(20min));
  run_->send(run_->seats[0], {.text = "Water ", .tokens = 1});
  EXPECT_TRUE(waits(at(21min)));
  EXPECT_EQ(open(at(22min)), "node-3");
}

TEST_F(AutoAmongMembers, TheLastMemberGetsAnHourUnlessSomebodyIsInAHurry) {
  for (const bool hurries : {false, true}) {
    ask(kEssay, {0.3, 0.7}, hurries ? Plan{.layer_deadline = 30s} : Plan());
    members_.erase(members_.begin());  // the node has no model
    ASSERT_EQ(open(), "node-2");
    EXPECT_EQ(run_->time_left, hurries ? Duration(30s) : 1h);
    EXPECT_EQ(waits(at(59min)), !hurries);
    if (!hurries) { EXPECT_FALSE(waits(at(61min))); }
  }
}

TEST_F(AutoAmongMembers, ToolsAreForTheStrongestFromTheQuestionAlone) {
  ask_for_tools();
  ASSERT_EQ(open(), "node-2");
  EXPECT_EQ(run_->task().prompt.proposals, nullptr);
  begin_tool_call();
  finish(0);
  EXPECT_EQ(open(at(1s)), "strongest: ");
}

TEST_F(AutoAmongMembers, ToolsAreNotForAModelOfUnknownSize) {
  ask_for_tools();
  members_[1].skills[Wanted::Anything] = {.accuracy = 0.7};
  EXPECT_EQ(open(), "node-3") << "although its short answers were right";
}

TEST_F(AutoAmongMembers, AToolCallIsAskedElsewhereOnlyIfItHasNotBegun) {
  ask_for_tools();
  ASSERT_EQ(open(), "node-2");
  finish(0, ProposalOutcome::Refused);
  ASSERT_EQ(open(at(1s)), "node-3");
  begin_tool_call();
  finish(0, ProposalOutcome::PeerFailed);
  EXPECT_EQ(open(at(1s)), "no_proposals");
}

TEST_F(AutoAmongMembers, NobodyAnswersAgainIfTheAnswersCannotBeRead) {
  ask(kSum, {0.7, 0.69, 0.75});
  ASSERT_EQ(open(), "node-3 node-1 node-2");
  for (std::size_t seat = 0; seat < 3; ++seat) {
    say(seat, seat == 0   ? "42"
              : seat == 1 ? "That depends on many things.\nTell me more."
                          : "I am not sure what you mean.\nPlease explain it.");
    finish(seat);
  }
  EXPECT_EQ(open(at(1s)), "strongest: 42");
}

TEST_F(AutoAmongMembers, TheTraceNamesTheModelOfAMemberThatFailed) {
  ask(kEssay, {0.3, 0.7});
  members_[1].model_name = "large";
  ASSERT_EQ(open(), "node-2");
  run_->end(0, {.outcome = ProposalOutcome::PeerFailed}, at(1s));
  EXPECT_EQ(run_->trace().layers[0].proposals[0].model, "large");
}

TEST_F(AutoAmongMembers, IfItsOwnModelSaysNothingOthersAreAsked) {
  ask(kEssay, {0.7, 0.5});
  ASSERT_EQ(open(), "generate alone");
  finish(0, Done);
  EXPECT_EQ(open(at(1s)), "node-2");
}

TEST_F(AutoAmongMembers, AToolCallOfItsOwnModelIsAskedElsewhereOnlyIfItHasNotBegun) {
  for (const bool has_begun : {false, true}) {
    ask_for_tools();
    members_[0].skills[Wanted::Anything].accuracy = 0.9;
    ASSERT_EQ(open(), "generate alone");
    if (has_begun) { begin_tool_call(); }
    finish(0, EngineFailed);
    EXPECT_EQ(open(at(1s)), has_begun ? "engine_failed" : "node-2");
  }
}

TEST_F(AutoAmongMembers, APromptThatEndedItsOwnEngineAndAnotherGoesNoFurther) {
  ask(kEssay, {0.7, 0.5, 0.4});
  ASSERT_EQ(open(), "generate alone");
  finish(0, EngineFailed);
  ASSERT_EQ(open(), "node-2");
  finish(0, EngineFailed);
  EXPECT_EQ(open(at(1s)), "engine_failed");
}

TEST_F(AutoAmongMembers, ALoopIsHeldBackAlsoWhenAPeerContinuesItsOwnModel) {
  ask(kEssay, {0.7, 0.65});
  ASSERT_EQ(open(), "generate alone");
  say(0, "Water erodes. ", at(1s));
  finish(0, EngineFailed);
  ASSERT_EQ(open(at(1s)), "node-2");
  std::string written = run_->seen;
  for (int i = 0; i < 40 && run_->state().is_open(); ++i) {
    say(0, "The river bends again. ");
    written += "The river bends again. ";
  }
  EXPECT_LT(run_->seen.size(), written.size());
}

TEST_F(AutoAmongMembers, AQuestionLeavesABusyMemberSoonerIfItsClientIsInAHurry) {
  for (const Strategy& plan : {Strategy::kAuto, Strategy::kFast}) {
    ask(kEssay, {0.3, 0.45}, {.strategy = plan});  // models of 0.5 B and 1.5 B
    members_[1].busy = true;
    ASSERT_EQ(open(), "node-2");
    EXPECT_TRUE(waits(at(9s)));
    EXPECT_EQ(waits(at(10s)), plan == Strategy::kAuto);
  }
  EXPECT_EQ(why_alone(at(30s)), "node-2 gave no answer");
}

TEST_F(AutoAmongMembers, AMemberThatDoesNotBeginLeavesHalfOfADeadlineToAnIdleOne) {
  ask(kEssay, {0.3, 0.7}, {.deadline = 12s});
  ASSERT_EQ(open(), "node-2");
  EXPECT_TRUE(waits(at(5s)));
  EXPECT_EQ(open(at(6s)), "generate alone");
}

TEST_F(AutoAmongMembers, SaysIfTheDeadlineRulesOutTheStrongest) {
  ask(kEssay, {0.3, 0.7}, {.deadline = 12s});
  members_[0].seconds = 10;
  members_[1].seconds = 20;
  EXPECT_EQ(why_alone(), "node-2 knows more, but might not finish before the deadline");
}

TEST_F(AutoAmongMembers, SaysWhoseAnswerTheDeadlineCutOff) {
  ask(kEssay, {0.3, 0.7}, {.deadline = 12s});
  ASSERT_EQ(open(), "node-2");
  say(0, "Water ");
  open(at(12s));
  EXPECT_EQ(run_->failure().message, "the answer of node-2 was not complete in time");
}

TEST_F(AutoAmongMembers, AHurriedQuestionWaitsIfAllOthersAreBusy) {
  ask(kEssay, {0.3, 0.7}, {.strategy = Strategy::kFast});
  members_[0].busy = true;
  ASSERT_EQ(open(), "node-2");
  EXPECT_TRUE(waits(at(60s)));
}

TEST_F(AutoAmongMembers, AQuestionStaysWithABusyMemberThatHasBegunToReadIt) {
  ask(kEssay, {0.35, 0.45}, {.strategy = Strategy::kFast});
  members_[1].busy = true;
  ASSERT_EQ(open(), "node-2");
  note_work(at(10s));
  EXPECT_TRUE(waits(at(100s)));
}

TEST_F(AutoAmongMembers, SaysWhyTheStrongestWasNotAsked) {
  ask(kEssay, {0.35, 0.45}, {.strategy = Strategy::kFast});
  members_[1].busy = true;
  members_[1].seconds = 200;
  EXPECT_EQ(why_alone(), "node-2 knows more, but is busy");
}

TEST_F(AutoAmongMembers, AClientThatWaitsForAllGetsTheSamePanelHoweverBusyItIs) {
  for (const bool waits_for_all : {false, true}) {
    ask(kSum, {0.7, 0.3}, {.wait_for_all = waits_for_all});
    members_[1].skills[Wanted::Number].asked = 0;
    members_[1].busy = true;
    EXPECT_EQ(open(), waits_for_all ? "node-1 node-2" : "generate alone");
  }
}

TEST_F(AutoAmongMembers, TheWeakerOfTwoNewMembersDoesNotHoldUpTheAnswer) {
  ask(kSum, {0.3, 0.7});
  members_[1].skills[Wanted::Number].asked = 0;
  ASSERT_EQ(open(), "node-2 node-1");
  say(0, "42", at(4s));
  finish(0, Done, at(4s));
  EXPECT_FALSE(waits(at(6s)));
}

TEST_F(AutoAmongMembers, CopiesOfAWeakerModelDoNotOutvoteTheStrongest) {
  ask(kSum, {0.65, 0.7, 0.65, 0.65});
  members_[2].model = members_[3].model = members_[0].model;
  EXPECT_EQ(open(), "node-2");
}

TEST_F(AutoAmongMembers, ToolsAreForTheMemberThatFollowsInstructionsBest) {
  ask_for_tools();
  members_[1].skills[Wanted::Anything].accuracy = 0.3;
  EXPECT_EQ(open(), "node-3");
}

TEST_F(AutoAmongMembers, APromptThatEndedTwoEnginesGoesOnlyToItsOwnOne) {
  ask(kEssay, {0.2, 0.8, 0.7, 0.6, 0.5});
  ASSERT_EQ(open(), "node-2");
  finish(0, EngineFailed);
  ASSERT_EQ(open(), "node-3");
  finish(0, EngineFailed);
  ASSERT_EQ(open(), "generate alone");
  finish(0, EngineFailed);
  EXPECT_EQ(open(at(1s)), "engine_failed");
}

TEST_F(AutoAmongMembers, ARepeatedPromptThatTwoNodesRefuseReachesNoFurtherPeer) {
  ask(kEssay, {0.2, 0.8, 0.7, 0.6});
  for (const char* node : {"node-2", "node-3"}) {
    ASSERT_EQ(open(), node);
    const Failure died_twice{FailureKind::BadRequest, "the engine died twice on this request"};
    run_->end(0, {.outcome = Refused, .failure = died_twice}, at(1s));
  }
  EXPECT_EQ(open(), "generate alone");
}

TEST_F(AutoAmongMembers, TwoOfThreeSimilarMembersThatAgreeAreAVote) {
  ask(kSum, {0.7, 0.7, 0.7});
  for (Member& member : members_) { member.parameters = 8'000'000'000 + member.node.value; }
  ASSERT_EQ(open(), "node-1 node-2 node-3");
  for (const std::size_t seat : {0U, 1U}) {
    say(seat, "42");
    finish(seat);
  }
  open(at(1s));
  const Answer& answer = run_->answer();
  EXPECT_EQ(answer.path, AnswerPath::Vote);
  EXPECT_EQ(answer.reason, "2 of 2 answers agree");
}

TEST_F(AutoAmongMembers, AFieldThatTwoServersLackGoesToTheThird) {
  ask(kEssay, {0.2, 0.8, 0.7, 0.6});
  for (const char* node : {"node-2", "node-3"}) {
    ASSERT_EQ(open(), node);
    const Failure lacked{FailureKind::BadRequest, "mirostat is not supported"};
    run_->end(0, {.outcome = Refused, .failure = lacked}, at(1s));
  }
  EXPECT_EQ(open(), "node-4");
}

TEST_F(AutoAmongMembers, ALoneWriterOfAClosedAnswerWritesItsLikeliestText) {
  for (const char* question : {kSum, kEssay}) {
    ask(question, {0.3, 0.7});
    ASSERT_EQ(open(), "node-2");
    EXPECT_EQ(run_->task().sampling.temperature, question == kSum ? 0 : 0.7);
  }
}

TEST_F(AutoAmongMembers, NobodyIsCalledTheBestWithoutEvidence) {
  const auto examine = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) { members_[i].skills[Wanted::Anything].exam = {3, 6}; }
  };
  ask(kEssay, {0.7, 0.3});
  examine(2);
  EXPECT_EQ(why_alone(), "node-1 is the best choice for open questions");
  ask(kEssay, {0.7, 0.3});
  examine(1);
  EXPECT_NE(why_alone().find("not tested yet"), std::string::npos);
  ask(kEssay, {0.5, 0.55});
  examine(2);
  members_[1].skills[Wanted::Anything].caution = 1;
  EXPECT_TRUE(why_alone().starts_with("no other model has proved better"));
}

TEST_F(AutoAmongMembers, ThinkingNeedsAGainAndRoomAndAClientThatHasNotDecided) {
  const auto thinks = [&](const Plan& plan, const prompt::Sampling& sampling) {
    ask(kSum, {0.3, 0.7}, plan, sampling);
    members_[1].skills[Wanted::Number].gains_by_thinking = true;
    EXPECT_EQ(open(), "node-2");
    return run_->task().sampling.template_fields.find("true") != std::string::npos;
  };
  EXPECT_TRUE(thinks({}, {}));
  EXPECT_FALSE(thinks({.strategy = Strategy::kFast}, {}));
  EXPECT_FALSE(thinks({}, {.max_tokens = 200}));
  EXPECT_FALSE(thinks({}, {.template_fields = R"("think":false)"}));
}

TEST_F(AutoAmongMembers, AWeakerModelDoesNotAnswerBecauseTheLimitCutTheBestOnesThoughts) {
  ask(kEssay, {0.3, 0.7}, {}, {.max_tokens = 20});
  ASSERT_EQ(open(), "node-2");
  run_->send(run_->seats[0], {.reasoning = "Rivers, let me see"});
  finish(0, Cut);
  EXPECT_EQ(open(at(1s)), "strongest: ");
  EXPECT_EQ(run_->answer().finish, prompt::FinishReason::Length);
}

}  // namespace
}  // namespace murmur::moa
