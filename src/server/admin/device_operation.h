#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "server/admin/device_service.h"
#include "server/http/outbox.h"
#include "server/http/request.h"
#include "server/http/routes.h"

namespace murmur::http {

// Operations on the node's own device: get a model, use it, lend memory, open the page to phones.

[[nodiscard]] bool is_device_operation(Endpoint endpoint);
/// Starts the operation; its response goes into the outbox as for start_operation(). Requires
/// is_device_operation(endpoint).
void start_device_operation(Endpoint endpoint, const Request& request, DeviceService& device,
                            const std::shared_ptr<Outbox>& out);

[[nodiscard]] std::string to_json(const ModelsView& view);
/// Does the reverse. Returns nothing if the text is no list of models.
[[nodiscard]] std::optional<ModelsView> parse_models_view(std::string_view json);

}  // namespace murmur::http
