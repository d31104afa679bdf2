#include "api/calls/text_grammar.h"

#include <unicode/regex.h>
#include <unicode/uniset.h>

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <functional>
#include <memory>
#include <utility>

namespace murmur::calls {
namespace {

using Text = icu::UnicodeString;
using Gbnf = std::optional<std::string>;

constexpr std::string_view kBeforeSyntax = "\nThe input follows this grammar (";
constexpr std::string_view kAfterSyntax = "):\n";
constexpr std::size_t kDefinitionBytesMax = 20'000;
/// The terminals of Lark's `common` that grammars usually import.
constexpr std::array<std::pair<std::string_view, std::u16string_view>, 6> kCommonTerminals{
    {{"LF", u"\\n"},
     {"NEWLINE", u"(\\r?\\n)+"},
     {"WS", u"\\s+"},
     {"WS_INLINE", u"[ \\t]+"},
     {"DIGIT", u"\\d"},
     {"INT", u"\\d+"}}};

std::string utf8_of(const Text& text) {
  std::string out;
  return text.toUTF8String(out);
}

/// Returns a literal for the text as it stands within a string of JSON.
std::string literal_for(const Text& text) {
  const std::string json = boost::json::serialize(boost::json::string(utf8_of(text)));
  return boost::json::serialize(boost::json::string(json.substr(1, json.size() - 2)));
}

/// Cuts the text into the alternatives of `words`, each of which is one group, and translates them
/// one by one. Returns nothing if a part fits none of them.
Gbnf translated(const Text& text, const Text& words,
                const std::function<Gbnf(int group, const Text& word)>& translate) {
  UErrorCode status = U_ZERO_ERROR;
  icu::RegexMatcher matcher(words, text, UREGEX_MULTILINE, status);
  std::string all;
  for (std::int32_t at = 0; at < text.length(); at = matcher.end(status)) {
    matcher.region(at, text.length(), status);
    matcher.useAnchoringBounds(0);
    if (matcher.lookingAt(status) == 0) { return std::nullopt; }
    int group = 1;
    while (matcher.start(group, status) < 0) { ++group; }
    const Gbnf part = translate(group, matcher.group(group, status));
    if (!part) { return std::nullopt; }
    all += *part;
  }
  return all;
}

/// Rewrites a class of a regular expression in the syntax of ICU's sets.
Gbnf as_set(const Text& pattern) {
  enum Group : std::uint8_t { Digit = 1, Word, Space, Other, Same, Special };
  const Text words = uR"((\\d)|(\\w)|(\\s)|(\\S)|(^\[|\\[^DW]|[^\\{}$&:\[])|([^\\]))";
  return translated(pattern, words, [](int group, const Text& word) -> Gbnf {
    switch (group) {
      case Digit: return "[0-9]";
      case Word: return R"([_\p{L}\p{N}])";
      case Space: return R"([ \t\r\n])";
      case Other: return R"([^ \t\r\n])";
      default: return (group == Special ? "\\" : "") + utf8_of(word);
    }
  });
}

/// Returns the choice of one letter of a class, such as [^a-z]. JSON escapes some letters.
Gbnf letter_of(const Text& pattern) {
  UErrorCode status = U_ZERO_ERROR;
  icu::UnicodeSet letters(Text::fromUTF8(as_set(pattern).value_or("")), 0, nullptr, status);
  if (U_FAILURE(status) != 0) { return std::nullopt; }
  std::string ways;
  for (const char16_t it : {u'"', u'\\', u'\n', u'\r', u'\t'}) {
    if (letters.contains(it) != 0) { ways += " | " + literal_for(it); }
    letters.remove(it);
  }
  letters.remove(0, u' ' - 1);
  std::string ranges;
  for (std::int32_t i = 0; i < letters.getRangeCount(); ++i) {
    std::array<char, 32> range{};
    std::snprintf(range.data(), range.size(), "\\U%08X-\\U%08X", letters.getRangeStart(i),
                  letters.getRangeEnd(i));
    ranges += range.data();
  }
  if (!ranges.empty()) { ways += " | [" + ranges + "]"; }
  return ways.empty() ? Gbnf() : "(" + ways.substr(3) + ")";
}

Gbnf from_regex(const Text& pattern) {
  enum Group : std::uint8_t { Opening = 1, Operator, Anchor, Class, Escape, Letter };
  const Text words =
      uR"((\(\?:|\((?!\?))|([|)]|[*+?]|\{\d+,?\d*\})(?:(?<![|)])\?)?|([\^$])|)"
      uR"((\[(?:\\.|[^\]\\])+\]|\.)|(\\[dwsSnrt\p{P}\p{S} ])|([^\\(\[]))";
  const Gbnf body = translated(pattern, words, [](int group, const Text& word) -> Gbnf {
    switch (group) {
      case Opening: return " (";
      case Operator: return utf8_of(word);
      case Anchor: return "";
      case Letter: return " " + literal_for(word);
      default:
        return letter_of(word == u"." ? u"[^\\n]" : group == Class ? word : u'[' + word + u']');
    }
  });
  return body ? "(" + *body + ")" : body;
}

Gbnf from_lark(const Text& definition, const std::string& root) {
  enum Group : std::uint8_t { Import = 1, Head, Idle, String, Regex, Name, Count, Operator };
  const Text words =
      uR"(%import\h+common\.(\w+)|^\h*[?!]?(\w+)\h*:|(\s|//.*|#.*|->\h*\w+)|)"
      uR"lark("((?:\\.|[^"\\])*)"(?!\w)|/((?:\\.|[^/\\])+)/(?!\w)|(\w+)|)lark"
      uR"(~\h*(\d+(?:\.\.\d+)?)|([()\[\]|*+?]))";
  const auto name_of = [&](Text word) {
    return root + "-" + utf8_of(word.findAndReplace(u"_", u"-"));
  };
  // Brackets let a rule go on over several lines. Each head closes those of the rule before it.
  const auto head_of = [&](const Text& word) { return ")\n" + name_of(word) + " ::= ("; };
  return translated(definition, words, [&](int group, Text word) -> Gbnf {
    switch (group) {
      case Import: {
        const auto* const it = std::ranges::find(kCommonTerminals, utf8_of(word),
                                                 [](const auto& one) { return one.first; });
        if (it == kCommonTerminals.end()) { return std::nullopt; }
        return head_of(word) + from_regex(it->second.data()).value_or("");
      }
      case Head: return head_of(word);
      case Idle: return " ";
      case String: return literal_for(word.unescape());
      case Regex: return from_regex(word);
      case Name: return name_of(word);
      case Count: return "{" + utf8_of(word.findAndReplace(u"..", u",")) + "}";
      default: return utf8_of(word.findAndReplace(u"[", u"(").findAndReplace(u"]", u")?"));
    }
  });
}

}  // namespace

std::string with_text_grammar(std::string_view description, std::string_view syntax,
                              std::string_view definition) {
  std::string all(description);
  return all.append(kBeforeSyntax).append(syntax).append(kAfterSyntax).append(definition);
}

std::optional<std::string> arguments_grammar(std::string_view description,
                                             const std::string& root) {
  for (const std::string_view syntax : {"lark", "regex"}) {
    const std::string mark = with_text_grammar("", syntax, "");
    const std::size_t at = description.find(mark);
    if (at == std::string_view::npos || description.size() - at > kDefinitionBytesMax) { continue; }
    const Text definition = Text::fromUTF8(description.substr(at + mark.size()));
    const bool is_lark = syntax == "lark";
    const Gbnf rules = is_lark ? from_lark(definition, root) : from_regex(definition);
    if (!rules) { return std::nullopt; }
    return root + R"( ::= "{" space "\"input\"" space ":" space "\"" )" + root +
           R"(-0 "\"" space "}")" + "\n" + root + "-0 ::= (" + (is_lark ? root + "-start " : "") +
           *rules + ")\n";
  }
  return std::nullopt;
}

}  // namespace murmur::calls
