#include "answers/votes/asked.h"

#include <gtest/gtest.h>

#include "answers/votes/final_answer.h"

namespace murmur::moa {
namespace {

TEST(AskedBy, RecognisesQuestionsForNumbersAndOptions) {
  EXPECT_EQ(asked_by("Ann writes 3 letters and reads 2. What is left of her 9 hours, "
                     "if each takes one?")
                .wanted,
            Wanted::Number);
  EXPECT_EQ(
      asked_by("It takes 4 hours to write a report. How many does she write in a day?").wanted,
      Wanted::Number);
  EXPECT_EQ(asked_by("Tom has 3 pens and buys 4. How many has he now?").wanted, Wanted::Number);
  EXPECT_EQ(asked_by("Calculate the weight of 12 bricks.").wanted, Wanted::Number);
  EXPECT_EQ(asked_by("Which is a capital?\nA) Lyon\nB) Paris").wanted, Wanted::Option);
  EXPECT_EQ(asked_by("Which is a capital? (a) Lyon (b) Paris").wanted, Wanted::Option);
  EXPECT_EQ(asked_by("Who wrote Faust?").wanted, Wanted::Fact);
  EXPECT_EQ(asked_by("Translate: Das ist gut.").wanted, Wanted::Anything);
  EXPECT_EQ(asked_by("Write an essay on how many people left the land.").wanted, Wanted::Anything);
  EXPECT_EQ(asked_by("Explain how much sleep we need.").wanted, Wanted::Anything);
  EXPECT_EQ(asked_by("Why?").wanted, Wanted::Anything);
  for (const char* fact :
       {"What is the capital of Australia?", "Sort from small to large: 52, 17, 88, 31.",
        "What is Bruce Willis' real first name?", "In which year did the war end?",
        "What nationality was Chopin?", "When was Bach born?"}) {
    EXPECT_EQ(asked_by(fact).wanted, Wanted::Fact) << fact;
  }
  for (const char* open :
       {"How does a car engine work?", "What is a monad?", "Warum ist der Himmel blau?",
        "Translate into German: I have 2 cats and 3 dogs.", "Translate: How much is this?",
        "for (int i = 0; i < 10; i++)", "What should I cook with 3 eggs and 2 onions?",
        "Is it safe to eat raw mushrooms?", "What is the difference between TCP and UDP?"}) {
    EXPECT_EQ(asked_by(open).wanted, Wanted::Anything) << open;
  }
  EXPECT_EQ(asked_by("").wanted, Wanted::Anything);
}

TEST(AskedBy, ASumIsOneHoweverItIsTyped) {
  for (const char* sum : {"What is 17*24?", "What's 1234 + 5678", "Please calculate 17 times 24.",
                          "17 × 24 等于多少？"}) {
    EXPECT_EQ(asked_by(sum).wanted, Wanted::Number) << sum;
  }
  EXPECT_EQ(asked_by("What's the capital of Peru?").wanted, Wanted::Fact);
}

TEST(AskedBy, ARequestForATextIsOpenWhateverItMentions) {
  for (const char* open :
       {"Can you make it work when the list is empty?", "Implement a function to calculate a mean.",
        "What's wrong with my code?", "What is a good recipe for tonight?",
        "Warum hat ein Tag 24 Stunden und nicht 10?",
        "Task: a title for <chat_history>How many are 2 and 3?</chat_history>"}) {
    EXPECT_EQ(asked_by(open).wanted, Wanted::Anything) << open;
  }
}

TEST(AskedBy, AdviceHasNoSingleRightAnswer) {
  for (const char* advice :
       {"What is a good name for a cat?", "How many days should I spend in Rome?",
        "Which is better for a beginner, guitar or piano?"}) {
    EXPECT_EQ(asked_by(advice).wanted, Wanted::Anything) << advice;
  }
}

TEST(AskedBy, OnlyTheRequestCountsAndNotWhatItsMaterialMentions) {
  for (const char* open : {"Sales rose by five percent last year. Summarise this in French.",
                           "The total of all orders fell sharply. Bitte auf Deutsch.",
                           "When I run make it crashes, can you help?",
                           "Does the program crash when the list is empty, or only later?",
                           "The boiler which we bought leaks, is that dangerous?"}) {
    EXPECT_EQ(asked_by(open).wanted, Wanted::Anything) << open;
  }
  EXPECT_EQ(
      asked_by("Ann buys 3 pens, then another 4. Calculate the total that Mr. Lee gets.").wanted,
      Wanted::Number);
}

TEST(AskedBy, AQuestionAboutADocumentIsOpen) {
  std::string minutes;
  while (minutes.size() < 3000) { minutes += "The board met, and 7 of its 9 members agreed. "; }
  EXPECT_EQ(asked_by(minutes + "How many agreed?").wanted, Wanted::Anything);
}

TEST(AskedBy, YesAndNoAreTheOptionsOfAPlainQuestion) {
  for (const char* closed : {"Is Canberra the capital of Australia?", "Do whales lay eggs?",
                             "Can it swim? Answer yes or no."}) {
    EXPECT_EQ(asked_by(closed).wanted, Wanted::Option) << closed;
  }
  for (const char* open : {"Can you help?", "Is my plan good?", "Is tea or coffee healthier?"}) {
    EXPECT_EQ(asked_by(open).wanted, Wanted::Anything) << open;
  }
  const Asked asked = asked_by("Do whales lay eggs?");
  EXPECT_EQ(final_answer("No, whales are mammals. They bear live young.", asked), "no");
  EXPECT_EQ(final_answer("No. A whale is a mammal.", asked), "no");
  EXPECT_EQ(final_answer("Yes", asked), "yes");
}

TEST(AskedBy, AStatedKindReplacesTheOneThatTheQuestionShows) {
  EXPECT_EQ(asked_by("Why?", Wanted::Number).wanted, Wanted::Number);
  EXPECT_EQ(asked_by("What is 17*24?", Wanted::Anything).wanted, Wanted::Anything);
  EXPECT_TRUE(asked_by("Do whales lay eggs?", Wanted::Option).yes_or_no);
  EXPECT_FALSE(asked_by("Do whales lay eggs?", Wanted::Number).yes_or_no);
  for (const Wanted kind : kKinds) { EXPECT_EQ(wanted_from(to_string(kind)), kind); }
  EXPECT_EQ(wanted_from("sum"), std::nullopt);
}

}  // namespace
}  // namespace murmur::moa
