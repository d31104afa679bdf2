#pragma once

#include <cstdint>
#include <string>

#include "node/batch/fields.h"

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

}  // namespace murmur::batch
