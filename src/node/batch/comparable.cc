#include "node/batch/comparable.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "answers/votes/asked.h"
#include "answers/votes/final_answer.h"
#include "answers/votes/plain_text.h"
#include "base/numbers.h"
#include "base/text.h"
#include "node/batch/fields.h"

namespace murmur::batch {
namespace {

/// A longer string is prose. Names, addresses and titles are shorter.
constexpr std::size_t kJsonStringBytesMax = 120;

/// Returns the answer without a model's thoughts before it, and without a code fence around it.
std::string_view bare_answer(std::string_view answer) {
  constexpr std::string_view kThoughtsEnd = "</think>";
  constexpr std::string_view kFence = "```";
  const std::size_t thoughts_end = answer.rfind(kThoughtsEnd);
  if (thoughts_end != std::string_view::npos) {
    answer.remove_prefix(thoughts_end + kThoughtsEnd.size());
  }
  answer = trimmed(answer);
  const std::size_t line_end = answer.find('\n');
  if (!answer.starts_with(kFence) || !answer.ends_with(kFence) ||
      line_end == std::string_view::npos) {
    return answer;
  }
  return trimmed(answer.substr(line_end, answer.size() - kFence.size() - line_end));
}

/// Returns the label that the text is. Labels such as "A" and "a", or "C" and "C++", stay apart.
std::optional<std::string> label_named(std::string_view text, std::span<const std::string> labels) {
  const auto loose = [](std::string_view words) {
    return std::string(moa::without_punctuation(moa::plain(words)));
  };
  for (const std::string& label : labels) {
    if (text == label || text == '"' + label + '"') { return label; }
  }
  const std::string wanted = loose(text);
  for (const std::string& label : labels) {
    if (!wanted.empty() && loose(label) == wanted) { return label; }
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> comparable(const moa::Asked& asked, std::string_view answer,
                                      std::span<const std::string> labels) {
  const std::string_view bare = bare_answer(answer);
  if (auto label = label_named(bare, labels)) { return label; }
  if (bare.starts_with('{') || bare.starts_with('[')) {
    if (const std::optional<NormalJson> json = normal_json(bare)) {
      if (json->string_bytes_max > kJsonStringBytesMax) { return std::nullopt; }
      return json->form;
    }
  }
  std::optional<std::string> form = moa::final_answer(answer, asked);
  if (!form) { return std::nullopt; }
  return label_named(*form, labels).value_or(*form);
}

std::optional<std::string> comparable(std::string_view question, std::string_view answer,
                                      std::span<const std::string> labels) {
  return comparable(moa::asked_by(question), answer, labels);
}

namespace {

constexpr int kJsonDepthMax = 32;

/// The module is pure and has no JSON library. Each function returns nothing after an error.
class JsonNormaliser {
 public:
  explicit JsonNormaliser(std::string_view text) : rest_(text) {}

  std::optional<NormalJson> whole() {
    std::optional<std::string> form = value(0);
    if (!form || !trimmed(rest_).empty()) { return std::nullopt; }
    return NormalJson{*std::move(form), string_bytes_max_};
  }

 private:
  bool take_here(std::string_view word) {
    if (!rest_.starts_with(word)) { return false; }
    rest_.remove_prefix(word.size());
    return true;
  }
  bool take(std::string_view word) {
    rest_ = trimmed(rest_);
    return take_here(word);
  }
  std::string_view digits() {
    const std::string_view run = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    rest_.remove_prefix(run.size());
    return run;
  }

  // NOLINTBEGIN(misc-no-recursion): bounded by kJsonDepthMax
  std::optional<std::string> value(int depth) {
    if (depth > kJsonDepthMax) { return std::nullopt; }
    if (take("{")) { return items(depth, true); }
    if (take("[")) { return items(depth, false); }
    for (const char* word : {"true", "false", "null"}) {
      if (take(word)) { return word; }
    }
    if (!take("\"")) { return number(); }
    const std::optional<std::string> text = string();
    if (!text) { return std::nullopt; }
    string_bytes_max_ = std::max(string_bytes_max_, text->size());
    return '"' + folded(moa::without_case(*text));
  }

  std::optional<std::string> items(int depth, bool is_object) {
    const std::string_view close = is_object ? "}" : "]";
    std::vector<std::string> forms;
    while (!take(close)) {
      if (!forms.empty() && !take(",")) { return std::nullopt; }
      std::string& form = forms.emplace_back();
      if (is_object) {
        const std::optional<std::string> name = take("\"") ? string() : std::nullopt;
        if (!name || !take(":")) { return std::nullopt; }
        add_field(form, *name);
      }
      const std::optional<std::string> item = value(depth + 1);
      if (!item) { return std::nullopt; }
      add_field(form, *item);
    }
    if (is_object) { std::ranges::sort(forms); }
    std::string joined(close);
    for (const std::string& form : forms) { joined += form; }
    return joined;
  }
  // NOLINTEND(misc-no-recursion)

  /// Returns the significant digits and a power of ten, so that long numbers stay exact.
  std::optional<std::string> number() {
    const bool is_negative = take_here("-");
    std::string all(digits());
    if (all.empty()) { return std::nullopt; }
    const std::string_view fraction = take_here(".") ? digits() : "";
    all += fraction;
    std::int32_t exponent = 0;
    if (take_here("e") || take_here("E")) {
      const bool is_below = !take_here("+") && take_here("-");
      const auto read = as_number<decltype(exponent)>(digits());
      if (!read) { return std::nullopt; }
      exponent = is_below ? -*read : *read;
    }
    const std::size_t first = all.find_first_not_of('0');
    if (first == std::string::npos) { return "0"; }
    const std::size_t end = all.find_last_not_of('0') + 1;
    const std::int64_t power = exponent + static_cast<std::int64_t>(all.size() - end) -
                               static_cast<std::int64_t>(fraction.size());
    return (is_negative ? "-" : "") + all.substr(first, end - first) + "e" + std::to_string(power);
  }

  std::optional<std::uint32_t> code_unit() {
    const auto unit = as_number<std::uint32_t>(rest_.substr(0, 4), 16);
    if (!unit || rest_.size() < 4) { return std::nullopt; }
    rest_.remove_prefix(4);
    return unit;
  }

  bool append_escaped(std::string& text) {
    if (take_here("u")) {
      std::optional<std::uint32_t> code = code_unit();
      if (code && (*code & 0xfc00U) == 0xd800 && take_here("\\u")) {
        const std::optional<std::uint32_t> low = code_unit();
        if (!low) { return false; }
        code = 0x10000 + ((*code & 0x3ffU) << 10U) + (*low & 0x3ffU);
      }
      if (code) { append_character(text, *code); }
      return code.has_value();
    }
    constexpr std::string_view kLetters = "\"\\/bfnrt";
    constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
    const std::size_t at = rest_.empty() ? std::string_view::npos : kLetters.find(rest_.front());
    if (at == std::string_view::npos) { return false; }
    text += kMeanings[at];
    rest_.remove_prefix(1);
    return true;
  }

  /// Reads from behind the opening quote.
  std::optional<std::string> string() {
    std::string text;
    while (!take_here("\"")) {
      if (rest_.empty()) { return std::nullopt; }
      if (take_here("\\")) {
        if (!append_escaped(text)) { return std::nullopt; }
      } else {
        text += rest_.front();
        rest_.remove_prefix(1);
      }
    }
    return text;
  }

  std::string_view rest_;
  std::size_t string_bytes_max_ = 0;
};

}  // namespace

std::optional<NormalJson> normal_json(std::string_view text) {
  return JsonNormaliser(text).whole();
}

}  // namespace murmur::batch
