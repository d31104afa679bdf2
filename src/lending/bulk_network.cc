#include "lending/bulk_network.h"

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <thread>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "base/say.h"
#include "base/text.h"
#include "lending/bulk_connection.h"
#include "net/eviction.h"
#include "net/task_group.h"
#include "platform/sockets.h"

namespace murmur::lending {
namespace asio = boost::asio;

namespace {

/// At the stop, tasks and last frames get so many steps to end.
constexpr int kStopSteps = 100;
constexpr Duration kStopStep = std::chrono::milliseconds(5);

/// An io_context whose waiting handlers can be destroyed before it is.
struct BulkContext : asio::io_context {
  BulkContext() : asio::io_context(1) {}
  using asio::io_context::shutdown;
};

}  // namespace

class BulkNetwork::Impl {
 public:
  Impl(net::TlsIdentityPtr own, std::function<void(const char*)> on_escape, BulkLimits limits)
      : own_(std::move(own)),
        limits_(limits),
        tasks_(io_.get_executor(), std::move(on_escape)),
        thread_([this] { run(); }) {}

  [[nodiscard]] asio::any_io_executor executor() { return io_.get_executor(); }

  void spawn(asio::awaitable<void> task) {
    asio::post(io_, [this, task = std::move(task)]() mutable { tasks_.spawn(std::move(task)); });
  }

  void stop() {
    if (!thread_.joinable()) { return; }
    spawn(wind_down());
    thread_.join();
    io_.shutdown();
    services_.clear();
  }

  // The rest runs on the network's thread.

  void serve(std::string name, Service service) { services_[std::move(name)] = std::move(service); }

  void trust(Trusted members) {
    trusted_ = std::move(members);
    for (const auto& connection : connections()) {
      const Member& peer = connection->peer();
      if (!peer.fingerprint.empty() && !trusted_.contains(peer.fingerprint)) {
        connection->close(say("bulk_no_member", peer.name));
      }
    }
  }

  void close_stranded() {
    for (const auto& connection : connections()) { connection->close_if_stranded(); }
  }

  asio::awaitable<void> admit(net::StreamSocket socket, net::ClientNetwork client) {
    if (stopping_) { co_return; }
    make_room();
    const auto connection = add(std::move(socket), Stage::Handshake, client);
    BulkStream stream(connection);
    const bool is_member = co_await connection->accept(std::bind_front(&Impl::name_of, this));
    if (!is_member) { co_return; }
    auto request = co_await connection->greeting();
    if (!request || connection->has_ended()) { co_return; }
    const auto found = services_.find(text_at(*request, "service"));
    if (found == services_.end()) { co_return connection->refuse(Refusal::UnknownService); }
    if (!begin_to_serve(connection)) { co_return connection->refuse(Refusal::Busy); }
    const Service service = found->second;  // a coroutine may refer to its function's captures
    request->erase("service");
    co_await service(std::move(stream), *std::move(request));
  }

  asio::awaitable<Result<BulkCall>> call(Member member, std::string service,
                                         boost::json::object request) {
    if (stopping_) { co_return Error{say("node_stopping")}; }
    if (!trusted_.contains(member.fingerprint)) {
      co_return Error{say("bulk_no_member", printable(member.name))};
    }
    const auto connection = add(net::StreamSocket(io_), Stage::Calling, {});
    BulkStream stream(connection);
    const Result<void> connected = co_await connection->connect(std::move(member));
    if (!connected) { co_return connected.error(); }
    request["service"] = service;
    connection->greet(request);
    auto answer = co_await connection->greeting();
    if (!answer) { co_return answer.error(); }
    co_return BulkCall{std::move(stream), *std::move(answer)};
  }

 private:
  using ConnectionPtr = std::shared_ptr<BulkConnection>;
  /// A refused connection stays in its handshake, so that the limit for those covers it.
  enum class Stage : std::uint8_t { Calling, Handshake, Served };
  struct Entry {
    std::weak_ptr<BulkConnection> connection;
    Stage stage;
    net::EvictionCandidate claim;
  };

  void run() {
    platform::name_this_thread("murmur-bulk");
    const auto work = asio::make_work_guard(io_);
    io_.run();
  }

  [[nodiscard]] std::optional<std::string> name_of(std::string_view fingerprint) const {
    const auto found = trusted_.find(fingerprint);
    return found == trusted_.end() ? std::nullopt : std::optional(found->second);
  }

  ConnectionPtr add(net::StreamSocket socket, Stage stage, net::ClientNetwork client) {
    forget_closed();
    auto connection = std::make_shared<BulkConnection>(std::move(socket), own_, limits_);
    entries_.push_back({connection, stage, {.client = client, .moved_at = net::Clock::now()}});
    return connection;
  }

  /// Afterwards every entry has a connection.
  void forget_closed() {
    std::erase_if(entries_, [](const Entry& entry) {
      const ConnectionPtr connection = entry.connection.lock();
      return connection == nullptr || connection->is_closed();
    });
  }

  [[nodiscard]] std::vector<ConnectionPtr> connections() {
    forget_closed();
    std::vector<ConnectionPtr> open;
    open.reserve(entries_.size());
    for (const Entry& entry : entries_) { open.push_back(entry.connection.lock()); }
    return open;
  }

  void make_room() {
    forget_closed();
    std::vector<ConnectionPtr> under_way;
    std::vector<net::EvictionCandidate> claims;
    for (const Entry& entry : entries_) {
      if (entry.stage != Stage::Handshake) { continue; }
      under_way.push_back(entry.connection.lock());
      claims.push_back(entry.claim);
    }
    if (claims.size() < limits_.handshakes) { return; }
    BulkConnection& chosen = *under_way[net::choose_to_close(claims)];
    chosen.close(say("bulk_broke", chosen.peer().name));
  }

  /// Returns false if a limit is reached.
  [[nodiscard]] bool begin_to_serve(const ConnectionPtr& connection) {
    forget_closed();
    std::size_t all = 0;
    std::size_t of_member = 0;
    for (const Entry& entry : entries_) {
      if (entry.stage != Stage::Served) { continue; }
      ++all;
      if (entry.connection.lock()->peer().fingerprint == connection->peer().fingerprint) {
        ++of_member;
      }
    }
    if (all >= limits_.connections || of_member >= limits_.connections_per_member) { return false; }
    for (Entry& entry : entries_) {
      if (entry.connection.lock() == connection) { entry.stage = Stage::Served; }
    }
    return true;
  }

  asio::awaitable<void> wind_down() {
    stopping_ = true;
    const Sentence why = say("node_stopping");
    for (const auto& connection : connections()) {
      if (!connection->has_ended()) { connection->close(why); }
    }
    asio::steady_timer pause(io_);
    for (int step = 0; step < kStopSteps && (tasks_.size() > 1 || !connections().empty()); ++step) {
      co_await net::sleep_for(pause, kStopStep);
    }
    for (const auto& connection : connections()) { connection->close(why); }
    io_.stop();
  }

  BulkContext io_;
  net::TlsIdentityPtr own_;
  BulkLimits limits_;
  net::TaskGroup tasks_;
  std::map<std::string, Service> services_;
  Trusted trusted_;
  std::vector<Entry> entries_;
  bool stopping_ = false;
  std::thread thread_;  // the last, since it uses the others
};

BulkNetwork::BulkNetwork(net::TlsIdentityPtr own, std::function<void(const char*)> on_escape,
                         BulkLimits limits)
    : impl_(std::make_unique<Impl>(std::move(own), std::move(on_escape), limits)) {}

BulkNetwork::~BulkNetwork() { stop(); }

asio::any_io_executor BulkNetwork::executor() const { return impl_->executor(); }

void BulkNetwork::spawn(asio::awaitable<void> task) { impl_->spawn(std::move(task)); }

void BulkNetwork::serve(std::string name, Service service) {
  asio::post(executor(),
             std::bind_front(&Impl::serve, impl_.get(), std::move(name), std::move(service)));
}

void BulkNetwork::trust(Trusted members) {
  asio::post(executor(), std::bind_front(&Impl::trust, impl_.get(), std::move(members)));
}

void BulkNetwork::adopt(net::StreamSocket socket, net::ClientNetwork client) {
  net::error_code ec;  // after an error the client finds its connection closed
  const auto protocol = socket.local_endpoint(ec).protocol();
  if (ec) { return; }
  const auto descriptor = socket.release(ec);
  if (ec) { return; }
  net::StreamSocket ours(executor());
  ours.assign(protocol, descriptor, ec);
  if (ec) {
    platform::close_socket(static_cast<int>(descriptor));
    return;
  }
  spawn(impl_->admit(std::move(ours), client));
}

void BulkNetwork::close_stranded() {
  asio::post(executor(), std::bind_front(&Impl::close_stranded, impl_.get()));
}

void BulkNetwork::stop() { impl_->stop(); }

asio::awaitable<Result<BulkCall>> BulkNetwork::call(Member member, std::string service,
                                                    boost::json::object request) {
  return impl_->call(std::move(member), std::move(service), std::move(request));
}

}  // namespace murmur::lending
