#include "answers/sums/checker.h"

#include <gtest/gtest.h>

#include "answers/run/run_test_support.h"
#include "base/rng.h"
#include "base/text.h"

namespace murmur::sums {
namespace {

constexpr const char* kGiven =
    "41.5 hours at 17.30; 17.5% of 2,349.80; 130, 100, 7, 25, 1001, 10.45. How much is that?";

/// Gives a text to a checker in one piece, and letter by letter.
std::string after_check(std::string_view text, const char* question = kGiven) {
  const auto asked =
      std::make_shared<prompt::Conversation>(prompt::Conversation{{prompt::Role::User, question}});
  Checker at_once(asked, true);
  std::string whole = at_once.push(text);
  whole += at_once.finish(true);
  Checker slowly(asked, true);
  std::string streamed;
  for (; !text.empty(); text.remove_prefix(first_code_point(text).size)) {
    streamed += slowly.push(text.substr(0, first_code_point(text).size));
  }
  EXPECT_EQ(streamed + slowly.finish(true), whole);
  return whole;
}

TEST(Sums, SlipsAreCorrectedInTheirOwnNotation) {
  const std::vector<std::array<std::string, 4>> cases{
      {"41.5 hours * $17.30/hour = $", "716.45", "717.95", "."},
      {"0.175 * 2,349.80 = ", "4,106.65", "411.22", ""},
      {"17.5% of 2,349.80 is about **", "410.9", "411.2", "**."},
      {"2.349,80 € × 1,175 = ", "2.760,12", "2.761,02", " €\n"},
      {"- 2 349,80 € + 17,5 % = ", "2 751,02", "2 761,02", " € en tout."},
      {R"(\[ \frac{2{,}349.80 \text{ km}}{7} \approx \boxed{)", "334.26", "335.69", R"(} \])"},
      {"Pay = 41.5 × 17.30\n\nPay = ", "715", "717.95", "\n"},
      {"MwSt. (voll) = 2.349,80 € * 0,175\nMwSt. (voll) = ", "412,22", "411,22", " €\n"},
      {"Multiply. Pay = 41.5 × 17.30\nPay = ", "715", "717.95", "\n"},
      {"2349,80 € ÷ 7 = ", "335,77777", "335,68571", "... €"},
      {"130 + (130 × 17.5 / 100) = 130 + ", "22.65", "22.75", "\n"},
      {"Net = 130 - 130 * 0.175\nNet = 130 - ", "22.65", "22.75", " = 107.25"},
      {"₹2,349.80 × 1001 = ₹", "23,51,149.80", "23,52,149.80", "."},
      {"130 / 2349.80 = ", "5.43", "5.53", "%."},
      {"100 - 2349.80 = -", "2349.70", "2249.80", " (a debt)"},
      {"100 * (1 + 0.07)^{25} = ", "538.20", "542.74", ""},
      {"130 times 7 is ", "912", "910", "."},
      {"2.349,80 geteilt durch 7 ist ", "334,26", "335,69", "."},
      {"7 percent of 2,349.80 is ", "163.59", "164.49", "."},
      {"41.5 小时 × 17.30 元 = ", "716.45", "717.95", " 元。"}};
  for (const auto& [before, slip, right, after] : cases) {
    EXPECT_EQ(after_check(std::string(before).append(slip) + after),
              std::string(before).append(right) + after);
  }
  EXPECT_EQ(after_check("41.5 * 17.30 = 716.45\n716.45 + 100 = 816.45, so 816.45."),
            "41.5 * 17.30 = 717.95\n717.95 + 100 = 817.95, so 817.95.");
}

TEST(Sums, ACorrectionIsCarriedThroughTheLaterSteps) {
  EXPECT_EQ(after_check("130 * 7 = 920\n920 - 875 = 45\nYou keep 45."),
            "130 * 7 = 910\n910 - 875 = 35\nYou keep 35.");
  EXPECT_EQ(after_check("41.5 * 17.30 = 716.45\n720 - 716.45 = 3.65"),
            "41.5 * 17.30 = 717.95\n720 - 717.95 = 2.05");
  EXPECT_EQ(after_check("130 * 7 = 920\nRoom 12 costs 920."), "130 * 7 = 910\nRoom 12 costs 920.");
}

TEST(Sums, RightQuotedAndAmbiguousTextStays) {
  for (const char* text : {"41.5 * 17.30 ≈ 720",
                           "2349.80 / 7 = 335 boxes",
                           "3.14 * 25 = 78.54",
                           "130 * 7 + 25 = 910 + 25 = 935",
                           "1001 - 130 * 7 + 25 = 1001 - 885",
                           "100 + 130 * 7 = 110 + 900",
                           "2349.80 / 7 = 335.6857...",
                           "x + 130 * 7 = 950",
                           "2x + 130 = 150",
                           "130 + 25 = 140x",
                           "√130 + 100 = 111.4",
                           "log(130) + 100 = 202.1",
                           "130 kg + 7 g = 130.007 kg",
                           "$130 * 7 = €840",
                           "1001 + 1 = 1010",
                           "10.45 + 0.30 = 11.15",
                           "2349.80 / 7 = 335.68...",
                           "130 1/2 + 700 = 830.5",
                           "2 + 2 = 5",
                           "2 times 15 + 130 = 160",
                           "-€10 + €130 = €120",
                           "-2^2 + 130 = 126",
                           "$130 + $25 = $167.40 with tax.",
                           "130 × 7 = 900 (rounded)",
                           "Is 130 * 7 = 920?",
                           "`130 * 7 = 920`",
                           "```\n130 * 7 = 920\n```",
                           "He wrote \"so 130 * 7 = 920, then\".",
                           "> 130 * 7 = 920",
                           "Pay = 130 * 7\nRent = 920",
                           "130 / 7 = 18.57\n18.57 * 700 = 13000.00",
                           "130 / 0 = 131",
                           "41.5 * 17.30 = 717.95. Less the fee, 710.95."}) {
    EXPECT_EQ(after_check(text), text);
  }
  EXPECT_EQ(after_check("Also 41,5 × 17,30 = 716,45.", "Translate: So 41.5 × 17.30 = 716.45."),
            "Also 41,5 × 17,30 = 716,45.");
}

TEST(Sums, AResultThatAFairReadingExplainsStays) {
  for (const std::string text : {"$2,500 + 2 percent = $2,550",
                                 "$49.98 + 2 cents = $50.00",
                                 "900 + 3 dozen = 936 eggs",
                                 "1815 + 2 decades = 1835",
                                 "2025-11-14 is 2,011 days away",
                                 "1345 + 30 = 1415",
                                 "6.40 + 7.35 = 14.15",
                                 "7.45 × 5 = 38.45",
                                 "156 + 13 = 171",
                                 "12m + 500 = 536",
                                 "800 + 120 × 1.07 = 984.40",
                                 "Three days at $15 + $700 = $745",
                                 "1,000 + (50) = 950",
                                 "half of 60 + 700 = 730",
                                 "A third of 90 + 815 = 845",
                                 "twice 35 - 7 + 900 = 963",
                                 "2,400 - 75 + 18 = 2,307",
                                 "0x19 = 250",
                                 "4,321 + 1,234 = 5,600",
                                 "20% + 12% = 29.6%",
                                 "With VAT: 4 × €100 = €428",
                                 "350 - 120 = 231 pages",
                                 "3 × 41.15 = 128.40",
                                 "3 × 41.15 = 133.45",
                                 "With tax: 3 × $19.99 = $63.57",
                                 "7 × 4.39 = 30.75",
                                 "A common mistake: 32 × 14 = 438",
                                 "B) 32 × 14 = 438",
                                 "assert 130 * 3 == 380"}) {
    const std::string asked = text.substr(0, text.find('=')) + ", postage 4.95, tax 8.1%";
    EXPECT_EQ(after_check(text, asked.c_str()), text);
  }
  const char* const shipped = "Shipping is $2.99. With it, $100 + $25 = $127.99";
  EXPECT_EQ(after_check(shipped), shipped);
}

TEST(Sums, OnlyTheAnswerToARequestForANumberIsChanged) {
  const auto shown = [](const char* question) {
    moa::test::TestRun run({}, {}, question);
    run.act({});
    run.say(0, "32 × 14 = 438");
    run.act({});
    return run.seen + "; " + run.trace().remarks.at(0);
  };
  for (const char* it : {"What is 32 times 14?", "32*14", "Multiply 32 by 14.", "Berechne 32 × 14.",
                         "32乘14等于多少？"}) {
    EXPECT_EQ(shown(it),
              "32 × 14 = 448; the model wrote 438, and code has corrected it: 32 × 14 = 448")
        << it;
  }
  for (const char* it : {"Write a quiz on 32 × 14.", "Give me a wrong answer to 32 × 14.",
                         "Can you make a true-or-false question about 32 × 14?",
                         "Erfinde eine Fehlersuche zu 32 × 14.", "用 32 × 14 出一道判断题。"}) {
    EXPECT_EQ(shown(it), "32 × 14 = 438; the answer has 438, but read literally, 32 × 14 = 448")
        << it;
  }
}

TEST(Sums, SeparatorsAreReadAsTheEquationUsesThem) {
  const std::vector<std::array<std::string, 3>> cases{{"4,5 + 7,5 * 10", "78,5", "79,5"},
                                                      {"3,000*4", "12,100", "12,000"},
                                                      {"12,345 * 67", "826,115", "827,115"},
                                                      {"4109,29/2", "2055,645", "2054,645"},
                                                      {"53x19", "1017", "1007"},
                                                      {"3.7*35", "128.5", "129.5"},
                                                      {"(5.4-4.4) x 24.5", "25.5", "24.5"},
                                                      {"10 000,20 + 130", "10 120,20", "10 130,20"},
                                                      {"0,035/4", "0,00865", "0,00875"}};
  for (const auto& [sum, slip, right] : cases) {
    const std::string start = sum + " = ";
    EXPECT_EQ(after_check(start + slip, sum.c_str()), start + right);
    EXPECT_EQ(after_check(start + right, sum.c_str()), start + right);
  }
}

TEST(Sums, NoTextIsLost) {
  const std::vector<std::string> pieces{"1",      "20", "3.5", ",",  " ", "(",  ")",
                                        "+",      "-",  "*",   "/",  "^", "=",  "%",
                                        "\\frac", "{",  "}",   "\n", "€", "km", "\\"};
  Rng rng(1);
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    while (text.size() < 30) { text += pieces[rng.next() % pieces.size()]; }
    ASSERT_EQ(after_check(text, "Hello"), text);
  }
}

moa::test::TestRun run_with_slip(const moa::Plan& plan = {}) {
  moa::test::TestRun run(plan, {.max_tokens = 50}, kGiven);
  run.cluster.all[0].runs_own_engine = true;
  run.act({});
  run.send(run.seats[0], {.text = "You earn 41.5 * 17.30 = 716.45\n", .tokens = 20});
  return run;
}

TEST(Sums, TheModelGoesOnFromTheRightResult) {
  moa::test::TestRun run = run_with_slip();
  EXPECT_EQ(run.seen, "You earn 41.5 * 17.30 = 717.95\n");
  EXPECT_EQ(run.task().prompt.conversation->back().content, run.seen);
  EXPECT_EQ(run.task().sampling.max_tokens, 30U);
  run.write(0, "You");
  run.say(0, " get 717.95");
  run.act({});
  EXPECT_EQ(run.seen, "You earn 41.5 * 17.30 = 717.95\nYou get 717.95");
  EXPECT_EQ(run.answer().written.usage.completion_tokens, 20U);
  EXPECT_EQ(run.trace().checks.at(0).text(), "code has computed 41.5 × 17.30 = 717.95");
}

TEST(Sums, AServerThatBeginsAgainRepeatsNothing) {
  moa::test::TestRun run = run_with_slip();
  run.write(0, "You earn 41.5 * 17");
  run.say(0, ".30 = 716.45\nSo 716.45.");
  EXPECT_EQ(run.seen, "You earn 41.5 * 17.30 = 717.95\nSo 717.95.");
}

TEST(Sums, LocalAndFormsKeepTheModelsText) {
  EXPECT_TRUE(run_with_slip({.layers = 0}).seen.ends_with("716.45\n"));
  EXPECT_TRUE(run_with_slip({.formed = true}).seen.ends_with("716.45\n"));
}

TEST(Sums, NothingLooksCheckedBesideAResultThatCodeCannotExplain) {
  moa::test::TestRun run({}, {}, kGiven);
  run.act({});
  run.say(0, "130 + 25 = 155\n155 * 7 = 2085");
  run.act({});
  EXPECT_TRUE(run.trace().checks.empty());
}

TEST(Sums, ASlipBeforeItsEquationIsNamed) {
  moa::test::TestRun run({}, {}, kGiven);
  run.act({});
  run.say(0, "You earn 716.45. Because 41.5 * 17.30 = 716.45");
  run.act({});
  EXPECT_EQ(run.trace().remarks.at(0).text(),
            "the 716.45 in this answer is wrong: 41.5 × 17.30 = 717.95");
}

TEST(Sums, AFarResultOfTheUsersBareNumbersGetsARemark) {
  const auto remarks_on = [](const char* text) {
    moa::test::TestRun run({}, {}, "What is 37.5 * 18.46?");
    run.act({});
    run.say(0, text);
    run.act({});
    EXPECT_EQ(run.seen, text);
    EXPECT_TRUE(run.trace().checks.empty());
    return run.trace().remarks;
  };
  EXPECT_EQ(remarks_on("37.5 * 18.46 = 65.885").at(0).text(),
            "the answer has 65.885, but read literally, 37.5 × 18.46 = 692.250");
  EXPECT_TRUE(remarks_on("37.5 minutes * 18.46 = 11.54 hours").empty());
  EXPECT_TRUE(remarks_on("37.5 * 12 = 125").empty());
}

}  // namespace
}  // namespace murmur::sums
