#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <type_traits>
#include <utility>

#include "base/result.h"
#include "batches/jobs/database.h"
#include "batches/jobs/fault.h"
#include "platform/files.h"

namespace murmur::jobs {

/// Says what a piece of work does to the store.
enum class Access {
  Read,    ///< changes nothing; also works on a full or read-only disk
  Change,  ///< ends or deletes what was accepted earlier; is tried even on a full disk
  /// Stores more for work that was accepted earlier. Refused while there is trouble, and above
  /// twice the store's limit.
  Continue,
  Add,  ///< accepts something new; refused while there is trouble, and above the store's limit
};

struct StoreConfig {
  /// Made by the first Add. Until then, other work sees empty tables. If it is empty, Add is
  /// refused.
  std::string folder;
  bool is_temporary = false;                        ///< a ScratchFolder takes the place of `folder`
  std::int64_t bytes_max = std::int64_t{4} << 30U;  ///< see Access
  /// Runs a function on the node's thread. Called from the store's thread.
  std::function<void(std::function<void()>)> post;
  /// Called on the node's thread when trouble() has changed. May be empty.
  std::function<void()> on_trouble;
};

/// Runs work on the database, on a thread of its own, so that the node's thread never waits for
/// the disk. All calls are on the node's thread.
class Store {
 public:
  explicit Store(StoreConfig config);
  /// Finishes the work that was handed over, without calling its `done`.
  ~Store();
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  /// Runs `work(Database&)` on the store's thread in one transaction, after all earlier work. It
  /// must own what it uses. Then calls `done(Result<T, Fault>)` on the node's thread, with what
  /// `work` returned (T may be void), once that is safe from a power cut. After a fault, `work` may
  /// not have run.
  template <class Work, class Done>
  void run(Access access, Work work, Done done) {
    using Value = std::invoke_result_t<Work&, Database&>;
    using Outcome = Result<Value, Fault>;
    struct Call {
      Work work;
      Done done;
      std::optional<Outcome> outcome;
    };
    auto call = std::make_shared<Call>(Call{std::move(work), std::move(done), std::nullopt});
    submit(
        access,
        [raw = call.get()](Database& database) {
          if constexpr (std::is_void_v<Value>) {
            raw->work(database);
            raw->outcome.emplace();
          } else {
            raw->outcome.emplace(boost::system::in_place_value, raw->work(database));
          }
        },
        [call](std::optional<Fault> fault) {
          if (fault) { call->outcome.emplace(boost::system::in_place_error, *std::move(fault)); }
          call->done(*std::move(call->outcome));
        });
  }

  /// Returns why nothing can be stored now; nothing if all is well. It ends when work other than
  /// a Read finds that the disk takes writes again.
  [[nodiscard]] const std::optional<Fault>& trouble() const { return trouble_; }
  /// Returns the same, or else that the store is over its limit: why nothing new is accepted.
  [[nodiscard]] std::optional<Fault> obstacle() const;
  /// Returns the bytes on the disk after the last piece of work.
  [[nodiscard]] std::int64_t bytes() const { return bytes_; }

 private:
  using Callback = std::function<void(std::optional<Fault>)>;
  struct Piece {
    Access access;
    std::function<void(Database&)> work;
  };
  struct Report {
    std::optional<Fault> fault;
    std::optional<Fault> trouble;
    std::int64_t bytes = 0;
  };

  void submit(Access access, std::function<void(Database&)> work, Callback done);
  /// Waits for work. Returns nothing once the store stops and all work is done.
  std::optional<Piece> take();
  void serve();
  void hear(const Report& report);

  const StoreConfig config_;

  // There are two queues: work for the store's thread, and its callbacks, which never leave the
  // node's thread. Work ends in the order in which it came. Each caller has few pieces open at a
  // time, which bounds both.

  // The node's thread.
  std::shared_ptr<Store*> self_ = std::make_shared<Store*>(this);  // null once the thread has ended
  std::deque<Callback> waiting_;
  std::optional<Fault> trouble_;
  std::int64_t bytes_ = 0;

  // Both threads.
  std::mutex mutex_;
  std::condition_variable has_news_;
  std::deque<Piece> queue_;
  bool is_stopping_ = false;

  std::thread thread_;  // the last member, because it starts at once
};

/// Returns `prefix` and 24 random hexadecimal digits. Any thread may call it.
[[nodiscard]] std::string new_id(std::string_view prefix);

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

/// Deletes a small part of what has expired at `now` (Unix seconds), and of the lines of deleted
/// batches, and gives the room back to the disk. Returns whether more may be left (Access::Change).
[[nodiscard]] bool sweep(Database& database, std::int64_t now);

}  // namespace murmur::jobs
