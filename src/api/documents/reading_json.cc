#include "api/documents/reading_json.h"

#include <algorithm>
#include <array>

#include "api/chat/run_report.h"
#include "api/json/json_members.h"
#include "api/json/member_edit.h"

namespace murmur::openai {
namespace {

/// In the order of moa::ReadingProgress::State.
constexpr std::array<std::string_view, 3> kReadingStates{"reading", "read", "stopped"};

/// Writes a member as null if it is 0 or empty.
template <class Value>
void member_or_null(const MemberWriter& member, std::string_view name, const Value& value) {
  if (value == Value{}) {
    member.out.key(name).null();
  } else {
    member(name, value);
  }
}
template <class Value>
void member_or_null(const MemberReader& member, std::string_view name, Value& value) {
  member(name, value);
}

constexpr auto kCitationMembers = [](auto& citation, const auto& member) {
  member("file", citation.file);
  member_or_null(member, "page", citation.page);
  member_or_null(member, "line", citation.line);
  member_or_null(member, "heading", citation.heading);
  member("quote", citation.quote);
  member("before", citation.before);
  member("after", citation.after);
};
constexpr auto kReaderMembers = [](auto& reader, const auto& member) {
  member("node", reader.node);
  member("parts", reader.parts);
};
constexpr auto kSupervisorMembers = [](auto& supervisor, const auto& member) {
  member("node", supervisor.node);
  member("model", supervisor.model);
  member("prompt_tokens", supervisor.usage.prompt_tokens);
  member("completion_tokens", supervisor.usage.completion_tokens);
  member("rounds", supervisor.rounds);
};
constexpr auto kReadingMembers = [](auto& report, const auto& member) {
  member("way", report.way);
  member("found", report.found);
  member("parts", report.parts);
  member("parts_read", report.parts_read);
  member("tokens", report.tokens);
  member("tokens_read", report.tokens_read);
  member("reading_ms", report.reading_time);
  member("readers", report.readers, kReaderMembers);
  member_or_null(member, "reranker", report.reranker);
  member("supervisor", report.supervisor, kSupervisorMembers);
  member("citations", report.citations, kCitationMembers);
  member("notes", report.notes);
  member("opening", report.opening);
};
/// All but `state` and `at`.
constexpr auto kProgressMembers = [](auto& progress, const auto& member) {
  member("node", progress.node);
  member("parts", progress.parts);
  member("parts_read", progress.parts_read);
  member("parts_planned", progress.parts_planned);
  member("left_ms", progress.left);
};

}  // namespace

std::string murmur_json(const moa::RunTrace* trace, const moa::ReadingReport* reading) {
  if (reading == nullptr) { return trace == nullptr ? "" : trace_json(*trace); }
  JsonWriter out;
  MemberWriter{out}.write_object(*reading, kReadingMembers);
  return MemberEdit()
      .set("reading", out.take())
      .apply(trace == nullptr ? "{}" : trace_json(*trace));
}

std::string murmur_json(const moa::ReadingProgress& progress) {
  JsonWriter out;
  out.begin_object().key("reading_progress").begin_object();
  kProgressMembers(progress, MemberWriter{out});
  out.member("state", kReadingStates.at(static_cast<std::size_t>(progress.state)));
  out.key("at").begin_array();
  for (const std::uint32_t part : progress.at) { out.value(part); }
  return out.end_array().end_object().end_object().take();
}

std::string news_chunk(const CompletionHead& head, std::string_view murmur) {
  return MemberEdit().set("murmur", murmur).apply(delta_chunk(head, {}));
}

moa::ReadingReport read_reading_report(const Field& reading) {
  moa::ReadingReport report;
  kReadingMembers(report, MemberReader{reading});
  return report;
}

moa::ReadingProgress read_reading_progress(const Field& progress) {
  moa::ReadingProgress read;
  kProgressMembers(read, MemberReader{progress});
  const auto* const state =
      std::ranges::find(kReadingStates, progress["state"].text().value_or(""));
  if (state != kReadingStates.end()) {
    read.state = static_cast<moa::ReadingProgress::State>(state - kReadingStates.begin());
  }
  for (const Field& part : progress["at"].items(progress["at"].size())) {
    read.at.push_back(static_cast<std::uint32_t>(part.whole_number(0, UINT32_MAX).value_or(0)));
  }
  return read;
}

}  // namespace murmur::openai
