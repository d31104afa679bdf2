#pragma once

#include <boost/asio/awaitable.hpp>

#include "server/admin/device_service.h"
#include "server/http/response.h"
#include "server/http/routes.h"

namespace murmur::http {

/// Returns whether a member asks to erase states.
[[nodiscard]] bool asks_to_erase(const Request& request);
/// Returns the answer to that, which with_erasure() completes.
[[nodiscard]] Response erasure_for_member(const Request& request);

/// Carries out a response's Response::erases, and adds what could not be reached to its body.
/// `device` must outlive it.
[[nodiscard]] boost::asio::awaitable<Response> with_erasure(Response response,
                                                            DeviceService& device);

}  // namespace murmur::http
