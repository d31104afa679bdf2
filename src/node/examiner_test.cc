#include "node/examiner.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>

#include "node/node_core.h"

namespace murmur::node {
namespace {

constexpr NodeId kExamDesk{1};
constexpr NodeId kExamAttic{2};

/// The question is its own topic and number, and "yes" is right.
std::optional<moa::ExamQuestion> numbered_question(moa::Topic topic, std::uint32_t number) {
  const std::string question = std::string(to_string(topic.kind)) + " " +
                               std::string(to_string(topic.script)) + " " + std::to_string(number);
  return moa::ExamQuestion{question, 8, [](auto text) { return text == "yes"; }};
}

/// A node with a model of 1 B, and one peer that claims 70 B.
class Exam : public ::testing::Test {
 protected:
  Exam() { start({}); }

  void start(moa::Reliability learned) {
    std::vector<PeerDirectory::Entry> peers{
        {{kExamAttic, "attic"}, {.model = "large", .parameters = 70'000'000'000}}};
    node_.emplace(node::Setup{.self = {kExamDesk, "desk"},
                              .peers = std::make_shared<const PeerDirectory>(std::move(peers)),
                              .reliability = std::move(learned),
                              .exam = numbered_question});
    jobs_.clear();
    calls_.clear();
    tell(EngineReady{.model = "small-1b", .lacks_tools = true});
  }

  void tell(const Input& input) {
    out_.clear();
    node_->step(now_, input, out_);
    node_->check_invariants();
    ASSERT_GT(node_->next_deadline().at, now_);
    for (const Action& action : out_.actions) {
      if (const auto* job = std::get_if<StartJob>(&action)) { jobs_.push_back(*job); }
      if (const auto* call = std::get_if<AskPeer>(&action)) { calls_.push_back(*call); }
    }
  }

  template <class Some>
  [[nodiscard]] const Some* ordered() const {
    for (const Action& action : out_.actions) {
      if (const auto* some = std::get_if<Some>(&action)) { return some; }
    }
    return nullptr;
  }

  void wait(Duration time) {
    const Instant end = now_ + time;
    while (node_->next_deadline().at <= end) {
      now_ = node_->next_deadline().at;
      tell(DeadlineReached{});
    }
    now_ = end;
  }

  void own_says(const std::string& text) {
    const JobId job = jobs_.front().job;
    jobs_.pop_front();
    tell(Generated{job, {text}});
    tell(JobEnded{job, prompt::GenerationEnd{}});
  }

  void peer_says(const std::string& text,
                 prompt::FinishReason finish = prompt::FinishReason::Stop) {
    const CallId call = calls_.front().call;
    calls_.pop_front();
    tell(ProposalText{call, {text}});
    tell(ProposalEnded{call, {.finish = finish}});
  }

  /// Answers until no question is left. Returns how many the peer got.
  int sit(const std::string& own, const std::string& peer) {
    int asked = 0;
    for (int round = 0; round < 1000 && !(jobs_.empty() && calls_.empty()); ++round) {
      if (!jobs_.empty()) { own_says(own); }
      if (calls_.empty()) { continue; }
      peer_says(peer);
      ++asked;
    }
    return asked;
  }

  void ask(const std::string& question) {
    auto chat = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, question});
    tell(PromptSubmitted{requests_.next(), {.prompt = {std::move(chat)}}, {}});
  }

  void peer_examines() {
    auto chat =
        std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "?"});
    tell(ProposalAsked{requests_.next(), {.prompt = {chat}, .time_left = 9s, .is_spare = true}});
  }

  /// The peer asks a question of the exam, as every node does.
  void peer_asks(const std::string& question) {
    auto chat = std::make_shared<const prompt::Conversation>(
        1, prompt::Message{prompt::Role::User, question});
    tell(ProposalAsked{requests_.next(),
                       {.prompt = {chat},
                        .sampling = {.max_tokens = 8, .temperature = 0},
                        .time_left = 9s,
                        .is_spare = true}});
  }

  [[nodiscard]] moa::Source attic() const { return node_->members().source_of(now_, kExamAttic); }
  [[nodiscard]] ExamState attics_exam() const {
    return node_->examiner().state_of(attic(), node_->examiner().examinees(now_));
  }

  std::optional<NodeCore> node_;
  Effects out_;
  Instant now_;
  IdSequence<RequestId> requests_;
  std::deque<StartJob> jobs_;
  std::deque<AskPeer> calls_;
};

TEST_F(Exam, AMemberThatOnlyClaimsALargeModelNeverAnswers) {
  ASSERT_TRUE(calls_.front().propose.is_spare);
  EXPECT_EQ(attics_exam(), ExamState::Open);
  EXPECT_EQ(sit("yes", "no"), 24) << "one round shows it";
  EXPECT_EQ(attics_exam(), ExamState::Done);
  ask("Write a poem.");
  EXPECT_EQ(jobs_.size(), 1U);
  EXPECT_TRUE(calls_.empty());
}

TEST_F(Exam, ItEndsAlthoughEqualModelsNeverGetAnOrder) {
  EXPECT_EQ(sit("yes", "yes"), 4 * 84);
  wait(1h);
  EXPECT_TRUE(calls_.empty());
  EXPECT_TRUE(node_->examiner().is_done());
}

TEST_F(Exam, AQuickModelWaitsForItsSlowRival) {
  for (int i = 0; i < 100 && !jobs_.empty(); ++i) { own_says("yes"); }
  EXPECT_EQ(node_->reliability().recorded(), 24U) << "one round of each topic";
}

TEST_F(Exam, APeerGetsTheAnswersThatTheModelHasGivenAlready) {
  peer_asks("open latin 0");
  EXPECT_EQ(std::get<Failure>(ordered<ReplyEnd>()->end).kind, FailureKind::QueueFull)
      << "the model is at this very question";
  own_says("perhaps");
  jobs_.clear();
  peer_asks("open latin 0");
  EXPECT_TRUE(jobs_.empty());
  ASSERT_TRUE(ordered<ReplyPiece>());
  EXPECT_EQ(ordered<ReplyPiece>()->delta.text, "perhaps");
  EXPECT_EQ(std::get<prompt::GenerationEnd>(ordered<ReplyEnd>()->end).model, "small-1b");
}

TEST_F(Exam, TheNodeGradesWhatItsModelHasToldAPeer) {
  sit("yes", "no");
  peer_asks("open chinese 0");
  own_says("yes");
  ask("請寫一首詩。");
  own_says("床前明月光");
  wait(3s);
  const moa::Topic chinese{moa::Wanted::Anything, document::Script::Chinese};
  EXPECT_EQ(node_->reliability().exam_of(node_->members().own_source(), chinese),
            (moa::Score{1, 1}));
}

TEST_F(Exam, AnotherModelAnswersAfresh) {
  sit("yes", "no");
  tell(EngineReady{.model = "small-1b", .model_hash = "another file"});
  peer_asks("open latin 0");
  EXPECT_FALSE(ordered<ReplyPiece>());
}

TEST_F(Exam, AModelThinksOnlyWhereThatHelpedInItsExam) {
  const auto chat_of = [](const StartJob& job) {
    return std::get<prompt::ChatGeneration>(*job.generation);
  };
  tell(EngineReady{.model = "small-1b", .can_think = true, .lacks_tools = true});
  for (int i = 0; i < 1000 && !(jobs_.empty() && calls_.empty()); ++i) {
    if (!calls_.empty()) { peer_says("no"); }
    if (jobs_.empty()) { continue; }
    const prompt::ChatGeneration chat = chat_of(jobs_.front());
    const std::string& question = chat.prompt.conversation->back().content;
    const bool thinks = !chat.sampling.template_fields.empty();
    const bool is_hard = question.ends_with("1") || question.ends_with("4");
    own_says(question.starts_with("number") ? (thinks || is_hard ? "yes" : "no")
                                            : (is_hard ? "no" : "yes"));
  }
  ask("How many are 17 and 25?");
  EXPECT_EQ(chat_of(jobs_.at(0)).sampling.template_fields,
            R"("enable_thinking":true,"reasoning_budget_tokens":1024)");
  own_says("42");
  ask("Which is a fruit?\nA) a stone\nB) a pear");
  EXPECT_EQ(chat_of(jobs_.at(0)).sampling.template_fields, "");
}

TEST_F(Exam, ItIsNotRepeatedAfterARestart) {
  sit("no", "yes");
  start(moa::Reliability::from_text(node_->reliability().to_text()));
  wait(1min);
  EXPECT_TRUE(jobs_.empty() && calls_.empty());
}

TEST_F(Exam, AQuestionInAnotherScriptStartsAnExamInIt) {
  sit("no", "yes");
  ask("請寫一首詩。");
  peer_says("床前明月光");
  wait(3s);
  EXPECT_GE(sit("yes", "no"), 24);
  ask("請再寫一首詩。");
  ASSERT_EQ(jobs_.size(), 1U);
  own_says("疑是地上霜");
  ask("Write a poem.");
  EXPECT_EQ(calls_.size(), 1U);
}

TEST_F(Exam, ItIsNoLoadAndGivesWayToAUser) {
  EXPECT_TRUE(std::get<prompt::ChatGeneration>(*jobs_.front().generation).is_background)
      << "so that the engine stops in the middle of a step";
  EXPECT_TRUE(node_->idle());
  EXPECT_EQ(node_->load(now_).free_slots, 1U);
  EXPECT_EQ(out_.notices.size(), 1U) << "only that it has begun";
  tell(PlainSubmitted{requests_.next(), {}});
  ASSERT_TRUE(ordered<CancelJob>() && ordered<CancelCall>());
  EXPECT_FALSE(ordered<StartJob>()) << "the engine has one slot";
  own_says("yes");
  ASSERT_TRUE(ordered<StartJob>());
  peer_says("yes");
  EXPECT_EQ(node_->reliability().recorded(), 0U) << "both answers were taken back";
  wait(1min);
  own_says("The user's answer.");
  wait(2s);
  EXPECT_TRUE(jobs_.empty() && calls_.empty());
  wait(2s);
  EXPECT_EQ(jobs_.size() + calls_.size(), 2U);
}

TEST_F(Exam, ItWaitsWhileTheDeviceRunsOnABattery) {
  tell(PowerChanged{.on_battery = true});
  ASSERT_TRUE(ordered<CancelJob>() && ordered<CancelCall>());
  own_says("yes");
  calls_.clear();
  wait(1h);
  peer_examines();
  EXPECT_EQ(std::get<Failure>(ordered<ReplyEnd>()->end).kind, FailureKind::QueueFull);
  EXPECT_TRUE(jobs_.empty() && calls_.empty());
  tell(PowerChanged{.on_battery = false});
  wait(4s);
  EXPECT_EQ(jobs_.size() + calls_.size(), 2U);
}

TEST_F(Exam, ItIsNoWorkButAUsersQuestionOnABatteryIs) {
  EXPECT_FALSE(node_->has_work());
  tell(PowerChanged{.on_battery = true});
  own_says("yes");
  tell(PlainSubmitted{requests_.next(), {}});
  EXPECT_TRUE(node_->has_work());
  own_says("The user's answer.");
  EXPECT_FALSE(node_->has_work());
}

TEST_F(Exam, ALongAnswerGoesOnAfterAUsersQuestion) {
  const JobId interrupted = jobs_.front().job;
  jobs_.clear();
  tell(Generated{interrupted, {.text = "ye", .tokens = 40}});
  auto chat =
      std::make_shared<const prompt::Conversation>(1, prompt::Message{prompt::Role::User, "Hi"});
  tell(PromptSubmitted{requests_.next(), {.prompt = {chat}}, {.layers = 0}});
  tell(JobEnded{interrupted, Failure{FailureKind::Cancelled, "cancelled"}});
  own_says("Hello");
  wait(5s);
  const auto& resumed = std::get<prompt::ChatGeneration>(*jobs_.at(0).generation);
  EXPECT_EQ(resumed.prompt.conversation->back(), (prompt::Message{prompt::Role::Assistant, "ye"}));
  own_says("s");
  const KnownMembers& members = node_->members();
  EXPECT_EQ(members.reliability().exam_of(members.own_source(), {}), (moa::Score{1, 1}));
}

TEST_F(Exam, APeersQuestionGetsOnlySpareTime) {
  sit("yes", "no");
  peer_examines();
  ASSERT_TRUE(ordered<StartJob>());
  tell(PlainSubmitted{requests_.next(), {}});
  ASSERT_TRUE(ordered<CancelJob>());
  EXPECT_EQ(std::get<Failure>(ordered<ReplyEnd>()->end).kind, FailureKind::QueueFull);
  own_says("");
  peer_examines();
  EXPECT_EQ(std::get<Failure>(ordered<ReplyEnd>()->end).kind, FailureKind::QueueFull);
}

TEST_F(Exam, AModelThatThinksGetsTheTokensForIt) {
  EXPECT_EQ(calls_.front().propose.sampling.max_tokens, 8U);
  peer_says("<think>Let me see", prompt::FinishReason::Length);
  EXPECT_EQ(node_->reliability().recorded(), 0U);
  EXPECT_GT(calls_.front().propose.sampling.max_tokens, 2000U);
  peer_says("", prompt::FinishReason::Length);
  EXPECT_EQ(node_->reliability().exam_of(attic(), {}), (moa::Score{0, 1}));
}

TEST_F(Exam, AServerThatRefusesTheLimitGetsAHigherOne) {
  tell(ProposalRefused{calls_.front().call, {FailureKind::BadRequest, "max_tokens is too low"}});
  wait(2s);
  EXPECT_GT(calls_.back().propose.sampling.max_tokens, 2000U);
}

TEST_F(Exam, AFailureIsNoWrongAnswerAndIsRetriedLessAndLessOften) {
  int tries = 0;
  int reports = 0;
  for (int second = 0; second < 600; ++second) {
    for (const AskPeer& call : std::exchange(calls_, {})) {
      ++tries;
      tell(ProposalRefused{call.call, {FailureKind::EngineFailed, "it died"}});
      reports += static_cast<int>(out_.notices.size());
    }
    wait(1s);
  }
  EXPECT_EQ(reports, 1);
  EXPECT_GE(tries, 5);
  EXPECT_LE(tries, 11);
  EXPECT_EQ(node_->reliability().recorded(), 0U);
}

TEST_F(Exam, AQuestionWithoutAnswerIsAskedAgain) {
  wait(16min);
  EXPECT_EQ(calls_.size(), 2U);
  EXPECT_EQ(node_->reliability().exam_of(attic(), {}).answers, 0U);
  wait(16min);
  EXPECT_EQ(node_->reliability().exam_of(attic(), {}), (moa::Score{0, 1})) << "but only once";
}

TEST_F(Exam, TheEasyQuestionsOfAnOpenRoundDoNotCount) {
  for (int i = 0; i < 5; ++i) { peer_says("yes"); }
  EXPECT_EQ(node_->reliability().of(attic(), {})[{}].exam, moa::Score{});
  peer_says("no");
  EXPECT_EQ(node_->reliability().of(attic(), {})[{}].exam, (moa::Score{5, 6}));
}

TEST_F(Exam, ALiarIsNotAskedAlthoughTheOwnModelHasNoResultsYet) {
  for (int i = 0; i < 24; ++i) { peer_says("no"); }
  ask("Write a poem.");
  EXPECT_TRUE(calls_.empty());
}

TEST_F(Exam, AUsersVerdictCountsOnceForTheWriter) {
  sit("no", "yes");
  ask("Write a poem.");
  peer_says("Roses are blue.");
  const RunId run = std::get<RunEnded>(out_.notices.back()).run;
  const auto verdicts = [&] { return node_->reliability().of(attic(), {})[{}].verdicts; };
  tell(VerdictGiven{requests_.next(), run, true});
  tell(VerdictGiven{requests_.next(), run, false});
  EXPECT_TRUE(std::holds_alternative<prompt::GenerationEnd>(ordered<ReplyEnd>()->end));
  EXPECT_EQ(verdicts(), (moa::Score{0, 1}));
  tell(VerdictGiven{requests_.next(), run, std::nullopt});
  EXPECT_EQ(verdicts(), moa::Score{});
  tell(VerdictGiven{requests_.next(), RunId{run.value + 1}, true});
  EXPECT_TRUE(std::holds_alternative<Failure>(ordered<ReplyEnd>()->end));
}

/// The model can call tools, and has answered its first round.
class ExamOnCalls : public Exam {
 protected:
  ExamOnCalls() {
    tell(EngineReady{.model = "small-1b"});
    for (int i = 0; i < 24; ++i) { own_says("yes"); }
  }

  [[nodiscard]] const prompt::ChatGeneration& chat() const {
    return std::get<prompt::ChatGeneration>(*jobs_.at(0).generation);
  }

  /// Answers with words one way, and starts a timer the other way, which few cases want.
  void answer_calls(bool is_rash_with_help, std::uint32_t count = moa::call_question_count()) {
    for (std::uint32_t i = 0; i < count; ++i) {
      if (chat().sampling.decides_calls == is_rash_with_help) {
        const auto call = std::make_shared<const std::string>(R"({"name":"start_timer"})");
        tell(Generated{jobs_.front().job, {.event = call}});
      }
      own_says("");
    }
  }

  void own_fails(FailureKind kind) {
    const JobId job = jobs_.at(0).job;
    jobs_.pop_front();
    tell(JobEnded{job, Failure{kind, "it failed"}});
    wait(10s);
  }

  /// Returns what the engine is told about the help, for a chat of a user or of a peer.
  std::optional<bool> help_for(bool is_peer, std::optional<bool> wanted = {}) {
    prompt::ChatGeneration asked = moa::call_question(0);
    asked.sampling.decides_calls = wanted;
    if (is_peer) {
      tell(ProposalAsked{requests_.next(),
                         {.prompt = asked.prompt,
                          .sampling = asked.sampling,
                          .time_left = 9s,
                          .is_answer = true,
                          .form = asked.form}});
    } else {
      tell(PromptSubmitted{requests_.next(), asked, {.layers = 0}});
    }
    if (chat().is_background) { own_says(""); }  // the exam gives way
    const std::optional<bool> help = chat().sampling.decides_calls;
    own_says("Done.");
    return help;
  }
};

TEST_F(ExamOnCalls, AModelThatGainsGetsTheHelpWhoeverAsks) {
  answer_calls(false);
  EXPECT_TRUE(jobs_.empty());
  EXPECT_EQ(help_for(false), true);
  EXPECT_EQ(help_for(true), true);
  EXPECT_EQ(help_for(false, false), false) << "a model that was asked by its name";
}

TEST_F(ExamOnCalls, AModelThatTheHelpHurtsDoesNotGetIt) {
  answer_calls(true);
  EXPECT_EQ(help_for(false), false);
  EXPECT_EQ(help_for(true), false);
}

TEST_F(ExamOnCalls, TheVerdictBelongsToTheModel) {
  answer_calls(false);
  tell(EngineReady{.model = "other-2b"});
  EXPECT_EQ(help_for(false), std::nullopt);
  tell(EngineReady{.model = "small-1b"});
  EXPECT_EQ(help_for(false), true);
}

TEST_F(ExamOnCalls, ItGoesOnAfterAUsersQuestionAndAfterARestart) {
  answer_calls(false, 20);
  EXPECT_EQ(help_for(false), std::nullopt) << "the family decides until the end";
  wait(5s);
  answer_calls(false, 3);
  start(moa::Reliability::from_text(node_->reliability().to_text()));
  EXPECT_TRUE(jobs_.empty()) << "this engine has no tools";
  tell(EngineReady{.model = "small-1b"});
  wait(2s);
  answer_calls(false, 5);
  EXPECT_TRUE(jobs_.empty());
  EXPECT_EQ(help_for(false), true);
}

TEST_F(ExamOnCalls, OnlyARepeatedRefusalIsAWrongAnswer) {
  answer_calls(true, 2);
  const std::string before = node_->members().call_marks();
  own_fails(FailureKind::BadRequest);
  own_fails(FailureKind::EngineUnavailable);
  EXPECT_EQ(node_->members().call_marks(), before);
  own_fails(FailureKind::BadRequest);
  EXPECT_EQ(node_->members().call_marks(), before + "-") << "although this case wants no call";
}

TEST_F(ExamOnCalls, AModelThatThinksGetsTheTokensForIt) {
  const JobId job = jobs_.at(0).job;
  jobs_.clear();
  tell(JobEnded{job, prompt::GenerationEnd{.finish = prompt::FinishReason::Length}});
  EXPECT_EQ(node_->members().call_marks(), "");
  EXPECT_GT(chat().sampling.max_tokens, 2000U);
}

}  // namespace
}  // namespace murmur::node
