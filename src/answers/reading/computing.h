#pragma once

#include <memory>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Has the leader write a query, an idle member a second one, and code run them on a table. If that
/// fails, the model answers by itself, unless it has declined or cannot see the rows that it needs.
[[nodiscard]] std::unique_ptr<Machine> compute(InquiryPtr inquiry);

/// Returns whether the files are hardly more than their tables.
[[nodiscard]] bool has_only_tables(const Inquiry& inquiry);

}  // namespace murmur::moa
