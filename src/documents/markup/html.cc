#include "documents/markup/html.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/numbers.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/parser.h"
#include "documents/text/characters.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {
namespace {

constexpr std::string_view kUnseenTags = "script style template noscript svg iframe datalist rp rt";
constexpr std::string_view kHeadingTags = "h1 h2 h3 h4 h5 h6 title";
constexpr std::string_view kLineTags = "br li dt dd div option summary caption figcaption";
constexpr std::string_view kParagraphTags =
    "p pre ul ol dl table blockquote section article header footer main nav aside figure form hr "
    "address details fieldset center";

bool is_hidden(const Element& element) {
  // libxml2 does not know that these have no content, so it would hide the text after them.
  if (is_among(element.name, "source track wbr embed")) { return false; }
  std::string style = lowered(element["style"]);
  std::erase(style, ' ');
  const bool is_folded = element["hidden"] == "until-found";
  return is_among(element.name, kUnseenTags) || (element.find("hidden") && !is_folded) ||
         contains(style, "display:none") || contains(style, "visibility:hidden");
}

class PageReader final : public MarkupHandler {
 public:
  explicit PageReader(TextBuilder& out) : out_(out) {}

  bool open(const Element& element) override {
    if (is_hidden(element)) { return false; }
    const std::string_view name = element.name;
    separate(name);
    if (is_among(name, kHeadingTags)) {
      out_.begin_heading();
    } else if (name == "td" || name == "th") {
      const int columns = std::clamp(number_or(element["colspan"], 1), 1, 20);
      for (; spanned_ > 0; --spanned_) { out_.begin_cell(); }
      out_.begin_cell();
      spanned_ = columns - 1;
    } else if (name == "ul" || name == "ol") {
      lists_.push_back(name == "ol" ? std::optional<std::int64_t>(number_or(element["start"], 1))
                                    : std::nullopt);
    } else if (name == "li") {
      marker_ = !lists_.empty() && lists_.back() ? std::to_string((*lists_.back())++) + ". " : "- ";
    } else if (name == "img" && !element["alt"].empty()) {
      text(" " + std::string(element["alt"]) + " ");
    } else if (name == "sup") {
      is_raised_ = true;
    } else if (name == "pre") {
      ++verbatim_depth_;
    }
    return true;
  }

  void close(std::string_view name) override {
    if (is_among(name, kHeadingTags)) { out_.end_heading(); }
    if ((name == "ul" || name == "ol") && !lists_.empty()) { lists_.pop_back(); }
    if (name == "pre" && verbatim_depth_ > 0) { --verbatim_depth_; }
    if (name == "li") { marker_.clear(); }
    if (name == "sup") { is_raised_ = false; }
    separate(name);
  }

  void text(std::string_view text) override {
    if (!trimmed(text).empty()) {
      out_.add(std::exchange(marker_, {}));
      if (std::exchange(is_raised_, false) && is_exponent(last_, first_character(text))) {
        out_.add("^");
      }
    }
    last_ = last_character(text);
    if (verbatim_depth_ > 0) {
      out_.add_verbatim(text);
    } else {
      out_.add(text);
    }
  }

  [[nodiscard]] bool has_enough() const override { return out_.is_full(); }

 private:
  void separate(std::string_view name) {
    if (name == "tr" || name == "table") {
      out_.end_row();
      spanned_ = 0;
    }
    if (is_among(name, kLineTags)) { out_.end_line(); }
    if (is_among(name, kParagraphTags)) { lists_.empty() ? out_.end_paragraph() : out_.end_line(); }
    if (name == "button") { out_.add(" "); }
  }

  TextBuilder& out_;
  std::vector<std::optional<std::int64_t>> lists_;  // the next number of each open list
  std::string marker_;                              // waits for the text of its item
  std::size_t verbatim_depth_ = 0;
  int spanned_ = 0;  // further columns of the last cell
  char32_t last_ = 0;
  bool is_raised_ = false;
};

}  // namespace

bool looks_like_html(std::string_view text) {
  const std::string head = lowered(trimmed(text).substr(0, 4096));
  std::string_view rest = head;
  while (rest.starts_with("<?xml") || rest.starts_with("<!--")) {
    const std::string_view end = rest[1] == '?' ? "?>" : "-->";
    if (!contains(rest, end)) { return false; }
    rest = trimmed(rest.substr(rest.find(end) + end.size()));
  }
  return rest.starts_with("<!doctype html") || rest.starts_with("<html") ||
         rest.starts_with("<head>");
}

Result<document::Source> read_html(std::string_view page) {
  TextBuilder out;
  PageReader reader(out);
  parse_html(page, reader);
  if (out.is_full()) { return too_much_text(); }
  document::Source source = out.finish();
  if (trimmed(source.text).empty()) { return Error{say("file_web_page_empty")}; }
  return source;
}

}  // namespace murmur::extract
