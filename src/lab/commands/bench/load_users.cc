#include "lab/commands/bench/load_users.h"

#include <chrono>

#include "api/chat/run_report.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/question.h"

namespace murmur::study {
namespace {

using Clock = std::chrono::steady_clock;

/// A node sends a sign of life every few seconds, even if a prompt waits for long.
constexpr Duration kUserSilenceMax = std::chrono::minutes(5);
constexpr unsigned kTooManyRequests = 429;

/// Registers a client for as long as it lives, so that it can be aborted.
class UserRegistration {
 public:
  UserRegistration(std::set<net::HttpClient*>& clients, net::HttpClient& client)
      : clients_(clients),
        client_(client) {
    clients_.insert(&client_);
  }
  ~UserRegistration() { clients_.erase(&client_); }
  UserRegistration(const UserRegistration&) = delete;
  UserRegistration& operator=(const UserRegistration&) = delete;
  UserRegistration(UserRegistration&&) = delete;
  UserRegistration& operator=(UserRegistration&&) = delete;

 private:
  std::set<net::HttpClient*>& clients_;
  net::HttpClient& client_;
};

/// Returns 2 for "node-3"; empty for other names.
std::optional<std::size_t> number_of(const std::string& node, std::size_t nodes) {
  for (std::size_t number = 0; number < nodes; ++number) {
    if (node == "node-" + std::to_string(number + 1)) { return number; }
  }
  return std::nullopt;
}

void add_service(const openai::GenerationReport& generation, std::size_t nodes, PromptEnd& end) {
  const auto node = number_of(generation.node, nodes);
  if (node) { end.services.emplace_back(*node, generation.service_ms / 1000); }
}

PromptEnd answered(const openai::RunReport& report, std::size_t nodes) {
  PromptEnd end{.how = PromptEnd::How::Answered, .failure = {}, .services = {}};
  for (const openai::GenerationReport& proposal : report.proposals) {
    const bool done = proposal.outcome == "done" || proposal.outcome == "cut";
    if (done) { add_service(proposal, nodes, end); }
  }
  // The only one has written the answer.
  for (const auto& aggregation : report.aggregations) { add_service(aggregation, nodes, end); }
  return end;
}

PromptEnd failed(std::string why) {
  return {.how = PromptEnd::How::Failed, .failure = std::move(why), .services = {}};
}

PromptEnd prompt_end_of(const Result<net::HttpResponse>& response, cli::AnswerReader& reader,
                        std::size_t nodes) {
  if (!response) { return failed(response.error().message); }
  if (response->status == kTooManyRequests) { return {.how = PromptEnd::How::Refused}; }
  if (response->status != 200) { return failed(cli::error_message(response->body)); }
  const Result<cli::Answer> answer = reader.finish();
  if (!answer) { return failed(answer.error().message); }
  return answered(answer->report.value_or(openai::RunReport{}), nodes);
}

}  // namespace

net::HttpRequest LoadUsers::next_request() {
  cli::Question question;
  question.prompt = questions_.prompts[asked_++ % questions_.prompts.size()];
  question.plan = "moa";
  question.layers = plan_.layers;
  question.fan_out = plan_.fan_out;
  question.read_ahead = false;  // the theory has no such jobs, and they would shorten the others
  question.max_tokens = questions_.max_tokens;
  question.trace = cli::Question::Trace::Final;
  return cli::chat_request(question);
}

boost::asio::awaitable<PromptEnd> LoadUsers::ask(std::size_t node) {
  cli::AnswerView view;
  cli::AnswerReader reader(view, [] { return Duration::zero(); });
  net::HttpClient client(command_.context.get_executor(), nodes_.endpoint(node),
                         {.silence = kUserSilenceMax});
  const UserRegistration registration(clients_, client);
  net::HttpRequest request = next_request();
  net::HttpClient::OnEvent on_event = [&reader](std::string_view data) {
    return reader.take(data);
  };
  const auto response = co_await client.stream(std::move(request), std::move(on_event));
  PromptEnd end = prompt_end_of(response, reader, nodes_.size());
  if (broken_off_) { end.how = PromptEnd::How::BrokenOff; }
  co_return end;
}

void LoadUsers::break_off() {
  broken_off_ = true;
  for (net::HttpClient* const client : clients_) { client->abort(); }
}

}  // namespace murmur::study
