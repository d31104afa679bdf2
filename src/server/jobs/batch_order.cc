#include "server/jobs/batch_order.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "api/batches/batch_line.h"
#include "api/batches/upload_form.h"
#include "api/json/json_reader.h"
#include "batches/sheet/task.h"

namespace murmur::http {
namespace {

using openai::Field;

/// Deep enough for the schema of a task.
constexpr openai::JsonReader::Limits kOrderLimits{.depth = 64, .values = 200'000};
constexpr std::int64_t kWindowHoursMax = 720;
// OpenAI's limits on metadata.
constexpr std::size_t kMetadataPairsMax = 16;
constexpr std::size_t kMetadataKeyCharactersMax = 64;
constexpr std::size_t kMetadataValueCharactersMax = 512;

std::size_t count_characters(std::string_view utf8) {
  return static_cast<std::size_t>(std::ranges::count_if(
      utf8, [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; }));
}

std::int64_t read_window_seconds(const Field& window) {
  const std::string_view text = window.text().value_or("24h");
  std::int64_t hours = 0;
  const char* const end = text.data() + text.size();
  const char* const unit = std::from_chars(text.data(), end, hours).ptr;
  if (std::string_view(unit, end) != "h" || hours < 1 || hours > kWindowHoursMax) {
    window.complain(R"(must be a number of hours from "1h" to "720h", such as "24h")");
    return 0;
  }
  return hours * 3600;
}

std::string read_batch_metadata(const Field& metadata) {
  if (!metadata.exists()) { return {}; }
  const std::vector<std::string_view> keys = metadata.keys();
  if (keys.size() > kMetadataPairsMax) { metadata.complain("must have at most 16 pairs"); }
  for (const std::string_view key : keys) {
    const Field value = metadata[key];
    if (count_characters(key) > kMetadataKeyCharactersMax) {
      metadata.complain("must have keys of at most 64 characters");
    }
    if (!value.is_text() ||
        count_characters(value.text().value_or("")) > kMetadataValueCharactersMax) {
      value.complain("must be text of at most 512 characters");
    }
  }
  return metadata.json();
}

std::int64_t read_keep_seconds(const Field& expiry) {
  if (!expiry.exists()) { return jobs::kKeepSeconds; }
  if (expiry["anchor"].text() != "created_at") { expiry["anchor"].complain("must be created_at"); }
  const auto seconds =
      expiry["seconds"].whole_number(openai::kExpirySecondsMin, openai::kExpirySecondsMax);
  if (!seconds) { expiry["seconds"].complain("is required"); }
  return static_cast<std::int64_t>(seconds.value_or(0));
}

void read_batch_extras(const Field& extras, jobs::BatchRecord& batch) {
  for (const std::string_view key : extras.keys()) {
    if (key != "models" && key != "task") {
      extras[key].complain("is unknown; the options of a batch are models and task");
    }
  }
  batch.models = extras["models"].text().value_or("agreeing");
  if (batch.models != "agreeing" && batch.models != "any" && batch.models != "best") {
    extras["models"].complain("must be agreeing, any or best");
  }
  if (!extras["task"].exists()) { return; }
  batch.task = sheet::task_json(sheet::read_task(extras["task"]));
  if (openai::batch_format(batch.endpoint) != openai::ApiFormat::Chat) {
    extras["task"].complain("needs the endpoint /v1/chat/completions");
  }
}

}  // namespace

Result<jobs::BatchRecord, openai::ApiError> read_batch_order(std::string_view body,
                                                             std::int64_t now) {
  openai::JsonReader reader(body, kOrderLimits);
  reader.refuse_nul();
  const Field root = reader.root();
  jobs::BatchRecord batch;
  batch.input_file_id = root["input_file_id"].text().value_or("");
  if (batch.input_file_id.empty()) {
    root["input_file_id"].complain("must be the id of a file that was uploaded to /v1/files");
  }
  batch.endpoint = root["endpoint"].text().value_or("");
  if (!openai::batch_format(batch.endpoint)) {
    root["endpoint"].complain(
        "must be /v1/chat/completions, /v1/responses, /v1/completions or /v1/embeddings");
  }
  batch.created_at = now;
  batch.expires_at = now + read_window_seconds(root["completion_window"]);
  batch.metadata = read_batch_metadata(root["metadata"]);
  batch.keep_seconds = read_keep_seconds(root["output_expires_after"]);
  read_batch_extras(root["murmur"], batch);
  if (const auto& problem = reader.problem()) {
    return openai::ApiError{
        .message = problem->message, .param = problem->path, .code = "invalid_value"};
  }
  return batch;
}

}  // namespace murmur::http
