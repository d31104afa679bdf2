#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/result.h"
#include "batches/jobs/database.h"
#include "batches/jobs/fault.h"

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
  [[nodiscard]] const std::optional<Fault>& trouble() const;
  /// Returns the bytes on the disk after the last piece of work.
  [[nodiscard]] std::int64_t bytes() const;

 private:
  class Thread;
  void submit(Access access, std::function<void(Database&)> work,
              std::function<void(std::optional<Fault>)> done);

  std::unique_ptr<Thread> thread_;
};

/// Returns `prefix` and 24 random hexadecimal digits. Any thread may call it.
[[nodiscard]] std::string new_id(std::string_view prefix);

}  // namespace murmur::jobs
