#pragma once

#include <memory>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Has the leader write a query, and code run it on a table. If that fails, the model answers by
/// itself, unless it would have to guess the total of rows that it cannot see.
[[nodiscard]] std::unique_ptr<Machine> compute(InquiryPtr inquiry);

/// Returns whether the files are hardly more than their tables.
[[nodiscard]] bool has_only_tables(const Inquiry& inquiry);

}  // namespace murmur::moa
