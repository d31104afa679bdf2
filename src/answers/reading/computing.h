#pragma once

#include <memory>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// Has code calculate the answer on a table, by a query on which the models agree. `otherwise` goes
/// on if the documents have no table for the question, or it asks for no calculation. If that
/// `is_doubted`, or there is other text, the leader is asked first.
[[nodiscard]] std::unique_ptr<Machine> compute(InquiryPtr inquiry, bool is_doubted,
                                               std::unique_ptr<Machine> otherwise);

/// Returns the tasks that show whether a model can write queries, and whether their replies do.
[[nodiscard]] std::vector<Task> query_probes();
[[nodiscard]] bool writes_queries(const std::vector<TaskPtr>& replies);

}  // namespace murmur::moa
