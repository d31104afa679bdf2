#pragma once

#include <string>
#include <string_view>

#include "cluster/membership/node_meta.h"

namespace murmur::sim {

/// Simulated nodes do not lie, so any signature will do.
class HonestSignatures final : public membership::Signatures {
 public:
  std::string sign(std::string_view /*message*/) override { return std::string(64, 's'); }
  bool verify(std::string_view /*key*/, std::string_view /*message*/,
              std::string_view /*signature*/) override {
    return true;
  }
};

}  // namespace murmur::sim
