#include "batches/jobs/store.h"

#include <sys/random.h>

#include <array>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "base/assert.h"
#include "base/hex.h"
#include "batches/jobs/disk.h"

namespace murmur::jobs {

/// Holds the two queues: work for the store's thread, and its callbacks, which never leave the
/// node's thread. Work ends in the order in which it came. Each caller has few pieces open at a
/// time, which bounds both.
class Store::Thread {
 public:
  using Done = std::function<void(std::optional<Fault>)>;

  explicit Thread(StoreConfig config) : config_(std::move(config)), thread_([this] { serve(); }) {}

  void submit(Access access, std::function<void(Database&)> work, Done done) {
    if (!self_) { return; }
    waiting_.push_back(std::move(done));
    const std::lock_guard lock(mutex_);
    queue_.push_back({access, std::move(work)});
    has_news_.notify_one();
  }

  void stop() {
    {
      const std::lock_guard lock(mutex_);
      is_stopping_ = true;
      has_news_.notify_one();
    }
    thread_.join();
    self_.reset();
    waiting_.clear();  // a destructor in it may call submit()
  }

  [[nodiscard]] const std::optional<Fault>& trouble() const { return trouble_; }
  [[nodiscard]] std::int64_t bytes() const { return bytes_; }

 private:
  struct Piece {
    Access access;
    std::function<void(Database&)> work;
  };
  struct Report {
    std::optional<Fault> fault;
    std::optional<Fault> trouble;
    std::int64_t bytes = 0;
  };

  /// Waits for work. Returns nothing once the store stops and all work is done.
  std::optional<Piece> take() {
    std::unique_lock lock(mutex_);
    has_news_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
    if (queue_.empty()) { return std::nullopt; }
    Piece piece = std::move(queue_.front());
    queue_.pop_front();
    return piece;
  }

  void serve() {
    Disk disk(config_);
    const std::weak_ptr<Thread*> self = self_;
    while (const std::optional<Piece> piece = take()) {
      Report report{disk.perform(piece->access, piece->work), disk.trouble(), disk.bytes()};
      config_.post([self, report = std::move(report)] {
        if (const auto alive = self.lock()) { (*alive)->hear(report); }
      });
    }
  }

  void hear(const Report& report) {
    const auto text = [](const std::optional<Fault>& fault) {
      return fault ? fault->message.text() : "";
    };
    const bool has_changed = text(report.trouble) != text(trouble_);
    trouble_ = report.trouble;
    bytes_ = report.bytes;
    const Done done = std::move(waiting_.front());
    waiting_.pop_front();
    if (has_changed && config_.on_trouble) { config_.on_trouble(); }
    done(report.fault);
  }

  const StoreConfig config_;

  // The node's thread.
  std::shared_ptr<Thread*> self_ = std::make_shared<Thread*>(this);  // null after stop()
  std::deque<Done> waiting_;
  std::optional<Fault> trouble_;
  std::int64_t bytes_ = 0;

  // Both threads.
  std::mutex mutex_;
  std::condition_variable has_news_;
  std::deque<Piece> queue_;
  bool is_stopping_ = false;

  std::thread thread_;  // the last member, because it starts at once
};

Store::Store(StoreConfig config) : thread_(std::make_unique<Thread>(std::move(config))) {}

Store::~Store() { thread_->stop(); }

void Store::submit(Access access, std::function<void(Database&)> work,
                   std::function<void(std::optional<Fault>)> done) {
  thread_->submit(access, std::move(work), std::move(done));
}

const std::optional<Fault>& Store::trouble() const { return thread_->trouble(); }

std::int64_t Store::bytes() const { return thread_->bytes(); }

std::string new_id(std::string_view prefix) {
  std::array<char, 12> bytes{};
  const auto count = ::getrandom(bytes.data(), bytes.size(), 0);
  MURMUR_ASSERT(count == std::ssize(bytes));
  return std::string(prefix) + to_hex(std::string_view(bytes.data(), bytes.size()));
}

}  // namespace murmur::jobs
