#include "lab/eval/json_lines.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <string>

#include "base/trim.h"

namespace murmur::eval {

Result<void> read_json_lines(
    std::string_view text,
    const std::function<Result<void>(const boost::json::object& object, std::size_t line)>& take) {
  std::size_t number = 0;
  const auto complain = [&number](const std::string& what) {
    return Error{"line " + std::to_string(number) + " " + what};
  };
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    ++number;
    if (trimmed(line).empty()) { continue; }
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(line, error);
    if (error) { return complain("is not JSON: " + error.message()); }
    if (!value.is_object()) { return complain("is not a JSON object"); }
    if (const auto taken = take(value.get_object(), number); !taken) {
      return complain(taken.error().message);
    }
  }
  return {};
}

}  // namespace murmur::eval
