#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/ollama/ollama.h"
#include "api/streams/answer_assembler.h"

// Ollama's documentation, "Generate Embeddings".
namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kVectorLimits{.depth = 16, .values = 4'000'000};
constexpr std::size_t kVectorsMax = 1'000'000;

/// Converts an answer of /v1/embeddings. The older route has one text and returns one vector.
class OllamaEmbeddings final : public AnswerAssembler {
 public:
  explicit OllamaEmbeddings(std::string_view request) {
    JsonReader reader(request, kVectorLimits);
    is_older_ = reader.root()["prompt"].exists();
    model_ = reader.root()["model"].text().value_or("");
  }

  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kVectorLimits);
    const Field root = reader.root();
    JsonWriter out;
    out.begin_object();
    if (is_older_) {
      out.key("embedding").raw(root["data"].first()["embedding"].json());
    } else {
      out.member("model", model_).key("embeddings").begin_array();
      for (const Field& entry : root["data"].items(kVectorsMax)) {
        out.raw(entry["embedding"].json());
      }
      out.end_array();
      out.member("prompt_eval_count",
                 root["usage"]["prompt_tokens"].whole_number(0, UINT32_MAX).value_or(0));
    }
    out.end_object();
    if (reader.problem()) { return Error{reader.problem()->message}; }
    answer_ = out.take();
    return {};
  }
  [[nodiscard]] std::string finish() const override { return answer_; }

 private:
  bool is_older_ = false;
  std::string model_;
  std::string answer_ = "{}";
};

}  // namespace

Result<std::string, ApiError> to_embeddings_body(std::string_view body) {
  JsonReader reader(body, kVectorLimits);
  const Field root = reader.root();
  const Field input = root[root["prompt"].exists() ? "prompt" : "input"];
  JsonWriter out;
  out.begin_object().key("input").raw(input.json());
  if (root["dimensions"].exists()) { out.key("dimensions").raw(root["dimensions"].json()); }
  if (root["truncate"].boolean().value_or(true)) { out.member("truncate", true); }
  out.end_object();
  if (!input.exists()) { input.complain("must be text or a list of texts"); }
  if (const auto& problem = reader.problem()) {
    return ApiError{.message = problem->message, .param = problem->path, .code = {}};
  }
  return out.take();
}

std::unique_ptr<AnswerAssembler> make_ollama_embeddings(std::string_view request) {
  return std::make_unique<OllamaEmbeddings>(request);
}

}  // namespace murmur::openai
