#include "cli/options/flag_value.h"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <cmath>
#include <cstdio>
#include <utility>

#include "answers/run/strategy.h"
#include "base/numbers.h"
#include "base/text.h"

namespace murmur::cli {
namespace {

constexpr double kSecondsMax = 86'400;

std::string expected(std::string_view what, const std::string& smallest,
                     const std::string& largest) {
  return std::string("must be ") + std::string(what) + " from " + smallest + " to " + largest;
}

template <class Into>
FlagValue real_setter(Into& into, double smallest, double largest, std::string default_text) {
  const auto parse = [=](std::string_view text) { return parse_real(text, smallest, largest); };
  const auto store = [&into](double number) { into = number; };
  return parsed_flag(parse, store, std::move(default_text));
}

template <class Into>
FlagValue seconds_setter(Into& into, double smallest, std::string default_text) {
  const auto parse = [=](std::string_view text) { return parse_real(text, smallest, kSecondsMax); };
  const auto store = [&into](double seconds) { into = from_seconds(seconds); };
  return parsed_flag(parse, store, std::move(default_text));
}

}  // namespace

std::string short_text(double number) {
  char text[32];
  std::snprintf(text, sizeof text, "%g", number);
  return text;
}

Result<std::uint64_t> parse_integer(std::string_view text, std::uint64_t smallest,
                                    std::uint64_t largest) {
  if (const auto number = as_number_within(text, smallest, largest)) { return *number; }
  return Error{expected("a whole number", std::to_string(smallest), std::to_string(largest))};
}

Result<double> parse_real(std::string_view text, double smallest, double largest) {
  if (const auto number = as_number_within(text, smallest, largest)) { return *number; }
  return Error{expected("a number", short_text(smallest), short_text(largest))};
}

Result<std::uint64_t> parse_size(std::string_view text) {
  if (text == "0") { return 0; }
  const Error wrong{"must be a size with its unit, such as 512M or 1.5G"};
  const std::size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  const Result<double> number = parse_real(text.substr(0, digits), 0, 1e6);
  std::string unit(trimmed(text.substr(digits)));
  for (char& letter : unit) { letter = static_cast<char>(letter | 0x20); }  // lower case
  const std::size_t power =
      unit.empty() ? std::string::npos : std::string_view("mgt").find(unit[0]);
  if (!number || power == std::string::npos) { return wrong; }
  unit.erase(0, 1);
  const bool is_binary = unit == "i" || unit == "ib";
  if (!is_binary && !unit.empty() && unit != "b") { return wrong; }
  const double factor = std::pow(is_binary ? 1024.0 : 1000.0, static_cast<double>(power + 2));
  return static_cast<std::uint64_t>(std::llround(*number * factor));
}

FlagValue text_into(std::string& into) {
  return {[&into](const std::string& text) -> Result<void> {
            if (text.empty()) { return Error{"must not be empty"}; }
            into = text;
            return {};
          },
          into};
}

FlagValue list_into(std::vector<std::string>& into) {
  return {[&into](const std::string& text) -> Result<void> {
            if (text.empty()) { return Error{"must not be empty"}; }
            into.push_back(text);
            return {};
          },
          ""};
}

FlagValue choice_into(std::string& into, std::vector<std::string> allowed) {
  const std::string listed = boost::join(allowed, ", ");
  return {[&into, allowed = std::move(allowed), listed](const std::string& text) -> Result<void> {
            if (std::find(allowed.begin(), allowed.end(), text) == allowed.end()) {
              return Error{"must be one of " + listed};
            }
            into = text;
            return {};
          },
          into};
}

FlagValue real_into(std::optional<double>& into, double smallest, double largest) {
  return real_setter(into, smallest, largest, into ? short_text(*into) : "");
}

FlagValue real_into(double& into, double smallest, double largest) {
  return real_setter(into, smallest, largest, short_text(into));
}

FlagValue seconds_into(Duration& into, double smallest) {
  return seconds_setter(into, smallest, short_text(to_seconds(into)));
}

FlagValue seconds_into(std::optional<Duration>& into, double smallest) {
  return seconds_setter(into, smallest, into ? short_text(to_seconds(*into)) : "");
}

FlagValue size_into(std::optional<std::uint64_t>& into) {
  return parsed_flag(parse_size, [&into](std::uint64_t bytes) { into = bytes; });
}

FlagValue integer_flag(std::function<void(std::uint64_t)> store, std::uint64_t smallest,
                       std::uint64_t largest, std::string default_text) {
  const auto parse = [=](std::string_view text) { return parse_integer(text, smallest, largest); };
  return parsed_flag(parse, std::move(store), std::move(default_text));
}

FlagValue mebibytes_into(std::size_t& into, std::uint64_t smallest, std::uint64_t largest) {
  const auto store = [&into](std::uint64_t size) { into = static_cast<std::size_t>(size) << 20U; };
  return integer_flag(store, smallest, largest, std::to_string(into >> 20U));
}

std::vector<std::string> plan_names() {
  std::vector<std::string> names;
  for (const moa::Strategy* strategy : moa::kStrategies) { names.emplace_back(strategy->name); }
  std::ranges::sort(names);
  return names;
}

std::string plan_summaries() {
  std::string text;
  for (const std::string& name : plan_names()) {
    text.append(text.empty() ? "" : "; ").append(name).append(": ");
    text.append(moa::strategy_from(name)->summary);
  }
  return text;
}

std::string alternatives(const std::vector<std::string>& words, const char* before_last) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool last = i + 1 == words.size();
    text.append(i == 0 ? "" : last ? before_last : ", ").append(words[i]);
  }
  return text;
}

}  // namespace murmur::cli
