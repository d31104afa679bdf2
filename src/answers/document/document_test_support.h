#pragma once

#include <memory>
#include <string>
#include <utility>

#include "answers/document/document.h"

namespace murmur::document::test {

inline Named named(std::string name, Source source) {
  return {std::move(name), std::make_shared<const Document>(index(std::move(source)))};
}

/// Returns paragraphs of about 90 tokens that have no rare word.
inline std::string filler(int paragraphs) {
  std::string text;
  for (int i = 0; i < paragraphs; ++i) {
    for (int sentence = 0; sentence < 5; ++sentence) {
      text += "Our staff meets on most mornings and talks about plans for that day. ";
    }
    text += "\n\n";
  }
  return text;
}

}  // namespace murmur::document::test
