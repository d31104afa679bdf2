// The input file of a batch. The first byte of an input chooses the endpoint.
#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/batches/batch_line.h"
#include "base/result.h"
#include "pieces.h"

namespace {

namespace fuzz = murmur::fuzz;
namespace openai = murmur::openai;

constexpr std::array kEndpoints{"/v1/chat/completions", "/v1/responses", "/v1/completions",
                                "/v1/embeddings"};

/// Returns a result for the line, in which a good line's body serves as the answer.
std::string result_for(const openai::BatchLine& line) {
  const openai::ResultHead head{"batch_1", line.number, line.custom_id};
  if (line.error) { return error_line(head, *line.error); }
  MURMUR_ASSERT(!line.custom_id.empty());
  (void)openai::answer_text(line.body);
  return result_line(head, {.body = line.body, .member = "a", .model = line.custom_id});
}

std::vector<std::string> results_of(const char* endpoint, std::string_view file,
                                    const std::vector<std::string_view>& pieces) {
  openai::BatchReader reader(endpoint);
  for (const std::string_view piece : pieces) { reader.add(piece); }
  reader.finish();
  if (const auto& failure = reader.failure()) { return {failure->code}; }
  std::vector<std::string> results;
  std::set<std::string> ids;
  while (const auto line = reader.next()) {
    MURMUR_ASSERT(line->custom_id.empty() || ids.insert(line->custom_id).second);
    if (!line->error) {
      const std::string_view text = file.substr(line->offset, line->bytes);
      MURMUR_ASSERT(openai::parse_batch_line(text, 1, endpoint).body == line->body);
    }
    const std::string& result = results.emplace_back(result_for(*line));
    MURMUR_ASSERT(result.find_first_of("\r\n") == std::string::npos);
    MURMUR_ASSERT(fuzz::json_of(result).has_value());
  }
  MURMUR_ASSERT(!results.empty());
  return results;
}

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) { return 0; }
  const char* const endpoint = kEndpoints.at(data[0] % kEndpoints.size());
  const std::string file(data + 1, data + size);
  MURMUR_ASSERT(results_of(endpoint, file, {file}) ==
                results_of(endpoint, file, fuzz::pieces_of(file, size)));
  return 0;
}
