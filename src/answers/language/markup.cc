#include "answers/language/markup.h"

#include <md4c.h>

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "answers/language/words.h"
#include "base/mime.h"

namespace murmur::document {
namespace {

/// Marks the bytes that MD4C reports as text. It points into its input for those.
class ProseFinder {
 public:
  ProseFinder(std::string_view text, std::string& roles) : text_(text), roles_(roles) {}

  void parse(std::string_view part, unsigned flags) {
    MD_PARSER parser{};
    parser.flags = flags | MD_DIALECT_GITHUB;
    parser.enter_block = [](MD_BLOCKTYPE type, void*, void* self) {
      of(self).is_in_html_ = type == MD_BLOCK_HTML;
      return 0;
    };
    parser.leave_block = [](MD_BLOCKTYPE, void*, void* self) {
      of(self).end_block();
      return 0;
    };
    parser.enter_span = [](MD_SPANTYPE type, void*, void* self) {
      of(self).begins_link_ = type == MD_SPAN_A || type == MD_SPAN_IMG;
      return 0;
    };
    parser.leave_span = [](MD_SPANTYPE, void*, void* self) {
      of(self).begins_link_ = false;
      return 0;
    };
    parser.text = [](MD_TEXTTYPE type, const MD_CHAR* text, MD_SIZE size, void* self) {
      of(self).take(type, {text, size});
      return 0;
    };
    md_parse(part.data(), static_cast<MD_SIZE>(part.size()), &parser, this);
  }

 private:
  static ProseFinder& of(void* self) { return *static_cast<ProseFinder*>(self); }

  static bool begins_code(std::string_view html) {
    return std::ranges::any_of(std::array{"<script", "<style", "<pre", "<code", "<kbd"},
                               [&](const char* it) { return html.starts_with(it); });
  }

  void take(MD_TEXTTYPE type, std::string_view piece) {
    if (std::less()(piece.data(), text_.data()) ||
        !std::less()(piece.data(), text_.data() + text_.size())) {
      return;
    }
    const auto at = static_cast<std::size_t>(piece.data() - text_.data());
    if (is_in_html_) {
      html_ = {html_.empty() ? piece.data() : html_.data(), piece.data() + piece.size()};
    } else if (type == MD_TEXT_HTML) {
      const bool ends_code =
          piece.starts_with("</") && begins_code("<" + std::string(piece.substr(2)));
      is_in_code_ = begins_code(piece) || (is_in_code_ && !ends_code);

    } else if (type == MD_TEXT_NORMAL && !is_in_code_ &&
               !(begins_link_ && is_target(at, at + piece.size()))) {
      roles_.replace(at, piece.size(), piece.size(), kProse);
    }
    begins_link_ = false;
  }

  /// Returns whether the text of a link is its address, or the name of its definition.
  [[nodiscard]] bool is_target(std::size_t begin, std::size_t end) const {
    const std::string_view after = text_.substr(end);
    const bool has_own =
        after.starts_with("](") || (after.starts_with("][") && !after.starts_with("][]"));
    return !text_.substr(0, begin).ends_with('[') || (after.starts_with(']') && !has_own);
  }

  void end_block() {
    is_in_html_ = is_in_code_ = false;
    std::string_view html = std::exchange(html_, {});
    if (html.starts_with("<!--")) { take_before(html, "-->"); }
    if (!html.empty() && !begins_code(html)) {
      ProseFinder(text_, roles_).parse(html, MD_FLAG_NOHTMLBLOCKS | MD_FLAG_NOINDENTEDCODEBLOCKS);
    }
  }

  std::string_view text_;
  std::string& roles_;
  std::string_view html_;
  bool is_in_html_ = false;
  bool is_in_code_ = false;
  bool begins_link_ = false;
};

/// Marks what CommonMark does not know: footnotes, placeholders, and the notation of subtitles.
void mark_extensions(std::string_view text, std::string& roles) {
  constexpr std::size_t kTagBytesMax = 200;
  const bool is_vtt = text.starts_with("WEBVTT");
  bool is_in_cue = false;
  bool is_in_formula = false;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t begin = text.size() - rest.size();
    const std::string_view line = take_before(rest, "\n");
    const auto mark = [&](std::size_t from, std::size_t count) {
      roles.replace(begin + from, count, count, kMarkup);
    };
    const bool is_time = line.find(" --> ") != line.npos &&
                         line.find_first_not_of("0123456789:.,") == line.find(" --> ");
    is_in_cue = is_time || (is_in_cue && !line.empty());
    is_in_formula = !line.empty() && is_in_formula != (line == "$$");
    if (is_time || is_in_formula || (is_vtt && !is_in_cue)) { mark(0, line.size()); }
    for (const auto& [opening, closing] :
         {std::pair("[^", "]"), std::pair("[!", "]"), std::pair("[[", "]]"), std::pair("{", "}"),
          std::pair("$$", "$$"), std::pair("<", ">")}) {
      if (*opening == '<' && !is_in_cue) { continue; }
      for (std::size_t at = line.find(opening); at != line.npos; at = line.find(opening, at + 1)) {
        std::size_t size = line.substr(at, kTagBytesMax).find(closing, 2);
        if (size == line.npos || (*opening == '{' && line[at + 1] >= 'A' && line[at + 1] <= 'z' &&
                                  line[at + 1] != '\\' && line.find(' ', at) < at + size)) {
          continue;
        }
        size =
            std::min(line.find_first_not_of(std::string(closing) + ":", at + size), line.size()) -
            at;
        mark(at, size);
        at += size - 1;
      }
    }
  }
}

/// Returns the length of the settings in YAML or TOML with which a page begins.
std::size_t front_matter_size(std::string_view text) {
  for (const std::string_view end : {"\n---\n", "\n+++\n"}) {
    const std::size_t at = text.starts_with(end.substr(1)) ? text.find(end) : text.npos;
    if (at != text.npos) { return at + end.size(); }
  }
  return 0;
}

/// Returns a text of the same length in which CommonMark finds the prose of admonitions, and that
/// after a stray fence in plain text. The first line of an admonition becomes a heading with only
/// its title, and its indented lines become a quotation.
std::string as_common_mark(std::string_view text, bool is_markdown) {
  std::string shown(text);
  std::size_t fence = text.npos;
  bool is_in_note = false;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t begin = text.size() - rest.size();
    std::string_view line = take_before(rest, "\n");
    is_in_note = is_in_note && (line.empty() || line.starts_with("    "));
    const std::size_t indent = std::min(line.find_first_not_of(' '), line.size());
    line.remove_prefix(indent);
    if (is_in_note && indent > 0 && fence == text.npos && !line.starts_with("```")) {
      shown[begin + 2] = '>';
    }
    if (line.starts_with("```") && line.find('`', line.find_first_not_of('`')) == line.npos) {
      fence = fence == text.npos ? begin + indent : text.npos;
    }
    const bool indents =
        line.starts_with("!!! ") || line.starts_with("??? ") || line.starts_with("???+ ");
    if (!is_markdown || fence != text.npos || (!indents && !line.starts_with(":::"))) { continue; }
    is_in_note = is_in_note || indents;
    const std::size_t title =
        std::min(indents ? line.find('"') : line.find_first_of(" [", line.find_first_not_of(": ")),
                 line.size() - 1) +
        1;
    shown.replace(begin + indent, title, title, ' ')[begin + indent] = '#';
    if (line.ends_with('"') || line.ends_with(']')) {
      shown[begin + indent + line.size() - 1] = ' ';
    }
  }
  if (fence != text.npos && !is_markdown) { shown.replace(fence, 3, "#  "); }
  return shown;
}

}  // namespace

std::string roles_of_bytes(std::string_view text, std::string_view name) {
  const std::string ending = comparable(name.substr(name.rfind('.') + 1));
  const bool is_markdown = ending.find("md") != ending.npos || ending == "markdown";
  const bool has_tags = text.find("</") != text.npos || text.find("<br") != text.npos;
  std::string shown = as_common_mark(text, is_markdown);
  if (!is_markdown) { std::ranges::replace(shown, '~', '='); }
  std::string roles(text.size(), kMarkup);
  ProseFinder(shown, roles)
      .parse(std::string_view(shown).substr(is_markdown ? front_matter_size(text) : 0),
             is_markdown ? 0U
                         : unsigned{MD_FLAG_NOINDENTEDCODEBLOCKS} |
                               (has_tags ? 0U : unsigned{MD_FLAG_NOHTML}));
  mark_extensions(text, roles);
  return roles;
}

std::string disarmed(std::string_view text) {
  std::string plain;
  for (const char c : text) {
    const bool begins_tag =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '/' || c == '!' || c == '?';
    if ((plain.ends_with('<') && begins_tag) || (plain.ends_with('!') && c == '[') ||
        (plain.ends_with(']') && (c == '(' || c == ':'))) {
      plain += ' ';
    }
    plain += c;
  }
  return plain;
}

}  // namespace murmur::document
