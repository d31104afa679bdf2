#include "lending/lender.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <filesystem>
#include <limits>
#include <utility>

#include "base/byte_text.h"
#include "base/say.h"
#include "base/text.h"
#include "lending/bulk_stream.h"
#include "lending/lease_messages.h"
#include "lending/relay.h"
#include "net/watchdog.h"
#include "platform/confinement.h"
#include "platform/files.h"
#include "platform/machine.h"

namespace murmur::lending {
namespace {

std::uint64_t quota_in(const std::string& folder, std::uint64_t limit_bytes) {
  namespace fs = std::filesystem;
  std::error_code ec;
  const fs::space_info disk = fs::space(folder, ec);
  if (ec) { return 0; }
  std::uint64_t cached = 0;
  for (fs::recursive_directory_iterator entry(folder, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    std::error_code no_file;
    const std::uint64_t size = entry->file_size(no_file);
    if (!no_file) { cached += size; }
  }
  return cache_quota(limit_bytes, cached, disk.available);
}

}  // namespace

Result<std::unique_ptr<engine::ChildProcess>> start_worker(
    const WorkerConfig& config, std::uint64_t bytes, std::uint64_t limit_bytes,
    net::StreamSocket& channel, engine::ChildProcess::Handlers handlers) {
  const Result<void> made = make_private_folders(config.cache_folder);
  if (!made) { return made.error(); }

  const engine::ChildCommand command{
      .program = config.program,
      .arguments = {"engine", "--lend-worker", "--memory", std::to_string(bytes), "--threads",
                    std::to_string(config.threads), "--cache", config.cache_folder, "--cache-bytes",
                    std::to_string(quota_in(config.cache_folder, limit_bytes))}};
  return engine::ChildProcess::start(channel.get_executor(), command, std::move(handlers),
                                     &channel);
}

std::uint64_t memory_of(const engine::ChildProcess& worker) {
  if constexpr (platform::kCanConfine) {
    return worker.running() ? platform::own_memory_of(worker.pid()) : 0;
  }
  return 0;
}

namespace asio = boost::asio;

namespace {

/// A lease ends after so many checks in a row that find the memory short or the worker stopped.
constexpr int kBadChecksMax = 3;
/// A killed worker that a driver holds for longer no longer keeps the next lease waiting.
constexpr Duration kWorkerEndMax = std::chrono::seconds(3);
/// A head that has asked for an offer may ping for so long.
constexpr Duration kOfferOpenMax = std::chrono::seconds(10);
/// A head decides what its worker prints, and must not flood the node with it.
constexpr std::uint64_t kWorkerLinesMax = 1000;

struct RunningLease {
  GivenLease given;
  std::shared_ptr<Relay> relay;
  std::unique_ptr<engine::ChildProcess> worker;
  bool has_hung_up = false;  // the worker
  std::uint64_t lines = 0;   // of its output
  int short_checks = 0;
  int stopped_checks = 0;
};

}  // namespace

/// Lives on the network's thread, and as long as its services and tasks.
class Lender::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::any_io_executor node, BulkNetwork& network, LenderConfig config,
       std::weak_ptr<Handlers> handlers)
      : node_(std::move(node)),
        network_(network),
        config_(std::move(config)),
        handlers_(std::move(handlers)),
        check_timer_(network.executor()),
        changed_(network.executor()) {}

  void set(LenderConditions conditions) {
    conditions_ = std::move(conditions);
    if (lease_) {
      if (const Sentence why = obstacle(); !why.empty()) {
        lease_->relay->stream.end(why);
      } else if (conditions_.limit_bytes < lease_->given.terms.bytes) {
        lease_->relay->stream.end(say("lease_limit_lowered", config_.name));
      }
    }
    report_offer();
    keep_checking();
  }

  void stop() { set({.obstacle = say("lender_stops", config_.name)}); }

  static asio::awaitable<void> serve_offer(std::shared_ptr<Impl> self, BulkStream stream,
                                           boost::json::object request) {
    const Sentence refusal = self->refusal(stream, request);
    if (!refusal.empty()) { co_return stream.end(refusal); }
    const Offer offer{offer_bytes(self->memory(), self->conditions_.limit_bytes),
                      self->conditions_.speeds};
    if (offer.bytes == 0) { co_return stream.end(say("lender_no_memory", self->config_.name)); }
    stream.answer(offer_answer(offer));
    net::Watchdog deadline(self->network_.executor(), [&stream] { stream.end(); });
    deadline.start(kOfferOpenMax);
    co_await stream.ended();
  }

  static asio::awaitable<void> serve_lease(std::shared_ptr<Impl> self, BulkStream stream,
                                           boost::json::object request) {
    const std::optional<LeaseTerms> terms = read_terms(request);
    // Each round waits for the end of one lease: the head's own, or one that is ending anyway.
    for (;;) {
      if (stream.has_ended()) { co_return; }
      const Sentence refusal = self->refusal(stream, request, terms);
      if (!refusal.empty() || !terms) { co_return stream.end(refusal); }
      if (!self->lease_) { break; }
      self->lease_->relay->stream.end(say("lease_replaced", self->config_.name));
      co_await self->changed_.wait();
    }
    co_await self->lend(std::move(stream), *terms);
  }

 private:
  template <class Handler, class Value>
  void tell(Handler Handlers::*handler, Value value) const {
    asio::post(node_, [weak = handlers_, handler, value = std::move(value)] {
      const auto handlers = weak.lock();
      if (handlers != nullptr && (*handlers).*handler) { ((*handlers).*handler)(value); }
    });
  }

  [[nodiscard]] DeviceMemory memory() const {
    constexpr std::uint64_t kUnknown = std::numeric_limits<std::uint64_t>::max() / 2;
    return {.total_bytes = config_.total_memory().value_or(0),
            .free_bytes = config_.free_memory().value_or(kUnknown),
            .worker_bytes = lease_ ? memory_of(*lease_->worker) : 0,
            .reserved_bytes = conditions_.reserved_bytes};
  }

  /// Returns why it lends to nobody, or an empty sentence.
  [[nodiscard]] Sentence obstacle() const {
    if (!conditions_.obstacle.empty()) { return conditions_.obstacle; }
    return conditions_.limit_bytes == 0 ? say("lender_off", config_.name) : Sentence();
  }

  /// Returns why it lends nothing to this head, or an empty sentence.
  [[nodiscard]] Sentence refusal(const BulkStream& head, const boost::json::object& request) const {
    if (Sentence why = obstacle(); !why.empty()) { return why; }
    if (!has_our_protocol(request)) { return say("lender_other_version", config_.name); }
    const bool is_taken = lease_ && !lease_->relay->stream.has_ended() &&
                          lease_->given.head_fingerprint != head.peer_fingerprint();
    return is_taken ? say("lender_taken", config_.name, lease_->given.head) : Sentence();
  }

  [[nodiscard]] Sentence refusal(const BulkStream& head, const boost::json::object& request,
                                 const std::optional<LeaseTerms>& terms) const {
    if (Sentence why = refusal(head, request); !why.empty()) { return why; }
    if (!terms) { return say("bulk_garbled", head.peer_name()); }
    const DeviceMemory now = memory();
    if (can_grant(now, conditions_.limit_bytes, terms->bytes)) { return {}; }
    return say("lender_has_less", config_.name,
               rounded_down_size(offer_bytes(now, conditions_.limit_bytes)),
               rounded_up_size(terms->bytes));
  }

  /// Lasts from the worker's start to its end.
  asio::awaitable<void> lend(BulkStream stream, LeaseTerms terms) {
    const auto lease = std::make_shared<RunningLease>();
    lease->given = {stream.peer_name(), stream.peer_fingerprint(), std::move(terms)};
    lease->relay =
        std::make_shared<Relay>(Relay{std::move(stream), net::StreamSocket(network_.executor())});
    Relay& relay = *lease->relay;
    const std::uint64_t allowed =
        worker_limit(memory(), conditions_.limit_bytes, lease->given.terms.bytes);
    auto started = start_worker(config_.worker, allowed, conditions_.limit_bytes, relay.socket,
                                worker_handlers(*lease));
    tell(&Handlers::on_lease, lease->given);
    if (!started) {
      const Sentence why = say("lease_worker_ended", config_.name, started.error().message);
      tell(&Handlers::on_lease_end, why);
      co_return relay.stream.end(why);
    }
    lease->worker = *std::move(started);
    lease_ = lease.get();
    report_offer();
    relay.stream.answer({});
    // The worker's exit, which has the reason, follows a hangup.
    start_relay(network_, lease->relay, [running = lease.get()] { running->has_hung_up = true; });
    const Sentence why = co_await relay.stream.ended();
    net::error_code ignored;
    relay.socket.close(ignored);
    co_await end_worker(*lease->worker);
    lease_ = nullptr;
    changed_.notify();
    tell(&Handlers::on_lease_end, why);
    report_offer();
  }

  /// `lease` owns the worker, so it outlives the calls.
  [[nodiscard]] engine::ChildProcess::Handlers worker_handlers(RunningLease& lease) {
    return {.on_line =
                [this, &lease](const std::string& line) {
                  if (++lease.lines <= kWorkerLinesMax) { tell(&Handlers::on_worker_line, line); }
                },
            .on_exit =
                [this, &lease](const engine::ChildExit& exit) {
                  const auto& lines = lease.worker->last_lines();
                  const bool explains = !exit.by_signal && !lines.empty();
                  const std::string cause =
                      to_string(exit) + (explains ? ": " + printable(lines.back()) : "");
                  lease.relay->stream.end(say("lease_worker_ended", config_.name, cause));
                  changed_.notify();
                }};
  }

  asio::awaitable<void> end_worker(engine::ChildProcess& worker) {
    worker.kill();  // its cache is written atomically
    bool is_late = false;
    net::Watchdog deadline(network_.executor(), [&] {
      is_late = true;
      changed_.notify();
    });
    deadline.start(kWorkerEndMax);
    while (worker.running() && !is_late) { co_await changed_.wait(); }
  }

  void keep_checking() {
    if (conditions_.limit_bytes == 0 || std::exchange(is_checking_, true)) { return; }
    check_timer_.expires_after(config_.check_every);
    check_timer_.async_wait([self = shared_from_this()](const net::error_code& /*never*/) {
      self->is_checking_ = false;
      if (self->lease_) { self->check(*self->lease_); }
      self->report_offer();
      self->keep_checking();
    });
  }

  void check(RunningLease& lease) const {
    lease.short_checks = is_short(memory()) ? lease.short_checks + 1 : 0;
    const bool is_stopped = lease.has_hung_up || lease.worker->is_stopped();
    lease.stopped_checks = is_stopped ? lease.stopped_checks + 1 : 0;
    if (lease.short_checks >= kBadChecksMax) {
      lease.relay->stream.end(say("lease_memory_short", config_.name));
    } else if (lease.stopped_checks >= kBadChecksMax) {
      lease.relay->stream.end(say("lease_worker_stopped", config_.name));
    }
  }

  void report_offer() {
    const std::uint64_t limit = obstacle().empty() ? conditions_.limit_bytes : 0;
    const std::uint64_t bytes = limit == 0 ? 0 : offer_bytes(memory(), limit);
    const std::uint64_t steady = steady_offer_.follow(net::steady_time(), bytes, limit);
    if (std::exchange(offer_told_, steady) != steady) { tell(&Handlers::on_offer, steady); }
  }

  asio::any_io_executor node_;
  BulkNetwork& network_;
  LenderConfig config_;
  std::weak_ptr<Handlers> handlers_;
  LenderConditions conditions_;
  RunningLease* lease_ = nullptr;  // lend() owns it
  SteadyOffer steady_offer_;
  std::uint64_t offer_told_ = 0;
  asio::steady_timer check_timer_;
  bool is_checking_ = false;
  Wakeup changed_;  // the worker or the lease has ended
};

Lender::Lender(asio::any_io_executor node, BulkNetwork& network, LenderConfig config,
               Handlers handlers)
    : network_(network),
      handlers_(std::make_shared<Handlers>(std::move(handlers))),
      impl_(std::make_shared<Impl>(std::move(node), network, std::move(config), handlers_)) {
  network.serve(kOfferService, std::bind_front(&Impl::serve_offer, impl_));
  network.serve(kLeaseService, std::bind_front(&Impl::serve_lease, impl_));
}

Lender::~Lender() {
  asio::post(network_.executor(), [impl = std::move(impl_)] { impl->stop(); });
}

void Lender::set(LenderConditions conditions) {
  asio::post(network_.executor(), std::bind_front(&Impl::set, impl_, std::move(conditions)));
}

namespace {

constexpr std::uint64_t kMarginMin = 64U << 20U;
constexpr std::uint64_t kMarginMax = 1U << 30U;
constexpr std::uint64_t kDiskKept = 1U << 30U;
/// A change of an offer is announced if it has this size, or an eighth, and lasts for this time.
constexpr std::uint64_t kOfferStepMin = 32U << 20U;
constexpr Duration kOfferSettles = std::chrono::seconds(5);

std::uint64_t minus_or_zero(std::uint64_t from, std::uint64_t taken) {
  return from - std::min(from, taken);
}

std::uint64_t room_beyond(const DeviceMemory& memory, std::uint64_t kept) {
  return minus_or_zero(memory.free_bytes + memory.worker_bytes, memory.reserved_bytes + kept);
}

}  // namespace

std::uint64_t margin_bytes(const DeviceMemory& memory) {
  return std::clamp(memory.total_bytes / 16, kMarginMin, kMarginMax);
}

std::uint64_t offer_bytes(const DeviceMemory& memory, std::uint64_t limit_bytes) {
  return std::min(limit_bytes, room_beyond(memory, margin_bytes(memory)));
}

bool can_grant(const DeviceMemory& memory, std::uint64_t limit_bytes, std::uint64_t bytes) {
  return bytes <= std::min(limit_bytes, room_beyond(memory, margin_bytes(memory) / 4 * 3));
}

std::uint64_t worker_limit(const DeviceMemory& memory, std::uint64_t limit_bytes,
                           std::uint64_t bytes) {
  return std::max(bytes, std::min(bytes + bytes / 4, offer_bytes(memory, limit_bytes)));
}

bool is_short(const DeviceMemory& memory) {
  return memory.free_bytes < memory.reserved_bytes + margin_bytes(memory) / 4;
}

std::uint64_t cache_quota(std::uint64_t limit_bytes, std::uint64_t cached_bytes,
                          std::uint64_t free_disk_bytes) {
  const std::uint64_t room = minus_or_zero(cached_bytes + free_disk_bytes, kDiskKept);
  return limit_bytes > room / 2 ? room : 2 * limit_bytes;
}

std::uint64_t SteadyOffer::follow(Instant now, std::uint64_t bytes, std::uint64_t limit_bytes) {
  const std::uint64_t change = std::max(bytes, bytes_) - std::min(bytes, bytes_);
  const bool is_at_an_end = bytes == 0 || bytes == limit_bytes;
  const bool differs =
      change >= std::max(kOfferStepMin, bytes_ / 8) || (change > 0 && is_at_an_end);
  const Instant since = differs_since_.value_or(now);
  differs_since_ = differs ? std::optional(since) : std::nullopt;
  if (limit_bytes != limit_bytes_ || (differs && now - since >= kOfferSettles)) {
    bytes_ = bytes;
    limit_bytes_ = limit_bytes;
    differs_since_.reset();
  }
  return bytes_;
}

}  // namespace murmur::lending
