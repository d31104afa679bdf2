#pragma once

#include <string>

namespace murmur::daemon {

/// Raises the limit of open descriptors for this process and its children to what the system
/// allows. Each client is a connection, which takes three descriptors under TLS, and the usual
/// default is 1024.
void raise_descriptor_limit();

/// Sends the log of this process to standard error, with the node's name in each line.
void set_up_log(const std::string& name, const std::string& level);

}  // namespace murmur::daemon
