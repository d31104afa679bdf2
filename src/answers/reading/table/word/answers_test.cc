// From a table and a model's query to the result and its notes.
#include <gtest/gtest.h>

#include "answers/language/document_test_support.h"
#include "answers/reading/table/read/prices.h"
#include "answers/reading/table/word/statement.h"

namespace murmur::table {
namespace {

constexpr const char* kOrders =
    "date,region,product,amount\n"
    "3 Jan 2024,North,Chair,\"$1,200.50\"\n"
    "9 Mar 2024,North,Lamp,$30\n"
    "12 Mar 2024,North West,Lamp,$45.25\n"
    "2 Apr 2024,USA,Chair,$0.10\n";

Sheet sheet_from(const std::vector<document::Named>& files) {
  return read_sheet(files, tables_of(document::Collection(files)).at(0));
}

/// Returns the fault, or the lines and then the notes; subtotals only if the question asks for
/// them.
std::string judged(const std::string& csv, std::string_view question, std::string_view query,
                   char separator = ',') {
  Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(csv, separator))});
  const Verdict verdict = review(Question(question, {}, sheet), query);
  if (!verdict.fault.empty()) { return "! " + verdict.fault; }
  std::string text;
  for (const auto& line : verdict.outcome.lines) {
    for (const Outcome::Value& value : line) { text += (text.empty() ? "" : " ") + value.shown; }
  }
  for (const Sentence& note : verdict.notes) {
    const bool is_subtotal = note.text().find("By ") != std::string::npos;
    if (!is_subtotal || question.ends_with("in parts")) { text += " / " + note; }
  }
  for (const Sentence& doubt : verdict.doubts) { text += " / " + doubt; }
  return text;
}

constexpr const char* kSumOfAmount = R"(SELECT SUM("amount") FROM t;)";
constexpr const char* kSumForNorth = R"(SELECT SUM("amount") FROM t WHERE "region" = 'North';)";

TEST(TableQuestion, AFollowUpKeepsWhatItDoesNotReplace) {
  const Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(kOrders, ','))});
  const auto advice = [&](std::string_view question, const std::vector<Turn>& chat,
                          const std::string& where) {
    return review(Question(question, chat, sheet, {.refers_back = true, .continues = true}),
                  R"(SELECT SUM("amount") FROM t)" + where + ";")
        .advice;
  };
  const Turn lamps{"What did lamps bring in March?", "$75.25"};
  const Turn chairs{"What did chairs bring in April?", "$0.10"};
  const std::string north = R"( WHERE "region" = 'North')";
  const std::string also = "As before, the query must also use ";
  EXPECT_EQ(advice("Only the North?", {lamps}, north), also + "Lamp and March");
  EXPECT_EQ(advice("Only the North?", {lamps}, north + R"( AND "product" = 'Lamp')"), "");
  EXPECT_EQ(advice("Only the North?", {{"And in January?", ""}, lamps}, north),
            also + "January and Lamp");
  EXPECT_EQ(advice("Only the North?", {chairs}, north), also + "Chair");  // it has none in April
  EXPECT_EQ(advice("那一月呢？", {{"Lamp 三月卖了多少？", ""}}, R"( WHERE MONTH("date") = 1)"), "");
  EXPECT_EQ(advice("那三月呢？", {{"North 一月卖了多少？", ""}}, R"( WHERE MONTH("date") = 3)"),
            also + "North");
  EXPECT_EQ(advice("And in February?", {lamps}, R"( WHERE "date" >= '2024-03-01')"),
            "The query must also use February.");
  EXPECT_EQ(advice("And in all?", {lamps}, ""), "");
}

constexpr const char* kSeeds =
    "plant,packets,price\nLeek,3,2.50\nKale,2,1.90\nBasil,7,1.50\nLeek,4,2.10\nOnion,1,3.20\n";

/// Returns the result after a model has given the columns of numbers these words.
std::string priced(const std::string& csv, std::string_view words, std::string_view query) {
  Sheet sheet = sheet_from({document::test::named("a.csv", document::test::table_of(csv, ','))});
  const Prices prices(sheet);
  prices.apply(prices.labels_in(words), sheet);
  const Verdict verdict = review(Question("What is it for Leek or all?", {}, sheet), query);
  return verdict.outcome.lines.at(0).at(0).plain +
         (verdict.rival.empty() ? "" : " or " + verdict.rival[0].outcome.lines[0][0].plain);
}

TEST(TablePrices, ASumOfPricesCountsTheirPieces) {
  const char* const words = "\npackets = quantity\nprice = price\n";
  const std::string leeks = " FROM t WHERE plant = 'Leek'";
  EXPECT_EQ(priced(kSeeds, words, "SELECT SUM(price)" + leeks + ";"), "15.9");
  EXPECT_EQ(priced(kSeeds, words, "SELECT SUM(price * packets)" + leeks + ";"), "15.9");
  EXPECT_EQ(priced(kSeeds, words, "SELECT SUM(price)" + leeks + " AND packets > 0;"), "15.9");
  EXPECT_EQ(priced(kSeeds, "packets = hours\nprice = rate\n", "SELECT SUM(price)" + leeks + ";"),
            "4.6 or 15.9");
  EXPECT_EQ(priced("plant,packets,price\nLeek,3,2.50\nKale,2,1.90\n", words,
                   "SELECT SUM(price)" + leeks + ";"),
            "2.5 or 7.5")
      << "one row may be asked for its price";
}

TEST(TablePrices, OtherSumsAndMeansStay) {
  const char* const words = "packets = quantity\nprice = price\n";
  const std::string leeks = " FROM t WHERE plant = 'Leek';";
  EXPECT_EQ(priced(kSeeds, "packets = rooms\nprice = price\n", "SELECT SUM(price)" + leeks), "4.6");
  EXPECT_EQ(priced(kSeeds, words, "SELECT AVG(price)" + leeks), "2.3");
  EXPECT_EQ(priced(kSeeds, words, "SELECT SUM(price) / COUNT(*)" + leeks), "2.3");
  const std::string head = "plant,packets,price\n";
  EXPECT_EQ(priced(head + "Leek,3,7.47\nKale,7,2.03\nLeek,6,3.30\nBasil,1,9.90\n", words,
                   "SELECT SUM(price)" + leeks),
            "10.77")
      << "each row costs whole cents for a piece, so these are totals";
  EXPECT_EQ(priced(head + "Leek,41.3,70.17\nKale,20.1,35.02\nLeek,8.4,14.60\nBasil,55,93\n", words,
                   "SELECT SUM(price)" + leeks),
            "84.77")
      << "the price grows with the litres";
  EXPECT_EQ(
      priced(head + "Leek,2,2.40\nKale,1,3.10\nLeek,10,3.50\n", words, "SELECT SUM(price)" + leeks),
      "5.9 or 39.8")
      << "a receipt may have either";
}

TEST(TableQuestion, CodeMendsWhatTheModelKeepsGettingWrong) {
  const Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(kOrders, ','))});
  const auto last_try = [&](std::string_view asked, const std::string& query, bool is_last = true) {
    Question question(asked, {}, sheet, {.calculates = true});
    question.is_last_try = is_last;
    const Verdict verdict = review(question, query);
    if (!verdict.fault.empty()) { return std::string("none"); }
    return verdict.outcome.lines.at(0).at(0).plain + (verdict.doubts.empty() ? "" : "?");
  };
  const std::string sum = R"(SELECT SUM("amount") FROM t)";
  const std::string lamps = R"( WHERE "product" = 'Lamp';)";
  EXPECT_EQ(last_try("How much came in March?", sum + ";"), "75.25?");
  EXPECT_EQ(last_try("How much came in March and April?", sum + ";"), "none");
  EXPECT_EQ(last_try("How much came in March?", sum + ";", false), "none");
  EXPECT_EQ(last_try("How much did not come in March?", sum + ";"), "none");
  EXPECT_EQ(last_try("How much did chairs bring?", sum + lamps), "1200.6?");
  EXPECT_EQ(last_try("How many dollars did lamps bring?", R"(SELECT "amount" FROM t)" + lamps),
            "75.25?");
  EXPECT_EQ(last_try("Who had the smallest order?",
                     R"(SELECT "region", MIN("amount") FROM t GROUP BY "region" LIMIT 1;)"),
            "USA");
  EXPECT_EQ(last_try("List the amounts of lamps.", R"(SELECT "amount" FROM t)" + lamps), "30");
}

TEST(TableQuestion, AFollowUpReplacesTheValueThatTheModelHasCopied) {
  const Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(kOrders, ','))});
  const auto result = [&](std::string_view asked, const std::string& where) {
    const std::vector<Turn> chat{{"What did lamps bring?", "$75.25"}};
    Question question(asked, chat, sheet, {.refers_back = true, .continues = true});
    question.is_last_try = true;
    const Verdict verdict =
        review(question, R"(SELECT SUM("amount") FROM t WHERE "product" )" + where + ";");
    return verdict.outcome.lines.at(0)[0].plain + (verdict.doubts.empty() ? "" : "?");
  };
  EXPECT_EQ(result("And chairs?", "= 'Lamp'"), "1200.6");
  EXPECT_EQ(result("And chairs?", "IN ('Lamp', 'Chair')"), "1275.85?");
  EXPECT_EQ(result("And seats in the USA?", R"(= 'Chair' AND "region" = 'USA')"), "0.1?");
  EXPECT_EQ(result("And lamps and chairs?", "IN ('Lamp', 'Chair')"), "1275.85");
  EXPECT_EQ(result("And without chairs?", "<> 'Chair'"), "75.25");
}

TEST(TableQuestion, RowsAreNotTakenForWhatAColumnHas) {
  const Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(kSeeds, ','))});
  const auto counted = [&](std::string_view asked) {
    return review(Question(asked, {}, sheet), "SELECT COUNT(*) FROM t;");
  };
  EXPECT_EQ(counted("How many plants are there?").rival.at(0).outcome.number, 4);
  EXPECT_EQ(counted("How many packets are there?").advice, R"(I also name "packets".)");
  EXPECT_TRUE(counted("How many lines are there?").rival.empty());
}

TEST(TableQuestion, AnOrdinaryWordIsNoNameButAKindIs) {
  std::string csv = "payee,kind,amount\nPLUS,Car,40\nNEXT,Car,7\n";
  for (int i = 1; i <= 12; ++i) { csv += "TESCO,Food," + std::to_string(i) + "\n"; }
  const std::string food = R"(SELECT SUM("amount") FROM t WHERE "kind" = 'Food';)";
  EXPECT_TRUE(judged(csv, "How much for food, plus tax?", food).starts_with("78 / Some rows have"));
  EXPECT_TRUE(
      judged(csv, "Next, how much is it all?", kSumOfAmount).starts_with("125 / Some rows have"));
  EXPECT_TRUE(judged(csv, "Next, how much at Tesco?",
                     R"(SELECT SUM("amount") FROM t WHERE "payee" = 'TESCO';)")
                  .starts_with("78 /"));
  EXPECT_TRUE(judged("who,km\nMax,3\nMax,4\nAnn,9\nAnn,1\n", "What is the max distance?",
                     "SELECT MAX(km) FROM t;")
                  .starts_with("9"));
  EXPECT_TRUE(judged(csv, "How much at NEXT?", kSumOfAmount).starts_with("! the model left"));
  EXPECT_TRUE(judged(csv, "What did the car cost?", kSumOfAmount).starts_with("! the model left"));
}

TEST(TableQuestion, OneNumberIsNeitherAListNorTheFirstGroup) {
  const Sheet sheet =
      sheet_from({document::test::named("a.csv", document::test::table_of(kOrders, ','))});
  const auto advice = [&](std::string_view question, const std::string& query) {
    return review(Question(question, {}, sheet), "SELECT " + query + ";").advice;
  };
  const std::string lamps = R"("amount" FROM t WHERE "product" = 'Lamp')";
  EXPECT_TRUE(advice("How much did lamps bring?", lamps).contains("SUM()"));
  EXPECT_EQ(advice("List the amounts for lamps.", lamps), "");
  const std::string each = R"("region", MAX("amount") FROM t GROUP BY "region")";
  EXPECT_EQ(advice("Who had the largest order?", each + " LIMIT 1"), "LIMIT needs ORDER BY.");
  EXPECT_EQ(advice("What was the largest order of each?", each + " LIMIT 5"), "");

  const Verdict listed = review(Question("", {}, sheet), "SELECT " + lamps + ";");
  const Statement statement("What did lamps bring?", "eng", listed, sheet);
  EXPECT_TRUE(statement.sentence("Lamps brought $30 and $45.25.").starts_with("Lamps"));
  EXPECT_TRUE(statement.sentence("Lamps brought $30 + $45.25 = $30.").starts_with("The result"));
}

TEST(TableQuestion, OnlyARatioIsCalledAPercentage) {
  const Sheet sheet = sheet_from(
      {document::test::named("a.csv", document::test::table_of("a,b\n5,80\n15,20\n", ','))});
  const auto keeps = [&](const std::string& query, const std::string& said) {
    const Verdict verdict = review(Question("", {}, sheet), "SELECT " + query + " FROM t;");
    return Statement("How much is it?", "eng", verdict, sheet).sentence(said) == said;
  };
  EXPECT_TRUE(keeps("SUM(a)", "It is 20."));
  EXPECT_FALSE(keeps("SUM(a)", "It is 20%."));
  EXPECT_TRUE(keeps("SUM(a) / SUM(b) * 100", "It is 20%."));
}

TEST(TableQuestion, IncomeIsNotAddedToSpending) {
  const Sheet sheet = sheet_from({document::test::named(
      "a.csv", document::test::table_of("what,amount\ntea,-4\nbus,-3\njam,-2\npay,50\n", ','))});
  const auto result = [&](const std::string& sum, bool spending) {
    return review(Question("How much?", {}, sheet, {.spending = spending}), "SELECT " + sum + ";")
        .outcome.number;
  };
  EXPECT_EQ(result("SUM(spending) + SUM(income) FROM t", true), 9);
  EXPECT_EQ(result("MAX(spending + income) FROM t", true), 4);
  EXPECT_EQ(result("SUM(spending) FROM t WHERE spending < 0", true), 9);
  EXPECT_EQ(result("COUNT(*) FROM t WHERE spending < 0", true), 3);
  EXPECT_EQ(result("SUM(spending) + SUM(income) FROM t", false), 59);
  EXPECT_EQ(result("SUM(income) - SUM(spending) FROM t", true), 41);
  const auto doubts = [&](bool spending) {
    return review(Question("How much for tea and pay?", {}, sheet, {.spending = spending}),
                  R"(SELECT (SELECT SUM(spending) FROM t WHERE "what" = 'tea') + )"
                  R"((SELECT SUM(income) FROM t WHERE "what" = 'pay');)")
        .advice.contains("Income is no spending");
  };
  EXPECT_TRUE(doubts(true));
  EXPECT_FALSE(doubts(false));
}

TEST(TableQuestion, DoubtsWhatOnlyAnEarlierTurnNames) {
  const auto doubts = [](std::string_view question, bool refers_back, const std::string& where) {
    const std::string csv = "town,tea,tins,price\nAyr,Assam,3,4\nEly,Sencha,5,6\nEly,Mint,7,2\n";
    Sheet sheet = sheet_from({document::test::named("a.csv", document::test::table_of(csv, ','))});
    const Verdict verdict =
        review(Question(question, std::array{Turn{"How many tins of Assam?", "3"}}, sheet,
                        {.refers_back = refers_back}),
               R"(SELECT SUM("tins") FROM t WHERE )" + where + ";");
    std::string text = verdict.fault.text();
    for (const Sentence& note : verdict.doubts) { text += note.text(); }
    return text;
  };
  EXPECT_EQ(doubts("and Sencha?", true, R"("tea" = 'Sencha')"), "");
  EXPECT_EQ(doubts("and in Ayr?", true, R"("tea" = 'Assam' AND "town" = 'Ayr')"), "");
  EXPECT_TRUE(doubts("and Sencha?", true, R"(("tea" = 'Assam' OR "tea" = 'Sencha'))")
                  .starts_with("The question does not name “Assam”"));
}

TEST(TableQuestion, DoubtsOnlyTheGuessesThatLeaveOutRows) {
  const std::string usa =
      R"(SELECT SUM("amount") FROM t WHERE "region" = 'USA' AND "product" = 'Chair';)";
  EXPECT_EQ(judged(kOrders, "What did we sell to the USA?", usa), "$0.10");
  EXPECT_TRUE(judged(kOrders, "What did we sell?", usa).find("does not name") != std::string::npos);
  const std::string share = R"(SELECT SUM(CASE WHEN "region" = 'USA' THEN "amount" ELSE 0 END) / )"
                            R"(SUM("amount") FROM t WHERE "product" = 'Chair';)";
  EXPECT_TRUE(judged(kOrders, "What went to the USA?", share).find("“Chair”") != std::string::npos);
}

TEST(TableQuestion, Calculates) {
  EXPECT_EQ(
      judged(kOrders, "amount for North", kSumForNorth),
      "$1230.50 / Some rows have “North West”, but the calculation does not use it. Check that.");
  EXPECT_EQ(judged(kOrders, "mean amount in March",
                   R"(SELECT AVG("amount") FROM t WHERE MONTH("date") = 3;)"),
            "$37.63");
  EXPECT_EQ(
      judged(kOrders, "how many above 1,000?", R"(SELECT COUNT(*) FROM t WHERE "amount" > 1000;)"),
      "1");
  EXPECT_EQ(judged(kOrders, "how many products?", R"(SELECT COUNT(DISTINCT "product") FROM t;)"),
            "2");
  EXPECT_EQ(judged(kOrders, "first lamp", R"(SELECT MIN("date") FROM t WHERE "product" = 'Lamp';)"),
            "2024-03-09");
  EXPECT_EQ(
      judged(kOrders, "best by amount",
             R"(SELECT "product" FROM t GROUP BY "product" ORDER BY SUM("amount") DESC LIMIT 1;)"),
      "Chair $1200.60");
  EXPECT_EQ(judged(kOrders, "least amount", R"(SELECT "region", MIN("amount") FROM t;)"),
            "USA $0.10");
  EXPECT_EQ(judged("Ort;Betrag\nA;1.234,50 €\nB;1.000 €\n", "Betrag",
                   R"(SELECT SUM("Betrag") FROM t;)", ';'),
            "2234,50 €");
}

TEST(TableQuestion, DoesArithmeticOnCellsAndOnResults) {
  const auto of = [](const std::string& question, const std::string& query) {
    return judged("item,count,unit price\nnail,10,0.15\nsaw,2,12.50\nglue,3,4.10\ntape,5,2\n",
                  "count, price " + question, "SELECT " + query + ";");
  };
  EXPECT_EQ(of("", "SUM(count * unit_price) AS total\nFROM t"), "48.80");
  EXPECT_EQ(of("saw", "count * unit_price FROM t WHERE item = 'saw'"), "25");
  EXPECT_EQ(of("", "item FROM t WHERE count = (SELECT MAX(count) FROM t)"), "nail");
  EXPECT_EQ(of("", "item FROM t WHERE count < unit_price"), "saw glue");
  EXPECT_EQ(of("glue", "unit_price / count FROM t WHERE item = 'glue'"), "1.37");
  EXPECT_EQ(of("", "MEDIAN(unit_price) FROM t"), "3.05");
  EXPECT_EQ(of("", "MAX(count) - MIN(count) FROM t"), "8");
  EXPECT_EQ(of("", "MAX(count) - MIN(count) * COUNT(*) FROM t"), "2");
  EXPECT_EQ(of("", "(MAX(count) - MIN(count)) * COUNT(*) FROM t"), "32");
  EXPECT_EQ(of("glue", "SUM(CASE WHEN item = 'glue' THEN count ELSE 0 END) / SUM(count) FROM t"),
            "15%");
  EXPECT_EQ(
      of("glue", "100.0 * SUM(count) / (SELECT SUM(count) FROM t) FROM t WHERE item = 'glue'"),
      "15%");
  EXPECT_TRUE(of("", "SUM(count * 7) FROM t").starts_with("140 / The question does not name “7”"));
  EXPECT_TRUE(judged("start,end\n100,150\n170,\n", "start, end", "SELECT SUM(end - start) FROM t;")
                  .starts_with("50 / Rows left out"));
  for (const char* query :
       {"3 - 2", "SUM(count) / (1 - 1) FROM t", "SUM(count + count * count) FROM t",
        "(SELECT count FROM t) - COUNT(*) FROM t", "(SUM(count) FROM t"}) {
    EXPECT_TRUE(of("", query).starts_with("! the question does not fit")) << query;
  }
}

TEST(TableQuestion, ReadsABankExport) {
  const auto of = [](const std::string& question, const std::string& query) {
    return judged(
        "day,text,amount\n2026-05-02,CORNER SHOP 12,-20.50\n2026-05-04,PAY,900\n"
        "2026-06-03,CORNER SHOP 7,-40\n2026-06-09,CINEMA,-9\n",
        "spend " + question, "SELECT " + query + ";");
  };
  EXPECT_EQ(of("", "SUM(spending) FROM t"), "69.50 / Money that came in is not subtracted: 900.");
  EXPECT_EQ(of("most in May", "MAX(spending) FROM t WHERE day LIKE '2026-05%'"), "20.50");
  EXPECT_EQ(of("at Corner", "SUM(spending) FROM t WHERE text = 'CORNER SHOP 7'"),
            "60.50 / Murmur has mended the model's calculation, which was: Sum of spending "
            "[negative amount] where text is CORNER SHOP 7.");
  EXPECT_TRUE(of("at Corner", "SUM(spending) FROM t WHERE text = 'Corner'")
                  .starts_with("60.50 / Murmur has mended"));
  EXPECT_EQ(of("at Corner 7", "SUM(spending) FROM t WHERE text = 'CORNER SHOP 7'"), "40");
  EXPECT_TRUE(of("amount", "SUM(amount), SUM(spending) FROM t").starts_with("! the question"));
  EXPECT_EQ(of("latest", "amount FROM t ORDER BY day DESC LIMIT 1"), "-9");
  EXPECT_TRUE(of("at Corner", "SUM(spending) FROM t")
                  .ends_with("“CORNER”, but the calculation does not use it. Check that."));
  EXPECT_TRUE(of("amount", "SUM(amount) FROM t")
                  .starts_with("830.50 / This result nets 900 against -69.50"));
  EXPECT_TRUE(of("amount", "MAX(amount) FROM t WHERE amount < 0").ends_with("that is -40."));
}

TEST(TableQuestion, GivesNoNumberIfTheQueryMissesAPartOfTheQuestion) {
  for (const char* question :
       {"amount for lamps", "amount for USA", "amount in March", "amount over 40"}) {
    EXPECT_TRUE(judged(kOrders, question, kSumOfAmount).starts_with("! the model left"))
        << question;
  }
  EXPECT_TRUE(judged(kOrders, "amount in March 2024",
                     R"(SELECT SUM("amount") FROM t WHERE YEAR("date") = 2024;)")
                  .starts_with("! the model left “March”"));
  EXPECT_TRUE(judged(kOrders, "amount for North",
                     R"(SELECT SUM("amount") FROM t WHERE "region" = 'North West';)")
                  .starts_with("! the model left “North”"));
  EXPECT_EQ(judged(kOrders, "amount for North West",
                   R"(SELECT SUM("amount") FROM t WHERE "region" = 'North West';)"),
            "$45.25");
}

TEST(TableQuestion, GivesNoNumberForWhatItCannotCalculate) {
  for (const char* query :
       {"SELECT MEDIAN", R"(SELECT SUM("amount") /)",
        R"(SELECT SUM("amount") FROM t ORDER BY "amount" DESC LIMIT 2;)", "DROP TABLE t;"}) {
    EXPECT_TRUE(judged(kOrders, "?", query).starts_with("! the question does not fit")) << query;
  }
  EXPECT_EQ(judged(kOrders, "in Mars", R"(SELECT COUNT(*) FROM t WHERE "region" = 'Mars';)"),
            "! no row has “Mars” in region");
  for (const char* query : {"NONE", "-- water: none\nNONE", R"(SELECT SUM("water")"}) {
    EXPECT_TRUE(judged(kOrders, "?", query).starts_with("! the table does not seem")) << query;
  }
  for (const char* query : {"SUM(region) FROM t", "* FROM t WHERE region >", "MONTH(region"}) {
    EXPECT_TRUE(judged(kOrders, "?", std::string("SELECT ") + query)
                    .ends_with("region, which has cells such as “North”"))
        << query;
  }
}

TEST(TableQuestion, ShowsNoQueryThatCannotMakeSense) {
  const std::string lamps =
      "SELECT SUM(CASE WHEN product = 'Lamp' THEN 1 ELSE 0 END) / COUNT(*) FROM t";
  for (const std::string& query : std::vector<std::string>{
           lamps + " WHERE product = 'Lamp'",
           "SELECT SUM(amount) / 0.93 FROM t",
           "SELECT SUM(amount) * SUM(amount) FROM t",
           "SELECT MAX(amount) - MIN(amount) FROM t WHERE region = 'USA'",
       }) {
    EXPECT_TRUE(judged(kOrders, "?", query).starts_with("! the model's calculation")) << query;
  }
  EXPECT_TRUE(judged(kOrders, "lamps for USA",
                     "SELECT COUNT(*) FROM t WHERE region = 'USA' AND product = 'Lamp'")
                  .starts_with("0 / No row meets"));
  EXPECT_EQ(judged(kOrders, "lamps in March", lamps + " WHERE MONTH(date) = 3"), "100%");
  EXPECT_EQ(judged(kOrders, "plus 20%", "SELECT SUM(amount) * 1.2 FROM t"), "$1531.02");
  EXPECT_EQ(judged(kOrders, "shared by five", "SELECT SUM(amount) / 5 FROM t"), "$255.17");
  EXPECT_EQ(judged(kOrders, "30", "SELECT COUNT(*) FROM t WHERE amount BETWEEN 30 AND 30"), "1");
}

TEST(TableQuestion, NoticesAColumnThatIsAddedOrLeftOutByMistake) {
  const char* const marks = "who,maths,art,music\nAnn,4,7,9\nBob,6,2,3\n";
  const auto of = [&](const char* question, const std::string& items) {
    return judged(marks, question, "SELECT " + items + " FROM t WHERE who = 'Bob'");
  };
  EXPECT_TRUE(of("Bob's average", "AVG(maths + art + music)").starts_with("! the model's"));
  EXPECT_TRUE(of("Bob's average", "SUM(maths + art + music) / 3").starts_with("3.67"));
  EXPECT_EQ(of("Bob's total", "maths + art + music"), "11");
  EXPECT_TRUE(of("Bob's maths less art", "maths").starts_with("6 / The question says “art”"));
  EXPECT_EQ(of("Bob's maths less art", "maths - art"), "4");
}

TEST(TableQuestion, ReadsTheTablesOfAHousehold) {
  const std::string rows = ",amount\n46057,110\n46085,135\n46116,171\n46146,190\n46177,";
  EXPECT_EQ(judged("date" + rows + "9\n", "", "SELECT MIN(date) FROM t"), "2026-02-04");
  EXPECT_EQ(judged("steps" + rows + "9\n", "", "SELECT MIN(steps) FROM t"), "46057");
  EXPECT_EQ(judged("date" + rows + "9\n", "", kSumOfAmount), "615");
  EXPECT_TRUE(judged("date" + rows + "204\n", "", kSumOfAmount)
                  .starts_with("810 / amount rises like the reading of a meter, by 94"));
  const std::string guests =
      "name,reply,seats\nAnn,yes,2\nBob,,\nCy,no,0\nDi,yes,7\nEd,yes,1\nFlo,,\nGus,no,4\n";
  EXPECT_EQ(judged(guests, "", "SELECT name FROM t WHERE reply IS NULL"), "Bob Flo");
  EXPECT_TRUE(judged(guests + "Ask them all again in May,,\n", "", "SELECT COUNT(*) FROM t")
                  .starts_with("7 / "));
  EXPECT_EQ(
      judged("what,where,n,amount\nPot,a,3,17\nPan,b,3,45\nCup,,6,29\nJug,a,1,11\nTin,b,1,8\n", "",
             kSumOfAmount),
      "110");
}

TEST(TableStatement, KeepsASentenceOnlyIfItHasTheResultAndNoOtherNumber) {
  Sheet sheet = sheet_from({document::test::named("a.csv", document::test::table_of(kOrders))});
  const char* const asked = "Who paid most in 2024?";
  const Verdict verdict =
      review(Question(asked, {}, sheet), "SELECT MAX(amount) FROM t WHERE YEAR(date) = 2024");
  const Statement statement(asked, "eng", verdict, sheet);
  for (const char* it :
       {"North paid most in 2024: $1200.50.", "The most was $1200.50, by North."}) {
    EXPECT_EQ(statement.sentence(it), it);
  }
  for (const char* it :
       {"", "North paid $11200.50.", "USA paid $1200.50.", "North paid five hundred.",
        "North paid -$1200.50.", "North paid €1200.50.", "North paid $1200.50 for 3 chairs.",
        "Zoe of North paid $1200.50.", "North and Norht paid $1200.50.",
        "North paid 1200.50 pounds.", "Das ist North, und der hat $1200.50."}) {
    EXPECT_EQ(statement.sentence(it), "The result is $1200.50 (North, Chair).") << it;
  }
}

constexpr const char* kShopping =
    "day,shop,amount\n2025-03-01,Aldi,10\n2025-03-09,Lidl,200\n2025-03-17,Aldi,37\n"
    "2025-04-02,Lidl,4000\n2025-04-11,Aldi,53\n2025-04-19,Spar,71\n";

TEST(TableQuestion, LeavesARightQueryItsMeaning) {
  const auto sum = [](const char* about, const std::string& where) {
    return judged(kShopping, about, "SELECT SUM(amount) FROM t WHERE " + where);
  };
  EXPECT_EQ(sum("at shops that begin with S or s", "shop LIKE 'S%'"), "71");
  EXPECT_TRUE(sum("on the first of March", "day = '2025-03-01'").starts_with("10 "));
  EXPECT_EQ(sum("Aldi in March, and Spar", "MONTH(day) = 3 AND shop = 'Aldi' OR shop = 'Spar'"),
            "118 / Read the other way, the result is 47. Check which you mean.");
  EXPECT_EQ(sum("Aldi or Spar in April", "MONTH(day) = 4 AND (shop = 'Aldi' OR shop = 'Spar')"),
            "124");
}

constexpr const char* kRace =
    "rider,team,place\nAnn Lee,Oak,1st\nBo Berg,Elm,2nd\nCy Dunn,Oak,3rd\nDi Roth,Ash,4th\n";

TEST(TableQuestion, FindsTheRowBesideANamedOne) {
  const std::string row = "SELECT rider FROM t WHERE rowid = (SELECT rowid FROM t WHERE ";
  EXPECT_EQ(judged(kRace, "Who is after Bo Berg?", row + "rider = 'Bo Berg') + 1;"), "Cy Dunn");
  EXPECT_TRUE(judged(kRace, "Who is before Berg?", row + "rider = 'Berg') - 1;")
                  .starts_with("Ann Lee / Murmur has mended"));
  EXPECT_TRUE(judged(kRace, "Who is before Ann Lee?", row + "rider = 'Ann Lee') - 1;")
                  .starts_with("! no row fits"));
  EXPECT_TRUE(
      judged(kRace, "Who is after Oak?", row + "team = 'Oak') + 1;").starts_with("! no row fits"));
  const Sheet sheet = sheet_from({document::test::named("a.csv", document::test::table_of(kRace))});
  const auto is_led = [&](const char* question, const char* reply) {
    return review(Question(question, {}, sheet), reply).shape == Shape::Neighbour;
  };
  EXPECT_TRUE(is_led("Wer kommt nach Bo Berg?",
                     "-- rider after Bo Berg\nSELECT rider FROM t WHERE rider >"));
  EXPECT_FALSE(is_led("How many came after Bo Berg?", "SELECT COUNT(*) FROM t WHERE place > 2"));
  EXPECT_FALSE(
      is_led("Who came after Bo Berg?",
             "SELECT rider FROM t WHERE place > (SELECT place FROM t WHERE rider = 'Bo Berg')"));
}

TEST(TableQuestion, GivesBothNeighboursIfTheNewestRowIsFirst) {
  EXPECT_EQ(
      judged("day,shop\n2025-03-09,Oak\n2025-03-05,Ikea\n2025-03-01,Elm\n",
             "Which shop came after Ikea?",
             "SELECT shop FROM t WHERE rowid = (SELECT rowid FROM t WHERE shop = 'Ikea') + 1;"),
      "Elm / Read the other way, the result is Oak. Check which you mean.");
}

TEST(TableQuestion, EachMeasureHasItsOwnRows) {
  EXPECT_TRUE(judged("what,paid,got\nTea,10,\nJam,25,\nPay,,900\nOil,7,\n", "paid and got",
                     "SELECT SUM(paid), SUM(got), COUNT(*) FROM t")
                  .starts_with("42 900 4 /"));
}

TEST(TableQuestion, AWordMatchesWholeWordsAndTheirPlurals) {
  const auto sum = [](const std::string& cells, const std::string& where) {
    return judged("text,amount\n" + cells + "Other,7000\n", "How much for " + where,
                  "SELECT SUM(amount) FROM t WHERE text " + where);
  };
  const std::string bank = "Rent May,800\nGas bill,61\nCurrent account fee,7\nRents (old),30\n";
  EXPECT_TRUE(sum(bank, "IN ('rent', 'gas')").starts_with("891 /"));
  EXPECT_TRUE(sum(bank, "IN ('rent', 'gas')")
                  .ends_with("“Current account fee”. With them, the result is 898. Check which "
                             "you mean."));
  EXPECT_TRUE(sum("Miete Garage,50\nKaltmiete,600\nMieten 2025,9\n", "LIKE '%Miete%'")
                  .starts_with("59 / Left out, because they have the word only inside a longer "
                               "one: “Kaltmiete”. With them, the result is 659."));
  EXPECT_TRUE(sum("газ за май,5\nмагазин,30\n", "LIKE '%газ%'").starts_with("5 /"));
  EXPECT_TRUE(sum("Wine bar,5\nPottery Barn,30\n", "LIKE '%bar%'").starts_with("5 /"));
  EXPECT_EQ(sum("五月房租,5\n房租押金,30\n", "LIKE '%房租%'"), "35");
  EXPECT_EQ(sum("Rent-May,5\nrent2026,30\n", "LIKE '%rent%'"), "35");
  EXPECT_TRUE(sum("Kaltmiete,5\nWarmmiete,30\n", "LIKE '%miete%'")
                  .starts_with("35 / The question does not name “Kaltmiete”"));
}

TEST(TableQuestion, OppositeSignsAgreeOnlyForSpending) {
  const Sheet sheet = sheet_from({document::test::named(
      "a.csv",
      document::test::table_of("day,shop,amount\n2025-03-01,Aldi,-10\n2025-03-09,Lidl,-30\n"
                               "2025-04-02,Aldi,-20\n2025-04-05,Pay,30\n2025-04-09,Spar,-7\n",
                               ','))});
  const auto do_agree = [&](const std::string& one, const std::string& other) {
    const Question question("How much?", {}, sheet);
    const Verdict first = review(question, "SELECT " + one + ";");
    const Verdict second = review(question, "SELECT " + other + ";");
    EXPECT_EQ(first.fault.text() + second.fault.text(), "");
    return agree(first, second);
  };
  const std::string spent = "SUM(spending) FROM t WHERE shop = 'Aldi'";
  const std::string spar = "(SELECT SUM(amount) FROM t WHERE shop = 'Spar')";
  const std::string lidl = "(SELECT SUM(amount) FROM t WHERE shop = 'Lidl')";
  EXPECT_TRUE(do_agree(spent, "SUM(amount) FROM t WHERE shop = 'Aldi'"));
  EXPECT_TRUE(do_agree("MAX(spending) FROM t", "MIN(amount) FROM t"));
  EXPECT_FALSE(do_agree(spent, "SUM(amount) FROM t WHERE shop = 'Lidl'"));
  EXPECT_FALSE(do_agree("MAX(amount) FROM t", "MIN(amount) FROM t"));
  EXPECT_FALSE(do_agree(spar + " - " + lidl, lidl + " - " + spar));
}

TEST(TableQuestion, WarnsOfAWordThatIsFoundWithinAnother) {
  const auto of = [](const char* question, const std::string& word) {
    return judged("state,amount\nPaid,3\nUnpaid,50\nPaid late,9\n", question,
                  "SELECT SUM(amount) FROM t WHERE state LIKE '%" + word + "%'");
  };
  EXPECT_TRUE(of("What was paid?", "paid")
                  .ends_with("“Unpaid”. With them, the result is 62. Check which you mean."));
  EXPECT_EQ(of("What was late?", "late"), "9");
}

TEST(TableQuestion, RefusesAQueryThatWouldFillTheMemory) {
  std::string values = "1";
  for (int i = 0; i < 29; ++i) { values += ", 1"; }
  std::string where = "amount > 0";
  for (int depth = 0; depth < 8; ++depth) {
    where.insert(0, "amount = (SELECT amount FROM t WHERE ")
        .append(") OR amount NOT IN (")
        .append(values) += ')';
  }
  EXPECT_TRUE(judged(kShopping, "?", "SELECT COUNT(*) FROM t WHERE " + where)
                  .starts_with("! the question does not fit"));
}

TEST(TableQuestion, AResultThatRepeatsTheQuestionIsNone) {
  EXPECT_TRUE(judged(kRace, "Who rides for Elm?", "SELECT team FROM t WHERE team = 'Elm'")
                  .starts_with("! "));
  EXPECT_EQ(judged(kRace, "Who rides for Elm?", "SELECT rider FROM t WHERE team = 'Elm'"),
            "Bo Berg");
  EXPECT_EQ(judged(kRace, "Was Elm or Ash 2nd?",
                   "SELECT team FROM t WHERE place = 2 AND team IN ('Elm', 'Ash')"),
            "Elm");
}

TEST(TableQuestion, AYearThatNoColumnCouldHaveIsOnlyDoubted) {
  EXPECT_TRUE(
      judged(kRace, "Who won the race of 1996?", "SELECT rider FROM t ORDER BY place LIMIT 1")
          .starts_with("Ann Lee / The question says “1996”"));
  EXPECT_TRUE(
      judged(kShopping, "amount in 1996", kSumOfAmount).starts_with("! the model left “1996”"));
}

TEST(TableQuestion, ShowsSubtotalsOnlyOfASumThatMayHaveTwoSides) {
  EXPECT_TRUE(
      judged(kShopping, "amount in parts", kSumOfAmount).starts_with("4371 / By shop: Aldi = 100"));
  EXPECT_EQ(judged(kShopping, "how many, in parts", "SELECT COUNT(*) FROM t"), "6");
  EXPECT_EQ(judged(kRace, "place in parts", "SELECT SUM(place) FROM t"), "10");
}

TEST(TableQuestion, RefusesAYearThatTheModelHasMadeUp) {
  const auto count_from = [](const std::string& year) {
    return judged(kOrders, "how many since March?",
                  R"(SELECT COUNT(*) FROM t WHERE "date" >= ')" + year + "-03-01';");
  };
  EXPECT_EQ(count_from("2024"), "3");
  EXPECT_TRUE(count_from("2021").starts_with("! no row has"));
}

TEST(TableQuestion, WarnsOfWhatTheQuestionDoesNotName) {
  EXPECT_TRUE(judged(kOrders, "total amount", "SELECT SUM(amount) FROM t WHERE region = 'USA'")
                  .starts_with("$0.10 / The question does not name “USA”"));
}

TEST(TableQuestion, ForgivesAWrongColumnAndAConditionWithoutEffect) {
  EXPECT_TRUE(judged(kOrders, "amount for USA", "SELECT SUM(amount) FROM t WHERE product = 'USA';")
                  .starts_with("$0.10 / Murmur has mended"));
  EXPECT_EQ(
      judged(kOrders, "amount", "SELECT SUM(amount) FROM t WHERE product IN ('Chair', 'Lamp');"),
      "$1275.85");
}

TEST(TableQuestion, CountsTheRowsThatItLeavesOut) {
  const auto sum = [](const std::string& rows, const char* query = kSumOfAmount) {
    return judged("region,kind,amount\nNorth,a,5\nSouth,b,7\nNorth,c,9\n" + rows,
                  query == kSumOfAmount ? "amount" : "amount North", query);
  };
  EXPECT_EQ(sum("East,d,ask Jo\n"),
            "21 / Rows left out because their amount cannot be read: 1, such as “ask Jo”.");
  EXPECT_EQ(sum("East,d,\n"), "21 / Rows left out because their amount is empty: 1.");
  EXPECT_EQ(sum(",d,4\n", kSumForNorth), "14 / Rows left out because their region is empty: 1.");
  EXPECT_TRUE(sum("North,d,1,234\n", kSumForNorth)
                  .starts_with("14 / Rows left out because they have more cells"));
  for (const char* total : {"Total,,21\n", ",,21\n", "Summe,alle,21\n", "Average,,7\n"}) {
    EXPECT_EQ(sum(total), "21 / Rows left out because they are totals of other rows: 1.") << total;
  }
  EXPECT_EQ(sum("Total,,21\n", kSumForNorth), "14");
  EXPECT_TRUE(sum("East,d,21\n").ends_with("the result is 42. Check which you mean."));
  EXPECT_TRUE(judged("a,amount\nx,$5\ny,$6\nz,7 €\n", "amount", kSumOfAmount)
                  .starts_with("$11 / Rows left out"));
}

TEST(TableQuestion, SaysHowItReadACellThatHasTwoReadings) {
  EXPECT_EQ(judged("a,amount\nx,1.234\ny,2.5\n", "amount", kSumOfAmount), "3.734");
  EXPECT_EQ(judged("a,amount\nx,1.234\ny,2\n", "amount", kSumOfAmount),
            "3.234 / In amount, “1.234” was read as 1.234. Check that. / Read the other way, the "
            "result is 1236. Check which you mean.");
}

TEST(TableQuestion, JoinsTablesWithEqualHeadersAndReadsManyRowsInSteps) {
  std::string many = "region,amount\n";
  for (int i = 0; i < 40'000; ++i) { many += "North,0.10\n"; }
  Sheet sheet = sheet_from(
      {document::test::named("a.csv", document::test::table_of(many)),
       document::test::named("b.csv", document::test::table_of("region,amount\nNorth,1\n"))});
  const Verdict verdict = review(Question("amount", {}, sheet),
                                 R"(SELECT "sheet", SUM("amount") FROM t GROUP BY "sheet";)");
  EXPECT_EQ(lines_text(verdict.outcome, verdict.formula.queries.at(0), sheet),
            "\n\n| sheet | Sum of amount |\n| --- | --- |\n| a.csv | 4000 |\n| b.csv | 1 |");
}

}  // namespace
}  // namespace murmur::table
