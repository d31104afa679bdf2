#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/ask/ask_node.h"
#include "cli/batch/batch_input.h"
#include "cli/batch/batch_status.h"
#include "cli/batch/large_file.h"

namespace murmur::cli {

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
  [[nodiscard]] Reply<BatchStatus> get(const std::string& id);
  /// Uploads the input, and creates its batch.
  [[nodiscard]] Reply<BatchStatus> create(const BatchInput& input, const std::string& models);
  [[nodiscard]] Reply<BatchStatus> cancel(const std::string& id);
  [[nodiscard]] Reply<void> remove(const std::string& id);

  /// Returns the results so far, in the input's order and format.
  [[nodiscard]] Reply<LargeFile> results(const std::string& id);
  [[nodiscard]] Reply<LargeFile> file_content(const std::string& file_id);

  /// Waits for this time, or until a signal comes.
  void pause(Duration time);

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
};

}  // namespace murmur::cli
