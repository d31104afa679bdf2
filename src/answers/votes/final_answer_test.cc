#include "answers/votes/final_answer.h"

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"

namespace murmur::moa {
namespace {

struct Case {
  const char* text;
  const char* form;
};

TEST(FinalAnswer, MakesSpellingsOfTheSameAnswerEqual) {
  const Case cases[] = {
      {"42", "42"},
      {" 42.\n", "42"},
      {"**42**", "42"},
      {"*42*", "42"},
      {"2*3", "2*3"},
      {"17 + 25 = 42", "42"},
      {"1,200.50", "1200.5"},
      {"$1,200", "1200"},
      {"25%", "25"},
      {"007", "7"},
      {"0.0", "0"},
      {".5", "0.5"},
      {"-3", "-3"},
      {"15/2", "7.5"},
      {"7.50", "7.5"},
      {"\\(\\frac{15}{2}\\)", "7.5"},
      {"4/6", "2/3"},
      {"-1/8", "-0.125"},
      {"1/0", "1/0"},
      {"1,5", "1.5"},
      {"1,2,3", "1,2,3"},
      {"12,345,678", "12345678"},
      {"(B)", "b"},
      {"b.", "b"},
      {"B) Paris", "b"},
      {"**B) Paris**", "b"},
      {"Option B", "b"},
      {"Paris", "paris"},
      {"\"Paris\"!", "paris"},
      {"It is  Paris", "paris"},
      {"It's the Nile.", "nile"},
      {"New   York City", "new york city"},
      {"He is late.", "he is late"},
  };
  for (const Case& c : cases) { EXPECT_EQ(final_answer(c.text), c.form) << c.text; }
}

TEST(FinalAnswer, IsTheAnswerThatATextMarks) {
  const Case cases[] = {
      {"The answer is **42**.", "42"},
      {"Answer: 42", "42"},
      {"First 17, then 25.\nThe answer is:\n\n42", "42"},
      {"Two bags hold 8 each, so that is 16.\n#### 16", "16"},
      {"So \\(x = 3\\), and the sum is \\[\\boxed{\\frac{7}{2}}\\] as it should be.", "3.5"},
      {"Half of \\$30 is \\$15. \\(\\boxed{\\text{15 }}\\)", "15"},
      {"London is in England and Rome in Italy.\n\n**Answer:** B) Paris", "b"},
      {"Nobody else wrote so many plays. The correct answer is (C).", "c"},
      {"The answer is 12. I made a mistake there. The answer is 14.", "14"},
      {"It lies in the north.\nFinal answer: the Isle of Skye.", "isle of skye"},
      {"The answer is 9. I hope that my answer is correct.", "9"},
  };
  for (const Case& c : cases) { EXPECT_EQ(final_answer(c.text), c.form) << c.text; }
}

TEST(FinalAnswer, NeverSplitsACharacter) {
  EXPECT_EQ(final_answer("\\é"), "é");
  std::string text = "The answer is a";
  for (int i = 0; i < 200; ++i) { text += "é"; }
  EXPECT_TRUE(is_valid_utf8(final_answer(text).value()));
}

TEST(FinalAnswer, IsFoundInASentenceIfAFactIsAskedFor) {
  const Case cases[] = {
      {"The capital of Australia is Canberra.", "canberra"},
      {"Canberra is Australia's capital.", "canberra"},
      {"Sydney is the capital.", "sydney"},
      {"It's Canberra.", "canberra"},
      {"Yes, it is.", "yes"},
      {"Koalas are nice.", "koalas are nice"},
      {"Canberra", "canberra"},
  };
  const Asked asked = asked_by("What is the capital of Australia?");
  for (const Case& c : cases) { EXPECT_EQ(final_answer(c.text, asked), c.form) << c.text; }
}

TEST(FinalAnswer, IsTheLastNumberIfOneIsAskedFor) {
  const Case cases[] = {
      {"16 miles", "16"},
      {"She has 3 bags.\nEach holds 4 apples, so she has 12 apples in all.", "12"},
      {"Tea costs $3 and cake $4.\nTherefore she pays $3 + $4 = $7.00.", "7"},
      {"First 5 * 3 = 15.\n\nThe answer is that it takes 15 more weeks to save $60.", "15"},
      {"The answer is the average number of seats, which is 1,250.", "1250"},
      {"They met on May 5, 1904.", "1904"},
      {"Each of the 3 boxes holds 4 pens, so there are 12 pens in the 3 boxes.", "12"},
      {"It is -4 degrees there.", "-4"},
      {"3\n\nThe instrument has a neck with as many strings.", "3"},
      {"12 times 12 equals 144.", "144"},
      {"Adding 17 and 26 gives 43.", "43"},
      {"A violin has four strings.", "4"},
      {"None at all", "none at all"},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(final_answer(c.text, {Wanted::Number}), c.form) << c.text;
  }
}

TEST(FinalAnswer, IsTheLastOptionIfOptionsAreGiven) {
  const Case cases[] = {
      {"B) Paris\n\nIt has been the capital for long.", "b"},
      {"A) Lyon is no capital.\nSo it must be **(B) Paris**.", "b"},
      {"Lyon is no capital.\nThat leaves option B.", "b"},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(final_answer(c.text, {Wanted::Option}), c.form) << c.text;
  }
}

TEST(FinalAnswer, IsMissingInAnOpenText) {
  const char* const texts[] = {
      "",
      "  ...  ",
      "First this.\nThen that.",
      "The sky is blue because air scatters short waves more than long ones.",
      "# The war\n\nIt began in 1914 and ended in 1918. Some 20 nations took part.",
      "1. Boil 2 litres of water.\n2. Add 500 g of pasta.\n3. Wait for 9 minutes.",
      "#### Conclusion\nTrade grew by 12% in 1999, and fell by 3% in 2001.",
      "A long answer by somebody that is open and new",
      "There is no easy answer to this, for 3 reasons. The first is money.",
  };
  for (const char* text : texts) {
    EXPECT_FALSE(final_answer(text)) << text;
    EXPECT_FALSE(final_answer(text, {Wanted::Fact})) << text;
  }
}

TEST(FinalAnswer, IsNotANumberThatTheQuestionGives) {
  const Asked asked = asked_by("How many legs do 3 spiders have?");
  for (const auto& [text, number] : std::vector<std::pair<std::string_view, std::string>>{
           {"3 spiders have 6 legs.", "6"},
           {"3 spiders have four legs.", "4"},
           {"The 3 spiders have 24 legs in total: 3 x 8 = 24.", "24"},
           {"There are 3 legs on a single spider.", "3"}}) {
    EXPECT_EQ(final_answer(text, asked), number) << text;
  }
}

TEST(FinalAnswer, IsAWholeNumberHoweverItIsWritten) {
  const Case cases[] = {
      {"\\boxed{2\\frac{1}{2}}", "2.5"},
      {"She needs 2 1/2 cups.", "2.5"},
      {"The answer is 2½.", "2.5"},
      {"\\boxed{\\frac12}", "0.5"},
      {"It takes .5 hours.", "0.5"},
      {"The answer is −5.", "-5"},
      {"About 2.5 million people.", "2500000"},
      {"\\boxed{3 \\times 10^8}", "300000000"},
      {"It arrives at 3:45 pm.", "15:45"},
      {"It arrives at 3:45 AM.", "3:45"},
      {"It arrives at 12:05am.", "0:05"},
      {"\\boxed{2^{10}}", "2^10"},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(final_answer(c.text, {Wanted::Number}), c.form) << c.text;
  }
}

TEST(FinalAnswer, IsTheConclusionWhateverSurroundsIt) {
  const Asked asked = asked_by("How many pens are in 3 boxes of 4 pens?");
  for (const char* text : {
           "3 * 4 = 12.\nSo there are 12 pens in 3 boxes.",
           "There are 12 pens.\n\nLet me know if you need more help!",
           "There are 12 pens in the boxes.\n\nEach box is full.",
           "We multiply:\n\\[\n3 \\times 4 = 12\n\\]",
           "Answer:\n1. Take 3 boxes.\n2. Multiply by 4 to get 12.",
           "\\boxed{7}\nNo, I have to multiply.\nFinal answer: 12",
           "#### 12\n\nQuestion: What is 2 + 5?\n#### 7",
       }) {
    EXPECT_EQ(final_answer(text, asked), "12") << text;
  }
}

TEST(FinalAnswer, IsAnOptionHoweverItIsNamed) {
  const Asked asked = asked_by("Which planet is the largest? A) Mars B) Jupiter C) Venus");
  for (const char* text : {
           "The answer is B because I compared their sizes.",
           "B) Jupiter is the largest. Mars (A) is much smaller.",
           "B) Jupiter\n\nA) Mars is small.\nC) Venus is small too.",
           "The largest planet is Jupiter. It is far larger than Mars.",
           "Er ist am größten.\n\nAntwort: B",
           "Its radius is \\boxed{69911} km.\n\n**Answer: B**",
       }) {
    EXPECT_EQ(final_answer(text, asked), "b") << text;
  }
}

TEST(FinalAnswer, IsNotTheSmallTalkAroundIt) {
  const Asked bones = asked_by("How many bones has an adult?");
  EXPECT_EQ(final_answer("An adult has 206 bones. Babies have about 270.", bones), "206");
  EXPECT_EQ(final_answer("The answer is 206, which leaves 64 that fuse.", bones), "206");
  EXPECT_EQ(final_answer("An adult has eight. They are hard.", bones), "8");
  EXPECT_NE(final_answer("The answer is not 206.", bones), "206");
  const Asked author = asked_by("Who wrote the book?");
  EXPECT_EQ(final_answer("Sure! It was Seuss.", author), "seuss");
  EXPECT_EQ(final_answer("Great question! Dr. Seuss wrote it. He drew, too.", author), "dr seuss");
}

TEST(FinalAnswer, KeepsAFormulaWhole) {
  const Case cases[] = {
      {"\\boxed{2\\sqrt{3}}", "2sqrt3"},
      {"The diagonal is 2√3.", "2sqrt3"},
      {"The answer is 2π cm.", "2pi"},
      {"The answer is 2*sqrt(3).", "2sqrt3"},
      {"\\boxed{-\\frac{2 \\pi}{3}}", "-2pi/3"},
      {"She bakes 2 pies.", "2"},
      {"\\boxed{7\\text{ t-shirts}}", "7"},
      {"\\boxed{x \\approx -2}", "-2"},
      {"It is 3 pm.", "3"},
      {"The answer is 350 (500 - 150)", "350"},
      {"\\boxed{1 - \\frac{1}{e}}", "1-1/e"},
      {"\\boxed{\\pm 2}", "pm2"},
      {"\\boxed{3 - 5 = -2}", "-2"},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(final_answer(c.text, {Wanted::Number}), c.form) << c.text;
  }
}

TEST(FinalAnswer, IsNotInTheThoughts) {
  const Asked asked = asked_by("What is 17 * 24?");
  EXPECT_EQ(final_answer("<think>Maybe the answer is 398. No.</think>\n408", asked), "408");
  EXPECT_EQ(final_answer("<think>Maybe the answer is 398. But wait,", asked), std::nullopt);
  EXPECT_TRUE(first_sentence_gives("<think>\nEasy.\n</think>\n\nIt is Canberra.", "canberra"));
}

TEST(FinalAnswer, IsMissingInARefusal) {
  const Asked asked = asked_by("What is the capital of Australia?");
  for (const char* text : {"I don’t know.", "-", "I'm sorry, but I can't assist with that."}) {
    EXPECT_EQ(final_answer(text, asked), std::nullopt) << text;
  }
  EXPECT_EQ(final_answer("I'm not sure. I think the answer is Canberra.", asked), "canberra");
}

TEST(FinalAnswer, MayFollowADoubt) {
  EXPECT_EQ(final_answer("I can't see them, but 3 + 4 = 7.\nSo he has 7.", {Wanted::Number}), "7");
  EXPECT_FALSE(declines("Elvis sang I Can't Help Falling in Love."));
  EXPECT_EQ(final_answer("+"), "+");
}

TEST(FinalAnswer, MayBeSeveralOptions) {
  const Asked asked = asked_by("Which are red? A) Mars B) blood C) snow D) A and C");
  for (const char* text : {"Answer: A,B", "(A) and (B)", "B and A"}) {
    EXPECT_EQ(final_answer(text, asked), "a, b") << text;
  }
  EXPECT_EQ(final_answer("A and C", asked), "d");
  EXPECT_EQ(final_answer("The answer is B, not option D", asked), "b");
}

}  // namespace
}  // namespace murmur::moa
