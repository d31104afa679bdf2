#include "lending/model_service.h"

#include <algorithm>
#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/encoding.h"
#include "models/hub.h"
#include "models/members/member_search.h"
#include "models/members/shared_models.h"
#include "models/pull.h"
#include "net/asio.h"
#include "net/crypto/sha256.h"
#include "platform/power.h"

namespace murmur::lending {
namespace {

namespace asio = boost::asio;

using SharedFilePtr = std::shared_ptr<const models::SharedFile>;

constexpr std::size_t kModelReadBytes = 1U << 20U;
/// Encrypting so much takes a fraction of a millisecond, for which a lease may have to wait.
constexpr std::size_t kModelSendBytes = 64U << 10U;
constexpr std::size_t kKnownHashesMax = 256;
constexpr std::uint64_t kModelBytesMax = std::uint64_t{1} << 50U;
constexpr const char* kServiceStopping = "its node is stopping";

struct FileRequest {
  std::string sha256;
  std::uint64_t bytes = 0;
  std::uint64_t offset = 0;
};

std::string manifests_line(const std::vector<models::Manifest>& manifests) {
  openai::JsonWriter json;
  json.begin_object().key("models").begin_array();
  for (const models::Manifest& manifest : manifests) {
    const std::string line = to_json(manifest);
    json.raw(std::string_view(line).substr(0, line.find('\n')));
  }
  return json.end_array().end_object().take() + "\n";
}

std::size_t next_read(std::uint64_t offset, std::uint64_t bytes) {
  return static_cast<std::size_t>(std::min<std::uint64_t>(kModelReadBytes, bytes - offset));
}

}  // namespace

/// Apart from close(), it is used on the network's thread.
class ModelService::Impl {
 public:
  Impl(asio::any_io_executor executor, std::string folder, models::ModelFilter is_withheld)
      : executor_(std::move(executor)),
        store_(std::move(folder)),
        is_withheld_(std::move(is_withheld)) {}

  static asio::awaitable<void> serve(std::shared_ptr<Impl> self, BulkStream stream,
                                     boost::json::object request) {
    openai::JsonReader reader(boost::json::serialize(request), {});
    const openai::Field root = reader.root();
    const std::string source(root["source"].text().value_or(""));
    const std::string model(root["model"].text().value_or(""));
    const FileRequest file{models::sha256_from(root["sha256"].text().value_or("")),
                           root["bytes"].whole_number(0, kModelBytesMax).value_or(0),
                           root["offset"].whole_number(0, kModelBytesMax).value_or(0)};
    if (reader.problem() || (source.empty() && model.empty() && file.sha256.empty()) ||
        file.offset > file.bytes) {
      co_return stream.end(
          "a request for a model needs source, model, or sha256, bytes and offset");
    }
    stream.answer({});
    Result<void> sent;
    if (!model.empty()) {
      sent = co_await self->send_manifest(stream, model);
    } else if (source.empty()) {
      sent = co_await self->send_file(stream, file);
    } else {
      sent = co_await self->send_manifests(stream, source);
    }
    stream.end(sent ? Sentence() : sent.error().message);
  }

  void close() {
    {
      const std::lock_guard lock(mutex_);
      is_closed_ = true;
    }
    disk_.join();
  }

 private:
  /// Returns the rule for every kind of request. It may ask a model's source, so it blocks.
  [[nodiscard]] models::ModelFilter may_send() const {
    return [store = store_, is_withheld = is_withheld_](const models::StoredModel& model) {
      if (is_withheld(model)) { return false; }
      const Result<models::Hub> hub = models::find_hub(models::process_environment);
      return is_public(hub ? with_access(model, *hub, store) : model);
    };
  }

  /// Runs `work` on the disk's thread. It must own all that it uses: a stopping network destroys
  /// the task that waits for it.
  template <class Value>
  asio::awaitable<Result<Value>> on_disk(std::function<Result<Value>()> work) {
    const auto start = [this](auto done, std::function<Result<Value>()> job) {
      const std::lock_guard lock(mutex_);
      if (is_closed_) { return finish<Value>(std::move(done), Error{kServiceStopping}); }
      asio::post(disk_, [this, done = std::move(done), job = std::move(job)]() mutable {
        finish<Value>(std::move(done), job());
      });
    };
    return asio::async_initiate<const asio::use_awaitable_t<>&, void(Result<Value>)>(
        start, asio::use_awaitable, std::move(work));
  }

  template <class Value>
  void finish(auto done, Result<Value> result) {
    asio::post(executor_, [done = std::move(done), result = std::move(result)]() mutable {
      std::move(done)(std::move(result));
    });
  }

  asio::awaitable<Result<void>> send_manifests(BulkStream& stream, std::string source) {
    std::function<Result<std::vector<models::Manifest>>()> find = [store = store_, source,
                                                                   counts = may_send()] {
      return models::shared_manifests(store, source, counts);
    };
    const auto manifests = co_await on_disk(std::move(find));
    if (!manifests) { co_return manifests.error(); }
    const std::string line = manifests_line(*manifests);
    co_return co_await stream.send(line);
  }

  /// Sends a list with the manifest of this model, or an empty one.
  asio::awaitable<Result<void>> send_manifest(BulkStream& stream, std::string name) {
    std::function<Result<std::optional<models::Manifest>>()> find = [store = store_, name,
                                                                     counts = may_send()] {
      return store.folder().empty() ? std::nullopt : models::shared_manifest(store, name, counts);
    };
    auto found = co_await on_disk(std::move(find));
    if (!found) { co_return found.error(); }
    std::vector<models::Manifest> manifests;
    if (*found) {
      for (models::ManifestFile& file : manifests.emplace_back(**std::move(found)).files) {
        if (!file.sha256.empty()) { continue; }
        const auto opened = models::SharedFile::open(store_.path_of(file.name), file.bytes);
        if (!opened) { co_return Error{"the file has changed"}; }
        const auto hash = co_await hash_of(stream, opened, file.bytes);
        if (!hash) { co_return hash.error(); }
        file.sha256 = *hash;
      }
    }
    const std::string line = manifests_line(manifests);
    co_return co_await stream.send(line);
  }

  asio::awaitable<Result<void>> send_file(BulkStream& stream, FileRequest wanted) {
    const auto file = co_await find_file(stream, wanted);
    if (!file) { co_return file.error(); }
    const std::string_view line = *file ? "{\"has\":true}\n" : "{\"has\":false}\n";
    Result<void> sent = co_await stream.send(line);
    for (std::uint64_t offset = wanted.offset; *file && sent && offset < wanted.bytes;) {
      std::function<Result<std::string>()> read = [from = *file, offset, bytes = wanted.bytes] {
        return from->read(offset, next_read(offset, bytes));
      };
      const auto piece = co_await on_disk(std::move(read));
      if (!piece) { co_return piece.error(); }
      for (std::size_t at = 0; sent && at < piece->size(); at += kModelSendBytes) {
        sent = co_await stream.send(std::string_view(*piece).substr(at, kModelSendBytes));
      }
      offset += piece->size();
      platform::has_worked = true;
    }
    co_return sent;
  }

  /// Returns null if the store has no such file.
  asio::awaitable<Result<SharedFilePtr>> find_file(BulkStream& stream, FileRequest wanted) {
    std::function<Result<models::SharedMatches>()> find = [store = store_, wanted,
                                                           counts = may_send()] {
      return models::find_shared(store, wanted.sha256, wanted.bytes, counts);
    };
    const auto matches = co_await on_disk(std::move(find));
    if (!matches) { co_return matches.error(); }
    for (const SharedFilePtr& file : matches->unlisted) {
      const auto hash = co_await hash_of(stream, file, wanted.bytes);
      if (!hash) { co_return hash.error(); }
      if (*hash == wanted.sha256) { co_return file; }
    }
    co_return matches->listed;
  }

  /// Sends empty lines meanwhile, so that each side knows that the other one is still at it.
  asio::awaitable<Result<std::string>> hash_of(BulkStream& stream, SharedFilePtr file,
                                               std::uint64_t bytes) {
    if (!hashes_.contains(file->version())) {
      const auto hash = std::make_shared<crypto::Sha256>();
      for (std::uint64_t offset = 0; offset < bytes;) {
        std::function<Result<std::size_t>()> add = [=]() -> Result<std::size_t> {
          const auto piece = file->read(offset, next_read(offset, bytes));
          if (!piece) { return piece.error(); }
          hash->add(*piece);
          return piece->size();
        };
        const auto added = co_await on_disk(std::move(add));
        if (!added) { co_return added.error(); }
        offset += *added;
        const auto sent = co_await stream.send("\n");
        if (!sent) { co_return sent.error(); }
      }
      if (hashes_.size() >= kKnownHashesMax) { hashes_.clear(); }
      hashes_[file->version()] = to_hex(hash->finish());
    }
    co_return Result<std::string>(boost::system::in_place_value, hashes_.at(file->version()));
  }

  asio::any_io_executor executor_;  // the network's
  models::Store store_;
  models::ModelFilter is_withheld_;
  std::map<std::string, std::string> hashes_;  // of files without a manifest, by their versions
  std::mutex mutex_;
  bool is_closed_ = false;  // guarded by mutex_
  asio::thread_pool disk_{1};
};

ModelService::ModelService(BulkNetwork& network, std::string folder,
                           models::ModelFilter is_withheld)
    : impl_(std::make_shared<Impl>(network.executor(), std::move(folder), std::move(is_withheld))) {
  network.serve(kModelService, [impl = impl_](BulkStream stream, boost::json::object request) {
    return Impl::serve(impl, std::move(stream), std::move(request));
  });
}

ModelService::~ModelService() { impl_->close(); }

namespace {

namespace asio = boost::asio;

using PullSocket = platform::StreamSocket;

constexpr std::size_t kRelayRequestBytesMax = 64U << 10U;
constexpr int kRelayAcceptsMax = 128;  // in a row
constexpr Duration kRelayPause = std::chrono::milliseconds(50);

/// The two ends of one relayed request.
struct Relayed {
  PullSocket pull;
  std::optional<BulkStream> member = {};
};

std::string members_lines(const std::vector<Member>& members) {
  std::string lines;
  for (const Member& member : members) {
    openai::JsonWriter json;
    json.begin_object().member("name", member.name).member("fingerprint", member.fingerprint);
    lines += json.end_object().take() + "\n";
  }
  return lines;
}

std::string error_line(const std::string& why) {
  return openai::JsonWriter().begin_object().member("error", why).end_object().take() + "\n";
}

/// Returns false if the pull has gone.
asio::awaitable<bool> write_to_pull(PullSocket& pull, std::string_view bytes) {
  const auto [ec, count] = co_await asio::async_write(pull, asio::buffer(bytes), net::kNoThrow);
  co_return !ec;
}

/// Ends the member's transfer when the pull closes its end, even if the member sends nothing.
asio::awaitable<void> watch_pull(std::shared_ptr<Relayed> ends) {
  char unexpected = 0;
  co_await ends->pull.async_read_some(asio::buffer(&unexpected, 1), net::kNoThrow);
  ends->member->end("the pull has ended");
}

asio::awaitable<void> pass_on(BulkNetwork& network, std::shared_ptr<Relayed> ends) {
  network.spawn(watch_pull(ends));
  for (bool is_open = true; is_open;) {
    const auto bytes = co_await ends->member->receive();
    if (!bytes || bytes->empty()) { break; }
    is_open = co_await write_to_pull(ends->pull, *bytes);
  }
  net::error_code ignored;
  ends->pull.close(ignored);
}

asio::awaitable<void> relay_request(BulkNetwork& network, PullSocket pull,
                                    std::vector<Member> members) {
  std::string line;
  const auto [ec, count] = co_await asio::async_read_until(
      pull, asio::dynamic_buffer(line, kRelayRequestBytesMax), '\n', net::kNoThrow);
  if (ec) { co_return; }
  openai::JsonReader reader(line, {});
  const openai::Field request = reader.root()["request"];
  const auto member =
      std::ranges::find(members, reader.root()["member"].text().value_or(""), &Member::fingerprint);
  std::string answer;
  if (!request.is_object()) {
    answer = members_lines(members);
  } else if (member == members.end()) {
    answer = error_line("it is no longer in the cluster");
  } else {
    boost::json::object fields = boost::json::parse(request.json()).as_object();
    auto called = network.call(*member, kModelService, std::move(fields));
    auto call = co_await std::move(called);
    if (call) {
      auto ends = std::make_shared<Relayed>(Relayed{std::move(pull), std::move(call->stream)});
      co_return co_await pass_on(network, std::move(ends));
    }
    answer = error_line(call.error().message);
  }
  co_await write_to_pull(pull, answer);
}

}  // namespace

ModelRelay::ModelRelay(const asio::any_io_executor& executor, BulkNetwork& network, Cluster cluster)
    : network_(network),
      cluster_(std::move(cluster)),
      acceptor_(executor),
      timer_(executor) {}

Result<void> ModelRelay::listen(const std::string& models_folder) {
  const auto address = models::relay_address(models_folder);
  if (!address) { return Error{"there is no folder around " + models_folder}; }
  net::error_code ec = platform::listen_local(acceptor_, *address);
  if (!ec) { acceptor_.non_blocking(true, ec); }
  if (!ec) { return {}; }
  net::error_code ignored;
  acceptor_.close(ignored);
  return Error{"cannot listen on a local socket: " + ec.message()};
}

asio::awaitable<void> ModelRelay::run() {
  while (acceptor_.is_open()) {
    // The socket is opened only after the wait: a task of the node's thread must not hold one of
    // the network, which ends first.
    co_await acceptor_.async_wait(asio::socket_base::wait_read, net::kNoThrow);
    if (!cluster_.is_arriving() && accept_all()) { continue; }
    co_await net::sleep_for(timer_, kRelayPause);
  }
}

bool ModelRelay::accept_all() {
  const std::vector<Member> members = cluster_.members();
  net::error_code ec;
  for (int count = 0; !ec && count < kRelayAcceptsMax; ++count) {
    PullSocket pull(network_.executor());
    acceptor_.accept(pull, ec);
    if (ec || !platform::is_own_user(static_cast<int>(pull.native_handle()))) { continue; }
    network_.spawn(relay_request(network_, std::move(pull), members));
  }
  return ec == asio::error::would_block;
}

}  // namespace murmur::lending
