#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "base/numbers.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/formats.h"
#include "documents/text/characters.h"
#include "documents/text/encoding.h"
#include "documents/text/marks.h"

namespace murmur::extract {
namespace {

constexpr std::string_view kUnseenTags = "script style noscript datalist rp rt noframes";
constexpr std::string_view kPictureTags = "img svg iframe frame object embed canvas video audio";
constexpr std::string_view kLineTags = "br dt dd div option summary caption figcaption legend tr";
constexpr std::string_view kParagraphTags =
    "p pre ul ol dl blockquote section article header footer main nav aside figure form hr "
    "address details fieldset center";

/// Returns declarations of CSS in lower case, and without spaces.
std::string compact_style(std::string_view css) {
  std::string style = lowered(css);
  std::erase_if(style, [](char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; });
  return style;
}

void apply_css(std::string_view css, TextStyle& style) {
  using enum TextStyle::Height;
  if (contains(css, "line-through")) { style.is_struck = true; }
  const bool is_moved_up = contains(css, "position:relative") && contains(css, ";top:-");
  if (contains(css, "vertical-align:super") || (is_moved_up && contains(css, "font-size"))) {
    style.height = Raised;
  }
  if (contains(css, "vertical-align:sub")) { style.height = Lowered; }
  if (contains(css, "font-family:symbol")) { style.font = "Symbol"; }
  if (contains(css, "font-family:wingdings")) { style.font = "Wingdings"; }
}

/// Removes the last part of a selector such as "ul > li.old", and returns it.
std::string_view take_last(std::string_view& selector) {
  const std::string_view last = selector.substr(selector.find_last_of(" >") + 1);
  selector.remove_suffix(last.size());
  selector = selector.substr(0, selector.find_last_not_of(" >") + 1);
  return last;
}

/// Returns the simple selectors that match an element.
std::vector<std::string> selectors_of(const Node& element) {
  std::vector<std::string> all{element.name, '#' + lowered(element["id"])};
  const std::string classes = lowered(element["class"]);
  for (std::string_view rest = classes; !rest.empty();) {
    all.push_back('.' + std::string(take_until(rest, ' ')));
    all.push_back(element.name + all.back());
  }
  return all;
}

/// Closes elements such as <a/>, which XHTML allows and HTML would leave open.
std::string with_end_tags(std::string_view page) {
  std::string closed;
  while (!page.empty()) {
    closed += take_until(page, '<');
    if (page.empty()) { break; }
    const std::string_view tag = take_until(page, '>');
    const std::string_view name = tag.substr(0, tag.find_first_of(" \t\n/"));
    closed.append("<").append(tag.ends_with('/') ? tag.substr(0, tag.size() - 1) : tag) += '>';
    if (tag.ends_with('/') && name != "br") { closed.append("</").append(name) += '>'; }
  }
  return closed;
}

class PageReader {
 public:
  explicit PageReader(TextBuilder& out) : out_(out) {}

  /// Learns the rules for a tag or a class, perhaps within another. Rules that hide are left out,
  /// because scripts show such text on a click.
  void learn(std::string_view sheet) {
    const std::string css = lowered(sheet);
    for (std::string_view rest = css; !rest.empty();) {
      std::string_view selectors = take_until(rest, '{');
      selectors.remove_prefix(selectors.find_last_of("};/") + 1);
      if (trimmed(selectors).starts_with('@')) { continue; }
      const std::string rule = compact_style(take_until(rest, '}'));
      TextStyle effect;
      apply_css(rule, effect);
      if (!effect.is_struck && effect.height == TextStyle::Height::Level && effect.font.empty()) {
        continue;
      }
      while (!selectors.empty()) {
        std::string_view selector = trimmed(take_until(selectors, ','));
        const std::string last(take_last(selector));
        rules_[last][std::string(take_last(selector))] = rule;
      }
    }
  }

  void read(const Node& node, TextStyle style) {
    if (!node.exists()) { return out_.add(node.text, style); }
    const std::string_view name = node.name;
    const std::string css = compact_style(node["style"]);
    if (is_hidden(node, css) || out_.is_full()) { return; }
    restyle(node, css, style);
    if (name == "math") { return out_.add(formula_text(node), style); }
    if (name == "table") { return read_grid(node, style); }
    if (name == "input") { return read_input(node); }
    if (is_among(name, kPictureTags)) { return read_picture(node); }
    if (name == "title" || (name.size() == 2 && name[0] == 'h' && name != "hr")) {
      out_.begin_heading(number_or(name.substr(1), 1U));
      read_content(node, style);
      return out_.end_heading();
    }
    const bool is_list = is_among(name, "ul ol menu");
    separate(name, css);
    if (is_list) { lists_.push_back(list_of(node)); }
    if (name == "li") { out_.begin_item(label_of(node)); }
    if (name == "option" && node.find("selected")) { out_.add("☑ "); }
    read_content(node, style);
    if (name == "li") { out_.begin_item(""); }
    if (is_list) { lists_.pop_back(); }
    separate(name, css);
  }

 private:
  struct List {
    std::string_view type;  // empty: it has bullets
    std::int64_t next = 1;
    std::int64_t step = 1;
  };

  static bool is_hidden(const Node& element, std::string_view css) {
    const bool is_folded = element["hidden"] == "until-found";
    return is_among(element.name, kUnseenTags) || (element.find("hidden") && !is_folded) ||
           contains(css, "display:none") || contains(css, "visibility:hidden");
  }

  void restyle(const Node& element, std::string_view css, TextStyle& style) const {
    const std::string& name = element.name;
    if (is_among(name, "del s strike")) { style.is_struck = true; }
    if (name == "sup") { style.height = TextStyle::Height::Raised; }
    if (name == "sub") { style.height = TextStyle::Height::Lowered; }
    if (name == "pre") { style.is_verbatim = true; }
    if (name == "font" && element.find("face")) { style.font = element["face"]; }
    for (const std::string& selector : selectors_of(element)) {
      const auto found = rules_.find(selector);
      if (found == rules_.end()) { continue; }
      for (const auto& [within, rule] : found->second) {
        if (within.empty() || open_.contains(within)) { apply_css(rule, style); }
      }
    }
    apply_css(css, style);
  }

  void read_content(const Node& element, const TextStyle& style) {
    const std::vector<std::string> selectors = selectors_of(element);
    open_.insert(selectors.begin(), selectors.end());
    const std::string css = compact_style(element["style"]);
    const bool has_boxes = contains(css, "flex") || contains(css, "grid");
    const Node* before = nullptr;
    for (const Node& child : element.children) {
      // Style sheets set such elements apart, as in a price with small cents, or a note's mark.
      if (before != nullptr &&
          (has_boxes || child.name == "a" ||
           (before->name == "span" && child.name == "span" &&
            (*before)["class"] != child["class"])) &&
          are_numbers(*before, child)) {
        TextStyle its = style;
        restyle(child, compact_style(child["style"]), its);
        if (its.height == style.height) { out_.add(" "); }
      }
      read(child, style);
      before = &child;
    }
    for (const std::string& it : selectors) { open_.erase(open_.find(it)); }
  }

  static bool are_numbers(const Node& left, const Node& right) {
    const auto is_digit = [](char32_t c) { return c >= '0' && c <= '9'; };
    return is_digit(last_character(left.content())) && is_digit(first_character(right.content()));
  }

  void separate(std::string_view name, std::string_view css) {
    if (is_among(name, kLineTags) || contains(css, "display:block")) { out_.end_line(); }
    if (is_among(name, kParagraphTags)) { lists_.empty() ? out_.end_paragraph() : out_.end_line(); }
    if (is_among(name, "button label select textarea")) { out_.add(" "); }
  }

  static List list_of(const Node& list) {
    if (list.name != "ol") { return {}; }
    const bool is_reversed = list.find("reversed").has_value();
    const std::int64_t first = is_reversed ? std::ssize(list.all("li")) : 1;
    return {list.find("type").value_or("1"), number_or(list["start"], static_cast<int>(first)),
            is_reversed ? -1 : 1};
  }

  std::string label_of(const Node& item) {
    if (lists_.empty() || lists_.back().type.empty()) { return "-"; }
    List& list = lists_.back();
    const std::int64_t number = item.find("value") ? number_or(item["value"], 0) : list.next;
    list.next = number + list.step;
    return spelled(number, list.type) + ".";
  }

  void read_input(const Node& input) {
    const std::string type = lowered(input["type"]);
    if (is_among(type, "checkbox radio")) {
      return out_.add(input.find("checked") ? " ☑ " : " ☐ ");
    }
    if (!is_among(type, "hidden password")) { out_.add(" " + std::string(input["value"]) + " "); }
  }

  /// An empty description says that a picture only decorates.
  void read_picture(const Node& picture) {
    const auto description = picture.find("alt");
    if (!description && picture["aria-hidden"] != "true") { return out_.skip_picture(); }
    out_.add(" " + std::string(description.value_or("")) + " ");
  }

  void read_grid(const Node& table, const TextStyle& style) {
    for (const Node& child : table.children) {
      if (child.name == "caption") { read(child, style); }
    }
    MarkupTable grid;
    std::map<const Node*, TextStyle> styles;  // of cells in rows that are struck out
    for (const char* part : {"thead", "tbody", "tfoot"}) {
      for (const Node& group : table.children) {
        if (group.name != part) { continue; }
        add_rows(group, grid, styles);
      }
    }
    const auto read_cell = [&](const Node& cell) {
      read(cell, styles.contains(&cell) ? styles[&cell] : style);
    };
    read_table(grid, read_cell, out_);
  }

  void add_rows(const Node& group, MarkupTable& grid, std::map<const Node*, TextStyle>& styles) {
    std::vector<const Node*> rows = group.all("tr");
    std::erase_if(rows,
                  [](const Node* it) { return is_hidden(*it, compact_style((*it)["style"])); });
    for (std::size_t i = 0; i < rows.size(); ++i) {
      TextStyle style;
      restyle(*rows[i], compact_style((*rows[i])["style"]), style);
      std::vector<MarkupCell>& row = grid.rows.emplace_back();
      bool has_only_names = true;
      for (const Node* const cell : rows[i]->all("td th")) {
        if (cell->find("hidden") || contains(compact_style((*cell)["style"]), "display:none")) {
          continue;
        }
        const std::size_t left = rows.size() - i;
        const std::size_t down = (*cell)["rowspan"] == "0" ? left : span_in((*cell)["rowspan"]);
        row.push_back({cell, span_in((*cell)["colspan"]), std::min(down, left)});
        has_only_names = has_only_names && (cell->name == "th" || cell->children.empty());
        if (style.is_struck) { styles[cell] = style; }
      }
      const bool is_head = group.name == "thead" || has_only_names;
      if (is_head && grid.marked_rows + 1 == grid.rows.size()) { ++grid.marked_rows; }
    }
  }

  TextBuilder& out_;
  // By a selector's last part, and then the part before it.
  std::map<std::string, std::map<std::string, std::string>> rules_;
  std::multiset<std::string> open_;  // the selectors of the elements around this place
  std::vector<List> lists_;          // the open ones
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

void read_html(std::string_view page, TextBuilder& out) {
  const Node root = page.starts_with("<?xml") ? parse_html(with_end_tags(page)) : parse_html(page);
  PageReader reader(out);
  for (const Node* const sheet : root.all("style")) { reader.learn(sheet->content()); }
  reader.read(root, {});
}

void read_epub(Archive& archive, TextBuilder& out) {
  const std::string path(archive.tree_of("META-INF/container.xml").first("rootfile")["full-path"]);
  archive.require(path);
  const Node package = archive.tree_of(path);
  const Node encryption = archive.tree_of("META-INF/encryption.xml");
  std::set<std::string> locked;
  for (const Node* const it : encryption.all("CipherReference")) {
    locked.insert(linked_path("", (*it)["URI"]));
  }
  PageReader reader(out);
  std::map<std::string_view, std::string> files;
  for (const Node* const item : package.all("item")) {
    const std::string& file = files[(*item)["id"]] = linked_path(path, (*item)["href"]);
    if ((*item)["media-type"] == "text/css") { reader.learn(archive.bytes_of(file)); }
  }
  out.add_paragraph(package.first("title").content());
  for (const Node* const item : package.all("itemref")) {
    const std::string& file = files[(*item)["idref"]];
    archive.require(file);
    Result<Decoded> page = Error{say("file_zip_locked")};
    if (!locked.contains(file)) { page = decode(archive.bytes_of(file), ""); }
    if (!page) {
      out.add_file(file, page.error());
      continue;
    }
    const Node root = parse_html(with_end_tags(page->text));
    for (const Node* const sheet : root.all("style")) { reader.learn(sheet->content()); }
    out.end_paragraph();
    reader.read(root.child("body"), {});
  }
}

}  // namespace murmur::extract
