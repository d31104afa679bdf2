#pragma once

#include <set>
#include <string>

#include "base/rng.h"

namespace murmur::eval {

/// Draws the words and sentences of generated texts.
class WordSource {
 public:
  explicit WordSource(Rng rng) : rng_(rng) {}

  // None of these five returns a text twice. Each has at least 300,000 of them.

  [[nodiscard]] std::string word();      ///< six letters without a meaning: "bakoti"
  [[nodiscard]] std::string name();      ///< likewise: "Bakoti"
  [[nodiscard]] std::string variable();  ///< "QXRTA"
  [[nodiscard]] std::string number();    ///< seven digits
  [[nodiscard]] std::string uuid();

  /// Returns a pair such as "quiet-lantern", which may repeat.
  [[nodiscard]] std::string pair();
  /// Returns a sentence that sounds like an essay's, and has neither a name nor a number.
  [[nodiscard]] std::string sentence();

 private:
  template <class Draw>
  std::string unused(const Draw& draw);

  Rng rng_;
  std::set<std::string> used_;
};

}  // namespace murmur::eval
