#include <map>
#include <utility>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"
#include "api/streams/answer_assembler.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kTextLimits{.depth = 32, .values = 200'000};
constexpr std::uint64_t kTextsMax = 1023;  // prompts times answers to each

struct TextChoice {
  std::string text;
  std::string logprobs;  // the entries of logprobs.content, comma-separated
  Members last;          // from the choice with a finish reason
  Members head;          // from the event around it
};

void write_choice(JsonWriter& out, const TextChoice& choice) {
  out.begin_object();
  for (const auto& [name, json] : choice.last) {
    out.key(name);
    if (name == "text") {
      out.value(choice.text);
    } else if (name == "logprobs" && !choice.logprobs.empty()) {
      out.begin_object().key("content").begin_array().raw(choice.logprobs).end_array();
      out.end_object();
    } else {
      out.raw(json);
    }
  }
  out.end_object();
}

/// Assembles OpenAI's older completions. With several answers, the result has the first one's head,
/// like llama-server's own.
class TextAssembler final : public AnswerAssembler {
 public:
  Result<void> add(std::string_view json) override {
    JsonReader reader(json, kTextLimits);
    const Field root = reader.root();
    for (const Field& piece : root["choices"].items(kTextsMax + 1)) { add_piece(piece, root); }
    if (reader.problem()) { return Error{reader.problem()->message}; }
    if (bytes_ > kAnswerBytesMax) { return Error{"the answer is too long"}; }
    return {};
  }

  [[nodiscard]] std::string finish() const override {
    JsonWriter out;
    out.begin_object();
    if (!choices_.empty()) {
      for (const auto& [name, json] : choices_.begin()->second.head) {
        out.key(name);
        if (name == "choices") {
          write_choices(out);
        } else {
          out.raw(json);
        }
      }
    }
    out.end_object();
    return out.take();
  }

 private:
  void add_piece(const Field& piece, const Field& event) {
    TextChoice& choice = choices_[piece["index"].whole_number(0, kTextsMax).value_or(0)];
    const std::size_t before = choice.text.size() + choice.logprobs.size();
    choice.text += piece["text"].text().value_or("");
    const Field content = piece["logprobs"]["content"];
    if (content.first().exists()) {
      const std::string entries = content.json();
      if (!choice.logprobs.empty()) { choice.logprobs += ','; }
      choice.logprobs.append(entries, 1, entries.size() - 2);  // without the brackets
    }
    bytes_ += choice.text.size() + choice.logprobs.size() - before;
    if (piece["finish_reason"].exists()) {
      choice.last = members_of(piece);
      choice.head = members_of(event);
    }
  }

  void write_choices(JsonWriter& out) const {
    out.begin_array();
    for (const auto& [index, choice] : choices_) { write_choice(out, choice); }
    out.end_array();
  }

  std::map<std::uint64_t, TextChoice> choices_;  // by index
  std::size_t bytes_ = 0;
};

}  // namespace

std::unique_ptr<AnswerAssembler> make_text_assembler() { return std::make_unique<TextAssembler>(); }

}  // namespace murmur::openai
