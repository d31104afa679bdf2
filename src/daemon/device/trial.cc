#include "daemon/device/trial.h"

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>

#include "answers/language/words.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/text.h"
#include "net/asio.h"

namespace murmur::daemon {
namespace asio = boost::asio;
namespace {

struct Question {
  std::string_view text;
  std::array<std::string_view, 2> words;  // one of which a right answer has
};
constexpr auto kQuestions = std::to_array<Question>({
    {"What is the capital of France?", {"paris"}},
    {"What colour is grass?", {"green"}},
    {"Which day comes after Monday?", {"tuesday"}},
    {"Which animal says meow?", {"cat", "cats"}},
    {"What is the opposite of hot?", {"cold", "cool"}},
});
constexpr std::size_t kRightMin = 3;

/// Returns the answer after its thoughts, or nothing if the engine gives none.
asio::awaitable<std::optional<std::string>> answer_to(std::string_view question, EngineLink& link) {
  openai::JsonWriter body;
  body.begin_object().key("messages").begin_array().begin_object().member("role", "user");
  body.member("content", std::string(question) + " Answer in one word.").end_object().end_array();
  body.member("temperature", 0.0).member("max_tokens", 64U);
  body.key("chat_template_kwargs").begin_object().member("enable_thinking", false).end_object();
  struct Waiting {
    asio::steady_timer timer;
    std::optional<std::variant<openai::EngineReply, Failure>> reply = {};
  };
  const auto executor = co_await asio::this_coro::executor;
  const auto waiting = std::make_shared<Waiting>(asio::steady_timer(executor));
  link.query("/v1/chat/completions", std::make_shared<const std::string>(body.end_object().take()),
             [waiting](std::variant<openai::EngineReply, Failure> reply) {
               waiting->reply = std::move(reply);
               waiting->timer.cancel();
             });
  if (!waiting->reply) { co_await net::sleep_for(waiting->timer, std::chrono::minutes(1)); }
  const auto* const reply =
      waiting->reply ? std::get_if<openai::EngineReply>(&*waiting->reply) : nullptr;
  if (reply == nullptr) { co_return std::nullopt; }
  openai::JsonReader json(reply->body, {});
  std::string text(json.root()["error"]["message"].if_text().value_or(""));
  for (const openai::Field& choice : json.root()["choices"].items(1)) {
    for (const char* const part : {"reasoning_content", "content"}) {
      text.append(choice["message"][part].if_text().value_or("")) += ' ';
    }
  }
  co_return text;
}

}  // namespace

asio::awaitable<Result<void>> try_model(EngineLink& link) {
  std::size_t right = 0;
  std::size_t wrong = 0;
  for (const Question& question : kQuestions) {
    const std::optional<std::string> answer = co_await answer_to(question.text, link);
    if (!link.ready()) { co_return Error{say("engine_stopped")}; }
    if (!answer) { break; }
    const std::string plain = document::comparable(*answer);
    const bool is_right = std::ranges::any_of(document::atoms_in(plain), [&](document::Span it) {
      return std::ranges::contains(question.words, it.in(plain));
    });
    if (is_right && ++right == kRightMin) { break; }
    if (!is_right && ++wrong > kQuestions.size() - kRightMin) {
      co_return Error{say("model_failed_trial", link.info().model, std::string(question.text),
                          printable(folded(utf8_prefix(*answer, 60))))};
    }
  }
  co_return Result<void>();
}

}  // namespace murmur::daemon
