#include "engine/shared_requests.h"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "net/asio.h"

namespace murmur::engine {
namespace {

class SharedExchange;

/// One job's part of a shared request.
struct Sibling {
  std::shared_ptr<EngineJob> job;
  net::HttpRequest request;  // as it would be sent alone
  net::HttpClient::OnNamedEvent on_event;
  SharedExchange* exchange = nullptr;  // set from the sending of the request to the response
  std::optional<Result<net::HttpResponse>> response;

  [[nodiscard]] std::optional<std::uint32_t> seed() const { return chat_of(*job)->sampling.seed; }
  [[nodiscard]] bool listens() const {
    return !response && !job->cancelled && !job->ended && !job->starts_over;
  }
  /// Ends its wait, unless it has a response already.
  void respond(const Result<net::HttpResponse>& with) {
    if (response) { return; }
    response = with;
    exchange = nullptr;
    job->pause.cancel();
  }
};
using Siblings = std::vector<std::shared_ptr<Sibling>>;

/// Returns whether the server gives the seed of `next` to the answer that follows that of `last`.
bool follows(const Sibling& last, const Sibling& next) {
  if (!last.seed() || !next.seed()) { return last.seed() == next.seed(); }
  return std::uint64_t{*last.seed()} + 1 == *next.seed();
}

/// Sorts siblings by their seeds, and splits them wherever the seeds are not consecutive.
std::vector<Siblings> in_runs_of_seeds(Siblings siblings) {
  std::ranges::stable_sort(siblings, {}, [](const auto& sibling) { return sibling->seed(); });
  std::vector<Siblings> runs;
  for (auto& sibling : siblings) {
    if (runs.empty() || !follows(*runs.back().back(), *sibling)) { runs.emplace_back(); }
    runs.back().push_back(std::move(sibling));
  }
  return runs;
}

/// One request on its way. Sibling i gets the answer with the index i.
class SharedExchange {
 public:
  SharedExchange(Siblings siblings, net::HttpClient client)
      : siblings_(std::move(siblings)),
        client_(std::move(client)) {
    for (const auto& sibling : siblings_) { sibling->exchange = this; }
  }

  static boost::asio::awaitable<void> run(std::shared_ptr<SharedExchange> self) {
    net::HttpRequest request = self->siblings_.front()->request;
    const std::string answers = std::to_string(self->siblings_.size());
    request.body = openai::MemberEdit().set("n_cmpl", answers).apply(request.body);
    net::HttpClient::OnEvent on_event = [&self](std::string_view data) {
      self->route(data);
      return true;
    };
    const auto response = co_await self->client_.stream(std::move(request), std::move(on_event));
    for (const auto& sibling : self->siblings_) { sibling->respond(response); }
  }

  /// Closes the connection if the server writes only answers that nobody reads.
  void end_if_unwanted() {
    const auto listens = [](const auto& sibling) { return sibling->listens(); };
    if (std::ranges::none_of(siblings_, listens)) { client_.abort(); }
  }

 private:
  void route(std::string_view data) {
    if (data == "[DONE]") { return; }
    openai::JsonReader reader(data, {});
    const openai::Field event = reader.root();
    const auto index = event["choices"].first()["index"].whole_number(0, siblings_.size() - 1);
    // The usage has no index; it directly follows the last chunk of its answer.
    current_ = index.value_or(current_);
    const bool is_last = event["usage"].exists();
    // Errors, and progress in reading the prompt, concern all answers.
    if (event["prompt_progress"].exists() || (!index && !is_last)) {
      for (const auto& sibling : siblings_) { pass_on(*sibling, data); }
      return;
    }
    pass_on(*siblings_[current_], data);
    if (is_last) {
      siblings_[current_]->respond(net::HttpResponse{.status = 200});
      end_if_unwanted();
    }
  }

  static void pass_on(const Sibling& sibling, std::string_view data) {
    if (sibling.listens()) { sibling.on_event("", data); }
  }

  Siblings siblings_;
  net::HttpClient client_;
  std::size_t current_ = 0;  // the index of the latest chunk
};

}  // namespace

/// Jobs that wait for further siblings.
struct SharedRequests::Gathering {
  std::string key;
  boost::asio::steady_timer wait;
  Siblings siblings;  // including withdrawn ones, for which nobody needs to wait any more
};

bool has_siblings(const EngineJob& job, const PromptSharing& sharing) {
  const prompt::ChatGeneration* const chat = chat_of(job);
  return sharing.slots > 1 && chat != nullptr && chat->sampling.siblings > 1 && !chat->form &&
         !job.asks_whole;
}

SharedRequests::SharedRequests(boost::asio::any_io_executor executor, net::TaskGroup& tasks,
                               std::function<net::HttpClient()> connect)
    : executor_(std::move(executor)),
      tasks_(tasks),
      connect_(std::move(connect)) {}

boost::asio::awaitable<Result<net::HttpResponse>> SharedRequests::stream(
    std::shared_ptr<EngineJob> job, net::HttpRequest request,
    net::HttpClient::OnNamedEvent on_event, PromptSharing sharing) {
  const auto gathering =
      gathering_for(openai::MemberEdit().remove("seed").apply(request.body), sharing.wait_max);
  const auto sibling =
      std::make_shared<Sibling>(Sibling{job, std::move(request), std::move(on_event)});
  gathering->siblings.push_back(sibling);
  if (gathering->siblings.size() >= std::min(chat_of(*job)->sampling.siblings, sharing.slots)) {
    close(*gathering);
  }
  while (!sibling->response) {
    job->pause.expires_at(boost::asio::steady_timer::time_point::max());
    co_await job->pause.async_wait(net::kNoThrow);
    if (sibling->response || sibling->listens()) { continue; }
    if (sibling->exchange != nullptr) {
      sibling->exchange->end_if_unwanted();
      continue;
    }
    sibling->respond(Error{"the job was withdrawn"});
    const auto listens = [](const auto& other) { return other->listens(); };
    if (std::ranges::none_of(gathering->siblings, listens)) { close(*gathering); }
  }
  co_return *sibling->response;
}

std::shared_ptr<SharedRequests::Gathering> SharedRequests::gathering_for(const std::string& key,
                                                                         Duration wait_max) {
  std::shared_ptr<Gathering>& gathering = open_[key];
  if (!gathering) {
    gathering =
        std::make_shared<Gathering>(Gathering{key, boost::asio::steady_timer(executor_, wait_max)});
    tasks_.spawn(send_when_gathered(gathering));
  }
  return gathering;
}

void SharedRequests::close(Gathering& gathering) {
  const auto found = open_.find(gathering.key);
  if (found != open_.end() && found->second.get() == &gathering) { open_.erase(found); }
  gathering.wait.expires_after(Duration::zero());  // also if the wait has not begun yet
}

boost::asio::awaitable<void> SharedRequests::send_when_gathered(
    std::shared_ptr<Gathering> gathering) {
  co_await gathering->wait.async_wait(net::kNoThrow);
  close(*gathering);
  Siblings siblings = std::exchange(gathering->siblings, {});
  std::erase_if(siblings, [](const auto& sibling) { return !sibling->listens(); });
  for (Siblings& run : in_runs_of_seeds(std::move(siblings))) {
    tasks_.spawn(SharedExchange::run(std::make_shared<SharedExchange>(std::move(run), connect_())));
  }
}

}  // namespace murmur::engine
