#include "documents/markup/parser.h"

#include <libxml/HTMLparser.h>
#include <libxml/parser.h>

#include <memory>
#include <new>

namespace murmur::extract {
namespace {

std::string_view view_of(const xmlChar* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

std::string_view view_of(const xmlChar* begin, const xmlChar* end) {
  return {reinterpret_cast<const char*>(begin), static_cast<std::size_t>(end - begin)};
}

/// Passes libxml2's events on, except those inside skipped elements.
struct Relay {
  MarkupHandler& handler;
  xmlParserCtxt* parser = nullptr;
  Element element = {};
  std::size_t skipped_depth = 0;

  static Relay& of(void* parser) {
    return *static_cast<Relay*>(static_cast<xmlParserCtxt*>(parser)->_private);
  }

  void open() {
    if (skipped_depth > 0 || !handler.open(element)) { ++skipped_depth; }
    element.attributes.clear();
    if (handler.has_enough()) { xmlStopParser(parser); }
  }

  void close(const xmlChar* name) {
    if (skipped_depth > 0) {
      --skipped_depth;
    } else {
      handler.close(view_of(name));
    }
  }
};

void on_characters(void* parser, const xmlChar* text, int length) {
  Relay& relay = Relay::of(parser);
  if (relay.skipped_depth == 0) { relay.handler.text(view_of(text, text + length)); }
}

void on_html_start(void* parser, const xmlChar* name, const xmlChar** attributes) {
  Relay& relay = Relay::of(parser);
  relay.element.name = view_of(name);
  for (; attributes != nullptr && attributes[0] != nullptr; attributes += 2) {
    relay.element.attributes.emplace_back(view_of(attributes[0]), view_of(attributes[1]));
  }
  relay.open();
}

void on_xml_start(void* parser, const xmlChar* name, const xmlChar* /*prefix*/,
                  const xmlChar* /*uri*/, int /*namespace_count*/, const xmlChar** /*namespaces*/,
                  int count, int /*defaulted*/, const xmlChar** attributes) {
  Relay& relay = Relay::of(parser);
  relay.element.name = view_of(name);
  for (; count > 0; --count, attributes += 5) {  // name, prefix, URI, value, end of the value
    relay.element.attributes.emplace_back(view_of(attributes[0]),
                                          view_of(attributes[3], attributes[4]));
  }
  relay.open();
}

xmlSAXHandler text_events() {
  xmlSAXHandler events{};
  events.characters = on_characters;
  events.ignorableWhitespace = on_characters;
  events.cdataBlock = on_characters;
  return events;
}

using ParserPtr = std::unique_ptr<xmlParserCtxt, void (*)(xmlParserCtxt*)>;

void connect(Relay& relay, const ParserPtr& parser, const xmlSAXHandler& events) {
  if (!parser) { throw std::bad_alloc(); }
  *parser->sax = events;
  parser->_private = &relay;
  relay.parser = parser.get();
}

}  // namespace

std::optional<std::string_view> Element::find(std::string_view attribute) const {
  for (const auto& [key, value] : attributes) {
    if (key == attribute) { return value; }
  }
  return std::nullopt;
}

void parse_html(std::string_view page, MarkupHandler& handler) {
  xmlSAXHandler events = text_events();
  events.startElement = on_html_start;
  events.endElement = [](void* parser, const xmlChar* name) { Relay::of(parser).close(name); };
  Relay relay{handler};
  const ParserPtr parser(htmlNewParserCtxt(), htmlFreeParserCtxt);
  connect(relay, parser, events);
  htmlCtxtReadMemory(parser.get(), page.data(), static_cast<int>(page.size()), nullptr, "UTF-8",
                     HTML_PARSE_RECOVER | HTML_PARSE_NOERROR | HTML_PARSE_NOWARNING |
                         HTML_PARSE_NONET | HTML_PARSE_IGNORE_ENC | int{XML_PARSE_HUGE});
}

bool parse_xml(ReadSome read, MarkupHandler& handler) {
  xmlSAXHandler events = text_events();
  events.initialized = XML_SAX2_MAGIC;
  events.startElementNs = on_xml_start;
  events.endElementNs = [](void* parser, const xmlChar* name, const xmlChar*, const xmlChar*) {
    Relay::of(parser).close(name);
  };
  events.internalSubset = [](void* parser, const xmlChar*, const xmlChar*, const xmlChar*) {
    xmlStopParser(static_cast<xmlParserCtxt*>(parser));
  };
  Relay relay{handler};
  const ParserPtr parser(xmlNewParserCtxt(), xmlFreeParserCtxt);
  connect(relay, parser, events);
  const auto read_some = [](void* source, char* buffer, int room) {
    return (*static_cast<ReadSome*>(source))({buffer, static_cast<std::size_t>(room)});
  };
  xmlCtxtReadIO(parser.get(), read_some, nullptr, &read, nullptr, nullptr,
                XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_HUGE);
  return handler.has_enough() || (parser->wellFormed != 0 && parser->errNo != XML_ERR_USER_STOP);
}

}  // namespace murmur::extract
