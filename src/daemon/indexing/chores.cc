#include "daemon/indexing/chores.h"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <thread>
#include <utility>

#include "answers/language/vectors.h"
#include "api/json/json_reader.h"
#include "base/mime.h"
#include "base/text.h"
#include "platform/files.h"
#include "platform/power.h"
#include "platform/process.h"
#include "server/http/document_service.h"

namespace murmur::daemon {
namespace {

constexpr const char* kChoreService = "chore";
/// In the order of Chore::Kind.
constexpr std::array<std::string_view, 3> kChoreNames{"offer", "words", "vectors"};
/// A member allows eight connections, and leases need some.
constexpr std::uint32_t kPagesAtOnceMax = 4;
constexpr std::size_t kChoreTextsMax = 64;
constexpr std::size_t kChoreReplyBytesMax = 8U << 20U;
constexpr Duration kOfferWait = std::chrono::milliseconds(1500);
constexpr Duration kOfferHolds = std::chrono::seconds(20);
/// A member that keeps its connection, but does not answer.
constexpr Duration kChoreTimeMax = extract::kTimeMax + std::chrono::seconds(20);

/// Encrypting a slice takes a fraction of a millisecond, for which a lease may have to wait.
boost::asio::awaitable<Result<void>> send_in_slices(lending::BulkStream& stream,
                                                    std::string_view bytes) {
  constexpr std::size_t kSliceBytes = 64U << 10U;
  Result<void> sent;
  for (std::size_t at = 0; sent && at < bytes.size(); at += kSliceBytes) {
    sent = co_await stream.send(bytes.substr(at, kSliceBytes));
  }
  co_return sent;
}

/// Receives at least `size` bytes, or fewer if the other side ends the stream.
boost::asio::awaitable<Result<std::string>> receive_bytes(lending::BulkStream& stream,
                                                          std::size_t size) {
  std::string bytes;
  while (bytes.size() < size) {
    const auto piece = co_await stream.receive();
    if (!piece) { co_return piece.error(); }
    if (piece->empty()) { break; }
    bytes += *piece;
  }
  co_return Result<std::string>(boost::system::in_place_value, std::move(bytes));
}

boost::asio::awaitable<Result<std::string>> chore_reply(lending::BulkNetwork& network,
                                                        lending::Member member, Chore chore) {
  boost::json::object request;
  request["kind"] = kChoreNames.at(static_cast<std::size_t>(chore.kind));
  request["detail"] = chore.detail;
  request["bytes"] = chore.bytes->size();
  auto calling = network.call(std::move(member), kChoreService, std::move(request));
  auto call = co_await std::move(calling);
  if (!call) { co_return call.error(); }
  const auto stream = std::make_shared<lending::BulkStream>(std::move(call->stream));
  boost::asio::steady_timer limit(network.executor(), kChoreTimeMax);
  limit.async_wait([weak = std::weak_ptr(stream)](net::error_code error) {
    if (const auto late = weak.lock(); late && !error) { late->end("the chore took too long"); }
  });
  const Result<void> sent = co_await send_in_slices(*stream, *chore.bytes);
  if (!sent) { co_return sent.error(); }
  co_return co_await receive_bytes(*stream, kChoreReplyBytesMax);
}

boost::asio::awaitable<void> ask_for_chore(lending::BulkNetwork& network, lending::Member member,
                                           Chore chore, Chores::Done done) {
  auto reply = chore_reply(network, std::move(member), std::move(chore));
  done(co_await std::move(reply));
}

/// `hand_over` takes the chore to the node's thread, and its result back.
boost::asio::awaitable<void> serve_chore(lending::BulkStream stream, boost::json::object request,
                                         std::function<void(Chore, Chores::Done)> hand_over) {
  const auto* const name = std::ranges::find(kChoreNames, text_at(request, "kind"));
  const std::uint64_t size = count_at(request, "bytes");
  if (name == kChoreNames.end() || size > http::DocumentService::kFileBytesMax) {
    co_return stream.end("a chore needs a known kind, and at most the bytes of a file");
  }
  stream.answer({});
  Result<std::string> bytes = co_await receive_bytes(stream, size);
  if (!bytes || bytes->size() != size) { co_return stream.end("the chore did not arrive whole"); }
  struct Wait {
    lending::Wakeup wakeup;
    std::optional<Result<std::string>> result = {};
  };
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto wait = std::make_shared<Wait>(Wait{lending::Wakeup(executor)});
  hand_over({static_cast<Chore::Kind>(name - kChoreNames.begin()), text_at(request, "detail"),
             std::make_shared<const std::string>(*std::move(bytes))},
            [executor, weak = std::weak_ptr(wait)](Result<std::string> result) {
              boost::asio::post(executor, [weak, result = std::move(result)] {
                if (const auto waiting = weak.lock()) {
                  waiting->result = result;
                  waiting->wakeup.notify();
                }
              });
            });
  while (!wait->result) { co_await wait->wakeup.wait(); }
  if (!*wait->result) { co_return stream.end(wait->result->error().message); }
  const Result<void> sent = co_await send_in_slices(stream, **wait->result);
  stream.end(sent ? Sentence() : sent.error().message);
}

}  // namespace

Chores::Chores(boost::asio::any_io_executor executor, Device device)
    : executor_(std::move(executor)),
      device_(std::move(device)) {}

void Chores::join(NodeLending& lending, bool works_for_others) {
  lending_ = &lending;
  if (!works_for_others) { return; }
  const auto hand_over = [executor = executor_, weak = std::weak_ptr(self_)](Chore chore,
                                                                             Done done) {
    boost::asio::post(executor, [weak, chore = std::move(chore), done = std::move(done)] {
      if (const auto self = weak.lock()) { (*self)->perform(chore, done); }
    });
  };
  lending.network().serve(kChoreService,
                          [hand_over](lending::BulkStream stream, boost::json::object request) {
                            return serve_chore(std::move(stream), std::move(request), hand_over);
                          });
}

Worker Chores::own() const {
  Worker own{.name = device_.name, .parameters = device_.parameters()};
  const std::uint32_t cores =
      device_.threads > 0 ? device_.threads : std::thread::hardware_concurrency();
  if (platform::find_on_path("tesseract")) { own.pages = std::clamp(cores, 1U, kPagesAtOnceMax); }
  if (const std::filesystem::path path = device_.embedder_path(); !path.empty()) {
    std::error_code gone;
    own.embedder =
        path.stem().string() + " " + std::to_string(std::filesystem::file_size(path, gone));
  }
  return own;
}

std::vector<LivingMember> Chores::audience() const {
  std::vector<LivingMember> members =
      lending_ == nullptr ? std::vector<LivingMember>() : lending_->members();
  std::erase_if(members, [](const LivingMember& it) {
    return !it.may_see_prompts || it.is_suspect || it.meta.has_feature(membership::kOwnWorkOnly);
  });
  return members;
}

const Worker* Chores::offer_of(const LivingMember& member) const {
  const auto offer = offers_.find(member.member.fingerprint);
  return offer != offers_.end() && net::Clock::now() < offer->second.until ? &offer->second.worker
                                                                           : nullptr;
}

bool Chores::may_find_embedder() const {
  return std::ranges::any_of(audience(), [this](const LivingMember& it) {
    return offer_of(it) == nullptr || !offer_of(it)->embedder.empty();
  });
}

void Chores::find_workers(bool may_share, bool is_fresh,
                          std::function<void(std::vector<Worker>)> done) {
  const std::vector<LivingMember> members = may_share ? audience() : std::vector<LivingMember>();
  const auto wait = std::make_shared<boost::asio::steady_timer>(executor_);
  const auto open = std::make_shared<std::size_t>(0);
  for (const LivingMember& member : members) {
    if (!is_fresh && offer_of(member) != nullptr) { continue; }
    ++*open;
    Worker worker{member.member.name, member.member, member.meta.parameters};
    run(worker, {}, [this, worker, wait, open](const Result<std::string>& reply) mutable {
      const boost::json::object offer =
          parse_object(reply ? *reply : "").value_or(boost::json::object());
      worker.pages = static_cast<std::uint32_t>(
          std::min<std::uint64_t>(count_at(offer, "pages"), kPagesAtOnceMax));
      worker.embedder = printable(text_at(offer, "embedder").substr(0, 200));
      offers_[worker.member->fingerprint] = {worker, net::Clock::now() + kOfferHolds};
      if (--*open == 0) { wait->cancel(); }
    });
  }
  wait->expires_after(*open > 0 ? kOfferWait : Duration::zero());
  wait->async_wait(
      [weak = std::weak_ptr(self_), wait, members, done = std::move(done)](net::error_code) {
        const auto self = weak.lock();
        if (!self) { return; }
        std::vector<Worker> workers{(*self)->own()};
        for (const LivingMember& member : members) {
          if (const Worker* offer = (*self)->offer_of(member)) { workers.push_back(*offer); }
        }
        std::ranges::stable_sort(workers, {}, &Worker::parameters);
        done(std::move(workers));
      });
}

void Chores::run(const Worker& worker, Chore chore, Done done) {
  if (chore.kind != Chore::Kind::Offer) { platform::has_worked = true; }
  const std::uint64_t call = ++count_;
  calls_[call] = std::move(done);
  Done deliver = [executor = executor_, weak = std::weak_ptr(self_),
                  call](Result<std::string> result) {
    boost::asio::post(executor, [weak, call, result = std::move(result)] {
      if (const auto self = weak.lock()) { (*self)->calls_.extract(call).mapped()(result); }
    });
  };
  if (!worker.member) { return perform(chore, deliver); }
  lending_->network().spawn(
      ask_for_chore(lending_->network(), *worker.member, std::move(chore), std::move(deliver)));
}

void Chores::perform(const Chore& chore, const Done& done) {
  if (chore.kind != Chore::Kind::Offer) { platform::has_worked = true; }
  if (chore.kind == Chore::Kind::Vectors) { return embed(chore, done); }
  const Worker self = own();
  if (chore.kind == Chore::Kind::Offer) {
    const boost::json::object offer{{"pages", self.pages}, {"embedder", self.embedder}};
    return done({boost::system::in_place_value, boost::json::serialize(offer)});
  }
  if (children_.size() >= 4 * std::size_t{kPagesAtOnceMax}) {
    return done(Error{say("file_must_wait"), Error::Kind::Busy});
  }
  const std::uint64_t child = ++count_;
  const std::string hint = extract::to_word(
      {.format = extract::Hint::Format::Words, .charset = printable(chore.detail.substr(0, 32))});
  children_[child] = Extraction::of_bytes(executor_, {}, hint, chore.bytes,
                                          [this, child, done](Result<std::string> words) {
                                            children_.erase(child);
                                            done(std::move(words));
                                          });
}

void Chores::embed(const Chore& chore, const Done& done) {
  engine::Ranking ranking{.model_path = device_.embedder_path()};
  for (std::string_view rest = *chore.bytes;
       !rest.empty() && ranking.texts.size() <= kChoreTextsMax;) {
    ranking.texts.emplace_back(take_before(rest, std::string_view("\0", 1)));
  }
  const std::size_t count = ranking.texts.size();
  if (chore.detail.empty() || own().embedder != chore.detail) {
    return done(Error{device_.name + " no longer has the embedding model"});
  }
  if (count == 0 || count > kChoreTextsMax) { return done(Error{"a chore has 1 to 64 texts"}); }
  device_.embedder->rank(std::move(ranking), [weak = std::weak_ptr(self_), count,
                                              done](const Result<std::vector<double>>& numbers) {
    if (weak.expired()) { return; }
    if (!numbers) { return done(numbers.error()); }
    std::string vectors;
    const std::size_t width = numbers->size() / count;
    for (std::size_t i = 0; i < count; ++i) {
      vectors += document::as_vector(std::span(*numbers).subspan(i * width, width));
    }
    done({boost::system::in_place_value, std::move(vectors)});
  });
}

}  // namespace murmur::daemon
