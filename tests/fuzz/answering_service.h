#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "api/chat/chat_request.h"
#include "base/result.h"
#include "node/wire/headers.h"
#include "server/admin/cluster_service.h"
#include "server/admin/device_service.h"
#include "server/http/service.h"

namespace murmur::fuzz {

inline bool equal(const prompt::Sampling& a, const prompt::Sampling& b) {
  return a.max_tokens == b.max_tokens && a.temperature == b.temperature && a.top_p == b.top_p &&
         a.seed == b.seed && a.stop == b.stop;
}

/// A node that answers every request at once. Checks that accepted requests can be sent on: the
/// body for its engine or a peer must parse to the same values.
class AnsweringService final : public http::NodeService {
 public:
  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan /*plan*/,
                          http::ReplySink& sink) override {
    const prompt::Conversation& conversation = *chat.prompt.conversation;
    const auto again = read(openai::engine_body(conversation, chat.sampling, chat.form)).chat;
    MURMUR_ASSERT(*again.prompt.conversation == conversation);
    MURMUR_ASSERT(equal(again.sampling, chat.sampling));
    const std::string fields = chat.form ? chat.form->fields : "";
    MURMUR_ASSERT((again.form ? again.form->fields : "") == fields);
    return chat.form ? answer({.event = event_of(openai::ApiFormat::Chat)}, sink)
                     : answer({.text = "yes", .tokens = 1}, sink);
  }

  RequestId submit_plain(prompt::PlainGeneration plain, http::ReplySink& sink) override {
    const openai::ApiFormat api_format = plain.request->api_format;
    const auto head =
        openai::RequestBody(openai::streaming_body(plain.request->body, api_format)).head();
    MURMUR_ASSERT(head);
    MURMUR_ASSERT(head->stream || api_format == openai::ApiFormat::Whole);
    plain_body = plain.request->body;
    return answer({.event = event_of(api_format)}, sink);
  }

  RequestId submit_proposal(wire::Propose propose, http::ReplySink& sink) override {
    const auto again = read(openai::proposal_body(propose));
    MURMUR_ASSERT(*again.chat.prompt.conversation == *propose.prompt.conversation);
    MURMUR_ASSERT(equal(again.chat.sampling, propose.sampling));
    const auto& texts = propose.prompt.proposals;
    MURMUR_ASSERT((again.murmur.proposals ? *again.murmur.proposals : prompt::Proposals()) ==
                  (texts ? *texts : prompt::Proposals()));
    return answer({.text = "yes", .tokens = 1}, sink);
  }

  void abandon(RequestId) override {}
  [[nodiscard]] Status status() const override {
    return {.node = "n", .local_model = "tiny", .engine_ready = true};
  }
  [[nodiscard]] std::string metrics() const override { return "# nothing\n"; }
  [[nodiscard]] wire::Load load() const override { return {}; }
  [[nodiscard]] moa::Plan default_plan() const override { return {}; }
  void judge(RunId, std::optional<bool>,
             std::function<void(std::optional<Failure>)> done) override {
    done(std::nullopt);
  }
  void query(std::string, std::shared_ptr<const std::string>,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override {
    done(openai::EngineReply{.status = 200, .body = "{}"});
  }

  std::string plain_body;  ///< of the last plain request

 private:
  static openai::ChatRequest read(const std::string& body) {
    auto again = openai::RequestBody(body).chat();
    MURMUR_ASSERT(again);
    return *std::move(again);
  }

  /// Returns a single event that is a complete answer.
  static std::shared_ptr<const std::string> event_of(openai::ApiFormat api_format) {
    switch (api_format) {
      case openai::ApiFormat::Chat:
        return std::make_shared<const std::string>(
            R"({"choices":[{"index":0,"delta":{"content":"yes"},"finish_reason":"stop"}]})");
      case openai::ApiFormat::Text:
        return std::make_shared<const std::string>(
            R"({"choices":[{"index":0,"text":"yes","finish_reason":"stop"}]})");
      case openai::ApiFormat::Responses:
        return std::make_shared<const std::string>(
            R"({"type":"response.completed","response":{"status":"completed"}})");
      case openai::ApiFormat::Messages:
        return std::make_shared<const std::string>(
            R"({"type":"message_start","message":{"content":[],"usage":{}}})");
      case openai::ApiFormat::OllamaChat:
      case openai::ApiFormat::OllamaPrompt:
      case openai::ApiFormat::OllamaEmbeddings:
      case openai::ApiFormat::Native:
      case openai::ApiFormat::Whole: break;
    }
    return std::make_shared<const std::string>(R"({"content":"yes","stop":true})");
  }

  RequestId answer(const prompt::Delta& delta, http::ReplySink& sink) {
    sink.on_piece(delta);
    sink.on_end(prompt::GenerationEnd{});
    return ids_.next();
  }

  IdSequence<RequestId> ids_;
};

/// A cluster without members, in which every operation succeeds at once.
class EmptyCluster final : public http::ClusterService {
 public:
  [[nodiscard]] http::ClusterView view() const override { return {}; }
  void leave(std::function<void(Result<void>)> done) override { done({}); }
  void list_keys(std::function<void(Result<http::KeyListing>)> done) override {
    done(http::KeyListing());
  }
  void rotate_key(std::function<void(Result<http::KeyRotation>)> done) override {
    done(http::KeyRotation());
  }
  [[nodiscard]] Result<std::string> admit(std::string_view digits) override {
    return std::string(digits);
  }
  void remove_member(std::string name, std::function<void(Result<http::Removal>)> done) override {
    done(http::Removal{.removed = std::move(name)});
  }
  [[nodiscard]] Result<void> take_new_key(const http::NewKey&) override { return {}; }
  void rename(const http::Renaming& wish,
              std::function<void(Result<http::Renaming, http::RenameRefusal>)> done) override {
    done(wish);
  }
  [[nodiscard]] Result<void> take_new_name(const http::Renaming&) override { return {}; }
};

/// A device without models.
class EmptyDevice final : public http::DeviceService {
 public:
  [[nodiscard]] http::ModelsView models() override { return {}; }
  [[nodiscard]] Result<void> pull_model(const std::string&) override { return {}; }
  void stop_pull() override {}
  void use_model(const std::string&, std::function<void(Result<void>)> done) override { done({}); }
  [[nodiscard]] Result<void> lend(std::uint64_t) override { return {}; }
  [[nodiscard]] Result<std::string> open_to_phones() override { return Error{"no network"}; }
  [[nodiscard]] Result<std::string> renew_phone_link() override { return Error{"no network"}; }
  [[nodiscard]] std::string phone_link() const override { return ""; }
  [[nodiscard]] Result<void> close_to_phones() override { return {}; }
};

}  // namespace murmur::fuzz
