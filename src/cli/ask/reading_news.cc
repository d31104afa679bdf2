#include "cli/ask/reading_news.h"

#include <limits>

#include "json/json_members.h"

namespace murmur::cli {
namespace {

constexpr auto kCitationMembers = [](auto& citation, const auto& member) {
  member("file", citation.file);
  member("page", citation.page);
  member("line", citation.line);
  member("heading", citation.heading);
  member("quote", citation.quote);
};
constexpr auto kShareMembers = [](auto& share, const auto& member) {
  member("node", share.node);
  member("parts", share.parts);
};
constexpr auto kSupervisionMembers = [](auto& supervision, const auto& member) {
  member("node", supervision.node);
  member("model", supervision.model);
  member("prompt_tokens", supervision.usage.prompt_tokens);
  member("completion_tokens", supervision.usage.completion_tokens);
  member("rounds", supervision.rounds);
};

}  // namespace

std::optional<Reading> parse_reading(const openai::Field& field) {
  if (!field.is_object()) { return std::nullopt; }
  const openai::MemberReader member{field};
  moa::ReadingReport report;
  member("way", report.way);
  member("found", report.found);
  member("parts", report.parts);
  member("parts_read", report.parts_read);
  member("readers", report.readers, kShareMembers);
  member("reranker", report.reranker);
  member("supervisor", report.supervisor, kSupervisionMembers);
  member("citations", report.citations, kCitationMembers);
  member("notes", report.notes);
  return Reading{std::move(report), field.json()};
}

std::optional<moa::ReadingProgress> parse_reading_progress(const openai::Field& field) {
  if (!field.is_object()) { return std::nullopt; }
  const openai::MemberReader member{field};
  moa::ReadingProgress progress;
  member("node", progress.node);
  member("parts", progress.parts);
  member("parts_read", progress.parts_read);
  member("parts_planned", progress.parts_planned);
  member("left_ms", progress.left);
  std::string state;
  member("state", state);
  using enum moa::ReadingProgress::State;
  if (state != "reading") { progress.state = state == "read" ? Read : Stopped; }
  for (const openai::Field& part : field["at"].items(field["at"].size())) {
    const auto number = part.whole_number(1, std::numeric_limits<std::uint32_t>::max());
    if (number) { progress.at.push_back(static_cast<std::uint32_t>(*number)); }
  }
  return progress;
}

}  // namespace murmur::cli
