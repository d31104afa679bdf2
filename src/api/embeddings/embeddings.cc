#include "api/embeddings/embeddings.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "base/encoding.h"
#include "base/numbers.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kNumbersMax = 1'000'000;

std::vector<double> from_bytes(std::string_view bytes) {
  std::vector<double> values;
  for (std::size_t at = 0; at + 4 <= bytes.size(); at += 4) {
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < 4; ++i) {
      bits |= std::uint32_t{static_cast<unsigned char>(bytes[at + i])} << (8 * i);
    }
    values.push_back(std::bit_cast<float>(bits));
  }
  return values;
}

std::string to_bytes(const std::vector<float>& vector) {
  std::string bytes;
  bytes.reserve(vector.size() * 4);
  for (const float value : vector) {
    const auto bits = std::bit_cast<std::uint32_t>(value);
    for (int shift = 0; shift < 32; shift += 8) { bytes += static_cast<char>(bits >> shift); }
  }
  return bytes;
}

// In an answer of /v1/embeddings, a text's vector is a list of numbers, or base64 of little-endian
// floats, as numpy and OpenAI's SDKs read it.

/// Returns an empty vector if `embedding` is neither.
std::vector<double> read_embedding(const Field& embedding) {
  if (embedding.is_text()) { return from_bytes(from_base64(*embedding.text()).value_or("")); }
  std::vector<double> values;
  for (const Field& value : embedding.items(kNumbersMax)) {
    values.push_back(value.if_number().value_or(0));
  }
  return values;
}

void write_embedding(JsonWriter& out, const std::vector<float>& embedding, bool is_base64) {
  if (is_base64) {
    out.value(to_base64(to_bytes(embedding)));
    return;
  }
  out.begin_array();
  for (const float value : embedding) { out.value(double{value}); }
  out.end_array();
}

/// Returns the vector of length 1 in the same direction.
std::vector<float> normalized(const std::vector<double>& vector) {
  double squares = 0;
  for (const double value : vector) { squares += value * value; }
  const double length = squares > 0 ? std::sqrt(squares) : 1;
  std::vector<float> unit;
  unit.reserve(vector.size());
  for (const double value : vector) { unit.push_back(static_cast<float>(value / length)); }
  return unit;
}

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

std::optional<ApiError> token_numbers_refusal(const Field& body) {
  const auto is_tokens = [](const Field& it) {
    return it.if_number() || it.child("0").if_number();
  };
  if (std::ranges::none_of(body.child("input").entries(), is_tokens)) { return std::nullopt; }
  return ApiError{
      .message =
          "input: must be text, because OpenAI's token numbers mean other words to this "
          "model; in LangChain, set check_embedding_ctx_length=False. /embeddings takes "
          "the model's own tokens",
      .param = "input",
      .code = {}};
}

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

namespace {

/// Returns the number that follows `label` in llama-server's message, or 0.
std::size_t limit_in(std::string_view refusal, std::string_view label) {
  const std::size_t at = refusal.find(label);
  return at == refusal.npos ? 0 : number_or<std::size_t>(refusal.substr(at + label.size()), 0);
}

/// Returns the texts of an input, which is one text or a list of them. A text is a string or a list
/// of tokens.
std::vector<std::string> inputs_in(const Field& input) {
  if (!input.is_list()) { return {input.json()}; }
  const std::vector<Field> items = input.items(kItemsMax);
  const bool is_one = std::none_of(items.begin(), items.end(), [](const Field& item) {
    return item.is_text() || item.is_list();
  });
  if (is_one) { return {input.json()}; }
  std::vector<std::string> texts;
  for (const Field& item : items) { texts.push_back(item.json()); }
  return texts;
}

}  // namespace

std::optional<LongEmbeddings> LongEmbeddings::after(std::string_view request,
                                                    std::string_view refusal) {
  LongEmbeddings work;
  work.batch_ = limit_in(refusal, "current batch size: ");
  JsonReader reader(request, kLimits);
  const Field body = reader.root();
  work.truncates_ = body["truncate"].boolean().value_or(false);
  if (work.batch_ == 0 && work.truncates_) { work.batch_ = limit_in(refusal, "context size ("); }
  if (work.batch_ == 0 || !body["input"].exists()) { return std::nullopt; }
  work.texts_ = inputs_in(body["input"]);
  work.is_base64_ = body["encoding_format"].text() == "base64";
  if (reader.problem()) { return std::nullopt; }
  return work;
}

std::string LongEmbeddings::tokens_wanted() const {
  JsonWriter out;
  out.begin_object().key("content").raw(texts_[vectors_.size()]);
  out.member("add_special", true).end_object();
  return out.take();
}

std::optional<std::size_t> LongEmbeddings::take_tokens(std::string_view answer,
                                                       std::size_t context_tokens) {
  JsonReader reader(answer, kLimits);
  tokens_.clear();
  for (const Field& token : reader.root()["tokens"].items(kItemsMax)) {
    tokens_.push_back(token.json());
  }
  if (truncates_ && context_tokens > 1 && tokens_.size() >= context_tokens) {
    // The server needs one free place. The last token stays, because it may mark the end.
    tokens_[context_tokens - 2] = tokens_.back();
    tokens_cut_ += tokens_.size() - (context_tokens - 1);
    tokens_.resize(context_tokens - 1);
  }
  if (reader.problem() || tokens_.empty()) { return std::nullopt; }
  return tokens_.size();
}

std::string LongEmbeddings::vectors_wanted() const {
  const std::size_t parts = (tokens_.size() + batch_ - 1) / batch_;
  JsonWriter out;
  // Not normalized, so that the mean of equally long parts equals the mean of their tokens.
  out.begin_object().member("embd_normalize", std::int64_t{-1}).key("input").begin_array();
  for (std::size_t part = 0; part < parts; ++part) {
    out.begin_array();
    const std::size_t end = tokens_.size() * (part + 1) / parts;
    for (std::size_t i = tokens_.size() * part / parts; i < end; ++i) { out.raw(tokens_[i]); }
    out.end_array();
  }
  out.end_array().end_object();
  return out.take();
}

bool LongEmbeddings::take_vectors(std::string_view answer) {
  JsonReader reader(answer, kLimits);
  std::vector<double> sum;
  for (const Field& part : reader.root()["data"].items(kItemsMax)) {
    const std::vector<double> values = read_embedding(part["embedding"]);
    sum.resize(std::max(sum.size(), values.size()));
    for (std::size_t i = 0; i < values.size(); ++i) { sum[i] += values[i]; }
  }
  if (reader.problem() || sum.empty()) { return false; }
  model_ = reader.root()["model"].text().value_or("");
  tokens_total_ += tokens_.size();
  vectors_.push_back(normalized(sum));
  return true;
}

std::string LongEmbeddings::response() const {
  JsonWriter out;
  out.begin_object().member("object", "list").member("model", model_).key("data").begin_array();
  for (std::size_t i = 0; i < vectors_.size(); ++i) {
    out.begin_object().member("object", "embedding").member("index", std::uint64_t{i});
    out.key("embedding");
    write_embedding(out, vectors_[i], is_base64_);
    out.end_object();
  }
  out.end_array().key("usage").begin_object();
  out.member("prompt_tokens", std::uint64_t{tokens_total_});
  out.member("total_tokens", std::uint64_t{tokens_total_}).end_object().end_object();
  return out.take();
}

}  // namespace murmur::openai
