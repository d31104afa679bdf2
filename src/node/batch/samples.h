#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "node/batch/fields.h"
#include "node/batch/terms.h"

namespace murmur::batch {

/// Decides whether a model agrees with the best one, by two of Wald's sequential probability ratio
/// tests. It must pass both:
///
/// | lines                                     | bad         | good        |
/// | drawn at random from the batch            | 85% or less | 95% or more |
/// | rare: without the batch's usual answer    | 60% or less | 90% or more |
///
/// A model that is bad in either is admitted with a probability of at most 5%. Each test rejects a
/// good one with at most about 5%. The second test stops a model that always gives the most common
/// label. After admission, Page's CUSUM over the same ratios watches the spot checks.
class Agreement {
 public:
  enum class Verdict {
    Open,
    Agrees,
    Differs,
    DiffersOnRare,
    FreeText,  ///< most of the evidence against it was answers that cannot be compared
  };

  /// The tests for which a line counts.
  struct Kind {
    bool is_random = false;  ///< it was chosen without regard to its answer
    bool is_rare = false;    ///< the best model's answer is not its most common one
  };

  void add(Kind kind, bool agrees);
  /// Counts a random line on which the best model wrote free text. That shows no agreement.
  void add_free_text();

  [[nodiscard]] Verdict verdict() const { return verdict_; }
  /// Returns whether the model is still tested or spot-checked.
  [[nodiscard]] bool goes_on() const {
    return verdict_ == Verdict::Open || verdict_ == Verdict::Agrees;
  }
  /// Returns whether it is open and waits for lines of the first test.
  [[nodiscard]] bool needs_random() const { return verdict_ == Verdict::Open && !all_.has_passed; }
  [[nodiscard]] bool needs_rare() const { return verdict_ == Verdict::Open && all_.has_passed; }
  [[nodiscard]] std::uint32_t compared() const { return compared_; }
  [[nodiscard]] std::uint32_t agreed() const { return agreed_; }

  /// Writes and reads the verdict and the counts. An open test begins again after reading.
  void write(std::string& fields) const;
  [[nodiscard]] static Agreement read(FieldReader& fields);

 private:
  struct Rule;
  struct Test {
    /// Returns false once the model has failed.
    bool add(const Rule& rule, bool agrees);

    double evidence = 0;  // log-likelihood ratio of good against bad; once passed, at most 0
    std::uint32_t lines = 0;
    bool has_passed = false;
  };

  void add_random(bool agrees);

  Verdict verdict_ = Verdict::Open;
  Test all_;
  Test rare_;
  std::uint32_t compared_ = 0;
  std::uint32_t agreed_ = 0;
  std::uint32_t free_texts_ = 0;
};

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
