#include "cli/ask/views.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_writer.h"
#include "base/say.h"
#include "base/text.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/units.h"

namespace murmur::cli {
namespace {

// Faster updates are not visible, and would fill a slow connection to the terminal.
constexpr Duration kRedrawEvery = std::chrono::milliseconds(50);
// After this time, an incomplete word of a slow writer is shown.
constexpr Duration kWordHeldMax = std::chrono::seconds(1);
// A shorter wait needs no explanation.
constexpr Duration kExplainAfter = std::chrono::seconds(2);

std::string waiting_line(Duration elapsed) {
  return spinner_frame(to_seconds(elapsed)) + " " + seconds_text(elapsed);
}

}  // namespace

LiveView::LiveView(Output& output, std::uint32_t layers, std::size_t seats)
    : output_(output),
      board_(layers, seats),
      shows_proposals_(seats > 0) {}

void LiveView::draw(Duration elapsed) {
  drawn_at_ = elapsed;
  if (!shows_proposals_) {
    const bool explains = !delay_.empty() && elapsed >= kExplainAfter;
    const std::string line = waiting_line(elapsed) + (explains ? ", the model " + delay_ : "");
    output_.write(
        block_.draw({cut_end(line, std::max<std::size_t>(output_.size().columns, 2) - 1)}));
    return;
  }
  output_.write(block_.draw(board_.lines(output_.size(), elapsed)));
}

void LiveView::close_layer(Duration elapsed) {
  output_.write(block_.draw(board_.final_lines(output_.size(), elapsed)));
  block_.keep();
}

/// Starts the layer unless it has already begun.
void LiveView::begin_layer(std::uint32_t layer, Duration elapsed) {
  shows_proposals_ = true;
  if (!board_.is_later(layer)) { return; }
  close_layer(elapsed);
  board_.next_layer(layer);
}

void LiveView::on_progress(const ProposalProgress& progress, Duration elapsed) {
  if (answering_) { return; }
  if (!shows_proposals_ && progress.layer == 0 &&
      (progress.busy || progress.prefill || progress.loading)) {
    delay_ = delay_text(progress);
    return;
  }
  begin_layer(progress.layer, elapsed);
  board_.note(progress, elapsed);
}

void LiveView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (answering_) { return; }
  begin_layer(piece.layer, elapsed);
  board_.add(piece, elapsed);
  if (elapsed - drawn_at_ >= kRedrawEvery) { draw(elapsed); }
}

void LiveView::on_thought(Duration /*elapsed*/) {
  if (answering_) { return; }
  shows_proposals_ = false;
  delay_ = "thinks";
}

void LiveView::make_room() {
  output_.write(block_.erase());
  shows_proposals_ = false;
}

void LiveView::on_text(std::string_view text, Duration elapsed) {
  if (!answering_) {
    answering_ = true;
    if (shows_proposals_) {
      close_layer(elapsed);
      output_.write("\n");
    } else {
      output_.write(block_.erase());
    }
  }
  text_at_ = elapsed;
  write_answer(wrap_.add(formulas_.add(without_controls(text)), output_.size().columns));
}

void LiveView::write_answer(const std::string& text) {
  if (text.empty()) { return; }
  output_.write(text);
  at_line_start_ = text.back() == '\n';
}

void LiveView::on_tick(Duration elapsed) {
  if (!answering_) { return draw(elapsed); }
  if (elapsed - text_at_ >= kWordHeldMax) { write_answer(wrap_.finish(output_.size().columns)); }
}

void LiveView::on_end() {
  write_answer(wrap_.add(formulas_.finish(), output_.size().columns));
  write_answer(wrap_.finish(output_.size().columns));
  if (!answering_) { output_.write(block_.erase()); }
  if (!at_line_start_) { output_.write("\n"); }
}

PlainView::PlainView(Output& output, std::uint32_t layers, std::size_t seats)
    : output_(output),
      board_(layers, seats),
      shows_proposals_(seats > 0) {}

void PlainView::write_proposals() {
  for (const std::string& line : board_.plain_lines()) { output_.write(line + "\n"); }
}

void PlainView::on_proposal(const ProposalPiece& piece, Duration elapsed) {
  if (answering_ || !shows_proposals_) { return; }
  if (board_.is_later(piece.layer)) {
    write_proposals();
    board_.next_layer(piece.layer);
  }
  board_.add(piece, elapsed);
}

void PlainView::on_text(std::string_view text, Duration /*elapsed*/) {
  if (!answering_) {
    answering_ = true;
    if (shows_proposals_) {
      write_proposals();
      output_.write("\n");
    }
  }
  if (text.empty()) { return; }
  output_.write(text);
  at_line_start_ = text.back() == '\n';
}

void PlainView::on_end() {
  if (!at_line_start_) { output_.write("\n"); }
}

void QuietView::on_tick(Duration elapsed) {
  if (errors_.is_terminal()) { errors_.write(block_.draw({waiting_line(elapsed)})); }
}

void QuietView::on_end() { errors_.write(block_.erase()); }

namespace {

std::string milliseconds_text(double milliseconds) {
  return milliseconds <= 0 ? "-" : seconds_text(from_seconds(milliseconds / 1e3));
}

std::vector<ColumnOf<openai::GenerationReport>> all_columns() {
  using enum Table::Align;
  using Report = openai::GenerationReport;
  return {
      {{"node", Left}, 0, [](const Report& it) { return it.node; }},
      {{"model", Left}, 0, [](const Report& it) { return it.model; }},
      {{"layer", Right},
       100,
       [](const Report& it) { return it.layer == 0 ? "-" : std::to_string(it.layer); }},
      {{"class", Left}, 100, [](const Report& it) { return it.job_class; }},
      {{"tokens", Right},
       0,
       [](const Report& it) { return it.tokens > 0 ? std::to_string(it.tokens) : "-"; }},
      {{"queue wait", Right},
       100,
       [](const Report& it) { return milliseconds_text(it.queue_wait_ms); }},
      {{"ttft", Right}, 0, [](const Report& it) { return milliseconds_text(it.ttft_ms); }},
      {{"tokens/s", Right}, 0, [](const Report& it) { return rate_text(it.tokens_per_s); }},
      {{"bytes", Right},
       100,
       [](const Report& it) {
         return it.own ? "-" : bytes_text(it.bytes_sent + it.bytes_received);
       }},
      {{"skill", Right},
       0,
       [](const Report& it) {
         return it.accuracy > 0 ? decimal(100 * it.accuracy, 0) + "%" : "-";
       }},
  };
}

std::string omitted_line(const openai::RunReport& report) {
  if (report.omitted == 0) { return {}; }
  return "and " + std::to_string(report.omitted) + " more, which the trace has no room for\n";
}

// Lists failures separately, because they are rare: a column would almost always say "done".
std::string mishaps(const std::vector<openai::GenerationReport>& generations) {
  std::string lines;
  for (const openai::GenerationReport& it : generations) {
    // The summary says if the answer was cut.
    const bool is_told = it.layer == 0 && it.outcome == "cut";
    if (it.outcome == "done" || is_told) { continue; }
    const std::string step = it.layer == 0 ? it.job_class : "layer " + std::to_string(it.layer);
    const std::string why = it.detail.empty() ? "" : ", " + it.detail;
    lines += one_line(it.node + " (" + step + "): " + it.outcome + why) + "\n";
  }
  return lines;
}

}  // namespace

std::string report_table(const Answer& answer, std::size_t columns) {
  if (!answer.report) { return {}; }
  std::vector<openai::GenerationReport> generations = answer.report->proposals;
  const bool were_chosen = std::ranges::any_of(
      generations, [](const openai::GenerationReport& proposal) { return proposal.accuracy > 0; });
  const auto& aggregations = answer.report->aggregations;
  generations.insert(generations.end(), aggregations.begin(), aggregations.end());
  auto shown = all_columns();
  if (!were_chosen) {
    std::erase_if(shown, [](const auto& it) { return it.column.heading == "skill"; });
  }
  return table_of(generations, shown, columns).render(columns) + omitted_line(*answer.report) +
         mishaps(generations);
}

std::string trace_text(const Answer& answer, std::size_t columns) {
  std::string texts;
  if (answer.report) {
    for (const openai::GenerationReport& proposal : answer.report->proposals) {
      const bool is_the_answer =
          answer.report->proposals.size() == 1 && proposal.text == answer.text;
      if (is_the_answer || trimmed(proposal.text).empty()) { continue; }
      WordWrap wrap;
      texts += "layer " + std::to_string(proposal.layer) + ", " + one_line(proposal.node) + ":\n";
      texts += wrap.add(without_controls(trimmed(proposal.text)), columns);
      texts += wrap.finish(columns) + "\n\n";
    }
  }
  return texts + report_table(answer, columns) + summary_line(answer) + "\n";
}

std::string alone_line(const Answer& answer) {
  if (!answer.report) { return {}; }
  for (const openai::GenerationReport& proposal : answer.report->proposals) {
    if (!proposal.own || proposal.layer != 1 || proposal.text.empty()) { continue; }
    if (proposal.text == answer.text) { return {}; }
    return one_line(proposal.node + " alone would have said: " + proposal.text);
  }
  return {};
}

std::string vote_line(const Answer& answer) {
  const auto& report = answer.report;
  if (!report || !report->vote || report->vote->sureness == "unsettled") { return {}; }
  return one_line(report->reason);
}

std::string summary_line(const Answer& answer) {
  std::string line;
  if (answer.report) {
    line = "path: " + answer.report->path;
    if (!answer.report->reason.empty()) { line += " (" + answer.report->reason + ")"; }
    line += "; ";
  }
  line += "latency " + seconds_text(answer.latency) + ", ttft " + seconds_text(answer.ttft);
  if (answer.report) {
    line += "; between nodes " + bytes_text(answer.report->bytes_sent) + " sent, " +
            bytes_text(answer.report->bytes_received) + " received";
  }
  if (answer.finish_reason == "length") { line += "; cut at its token limit"; }
  return one_line(line);
}

namespace {

using openai::JsonWriter;

void write_generation(JsonWriter& out, const openai::GenerationReport& generation) {
  const auto member = [&](std::string_view name, const auto& value) {
    const bool is_left_out = (name == "outcome" && generation.outcome.empty()) ||
                             (name == "detail" && generation.detail.empty());
    if (!is_left_out) { out.member(name, value); }
  };
  out.begin_object();
  openai::kFigures(generation, member);
  openai::kPartsOfProposal(generation, member);
  out.end_object();
}

/// Returns the last aggregation with its text, which the trace does not repeat: it is the answer.
/// The text stays empty if the answer is a proposal.
openai::GenerationReport aggregation_of(const openai::RunReport& report, std::string_view answer) {
  openai::GenerationReport aggregation = report.aggregations.back();
  if (report.path == "synthesis" || report.path == "alone") { aggregation.text = answer; }
  return aggregation;
}

void write_report(JsonWriter& out, const openai::RunReport& report, std::string_view answer) {
  out.member("run", report.run).member("path", report.path).member("reason", report.reason);
  out.member("kind", report.kind);
  openai::write_remarks(out, report.remarks, report.checks);
  if (report.vote) { openai::write_vote(out, *report.vote); }
  out.key("proposals").begin_array();
  for (const openai::GenerationReport& proposal : report.proposals) {
    write_generation(out, proposal);
  }
  out.end_array().key("aggregations").begin_array();
  for (const openai::GenerationReport& aggregation : report.aggregations) {
    const bool is_last = &aggregation == &report.aggregations.back();
    write_generation(out, is_last ? aggregation_of(report, answer) : aggregation);
  }
  out.end_array().key("aggregation");
  if (report.aggregations.empty()) {
    out.null();
  } else {
    write_generation(out, aggregation_of(report, answer));
  }
  out.member("omitted", report.omitted);
  out.member("bytes_sent", report.bytes_sent).member("bytes_received", report.bytes_received);
}

}  // namespace

std::string answer_json(const Answer& answer, const AskedFor& asked) {
  JsonWriter out;
  out.begin_object().member("answer", answer.text);
  if (!answer.reasoning.empty()) { out.member("reasoning", answer.reasoning); }
  out.member("finish_reason", answer.finish_reason);
  // A request for the local model alone has no run and no report.
  write_report(out, answer.report.value_or(openai::RunReport{.path = "local"}), answer.text);
  out.member("layers", asked.layers.value_or(answer.report ? answer.report->layers : 0));
  if (asked.fan_out) { out.member("fan_out", *asked.fan_out); }
  if (asked.nodes) { out.member("nodes", *asked.nodes); }
  if (answer.reading) { out.key("reading").raw(answer.reading->json); }
  if (answer.usage) {
    out.key("usage").begin_object();
    out.member("prompt_tokens", answer.usage->prompt_tokens);
    out.member("completion_tokens", answer.usage->completion_tokens);
    out.end_object();
  }
  out.member("latency_ms", to_milliseconds(answer.latency));
  out.member("ttft_ms", to_milliseconds(answer.ttft));
  out.end_object();
  return out.take();
}

}  // namespace murmur::cli
