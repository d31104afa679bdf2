#include "lending/model_service.h"

#include <algorithm>
#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/json/serialize.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <utility>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/hex.h"
#include "models/hub.h"
#include "models/members/shared_models.h"
#include "net/asio.h"
#include "net/crypto/sha256.h"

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
  Impl(asio::any_io_executor executor, std::string folder)
      : executor_(std::move(executor)),
        store_(std::move(folder)) {}

  static asio::awaitable<void> serve(std::shared_ptr<Impl> self, BulkStream stream,
                                     boost::json::object request) {
    openai::JsonReader reader(boost::json::serialize(request), {});
    const openai::Field root = reader.root();
    const std::string source(root["source"].text().value_or(""));
    const FileRequest file{models::sha256_from(root["sha256"].text().value_or("")),
                           root["bytes"].whole_number(0, kModelBytesMax).value_or(0),
                           root["offset"].whole_number(0, kModelBytesMax).value_or(0)};
    if (reader.problem() || (source.empty() && file.sha256.empty()) || file.offset > file.bytes) {
      co_return stream.end("a request for a model needs source, or sha256, bytes and offset");
    }
    stream.answer({});
    Result<void> sent;
    if (source.empty()) {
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
    std::function<Result<std::vector<models::Manifest>>()> find = [store = store_, source] {
      return models::shared_manifests(store, source);
    };
    const auto manifests = co_await on_disk(std::move(find));
    if (!manifests) { co_return manifests.error(); }
    const std::string line = manifests_line(*manifests);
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
    }
    co_return sent;
  }

  /// Returns null if the store has no such file.
  asio::awaitable<Result<SharedFilePtr>> find_file(BulkStream& stream, FileRequest wanted) {
    std::function<Result<models::SharedMatches>()> find = [store = store_, wanted] {
      return models::find_shared(store, wanted.sha256, wanted.bytes);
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
  std::map<std::string, std::string> hashes_;  // of files without a manifest, by their versions
  std::mutex mutex_;
  bool is_closed_ = false;  // guarded by mutex_
  asio::thread_pool disk_{1};
};

ModelService::ModelService(BulkNetwork& network, std::string folder)
    : impl_(std::make_shared<Impl>(network.executor(), std::move(folder))) {
  network.serve(kModelService, [impl = impl_](BulkStream stream, boost::json::object request) {
    return Impl::serve(impl, std::move(stream), std::move(request));
  });
}

ModelService::~ModelService() { impl_->close(); }

}  // namespace murmur::lending
