#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "cluster/gossip/messages.h"
#include "cluster/membership/node_meta.h"

namespace murmur::membership {

class RecordPool;

/// A node's description of itself. It is immutable, so that thousands of simulated views can share
/// one.
struct Record {
  std::string name;
  gossip::Endpoint endpoint;
  std::string meta;
  gossip::Versions versions;

  /// Returns what decode_node_meta() returns. It is decoded and verified only once, on the first
  /// call, for all that share the record. Requires that they share the signatures too.
  [[nodiscard]] const std::optional<SignedMeta>& signed_meta(Signatures& signatures) const;

  // Internal state.
  mutable std::unique_ptr<const std::optional<SignedMeta>> meta_read{};
  mutable std::size_t holders = 0;
  RecordPool* pool = nullptr;
};

/// The same data as in a message, before there is a record.
struct Claim {
  std::string_view name;
  gossip::Endpoint endpoint;
  std::string_view meta;
  gossip::Versions versions;
};

void intrusive_ptr_add_ref(const Record* record);
void intrusive_ptr_release(const Record* record);
using RecordPtr = boost::intrusive_ptr<const Record>;

/// Stores equal records only once. It must outlive every RecordPtr that it returned. For one
/// thread.
class RecordPool {
 public:
  RecordPool() = default;
  RecordPool(const RecordPool&) = delete;
  RecordPool& operator=(const RecordPool&) = delete;
  ~RecordPool();

  [[nodiscard]] RecordPtr get(const Claim& claim);
  [[nodiscard]] std::size_t size() const { return records_.size(); }

 private:
  friend void intrusive_ptr_release(const Record* record);

  struct Before {
    using is_transparent = void;
    /// Takes a Claim or a Record.
    static auto content(const auto& it) {
      return std::tuple(std::string_view(it.name), std::string_view(it.meta), it.endpoint,
                        it.versions);
    }
    static auto content(const std::unique_ptr<const Record>& it) { return content(*it); }
    template <class Left, class Right>
    bool operator()(const Left& left, const Right& right) const {
      return content(left) < content(right);
    }
  };

  std::set<std::unique_ptr<const Record>, Before> records_;
};

}  // namespace murmur::membership
