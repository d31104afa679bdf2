#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "server/admin/cluster_view.h"

namespace murmur::http {

// The bodies of /murmur/... (docs/api.md). Texts from other nodes may contain any bytes.

[[nodiscard]] std::string to_json(const ClusterView& view);
[[nodiscard]] std::string to_json(const KeyListing& listing);
[[nodiscard]] std::string to_json(const KeyRotation& rotation);
[[nodiscard]] std::string to_json(const Removal& removal);
[[nodiscard]] std::string to_json(const NewKey& order);
[[nodiscard]] std::string to_json(const Renaming& renaming);

// These read such a body. Missing fields and those of another type count as unknown. The error says
// that the text is not such an answer.

[[nodiscard]] Result<ClusterView> read_cluster(std::string_view json);
[[nodiscard]] Result<KeyListing> read_keys(std::string_view json);
[[nodiscard]] Result<KeyRotation> read_rotation(std::string_view json);
[[nodiscard]] Result<Removal> read_removal(std::string_view json);
[[nodiscard]] Result<Renaming> read_renaming(std::string_view json);
/// The error says what a member's order lacks.
[[nodiscard]] Result<NewKey> read_new_key(std::string_view json);

}  // namespace murmur::http
