#pragma once

#include <string>

namespace murmur::crypto {

/// Empties a secret and overwrites its bytes. A compiler would remove an ordinary overwrite of
/// bytes that are not read again.
void wipe(std::string& secret);

}  // namespace murmur::crypto
