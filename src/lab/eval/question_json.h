#pragma once

#include <boost/json/fwd.hpp>
#include <cstddef>

#include "base/result.h"
#include "lab/eval/dataset.h"

namespace murmur::eval {

/// Reads a question as parse_dataset() describes it, from this line of its file.
[[nodiscard]] Result<Question> question_from(const boost::json::object& object, std::size_t line);

}  // namespace murmur::eval
