#pragma once

#include <string>

#include "base/result.h"
#include "cli/terminal/command_context.h"
#include "daemon/settings/node_config.h"
#include "server/admin/device_service.h"

namespace murmur::cli {

/// Returns the models with their needs, speeds and recommendations. Asks the member that runs with
/// this data folder (empty: the default one), which knows its lenders. Without one, the result is
/// for this device alone. With `may_measure`, waits some seconds for the device's speed.
[[nodiscard]] http::ModelsView rated_models(CommandContext& command, const std::string& data_folder,
                                            bool may_measure);

/// Returns the user's language from the locale's variables, such as "zh"; "en" if they name none.
[[nodiscard]] std::string user_language();

/// Returns the value of --model for a device that never had one: the largest model that is here and
/// fits. Otherwise it is a small one, which is then pulled, or none for a device that `lends`.
[[nodiscard]] std::string first_model(const std::string& data_folder, bool lends,
                                      const std::vector<std::string>& withheld = {});

/// Replaces the name in `config.reranker` by its file, which it pulls if necessary. The error is
/// the exit code, and was reported.
[[nodiscard]] Result<void, int> get_reranker(const std::string& command,
                                             daemon::NodeConfig& config);
/// Does the same for the model that --guesser names.
[[nodiscard]] Result<void, int> get_guesser(const std::string& command, daemon::NodeConfig& config);

}  // namespace murmur::cli
