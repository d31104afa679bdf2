#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/join.hpp>
#include <utility>

#include "base/text.h"
#include "documents/markup/formats.h"
#include "documents/text/characters.h"

namespace murmur::extract {
namespace {

/// How the arguments of an element are written: a digit stands for one of them.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kFormulaPatterns{{
    {"mfrac f", " 0/1 "},
    {"msup sSup mover limUpp", "0^1 "},
    {"msub sSub munder limLow", "0_1 "},
    {"msubsup sSubSup munderover", "0_1^2 "},
    {"sPre", " _0^1 2"},
    {"func", "0 1"},
}};

/// Returns a term in brackets, unless it is one number, word or bracket.
std::string grouped(std::string_view text) {
  const std::string term = folded(text);
  bool is_simple = true;
  for (std::string_view rest = term; !rest.empty();) {
    const auto c = static_cast<UChar32>(take_character(rest));
    const bool is_alone = rest.empty() && term.size() == first_code_point(term).size;
    is_simple = is_simple && (u_isalnum(c) != 0 || c == '.' || c == ',' || is_alone);
  }
  const bool is_bracket = term.starts_with('(') && term.find(')') == term.size() - 1;
  return is_simple || is_bracket ? term : "(" + term + ")";
}

/// Returns a sign that Office keeps among an element's properties.
std::string sign_of(const Node& element, std::string_view name, std::string_view usual) {
  const Node& sign = element.child(element.name + "Pr").child(name);
  return std::string(sign.exists() ? sign["val"] : usual);
}

std::string term_of(const Node& element) {
  const std::string& name = element.name;
  if (name.empty() || is_among(name, "t mtext")) { return element.content(); }
  if (is_among(name, "mi mn mo ms")) {
    const std::string sign(trimmed(element.content()));
    return sign == "\u2062" ? "×" : sign >= "\u2061" && sign <= "\u2064" ? " " : sign;  // unseen
  }
  std::vector<std::string> terms;
  for (const Node& child : element.children) {
    const bool is_unseen = is_among(child.name, "annotation annotation-xml mphantom del");
    if (child.exists() && !child.name.ends_with("Pr") && !is_unseen) {
      terms.push_back(term_of(child));
    }
  }
  const auto term = [&](std::size_t i) { return i < terms.size() ? grouped(terms[i]) : ""; };
  for (const auto& [names, pattern] : kFormulaPatterns) {
    if (!is_among(name, names)) { continue; }
    std::string text;
    for (const char c : pattern) {
      text += c >= '0' && c <= '2' ? term(static_cast<std::size_t>(c - '0')) : std::string(1, c);
    }
    return text;
  }
  const auto limit = [&](const char* mark, std::size_t i) {
    return term(i).empty() ? "" : mark + term(i);
  };
  if (name == "msqrt") { return "√" + grouped(boost::join(terms, "")) + " "; }
  if (name == "mroot") { return term(0) + "^(1/" + term(1) + ")"; }
  if (name == "rad") {
    const std::string inner = grouped(term_of(element.child("e")));
    const std::string degree = grouped(term_of(element.child("deg")));
    return degree.empty() ? "√" + inner + " " : inner + "^(1/" + degree + ")";
  }
  if (name == "nary") {
    return sign_of(element, "chr", "∫") + limit("_", 0) + limit("^", 1) + " " + term(2);
  }
  if (name == "d") {
    return sign_of(element, "begChr", "(") + boost::join(terms, sign_of(element, "sepChr", "|")) +
           sign_of(element, "endChr", ")");
  }
  if (name == "mfenced") {
    return std::string(element.find("open").value_or("(")) + boost::join(terms, ", ") +
           std::string(element.find("close").value_or(")"));
  }
  if (name == "acc") { return term(0) + sign_of(element, "chr", "\u0302"); }
  if (name == "bar") { return term(0) + "\u0305"; }
  if (name == "mspace") { return " "; }
  if (is_among(name, "mtable m eqArr oMathPara")) { return boost::join(terms, "; "); }
  if (is_among(name, "mtr mr")) { return boost::join(terms, ", "); }
  return boost::join(terms, is_among(name, "mmultiscripts mlabeledtr") ? " " : "");
}

}  // namespace

std::string formula_text(const Node& formula) { return " " + folded(term_of(formula)) + " "; }

}  // namespace murmur::extract
