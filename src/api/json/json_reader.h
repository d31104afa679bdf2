#pragma once

#include <boost/json/fwd.hpp>
#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace murmur::openai {

/// A problem in a JSON text, and where it is.
struct JsonProblem {
  std::string path;     ///< such as "messages[2].role"; empty: the whole text
  std::string message;  ///< begins with the path
};

/// A value in a JSON text, which may be missing. Null counts as missing, because many clients send
/// it for fields that they do not set. Reading a value of the wrong type or range returns nothing
/// and reports a problem to the reader, which keeps the first one. So a caller reads all fields and
/// checks for a problem once, at the end. Valid as long as its JsonReader.
class Field {
 public:
  /// Returns whether there is a value other than null.
  [[nodiscard]] bool exists() const;
  [[nodiscard]] bool is_text() const;
  [[nodiscard]] bool is_list() const;
  [[nodiscard]] bool is_object() const;
  /// Returns the number of a list's entries, an object's members or a text's bytes; 0 for anything
  /// else.
  [[nodiscard]] std::size_t size() const;
  /// Returns the number, or nothing for other types. Never reports a problem.
  [[nodiscard]] std::optional<double> if_number() const;
  /// Returns the text, or nothing for other types. Never reports a problem.
  [[nodiscard]] std::optional<std::string_view> if_text() const;
  /// Returns a list's values, or none for other types. Never reports a problem.
  [[nodiscard]] std::vector<Field> entries() const;
  /// Returns an object's member, or a list's entry by its index. Never reports a problem.
  [[nodiscard]] Field child(std::string_view name) const;
  /// Returns the member with this name; missing if this value is missing. A value that is not an
  /// object is a problem.
  [[nodiscard]] Field operator[](std::string_view key) const;

  // These return the value, if there is one.

  [[nodiscard]] std::optional<std::string_view> text() const;
  [[nodiscard]] std::optional<bool> boolean() const;
  [[nodiscard]] std::optional<double> number(double min, double max) const;
  [[nodiscard]] std::optional<std::uint64_t> whole_number(std::uint64_t min,
                                                          std::uint64_t max) const;
  /// Does the same for a number of 32 bits.
  [[nodiscard]] std::optional<std::uint32_t> count(std::uint32_t min, std::uint32_t max) const;
  /// Accepts any 64-bit integer, signed or not, and returns its low 32 bits.
  [[nodiscard]] std::optional<std::uint32_t> seed() const;
  /// Returns a list's values; more than `count_max` are a problem.
  [[nodiscard]] std::vector<Field> items(std::size_t count_max) const;
  /// Returns the first entry of a list; missing if the list is empty.
  [[nodiscard]] Field first() const;
  /// Returns the value as JSON; "null" if it is missing.
  [[nodiscard]] std::string json() const;
  /// Returns the names of an object's members.
  [[nodiscard]] std::vector<std::string_view> keys() const;

  /// Reports a problem with this field: "must be ..." or the like.
  void complain(std::string_view message) const;

 private:
  friend class JsonReader;
  Field(const boost::json::value* value, std::string path, std::optional<JsonProblem>& problem);
  [[nodiscard]] Field item(std::size_t index) const;

  const boost::json::value* value_;  // null: missing
  std::string path_;
  std::optional<JsonProblem>* problem_;
};

using Members = std::vector<std::pair<std::string, std::string>>;  ///< name and JSON of each
[[nodiscard]] Members members_of(const Field& object);

/// A parsed JSON text. It must be one object in valid UTF-8, without lone surrogates, and limited
/// in depth and number of values.
class JsonReader {
 public:
  struct Limits {
    std::size_t depth = 32;
    /// Each uses some 24 bytes of memory, but may take only two bytes of text.
    std::size_t values = 10'000;
  };
  /// Parses `text`. If it is invalid, there is a problem, and the root is missing.
  JsonReader(std::string_view text, const Limits& limits);
  ~JsonReader();
  JsonReader(const JsonReader&) = delete;
  JsonReader& operator=(const JsonReader&) = delete;

  [[nodiscard]] Field root();
  /// Reports a problem for any string or name that contains NUL, which ends a text in C programs.
  void refuse_nul();
  /// Returns the first problem.
  [[nodiscard]] const std::optional<JsonProblem>& problem() const { return problem_; }

 private:
  struct Document;
  std::optional<JsonProblem> problem_;
  std::unique_ptr<Document> document_;
};

}  // namespace murmur::openai

// For JSON of other programs, in which anything may be missing or have another type, and nobody
// needs to be told so.

namespace murmur {

/// Returns nothing if the text is not a JSON object.
[[nodiscard]] std::optional<boost::json::object> parse_object(std::string_view text);

// Return the member if it has this type, otherwise an empty one, 0 or false.
[[nodiscard]] const boost::json::object& object_at(const boost::json::object& from,
                                                   std::string_view key);
[[nodiscard]] std::string text_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] std::uint64_t count_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] double number_at(const boost::json::object& from, std::string_view key);
[[nodiscard]] bool flag_at(const boost::json::object& from, std::string_view key);

}  // namespace murmur
