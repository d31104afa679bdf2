#include "cli/chat/line_source.h"

#include <string_view>

namespace murmur::cli {

TypedLine next_input(LineSource& lines) {
  constexpr std::string_view kQuotes = R"(""")";
  TypedLine input = lines.next(false);
  const bool is_quoted = input.text.starts_with(kQuotes);
  if (is_quoted) { input.text.erase(0, kQuotes.size()); }
  const auto goes_on = [&] {
    return is_quoted ? input.text.find(kQuotes) == std::string::npos : input.text.ends_with('\\');
  };
  while (input.kind == TypedLine::Kind::Text && goes_on()) {
    if (!is_quoted) { input.text.pop_back(); }
    input.text += '\n';
    TypedLine more = lines.next(true);
    input.text += more.text;
    if (more.kind == TypedLine::Kind::Interrupt) { input.kind = more.kind; }
    if (more.kind == TypedLine::Kind::End) { break; }  // the next call returns it again
  }
  if (is_quoted && !goes_on()) { input.text.erase(input.text.rfind(kQuotes), kQuotes.size()); }
  return input;
}

}  // namespace murmur::cli
