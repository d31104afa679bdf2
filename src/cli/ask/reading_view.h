#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "answers/trace/reading_report.h"
#include "base/say.h"
#include "base/time.h"
#include "cli/ask/answer_reader.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/node_address.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// Knows which node reads which parts of the documents, and returns the lines that show it.
class ReadingBoard {
 public:
  /// `elapsed` counts from the question.
  void note(const moa::ReadingProgress& progress, Duration elapsed);
  /// Records the state of the node that writes the answer.
  void note_writer(const ProposalProgress& progress);

  /// Returns at most `rows` lines, each narrower than `columns`.
  [[nodiscard]] std::vector<std::string> lines(std::size_t columns, std::size_t rows,
                                               Duration elapsed) const;

 private:
  struct Reader {
    std::set<std::uint32_t> at;
    std::size_t read = 0;
  };
  [[nodiscard]] std::string headline(Duration elapsed) const;

  std::map<std::string, Reader> readers_;
  moa::ReadingProgress last_;
  std::vector<moa::Citation> passages_;  // of the latest search
  Duration last_at_{0};
  std::string writer_;  // its line; empty: nobody writes
};

/// Shows the reading of documents on a terminal, and leaves everything else to another view.
class ReadingView final : public AnswerView {
 public:
  /// `inner` and `errors` must outlive this object. `has_documents` removes control characters
  /// from the answer, which may repeat those of a document.
  ReadingView(AnswerView& inner, Output& errors, bool has_documents)
      : inner_(inner),
        errors_(errors),
        has_documents_(has_documents) {}

  void on_reading(const moa::ReadingProgress& progress, Duration elapsed) override;
  void on_proposal(const ProposalPiece& piece, Duration elapsed) override;
  void on_progress(const ProposalProgress& progress, Duration elapsed) override;
  void on_thought(Duration elapsed) override;
  void on_text(std::string_view text, Duration elapsed) override;
  void on_tick(Duration elapsed) override;
  void on_end() override;

 private:
  enum class Phase { Waiting, Reading, Answering };

  AnswerView& inner_;
  Output& errors_;
  bool has_documents_;
  Phase phase_ = Phase::Waiting;
  ReadingBoard board_;
  LiveBlock block_;
};

/// Returns the sources of an answer, how much was read by whom, and the notes. The lines are safe
/// for a terminal of `columns` columns. They are in English for a program.
[[nodiscard]] std::string reading_text(const moa::ReadingReport& report, std::size_t columns,
                                       bool is_for_person = false);

inline constexpr std::string_view kRerankerHint =
    "\"murmur pull reranker\" gets a small model that finds passages better";
/// Returns whether nothing was found by a search without a reranker.
[[nodiscard]] inline bool misses_reranker(const moa::ReadingReport& report) {
  return !report.found && report.way == "lookup" && report.reranker.empty() &&
         report.embedder.empty();
}

/// Returns the node's reasons to doubt an answer. Their text is not safe
/// to print.
[[nodiscard]] std::vector<Sentence> remarks_on(const Answer& answer);

/// Returns whether a remark is likely to hold for the next answers, too.
[[nodiscard]] bool is_about_cluster(const Sentence& remark);

inline constexpr const char* kShutOut =
    "this device is alone, because the others have another key; see murmur peers";
/// Returns whether the node answered alone, and has missed a change of its cluster's key. Asks it.
[[nodiscard]] bool is_shut_out(AskPlace place, const NodeAddress& node, const Answer& answer);

/// Returns the names for Output::rename_devices(); none if the node does not tell them at once.
[[nodiscard]] std::map<std::string, std::string> names_for_people(AskPlace place,
                                                                  const NodeAddress& node);

}  // namespace murmur::cli
