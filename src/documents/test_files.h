#pragma once

#include <gtest/gtest.h>
#include <zip.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "documents/extract.h"

// Makes files for the tests, and reads them.
namespace murmur::extract {

inline document::Source source_of_file(std::string_view bytes, std::string_view name = "",
                                       std::string_view media_type = "") {
  const auto source = extract(bytes, hint_of(name, media_type));
  EXPECT_TRUE(source) << source.error().message;
  return source ? *source : document::Source{};
}

/// Checks that a file is refused for a reason that mentions `words`.
inline testing::AssertionResult is_refused(std::string_view bytes, std::string_view words,
                                           std::string_view name = "") {
  const auto source = extract(bytes, hint_of(name, ""));
  if (source) { return testing::AssertionFailure() << "read as " << source->text.substr(0, 200); }
  const std::string& reason = source.error().message;
  return testing::AssertionResult(reason.find(words) != std::string::npos) << reason;
}

using Texts = std::vector<std::string>;

inline Texts headings_of(const document::Source& source) {
  Texts headings;
  for (const document::Span span : source.headings) { headings.emplace_back(span.in(source.text)); }
  return headings;
}

inline std::string zip_of(const std::map<std::string, std::string>& files) {
  zip_source_t* const buffer = zip_source_buffer_create(nullptr, 0, 0, nullptr);
  zip_source_keep(buffer);
  zip_t* const archive = zip_open_from_source(buffer, ZIP_TRUNCATE, nullptr);
  for (const auto& [path, bytes] : files) {
    zip_file_add(archive, path.c_str(), zip_source_buffer(archive, bytes.data(), bytes.size(), 0),
                 0);
  }
  zip_close(archive);
  std::string bytes(1U << 20U, '\0');
  zip_source_open(buffer);
  bytes.resize(static_cast<std::size_t>(zip_source_read(buffer, bytes.data(), bytes.size())));
  zip_source_close(buffer);
  zip_source_free(buffer);
  return bytes;
}

}  // namespace murmur::extract
