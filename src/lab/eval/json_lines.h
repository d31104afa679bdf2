#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>
#include <functional>
#include <string_view>

#include "base/result.h"

namespace murmur::eval {

/// Calls `take` with the JSON object of each line, and with the line's number, from 1. Ignores
/// empty lines. Returns the first error, which then names the line: "line 3 is not JSON: ...".
[[nodiscard]] Result<void> read_json_lines(
    std::string_view text,
    const std::function<Result<void>(const boost::json::object& object, std::size_t line)>& take);

}  // namespace murmur::eval
