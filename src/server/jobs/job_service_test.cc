#include "server/jobs/job_service.h"

#include <gtest/gtest.h>

#include <string>

namespace murmur::http {
namespace {

LineNeeds needs_of_chat(const std::string& members, const moa::Plan& default_plan = {},
                        const std::string& unknown_model = "") {
  const std::string body =
      "{" + members + R"(,"messages":[{"role":"user","content":"How many legs has a cat?"}]})";
  return line_needs("/v1/chat/completions", body, {.local_model = "tiny"}, default_plan,
                    unknown_model);
}

TEST(LineNeeds, ThePlanDecidesHowManyMembersAnswer) {
  using enum LineNeeds::Kind;
  EXPECT_EQ(needs_of_chat(R"("model":"murmur")").kind, OneMember);
  EXPECT_EQ(needs_of_chat(R"("model":"murmur:fast")").kind, OneMember);
  EXPECT_EQ(needs_of_chat(R"("model":"gpt")", {}, "murmur").kind, OneMember);
  EXPECT_EQ(needs_of_chat(R"("model":"murmur:best")").kind, Several);
  EXPECT_EQ(needs_of_chat(R"("model":"murmur")", {.strategy = moa::Strategy::kMoa}).kind, Several);
}

TEST(LineNeeds, ALineThatAsksNoPeerStaysHere) {
  for (const std::string members :
       {R"("model":"local")", R"("model":"TINY")", R"("n":2)", R"("murmur":{"layers":0})",
        R"("murmur":{"fan_out":0})", R"("temperature":"hot")"}) {
    EXPECT_EQ(needs_of_chat(members).kind, LineNeeds::Kind::OwnModel) << members;
  }
  EXPECT_EQ(line_needs("/v1/embeddings", R"({"input":"a"})", {}, {}, "murmur").kind,
            LineNeeds::Kind::OwnModel);
  EXPECT_EQ(line_needs("/v1/responses", R"({"input":"a"})", {}, {}, "").kind,
            LineNeeds::Kind::OwnModel);
}

TEST(LineNeeds, ALineThatNamesAnotherModelGoesToAnyDeviceThatHasIt) {
  EXPECT_EQ(needs_of_chat(R"("model":"elm")").kind, LineNeeds::Kind::Named);
  EXPECT_EQ(line_needs("/v1/embeddings", R"({"model":"sense","input":"a"})", {}, {}, "").kind,
            LineNeeds::Kind::Named);
}

TEST(LineNeeds, TheTopicIsThatOfTheQuestionUnlessTheLineStatesIt) {
  EXPECT_EQ(needs_of_chat(R"("model":"murmur")").topic.kind, moa::Wanted::Number);
  EXPECT_EQ(needs_of_chat(R"("murmur":{"kind":"open"})").topic.kind, moa::Wanted::Anything);
  const std::string response = R"({"model":"murmur","input":"How many legs has a cat?"})";
  EXPECT_EQ(line_needs("/v1/responses", response, {}, {}, "").topic.kind, moa::Wanted::Number);
}

}  // namespace
}  // namespace murmur::http
