#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/result.h"
#include "engine/engine.h"
#include "engine/engine_job.h"
#include "net/http_client.h"
#include "net/task_group.h"

namespace murmur::engine {

/// Returns whether the job expects others with its prompt, and the server can read it once for all.
[[nodiscard]] bool has_siblings(const EngineJob& job, const PromptSharing& sharing);

/// Joins the requests of sibling jobs into one request for several answers (llama-server's
/// `n_cmpl`). The server reads the prompt in one slot, copies it to the others, and writes all
/// answers in one batch. It gives them consecutive seeds, so jobs share a request only if theirs
/// are consecutive or absent.
class SharedRequests {
 public:
  /// `tasks` must outlive this object's coroutines, which it owns.
  SharedRequests(boost::asio::any_io_executor executor, net::TaskGroup& tasks,
                 std::function<net::HttpClient()> connect);

  /// Acts like HttpClient::stream_named() for the job's own request: passes on the events of its
  /// answer, and returns when that has ended. First waits for requests that differ only in their
  /// seed, at most `sharing.wait_max`. Requires has_siblings().
  ///
  /// To withdraw the job, set `cancelled`, `ended` or `starts_over`, and cancel its `pause`. It
  /// then gets no more events. The server cannot stop one of several answers, so the call returns
  /// when the job's answer has ended or no other job needs the request.
  [[nodiscard]] boost::asio::awaitable<Result<net::HttpResponse>> stream(
      std::shared_ptr<EngineJob> job, net::HttpRequest request,
      net::HttpClient::OnNamedEvent on_event, PromptSharing sharing);

 private:
  struct Gathering;

  /// Returns the gathering for this body without its seed; starts one if there is none.
  std::shared_ptr<Gathering> gathering_for(const std::string& key, Duration wait_max);
  /// Takes no further jobs into a gathering, and ends its wait.
  void close(Gathering& gathering);
  boost::asio::awaitable<void> send_when_gathered(std::shared_ptr<Gathering> gathering);

  boost::asio::any_io_executor executor_;
  net::TaskGroup& tasks_;
  std::function<net::HttpClient()> connect_;
  std::map<std::string, std::shared_ptr<Gathering>> open_;  // at most one for each running job
};

}  // namespace murmur::engine
