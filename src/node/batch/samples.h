#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "node/batch/agreement.h"
#include "node/batch/fields.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// A line that the best model has answered, for another model to answer too.
struct Reference {
  LineNumber line = 0;
  std::uint32_t bytes = 0;
  std::optional<std::uint64_t> answer;  ///< the hash of its comparable form; empty: free text
  bool is_random = false;
};

/// Returns the hash of a comparable answer, or nothing for none.
[[nodiscard]] std::optional<std::uint64_t> hash_of(const std::optional<std::string>& comparable);

/// The comparisons of one batch between its best model and each other one. The best model does no
/// work for them: it only answers the batch's lines, some of them out of order.
class Samples {
 public:
  /// Begins the test of a model, unless it has one.
  void enrol(const std::string& model) { trials_.try_emplace(model); }
  /// Returns null if the model is not enrolled.
  [[nodiscard]] const Agreement* agreement(const std::string& model) const;
  [[nodiscard]] bool admits(const std::string& model) const;

  /// Returns whether any model is tested or spot-checked.
  [[nodiscard]] bool needs_answers() const;
  /// Returns whether a test has room for lines that are drawn from the whole batch.
  [[nodiscard]] bool needs_drawn_lines() const;
  /// Returns whether a model has yet to begin this line.
  [[nodiscard]] bool holds(LineNumber line) const;

  /// Offers an answer of the best model. `is_random`: its line was drawn from the whole batch.
  void offer(const Reference& reference);
  /// Counts a line that an admitted model has answered, towards its next spot checks.
  void count_line(const std::string& model);

  /// Removes and returns the next line that the model should answer for comparison.
  [[nodiscard]] std::optional<Reference> take(const std::string& model);
  void put_back(const std::string& model, const Reference& reference);
  void compare(const std::string& model, const Reference& reference,
               std::optional<std::uint64_t> answer);

  /// Writes and reads the verdicts. The text changes only when one of them does, or its counts.
  void write(std::string& fields) const;
  void read(FieldReader& fields);

 private:
  struct Trial {
    [[nodiscard]] bool goes_on() const;
    [[nodiscard]] bool has_room() const;
    /// Counts the free texts whose turn has come, and drops what a verdict has made needless.
    void tidy();

    Agreement agreement;
    std::deque<Reference> queue;
    std::uint32_t lines = 0;  // that it has answered since it was admitted
    bool owes_random = false;
    bool owes_rare = false;
  };

  void count_answer(std::uint64_t answer);
  [[nodiscard]] bool is_rare(const Reference& reference) const;

  std::map<std::string, Trial> trials_;            // by the model's key
  std::map<std::uint64_t, std::uint32_t> counts_;  // of the best model's frequent answers
  std::uint64_t usual_ = 0;                        // the most frequent one
};

}  // namespace murmur::batch
