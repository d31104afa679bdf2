#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "models/file_pull.h"
#include "models/members/member_search.h"
#include "models/pull_plan.h"

namespace murmur::models {

class RelayCall;

/// The PartOrigin::source of a part with bytes from a member.
inline constexpr std::string_view kFromMember = "member";

/// Loads the files of one pull from the members of the cluster, by their hashes. All calls block.
class MemberPull {
 public:
  struct Callbacks {
    std::function<void(const std::string& line)> say;        ///< why a member is given up
    std::function<void(const std::string& member)> on_send;  ///< that member begins to send
    std::function<bool()> go_on;  ///< called several times a second; false stops
  };

  explicit MemberPull(Callbacks callbacks) : callbacks_(std::move(callbacks)) {}

  /// Finds the members, if a node of a cluster uses this folder, and their models from `source`,
  /// which is a repository or a URL.
  void search(const std::string& models_folder, const std::string& source);
  /// Does the same for one member, and one of its models.
  void search(const std::string& models_folder, const MemberReference& wanted);
  /// Returns those that have not failed.
  [[nodiscard]] const std::vector<MemberSource>& members() const { return members_; }

  /// Completes the part from one member after another. Returns true if it is then finished and has
  /// the file's hash, and false if no member could send that. An error is not a member's fault.
  /// Requires the file's size and hash, and that a part of this file is hashed.
  [[nodiscard]] Result<bool> load(const PlannedFile& file, PartFile& part);
  /// Returns how many bytes of files have arrived since the beginning.
  [[nodiscard]] std::uint64_t received() const { return received_; }

 private:
  /// The end of one request for a file.
  struct Transfer {
    enum class End { Whole, NotThere, Failed };
    End end;
    std::string why = {};  ///< it failed
  };

  /// Loads and checks the file; also once more from the start if the older bytes may be wrong.
  [[nodiscard]] Result<Transfer> load_from(const MemberSource& member, const PlannedFile& file,
                                           PartFile& part);
  [[nodiscard]] Result<Transfer> request(const MemberSource& member, const PlannedFile& file,
                                         PartFile& part);
  [[nodiscard]] Result<Transfer> receive_rest(RelayCall& call, std::uint64_t bytes, PartFile& part);
  /// Waits for more bytes. Returns false if the call has ended or is silent for too long.
  [[nodiscard]] Result<bool> await_bytes(RelayCall& call) const;

  Callbacks callbacks_;
  std::string address_;  // of the relay
  std::vector<MemberSource> members_;
  std::uint64_t received_ = 0;
};

/// Returns the origin of a part that members send.
[[nodiscard]] PartOrigin origin_at_member(const PlannedFile& file);

}  // namespace murmur::models
