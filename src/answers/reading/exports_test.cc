// Exports of banks and meters, from the question to the notes.
#include <gtest/gtest.h>

#include "answers/reading/reading_test_support.h"
#include "answers/reading/table/word/translations.h"

namespace murmur::moa::test {
namespace {

Plan plan_on_exports(const std::vector<std::string>& tables) {
  Documents all;
  for (const std::string& it : tables) {
    all.files.push_back(document::test::named(std::string(all.files.size() + 1, 'x'),
                                              document::test::table_of(it)));
  }
  Plan plan = plan_to_read("auto", "x");
  plan.documents = std::make_shared<const Documents>(all);
  return plan;
}

/// Returns the answer's first line, and the notes.
std::string told_of(const std::vector<std::string>& tables, const std::string& about,
                    const std::string& query, const std::string& labels = "?") {
  ReadingRun run(plan_on_exports(tables), "What is the total " + about + "?", 1);
  const std::string reply = query.starts_with("--") ? query : "SELECT " + query;
  const std::string text = run.play([&](const Seen& it) {
    return Reply{it.has("CREATE TABLE") ? reply : it.has("closest") ? labels : "?"};
  });
  return text.substr(0, text.find('\n')) + " " + run.notes();
}

testing::AssertionResult tells(const std::string& text, const std::vector<std::string>& parts) {
  const bool has_all =
      std::ranges::all_of(parts, [&](auto& it) { return text.find(it) != text.npos; });
  return testing::AssertionResult(has_all) << text;
}

constexpr const char* kCardExport =
    "day,shop,way,amount,state\n2026-03-02,Nova,meno,120,ok\n2026-03-05,Sol,meno,33,ok\n"
    "2026-03-09,Nova,tulo,45,ok\n2026-03-12,Atlas,tulo,1900,ok\n2026-03-15,Lux,meno,61,ok\n"
    "2026-03-16,Nova,meno,7,hylätty\n";
constexpr const char* kCardLabels =
    "way:\nmeno = expense\ntulo = income\n\nstate:\nok = completed\nhylätty = declined";

TEST(Exports, ATotalShowsItsPartsEvenIfNobodyKnowsTheirMeaning) {
  EXPECT_TRUE(
      tells(told_of({kCardExport}, "for Nova", "SUM(amount) FROM t WHERE shop = 'Nova'"),
            {"is 172.", "By way: meno = 127, tulo = 45.", "By state: ok = 165, hylätty = 7."}));
}

TEST(Exports, CodeAppliesTheMeaningsAndSaysSo) {
  const auto of = [](const char* about, const char* query) {
    return told_of({kCardExport}, about, query, kCardLabels);
  };
  EXPECT_TRUE(tells(
      of("for Nova", "SUM(spending) FROM t WHERE shop = 'Nova'"),
      {"is 75.", "“meno” in way count as negative", "their state is hylätty: 1", "Came back: 45"}));
  EXPECT_TRUE(tells(of("not ok", "COUNT(*) FROM t WHERE state <> 'ok'"), {"is 1."}));
  EXPECT_TRUE(tells(of("spending", "SUM(spending) FROM t"), {"is 214.", "not subtracted: 1945"}));
  EXPECT_TRUE(tells(of("for hylätty", "SUM(spending) FROM t WHERE state = 'hylätty'"), {"is 7."}));
  for (const char* labels : {"way:\nmeno = fee\ntulo = debit\n\nstate:\nok = failed",
                             "shop:\nNova = debit\nSol = refund\nAtlas = cash\nLux = other",
                             "shop:\nNova = fee\nSol = deposit\nAtlas = expense\nLux = fee",
                             "state:\nok = credit\nhylätty = debit",
                             "shop:\nNova = fee\nSol = failed\nAtlas = income\nLux = name"}) {
    EXPECT_TRUE(tells(told_of({kCardExport}, "amount", "SUM(amount) FROM t", labels), {"2166."}));
  }
}

TEST(Exports, WhatWasSpentIsPositiveIfAllOfItsRowsAreDebits) {
  const char* const query = "SUM(amount) FROM t WHERE shop = 'Sol'";
  EXPECT_TRUE(
      tells(told_of({kCardExport}, "spending at Sol? How much did I spend", query, kCardLabels),
            {"is 33."}));
}

TEST(Exports, AColumnOfDebitsGetsNoSigns) {
  EXPECT_EQ(told_of({"day,text,paid,got\n2026-03-02,Nova,120,\n2026-03-05,Nova,33,\n"
                     "2026-03-09,Pay,,900\n2026-03-12,Nova,8,\n2026-03-19,Pay,,70\n"},
                    "paid to Nova", "SUM(paid) FROM t WHERE text = 'Nova'",
                    "text:\nNova = purchase\nPay = income"),
            "The result is 161. ");
}

TEST(Exports, AQuestionMayNameTheRefundsThatCodeSubtracts) {
  const auto of = [](const char* about) {
    return told_of({kCardExport}, about, "SUM(spending) FROM t WHERE shop = 'Nova'", kCardLabels);
  };
  EXPECT_TRUE(tells(of("for Nova after tulo"), {"is 75.", "Came back: 45"}));
  EXPECT_FALSE(tells(of("for Nova and Atlas"), {"is 75."}));
}

TEST(Exports, CodeSubtractsTheRefundsThatAModelTriesTo) {
  const auto of = [](const std::string& formula, const std::string& shop) {
    return told_of({kCardExport}, "for " + shop,
                   formula + " FROM t WHERE shop = '" + shop + "' AND way = 'meno'", kCardLabels);
  };
  EXPECT_TRUE(tells(of("SUM(spending) - SUM(amount) * COUNT(*)", "Nova"), {"is 75.", "back: 45"}));
  EXPECT_TRUE(tells(told_of({kCardExport}, "spending for Nova less that for Sol",
                            "(SELECT SUM(spending) FROM t WHERE shop = 'Nova') - "
                            "(SELECT SUM(spending) FROM t WHERE shop = 'Sol')",
                            kCardLabels),
                    {"is 87."}));
}

TEST(Exports, ADeclinedRefundAndThatOfAnotherAccountAreNotSubtracted) {
  EXPECT_TRUE(
      tells(told_of({kCardExport + std::string("2026-03-20,Nova,tulo,30,hylätty\n")}, "for Nova",
                    "SUM(spending) FROM t WHERE shop = 'Nova' AND state = 'ok'", kCardLabels),
            {"is 75."}));
  EXPECT_TRUE(tells(
      told_of({"shop,card,n\nNova,Firm account,-120\nSol,Own account,-33\nNova,Own account,45\n"
               "Lux,Firm account,-61\nOak,Own account,-9\n"},
              "for Nova on the firm's card",
              "SUM(spending) FROM t WHERE shop = 'Nova' AND card = 'Firm account'"),
      {"is 120."}));
}

TEST(Exports, ARefundedOrderIsLeftOutOnlyWhereNoMoneyComesIn) {
  const auto with = [](const std::string& minus) {
    return told_of({"day,n,state\n2026-03-02," + minus + "120,ok\n2026-03-05," + minus +
                    "33,ok\n2026-03-09,45,retour\n2026-03-11," + minus + "9,ok\n"},
                   "n", "SUM(n) FROM t", "state:\nok = completed\nretour = refund");
  };
  EXPECT_TRUE(tells(with(""), {"is 162.", "their state is retour: 1"}));
  EXPECT_TRUE(tells(with("-"), {"is -117."}));
}

TEST(Exports, TheBalanceOfAPeriodIsItsLastInEitherOrderOfRows) {
  std::vector<std::string> rows{"2026-02-20,Oil,12,-,488\n",  "2026-03-02,Tea,30,-,458\n",
                                "2026-03-09,Pay,-,200,658\n", "2026-03-30,Jam,7,-,651\n",
                                "2026-03-30,Ink,41,-,610\n",  "2026-04-02,Rye,3,-,607\n"};
  for (int order = 0; order < 2; ++order, std::ranges::reverse(rows)) {
    std::string table = "day,text,paid,got,rest\n";
    for (const std::string& it : rows) { table += it; }
    for (const std::string end : {"", " ORDER BY day DESC LIMIT 1"}) {
      EXPECT_TRUE(tells(told_of({table}, "rest in March", "rest FROM t WHERE MONTH(day) = 3" + end),
                        {"is 610 (2026-03-30)."}));
    }
    const std::string least = "\nSELECT MIN(rest) FROM t WHERE MONTH(day) = 3";
    EXPECT_TRUE(tells(told_of({table}, "rest in March", "-- at the end" + least), {"is 610"}));
    EXPECT_TRUE(
        tells(told_of({table}, "rest in March", "-- lowest to the end" + least), {"is 458"}));
    EXPECT_FALSE(tells(told_of({table}, "rest in March",
                               "-- at the start\nSELECT rest FROM t WHERE MONTH(day) = 3"),
                       {"is 610 ("}));
    EXPECT_TRUE(tells(told_of({table}, "change", "SUM(got - paid) FROM t"), {"is 107."}));
    EXPECT_TRUE(
        tells(told_of({table}, "paid in March", "paid FROM t WHERE MONTH(day) = 3"), {"is 78."}));
  }
}

TEST(Exports, TheRulesForRefundsAndBalancesLeaveOtherCalculationsAlone) {
  EXPECT_TRUE(tells(told_of({kCardExport}, "net for Nova",
                            "SUM(income) - SUM(spending) FROM t WHERE shop = 'Nova'", kCardLabels),
                    {"is -75."}));
  EXPECT_TRUE(tells(told_of({"day,n,back,state\n2026-03-02,120,0,ok\n2026-03-05,33,0,ok\n"
                             "2026-03-09,45,45,retour\n2026-03-11,9,0,ok\n"},
                            "back", "SUM(back) FROM t", "state:\nok = completed\nretour = refund"),
                    {"is 45."}));
  EXPECT_TRUE(tells(told_of({"bought,posted,n,rest\n2026-02-20,2026-02-20,-12,488\n"
                             "2026-03-02,2026-03-02,-30,458\n2026-03-09,2026-03-09,200,658\n"
                             "2026-03-30,2026-03-30,-7,651\n2026-03-28,2026-03-31,-41,610\n"},
                            "rest in March", "rest FROM t WHERE MONTH(posted) = 3"),
                    {"is 610"}));
}

TEST(Exports, AValueMayJoinTheTablesWordWithTheQuestions) {
  const char* const table = "text,n\nATM Quay,50\nRent,700\nATM Mill,80\nHome insurance,9\n";
  EXPECT_TRUE(
      tells(told_of({table}, "at the cashpoint", "SUM(n) FROM t WHERE text LIKE '%ATM cashpoint%'"),
            {"is 130."}));
  EXPECT_TRUE(tells(told_of({table}, "for the car", "SUM(n) FROM t WHERE text = 'car insurance'"),
                    {"says “car”"}));
}

TEST(Exports, TakesAColumnInLowerCaseAndSpendingWithItsSignTurned) {
  EXPECT_TRUE(
      tells(told_of({"Text,Paid out\nTea,4\nJam,31\n"}, "paid", R"(SUM("paid out") FROM t)"),
            {"is 35."}));
  EXPECT_TRUE(
      tells(told_of({kCardExport}, "spending", R"(MAX(ABS("spending")) FROM t)", kCardLabels),
            {"is 120"}));
  EXPECT_TRUE(
      tells(told_of({kCardExport}, "net", "SUM(income) + SUM(spending * -1) FROM t", kCardLabels),
            {"is 1731."}));
  EXPECT_TRUE(tells(told_of({"N,n\n1,4\n2,31\n"}, "n", R"(SUM("n") FROM t)"), {"is 35."}));
  EXPECT_TRUE(tells(told_of({kCardExport}, "spending", "SUM(spending * -1) FROM t", kCardLabels),
                    {"is -214."}));
}

TEST(Exports, AModelMayMendTheSlipsThatItsOwnCommentShows) {
  const auto is_advised = [](const std::string& reply, const char* advice) {
    ReadingRun run(
        plan_on_exports({"day,n,rest\n2026-03-01,-12,488\n2026-03-02,-30,458\n2026-03-03,"
                         "200,658\n2026-03-04,-7,651\n2026-03-05,-41,610\n"}),
        "What is the total?", 1);
    bool has_advice = false;
    run.play([&](const Seen& it) {
      has_advice = has_advice || it.has(advice);
      return Reply{it.has("CREATE TABLE") ? reply + " FROM t" : "?"};
    });
    return has_advice;
  };
  EXPECT_TRUE(is_advised("-- last time\nSELECT MIN(day)", "needs MAX()"));
  EXPECT_FALSE(is_advised("-- first time last year\nSELECT MIN(day)", "needs MAX()"));
  EXPECT_TRUE(is_advised("-- income\nSELECT SUM(n)", "Use the column"));
  EXPECT_FALSE(is_advised("-- change\nSELECT SUM(n)", "Use the column"));
}

TEST(Exports, AnExtremeWithoutANameHasItsDay) {
  EXPECT_TRUE(tells(
      told_of({"day,n\n2026-05-04,148\n2026-05-15,152\n2026-05-20,131\n"}, "peak", "MAX(n) FROM t"),
      {"is 152 (2026-05-15)."}));
}

TEST(Exports, ThePartsHaveTheSignOfTheirTotalWhateverTheSecondQueryIs) {
  ReadingRun run(plan_on_exports({kCardExport}), "What is the total of meno?", 1);
  int queries = 0;
  run.play([&](const Seen& it) {
    if (!it.has("CREATE TABLE")) { return Reply{it.has("closest") ? kCardLabels : "?"}; }
    return Reply{queries++ == 0 ? "SELECT SUM(amount) FROM t WHERE way = 'meno'" : "NONE"};
  });
  EXPECT_EQ(queries, 2);
  EXPECT_TRUE(tells(run.notes(), {"Nova = 120"}));
}

TEST(Exports, AsksForTheMeaningsOnce) {
  const Plan plan = plan_on_exports({kCardExport});
  int asked = 0;
  for (int turn = 0; turn < 2; ++turn) {
    ReadingRun run(plan, "What is the total spending?", 1);
    const std::string text = run.play([&](const Seen& it) {
      asked += it.has("closest") ? 1 : 0;
      return Reply{it.has("closest") ? kCardLabels : "SELECT SUM(spending) FROM t"};
    });
    EXPECT_TRUE(tells(text, {"is 214."}));
  }
  EXPECT_EQ(asked, 1);
}

TEST(Exports, RowsCountOnceOnlyIfTwoFilesAgreeOnAllTheirCommonDays) {
  const std::string head = "day,text,amount\n";
  const std::string both = "2026-03-02,Tea,4\n2026-03-02,Tea,4\n2026-03-09,Jam,31\n";
  const auto with = [&](const std::string& rows) {
    return told_of({head + "2026-02-20,Oil,700\n" + both, head + rows + both}, "amount",
                   "SUM(amount) FROM t");
  };
  EXPECT_TRUE(tells(with("2026-03-20,Ink,10\n"), {"is 749.", "overlap: 3", "amount is 745."}));
  EXPECT_TRUE(tells(with("2026-03-05,Ink,10\n"), {"is 788.", "too: 4", "amount is 745."}));
}

constexpr const char* kMeterUse = "MAX(kwh) - MIN(kwh) FROM t";

TEST(Exports, AMonthsUseIsWholeWhicheverDayTheMeterIsRead) {
  for (const char* rows :
       {"2026-01-01,9210\n2026-02-01,9530\n2026-03-01,9815\n2026-04-01,10080\n",
        "01/01/2026,9210\n01/02/2026,9530\n01/03/2026,9815\n01/04/2026,10080\n",
        "2026-04-30,10300\n2026-03-31,10080\n2026-02-28,9815\n2026-01-31,9530\n",
        "2026-02-15,9700\n2026-03-01,9815\n2026-03-09,\n2026-03-15,9940\n2026-04-01,10080\n"}) {
    EXPECT_TRUE(tells(told_of({std::string("day,kwh\n") + rows}, "in March",
                              std::string(kMeterUse) + " WHERE MONTH(day) = 3"),
                      {"is 265.", "This counts from the reading"}));
  }
}

TEST(Exports, OnlyAModelsWordMakesTheSumOfARisingColumnItsUse) {
  const auto of = [](const char* label) {
    return told_of({"day,n\n2026-01-01,910\n2026-02-01,930\n2026-03-01,945\n2026-04-01,980\n"},
                   "in March", "SUM(n) FROM t WHERE day = '2026-03-01'", label);
  };
  EXPECT_TRUE(tells(of("n: meter reading"), {"is 35."}));
  EXPECT_TRUE(tells(of("n: amount"), {"is 945.", "Check that you mean its sum"}));
}

TEST(Exports, ARunningBalanceHasNoSum) {
  const std::string table = "n,left\n-12,488\n-30,458\n200,658\n-7,651\n-41,610\n";
  EXPECT_FALSE(tells(told_of({table}, "paid", R"(SUM("left") FROM t)"), {"2865"}));
  EXPECT_TRUE(tells(told_of({table}, "paid", "SUM(n) FROM t"), {"is 110."}));
}

TEST(Exports, RandomPaymentsAreNoMeter) {
  std::uint64_t state = 1;
  int meters = 0;
  for (int table = 0; table < 200; ++table) {
    std::string rows = "day,shop,n\n";
    for (int day = 10; day < 18 + (table % 10); ++day) {
      state = state * 48271 % 2147483647;
      rows += "2026-03-" + std::to_string(day) + (state % 3 == 0 ? ",A," : ",B,") +
              (table % 2 == 0 ? "-" : "") + std::to_string((state % 41) * (state % 37)) + "\n";
    }
    meters += tells(told_of({rows}, "n", "SUM(n) FROM t"), {"meter"}) ? 1 : 0;
  }
  EXPECT_LE(meters, 1);
}

TEST(Exports, EachMeterCountsByItselfAndAFallIsNamed) {
  const std::string rows =
      "day,name,kwh\n2026-01-01,old,9210\n2026-02-01,old,9530\n2026-03-01,old,9815\n2026-03-20,old,"
      "9990\n"
      "2026-03-20,@,3\n2026-04-01,@,90\n2026-05-01,@,310\n2026-06-01,@,503\n";
  EXPECT_TRUE(tells(told_of({rows}, "use", kMeterUse), {"is 1280.", "old = 780, @ = 500"}));
  std::string unnamed = rows;
  while (unnamed.find('@') != unnamed.npos) { unnamed.replace(unnamed.find('@'), 1, "old"); }
  EXPECT_TRUE(tells(told_of({unnamed}, "use", kMeterUse), {"is 1280.", "falls from 9990 to 3"}));
  const std::string slip =
      "day,kwh\n2026-01-01,910\n2026-01-02,915\n2026-01-03,0\n2026-01-04,916\n2026-01-05,921\n";
  EXPECT_TRUE(tells(told_of({slip}, "use", kMeterUse), {"is 11.", "falls from 915 to 0"}));
  const std::string weather =
      "day,kwh\n2026-01-01,4\n2026-01-02,9\n2026-01-03,12\n2026-01-04,7\n2026-01-05,8\n2026-01-06,"
      "14\n";
  EXPECT_EQ(told_of({weather}, "range", kMeterUse), "The result is 10. ");
}

TEST(Exports, StatesNoMeanBeyondItsCellsAndNoPartBeyondItsWhole) {
  const auto is_stated = [](const char* about, const char* query) {
    return told_of({kCardExport}, about, query).starts_with("The result");
  };
  EXPECT_FALSE(is_stated("average", "SUM(amount) FROM t"));
  EXPECT_FALSE(is_stated("average for Sol", "AVG(amount) / 2 FROM t WHERE shop = 'Sol'"));
  EXPECT_FALSE(is_stated("percentage of Sol",
                         "SUM(amount) / (SELECT SUM(amount) FROM t WHERE shop = 'Sol') FROM t"));
  EXPECT_TRUE(is_stated("average", "AVG(amount) FROM t"));
  EXPECT_TRUE(is_stated("average for a day", "SUM(amount) / 365 FROM t"));
}

TEST(Exports, AResultNamesBothOfItsColumns) {
  EXPECT_TRUE(tells(told_of({kCardExport}, "amount", "COUNT(*), SUM(amount) FROM t"),
                    {"Number of rows = 6, Sum of amount = 2166."}));
}

TEST(Exports, AnotherQuestionDoesNotGetThePreviousQuery) {
  using enum prompt::Role;
  const auto told = [](bool is_stubborn) {
    ReadingRun run(plan_on_exports({"flat,power,gas\nA,40,7\nB,31,2\n"}),
                   {{User, "What is the total of power?"},
                    {Assistant, "71.\n\nCalculated: Sum of power (2 rows) → 71"},
                    {User, "And the total of gas?"}},
                   2);
    const std::string text = run.play([&](const Seen& it) {
      return Reply{is_stubborn || it.has("total of power") ? "SELECT SUM(power) FROM t"
                                                           : "SELECT SUM(gas) FROM t"};
    });
    return text.substr(0, text.find('\n')) + run.notes();
  };
  EXPECT_EQ(told(false), "The result is 9.");
  EXPECT_TRUE(tells(told(true), {"No number: the model left “gas” out"}));
}

TEST(Exports, TheModelsSentenceSettlesTheLanguageOfAChat) {
  using enum prompt::Role;
  const auto language = [](const prompt::Conversation& chat, const char* sentence) {
    ReadingRun run(plan_on_exports({"alumno,nota\nAna,4\nLuz,7\n"}), chat, 1);
    run.play([&](const Seen& it) {
      return Reply{it.has("Result: 11") ? sentence : "SELECT SUM(nota) FROM t"};
    });
    return run.report().language;
  };
  const char* const spanish = "El total de las notas es 11.";
  EXPECT_EQ(language({{User, "Total de la nota?"}}, spanish), "spa");
  EXPECT_EQ(language({{User, "Total de la nota?"}, {Assistant, spanish}, {User, "La suma?"}}, "11"),
            "spa");
  EXPECT_EQ(language({{User, "¿Cuánta nota sumamos en total?"}}, "En total sumamos 11 de nota."),
            "spa");
  EXPECT_EQ(language({{User, "Combien y a-t-il de nota au total ?"}}, "Il y a 11 points au total."),
            "fra");
  EXPECT_EQ(language({{User, "Wie hoch ist die Summe?"}}, "The sum of the marks is 11."), "deu");
  EXPECT_EQ(language({{User, "我一共收到了多少退款？"}}, "你一共收到了11的退款。"), "chi_sim");
  EXPECT_EQ(language({{User, "水費一共是多少？"}}, "水費一共是11。"), "chi_tra");
}

TEST(Exports, EveryNoteOnATableHasAllItsValuesInEveryLanguage) {
  // These have only signs, or are no notes.
  constexpr std::string_view kExcused =
      "table_bracket table_compared table_result table_listing table_computed table_not_computed ";
  for (const Wording& it : kWordings) {
    if (!it.code.starts_with("table_") ||
        kExcused.find(std::string(it.code) + " ") != kExcused.npos ||
        std::ranges::count(kDocumentWordings, it.code, &Wording::code) == 0) {
      continue;
    }
    const Sentence sentence(
        CodedSentence{&it, std::vector<SentenceValue>(value_names(it).size(), Sentence("@"))});
    for (const char* language : {"deu", "fra", "spa", "chi_sim", "chi_tra"}) {
      const std::string text = table::translated(sentence, language);
      EXPECT_NE(text, sentence.text());
      EXPECT_EQ(std::ranges::count(text, '@'), std::ranges::count(it.english, '{')) << text;
    }
  }
}

}  // namespace
}  // namespace murmur::moa::test
