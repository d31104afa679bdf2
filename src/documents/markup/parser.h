#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

// HTML and XML as a stream of events, by libxml2. No tree is built, and nothing is fetched.
namespace murmur::extract {

/// A start tag. Names have no namespace prefix; those of HTML are in lower case.
struct Element {
  std::string_view name;
  std::vector<std::pair<std::string_view, std::string_view>> attributes;

  [[nodiscard]] std::optional<std::string_view> find(std::string_view attribute) const;
  /// Returns an empty text for an attribute that is missing.
  [[nodiscard]] std::string_view operator[](std::string_view attribute) const {
    return find(attribute).value_or("");
  }
};

class MarkupHandler {
 public:
  virtual ~MarkupHandler() = default;
  /// Returns false to skip the element: its content and its end are then not reported.
  virtual bool open(const Element& element) = 0;
  virtual void close(std::string_view /*name*/) {}
  virtual void text(std::string_view /*text*/) {}
  /// Returns true to end the parsing early.
  [[nodiscard]] virtual bool has_enough() const { return false; }
};

/// Parses UTF-8, whatever the page says about itself. It mends faults, as browsers do.
void parse_html(std::string_view page, MarkupHandler& handler);

/// Fills a buffer and returns the number of bytes: 0 at the end, less than 0 for an error.
using ReadSome = std::function<int(std::span<char>)>;

/// Returns whether the XML is well-formed. Entities that it defines itself are never expanded.
[[nodiscard]] bool parse_xml(ReadSome read, MarkupHandler& handler);

}  // namespace murmur::extract
