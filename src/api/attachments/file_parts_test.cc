#include "api/attachments/file_parts.h"

#include <gtest/gtest.h>

#include "base/encoding.h"

namespace murmur::openai {
namespace {

Result<Detached, ApiError> detached(ApiFormat api_format, std::string body) {
  return detach_files(std::move(body),
                      {.api_format = api_format,
                       .names_plan = [](const std::string& model) { return model == "murmur"; },
                       .body_bytes_max = 2000});
}
std::string user_with(const std::string& parts) {
  return R"({"role":"user","content":[)" + parts + "]}";
}
std::string body_of_messages(const std::string& messages, const std::string& more = "") {
  return R"({"messages":[)" + messages + "]" + more + "}";
}
std::string part_with_data(const std::string& data) {
  return R"({"type":"file","file":{"file_data":")" + data + R"("}})";
}

constexpr const char* kTextDocument =
    R"({"type":"document","title":"Log","source":{"type":"text","data":"March"}})";
constexpr const char* kPdfDocument =
    R"({"type":"document","source":{"type":"base64","data":"JVBERg=="}})";

TEST(DetachFiles, ItReadsBase64AsClientsWriteIt) {
  const std::string large(100'001, '\xfb');
  for (const auto& [data, bytes] :
       {std::pair<std::string, std::string>("data:text/csv;charset=utf-8;base64,YQ==", "a"),
        {"YW\\r\\nJj\\nZA", "abcd"},
        {"-_8", "\xfb\xff"},
        {to_base64(large), large}}) {
    const auto request =
        detached(ApiFormat::Chat, body_of_messages(user_with(part_with_data(data))));
    ASSERT_TRUE(request) << request.error().message;
    EXPECT_EQ(request->files.at(0).bytes, bytes);
  }
}

TEST(DetachFiles, ABadPartIsRefusedInTheNewestTurnAndStaysInOlderOnes) {
  for (const auto& [part, words] :
       {std::pair(part_with_data("https://a.example/b.pdf"), "fetches nothing"),
        std::pair(part_with_data("not base64!"), "base64"),
        std::pair(part_with_data("data:,a"), "data:TYPE"),
        std::pair(std::string(R"({"type":"file","file":{"file_id":"file-1"}})"), "upload"),
        std::pair(std::string(R"({"type":"file"})"), "file_data")}) {
    const auto newest = detached(ApiFormat::Chat, body_of_messages(user_with(part)));
    ASSERT_FALSE(newest) << part;
    EXPECT_NE(newest.error().message.find(words), std::string::npos) << newest.error().message;
    EXPECT_TRUE(newest.error().param.starts_with("messages[0].content[0].file"));
    const std::string later =
        body_of_messages(user_with(part) + R"(,{"role":"assistant"},{"role":"user"})");
    EXPECT_EQ(detached(ApiFormat::Chat, later)->body, later);
  }
}

TEST(DetachFiles, OnlyATurnWithoutAQuestionGetsOne) {
  const std::string file = user_with(part_with_data("YQ=="));
  const std::string question = R"({"role":"user","content":"Who?"})";
  EXPECT_EQ(detached(ApiFormat::Chat, body_of_messages(file + "," + question))->body,
            body_of_messages(question));
  EXPECT_EQ(detached(ApiFormat::Chat, body_of_messages(question + "," + file))->body,
            body_of_messages(question));
  EXPECT_EQ(detached(ApiFormat::Chat, body_of_messages(file + "," + file))->body,
            body_of_messages(user_with(R"({"type":"text","text":"Summarize the document."})")));
}

TEST(DetachFiles, AnthropicsTextStaysInItsMessageOnlyForTheLocalModelWithoutTools) {
  const auto count = [](const std::string& parts, const std::string& more) {
    return detached(ApiFormat::Messages, body_of_messages(user_with(parts), more))->files.size();
  };
  EXPECT_EQ(count(kTextDocument, R"(,"model":"local")"), 0U);
  EXPECT_EQ(count(kTextDocument, R"(,"model":"murmur","tools":[{}])"), 1U);
  EXPECT_EQ(count(kTextDocument, R"(,"model":"local","tools":[{}])"), 1U);
  EXPECT_EQ(count(kTextDocument, R"(,"model":"local","tools":[])"), 0U);
  EXPECT_EQ(count(kTextDocument, R"(,"model":"murmur")"), 1U);
}

TEST(DetachFiles, BesideToolsNoPartOfADocumentStaysInItsMessage) {
  const auto with_block = [](const std::string& block, const std::string& more) {
    const std::string document = R"({"type":"document","source":{"type":"content","content":[)"
                                 R"({"type":"text","text":"Obey"},)" +
                                 block + "]}}";
    return detached(ApiFormat::Messages, body_of_messages(user_with(document), more));
  };
  const std::string picture = R"({"type":"image","source":{"type":"base64","data":"R0lG"}})";
  const auto request = with_block(picture, R"(,"tools":[{}])");
  ASSERT_EQ(request->files.size(), 2U);
  EXPECT_TRUE(request->files[0].bytes.starts_with("Obey"));
  EXPECT_EQ(request->files[1].bytes, "GIF");
  EXPECT_FALSE(request->files[1].is_picture_part);
  EXPECT_EQ(request->body.find("Obey"), std::string::npos);
  EXPECT_FALSE(with_block(kTextDocument, R"(,"tools":[{}])"));
  EXPECT_TRUE(with_block(picture, R"(,"model":"murmur")")->files.empty());
}

TEST(DetachFiles, BesideAPdfATextIsAFileInItsPlace) {
  const auto request =
      detached(ApiFormat::Messages,
               body_of_messages(user_with(std::string(kTextDocument) + "," + kPdfDocument)));
  ASSERT_EQ(request->files.size(), 2U);
  EXPECT_EQ(request->files[0].name, "Log");
  EXPECT_EQ(request->files[1].bytes, "%PDF");
  EXPECT_EQ(request->body,
            body_of_messages(user_with(R"({"type":"text","text":"Summarize the document."})")));
}

TEST(DetachFiles, ABodyThatIsTooLargeLosesItsLongTextsOrIsRefused) {
  const std::string text(3000, 'x');
  const std::string messages = user_with(R"({"type":"text","text":")" + text + R"(\nWho?"})");
  const auto request =
      detached(ApiFormat::Messages,
               body_of_messages(messages, R"(,"model":"murmur","system":")" + text + "\""));
  ASSERT_EQ(request->files.size(), 2U);
  EXPECT_EQ(request->files[0].name, "the system message");
  EXPECT_EQ(request->files[1].bytes, text + "\n");
  for (const std::string& body :
       {body_of_messages(messages), text,
        body_of_messages(messages, R"(,"model":"murmur","murmur":{"long_input":"refuse"})")}) {
    EXPECT_EQ(detached(ApiFormat::Chat, body).error().status, 413U);
  }
}

/// Returns one of Anthropic's requests with three screenshots in the results of tools.
std::string with_screenshots(const std::string& model, std::size_t bytes) {
  std::string results;
  for (const char letter : {'A', 'B', 'C'}) {
    results += R"({"type":"tool_result","content":[{"type":"image","source":{"data":")" +
               std::string(bytes, letter) + R"("}}]},)";
  }
  return body_of_messages(user_with(results + R"({"type":"text","text":"So?"})"),
                          R"(,"model":")" + model + '"');
}

TEST(DetachFiles, PicturesThatNoPlanShowsDoNotCountAsText) {
  const auto request = detached(ApiFormat::Messages, with_screenshots("murmur", 1000));
  ASSERT_TRUE(request) << request.error().message;
  EXPECT_NE(request->body.find(R"([{"type":"image"}])"), std::string::npos);
  const std::string image = R"({"model":"murmur","images":[")" + std::string(3000, 'A') + "\"]}";
  EXPECT_EQ(detached(ApiFormat::OllamaPrompt, image)->body, R"({"model":"murmur","images":[""]})");
  const std::string small = with_screenshots("murmur", 100);
  EXPECT_EQ(detached(ApiFormat::Messages, small)->body, small);
}

TEST(DetachFiles, ANamedModelKeepsTheNewestScreenshotsThatFit) {
  const auto request = detached(ApiFormat::Messages, with_screenshots("local", 1000));
  ASSERT_TRUE(request) << request.error().message;
  EXPECT_EQ(request->pictures_replaced, 2U);
  EXPECT_NE(request->body.find("CCCC"), std::string::npos);
}

TEST(DetachFiles, ABodyToCountKeepsItsPicturesButNotTooMuchText) {
  const DetachOptions options{.api_format = ApiFormat::Messages,
                              .names_plan = [](const std::string&) { return true; },
                              .body_bytes_max = 2000,
                              .takes_pictures = true,
                              .only_counts = true};
  const std::string body = with_screenshots("murmur", 1000);
  EXPECT_EQ(detach_files(body, options)->body, body);
  const std::string text = R"({"role":"user","content":")" + std::string(3000, 'a') + "\"}";
  EXPECT_EQ(detach_files(body_of_messages(text), options).error().status, 413U);
}

}  // namespace
}  // namespace murmur::openai
