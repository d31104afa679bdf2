// A query means what SQL says: SQLite is the judge.
#include "answers/reading/table/run/outcome.h"

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <algorithm>
#include <cmath>
#include <memory>

#include "answers/language/document_test_support.h"
#include "base/numbers.h"
#include "base/rng.h"

namespace murmur::table {
namespace {

using Lines = std::vector<std::vector<std::string>>;

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : rng_(seed) {}

  std::string number(std::uint64_t least, std::uint64_t most) {
    return std::to_string(least + (rng_.next() % (most - least + 1)));
  }
  std::string one_of(const std::vector<std::string>& all) { return all[rng_.next() % all.size()]; }
  std::string name() { return one_of({"Anna", "Alex", "Mark", "Sarah", "Tom", "Ann", "Zoë"}); }
  std::string shop() { return one_of({"Aldi", "Lidl", "Spar", "Lidl City"}); }
  std::string day() {
    const std::string month = number(1, 4);
    return "2025-0" + month + "-" + one_of({"01", "09", "17", "28"});
  }

  std::string condition(int depth = 0) {
    const std::string sign = one_of({" = ", " <> ", " < ", " <= ", " > ", " >= "});
    const std::string count = number(1, 9);
    const std::string who = "'" + name() + "'";
    const std::string where = "'" + shop() + "'";
    const std::string kind = number(0, depth < 2 ? 17 : 11);
    if (kind == "12" || kind == "13") { return "(" + condition(depth + 1) + ")"; }
    if (kind.size() == 2 && kind > "13") {
      const std::string first = condition(depth + 1) + (kind < "16" ? " AND " : " OR ");
      return first + condition(depth + 1);
    }
    return one_of({"n" + sign + count, "price" + sign + "n", "day" + sign + "'" + day() + "'",
                   "who = " + who, "shop <> " + where, "shop IN ('Spar', " + where + ")",
                   "who NOT IN ('Tom', " + who + ")", "n BETWEEN 3 AND " + count,
                   "day LIKE '2025-03%'",
                   "who LIKE '" + one_of({"A%", "%a", "%ar%", "ann", "_o_", "a%n%", "%"}) + "'",
                   "n" + sign + "(SELECT " + one_of({"AVG", "MAX"}) + "(n) FROM t)",
                   "shop = (SELECT shop FROM t WHERE rowid = 2)",
                   "rowid = (SELECT MIN(rowid) FROM t WHERE n > 0) + " + count});
  }

  std::string query() {
    const std::string where = " FROM t WHERE " + condition();
    const std::string measure =
        one_of({"COUNT(*)", "COUNT(DISTINCT who)", "SUM(n)", "AVG(price)", "MIN(day)", "MAX(price)",
                "SUM(n * price)", "SUM(price - n + 2)"});
    const std::string end = one_of({" DESC", " ASC"}) + " LIMIT 3";
    return "SELECT " +
           one_of({measure + where, "who, n, day" + where, "DISTINCT shop" + where,
                   "shop, " + measure + where + " GROUP BY shop",
                   "price" + where + " ORDER BY price" + end, "MAX(price) - MIN(n) * 2" + where,
                   "100.0 * SUM(n) / (SELECT SUM(n) FROM t)" + where});
  }

 private:
  Rng rng_;
};

/// Returns its lines without those that are only NULL, for which an Outcome has none.
Lines by_sqlite(sqlite3* base, const std::string& query) {
  Lines lines;
  const auto take = [](void* all, int count, char** cells, char** /*names*/) {
    if (cells[0] != nullptr) { static_cast<Lines*>(all)->emplace_back(cells, cells + count); }
    return 0;
  };
  EXPECT_EQ(sqlite3_exec(base, query.c_str(), take, &lines, nullptr), SQLITE_OK) << query;
  return lines;
}

bool is_same_cell(const Outcome::Value& ours, const std::string& theirs) {
  const auto number = as_number<double>(theirs);
  return number ? std::abs(number_or(ours.plain, -1e9) - *number) < 0.00501 : ours.plain == theirs;
}

TEST(TableOutcome, RandomQueriesOnCleanTablesGiveWhatSqliteGives) {
  int with_lines = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    Dice dice(seed);
    std::string csv = "who,shop,n,price,day\n";
    std::string sql = "CREATE TABLE t (who TEXT, shop TEXT, n REAL, price REAL, day TEXT);";
    for (int row = 0; row < 14; ++row) {
      const std::vector cells{dice.name(),        dice.shop(),         dice.number(1, 9),
                              dice.number(1, 12), dice.number(10, 99), dice.day()};
      csv += cells[0] + "," + cells[1] + "," + cells[2] + "," + cells[3] + "." + cells[4] + "," +
             cells[5] + "\n";
      sql += "INSERT INTO t VALUES ('" + cells[0] + "', '" + cells[1] + "', " + cells[2] + ", " +
             cells[3] + "." + cells[4] + ", '" + cells[5] + "');";
    }
    sqlite3* opened = nullptr;
    ASSERT_EQ(sqlite3_open(":memory:", &opened), SQLITE_OK);
    const std::unique_ptr<sqlite3, decltype(&sqlite3_close)> base(opened, sqlite3_close);
    by_sqlite(opened, sql);
    const std::vector files{document::test::named("a.csv", document::test::table_of(csv))};
    const Sheet sheet = read_sheet(files, tables_of(document::Collection(files)).at(0));
    for (int round = 0; round < 100; ++round) {
      const std::string query = dice.query();
      SCOPED_TRACE("seed " + std::to_string(seed) + ": " + query);
      const ParsedQuery parsed = parse_query(query, sheet);
      ASSERT_TRUE(parsed.formula);
      auto ours = outcome_of(*parsed.formula, sheet).lines;
      Lines theirs = by_sqlite(opened, query);
      if (query.find("ORDER") == query.npos) {
        std::ranges::stable_sort(ours, {}, [](const auto& it) { return it[0].plain; });
        std::ranges::stable_sort(theirs, {}, [](const auto& it) { return it[0]; });
      }
      ASSERT_TRUE(std::ranges::equal(ours, theirs, [](const auto& a, const auto& b) {
        return std::ranges::equal(a, b, is_same_cell);
      })) << testing::PrintToString(theirs);
      with_lines += ours.empty() ? 0 : 1;
    }
  }
  EXPECT_GT(with_lines, 3000);
}

}  // namespace
}  // namespace murmur::table
