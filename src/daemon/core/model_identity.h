#pragma once

#include <atomic>
#include <future>
#include <string>
#include <vector>

namespace murmur::daemon {

/// Each has 16 hex digits, or is empty if it is not known.
struct ModelHashes {
  /// Names the model in all that nodes learn and store. It is the sample, as in earlier releases,
  /// until other weights turn up with the same sample. Then its second half is from `whole`.
  std::string key;
  std::string whole;  ///< from all bytes of all its files

  friend bool operator==(const ModelHashes&, const ModelHashes&) = default;
};

/// Tells a model from all others, also from its own tunings. It reads the files on a thread of its
/// own, and only if they have changed since a node of this data folder read them.
class ModelIdentity {
 public:
  /// `sample` is the model_hash() of the file at `path`.
  ModelIdentity(const std::string& path, std::string sample, const std::string& data_folder);
  ~ModelIdentity() { is_stopped_ = true; }
  ModelIdentity(const ModelIdentity&) = delete;
  ModelIdentity& operator=(const ModelIdentity&) = delete;

  /// Returns what is known by now, without waiting. `members` are the hashes of other members.
  [[nodiscard]] ModelHashes hashes(const std::vector<ModelHashes>& members);

 private:
  struct Seen {
    std::string stamp;  ///< differs after any change of the files
    std::string sample;
    std::string whole;
  };
  void remember(Seen seen);

  std::string list_path_;
  std::vector<Seen> seen_;
  Seen own_;
  std::atomic<bool> is_stopped_ = false;
  std::future<std::string> reading_;  // last: its destructor waits for the thread
};

}  // namespace murmur::daemon
