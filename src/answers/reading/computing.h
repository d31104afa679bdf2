#pragma once

#include <memory>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Has the leader write a query, and code run it on a table. If that fails, the model answers by
/// itself, unless it would have to guess the total of rows that it cannot see.
[[nodiscard]] std::unique_ptr<Machine> compute(InquiryPtr inquiry);

/// Returns whether a model reads the files about as soon as the examples of queries.
[[nodiscard]] bool is_quick_to_read(const Inquiry& inquiry);

}  // namespace murmur::moa
