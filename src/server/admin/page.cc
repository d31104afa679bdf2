#include "server/admin/page.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "api/chat/api_error.h"

namespace murmur::http {
namespace {

constexpr std::string_view kFolder = "/page/";
constexpr std::string_view kIndex = "index.html";

/// The page may load its own files and talk to its own node, and nothing else: no inline script, no
/// picture from elsewhere, no frame around it.
constexpr std::string_view kPolicy =
    "Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; "
    "img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'\r\n"
    "Referrer-Policy: no-referrer\r\n"
    "X-Content-Type-Options: nosniff\r\n"
    "Cross-Origin-Opener-Policy: same-origin\r\n";

std::string_view type_of(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kTypes{
      {{".html", "text/html; charset=utf-8"},
       {".js", "text/javascript; charset=utf-8"},
       {".css", "text/css; charset=utf-8"},
       {".svg", "image/svg+xml"}}};
  const auto* const found =
      std::ranges::find_if(kTypes, [&](const auto& type) { return name.ends_with(type.first); });
  return found == kTypes.end() ? "application/octet-stream" : found->second;
}

}  // namespace

bool is_page(std::string_view path) { return path == "/" || path.starts_with(kFolder); }

Response page_response(std::string_view path) {
  const std::string_view name = path.starts_with(kFolder) ? path.substr(kFolder.size()) : kIndex;
  const auto files = page_files();
  const auto file = std::ranges::find(files, name, &PageFile::name);
  if (file == files.end()) {
    return error_response({.status = 404, .message = "there is no such file", .code = "not_found"});
  }
  // Others have their version in their names: index-1a2b.js.
  const std::string_view kept = name.find('-') == name.npos
                                    ? "Cache-Control: no-cache\r\n"
                                    : "Cache-Control: max-age=31536000, immutable\r\n";
  return {.body = std::string(file->gzip),
          .content_type = std::string(type_of(name)),
          .more_headers = "Content-Encoding: gzip\r\n" + std::string(kept) + std::string(kPolicy)};
}

}  // namespace murmur::http
