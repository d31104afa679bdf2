#include "api/json/sentence_json.h"

#include <optional>
#include <utility>
#include <vector>

#include "base/say.h"

namespace murmur::openai {
namespace {

/// Deeper sentences are read as text. A node puts a peer's sentence into its own ones, and its
/// clients must still be able to parse those.
constexpr int kSentenceDepthMax = 4;

void write_sentence_part(JsonWriter& out, const Sentence& part) {
  if (part.coded() != nullptr) {
    write_sentence(out, part);
  } else {
    out.value(part.text());
  }
}

void write_sentence_value(JsonWriter& out, const SentenceValue& value) {
  if (const auto* const number = std::get_if<std::uint64_t>(&value)) {
    out.value(*number);
  } else if (const auto* const part = std::get_if<Sentence>(&value)) {
    write_sentence_part(out, *part);
  } else {
    out.begin_array();
    for (const Sentence& item : std::get<std::vector<Sentence>>(value)) {
      write_sentence_part(out, item);
    }
    out.end_array();
  }
}

Sentence read_sentence_part(const Field& part, int depth);

SentenceValue read_sentence_value(const Field& value, int depth) {
  if (const std::optional<double> number = value.if_number()) {
    constexpr double kExactMax = 9e15;
    return *number >= 0 && *number <= kExactMax ? static_cast<std::uint64_t>(*number) : 0;
  }
  if (!value.is_list()) { return read_sentence_part(value, depth); }
  std::vector<Sentence> items;
  for (const Field& item : value.items(value.size())) {
    items.push_back(read_sentence_part(item, depth));
  }
  return items;
}

Sentence read_sentence_part(const Field& part, int depth) {
  if (!part.is_object()) { return std::string(part.if_text().value_or("")); }
  Sentence plain = std::string(part.child("text").if_text().value_or(""));
  const Wording* const wording = find_wording(part.child("id").if_text().value_or(""));
  if (wording == nullptr || depth >= kSentenceDepthMax) { return plain; }
  CodedSentence coded{wording, {}};
  for (const std::string_view name : value_names(*wording)) {
    coded.values.push_back(read_sentence_value(part.child("values").child(name), depth + 1));
  }
  Sentence made(std::move(coded));
  return made == plain ? made : plain;
}

}  // namespace

void write_sentence(JsonWriter& out, const Sentence& sentence) {
  const CodedSentence* const coded = sentence.coded();
  out.begin_object().key("id");
  coded != nullptr ? out.value(coded->wording->code) : out.null();
  out.key("values").begin_object();
  if (coded != nullptr) {
    const std::vector<std::string_view> names = value_names(*coded->wording);
    for (std::size_t i = 0; i < names.size(); ++i) {
      write_sentence_value(out.key(names[i]), coded->values[i]);
    }
  }
  out.end_object().member("text", sentence.text()).end_object();
}

Sentence read_sentence(const Field& object) { return read_sentence_part(object, 0); }

}  // namespace murmur::openai
