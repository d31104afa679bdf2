#include "documents/markup/tree.h"

#include <gumbo.h>
#include <libxml/parser.h>

#include <algorithm>
#include <memory>
#include <new>

#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

const Node& no_node() {
  static const Node kNone;
  return kNone;
}

void collect(const Node& node, std::string_view names, std::vector<const Node*>& found) {
  for (const Node& child : node.children) {
    if (!child.exists()) { continue; }
    is_among(child.name, names) ? found.push_back(&child) : collect(child, names, found);
  }
}

/// Makes a tree of start tags, texts and end tags.
class TreeMaker {
 public:
  [[nodiscard]] bool is_open() const { return depth_ > 0; }

  void open(Node element) {
    if (++depth_ > Node::kDepthMax) { return path_.back().children.push_back(std::move(element)); }
    path_.push_back(std::move(element));
  }
  void text(std::string_view text) {
    std::vector<Node>& children = path_.back().children;
    if (children.empty() || children.back().exists()) { children.emplace_back(); }
    children.back().text += text;
  }
  /// Returns the tree if this was its last end tag.
  std::optional<Node> close() {
    if (depth_-- > Node::kDepthMax) { return std::nullopt; }
    Node ended = std::move(path_.back());
    path_.pop_back();
    if (path_.empty()) { return ended; }
    path_.back().children.push_back(std::move(ended));
    return std::nullopt;
  }

 private:
  std::vector<Node> path_;
  std::size_t depth_ = 0;
};

}  // namespace

std::optional<std::string_view> Node::find(std::string_view attribute) const {
  for (const auto& [key, value] : attributes) {
    if (key == attribute) { return value; }
  }
  return std::nullopt;
}

const Node& Node::child(std::string_view wanted) const {
  const auto found = std::ranges::find(children, wanted, &Node::name);
  return found == children.end() ? no_node() : *found;
}

const Node& Node::first(std::string_view wanted) const {
  for (const Node& inner : children) {
    const Node& found = inner.name == wanted ? inner : inner.first(wanted);
    if (found.exists()) { return found; }
  }
  return no_node();
}

std::vector<const Node*> Node::all(std::string_view names) const {
  std::vector<const Node*> found;
  collect(*this, names, found);
  return found;
}

std::string Node::content() const {
  std::string whole = text;
  for (const Node& inner : children) { whole += inner.content(); }
  return whole;
}

// NOLINTBEGIN(cppcoreguidelines-pro-type-union-access): Gumbo's nodes are unions
namespace {

Node start_tag_of(const GumboElement& element) {
  Node tag{.name = gumbo_normalized_tagname(element.tag)};
  if (tag.name.empty()) {
    GumboStringPiece written = element.original_tag;
    gumbo_tag_from_original_text(&written);
    tag.name = written.length == 0 ? "span" : lowered({written.data, written.length});
  }
  for (const void* const each : std::span(element.attributes.data, element.attributes.length)) {
    const auto* const attribute = static_cast<const GumboAttribute*>(each);
    tag.attributes.emplace_back(attribute->name, attribute->value);
  }
  return tag;
}

}  // namespace

Node parse_html(std::string_view page) {
  GumboOptions options = kGumboDefaultOptions;
  options.max_errors = 0;
  options.allocator = [](void*, std::size_t bytes) { return ::operator new(bytes); };
  options.deallocator = [](void*, void* block) { ::operator delete(block); };
  const auto destroy = [&options](GumboOutput* it) { gumbo_destroy_output(&options, it); };
  const std::unique_ptr<GumboOutput, decltype(destroy)> output(
      gumbo_parse_with_options(&options, page.data(), page.size()), destroy);
  TreeMaker tree;
  std::vector<const GumboNode*> next{output->root};  // null stands for an end tag
  while (true) {
    const GumboNode* const node = next.back();
    next.pop_back();
    if (node == nullptr) {
      if (std::optional<Node> whole = tree.close()) { return *std::move(whole); }
    } else if (node->type == GUMBO_NODE_ELEMENT) {
      const GumboVector& children = node->v.element.children;
      tree.open(start_tag_of(node->v.element));
      next.push_back(nullptr);
      for (unsigned i = children.length; i > 0; --i) {
        next.push_back(static_cast<const GumboNode*>(children.data[i - 1]));
      }
    } else if (node->type != GUMBO_NODE_COMMENT && node->type != GUMBO_NODE_TEMPLATE) {
      tree.text(node->v.text.text);
    }
  }
}
// NOLINTEND(cppcoreguidelines-pro-type-union-access)

namespace {

std::string_view view_of(const xmlChar* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

std::string_view view_of(const xmlChar* begin, const xmlChar* end) {
  return {reinterpret_cast<const char*>(begin), static_cast<std::size_t>(end - begin)};
}

struct XmlState {
  const XmlReader& reader;
  TreeMaker tree = {};
  bool has_enough = false;

  static XmlState& of(void* parser) {
    return *static_cast<XmlState*>(static_cast<xmlParserCtxt*>(parser)->_private);
  }
};

void on_start(void* parser, const xmlChar* name, const xmlChar* /*prefix*/, const xmlChar* /*uri*/,
              int /*namespace_count*/, const xmlChar** /*namespaces*/, int count, int /*defaulted*/,
              const xmlChar** attributes) {
  Node tag{.name = std::string(view_of(name))};
  for (; count > 0; --count, attributes += 5) {  // name, prefix, URI, value, end of the value
    std::string key(view_of(attributes[2]).ends_with("/relationships") ? "r:" : "");
    std::string value(view_of(attributes[3], attributes[4]));
    // libxml2 leaves this one reference in a value.
    for (std::size_t at = 0; (at = value.find("&#38;", at)) != std::string::npos;) {
      value.erase(++at, 4);
    }
    tag.attributes.emplace_back(key.append(view_of(attributes[0])), std::move(value));
  }
  XmlState& state = XmlState::of(parser);
  if (state.tree.is_open() || state.reader.is_piece(tag)) { state.tree.open(std::move(tag)); }
}

void on_end(void* parser, const xmlChar* /*name*/, const xmlChar* /*prefix*/,
            const xmlChar* /*uri*/) {
  XmlState& state = XmlState::of(parser);
  std::optional<Node> piece = state.tree.is_open() ? state.tree.close() : std::nullopt;
  state.has_enough = piece && !state.reader.take(*piece);
  if (state.has_enough) { xmlStopParser(static_cast<xmlParserCtxt*>(parser)); }
}

void on_characters(void* parser, const xmlChar* text, int length) {
  TreeMaker& tree = XmlState::of(parser).tree;
  if (tree.is_open()) { tree.text(view_of(text, text + length)); }
}

}  // namespace

bool parse_xml(ReadSome read, const XmlReader& reader) {
  xmlSAXHandler events{};
  events.initialized = XML_SAX2_MAGIC;
  events.characters = events.ignorableWhitespace = events.cdataBlock = on_characters;
  events.startElementNs = on_start;
  events.endElementNs = on_end;
  events.entityDecl = [](void* parser, const xmlChar*, int, const xmlChar*, const xmlChar*,
                         xmlChar*) { xmlStopParser(static_cast<xmlParserCtxt*>(parser)); };
  XmlState state{reader};
  const std::unique_ptr<xmlParserCtxt, void (*)(xmlParserCtxt*)> parser(xmlNewParserCtxt(),
                                                                        xmlFreeParserCtxt);
  if (!parser) { throw std::bad_alloc(); }
  *parser->sax = events;
  parser->_private = &state;
  const auto read_some = [](void* source, char* buffer, int room) {
    return (*static_cast<ReadSome*>(source))({buffer, static_cast<std::size_t>(room)});
  };
  xmlFreeDoc(
      xmlCtxtReadIO(parser.get(), read_some, nullptr, &read, nullptr, nullptr,
                    XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_HUGE));
  return state.has_enough || (parser->wellFormed != 0 && parser->errNo != XML_ERR_USER_STOP);
}

}  // namespace murmur::extract
