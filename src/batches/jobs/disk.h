#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "batches/jobs/database.h"
#include "batches/jobs/fault.h"
#include "batches/jobs/store.h"
#include "platform/file_lock.h"
#include "platform/scratch_folder.h"

namespace murmur::jobs {

/// The store's folder, as its thread uses it: opens the database, runs transactions, and knows the
/// state of the disk. Every call may block.
class Disk {
 public:
  /// Touches nothing yet.
  explicit Disk(const StoreConfig& config);
  ~Disk();
  Disk(const Disk&) = delete;
  Disk& operator=(const Disk&) = delete;

  /// Runs `work` as Store::run() describes, and returns its fault.
  [[nodiscard]] std::optional<Fault> perform(Access access,
                                             const std::function<void(Database&)>& work);

  [[nodiscard]] const std::optional<Fault>& trouble() const { return trouble_; }
  [[nodiscard]] std::int64_t bytes() const { return bytes_; }

 private:
  [[nodiscard]] bool is_writable() const;
  [[nodiscard]] std::optional<Fault> refusal(Access access) const;
  [[nodiscard]] std::optional<Fault> transact(const std::function<void(Database&)>& work);

  void connect();
  /// Makes the folder and the empty database if they are missing, and locks the folder.
  [[nodiscard]] std::optional<Fault> claim_folder();
  [[nodiscard]] std::optional<Fault> open(Database::Mode mode);
  /// Ends the trouble if the disk takes writes, and has room for the reserve and as much again.
  void probe();
  void note(const Fault& fault);
  /// Moves the write-ahead log into the database and empties it. Returns the fault.
  std::optional<Fault> clear_log();
  void measure();

  std::string folder_;
  bool is_temporary_;
  std::int64_t bytes_max_;
  std::optional<ScratchFolder> scratch_;
  std::optional<FileLock> lock_;
  std::optional<Database> database_;  // empty: it cannot be read, and trouble_ says why
  std::optional<Fault> trouble_;
  bool is_wanted_ = false;  // something was to be added, so the folder has to exist
  bool is_final_ = false;   // the database is damaged or too new: this process never writes to it
  bool log_has_erased_text_ = false;
  std::int64_t bytes_ = 0;
};

}  // namespace murmur::jobs
