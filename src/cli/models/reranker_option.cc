#include "cli/models/reranker_option.h"

#include <utility>

#include "cli/models/find_model.h"
#include "cli/options/exit_code.h"
#include "cli/options/stop.h"
#include "engine/gguf_check.h"

namespace murmur::cli {

Result<void, int> get_reranker(const std::string& command, daemon::NodeConfig& config) {
  if (config.reranker.empty() || config.reranker == daemon::kNoReranker) { return {}; }
  auto file = find_or_pull(command, config.reranker, config.cluster.data_folder);
  if (!file) { return file.error(); }
  const auto summary = engine::check_gguf(*file);
  if (!summary) { return report(command, "--reranker: " + summary.error().message, kUsage); }
  if (!summary->is_reranker) {
    return report(
        command,
        "--reranker: " + config.reranker + " is not a reranker; murmur pull reranker gets one",
        kUsage);
  }
  config.reranker = *std::move(file);
  return {};
}

}  // namespace murmur::cli
