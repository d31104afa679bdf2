#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/time.h"
#include "cli/ask/answer_reader.h"
#include "cli/terminal/output.h"

namespace murmur::cli {

/// Returns why a node has no text yet, such as "reads the prompt: 256 of 900 tokens"; empty if the
/// progress does not say so.
[[nodiscard]] std::string delay_text(const ProposalProgress& progress);

/// The state of the current layer: the proposers and their texts so far. Returns the lines that
/// show it, one per proposer.
class ProposalBoard {
 public:
  /// `layers` and `seats` (proposers per layer) are the requested numbers; 0 leaves them to the
  /// node, and the board then has as many seats as it has seen.
  ProposalBoard(std::uint32_t layers, std::size_t seats);

  /// Returns whether this layer is later than the current one; start it with next_layer().
  [[nodiscard]] bool is_later(std::uint32_t layer) const { return layer > layer_; }
  /// Drops the current proposals and starts a layer.
  void next_layer(std::uint32_t layer);
  /// Adds a piece of the current layer; ignores late pieces of earlier ones.
  void add(const ProposalPiece& piece, Duration elapsed);

  /// Records that a proposer started or ended; for layer 0, which node reads the proposals now.
  void note(const ProposalProgress& progress, Duration elapsed);

  using Size = Output::Size;
  /// Returns the lines during a layer: at most `rows`, each narrower than `columns`, with the ends
  /// of the texts. `elapsed` counts from the question.
  [[nodiscard]] std::vector<std::string> lines(Size size, Duration elapsed) const;
  /// Returns the same lines after a layer, with the beginnings of the texts.
  [[nodiscard]] std::vector<std::string> final_lines(Size size, Duration elapsed) const;
  /// Returns the complete proposals as plain lines.
  [[nodiscard]] std::vector<std::string> plain_lines() const;

 private:
  struct Seat {
    std::string node;  // empty until its first piece
    std::string text;
    std::string state;          // as in ProposalProgress; empty: unknown
    Duration changed_after{0};  // when it ended, or before that when its first text came
    std::string delay;          // see delay_text()
  };
  enum class Cut { Begin, End };
  [[nodiscard]] std::string layer_text() const;
  [[nodiscard]] std::string live_headline(Duration elapsed) const;
  [[nodiscard]] std::vector<std::string> block(const std::string& headline, Cut cut, Size size,
                                               Duration elapsed) const;
  [[nodiscard]] Seat* seat_of(std::uint32_t layer, std::uint32_t seat);
  [[nodiscard]] std::string line(const Seat& seat, Cut cut, std::size_t columns,
                                 Duration elapsed) const;
  [[nodiscard]] std::size_t name_columns() const;

  std::uint32_t layers_;
  std::uint32_t layer_ = 1;
  std::vector<Seat> seats_;
  std::string reader_;  // the node that reads the proposals; empty: they are still written
  std::string readers_delay_;
  Duration read_after_{0};
};

}  // namespace murmur::cli
