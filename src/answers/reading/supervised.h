#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "answers/reading/choice.h"
#include "answers/reading/inquiry.h"
#include "answers/reading/readers.h"
#include "answers/reading/sweep.h"
#include "answers/run/machine.h"

namespace murmur::moa {

/// The rounds of `minions` and `minion`: a supervisor that never gets the documents writes jobs,
/// readers do them, and the supervisor gets their extracts. A job is a question in words; nothing
/// that a model wrote is run. A list or a summary needs no jobs, since all must be read for it.
/// Source: Narayan et al., "Minions" (2025).
class Supervised : public Machine {
 public:
  void step(const RunView& run, const Event& event, Orders& orders) final;

 protected:
  struct Rules {
    std::string_view way;  ///< for the report
    std::size_t jobs_max;  ///< in one round
    std::size_t rounds_max;
    std::size_t readers_max;
  };
  explicit Supervised(Rules rules) : rules_(rules) {}

  /// Takes steps until the jobs are done, and returns true until then. `is_new` marks the first
  /// step of a round. It calls add_read() and add_extract().
  [[nodiscard]] virtual bool work(bool is_new, const RunView& run, const Event& event,
                                  Orders& orders) = 0;
  [[nodiscard]] document::Query query_for(std::string_view job) const;
  /// Tells a reader what earlier rounds have found, which its own passages may lack.
  [[nodiscard]] Job with_findings(Job job) const;
  void add_read(const Sweep::Piece& piece);
  /// Notes the passages as read. Gives the supervisor the reader's reply, with the sentence from
  /// which it came, unless the reader has found nothing.
  void add_extract(const Sweep::Result& result);

  [[nodiscard]] Inquiry& inquiry() const { return *inquiry_; }
  [[nodiscard]] const std::vector<std::string>& jobs() const { return jobs_; }
  /// Returns the members that read: not the supervisor, if any other can. Never empty.
  [[nodiscard]] const std::vector<Member>& readers() const { return readers_; }

 private:
  [[nodiscard]] bool begin(const RunView& run, Orders& orders);
  [[nodiscard]] bool choose_readers(const RunView& run, Orders& orders);
  void ask_for_jobs(Orders& orders);
  void take_jobs();
  void report_misses();
  [[nodiscard]] bool begins_round(const RunView& run, Orders& orders);
  void finish(const RunView& run, Orders& orders);

  enum class Stage { Planning, Working };

  Rules rules_;
  InquiryPtr inquiry_;
  Stage stage_ = Stage::Planning;
  std::vector<Member> readers_;
  Consultation planning_;
  std::vector<std::string> jobs_;
  std::string findings_;              // the sentences of the readers' replies
  std::vector<std::string> asked_;    // the jobs of all rounds, each after the findings of its time
  std::vector<std::string> settled_;  // the jobs to which a reply has lacked nothing
  std::vector<std::string> extracts_;  // oldest first
  std::vector<std::string> facts_;     // the same without labels, which an answer would copy
  std::vector<document::Range> read_;
  std::vector<std::uint32_t> quoted_;  // passages
};

}  // namespace murmur::moa
