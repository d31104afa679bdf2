#include "api/attachments/reading_json.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "answers/reading/table/word/translations.h"
#include "api/attachments/markup_filter.h"
#include "api/chat/run_report.h"
#include "api/json/json_members.h"
#include "api/json/json_writer.h"
#include "api/json/sentence_json.h"
#include "base/mime.h"
#include "base/text.h"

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
  member("unsure", citation.is_unsure);
};
constexpr auto kLineMembers = [](auto& line, const auto& member) { member("cells", line.cells); };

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
  member("result", report.result, kLineMembers);
  member("other_result", report.other_result, kLineMembers);
  member_or_null(member, "embedder", report.embedder);
  member_or_null(member, "language", report.language);
};
/// All but `state` and `at`.
constexpr auto kProgressMembers = [](auto& progress, const auto& member) {
  member("node", progress.node);
  member("parts", progress.parts);
  member("parts_read", progress.parts_read);
  member("parts_planned", progress.parts_planned);
  member("left_ms", progress.left);
  member("passages", progress.passages, kCitationMembers);
};

}  // namespace

std::string murmur_json(const moa::RunTrace* trace, const moa::ReadingReport* reading) {
  if (reading == nullptr) { return trace == nullptr ? "" : trace_json(*trace); }
  JsonWriter out;
  kReadingMembers(*reading, MemberWriter{out.begin_object()});
  const std::string& language = reading->language;
  out.key("translated").begin_object().member("title", title_of_citations(*reading, language));
  out.member("coverage", coverage_of(*reading, language)).key("places").begin_array();
  for (const moa::Citation& it : reading->citations) { out.value(place_of(it, language)); }
  out.end_array().key("notes").begin_array();
  for (const Sentence& it : reading->notes) { out.value(table::translated(it, language)); }
  out.end_array().end_object().end_object();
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
  auto note = report.notes.begin();
  for (const Field& it : reading["notes_coded"].items(report.notes.size())) {
    *note++ = read_sentence(it);
  }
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
    read.at.push_back(part.count(0, UINT32_MAX).value_or(0));
  }
  return read;
}

namespace {

constexpr std::string_view kSourcesTitle = "Sources:";
constexpr std::string_view kClosestTitle = "Closest passages:";
constexpr std::string_view kNotePrefix = "Note: ";

bool is_coverage(std::string_view line) {
  for (const std::string_view words : {"Read ", " of "}) {
    if (!line.starts_with(words)) { return false; }
    line.remove_prefix(words.size());
    const std::size_t digits = line.find_first_not_of("0123456789");
    if (digits == 0 || digits == std::string_view::npos) { return false; }
    line.remove_prefix(digits);
  }
  return line.starts_with(" part") && line.ends_with('.');
}

bool is_sources_text(std::string_view text) {
  std::string_view line = take_before(text, "\n");
  if (line == kSourcesTitle || line == kClosestTitle) {
    do { line = take_before(text, "\n"); } while (line.starts_with('['));
  }
  if (!is_coverage(line)) { return false; }
  while (text.starts_with(kNotePrefix)) { take_before(text, "\n"); }
  return text.empty();
}

}  // namespace

std::string place_of(const moa::Citation& citation, std::string_view language) {
  const auto with = [&](std::string_view words, const auto& value) {
    return table::translated(words, {Sentence(citation.file), sentence_value(value)}, language);
  };
  Sentence place =
      citation.heading.empty() ? citation.file : with("{0}, under {1}", citation.heading);
  if (citation.line > 0) { place = with("{0}, line {1}", citation.line); }
  if (citation.page > 0) { place = with("{0}, page {1}", citation.page); }
  return table::translated(citation.is_unsure ? "{0} (recognition unsure)" : "{0}", {place},
                           language);
}

std::string coverage_of(const moa::ReadingReport& report, std::string_view language) {
  std::string text =
      table::translated(report.parts == 1 ? "Read {0} of {1} part" : "Read {0} of {1} parts",
                        {report.parts_read, report.parts}, language);
  if (report.readers.size() < 2) { return text + '.'; }
  std::string_view separator = ": ";
  for (const moa::ReaderShare& reader : report.readers) {
    text.append(separator).append(reader.node).append(" ").append(std::to_string(reader.parts));
    separator = ", ";
  }
  return text + '.';
}

std::string title_of_citations(const moa::ReadingReport& report, std::string_view language) {
  return table::translated(report.found ? kSourcesTitle : kClosestTitle, {}, language);
}

std::string sources_text(const moa::ReadingReport& report) {
  const bool is_bare =
      report.way == "rewrite" || (report.found && report.citations.empty() &&
                                  (report.way == "whole" || report.way == "lookup"));
  if (is_bare && report.notes.empty()) { return {}; }
  std::string text = "\n\n";
  if (!report.citations.empty()) { text.append(title_of_citations(report)).append("\n"); }
  std::size_t number = 0;
  for (const moa::Citation& citation : report.citations) {
    text += "[" + std::to_string(++number) + "] " + escaped_markup(place_of(citation)) + ": \"" +
            escaped_markup(citation.quote) + "\"\n";
  }
  text += escaped_markup(coverage_of(report));
  for (const Sentence& note : report.notes) {
    text.append("\n").append(kNotePrefix).append(escaped_markup(note));
  }
  return text;
}

std::string_view without_sources(std::string_view answer) {
  const std::string_view text = answer.substr(0, answer.find_last_not_of(" \r\n") + 1);
  const std::size_t start = text.rfind("\n\n");
  const bool has_sources = start != text.npos && is_sources_text(text.substr(start + 2));
  return has_sources ? answer.substr(0, start) : answer;
}

std::uint64_t count_code_points(std::string_view text) {
  const auto begins_one = [](char byte) { return (static_cast<unsigned char>(byte) >> 6U) != 2; };
  return static_cast<std::uint64_t>(std::ranges::count_if(text, begins_one));
}

namespace {

/// Returns the byte of `sent` that has become the one at `place` of `text`. The two differ only in
/// white space, and in characters that `text` lacks.
std::size_t place_in_sent(std::string_view text, std::size_t place, std::string_view sent) {
  std::size_t at = 0;
  for (std::size_t from = 0; from <= place && from < text.size();) {
    const std::string_view sign = text.substr(from, first_code_point(text.substr(from)).size);
    from += sign.size();
    if (trimmed(sign).empty()) { continue; }
    at = std::min(sent.find(sign, at), sent.size());
    if (from <= place) { at = std::min(at + sign.size(), sent.size()); }
  }
  return at;
}

}  // namespace

void place_quotation(NativeCitation& citation, std::string_view text, std::string_view sent,
                     std::span<const std::size_t> blocks) {
  moa::Citation& cited = citation.cited;
  // The text around it tells a quotation from its repetitions.
  std::size_t begin = text.find(cited.before + cited.quote + cited.after);
  begin = begin == text.npos ? text.find(cited.quote) : begin + cited.before.size();
  if (begin == text.npos || cited.quote.empty()) { return; }
  std::size_t end = begin + cited.quote.size();
  if (!sent.empty()) {
    end = place_in_sent(text, end - 1, sent);
    end += first_code_point(sent.substr(end)).size;
    begin = place_in_sent(text, begin, sent);
    text = sent;
  }
  citation.counts_blocks = !blocks.empty();
  if (blocks.empty()) {
    citation.begin = count_code_points(text.substr(0, begin));
    citation.end = count_code_points(text.substr(0, end));
  } else {
    citation.begin =
        static_cast<std::size_t>(std::ranges::upper_bound(blocks, begin) - blocks.begin()) - 1;
    citation.end = static_cast<std::size_t>(std::ranges::lower_bound(blocks, end) - blocks.begin());
    begin = blocks[citation.begin];
    end = citation.end < blocks.size() ? blocks[citation.end] - 2 : text.size();
  }
  cited.quote = text.substr(begin, end - begin);
}

void write_location(JsonWriter& out, const NativeCitation& citation) {
  const moa::Citation& cited = citation.cited;
  const std::string unit = citation.counts_blocks ? "block" : "char";
  const char* const type = citation.counts_blocks ? "content_block_location" : "char_location";
  out.begin_object().member("type", cited.page > 0 ? "page_location" : type);
  out.member("cited_text", cited.quote).member("file_id", citation.file_id);
  out.member("document_index", std::uint64_t{citation.file_index});
  out.member("document_title", cited.file);
  if (cited.page > 0) {
    out.member("start_page_number", cited.page).member("end_page_number", cited.page + 1);
  } else {
    out.member("start_" + unit + "_index", std::uint64_t{citation.begin});
    out.member("end_" + unit + "_index", std::uint64_t{citation.end});
  }
  out.end_object();
}

void write_annotation(JsonWriter& out, const NativeCitation& citation) {
  out.begin_object().member("type", "file_citation").member("file_id", citation.file_id);
  out.member("filename", citation.cited.file);
  out.member("index", std::uint64_t{citation.answer_end}).end_object();
}

}  // namespace murmur::openai
