#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "server/admin/cluster_view.h"

namespace murmur::daemon {

/// Counts how many answers to this node's users each member wrote.
class AnswerCounts {
 public:
  /// A further member replaces the one with the fewest answers.
  static constexpr std::size_t kMembersMax = 256;
  /// Stands for the node itself, so that its count survives another `--name`.
  static constexpr std::string_view kOwn{};

  /// Reads the result of to_text(), and skips damaged lines.
  [[nodiscard]] static AnswerCounts from_text(std::string_view text);
  [[nodiscard]] std::string to_text() const;

  void add(std::string_view member);
  /// Takes a member's answers out of the total, too.
  void forget(std::string_view member);
  /// Sets the total of the view, and the count and share of each member in it.
  void fill(http::ClusterView& view) const;

  friend bool operator==(const AnswerCounts&, const AnswerCounts&) = default;

 private:
  std::map<std::string, std::uint64_t, std::less<>> counts_;  // by the printable() name
};

}  // namespace murmur::daemon
