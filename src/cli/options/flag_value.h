#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/result.h"
#include "base/time.h"

namespace murmur::cli {

/// The destination of a flag's value. `set` is called once for each given value, and returns an
/// error if that is invalid. `default_text` is shown by --help; empty: nothing is shown.
struct FlagValue {
  std::function<Result<void>(const std::string& text)> set;
  std::string default_text;
};

/// Parses a decimal integer without any other characters. CLI11's own conversion reads "010" as
/// eight and "-1" as a very large unsigned number.
[[nodiscard]] Result<std::uint64_t> parse_integer(std::string_view text, std::uint64_t smallest,
                                                  std::uint64_t largest);
/// Parses a decimal number other than NaN; the bounds are valid values.
[[nodiscard]] Result<double> parse_real(std::string_view text, double smallest, double largest);

/// Parses a size with its unit: 512M, 1.5G, 4GB or 4GiB. Only the units with "i" count in powers of
/// 1,024. Zero needs no unit.
[[nodiscard]] Result<std::uint64_t> parse_size(std::string_view text);

/// Writes a number with no more digits than necessary: "0.5", "20".
[[nodiscard]] std::string short_text(double number);

/// Calls `store` with the value that `parse` makes of each text, or returns the error of `parse`.
template <class Parse, class Store>
[[nodiscard]] FlagValue parsed_flag(Parse parse, Store store, std::string default_text = "") {
  return {[parse, store](const std::string& text) -> Result<void> {
            const auto value = parse(text);
            if (!value) { return value.error(); }
            store(*value);
            return {};
          },
          std::move(default_text)};
}

/// Calls `store` with each value that is within the bounds.
[[nodiscard]] FlagValue integer_flag(std::function<void(std::uint64_t)> store,
                                     std::uint64_t smallest, std::uint64_t largest,
                                     std::string default_text);

// The functions that take `into` keep a reference: it must outlive the parsing.

[[nodiscard]] FlagValue text_into(std::string& into);
[[nodiscard]] FlagValue list_into(std::vector<std::string>& into);
/// Accepts only the listed words.
[[nodiscard]] FlagValue choice_into(std::string& into, std::vector<std::string> allowed);
[[nodiscard]] FlagValue real_into(std::optional<double>& into, double smallest, double largest);
[[nodiscard]] FlagValue real_into(double& into, double smallest, double largest);
/// In seconds; accepts fractions; at most a day.
[[nodiscard]] FlagValue seconds_into(Duration& into, double smallest = 0.001);
[[nodiscard]] FlagValue seconds_into(std::optional<Duration>& into, double smallest = 0.001);

/// Requires that `largest` fits into T.
template <class T>
[[nodiscard]] FlagValue integer_into(T& into, std::uint64_t smallest, std::uint64_t largest) {
  static_assert(std::is_unsigned_v<T>);
  MURMUR_ASSERT(largest <= std::numeric_limits<T>::max());
  return integer_flag([&into](std::uint64_t number) { into = static_cast<T>(number); }, smallest,
                      largest, std::to_string(into));
}
template <class T>
[[nodiscard]] FlagValue integer_into(std::optional<T>& into, std::uint64_t smallest,
                                     std::uint64_t largest) {
  static_assert(std::is_unsigned_v<T>);
  MURMUR_ASSERT(largest <= std::numeric_limits<T>::max());
  return integer_flag([&into](std::uint64_t number) { into = static_cast<T>(number); }, smallest,
                      largest, into ? std::to_string(*into) : "");
}
/// As parse_size().
[[nodiscard]] FlagValue size_into(std::optional<std::uint64_t>& into);
/// The flag is in mebibytes; the value is stored in bytes.
[[nodiscard]] FlagValue mebibytes_into(std::size_t& into, std::uint64_t smallest,
                                       std::uint64_t largest);

/// Returns the plans that --plan takes, one for each strategy (answers/run/strategy.h), in
/// alphabetical order.
[[nodiscard]] std::vector<std::string> plan_names();
/// Returns what each plan does, for help: "auto: ...; moa: ...; select: ...".
[[nodiscard]] std::string plan_summaries();

// The help of flags that a node and its clients both have.
inline constexpr const char* kChooseHelp =
    "Which nodes to ask: uniform, capacity (fast ones more often) or distinct (different models)";
inline constexpr const char* kSamplesHelp =
    "Texts that the best model writes for self-moa and self-moa-seq";
inline constexpr const char* kAggregatorHelp =
    "Who joins the proposals of moa: own (the asked node) or strongest (the most reliable member)";

/// Returns the words as in a sentence: "auto, best or fast".
[[nodiscard]] std::string alternatives(const std::vector<std::string>& words,
                                       const char* before_last = " or ");

}  // namespace murmur::cli
