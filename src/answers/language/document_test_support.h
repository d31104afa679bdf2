#pragma once

#include <memory>
#include <string>
#include <utility>

#include "answers/language/document.h"

namespace murmur::document::test {

inline Named named(std::string name, Source source) {
  return {std::move(name), std::make_shared<const Document>(index(std::move(source)))};
}

/// Returns lines as a source that is one table, with the first as its header.
inline Source table_of(std::string text, char separator = ',') {
  Source source{std::move(text)};
  for (std::size_t at = 0; at < source.text.size(); at = source.rows.back().end + 1) {
    const std::size_t end = std::min(source.text.find('\n', at), source.text.size());
    source.rows.push_back({static_cast<std::uint32_t>(at), static_cast<std::uint32_t>(end)});
  }
  source.tables = {{source.rows[0],
                    {source.rows[1].begin, source.rows.back().end},
                    static_cast<std::uint32_t>(separator)}};
  return source;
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
