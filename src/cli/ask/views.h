#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/ask/answer_reader.h"
#include "cli/ask/proposal_board.h"
#include "cli/terminal/formula_text.h"
#include "cli/terminal/layout.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// For a terminal: one live line per proposer, then the streamed answer.
class LiveView : public AnswerView {
 public:
  /// `output` must outlive this object. `layers` and `seats` are as in ProposalBoard; with 0
  /// `seats` there is only a spinner until the first proposal or the answer begins.
  LiveView(Output& output, std::uint32_t layers, std::size_t seats);

  void on_proposal(const ProposalPiece& piece, Duration elapsed) override;
  void on_progress(const ProposalProgress& progress, Duration elapsed) override;
  void on_thought(Duration elapsed) override;
  void make_room() override;
  void on_text(std::string_view text, Duration elapsed) override;
  void on_tick(Duration elapsed) override;
  void on_end() override;

 private:
  void begin_layer(std::uint32_t layer, Duration elapsed);
  void write_answer(const std::string& text);
  void draw(Duration elapsed);
  void close_layer(Duration elapsed);

  Output& output_;
  ProposalBoard board_;
  LiveBlock block_;
  FormulaText formulas_;
  WordWrap wrap_;
  std::string delay_;  // of a node that answers alone; see delay_text()
  bool shows_proposals_;
  bool answering_ = false;
  bool at_line_start_ = true;
  Duration drawn_at_{-1};
  Duration text_at_{0};  // when the last piece of the answer came
};

/// For outputs other than a terminal, without a live display. Writes a layer's proposals after it
/// has ended, if requested, and then the streamed answer.
class PlainView : public AnswerView {
 public:
  /// `output` must outlive this object.
  PlainView(Output& output, std::uint32_t layers, std::size_t seats);

  void on_progress(const ProposalProgress& progress, Duration elapsed) override {
    board_.note(progress, elapsed);
  }
  void on_proposal(const ProposalPiece& piece, Duration elapsed) override;
  void on_text(std::string_view text, Duration elapsed) override;
  void on_end() override;

 private:
  void write_proposals();

  Output& output_;
  ProposalBoard board_;
  bool shows_proposals_;
  bool answering_ = false;
  bool at_line_start_ = true;
};

/// For --json: shows only a spinner, on standard error if that is a terminal.
class QuietView : public AnswerView {
 public:
  /// `errors` must outlive this object.
  explicit QuietView(Output& errors) : errors_(errors) {}

  void make_room() override { on_end(); }
  void on_tick(Duration elapsed) override;
  void on_end() override;

 private:
  Output& errors_;
  LiveBlock block_;
};

/// Returns a table of all generations of a run, followed by the reasons for failed ones. Empty if
/// the answer has no report.
[[nodiscard]] std::string report_table(const Answer& answer, std::size_t columns);

/// Returns everything about an answer: the text of each proposal, the table and the summary.
[[nodiscard]] std::string trace_text(const Answer& answer, std::size_t columns);

/// Returns one line with the asked node's own proposal, if that is not the answer.
[[nodiscard]] std::string alone_line(const Answer& answer);

/// Returns one line that says how many agree, if a vote has settled the answer; else nothing.
[[nodiscard]] std::string vote_line(const Answer& answer);

/// Returns one line: path, reason, latency, ttft, bytes between nodes.
[[nodiscard]] std::string summary_line(const Answer& answer);

/// The requested values, for what the node's report does not contain.
struct AskedFor {
  std::optional<std::uint32_t> layers;
  std::optional<std::uint32_t> fan_out;
  std::optional<std::uint32_t> nodes;
};

/// Returns the object that --json prints, without a line feed: answer, path, reason, layers,
/// fan_out, nodes, proposals[], aggregations[], aggregation, omitted, reading, usage,
/// bytes_sent, bytes_received, latency_ms, ttft_ms.
[[nodiscard]] std::string answer_json(const Answer& answer, const AskedFor& asked);

}  // namespace murmur::cli
