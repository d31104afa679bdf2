#pragma once

namespace murmur::moa {

/// The kind of answer that a question asks for, as far as its words show it.
enum class Wanted {
  Anything,
  Fact,    ///< any other question
  Number,  ///< "How many ...?", "Calculate ..."
  Option,  ///< it lists options: "A) ... B) ...", or asks for yes or no
};

}  // namespace murmur::moa
