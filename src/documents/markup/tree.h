#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// XML by libxml2 and HTML by Gumbo, as the same trees. Nothing is fetched.
namespace murmur::extract {

/// An element or a text. Names have no namespace prefix, except for "r:" before the attributes that
/// name another part of an Office file. Those of HTML are in lower case.
struct Node {
  /// Deeper elements are empty, and their content follows them. So a reader may be recursive.
  static constexpr std::size_t kDepthMax = 200;

  std::string name = {};  ///< empty: it is a text
  std::string text = {};
  std::vector<std::pair<std::string, std::string>> attributes = {};
  std::vector<Node> children = {};

  [[nodiscard]] std::optional<std::string_view> find(std::string_view attribute) const;
  /// Returns an empty text for an attribute that is missing.
  [[nodiscard]] std::string_view operator[](std::string_view attribute) const {
    return find(attribute).value_or("");
  }

  // These return an empty node if there is none.
  [[nodiscard]] const Node& child(std::string_view wanted) const;
  [[nodiscard]] const Node& first(std::string_view wanted) const;  ///< at any depth
  [[nodiscard]] bool exists() const { return !name.empty(); }

  /// Returns the outermost elements within it that have one of these names, between spaces.
  [[nodiscard]] std::vector<const Node*> all(std::string_view names) const;
  /// Returns all texts within it.
  [[nodiscard]] std::string content() const;
};

/// Parses UTF-8 as the HTML standard says, whatever the page says about itself.
[[nodiscard]] Node parse_html(std::string_view page);

/// Takes a file piece by piece, so that a large one is never in memory as a whole tree.
struct XmlReader {
  /// Gets each start tag outside the pieces. Returns whether its element is one.
  std::function<bool(const Node&)> is_piece;
  /// Returns false to end the parsing early.
  std::function<bool(Node&)> take;
};

/// Fills a buffer and returns the number of bytes: 0 at the end, less than 0 for an error.
using ReadSome = std::function<int(std::span<char>)>;

/// Returns whether the XML is well-formed. Entities that it defines itself are never expanded.
[[nodiscard]] bool parse_xml(ReadSome read, const XmlReader& reader);

}  // namespace murmur::extract
