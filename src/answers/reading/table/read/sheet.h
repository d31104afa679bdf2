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
  std::map<std::uint32_t, std::uint32_t> previous;  ///< for a row, that of the reading before it
  std::vector<std::uint32_t> falls;                 ///< the rows that are below that one
  std::size_t time = 0;                             ///< a column, as is the next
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
  std::vector<std::string> texts{""};
  std::vector<std::string> keys = {};  ///< of a Text column: the comparable() form of each text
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
  std::set<std::string> debits = {};    ///< the keys that mean money out
  std::set<std::string> failed = {};    ///< the keys that mean "not carried out"
  std::vector<std::string> stored{""};  ///< as in Source::values, until it has a kind

  /// Returns `sql` without quotes and spaces, as models write it by themselves.
  [[nodiscard]] std::string bare_sql() const;

  [[nodiscard]] double value(std::size_t row) const { return values[cells[row]]; }
  [[nodiscard]] const std::string& text(std::size_t row) const { return texts[cells[row]]; }
  /// Returns a cell in one line.
  [[nodiscard]] std::string line(std::size_t row) const;
  [[nodiscard]] bool has_negative() const;
  void set(std::size_t row, double value, std::string text);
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
    std::size_t file = 0;
    document::Span span;
    std::size_t place = 0;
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

/// Makes a sheet in steps, so that its caller can pause.
class SheetReader {
 public:
  /// The files must outlive it. Requires a place.
  SheetReader(std::span<const document::Named> files, std::vector<Place> places);

  /// Does some milliseconds of work. Returns true, and must not be called again, once the sheet is
  /// complete.
  bool step();
  [[nodiscard]] Sheet& sheet() { return *result_; }

 private:
  void read_rows();
  void add_row(const Place& place, document::Span span, std::string_view values);
  /// Ends one reading, and returns whether it was the last.
  bool finish();

  std::span<const document::Named> files_;
  std::vector<Place> places_;
  std::size_t place_ = 0;
  std::uint32_t byte_ = 0;                                       // in the file of that place
  std::vector<std::string> names_;                               // in the header
  std::map<std::size_t, std::vector<std::string_view>> values_;  // of each file, by rows
  std::size_t typed_ = 0;                                        // columns
  std::vector<std::map<std::string, std::uint32_t>> known_;      // the texts of each column
  Sheet untyped_;
  Sheet sheet_;  // the reading that is being made
  Choices choices_;
  std::map<Doubt, Guesses> doubts_;  // whose readings are still to be made
  std::optional<Sheet> result_;
};

}  // namespace murmur::table
