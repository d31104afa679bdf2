#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/batches/objects.h"
#include "api/json/json_reader.h"

// A node's batch object, and its texts for people.
namespace murmur::cli {

/// The key in a batch's metadata for BatchInput::fingerprint.
inline constexpr const char* kFingerprintKey = "murmur_fingerprint";

struct BatchStatus : openai::BatchObject {
  std::string fingerprint;

  [[nodiscard]] bool has_ended() const;
};

/// Reads the fields that the command uses. Missing ones stay empty.
[[nodiscard]] BatchStatus read_batch_status(const openai::Field& object);

/// Returns "120 of 500 done, 2 failed, 4.1 a second, 1 min 30 s left".
[[nodiscard]] std::string batch_progress_text(const BatchStatus& batch);
/// Returns "desk 75%, pi 25%"; empty if nobody has answered yet.
[[nodiscard]] std::string batch_shares_text(const BatchStatus& batch);
/// Returns a line for each member, with its model, its share, and why it does not work.
[[nodiscard]] std::vector<std::string> batch_member_lines(const BatchStatus& batch);
/// Returns a sentence for the node's trouble, and for each member that is left out or on trial.
[[nodiscard]] std::vector<std::string> batch_notices(const BatchStatus& batch);

/// Returns the table of --list. `now` is in Unix seconds.
[[nodiscard]] std::string batch_table(const std::vector<BatchStatus>& batches, std::int64_t now,
                                      std::size_t columns);

}  // namespace murmur::cli
