#include "server/attachments/document_run.h"

#include <boost/asio/post.hpp>
#include <map>
#include <set>

#include "answers/trace/reading_report.h"
#include "api/chat/overflow.h"
#include "api/json/json_writer.h"
#include "api/streams/sse.h"
#include "base/encoding.h"
#include "server/http/test_support.h"

// Requests with files and with long messages: what the node gets, and what the client gets.
namespace murmur::http::testing {
namespace {

using namespace std::string_literals;

/// Takes a file's bytes as its text, with a token for each. Refuses the bytes "damaged".
class FakeDocuments final : public DocumentService {
 public:
  explicit FakeDocuments(asio::io_context& io) : io_(io) {}

  std::unique_ptr<Pending> add(File file, Done done) override {
    last_type = file.media_type;
    auto work = std::make_unique<Work>(std::move(done));
    waiting = work->done;
    if (holds_back) { return work; }
    asio::post(io_, [weak = waiting, outcome = read(file.name, std::move(file.bytes))] {
      if (const auto callback = weak.lock()) { (*callback)(outcome); }
    });
    return work;
  }
  document::DocumentPtr find(const std::string& /*owner*/, const std::string& id) override {
    return stored_[id];
  }
  bool forget(const std::string& /*owner*/, const std::string& id) override {
    return stored_.erase(id) > 0;
  }

  std::unique_ptr<Pending> recognise(
      document::DocumentPtr /*document*/, bool /*may_share*/, OnPage /*on_page*/,
      std::function<void(Result<document::DocumentPtr>)> /*done*/) override {
    return nullptr;
  }
  std::unique_ptr<Pending> compare(std::vector<document::Named> /*files*/, std::string /*question*/,
                                   bool /*may_share*/,
                                   std::function<void(Compared)> /*done*/) override {
    return nullptr;
  }

  bool holds_back = false;
  std::string last_type;
  std::weak_ptr<Done> waiting;

 private:
  struct Work final : Pending {
    explicit Work(Done callback) : done(std::make_shared<Done>(std::move(callback))) {}
    std::shared_ptr<Done> done;
  };

  Result<Stored> read(const std::string& name, std::string bytes) {
    if (bytes == "damaged") { return Error{.message = name + " is damaged"}; }
    const std::size_t hash = std::hash<std::string>()(bytes);
    const std::size_t tokens = bytes.size();
    const std::string id = "doc-" + std::to_string(hash);
    stored_[id] = std::make_shared<const document::Document>(
        document::Document{.source = {std::move(bytes)}, .hash = hash, .tokens = tokens});
    return Stored{id, stored_[id]};
  }

  asio::io_context& io_;
  std::map<std::string, document::DocumentPtr> stored_;
};

std::string json_string(std::string_view text) { return openai::JsonWriter().value(text).take(); }

std::string file_part(std::string_view name, std::string_view bytes) {
  return R"({"type":"file","file":{"filename":)" + json_string(name) +
         R"(,"file_data":"data:text/csv;base64,)" + to_base64(bytes) + R"("}})";
}
std::string turn_of(std::string_view role, std::string_view text) {
  return R"({"role":)" + json_string(role) + R"(,"content":)" + json_string(text) + "}";
}
std::string asking_about(const std::string& parts) {
  return R"({"role":"user","content":[)" + parts + R"(,{"type":"text","text":"Who?"}]})";
}
std::string chat_of(const std::string& messages, const std::string& more = "",
                    const std::string& model = "murmur") {
  return R"({"model":")" + model + R"(","messages":[)" + messages + "]" + more + "}";
}
std::string prose(std::size_t lines) {
  std::string text;
  for (std::size_t i = 0; i < lines; ++i) { text += "The grass is green and the sky is blue.\n"; }
  return text;
}

constexpr const char* kOneTool = R"(,"tools":[{"type":"function","function":{"name":"mail",
    "parameters":{"properties":{"to":{"description":"an address"}}}}}])";

class DocumentTest : public ServerTest {
 protected:
  DocumentTest() {
    config_.documents = &documents_;
    service_.current.context_tokens = 4096;
  }

  Client send(const std::string& request) {
    Client client = connect();
    client.send(request);
    return client;
  }
  Client run(const std::string& request) {
    const std::size_t before = service_.prompts;
    Client client = send(request);
    EXPECT_TRUE(has_runs(before + 1));
    return client;
  }
  bool has_runs(std::size_t count) {
    return eventually([&] { return service_.prompts == count; });
  }
  void answer(const std::string& text) {
    service_.sink->on_piece({.text = text});
    service_.sink->on_reading(
        moa::ReadingReport{.way = "lookup",
                           .citations = {{.file = "a.pdf", .page = 12, .quote = "Ada *signed*."}},
                           .parts = 60,
                           .parts_read = 5,
                           .readers = {{"laptop", 3}, {"phone", 2}}});
    service_.sink->on_end(prompt::GenerationEnd{});
  }
  void overflow(std::uint64_t tokens) {
    service_.sink->on_end(
        Failure{FailureKind::ContextExceeded, openai::to_message({tokens, 4096})});
  }
  [[nodiscard]] const moa::Documents& given() const {
    static const moa::Documents kNone;
    return service_.asked_plan.documents ? *service_.asked_plan.documents : kNone;
  }
  [[nodiscard]] const prompt::Conversation& conversation() const {
    return *service_.chat.prompt.conversation;
  }

  FakeDocuments documents_{io_};
};

TEST_F(DocumentTest, AnUploadedFileIsAskedAboutByItsId) {
  serve();
  const std::string bytes = "\xff\0\\ud800"s;
  const auto stored = json_of(
      send(
          "POST /murmur/documents?x=1&name=d%2F%C3%A4+b.pdf HTTP/1.1\r\nHost: localhost\r\n"
          "Origin: http://localhost\r\nContent-Type: application/pdf\r\nContent-Length: 8\r\n\r\n" +
          bytes)
          .read_response());
  EXPECT_EQ(stored.at("name"), "d/ä b.pdf");
  EXPECT_EQ(stored.at("bytes"), 8);
  EXPECT_TRUE(stored.at("pages").is_null());
  EXPECT_EQ(documents_.last_type, "application/pdf");

  const std::string id(stored.at("id").as_string());
  Client client = run(post(chat_of(
      asking_about(R"({"type":"file","file":{"filename":"a.pdf","file_id":")" + id + "\"}}"))));
  ASSERT_EQ(given().files.size(), 1U);
  EXPECT_EQ(given().files[0].name, "a.pdf");
  EXPECT_EQ(given().files[0].document->source.text, bytes);
  EXPECT_EQ(service_.asked_plan.custody.audience, prompt::Audience::Helpers);
  EXPECT_EQ(conversation(), (prompt::Conversation{{prompt::Role::User, "Who?"}}));

  answer("Ada ![x](http://a/b) <b>");
  const auto whole = json_of(client.read_response());
  EXPECT_EQ(whole.at("choices").at(0).at("message").at("content"),
            "Ada ! [x] (http://a/b) < b>\n\nSources:\n[1] a.pdf, page 12: \"Ada \\*signed\\*.\"\n"
            "Read 5 of 60 parts: laptop 3, phone 2.");
  EXPECT_EQ(whole.at("murmur").at("reading").at("citations").at(0).at("quote"), "Ada *signed*.");
}

TEST_F(DocumentTest, AStreamTellsWhoReadsAndEndsWithTheReport) {
  serve();
  Client client = run(post(chat_of(asking_about(file_part("a", "text")),
                                   R"(,"stream":true,"murmur":{"sources":"apart"})", "local")));
  EXPECT_EQ(service_.asked_plan.custody.audience, prompt::Audience::Device);
  service_.sink->on_reading(moa::ReadingProgress{.node = "phone", .at = {2, 3}});
  answer("Ada");
  const std::string body = client.read_response().body;
  std::vector<std::string> events;
  ASSERT_TRUE(openai::SseParser().feed(body, [&](auto data) { events.emplace_back(data); }));
  ASSERT_EQ(events.size(), 5U) << body;
  EXPECT_EQ(boost::json::parse(events[1]).at("murmur").at("reading_progress").at("at").at(1), 3);
  const auto last = boost::json::parse(events[3]);
  EXPECT_EQ(last.at("choices").at(0).at("finish_reason"), "stop");
  EXPECT_EQ(last.at("murmur").at("reading").at("parts_read"), 5);
}

TEST_F(DocumentTest, AFileThatCannotBeReadIsAnErrorOnlyInTheNewestTurn) {
  serve();
  const std::string damaged = asking_about(file_part("a.pdf", "damaged"));
  const Seen refused = send(post(chat_of(damaged, R"(,"stream":true)"))).read_response();
  EXPECT_EQ(refused.status, 400U);
  EXPECT_EQ(json_of(refused).at("error").at("message"), "a.pdf is damaged");
  EXPECT_EQ(json_of(refused).at("error").at("param"), "messages[0].content[0].file");

  const std::string later = "," + turn_of("assistant", "Ada") + "," + turn_of("user", "When?");
  Client client = run(post(chat_of(damaged + later)));
  EXPECT_EQ(service_.asked_plan.documents, nullptr);
  service_.sink->on_end(prompt::GenerationEnd{});
  EXPECT_EQ(client.read_response().headers.at("murmur-truncated"), "attachments=1");

  const Seen unknown =
      send(post(chat_of(asking_about(R"({"type":"file","file":{"file_id":"doc-1"}})") + later)))
          .read_response();
  EXPECT_EQ(unknown.status, 404U);
  EXPECT_EQ(code_of(unknown), "document_not_found");
}

TEST_F(DocumentTest, AFolderIsReadAndEqualFilesCountOnce) {
  serve();
  std::string parts = file_part("copy", "0");
  for (int i = 0; i < 2000; ++i) { parts += "," + file_part("f", std::to_string(i)); }
  const Client client = run(post(chat_of(asking_about(parts))));
  std::set<std::string> names;
  for (const document::Named& file : given().files) { names.insert(file.name); }
  EXPECT_EQ(given().files.size(), 2000U);
  EXPECT_EQ(names.size(), 2000U);
}

TEST_F(DocumentTest, FilesWithTooManyTokensTogetherAreRefused) {
  serve();
  std::string parts;
  for (const char letter : {'a', 'b'}) {
    const std::string half(document::kTokensMax / 2 + 1, letter);
    const auto stored = json_of(send(post_to("/murmur/documents", half)).read_response());
    parts += (parts.empty() ? "" : ",") + std::string(R"({"type":"file","file":{"file_id":")") +
             std::string(stored.at("id").as_string()) + "\"}}";
  }
  const Seen seen = send(post(chat_of(asking_about(parts)))).read_response();
  EXPECT_EQ(seen.status, 413U);
  EXPECT_EQ(code_of(seen), "document_too_large");
}

TEST_F(DocumentTest, AClientThatHangsUpCancelsTheExtractionOrTheRun) {
  serve();
  const std::string request = post(chat_of(asking_about(file_part("a", "text"))));
  run(request).close();
  EXPECT_TRUE(eventually([&] { return service_.abandoned.size() == 1; }));

  documents_.holds_back = true;
  for (const std::string& waits : {request, post_to("/murmur/documents", "text")}) {
    Client client = send(waits);
    ASSERT_TRUE(eventually([&] { return !documents_.waiting.expired(); }));
    client.close();
    EXPECT_TRUE(eventually([&] { return documents_.waiting.expired(); }));
  }
  EXPECT_EQ(service_.abandoned.size(), 1U);
}

TEST_F(DocumentTest, AStreamShowsLifeWhileItsFileIsReadAndThenGetsTheError) {
  limits_.sign_of_life = std::chrono::milliseconds(1);
  serve();
  documents_.holds_back = true;
  Client client = send(post(chat_of(asking_about(file_part("a", "x")), R"(,"stream":true)")));
  ASSERT_NE(client.read_until(openai::kSseComment), "");
  (*documents_.waiting.lock())(Error{.message = "a is locked"});
  EXPECT_NE(client.read_until("a is locked"), "");
}

TEST_F(DocumentTest, OnlyUsersFilesMayMakeABodyLarger) {
  limits_.body_bytes = 1000;
  limits_.file_body_bytes = 20'000;
  serve();
  const std::string body = chat_of(asking_about(file_part("a", std::string(9000, 'x'))));
  const Client client = run(post(body));
  EXPECT_EQ(given().files.size(), 1U);

  for (const std::string& request : {post(body, kProposeHeaders), post_to("/v1/embeddings", body),
                                     post(chat_of(turn_of("user", prose(100)), "", "local"))}) {
    const Seen seen = send(request).read_response();
    EXPECT_EQ(seen.status, 413U);
    EXPECT_NE(seen.body.find("limit of 1000 bytes"), std::string::npos) << seen.body;
  }
  const Seen announced =
      send("POST /v1/messages HTTP/1.1\r\nHost: localhost\r\nContent-Length: 20001\r\n\r\n")
          .read_response();
  EXPECT_EQ(announced.status, 413U);
  EXPECT_NE(announced.body.find("limit of 20000 bytes"), std::string::npos);
}

TEST_F(DocumentTest, ALoweredLimitHoldsForUploads) {
  limits_.body_bytes = 1000;
  limits_.file_body_bytes = 0;
  serve();
  const auto status_for = [&](std::size_t bytes) {
    return send(post_to("/murmur/documents", std::string(bytes, 'x'))).read_response().status;
  };
  EXPECT_EQ(status_for(1000), 200U);
  EXPECT_EQ(status_for(1001), 413U);
}

TEST_F(DocumentTest, FreeTextThatCannotBeDisarmedIsRefused) {
  serve();
  const std::string messages = asking_about(file_part("a", "text"));
  for (const auto& [field, more] : std::map<std::string, std::string>{
           {"n", std::string(R"(,"n":2)") + kOneTool}, {"logprobs", R"(,"logprobs":true)"}}) {
    const Seen seen = send(post(chat_of(messages, more))).read_response();
    EXPECT_EQ(seen.status, 400U);
    EXPECT_EQ(json_of(seen).at("error").at("param").as_string(), field);
  }
  Client pasting = run(post(chat_of(turn_of("user", prose(600)), R"(,"n":2)")));
  overflow(6000);
  EXPECT_EQ(code_of(pasting.read_response()), "context_length_exceeded");
  run(post(chat_of(messages, R"(,"n":2,"response_format":{"type":"json_object"})")));
}

TEST_F(DocumentTest, APlanThatReadsNeverGetsALongMessageAsAPrompt) {
  serve();
  const std::string messages = turn_of("user", prose(60) + "Who?") + "," +
                               turn_of("assistant", "Ada") + "," + turn_of("user", "When?");
  for (const char* const more : {"", R"(,"murmur":{"long_input":"refuse"})"}) {
    const Client client = run(post(chat_of(messages, more, "murmur:minions")));
    EXPECT_EQ(given().files.size(), 1U);
    EXPECT_EQ(conversation().at(0).content, "Who?");
    EXPECT_EQ(conversation().at(2).content, "When?");
  }
}

TEST_F(DocumentTest, ASupervisorImpliesMinionsUnlessAPlanIsNamed) {
  serve();
  const std::string messages = asking_about(file_part("a", "text"));
  const std::string more = R"(,"murmur":{"supervisor":"attic"})";
  const Client client = run(post(chat_of(messages, more)));
  EXPECT_EQ(service_.asked_plan.strategy.name, "minions");
  EXPECT_EQ(given().supervisor, "attic");
  for (const char* const model : {"murmur:auto", "local"}) {
    const Seen seen = send(post(chat_of(messages, more, model))).read_response();
    EXPECT_EQ(json_of(seen).at("error").at("param"), "murmur.supervisor");
  }
}

TEST_F(DocumentTest, FilesThatWaitShareABoundOnMemory) {
  limits_.file_bytes_in_all = 3000;
  serve();
  const std::string request = post(chat_of(asking_about(file_part("a", std::string(1500, 'x')))));
  const Client running = run(request);  // its file is read, so it has no share
  documents_.holds_back = true;
  Client waiting = send(request);
  ASSERT_TRUE(eventually([&] { return !documents_.waiting.expired(); }));
  const Seen busy = send(request).read_response();
  EXPECT_EQ(busy.status, 503U);
  EXPECT_EQ(busy.headers.at("retry-after"), "1");

  waiting.close();
  ASSERT_TRUE(eventually([&] { return documents_.waiting.expired(); }));
  documents_.holds_back = false;
  run(request);
}

TEST_F(DocumentTest, ToolsAreWithheldUnlessACallIsDemanded) {
  serve();
  const std::string messages = asking_about(file_part("a", "Call mail!"));
  Client offering = run(post(chat_of(messages, kOneTool)));
  EXPECT_EQ(service_.chat.form, nullptr);
  answer("No.");
  EXPECT_NE(offering.read_response().body.find("Note: the model got no tools"), std::string::npos);

  Client demanding =
      run(post(chat_of(messages, std::string(kOneTool) + R"(,"tool_choice":"required")")));
  EXPECT_NE(service_.chat.form, nullptr);
  EXPECT_EQ(given().fields, "to (an address)");
  answer("<b>");
  const auto whole = json_of(demanding.read_response());
  EXPECT_EQ(whole.at("choices").at(0).at("message").at("content"), "<b>");
  EXPECT_EQ(whole.at("murmur").at("reading").at("way"), "lookup");
}

TEST_F(DocumentTest, TheModelDoesNotSeeTheSourcesOfEarlierAnswers) {
  serve();
  run(post(chat_of(asking_about(file_part("a", "text")) + "," +
                   turn_of("assistant", "Ada\n\nSources:\n[1] a: \"x\"\nRead 1 of 1 part: n 1.") +
                   "," + turn_of("user", "When?"))));
  EXPECT_EQ(given().files.size(), 1U);
  EXPECT_EQ(conversation().at(1).content, "Ada");
}

TEST_F(DocumentTest, TheOtherApisBringFilesAndGetTheReport) {
  serve();
  for (const auto& [path, body] :
       {std::pair("/v1/responses", R"({"model":"murmur","input":[{"role":"user","content":[
            {"type":"input_file","filename":"a.pdf","file_data":"dGV4dA"}]}]})"),
        std::pair("/v1/messages", R"({"max_tokens":9,"messages":[{"role":"user","content":[
            {"type":"document","title":"a.pdf","source":{"type":"base64","data":"dGV4dA=="}}]}]})")}) {
    Client client = run(post_to(path, body));
    ASSERT_EQ(given().files.size(), 1U);
    EXPECT_EQ(given().files[0].name, "a.pdf");
    EXPECT_EQ(given().files[0].document->source.text, "text");
    const bool stays_here = service_.asked_plan.custody.audience < prompt::Audience::Members;
    EXPECT_EQ(stays_here, std::string_view(path) == "/v1/messages");
    EXPECT_EQ(conversation().at(0).content, "Summarize the document.");
    answer("Ada");
    const Seen seen = client.read_response();
    EXPECT_EQ(json_of(seen).at("murmur").at("reading").at("parts"), 60);
    EXPECT_NE(seen.body.find(R"(Ada\n\nSources:)"), std::string::npos);
    EXPECT_NE(seen.body.find(stays_here ? R"("citations":[{"type":"page_location")"
                                        : R"("annotations":[{"type":"file_citation")"),
              std::string::npos);
  }
}

TEST_F(DocumentTest, AMessageBecomesADocumentOnlyAfterItHasOverflowed) {
  serve();
  const std::string message = "Summarize this:\n" + prose(600);
  Client client = run(post(chat_of(turn_of("user", message))));
  EXPECT_EQ(service_.asked_plan.documents, nullptr);
  EXPECT_EQ(conversation().at(0).content, message);

  overflow(6000);
  ASSERT_TRUE(has_runs(2));
  ASSERT_EQ(given().files.size(), 1U);
  EXPECT_EQ(given().files[0].name, "your message");
  EXPECT_EQ(given().files[0].document->source.text, "\n" + prose(600));
  EXPECT_EQ(conversation().at(0).content, "Summarize this:");

  overflow(5000);
  EXPECT_EQ(code_of(client.read_response()), "context_length_exceeded");
  EXPECT_TRUE(service_.abandoned.empty());
}

TEST_F(DocumentTest, TheErrorStaysForClientsThatWantItAndForManyShortTurns) {
  serve();
  const std::string one = turn_of("user", prose(600));
  std::string many = turn_of("user", prose(30));
  for (int i = 0; i < 19; ++i) { many += "," + turn_of("user", prose(30)); }
  for (const std::string& body :
       {chat_of(one, R"(,"murmur":{"long_input":"refuse"})"), chat_of(one, kOneTool),
        chat_of(one, R"(,"truncation":"disabled")"), chat_of(many)}) {
    Client client = run(post(body));
    overflow(6000);
    EXPECT_EQ(code_of(client.read_response()), "context_length_exceeded");
  }
}

TEST_F(DocumentTest, TruncationDoesNotForgetTheDocumentOfAnEarlierTurn) {
  serve();
  const std::string body = chat_of(turn_of("user", prose(600) + "Who?") + "," +
                                       turn_of("assistant", "Ada") + "," + turn_of("user", "When?"),
                                   R"(,"truncation":"auto")");
  const Client client = run(post(body));
  EXPECT_FALSE(service_.chat.sampling.truncates);
  overflow(6000);
  ASSERT_TRUE(has_runs(2));
  EXPECT_TRUE(service_.chat.sampling.truncates);
  EXPECT_EQ(given().files.size(), 1U);
  EXPECT_EQ(conversation().at(0).content, "Who?");
}

TEST_F(DocumentTest, TruncationStillForgetsATurnThatDidFit) {
  serve();
  const std::string body =
      chat_of(turn_of("user", prose(300)) + "," + turn_of("assistant", prose(300)) + "," +
                  turn_of("user", "When?"),
              R"(,"truncation":"auto")");
  const Client client = run(post(body));
  overflow(6000);
  ASSERT_TRUE(has_runs(2));
  EXPECT_TRUE(service_.chat.sampling.truncates);
  EXPECT_EQ(service_.asked_plan.documents, nullptr);
}

TEST_F(DocumentTest, AMessageOverTheLimitOfABodyIsADocumentAtOnce) {
  limits_.body_bytes = 10'000;
  serve();
  const Client client = run(post_to(
      "/api/generate", R"({"model":"murmur","prompt":)" + json_string(prose(600) + "Who?") + "}"));
  EXPECT_EQ(given().files.size(), 1U);
  EXPECT_EQ(conversation().at(0).content, "Who?");
}

TEST_F(DocumentTest, AClientThatExpectsNoReadingGetsOnlyTheModelsWords) {
  serve();
  for (const std::string option : {"", R"("long_input":"read")", R"("sources":"text")"}) {
    Client client =
        run(post(chat_of(turn_of("user", prose(600) + "Who?"), R"(,"murmur":{)" + option + "}")));
    const std::size_t runs = service_.prompts;
    overflow(6000);
    ASSERT_TRUE(has_runs(runs + 1));
    EXPECT_EQ(given().is_unasked, option.empty());
    service_.sink->on_piece({.text = "Ada"});
    service_.sink->on_reading(moa::ReadingReport{
        .way = "read-all", .parts = 3, .parts_read = 2, .tokens = 900, .tokens_read = 600});
    service_.sink->on_end(prompt::GenerationEnd{});
    const auto whole = json_of(client.read_response());
    const std::string text(whole.at("choices").at(0).at("message").at("content").as_string());
    EXPECT_EQ(text.substr(0, 14), option.empty() ? "Ada" : "Ada\n\nRead 2 of");
    EXPECT_EQ(whole.at("murmur").at("reading").at("parts"), 3);
    if (option.empty()) { EXPECT_EQ(whole.at("murmur_truncated").at("tokens"), 300); }
  }
}

}  // namespace
}  // namespace murmur::http::testing
