#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>

#include "daemon/driver/node_driver.h"
#include "daemon/lending/node_lending.h"
#include "server/admin/device_service.h"

namespace murmur::daemon {

/// See http::DeviceService::widen_writer(). `cluster` and `lending` are null outside a cluster.
/// They and `driver` must outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<void> widen_writer(NodeDriver& driver, const Cluster* cluster,
                                                        const NodeLending* lending,
                                                        std::uint32_t tokens,
                                                        http::OnArranged done);

}  // namespace murmur::daemon
