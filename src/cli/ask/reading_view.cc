#include "cli/ask/reading_view.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <chrono>

#include "answers/reading/table/word/translations.h"
#include "api/attachments/reading_json.h"
#include "base/say.h"
#include "cli/ask/node_request.h"
#include "cli/ask/proposal_board.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"
#include "cli/terminal/units.h"
#include "server/admin/cluster_json.h"

namespace murmur::cli {
namespace {

constexpr std::size_t kReadersShownMax = 256;

/// Returns "part 3" or "parts 3-5, 9". Requires at least one.
std::string part_ranges(const std::set<std::uint32_t>& parts) {
  std::string text;
  for (const std::uint32_t part : parts) {
    if (!parts.contains(part - 1)) {
      text += (text.empty() ? "" : ", ") + std::to_string(part);
    } else if (!parts.contains(part + 1)) {
      text += "-" + std::to_string(part);
    }
  }
  return (parts.size() == 1 ? "part " : "parts ") + text;
}

}  // namespace

void ReadingBoard::note(const moa::ReadingProgress& progress, Duration elapsed) {
  using enum moa::ReadingProgress::State;
  last_ = progress;
  last_at_ = elapsed;
  if (!progress.passages.empty()) { passages_ = progress.passages; }
  if (progress.state == Reading) { writer_.clear(); }
  if (readers_.size() >= kReadersShownMax && !readers_.contains(progress.node)) { return; }
  Reader& reader = readers_[progress.node];
  for (const std::uint32_t part : progress.at) {
    if (progress.state == Reading) {
      reader.at.insert(part);
    } else {
      reader.at.erase(part);
    }
  }
  if (progress.state == Read) { reader.read += progress.at.size(); }
}

void ReadingBoard::note_writer(const ProposalProgress& progress) {
  const std::string delay = delay_text(progress);
  writer_.clear();
  if (progress.state != "pending") { return; }
  writer_ = one_line(progress.node + " " + (delay.empty() ? "writes" : delay));
}

std::string ReadingBoard::headline(Duration elapsed) const {
  std::string line = spinner_frame(to_seconds(elapsed));
  line += last_.parts_read > 0 ? " read " + std::to_string(last_.parts_read) + " of " : " reading ";
  line += counted(last_.parts_planned, "part");
  if (last_.parts_planned < last_.parts) {
    line += " (" + std::to_string(last_.parts) + " in all)";
  }
  const Duration left = last_.left.value_or(Duration{0}) - (elapsed - last_at_);
  if (left < std::chrono::seconds(1)) { return line + ", " + seconds_text(elapsed); }
  const auto seconds = std::chrono::round<std::chrono::seconds>(left);
  const bool is_short = seconds < std::chrono::minutes(1);
  return line + ", about " +
         (is_short ? std::to_string(seconds.count()) + " s" : seconds_text(seconds)) + " left";
}

std::vector<std::string> ReadingBoard::lines(std::size_t columns, std::size_t rows,
                                             Duration elapsed) const {
  std::vector<std::string> lines{headline(elapsed)};
  for (const auto& [node, reader] : readers_) {
    const std::string work = reader.at.empty() ? " has read " + std::to_string(reader.read)
                                               : " reads " + part_ranges(reader.at);
    lines.push_back("  " + one_line(node) + work);
  }
  if (!writer_.empty()) { lines.push_back("  " + writer_); }
  if (!passages_.empty()) { lines.emplace_back("Passages found:"); }
  for (const moa::Citation& passage : passages_) {
    lines.push_back("  " + one_line(openai::place_of(passage)));
    lines.push_back("    \"" + one_line(passage.quote) + "\"");
  }
  lines.resize(std::min(lines.size(), std::max<std::size_t>(rows, 2) - 1));
  for (std::string& line : lines) { line = cut_end(line, std::max<std::size_t>(columns, 2) - 1); }
  return lines;
}

void ReadingView::on_reading(const moa::ReadingProgress& progress, Duration elapsed) {
  if (phase_ == Phase::Answering || !errors_.is_terminal()) { return; }
  const bool is_first = phase_ == Phase::Waiting;
  if (is_first) { inner_.make_room(); }
  phase_ = Phase::Reading;
  board_.note(progress, elapsed);
  if (is_first) { on_tick(elapsed); }
}

void ReadingView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (phase_ != Phase::Reading) { inner_.on_proposal(piece, elapsed); }
}

void ReadingView::on_progress(const ProposalProgress& progress, Duration elapsed) {
  if (phase_ != Phase::Reading) {
    inner_.on_progress(progress, elapsed);
  } else if (progress.layer == 0) {
    board_.note_writer(progress);
  }
}

void ReadingView::on_thought(Duration elapsed) {
  errors_.write(block_.erase());
  phase_ = Phase::Answering;
  inner_.on_thought(elapsed);
}

void ReadingView::on_text(std::string_view text, Duration elapsed) {
  errors_.write(block_.erase());
  phase_ = Phase::Answering;
  inner_.on_text(has_documents_ ? without_controls(text) : text, elapsed);
}

void ReadingView::on_tick(Duration elapsed) {
  if (phase_ != Phase::Reading) { return inner_.on_tick(elapsed); }
  const Output::Size size = errors_.size();
  errors_.write(block_.draw(board_.lines(size.columns, size.rows, elapsed)));
}

void ReadingView::on_end() {
  errors_.write(block_.erase());
  inner_.on_end();
}

namespace {

/// Breaks a text into indented lines, so that no quotation can pose as a line of ours.
std::string indented(const std::string& text, std::size_t columns) {
  const std::string indent(4, ' ');
  const std::size_t room = columns > 2 * indent.size() ? columns - indent.size() : columns;
  WordWrap wrap;
  std::string wrapped = wrap.add(one_line(text), room);
  wrapped += wrap.finish(room);
  return indent + boost::replace_all_copy(wrapped, "\n", "\n" + indent) + "\n";
}

std::string supervisor_line(const moa::Supervision& it) {
  return one_line("Supervised by " + it.node + " (" + it.model + ") in " +
                  counted(it.rounds, "round") + "; it read " +
                  std::to_string(it.usage.prompt_tokens) + " tokens and wrote " +
                  std::to_string(it.usage.completion_tokens)) +
         ".\n";
}

}  // namespace

std::string reading_text(const moa::ReadingReport& report, std::size_t columns,
                         bool is_for_person) {
  const std::string language = is_for_person ? report.language : "";
  std::string text;
  if (!report.citations.empty()) {
    text.append(openai::title_of_citations(report, language)).append("\n");
  }
  for (const moa::Citation& citation : report.citations) {
    text += "  " + one_line(openai::place_of(citation, language)) + "\n";
    text += indented("\"" + citation.quote + "\"", columns);
  }
  if (report.parts_read > 0) { text += one_line(openai::coverage_of(report, language)) + "\n"; }
  if (report.supervisor) { text += supervisor_line(*report.supervisor); }
  for (const Sentence& note : report.notes) {
    text += one_line(table::translated("Note: {0}", {note}, language)) + "\n";
  }
  return text;
}

std::vector<Sentence> remarks_on(const Answer& answer) {
  std::vector<Sentence> remarks = answer.report ? answer.report->remarks : std::vector<Sentence>();
  if (answer.report) {
    remarks.insert(remarks.begin(), answer.report->checks.begin(), answer.report->checks.end());
  }
  std::erase_if(remarks, [](const Sentence& remark) { return remark.empty(); });
  return remarks;
}

bool is_about_cluster(const Sentence& remark) {
  constexpr SentenceCode<2> kAway = "better_member_away";
  return remark == kShutOut ||
         (remark.coded() != nullptr && remark.coded()->wording == kAway.wording);
}

namespace {

Result<http::ClusterView> quick_view(AskPlace place, const NodeAddress& node) {
  constexpr Duration kTimeout = std::chrono::seconds(1);
  net::HttpClient client =
      client_of(place.context, node, {.connect = kTimeout, .silence = kTimeout});
  const auto json = fetch_json(place, client, with_key({.target = "/murmur/peers"}, node));
  if (!json) { return Error{json.error().message}; }
  return http::read_cluster(*json);
}

}  // namespace

bool is_shut_out(AskPlace place, const NodeAddress& node, const Answer& answer) {
  if (!answer.report || answer.report->path != "alone") { return false; }
  const Result<http::ClusterView> view = quick_view(place, node);
  return view && view->missed_key_change;
}

std::map<std::string, std::string> names_for_people(AskPlace place, const NodeAddress& node) {
  std::map<std::string, std::string> names;
  const Result<http::ClusterView> view = quick_view(place, node);
  if (!view) { return names; }
  for (const auto* list : {&view->members, &view->away}) {
    for (const http::PeerView& it : *list) {
      if (!it.display_name.empty() && it.display_name != it.name) {
        names[it.name] = one_line(it.display_name);
      }
    }
  }
  return names;
}

}  // namespace murmur::cli
