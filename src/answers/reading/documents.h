#pragma once

#include <string>
#include <vector>

#include "answers/document/document.h"

namespace murmur::moa {

/// The documents that a question is about, and the client's wishes for reading them. The run's
/// conversation does not contain their text.
struct Documents {
  /// At least one, each with a passage; at most document::kTokensMax in all.
  std::vector<document::Named> files;
  bool stay_here = false;  ///< no other node gets any of it
  /// The member that leads `minions` and `minion`, by name. Empty: the strongest.
  std::string supervisor = {};
  /// The things that the client's schema asks for, in words: "name, price (in euros), date". Empty:
  /// it has no schema.
  std::string fields = {};
};

}  // namespace murmur::moa
