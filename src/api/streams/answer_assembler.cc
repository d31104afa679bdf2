#include "api/streams/answer_assembler.h"

#include "api/chat/chat_translation.h"
#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/streams/stream_assembler.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kEventLimits{.depth = 64, .values = 200'000};

/// Uses a response's last event, which contains the whole answer. Without a stream, it also has the
/// time of completion.
class ResponseAssembler final : public AnswerAssembler {
 public:
  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kEventLimits);
    const Field response = reader.root()["response"];
    const Field status = response["status"];
    const bool is_end = status.is_text() && status.text() != "in_progress";
    if (reader.problem()) { return Error{reader.problem()->message}; }
    if (is_end) { response_ = completed(response); }
    return {};
  }
  [[nodiscard]] std::string finish() const override { return response_; }

 private:
  static std::string completed(const Field& response) {
    JsonWriter out;
    out.begin_object().key("completed_at").raw(response["created_at"].json());
    write_same_members(out, response, {"completed_at"});
    out.end_object();
    return out.take();
  }

  std::string response_ = "{}";
};

/// For answers that consist of one event.
class WholeAssembler final : public AnswerAssembler {
 public:
  Result<void> add(std::string_view json) override {
    answer_ = json;
    return {};
  }
  [[nodiscard]] std::string finish() const override { return answer_; }

 private:
  std::string answer_;
};

}  // namespace

bool is_whole_call(std::string_view arguments, bool may_be_cut) {
  return arguments.empty() ? !may_be_cut : !JsonReader(arguments, kEventLimits).problem();
}

std::unique_ptr<AnswerAssembler> make_assembler(ApiFormat api_format, std::string_view body) {
  switch (api_format) {
    case ApiFormat::Chat: return std::make_unique<StreamAssembler>();
    case ApiFormat::Text: return make_text_assembler();
    case ApiFormat::Native: return make_native_assembler(body);
    case ApiFormat::Responses: return std::make_unique<ResponseAssembler>();
    case ApiFormat::Messages: return make_message_assembler();
    case ApiFormat::OllamaEmbeddings: return make_ollama_embeddings(body);
    case ApiFormat::OllamaChat:
    case ApiFormat::OllamaPrompt:
    case ApiFormat::Whole: break;
  }
  return std::make_unique<WholeAssembler>();
}

}  // namespace murmur::openai
