#pragma once

#include <algorithm>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "answers/prompt/prompt_template.h"
#include "base/say.h"
#include "engine/engine.h"
#include "engine/engine_job.h"
#include "net/http_client.h"

namespace murmur::engine {

/// The jobs and queries of any engine that is a server with an OpenAI API, however that server is
/// kept running. Uses one connection per running job. Always requests streams, which can be
/// cancelled by closing the connection. Reports everything to the sink.
class EngineJobs {
 public:
  struct Callbacks {
    /// Returns a client for the server that gives up after this much silence.
    std::function<net::HttpClient(Duration silence_max)> connect;
    /// Called when a job's exchange broke. If the server is gone, was_lost() must follow within a
    /// second.
    std::function<void()> on_broken = [] {};
    /// Called when a job has failed and the server is at fault, for it to be killed. Null: the
    /// server is not ours, and is not examined.
    std::function<void(const Sentence& reason)> on_unable = nullptr;
    std::function<void(const std::string& line)> on_line = [](const std::string&) {};  ///< a log
  };

  static constexpr int kSilencesToRead = 12;

  /// `silence_max` is the longest silence within a job's text before it is broken off. Before the
  /// text, the limit is kSilencesToRead times that.
  EngineJobs(boost::asio::any_io_executor executor, prompt::PromptTemplates templates,
             Duration silence_max, EngineSink& sink, Callbacks callbacks);
  ~EngineJobs();  ///< Requires that drained() has ended, or that the executor runs no more.

  // The same as in Engine.
  void start(JobId job, std::shared_ptr<const prompt::Generation> generation);
  void cancel(JobId job);
  void query(Query query, Engine::OnReply on_reply);

  void became_ready(const EngineInfo& info, ServerTraits traits);
  /// Ends all jobs with EngineFailed, except those that start over.
  void was_lost(const Sentence& reason);
  /// Does the same after the server died. A request that is blamed for two deaths is refused from
  /// then on. One that is not blamed may start over again.
  void died(const Sentence& reason, bool blames_requests = true);
  /// Ends all jobs and accepts no new ones until became_ready().
  void stop(const Sentence& reason);
  [[nodiscard]] boost::asio::awaitable<void> drained();

  /// Returns what the jobs wait for from the server; nothing unless that is ready.
  [[nodiscard]] Awaited awaited() const;
  /// Returns how many events and whole answers have come for jobs since the start. A server's
  /// comments ("pings") do not count, because another thread than the generating one may send them.
  [[nodiscard]] std::uint64_t events() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Finds out which request kills the engine. Each request that was running when the engine died is
/// a suspect; one that was running at two deaths is guilty. A request that completes is no longer a
/// suspect, so requests that only ran beside the culprit are not punished.
class DeathRecord {
 public:
  /// The number of suspects to remember; the oldest are dropped.
  static constexpr std::size_t kSuspectsMax = 256;

  /// Records that the engine died while it worked on these requests, each given by a hash. One that
  /// ran several times at once has been there at one death only.
  void note_death(const std::vector<std::uint64_t>& under_way) {
    for (const std::uint64_t request : std::set(under_way.begin(), under_way.end())) {
      const auto known = std::ranges::find(suspects_, request, &Suspect::request);
      const int deaths = known == suspects_.end() ? 0 : known->deaths;
      if (known != suspects_.end()) { suspects_.erase(known); }
      suspects_.push_back({request, deaths + 1});
    }
    while (suspects_.size() > kSuspectsMax) { suspects_.pop_front(); }
  }

  void clear(std::uint64_t request) {
    std::erase_if(suspects_, [request](const Suspect& it) { return it.request == request; });
  }

  [[nodiscard]] bool is_guilty(std::uint64_t request) const {
    const auto known = std::ranges::find(suspects_, request, &Suspect::request);
    return known != suspects_.end() && known->deaths >= 2;
  }

 private:
  struct Suspect {
    std::uint64_t request;
    int deaths;
  };

  std::deque<Suspect> suspects_;  // the latest one is at the end
};

}  // namespace murmur::engine
