#pragma once

#include <span>
#include <string_view>

#include "server/http/response.h"

namespace murmur::http {

/// A file of the page that a browser gets. The build makes them from web/.
struct PageFile {
  std::string_view name;  ///< "index.html", "index-1a2b.js"
  std::string_view gzip;  ///< its content, compressed
};
/// All of them; none if Node.js was missing at the build. CMake generates this.
[[nodiscard]] std::span<const PageFile> page_files();

/// Returns whether this path is the page's, which anybody may load: it has no data of the node.
[[nodiscard]] bool is_page(std::string_view path);
/// Returns the file at "/page/NAME", or 404 if there is none; at any other path the page itself.
[[nodiscard]] Response page_response(std::string_view path);

}  // namespace murmur::http
