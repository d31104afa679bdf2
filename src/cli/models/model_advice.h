#pragma once

#include <string>

#include "cli/terminal/command_context.h"
#include "server/admin/device_service.h"

namespace murmur::cli {

/// Returns the models with their needs, speeds and recommendations. Asks the member that runs with
/// this data folder (empty: the default one), which knows its lenders. Without one, the result is
/// for this device alone. With `may_measure`, waits some seconds for the device's speed.
[[nodiscard]] http::ModelsView rated_models(CommandContext& command, const std::string& data_folder,
                                            bool may_measure);

/// Returns the user's language from the locale's variables, such as "zh"; "en" if they name none.
[[nodiscard]] std::string user_language();

}  // namespace murmur::cli
