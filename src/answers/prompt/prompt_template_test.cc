#include "answers/prompt/prompt_template.h"

#include <gtest/gtest.h>

#include <numeric>

namespace murmur::prompt {
namespace {

Prompt with_proposals(Conversation conversation, Proposals proposals) {
  return {std::make_shared<const Conversation>(std::move(conversation)),
          std::make_shared<const Proposals>(std::move(proposals))};
}

TEST(PromptTemplate, AShortQuestionLeadsInABareProposal) {
  const auto led =
      PromptTemplate::parse("{{question}}{{#proposals}}|{{lead_in}}{{text}}{{/proposals}}");
  EXPECT_EQ(led->render("q", {"556", "That makes 556 in all."}), "q|q\n556|That makes 556 in all.");
  const std::string longer(161, 'q');
  EXPECT_EQ(led->render(longer, {"556"}), longer + "|556");
}

TEST(PromptTemplate, RepeatsItsBlockForEachProposal) {
  const auto prompt_template =
      PromptTemplate::parse("Q: {{question}}\n{{#proposals}}{{index}}={{text}};{{/proposals}}!");
  ASSERT_TRUE(prompt_template.has_value());
  EXPECT_EQ(prompt_template->render("why", {"a", "b"}), "Q: why\n1=a;2=b;!");
}

TEST(PromptTemplate, WithoutNumbersSelectsAProposalByItsText) {
  EXPECT_EQ(PromptTemplate::for_selection().selection_mode(), SelectionMode::Number);
  const auto plain = PromptTemplate::parse("{{question}}{{#proposals}}\n{{text}}{{/proposals}}");
  EXPECT_EQ(plain->selection_mode(), SelectionMode::Text);
}

TEST(PromptTemplate, NeverExpandsWhatAProposalContains) {
  const auto prompt_template =
      PromptTemplate::parse("{{question}}{{#proposals}}{{text}}{{/proposals}}");
  ASSERT_TRUE(prompt_template.has_value());
  EXPECT_EQ(prompt_template->render("q{{text}}", {"{{question}}", "{{x}}"}),
            "q{{text}}{{question}}{{x}}");
}

TEST(PromptTemplate, RepeatsAShortQuestionButNoLongOne) {
  const auto prompt_template =
      PromptTemplate::parse("{{question}}{{#proposals}}\n{{text}}{{/proposals}}\n{{question}}");
  ASSERT_TRUE(prompt_template.has_value());
  const std::string longest(2000, 'q');
  EXPECT_EQ(prompt_template->render(longest, {"a"}), longest + "\na\n" + longest);
  EXPECT_EQ(prompt_template->render(longest + "q", {"a"}),
            longest + "q\na\nanswer the question at the beginning");
}

TEST(PromptTemplate, KeepsALongQuestionThatAppearsOnlyOnce) {
  const auto prompt_template =
      PromptTemplate::parse("{{#proposals}}{{text}}\n{{/proposals}}{{question}}");
  ASSERT_TRUE(prompt_template.has_value());
  const std::string question(2001, 'q');
  EXPECT_EQ(prompt_template->render(question, {"a"}), "a\n" + question);
}

TEST(PromptTemplate, SaysWhatIsMissingOrUnknown) {
  const auto message = [](std::string_view text) {
    return PromptTemplate::parse(text).error().message;
  };
  EXPECT_NE(message("{{question}}").find("{{#proposals}}"), std::string::npos);
  EXPECT_NE(message("{{question}}{{#proposals}}x{{/proposals}}").find("{{text}}"),
            std::string::npos);
  EXPECT_NE(message("{{#proposals}}{{text}}{{/proposals}}").find("{{question}}"),
            std::string::npos);
  EXPECT_NE(message("{{question}}{{who}}{{#proposals}}{{text}}{{/proposals}}").find("knows"),
            std::string::npos);
}

TEST(Render, LeavesAConversationWithoutProposalsAsItIs) {
  const Conversation conversation{{Role::System, "be kind"}, {Role::User, "hello"}};
  const Prompt prompt{std::make_shared<const Conversation>(conversation), nullptr};
  EXPECT_EQ(render(prompt, PromptTemplates()), conversation);
}

TEST(Render, WrapsTheLastUserMessageAndKeepsSystemAndHistory) {
  const Conversation messages = render(with_proposals({{Role::System, "be kind"},
                                                       {Role::User, "hi"},
                                                       {Role::Assistant, "hello"},
                                                       {Role::User, "why is the sky blue?"}},
                                                      {"scattering", "paint"}),
                                       PromptTemplates());
  ASSERT_EQ(messages.size(), 4U);
  EXPECT_EQ(messages[1].content, "hi");
  EXPECT_TRUE(messages[3].content.starts_with("why is the sky blue?\n"));
  EXPECT_NE(messages[3].content.find("\nscattering\n"), std::string::npos);
  EXPECT_NE(messages[3].content.find("\npaint\n"), std::string::npos);
}

TEST(Render, AnAggregationHasNoMarksThatAModelCouldCopy) {
  const Conversation messages =
      render(with_proposals({{Role::User, "Who was it?"}}, {"Ada", "Grace"}), PromptTemplates());
  const std::string& text = messages.front().content;
  EXPECT_EQ(text.find_first_of("0123456789[]"), std::string::npos) << text;
  EXPECT_EQ(text.find("ssistant"), std::string::npos) << text;
  EXPECT_TRUE(text.ends_with("Who was it?")) << text;
}

TEST(Render, NumbersTheProposalsForASelection) {
  Prompt prompt = with_proposals({{Role::User, "Who was it?"}}, {"Ada", "Grace"});
  prompt.use = ProposalUse::Select;
  const std::string text = render(prompt, PromptTemplates()).front().content;
  EXPECT_NE(text.find("\n[1] Ada\n"), std::string::npos) << text;
  EXPECT_NE(text.find("\n[2] Grace\n"), std::string::npos) << text;
}

TEST(Render, ContinuesAnUnfinishedAnswer) {
  const Conversation asked{{Role::User, "List three rivers."},
                           {Role::Assistant, "1. Rhine\n2. Da"}};
  const Conversation messages = render(with_proposals(asked, {"nube\n3. Elbe"}), PromptTemplates());
  ASSERT_EQ(messages.size(), 2U);
  EXPECT_NE(messages[0].content.find("nube\n3. Elbe"), std::string::npos);
  EXPECT_TRUE(
      messages[0].content.ends_with("go on exactly where it stops, and repeat nothing of it."));
  EXPECT_EQ(messages[1], asked[1]);
}

TEST(Render, ASelectionReadsAnUnfinishedAnswerButDoesNotContinueIt) {
  Prompt prompt = with_proposals({{Role::User, "List."}, {Role::Assistant, "1. Da"}}, {"nube"});
  prompt.use = ProposalUse::Select;
  const Conversation messages = render(prompt, PromptTemplates());
  ASSERT_EQ(messages.size(), 1U);
  EXPECT_TRUE(messages[0].content.starts_with("List.\n\nThe answer begins with this:\n1. Da\n"));
}

TEST(PromptTemplate, ItsBeginningEndsWithTheTextOfTheLastProposal) {
  const auto prompt_template = PromptTemplate::parse(
      "Q: {{question}}\n{{#proposals}}{{index}}={{text}}, {{text}};{{/proposals}}{{question}}");
  ASSERT_TRUE(prompt_template.has_value());
  EXPECT_EQ(prompt_template->render_beginning("why", {"a", "b"}), "Q: why\n1=a, a;2=b");
  EXPECT_EQ(prompt_template->render_beginning("why", {}), "Q: why\n");
}

TEST(Render, ReadingAheadGivesTheBeginningOfTheAggregation) {
  const Conversation asked{{Role::System, "be kind"},
                           {Role::User, "List."},
                           {Role::Tool, "rivers"},
                           {Role::Assistant, "1. Da"}};
  Prompt early = with_proposals(asked, {"nube", "nub"});
  early.use = ProposalUse::ReadAhead;
  const Conversation read = render(early, PromptTemplates());
  const Conversation whole =
      render(with_proposals(asked, {"nube", "nube, 2. Nile", "rling"}), PromptTemplates());
  ASSERT_EQ(read.size(), 2U);
  EXPECT_EQ(read[0], whole[0]);
  EXPECT_TRUE(read[1].content.ends_with("\nnub"));
  EXPECT_TRUE(whole[1].content.starts_with(read[1].content));
}

TEST(Render, AppendsAMessageWhenTheConversationHasNoUser) {
  const Conversation messages =
      render(with_proposals({{Role::System, "be kind"}}, {"a"}), PromptTemplates());
  ASSERT_EQ(messages.size(), 2U);
  EXPECT_EQ(messages[1].role, Role::User);
}

TEST(Fit, CutsNothingWhenEverythingFits) {
  const Fit result = fit({.fixed_tokens = 50, .proposal_tokens = {30, 40}},
                         {.context_tokens = 256, .answer_tokens = 100});
  EXPECT_TRUE(result.question_fits);
  EXPECT_FALSE(result.proposals_cut);
  EXPECT_EQ(result.allowances, (std::vector<std::uint32_t>{30, 40}));
}

TEST(Fit, GivesWhatAShortProposalLeavesToTheLongOnes) {
  const Fit result = fit({.fixed_tokens = 56, .proposal_tokens = {500, 10, 500}},
                         {.context_tokens = 256, .answer_tokens = 90});
  EXPECT_TRUE(result.proposals_cut);
  EXPECT_EQ(result.allowances, (std::vector<std::uint32_t>{50, 10, 50}));
}

TEST(Fit, NeverCutsTheQuestion) {
  const Fit result = fit({.fixed_tokens = 250, .proposal_tokens = {10}},
                         {.context_tokens = 256, .answer_tokens = 10});
  EXPECT_FALSE(result.question_fits);
}

TEST(Fit, KeepsHalfOfTheRestForProposalsHoweverLongTheWantedAnswer) {
  const Fit result = fit({.fixed_tokens = 56, .proposal_tokens = {300}},
                         {.context_tokens = 256, .answer_tokens = 100'000});
  EXPECT_EQ(result.allowances, (std::vector<std::uint32_t>{100}));
}

TEST(Fit, KeepsRoomForAnAnswerOfUnknownLength) {
  const Fit result = fit({.fixed_tokens = 56, .proposal_tokens = {300}},
                         {.context_tokens = 256, .answer_tokens = 0});
  EXPECT_EQ(result.allowances, (std::vector<std::uint32_t>{200 - kAnswerTokensMin}));
}

TEST(Fit, TheSumOfEverythingStaysInsideTheContext) {
  for (std::uint32_t fixed = 0; fixed < 300; fixed += 7) {
    const Fit result = fit({.fixed_tokens = fixed, .proposal_tokens = {13, 99, 401, 0, 77}},
                           {.context_tokens = 256, .answer_tokens = 40});
    if (!result.question_fits) { continue; }
    const auto used = std::accumulate(result.allowances.begin(), result.allowances.end(), fixed);
    EXPECT_LE(used + kAnswerTokensMin, 256U) << "fixed " << fixed;
  }
}

}  // namespace
}  // namespace murmur::prompt
