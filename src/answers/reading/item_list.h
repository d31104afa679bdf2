#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "answers/reading/conclusion.h"
#include "answers/reading/inquiry.h"
#include "base/say.h"

namespace murmur::moa {

/// Joins the readers' lists. It drops duplicates, and items whose words are not in their passages.
class ItemList {
 public:
  void add(const Inquiry& inquiry, std::span<const document::Range> passages,
           std::string_view reply);
  /// Returns the numbered list, or one without text if it has no item. Notes what was left out.
  [[nodiscard]] Finding finding(Inquiry& inquiry) const;

 private:
  Finding finding_{.reason = say("items_listed")};
  std::set<std::string> known_;
  std::size_t invented_ = 0;
  std::size_t repeated_ = 0;
};

}  // namespace murmur::moa
