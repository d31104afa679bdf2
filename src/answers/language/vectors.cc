#include "answers/language/vectors.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/text.h"

namespace murmur::document {
namespace {

std::int32_t product_of(std::string_view a, std::string_view b) {
  std::int32_t sum = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    sum += static_cast<std::int8_t>(a[i]) * static_cast<std::int8_t>(b[i]);
  }
  return sum;
}

}  // namespace

std::vector<std::uint32_t> passages_to_embed(const Document& document) {
  constexpr std::uint32_t kLargeTableBytes = 64U << 10U;
  std::vector<std::uint32_t> passages;
  for (auto i = static_cast<std::uint32_t>(document.passages.size()); i-- > 0;) {
    const Table* const table = table_at(document.source, document.passages[i].span.begin);
    if (table == nullptr || table->rows.end - table->rows.begin < kLargeTableBytes) {
      passages.push_back(i);
    }
  }
  return passages;
}

std::string text_to_embed(const Document& document, std::uint32_t passage) {
  constexpr std::size_t kHeadingBytesMax = 100;
  const Span span = document.passages[passage].span;
  std::string text;
  for (const Span heading : headings_at(document.source, span.begin)) {
    if (heading.begin < span.begin) {
      text.append(utf8_prefix(heading.in(document.source.text), kHeadingBytesMax)) += '\n';
    }
  }
  return text.append(span.in(document.source.text));
}

std::string as_vector(std::span<const double> numbers) {
  double largest = 1e-30;
  for (const double number : numbers) { largest = std::max(largest, std::abs(number)); }
  std::string vector;
  for (const double number : numbers) {
    vector += static_cast<char>(std::lround(127 * number / largest));
  }
  return vector;
}

std::vector<float> closeness_of(std::string_view values, std::string_view question) {
  const double its_length = std::sqrt(product_of(question, question));
  std::vector<float> all;
  for (; !question.empty() && values.size() >= question.size();
       values.remove_prefix(question.size())) {
    const std::string_view vector = values.substr(0, question.size());
    const double lengths = its_length * std::sqrt(product_of(vector, vector));
    all.push_back(lengths > 0 ? static_cast<float>(product_of(vector, question) / lengths)
                              : std::numeric_limits<float>::quiet_NaN());
  }
  return all;
}

}  // namespace murmur::document
