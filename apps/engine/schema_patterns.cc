#include "schema_patterns.h"

#include <string>
#include <string_view>

namespace murmur {
namespace {

/// Returns the members of a class like \d; empty: `letter` stands for none.
std::string_view members(char letter) {
  switch (letter) {
    case 'd': return "0-9";
    case 'w': return "_0-9A-Za-z";  // a "-" may follow, which must not make a range
    case 's': return " ";           // JSON has no other white space within a string
    default: return "";
  }
}

/// Returns whether llama.cpp refuses this escape within brackets, where it is the letter itself.
bool is_needless(char letter) {
  constexpr std::string_view kLetters = ".,:;@+*?/()|${}#%&=!'<>~`_";
  return kLetters.find(letter) != kLetters.npos;
}

std::string with_classes_written_out(std::string_view pattern) {
  std::string text;
  bool in_brackets = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] != '\\' || i + 1 == pattern.size()) {
      if (pattern[i] == '[' || pattern[i] == ']') { in_brackets = pattern[i] == '['; }
      text += pattern[i];
      continue;
    }
    const std::string_view escape = pattern.substr(i++, 2);
    const std::string_view wanted = members(escape.back());
    if (wanted.empty()) {
      text += in_brackets && is_needless(escape.back()) ? escape.substr(1) : escape;
    } else {
      text.append(in_brackets ? "" : "[").append(wanted).append(in_brackets ? "" : "]");
    }
  }
  return text;
}

}  // namespace

void write_out_classes(common_json& schema) {
  if (!schema.is_object() && !schema.is_array()) { return; }
  if (schema.is_object() && schema.contains("pattern") && schema.at("pattern").is_string()) {
    schema["pattern"] = with_classes_written_out(schema.at("pattern").get<std::string>());
  }
  for (common_json& part : schema) { write_out_classes(part); }
}

}  // namespace murmur
