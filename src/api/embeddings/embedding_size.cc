#include "api/embeddings/embedding_size.h"

#include <cstdint>
#include <vector>

#include "api/embeddings/embedding.h"
#include "api/json/member_edit.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kLimits{.depth = 16, .values = 4'000'000};
constexpr std::size_t kItemsMax = 1'000'000;

Failure too_many(std::size_t width) {
  return {FailureKind::BadRequest,
          "dimensions: must be at most " + std::to_string(width) + ", as many as the model has"};
}

/// Returns an entry of `data` with its vector replaced.
std::string with_embedding(const Field& entry, const std::vector<float>& embedding) {
  JsonWriter out;
  write_embedding(out, embedding, entry["embedding"].is_text());
  return MemberEdit().set("embedding", out.take()).apply(entry.json());
}

}  // namespace

Result<std::string, Failure> with_dimensions(std::string_view request, std::string answer) {
  if (request.find("\"dimensions\"") == request.npos) { return answer; }
  JsonReader asked(request, kLimits);
  const auto wanted = asked.root()["dimensions"].whole_number(1, UINT32_MAX);
  if (asked.problem()) { return Failure{FailureKind::BadRequest, asked.problem()->message}; }
  JsonReader given(answer, kLimits);
  const std::vector<Field> data = given.root()["data"].items(kItemsMax);
  if (!wanted || given.problem()) { return answer; }

  JsonWriter entries;
  entries.begin_array();
  for (const Field& entry : data) {
    std::vector<double> vector = read_embedding(entry["embedding"]);
    if (vector.size() < *wanted) { return too_many(vector.size()); }
    vector.resize(*wanted);
    entries.raw(with_embedding(entry, normalized(vector)));
  }
  entries.end_array();
  return MemberEdit().set("data", entries.take()).apply(answer);
}

}  // namespace murmur::openai
