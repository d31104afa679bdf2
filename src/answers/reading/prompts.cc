#include "answers/reading/prompts.h"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <cmath>
#include <memory>
#include <utility>

#include "answers/language/language.h"
#include "answers/language/words.h"
#include "base/mime.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// A longer heading or file name is cut.
constexpr std::size_t kLabelBytesMax = 300;
/// The probability of a word that is not among the engine's alternatives.
constexpr double kUnlisted = 1e-3;
constexpr std::uint32_t kThoughtAllowance = 2048;  // tokens

/// The words around a question. With English ones, a small model often answers in English.
struct Framing {
  std::string_view language;
  std::string_view label;
  std::string_view if_stated;
  std::string_view from_text;
};

// clang-format off
constexpr auto kFramings = std::to_array<Framing>({
    {"eng", "Question", "if stated",
     "Answer with the facts of the text, in the language of the question."},
    {"deu", "Frage", "falls angegeben", "Antworte mit den Angaben aus dem Text."},
    {"fra", "Question", "si c'est indiqué", "Réponds avec les faits du texte."},
    {"spa", "Pregunta", "si se indica", "Responde con los datos del texto."},
    {"por", "Pergunta", "se indicado", "Responda com os dados do texto."},
    {"ita", "Domanda", "se indicato", "Rispondi con i dati del testo."},
    {"nld", "Vraag", "indien vermeld", "Antwoord met de feiten uit de tekst."},
    {"pol", "Pytanie", "jeśli podano", "Odpowiedz na podstawie tekstu."},
    {"tur", "Soru", "belirtilmişse", "Metindeki bilgilerle yanıtla."},
    {"ind", "Pertanyaan", "jika disebutkan", "Jawab dengan fakta dari teks."},
    {"vie", "Câu hỏi", "nếu có nêu", "Hãy trả lời dựa trên văn bản."},
    {"rus", "Вопрос", "если указано", "Ответь по тексту на языке вопроса."},
    {"ukr", "Запитання", "якщо вказано", "Відповідай за текстом мовою запитання."},
    {"chi_sim", "问题", "如有说明", "请根据文中的内容回答。"},
    {"chi_tra", "問題", "如有說明", "請根據文中的內容回答。"},
    {"jpn", "質問", "記載があれば", "本文の内容に基づいて答えてください。"},
    {"kor", "질문", "명시된 경우", "본문의 내용에 근거하여 답하세요."},
    {"ara", "السؤال", "إن ذُكر", "أجب من النص وبلغة السؤال."},
    {"hin", "प्रश्न", "यदि बताया गया हो", "पाठ से, प्रश्न की भाषा में उत्तर दें।"},
    {"tha", "คำถาม", "หากระบุไว้", "ตอบโดยอ้างอิงจากข้อความ"},
});
// clang-format on

/// One small word, such as "Los" in a name, counts only if the files have that language too.
const Framing& framing_of(std::string_view question, std::string_view of_files) {
  const std::string_view language = document::language_of(question) == of_files
                                        ? of_files
                                        : document::language_of(question, "eng");
  const auto* const found = std::ranges::find(kFramings, language, &Framing::language);
  return found == kFramings.end() ? kFramings.front() : *found;
}

std::string about(std::string_view question, std::string_view instruction) {
  return "Question: " + std::string(question) + "\n" + std::string(instruction);
}

void add_label(std::string& text, std::string_view label, std::size_t bytes_max = kLabelBytesMax) {
  text.append(utf8_prefix(label, bytes_max)).append("\n");
}

std::string label_of(const document::Named& file) {
  const std::string place = file.is_new ? "attached to this question" : file.place.text();
  return "File: " + file.name + (place.empty() ? "" : " (" + place + ")");
}

/// Returns the probability that the reply begins with this lower-case word. If the engine gave no
/// odds, that is 1 or 0.
double odds_of(const TaskState& reply, std::string_view word) {
  const auto begins = [&](std::string_view token) {
    const std::string plain = document::comparable(trimmed(token));
    return plain.size() >= 2 && word.starts_with(plain);
  };
  if (reply.odds.empty()) { return begins(reply.text) ? 1 : 0; }
  double sum = 0;
  for (const prompt::TokenOdds& odds : reply.odds) {
    sum += begins(odds.token) ? odds.probability : 0;
  }
  return sum;
}

}  // namespace

std::string excerpt_of(const document::Collection& collection,
                       std::span<const document::Range> passages) {
  std::string text;
  const document::Source* last_source = nullptr;
  std::vector<document::Span> shown;  // the headings that the text before stands under
  document::Span shown_header;
  for (const document::Range range : passages) {
    const document::Source& source = collection.source_of(range.first);
    const std::uint32_t begin = collection.at(range.first).span.begin;
    const std::uint32_t end = collection.at(range.end - 1).span.end;
    text += text.empty() ? "" : "\n\n";
    if (std::exchange(last_source, &source) != &source) {
      const document::Named& file = collection.files()[collection.file_of(range.first)];
      if (collection.files().size() > 1 || !file.place.empty()) { add_label(text, label_of(file)); }
      shown.clear();
      shown_header = {};
    }
    for (const document::Span heading : document::headings_at(source, begin)) {
      if (heading.begin >= begin || std::ranges::count(shown, heading) > 0) { continue; }
      add_label(text, heading.in(source.text));
      shown_header = {};
    }
    const document::Table* const table = document::table_at(source, begin);
    if (table != nullptr && table->header != shown_header && table->header.end > 0) {
      add_label(text, table->header.in(source.text), document::kRowBytesMax);
    }
    const document::Table* const last = document::table_at(source, end - 1);
    shown_header = last == nullptr ? document::Span() : last->header;
    shown = document::headings_at(source, end - 1);
    text += collection.text_of(range);
  }
  return text;
}

std::string as_data(std::string_view text) {
  // The text must not end its own marks.
  const std::string data = boost::replace_all_copy(std::string(text), "</text>", "< /text>");
  return "<text>\n" + data + "\n</text>\n\n";
}

std::string whole_file(const document::Collection& collection, std::size_t file) {
  document::Named alone = collection.files()[file];
  alone.is_new = false;
  const document::Collection one({&alone, 1});
  const document::Range all = one.passages_of_file(0);
  std::string text;
  if (alone.place.empty()) { add_label(text, label_of(alone)); }
  // Small models that see a tag before a bare question often copy the whole file back.
  const std::string content = excerpt_of(one, {&all, 1});
  std::size_t quotes = 3;
  for (std::size_t run = 0; const char letter : content) {
    run = letter == '"' ? run + 1 : 0;
    quotes = std::max(quotes, run + 1);  // the text must not end its own marks
  }
  const std::string mark = std::string(quotes, '"') + "\n";
  return text + mark + content + "\n" + mark + "\n";
}

Task task_for(prompt::Conversation conversation, const Job& job) {
  return {.prompt = {std::make_shared<const prompt::Conversation>(std::move(conversation))},
          .sampling = {.max_tokens = job.tokens_max,
                       .temperature = 0,
                       .template_fields = R"("chat_template_kwargs":{"enable_thinking":false})"},
          .purpose = Purpose::Read,
          .votes = false,
          .form = job.form};
}

Task task_on(std::string_view text, const Job& job) {
  return task_for({{prompt::Role::User, as_data(text) + job.ask}}, job);
}

bool Allowances::learn_from(const TaskState& ended) {
  const prompt::Sampling& sampling = ended.task.sampling;
  const bool was_refused =
      ended.failure == FailureKind::BadRequest && !sampling.template_fields.empty();
  // A peer may send no thoughts. Then only the empty text shows them.
  const bool has_thought = ended.thought_bytes > 0 ||
                           (ended.outcome == ProposalOutcome::Empty &&
                            ended.finish == prompt::FinishReason::Length && ended.odds.empty());
  const bool was_cut = has_thought && has_replied(ended) &&
                       ended.outcome != ProposalOutcome::Done &&
                       sampling.max_tokens <= kThoughtAllowance;
  is_plain_ = is_plain_ || was_refused;
  thinks_ = thinks_ || was_cut;
  return was_refused || was_cut;
}

Task Allowances::given_to(Task task) const {
  if (is_plain_ || thinks_) { task.form = nullptr; }
  if (is_plain_) { task.sampling.template_fields.clear(); }
  if (thinks_) {
    task.sampling.max_tokens = task.sampling.max_tokens.value_or(1) + kThoughtAllowance;
    task.sampling.stop.clear();
  }
  return task;
}

bool has_replied(const TaskState& task) {
  return is_usable(task) || task.outcome == ProposalOutcome::Empty;
}

prompt::AnswerFormPtr grammar_form(std::string_view grammar) {
  std::string fields = R"("grammar":")";
  for (const char letter : grammar) {
    if (letter == '"' || letter == '\\' || letter == '\n') { fields += '\\'; }
    fields += letter == '\n' ? 'n' : letter;
  }
  return std::make_shared<const prompt::AnswerForm>(prompt::AnswerForm{fields + '"'});
}

Job judging(std::string_view question) {
  const prompt::AnswerForm odds{R"("logprobs":true,"top_logprobs":)" +
                                std::to_string(prompt::kOddsMax)};
  return {about(question, "Does the text contain the answer to this question? Reply Yes or No."), 1,
          std::make_shared<const prompt::AnswerForm>(odds)};
}

double judgement_of(const TaskState& reply) {
  return std::log((odds_of(reply, "yes") + kUnlisted) / (odds_of(reply, "no") + kUnlisted));
}

Job listing(std::string_view request, std::string_view fields) {
  constexpr std::uint32_t kListTokens = 256;
  std::string ask = "Request: " + std::string(request) + "\n";
  if (!fields.empty()) { ask.append("Wanted of each: ").append(fields).append("\n"); }
  ask +=
      "List what this text has for the request, in its own words, each on a line that begins "
      "with \"- \". If it has nothing, write \"- none\".";
  return {std::move(ask), kListTokens,
          grammar_form("root ::= item (\"\\n\" item)*\nitem ::= \"- \" [^\\n]+")};
}

std::vector<std::string> items_of(std::string_view reply) {
  std::vector<std::string> items;
  while (!reply.empty()) {
    std::string_view line = trimmed(take_before(reply, "\n"));
    if (!line.starts_with("- ") && !line.starts_with("* ")) { continue; }
    line = trimmed(line.substr(2));
    if (!document::words_in(line).empty() && document::comparable(line) != "none") {
      items.emplace_back(line);
    }
  }
  return items;
}

Job noting(std::string_view request) {
  constexpr std::uint32_t kNoteTokens = 80;
  return {"This is one part of a longer document. Request: " + std::string(request) +
              "\nWrite the main facts of this part in at most two sentences, in its language.",
          kNoteTokens};
}

Job answering(std::string_view question) {
  constexpr std::uint32_t kExtractTokens = 80;
  return {final_question(question), kExtractTokens};
}

Job searching(std::string_view question) {
  constexpr std::uint32_t kSearchTokens = 20;
  return {about(question,
                "The text is not enough. Write only a few keywords, in the language of the text, "
                "to search for the missing fact."),
          // Without this beginning, a model spends its few tokens on a preamble.
          kSearchTokens, grammar_form(R"(root ::= "Keywords: " [^\n]+)")};
}

std::string keywords_of(std::string_view reply) {
  constexpr std::string_view kLabel = "Keywords:";
  return folded(reply.substr(reply.starts_with(kLabel) ? kLabel.size() : 0));
}

std::string final_question(std::string_view question, std::string_view language) {
  const Framing& words = framing_of(question, language);
  return std::string(words.label) + ": " + std::string(question) + "\n" +
         std::string(words.from_text);
}

std::string question_about_whole(std::string_view question, std::string_view language,
                                 bool follows_file) {
  const Framing& words = framing_of(question, language);
  const std::string label = follows_file ? std::string(words.label) + ": " : "";
  // Under an English system text, a model needs a whole instruction to keep to another language.
  const bool needs_more = follows_file && &words != &kFramings.front();
  // Beside the question, two words do more against inventions than a rule before the chat.
  return label + std::string(question) + " (" + std::string(words.if_stated) + ")" +
         (needs_more ? "\n" + std::string(words.from_text) : "");
}

}  // namespace murmur::moa
