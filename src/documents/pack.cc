#include "documents/pack.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <type_traits>
#include <utility>
#include <vector>

#include "api/json/sentence_json.h"
#include "base/text.h"

namespace murmur::extract {
namespace {

using document::Document;
using document::Span;

constexpr std::size_t kSentenceBytesMax = 1000;
constexpr std::size_t kSentenceJsonBytesMax = 16 * kSentenceBytesMax;

template <class T>
concept Flat = std::has_unique_object_representations_v<T>;

struct Packer {
  std::string bytes;

  void operator()(const Flat auto& value) {
    bytes.append(reinterpret_cast<const char*>(&value), sizeof(value));
  }
  template <class Sequence>
  requires Flat<typename Sequence::value_type>
  void operator()(const Sequence& values) {
    (*this)(std::uint64_t{values.size()});
    if (values.empty()) { return; }
    bytes.append(reinterpret_cast<const char*>(values.data()), values.size() * sizeof(values[0]));
  }
  void operator()(const Sentence& sentence) {
    openai::JsonWriter json;
    openai::write_sentence(json, sentence);
    (*this)(json.take());
  }
  void operator()(const std::vector<Sentence>& sentences) {
    (*this)(std::uint64_t{sentences.size()});
    for (const Sentence& sentence : sentences) { (*this)(sentence); }
  }
};

struct Unpacker {
  std::string_view rest;
  bool has_failed = false;

  void operator()(Flat auto& value) { take(&value, sizeof(value)); }
  void operator()(bool& value) {
    std::uint8_t byte = 0;
    (*this)(byte);
    value = byte != 0;
  }
  template <class Sequence>
  requires Flat<typename Sequence::value_type>
  void operator()(Sequence& values) {
    values.resize(take_count(rest.size() / sizeof(values[0])));
    take(values.data(), values.size() * sizeof(values[0]));
  }
  void operator()(Sentence& sentence) {
    std::string json(take_count(kSentenceJsonBytesMax), ' ');
    take(json.data(), json.size());
    openai::JsonReader reader(json, {});
    sentence = openai::read_sentence(reader.root());
    has_failed = has_failed || reader.problem();
  }
  void operator()(std::vector<Sentence>& sentences) {
    sentences.resize(take_count(kGapsMax));
    for (Sentence& sentence : sentences) { (*this)(sentence); }
  }

  std::size_t take_count(std::size_t most) {
    std::uint64_t count = 0;
    (*this)(count);
    has_failed = has_failed || count > most;
    return has_failed ? 0 : count;
  }
  void take(void* into, std::size_t size) {
    has_failed = has_failed || size > rest.size();
    if (has_failed || size == 0) { return; }
    std::memcpy(into, rest.data(), size);
    rest.remove_prefix(size);
  }
  [[nodiscard]] bool has_taken_all() const { return !has_failed && rest.empty(); }
};

/// The bindings fail to compile when a field is added, so that none is forgotten.
void each_field(auto& document, auto& visit) {
  auto& [source, hash, tokens, passages, parts, postings, vectors, scanned, picture, parsed] =
      document;
  auto& [text, pages, headings, has_lines, levels, tables, rows, gaps, scans, unsure, values,
         hidden] = source;
  const auto all = [&visit](auto&... fields) { (visit(fields), ...); };
  all(text, pages, headings, has_lines, levels, tables, rows, gaps, scans, unsure, values, hidden);
  all(hash, tokens, passages, parts, postings);
}

bool is_clean(std::string_view text) {
  const auto is_control = [](char c) {
    return static_cast<unsigned char>(c) < ' ' && c != '\t' && c != '\n';
  };
  return is_valid_utf8(text) && std::ranges::count_if(text, is_control) == 0;
}

bool is_sentence(std::string_view text) {
  return text.size() <= kSentenceBytesMax && is_clean(text);
}

/// Checks that places in a text ascend, and that none splits a character.
class PlaceCheck {
 public:
  explicit PlaceCheck(std::string_view text) : text_(text) {}

  bool operator()(std::uint32_t at) {
    if (at < std::exchange(last_, at) || at > text_.size()) { return false; }
    return at == text_.size() || (static_cast<unsigned char>(text_[at]) & 0xC0U) != 0x80U;
  }
  bool operator()(Span span) { return (*this)(span.begin) && (*this)(span.end); }
  bool operator()(const document::Passage& passage) { return (*this)(passage.span); }
  bool operator()(const document::Table& table) {
    return PlaceCheck(text_)(table.header) && (*this)(table.rows);
  }

 private:
  std::string_view text_;
  std::uint32_t last_ = 0;
};

bool ascend_in(std::string_view text, const auto& places) {
  PlaceCheck check(text);
  return std::ranges::all_of(places, [&check](const auto& place) { return check(place); });
}

bool is_sound(const document::Source& source) {
  const std::string_view text = source.text;
  return text.size() <= document::kTextBytesMax && is_clean(text) &&
         ascend_in(text, source.pages) && ascend_in(text, source.headings) &&
         ascend_in(text, source.tables) && ascend_in(text, source.rows) &&
         ascend_in(text, source.unsure) && ascend_in(text, source.hidden) &&
         is_clean(source.values) && std::ranges::all_of(source.gaps, is_sentence);
}

bool parts_cover_passages(const Document& document) {
  std::size_t next = 0;
  std::uint64_t tokens = 0;
  for (std::size_t i = 0; i < document.parts.size(); ++i) {
    const auto [first, end] = document.parts[i];
    if (first != next || end <= first || end > document.passages.size()) { return false; }
    for (; next < end; ++next) {
      if (document.passages[next].part != i) { return false; }
      tokens += document.passages[next].tokens;
    }
  }
  return next > 0 && next == document.passages.size() && tokens == document.tokens;
}

bool postings_match_passages(const Document& document) {
  std::vector<std::uint32_t> terms(document.passages.size());
  for (const document::Posting& posting : document.postings) {
    if (posting.passage >= terms.size()) { return false; }
    terms[posting.passage] += posting.times;
  }
  return std::ranges::is_sorted(document.postings, {}, &document::Posting::order) &&
         std::ranges::equal(terms, document.passages, {}, {}, &document::Passage::terms);
}

}  // namespace

std::string pack(const Result<Document>& outcome) {
  Packer packer;
  packer(outcome.has_value());
  if (outcome) {
    each_field(*outcome, packer);
  } else {
    packer(outcome.error().kind == Error::Kind::TooLarge);
    packer(outcome.error().message);
  }
  return std::move(packer.bytes);
}

std::string pack_bytes(const Result<std::string>& outcome) {
  return outcome ? '\1' + *outcome : pack(outcome.error());
}

std::optional<Result<std::string>> unpack_bytes(std::string_view bytes) {
  if (bytes.starts_with('\1')) {
    return Result<std::string>(boost::system::in_place_value, bytes.substr(1));
  }
  const std::optional<Result<Document>> refusal = unpack(bytes);
  if (!refusal || refusal->has_value()) { return std::nullopt; }
  return Result<std::string>(refusal->error());
}

std::optional<Result<Document>> unpack(std::string_view bytes) {
  Unpacker unpacker{bytes};
  bool is_document = false;
  unpacker(is_document);
  if (!is_document) {
    Error refusal;
    bool is_too_large = false;
    unpacker(is_too_large);
    if (is_too_large) { refusal.kind = Error::Kind::TooLarge; }
    unpacker(refusal.message);
    if (!unpacker.has_taken_all() || !is_sentence(refusal.message)) { return std::nullopt; }
    return Result<Document>(std::move(refusal));
  }
  Document document;
  each_field(document, unpacker);
  const bool is_valid = unpacker.has_taken_all() && is_sound(document.source) &&
                        ascend_in(document.source.text, document.passages) &&
                        parts_cover_passages(document) && postings_match_passages(document);
  if (!is_valid) { return std::nullopt; }
  return Result<Document>(std::move(document));
}

}  // namespace murmur::extract
