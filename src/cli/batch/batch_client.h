#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/batches/objects.h"
#include "api/json/json_reader.h"
#include "cli/ask/ask_node.h"
#include "cli/batch/batch_input.h"

namespace murmur::cli {

// A node's batch object, and its texts for people.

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

/// Uses a node's routes for files and batches. Once the node has answered, a request that only
/// reads waits some minutes for a node that restarts. A signal ends every call with a failure.
class BatchClient {
 public:
  template <class T>
  using Reply = Result<T, AskFailure>;

  /// `note` gets a sentence when the node has gone, and when it is back.
  BatchClient(AskPlace place, NodeAddress node, std::function<void(const std::string&)> note);

  /// Returns the batches, newest first, up to the first one for which `is_last` holds.
  [[nodiscard]] Reply<std::vector<BatchStatus>> list(
      const std::function<bool(const BatchStatus&)>& is_last);
  /// Returns why the node kept its batches out of the last list; empty if it did not.
  [[nodiscard]] const std::string& why_unlisted() const { return why_unlisted_; }
  [[nodiscard]] Reply<BatchStatus> get(const std::string& id);
  /// Uploads the input, and creates its batch.
  [[nodiscard]] Reply<BatchStatus> create(const BatchInput& input, const std::string& models);
  [[nodiscard]] Reply<BatchStatus> cancel(const std::string& id);
  /// Returns the node's sentences about text that remains.
  [[nodiscard]] Reply<std::vector<std::string>> remove(const std::string& id);

  /// Returns the results so far, in the input's order and format.
  [[nodiscard]] Reply<LargeFile> results(const std::string& id);
  [[nodiscard]] Reply<LargeFile> file_content(const std::string& file_id);

 private:
  [[nodiscard]] Reply<std::string> call_once(const net::HttpRequest& request,
                                             const net::HttpTransfer& transfer = {});
  [[nodiscard]] Reply<std::string> patiently(const std::function<Reply<std::string>()>& call);
  [[nodiscard]] Reply<std::string> upload(const BatchInput& input);
  [[nodiscard]] Reply<LargeFile> download(const std::string& target);

  AskPlace place_;
  NodeAddress node_;
  net::HttpClient client_;
  std::function<void(const std::string&)> note_;
  bool has_answered_ = false;
  std::string why_unlisted_;
};

}  // namespace murmur::cli
