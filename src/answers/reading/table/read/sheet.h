#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "answers/language/document.h"
#include "answers/reading/table/read/cells.h"
#include "answers/reading/table/read/texts.h"
#include "base/say.h"

namespace murmur::table {

[[nodiscard]] std::string_view without_ditto(std::string_view cell);

inline constexpr std::size_t kFewValues = 8;

/// Something that a table can leave open.
enum class Doubt {
  Mark,       ///< 1.234
  DayOrder,   ///< 03/04/2024
  Year,       ///< Jan-25
  Minutes,    ///< 59:10 beside 1:02:03
  TotalsOut,  ///< rows that are probably totals
  TotalsIn,   ///< rows that are probably not
  Headings,   ///< rows with only a text
  Groups,     ///< empty cells below a name
  Hidden,
};

/// Says how a doubt was decided, for each column by its name; "" stands for whole rows.
using Guesses = std::map<std::string, Sentence>;

/// One way to read a table: the likelier choice at each doubt, except at one kind of them.
struct Choices {
  std::optional<Doubt> flipped = {};
  std::map<Doubt, Guesses> met = {};

  /// Notes a doubt, and returns whether this reading follows the guess.
  bool follows(Doubt doubt, Sentence guess, const std::string& column = "") {
    met[doubt].emplace(column, std::move(guess));
    return flipped != doubt;
  }
};

struct Meter {
  static constexpr std::uint32_t kFirst = UINT32_MAX;
  std::vector<std::uint32_t> previous;  ///< for each row, that of the reading before it, or kFirst
  std::vector<std::uint32_t> falls;     ///< the rows that are below that one
  std::size_t time = 0;                 ///< a column, as is the next
  std::size_t use = 0;
  double total = 0;
};

/// A column that holds each different text once.
struct Column {
  enum class Kind { Text, Number, Day };
  /// Says that its numbers are for one of the things that another column counts.
  struct Per {
    std::size_t count = 0;
    bool is_sure = false;  ///< they are prices of pieces, whose plain sum means nothing
  };

  Sentence name;
  std::string sql;  ///< as a query names it: "price" with its quotes, or YEAR("date")
  Kind kind = Kind::Text;
  Texts texts{""};
  Texts keys = {};  ///< of a Text column: the comparable() form of each text
  /// For each text; NaN if it cannot be read. A Text column has them only to sort months.
  std::vector<double> values = {};
  std::vector<std::uint32_t> cells = {};  ///< for each row, an index into `texts`; 0: empty
  Amount style = {};                      ///< of its numbers
  char mark = '.';
  Sentence guess = {};  ///< says how its cells were read, if they can be read in two ways
  /// The column whose cells it shows: itself, or the one from which it is derived, if any.
  std::size_t origin = 0;
  bool is_spending = false;                  ///< it has the sizes of its origin's cells of one sign
  std::optional<std::size_t> signs_of = {};  ///< the column whose amounts it makes negative
  bool has_signs = false;                    ///< it is such a column
  bool is_category = false;                  ///< a model says that its texts are only names
  std::optional<std::size_t> unit = {};      ///< the column that has its currency
  std::set<std::string> of_totals = {};      ///< its comparable() texts in the totals left out
  std::optional<std::size_t> use = {};       ///< if it has readings: the column of their steps
  std::shared_ptr<const Meter> meter = {};   ///< if it is derived from such steps
  bool is_meter = false;                     ///< a model says so too
  std::optional<Per> per = {};
  std::set<std::string, std::less<>> debits = {};  ///< the keys that mean money out
  std::set<std::string, std::less<>> failed = {};  ///< the keys that mean "not carried out"
  Texts stored{""};                                ///< as in Source::values, until it has a kind

  /// Returns `sql` without quotes and spaces, as models write it by themselves.
  [[nodiscard]] std::string bare_sql() const;

  [[nodiscard]] double value(std::size_t row) const { return values[cells[row]]; }
  [[nodiscard]] std::string_view text(std::size_t row) const { return texts[cells[row]]; }
  /// Returns a cell in one line.
  [[nodiscard]] std::string line(std::size_t row) const;
  [[nodiscard]] bool has_negative() const;
  void set(std::size_t row, double value, std::string_view text);
  /// Returns whether its texts come often enough to sort rows into kinds.
  [[nodiscard]] bool repeats() const { return 4 * (texts.size() - 1) <= 3 * cells.size(); }
  /// Returns a number as the column writes its own, with at least so many decimals.
  [[nodiscard]] std::string shown(double number, unsigned decimals) const;
};

/// One of the tables in a collection.
struct Place {
  std::size_t file = 0;
  const document::Table* table = nullptr;
  std::string name;  ///< its heading, or else its file's name
};

/// Tables with equal headers, as one table with typed columns.
struct Sheet {
  struct Row {
    std::uint32_t file = 0;
    document::Span span;
    std::uint32_t place = 0;
    bool is_hidden = false;
    bool is_copy = false;    ///< another file has it, and agrees in all rows of their common dates
    bool is_repeat = false;  ///< an earlier row is equal, perhaps by chance
  };

  std::vector<Column> columns;
  std::vector<Row> rows;
  std::size_t totals = 0;  ///< rows that were left out, because they add up others
  std::size_t broken = 0;  ///< likewise, because they have too many cells
  std::string first_broken;
  std::string note;  ///< the first row that was left out because it has only a text
  bool is_day_first = false;
  char mark = '.';                 ///< of most of its numbers
  bool is_mark_sure = false;       ///< some numbers have it, and none has the other
  std::vector<Sheet> others = {};  ///< the less likely readings, one for each kind of doubt
  Guesses guesses = {};            ///< of such a reading: those that it does not follow

  [[nodiscard]] const Column& origin_of(const Column& it) const {
    return it.origin < columns.size() ? columns[it.origin] : it;
  }
  /// Return the first column of dates, and that of spending; or null.
  [[nodiscard]] const Column* dates() const;
  [[nodiscard]] const Column* spending() const;
  /// Returns at least about the memory that it takes.
  [[nodiscard]] std::size_t bytes() const;
};

[[nodiscard]] bool is_money(const Amount& style);
[[nodiscard]] Column part_of_date(const Column& date, bool is_year);
/// Bank exports have spending as negative amounts. Small models get those signs wrong.
void add_spending(Sheet& sheet);

/// Returns 0 unless a column mostly changes by the amount in another one. Then it is 1 if the
/// oldest row is first, and -1 if the newest is.
[[nodiscard]] int balance_order(const Column& column, const Sheet& sheet);

/// Returns `first sign second` for one of + - * /, or NaN after a division by 0.
[[nodiscard]] double calculated(double first, char sign, double second);
[[nodiscard]] Sentence in_words(const Sentence& first, char sign, const Sentence& second);
/// Returns the unit and the decimals of its result.
[[nodiscard]] Amount style_of(const Amount& first, char sign, const Amount& second);
/// Returns the column that has this for each row of two columns of numbers.
[[nodiscard]] Column calculated(const Column& first, char sign, const Column& second);

/// Returns the tables of a collection that have a header or are CSV. Those with equal headers are
/// together.
[[nodiscard]] std::vector<std::vector<Place>> tables_of(const document::Collection& collection);

/// Requires a place. Takes about a tenth of a second for 100,000 rows.
[[nodiscard]] Sheet read_sheet(std::span<const document::Named> files,
                               std::span<const Place> places);

}  // namespace murmur::table
