#include "engine/llama_reranker.h"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <span>
#include <utility>

#include "base/text.h"
#include "engine/engine_supervisor.h"
#include "engine/llama_api.h"
#include "net/asio.h"
#include "net/http_client.h"
#include "platform/files.h"

namespace murmur::engine {
namespace {

constexpr std::uint32_t kPairTokensMax = 512;  // cross-encoders are trained with no more
constexpr std::size_t kRankedBytesMax = 32 * std::size_t{kPairTokensMax};
/// The texts of one request. A server that needs more than kRankingSilenceMax for them is stuck.
constexpr std::size_t kTextsAtOnce = 8;
constexpr Duration kRankingSilenceMax = std::chrono::minutes(2);
constexpr const char* kRerankerStopping = "the node is stopping";

std::string rankable(std::string_view text) {
  return std::string(
      utf8_prefix(to_valid_utf8(text.substr(0, kRankedBytesMax + 4)), kRankedBytesMax));
}

std::vector<std::string> texts_from(const Ranking& ranking, std::size_t first) {
  std::vector<std::string> texts;
  const std::size_t end = std::min(ranking.texts.size(), first + kTextsAtOnce);
  for (std::size_t i = first; i < end; ++i) { texts.push_back(rankable(ranking.texts[i])); }
  return texts;
}

/// Shortens texts to embed, so that each surely fits the model. A character is a token at most.
std::vector<std::string> within_context(std::vector<std::string> texts) {
  for (std::string& text : texts) {
    std::size_t end = 0;
    for (std::size_t count = 0; count < kPairTokensMax - 32; ++count) {
      end += first_code_point(std::string_view(text).substr(end)).size;
    }
    text.resize(end);
  }
  return texts;
}

EngineConfig reranking_engine(const RerankerConfig& config, const std::string& model_path,
                              const ScratchFolder& folder) {
  return {.model_path = model_path,
          .context_tokens = kPairTokensMax,
          .threads = config.threads,
          .prompt_cache_mib = 0,
          .reranks = !config.embeds,
          .socket_directory = folder.path(),
          .program = config.program};
}

}  // namespace

struct LlamaReranker::Server {
  Server(const boost::asio::any_io_executor& executor, const RerankerConfig& config,
         std::string path, ScratchFolder socket_folder)
      : model_path(std::move(path)),
        folder(std::move(socket_folder)),
        supervisor(executor, reranking_engine(config, model_path, folder),
                   {.on_ready = [](const EngineInfo&) {},
                    .on_lost = [this](const Sentence&) { was_lost = true; },
                    .on_line = config.on_line}),
        client(executor, {.socket_path = supervisor.socket_path()},
               {.silence = kRankingSilenceMax}) {}

  std::string model_path;
  ScratchFolder folder;
  bool was_lost = false;
  EngineSupervisor supervisor;
  net::HttpClient client;
};

LlamaReranker::LlamaReranker(const boost::asio::any_io_executor& executor, RerankerConfig config)
    : executor_(executor),
      config_(std::move(config)),
      idle_(executor),
      tasks_(executor, net::stop_for_bug) {}

void LlamaReranker::rank(Ranking ranking, OnScores on_scores) {
  if (stopping_ || waiting_.size() >= kWaitingMax) {
    const char* const why = stopping_ ? kRerankerStopping : "too many questions are waiting for it";
    boost::asio::post(executor_, [done = std::move(on_scores), why] { done(Error{why}); });
    return;
  }
  waiting_.push_back({std::move(ranking), std::move(on_scores)});
  idle_.cancel();
  if (!std::exchange(working_, true)) { tasks_.spawn(work()); }
}

boost::asio::awaitable<void> LlamaReranker::stop() {
  stopping_ = true;
  idle_.cancel();
  co_await stop_server();
  co_await tasks_.drained();
}

boost::asio::awaitable<void> LlamaReranker::work() {
  co_await boost::asio::post(executor_, boost::asio::use_awaitable);  // leaves rank()
  while (!waiting_.empty()) {
    Waiting next = std::move(waiting_.front());
    waiting_.pop_front();
    auto scores = co_await score(std::move(next.ranking));
    const bool failed = !scores;
    next.on_scores(std::move(scores));
    if (!failed && waiting_.empty() && !stopping_) {
      idle_.expires_after(config_.idle_max);
      co_await idle_.async_wait(net::kNoThrow);
    }
    if (failed || waiting_.empty()) { co_await stop_server(); }
  }
  working_ = false;
}

boost::asio::awaitable<Result<std::vector<double>>> LlamaReranker::score(Ranking ranking) {
  const auto server = co_await server_with(ranking.model_path);
  if (!server) { co_return server.error(); }
  const std::string query = rankable(ranking.query);
  std::vector<double> scores;
  for (std::size_t first = 0; first < ranking.texts.size(); first += kTextsAtOnce) {
    std::vector<std::string> texts = texts_from(ranking, first);
    auto call = config_.embeds ? embed((*server)->client, within_context(std::move(texts)))
                               : rerank((*server)->client, query, std::move(texts));
    const auto more = co_await std::move(call);
    if (!more && stopping_) { co_return Error{kRerankerStopping}; }
    if (!more) { co_return Error{"its engine failed: " + more.error().message}; }
    scores.insert(scores.end(), more->begin(), more->end());
  }
  co_return scores;
}

boost::asio::awaitable<Result<std::shared_ptr<LlamaReranker::Server>>> LlamaReranker::server_with(
    std::string model_path) {
  if (server_ && server_->model_path == model_path && !server_->was_lost) { co_return server_; }
  co_await stop_server();
  if (stopping_) { co_return Error{kRerankerStopping}; }
  auto folder = ScratchFolder::make();
  if (!folder) { co_return folder.error(); }
  const auto server =
      std::make_shared<Server>(executor_, config_, std::move(model_path), *std::move(folder));
  server_ = server;
  const auto info = co_await server->supervisor.start();
  if (!info) { co_return info.error(); }
  co_return server;
}

boost::asio::awaitable<void> LlamaReranker::stop_server() {
  const std::shared_ptr<Server> server = std::exchange(server_, nullptr);
  if (!server) { co_return; }
  server->client.abort();
  co_await server->supervisor.stop();
}

}  // namespace murmur::engine
