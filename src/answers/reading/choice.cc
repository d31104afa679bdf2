#include "answers/reading/choice.h"

#include <algorithm>
#include <utility>

#include "answers/helpers/samples.h"
#include "answers/language/sentences.h"
#include "answers/reading/computing.h"
#include "answers/tuning.h"

namespace murmur::moa {
namespace {

class Choosing final : public Machine {
 public:
  explicit Choosing(bool reads_all) : reads_all_(reads_all) {}

  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    orders.hand_over(way_for(std::make_shared<Inquiry>(run), run.plan.formed));
  }

 private:
  [[nodiscard]] std::unique_ptr<Machine> way_for(const InquiryPtr& inquiry, bool is_formed) const {
    using enum Request;
    const Request request = inquiry->wish().request;
    if (!inquiry->later().empty() && !reads_all_) {
      return way_without_table(inquiry, inquiry->fits());
    }
    const bool revises_file = request == Revision && inquiry->brings_file() &&
                              2 * inquiry->collection().tokens() > inquiry->room();
    if (!is_formed && (request == Translation || request == Rewriting || revises_file)) {
      return rewrite(inquiry, request == Translation);
    }
    // Code's count of a word in a table would miss the conditions of the question.
    const bool counts_rows = request == Mentions && !reads_all_ && has_only_tables(*inquiry) &&
                             document::quoted_in(inquiry->question()).empty();
    if ((request == Mentions && !counts_rows) || request == Words) {
      return count(inquiry, request);
    }
    if (reads_all_) { return read_all(inquiry, request_to_readers(*inquiry)); }
    const bool finds_rows = (request == Fact || request == List) && has_only_tables(*inquiry);
    return request == Calculation || counts_rows || finds_rows
               ? compute(inquiry)
               : way_without_table(inquiry, inquiry->fits());
  }

  bool reads_all_;
};

/// Learns the models of peers that were named by hand, so that the right member leads.
class Introducing final : public Machine {
 public:
  void step(const RunView& run, const Event& /*event*/, Orders& orders) override {
    if (greetings_.waits(run, orders)) { return; }
    const Strategy& strategy = run.plan.strategy;
    orders.hand_over(strategy.reads_documents ? strategy.make() : choose_way(false));
  }

 private:
  ModelProbes greetings_;
};

class Refusing final : public Machine {
 public:
  void step(const RunView& /*run*/, const Event& /*event*/, Orders& orders) override {
    orders.end(Failure{FailureKind::ContextExceeded, say("tables_too_long", document::kTokensMax)});
  }
};

}  // namespace

/// Returns what the readers of everything are asked for. A schema is filled from a list.
Request request_to_readers(const Inquiry& inquiry) {
  const Request request = inquiry.wish().request;
  if (request == Request::Summary || request == Request::List) { return request; }
  return inquiry.documents().fields.empty() ? Request::Fact : Request::List;
}

std::unique_ptr<Machine> refusal_to_read(const Inquiry& inquiry) {
  const auto is_too_long = [](const auto& it) {
    return it.document->tokens > document::kTokensMax;
  };
  return std::ranges::any_of(inquiry.collection().files(), is_too_long) ? make_machine<Refusing>()
                                                                        : nullptr;
}

std::unique_ptr<Machine> way_without_table(const InquiryPtr& inquiry, bool fits) {
  const Request request = request_to_readers(*inquiry);
  // A list about a code begins where that stands, and goes on by the links from there.
  const bool follows_code = request == Request::List && inquiry->documents().fields.empty() &&
                            inquiry->names_code(kTuning.reading.code_passages);
  return fits || follows_code || request == Request::Fact ? converse(inquiry, fits)
                                                          : read_all(inquiry, request);
}

std::unique_ptr<Machine> choose_way(bool reads_all) {
  return std::make_unique<Choosing>(reads_all);
}

std::unique_ptr<Machine> read_documents() { return std::make_unique<Introducing>(); }

}  // namespace murmur::moa
