#pragma once

#include <memory>
#include <string>

#include "http/admin/device_service.h"
#include "http/server/outbox.h"
#include "http/server/request.h"
#include "http/server/routes.h"

namespace murmur::http {

// Operations on the node's own device: get a model, use it, open the page to phones.

[[nodiscard]] bool is_device_operation(Endpoint endpoint);
/// Starts the operation; its response goes into the outbox as for start_operation(). Requires
/// is_device_operation(endpoint).
void start_device_operation(Endpoint endpoint, const Request& request, DeviceService& device,
                            const std::shared_ptr<Outbox>& out);

[[nodiscard]] std::string to_json(const ModelsView& view);

}  // namespace murmur::http
