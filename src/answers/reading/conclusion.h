#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "answers/language/support.h"
#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"
#include "base/say.h"

// The ends of a run with documents.
namespace murmur::moa {

/// The last step: the leader answers from a text while the client watches.
struct Conclusion {
  prompt::Conversation conversation;
  std::vector<document::Range> reads;  ///< the passages in it
  /// The passages in which code looks for the answer's sources. Empty: it searches all.
  std::vector<document::Range> sources;
  Sentence reason;  ///< for the trace
  std::size_t citations_max = 3;
  bool varies = false;  ///< else it is written at temperature 0, unless the client has set one
  std::vector<std::uint32_t> found = {};  ///< the best passages of a search
  /// Returns the machine that goes on if the context is too small, after Inquiry::tighten().
  std::function<std::unique_ptr<Machine>()> if_too_long = nullptr;
  /// If set, it gets a reply that reports a miss, and the client does not.
  std::function<void(std::string_view, const RunView&, Orders&)> if_missed = nullptr;
};
[[nodiscard]] std::unique_ptr<Machine> conclude(InquiryPtr inquiry, Conclusion conclusion);

/// An answer that code has written.
struct Finding {
  Sentence opening;
  std::string items;  ///< each after a line break
  std::vector<document::Quote> quotes;
  Sentence reason;

  [[nodiscard]] std::string text() const { return opening + items; }
};
/// Ends the run with it. If the client wants a form, or messages follow its question, the leader
/// writes the answer from it.
void end_with(const InquiryPtr& inquiry, Finding finding, const RunView& run, Orders& orders);

/// Ends the run with the answer that the passages `read` do not have one, and shows the sentence of
/// `closest` that is nearest to the question. A model's `reply` follows if it says more than that,
/// and stands alone if it tells something from the passages.
void end_unanswered(const InquiryPtr& inquiry, std::span<const document::Range> read,
                    std::span<const document::Range> closest, const RunView& run, Orders& orders,
                    std::string_view reply = {});

}  // namespace murmur::moa
