#include "api/attachments/long_input.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "base/key_spelling.h"
#include "base/mime.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

using prompt::Role;

/// Shares of the context. A message of the first size is a cause of an overflow; one of the second
/// leaves no room for an answer. The third allows for an estimate that is too low.
constexpr double kLongMessageShare = 0.5;
constexpr double kFillingShare = 0.9;
constexpr double kMayFillShare = 0.6;
/// For the role and the marks that a template puts around a message.
constexpr double kTokensAroundMessage = 4;

Sentence name_of_message(Role role) {
  switch (role) {
    case Role::System: return say("system_message");
    case Role::Assistant: return say("earlier_answer");
    case Role::Tool: return say("tool_result");
    case Role::User: break;
  }
  return "your message";
}

Sentence message_with(Role role, std::string_view question) {
  if (role != Role::User) { return name_of_message(role); }
  constexpr std::size_t kShownBytes = 200;
  const std::string line = folded(question);
  const std::string shown(utf8_prefix(line, kShownBytes));
  return say("your_message", line.size() > kShownBytes ? shown + "…" : shown);
}

/// Returns the first lines of a text if they look like instructions: up to the last item of a list
/// or line that introduces what follows, or else the short paragraphs before a long one.
std::string opening_of(std::string_view text, std::string_view question) {
  constexpr std::size_t kOpeningBytesMax = 2000;
  constexpr std::size_t kShortBytes = 200;
  text = trimmed(text);
  std::size_t marked = 0;
  std::size_t before_long = 0;

  std::size_t at = 0;
  while (at < std::min(text.size(), kOpeningBytesMax)) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = trimmed(text.substr(at, end - at));
    const std::string_view mark = line.substr(0, line.find(' '));
    const bool is_item =
        mark.size() < line.size() && (mark == "-" || mark == "*" || mark == "•" ||
                                      (mark.size() > 1 && mark.size() < 4 &&
                                       mark.find_first_not_of("0123456789") == mark.size() - 1));
    const bool is_rule = line.size() >= 3 && line.find_first_not_of("-=#`\"*") == line.npos;
    const bool is_tag = line.starts_with('<') && line.ends_with('>') && mark == line;

    if (line.size() > kShortBytes && before_long == 0 && marked == 0) {
      before_long = std::max<std::size_t>(at, 1);
    }
    if (end < kOpeningBytesMax &&
        (is_item || is_rule || is_tag || line.ends_with(':') || line.ends_with("："))) {
      marked = end;
    }

    at = end + 1;
  }
  std::string_view opening = trimmed(text.substr(0, marked > 0        ? marked
                                                    : before_long > 1 ? before_long
                                                                      : 0));
  const std::string_view first = trimmed(opening.substr(0, opening.find('\n')));
  if (question.find(first) != question.npos) { opening = trimmed(opening.substr(first.size())); }
  return std::string(opening);
}

std::size_t start_of_last_turn(const prompt::Conversation& conversation) {
  std::size_t start = 0;
  for (std::size_t i = 0; i < conversation.size(); ++i) {
    if (conversation[i].role == Role::User) { start = i; }
  }
  return start;
}

/// A message's share of the context, and whether truncation would keep it.
struct MessageSize {
  double share = 0;
  bool stays = true;
};

/// Scales the estimates so that they add up to the engine's count.
std::vector<MessageSize> sizes_of(const prompt::Conversation& conversation,
                                  const Overflow& overflow, OldTurns old_turns) {
  const std::size_t last_turn = start_of_last_turn(conversation);
  std::vector<MessageSize> sizes;
  double counted = 0;
  for (const prompt::Message& message : conversation) {
    const double tokens =
        static_cast<double>(prompt::estimated_tokens(message.content)) + kTokensAroundMessage;
    const bool stays =
        old_turns == OldTurns::Stay || message.role == Role::System || sizes.size() >= last_turn;
    if (stays || old_turns != OldTurns::WereDropped) { counted += tokens; }
    sizes.push_back({tokens, stays});
  }
  const auto context = static_cast<double>(overflow.context_tokens);
  const double total = overflow.prompt_tokens > 0 ? static_cast<double>(overflow.prompt_tokens)
                                                  : std::max(counted, context);
  for (MessageSize& size : sizes) { size.share *= total / counted / context; }
  return sizes;
}

/// Returns whether a text has one of these phrases, which are parted by "|".
bool has_phrase(std::string_view text, std::string_view phrases) {
  while (!phrases.empty()) {
    if (text.find(take_before(phrases, "|")) != std::string_view::npos) { return true; }
  }
  return false;
}

/// Returns whether a system message, as JSON in lower case, shows how to write a call. Handbooks
/// have markup too, and speak of tools. So a tag or a key needs two signs: its name, or the words
/// that lead to it.
bool shows_call(std::string_view text) {
  constexpr std::string_view kSureSigns =
      "<function=|[tool_|```tool|action input:|<<<<<<< search|*** begin patch|\"arguments\\\":|"
      "tool call |tool calls|call a tool|invoke a tool|invoke any of|a tool, reply|a tool, respond|"
      "one bash code|</tool_call|</read_file|</write_|</edit_file|</run_command|</execute|"
      "\"tool_addition\"";
  constexpr std::string_view kOrders =
      "answer with|reply with|respond with|respond in|respond only|reply only|your response must|"
      " emit |usage:|you have these tools|you have access to|available tools|to use a tool|"
      "antworte |réponds |responde |rispondi |responda |отвечай|回复|応答";
  constexpr std::string_view kTools =
      " tool|\"tool|, write|, output|werkzeug|outil|herramienta|工具";
  constexpr std::string_view kCallNames =
      "_tool_|_function|_invoke|_action|_command|_cmd|_exec|_call|_bash|_shell|_run|_read|_write|"
      "_edit|_search|_args|_parameters";
  constexpr std::string_view kProse =
      " a b i p em h1 h2 h3 li ol ul td tr div pre span code strong answer think thinking quote ";
  constexpr std::size_t kNearBytes = 800;
  for (const std::string_view mark : {">", "\\\":"}) {
    for (auto end = text.find(mark); end != text.npos; end = text.find(mark, end + 1)) {
      std::string_view lead = text.substr(0, end).substr(end - std::min(end, kNearBytes));
      const std::string name(lead.substr(lead.find_last_of(" </\"") + 1));
      const bool is_tag = lead.ends_with("</" + name) && lead.find('<' + name) != lead.npos;
      if ((mark == ">" && !is_tag) || kProse.find(' ' + name + ' ') != kProse.npos) { continue; }
      if (is_tag) { lead = lead.substr(0, lead.rfind('<' + name)); }
      const std::string_view sentence = lead.substr(lead.rfind('.') + 1);
      const bool is_call = has_phrase('_' + name + '_', kCallNames);
      const bool speaks_of_tools = name != "tool" && has_phrase(sentence, kTools);
      if (is_call ? speaks_of_tools || has_phrase(lead, kOrders)
                  : (is_tag || speaks_of_tools) && has_phrase(sentence, kOrders)) {
        return true;
      }
    }
  }
  return has_phrase(text, kSureSigns);
}

/// Returns whether the client is an agent: it adds tools in a turn, its system message shows a
/// call, or the model has used a mark from that message.
bool describes_tools(const Field& body) {
  constexpr std::size_t kMarkBytesMax = 40;
  constexpr std::size_t kSearchedBytesMax = 128U << 10U;
  constexpr std::array kMarks{std::pair{"</", ">"}, std::pair{R"({\")", ":"},
                              std::pair{"Action", ":"}, std::pair{"<<<", " "}};
  std::string system = body.child("system").json() + body.child("instructions").json();
  std::string answer;
  const Field turns = body.child(body.child("input").is_list() ? "input" : "messages");
  for (const Field& turn : turns.entries()) {
    if (turn.child("tools").size() > 0) { return true; }
    const auto role = prompt::role_from(turn.child("role").if_text().value_or(""));
    if (role == Role::System) { system += turn.child("content").json(); }
    if (role == Role::Assistant) { answer = turn.child("content").json(); }
  }
  if (shows_call(lowered(system.substr(0, kSearchedBytesMax)))) { return true; }
  return std::ranges::any_of(kMarks, [&](const auto& mark) {
    const std::size_t begin = answer.find(mark.first);
    const std::size_t bytes = answer.find(mark.second, begin) - begin;
    return begin != answer.npos && bytes < kMarkBytesMax &&
           system.find(answer.substr(begin, bytes + 1)) != system.npos;
  });
}

}  // namespace

bool reads_long_input(const Field& body) {
  const auto is = [](const Field& field, std::string_view json) { return field.json() == json; };
  const Field wish = body.child("murmur").child("long_input");
  if (wish.exists()) { return is(wish, R"("read")"); }
  return body.child("tools").size() == 0 && !is(body.child("truncation"), R"("disabled")") &&
         !is(body.child("truncate"), "false") && !describes_tools(body);
}

LongMessage split_long_message(Role role, std::string_view text) {
  const bool may_ask = role == Role::User || role == Role::System;
  QuestionSplit split = may_ask ? split_question(text) : QuestionSplit{.text = std::string(text)};
  if (split.question.empty()) {
    split.question = role == Role::User ? kDefaultQuestion : "(a long text, given as a document)";
  }
  AttachedFile file{.name = name_of_message(role),
                    .media_type = std::string(kPlainTextType),
                    .bytes = std::move(split.text),
                    .note = say("too_long_for_context", message_with(role, split.question))};
  if (may_ask) { file.opening = opening_of(file.bytes, split.question); }
  return {std::move(split.question), std::move(file)};
}

bool may_forget_long_message(const prompt::Conversation& conversation, std::size_t context_tokens) {
  const double tokens_max = kMayFillShare * static_cast<double>(context_tokens);
  const std::size_t last_turn = start_of_last_turn(conversation);
  for (std::size_t i = 0; i < last_turn && context_tokens > 0; ++i) {
    const prompt::Message& message = conversation[i];
    if (message.role != Role::User) { continue; }
    if (static_cast<double>(prompt::estimated_tokens(message.content)) > tokens_max) {
      return true;
    }
  }
  return false;
}

std::optional<Shortened> without_long_messages(const prompt::Conversation& conversation,
                                               const Overflow& overflow, OldTurns old_turns) {
  if (overflow.context_tokens == 0) { return std::nullopt; }
  const std::vector<MessageSize> sizes = sizes_of(conversation, overflow, old_turns);
  double staying = 0;
  double of_system = 0;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    staying += sizes[i].stays ? sizes[i].share : 0;
    of_system += conversation[i].role == Role::System ? sizes[i].share : 0;
  }
  const bool is_too_full = old_turns != OldTurns::MayBeDropped || staying > 1;
  Shortened shortened;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const prompt::Message& message = conversation[i];
    const bool fills = message.role == Role::User && sizes[i].share + of_system > kFillingShare;
    if (sizes[i].share < kLongMessageShare || !(sizes[i].stays ? is_too_full : fills)) {
      shortened.conversation.push_back(message);
      continue;
    }
    LongMessage split = split_long_message(message.role, message.content);
    shortened.conversation.push_back({message.role, std::move(split.rest), message.fields});
    shortened.files.push_back(std::move(split.file));
    staying -= sizes[i].stays ? sizes[i].share : 0;
  }
  if (shortened.files.empty() || staying > kFillingShare) { return std::nullopt; }
  return shortened;
}

std::optional<Shortened> without_pasted_texts(const prompt::Conversation& conversation) {
  constexpr std::size_t kQuestionOnlyBytesMax = 2000;
  Shortened shortened{conversation, {}};
  for (prompt::Message& message : shortened.conversation) {
    if (message.role != Role::User || message.content.size() <= kQuestionOnlyBytesMax) { continue; }
    LongMessage split = split_long_message(message.role, message.content);
    split.file.note = say("too_long_for_question", message_with(message.role, split.rest));
    message.content = std::move(split.rest);
    shortened.files.push_back(std::move(split.file));
  }
  if (shortened.files.empty()) { return std::nullopt; }
  return shortened;
}

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
/// The most bytes of a question, and of a piece that only may be one.
constexpr std::size_t kQuestionBytesMax = 600;
constexpr std::size_t kGuessBytesMax = 250;
constexpr std::size_t kLabelBytesMax = 24;
/// The most lines between a question and the end: options to choose from, or "Answer:".
constexpr std::size_t kLinesAfterMax = 6;

using Marks = std::span<const std::string_view>;
/// Latin, full-width, Arabic, Greek, Armenian and Ethiopic.
constexpr std::array<std::string_view, 6> kQuestionMarks{"?", "？", "؟", "\u037e", "՞", "፧"};
constexpr std::array<std::string_view, 2> kColons{":", "："};
constexpr std::array<std::string_view, 8> kFullStops{".", "!", "。", "！", "।", "۔", "։", "።"};

/// Returns the position after the first of these marks. A mark in ASCII must end a word, unlike
/// those in a URL or a number.
std::size_t after_first(std::string_view text, Marks marks) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    for (const std::string_view mark : marks) {
      if (!text.substr(at).starts_with(mark)) { continue; }
      const std::size_t end = at + mark.size();
      const bool ends_word =
          end == text.size() || std::string_view(" \t\r\n").find(text[end]) != kNowhere;
      if (mark.size() > 1 || ends_word) { return end; }
    }
  }
  return kNowhere;
}

bool ends_in(std::string_view text, Marks marks) {
  return std::ranges::any_of(marks, [&](std::string_view mark) { return text.ends_with(mark); });
}

bool asks(std::string_view text) { return after_first(text, kQuestionMarks) != kNowhere; }
bool has_label(std::string_view line) {
  return after_first(line.substr(0, kLabelBytesMax + 1), kColons) <= kLabelBytesMax;
}

std::size_t after_first_sentence(std::string_view text) {
  return std::min(after_first(text, kQuestionMarks), after_first(text, kFullStops));
}

/// How much a piece looks like a question.
enum class Sign { None, StartsLine, Short, SetApart, Introduces, Asks };

struct Candidate {
  std::string_view text = {};  // a part of the message
  Sign sign = Sign::None;
};

/// Returns the sign of a piece without a question mark. `gap` lies between it and the text.
Sign sign_by_place(std::string_view piece, std::string_view gap) {
  if (piece.size() > kGuessBytesMax || piece.starts_with('#') || piece.starts_with("```")) {
    return Sign::None;
  }
  return std::ranges::count(gap, '\n') > 1 ? Sign::SetApart : Sign::Short;
}

/// Returns whether a line and its neighbour look like rows of a table or a log, or like wrapped
/// prose.
bool are_alike(std::string_view line, std::string_view other) {
  constexpr std::size_t kStartBytes = 6;
  if (line.substr(0, kStartBytes) == other.substr(0, kStartBytes)) { return true; }
  if (ends_in(line, kFullStops)) { return false; }
  const auto commas = std::ranges::count(line, ',');
  return (commas > 1 && commas == std::ranges::count(other, ',')) ||
         (3 * line.size() > 2 * other.size() && 3 * other.size() > 2 * line.size());
}

std::string_view first_line(std::string_view text) {
  return trimmed(text.substr(0, text.find('\n')));
}
std::string_view last_line(std::string_view text) {
  return trimmed(text.substr(text.rfind('\n') + 1));
}

/// Takes the first sentences of a long line, up to a colon or a question mark.
Candidate head_of_long_line(std::string_view line) {
  const std::string_view start = line.substr(0, kGuessBytesMax);
  const std::size_t question = after_first(start, kQuestionMarks);
  const std::size_t colon = after_first(start, kColons);
  if (question < colon) { return {start.substr(0, question), Sign::Asks}; }
  if (colon != kNowhere) { return {start.substr(0, colon), Sign::Introduces}; }
  const std::size_t sentence = after_first(start, kFullStops);
  return sentence == kNowhere ? Candidate()
                              : Candidate{start.substr(0, sentence), Sign::StartsLine};
}

Candidate head_of(std::string_view message) {
  const std::string_view line = first_line(message);
  if (line.size() > kQuestionBytesMax) { return head_of_long_line(line); }
  if (ends_in(line, kColons)) { return {line, Sign::Introduces}; }
  if (asks(line)) { return {line, Sign::Asks}; }
  const std::string_view paragraph = trimmed(message.substr(0, message.find("\n\n")));
  if (paragraph.size() <= kQuestionBytesMax) {
    if (ends_in(paragraph, kColons)) { return {paragraph, Sign::Introduces}; }
    if (ends_in(paragraph, kQuestionMarks)) { return {paragraph, Sign::Asks}; }
  }
  const std::string_view after = message.substr(line.size());
  const std::string_view rest = trimmed(after);
  const Sign sign = sign_by_place(line, after.substr(0, after.size() - rest.size()));
  const bool is_row = sign == Sign::Short && are_alike(line, first_line(rest));
  return {line, is_row ? Sign::None : sign};
}

/// Takes the last sentences of a long line: from the one that asks, or else the last one.
Candidate tail_of_long_line(std::string_view line) {
  std::string_view rest = line.substr(line.size() - kQuestionBytesMax);
  Candidate last;
  for (std::size_t end = after_first_sentence(rest); end < rest.size();
       end = after_first_sentence(rest)) {
    rest = trimmed(rest.substr(end));
    if (rest.size() <= kGuessBytesMax) { last = {rest, Sign::Short}; }
    const bool is_near_end = rest.size() <= kGuessBytesMax || ends_in(rest, kQuestionMarks);
    const std::string_view sentence = rest.substr(0, after_first_sentence(rest));
    if (is_near_end && asks(sentence)) { return {rest, Sign::Asks}; }
  }
  return last;
}

/// Finds a question that a few short lines follow.
Candidate question_before_end(std::string_view message) {
  std::string_view before = message;
  for (std::size_t lines = 0; lines <= kLinesAfterMax; ++lines) {
    const std::string_view line = last_line(before);
    if (line.size() > kQuestionBytesMax || message.size() - before.size() > kGuessBytesMax) {
      break;
    }
    const std::size_t begin = before.size() - line.size();
    const bool is_sure = lines == 0 || ends_in(message, kColons);
    if (asks(line)) { return {message.substr(begin), is_sure ? Sign::Asks : Sign::SetApart}; }
    before = trimmed(before.substr(0, begin));
  }
  return {};
}

Candidate tail_of(std::string_view message) {
  const std::string_view line = last_line(message);
  if (line.size() > kQuestionBytesMax) { return tail_of_long_line(line); }
  if (const Candidate asked = question_before_end(message); asked.sign != Sign::None) {
    return asked;
  }
  const std::string_view before = message.substr(0, message.size() - line.size());
  const std::string_view rest = trimmed(before);
  const std::string_view previous = last_line(rest);
  if (line.size() <= kLabelBytesMax && ends_in(line, kColons) &&
      previous.size() <= kQuestionBytesMax) {
    return {message.substr(rest.size() - previous.size()), Sign::Introduces};
  }
  if (has_label(line) && !has_label(previous)) { return {line, Sign::Introduces}; }
  const Sign sign = sign_by_place(line, before.substr(rest.size()));
  const bool is_row = sign == Sign::Short && are_alike(line, previous);
  return {line, is_row ? Sign::None : sign};
}

/// Returns whether a piece belongs to the question, given the one at the other end.
bool is_taken(const Candidate& piece, const Candidate& other, bool is_head) {
  if (piece.sign == Sign::None) { return false; }
  if (piece.sign >= Sign::Introduces) { return true; }
  // Before a question, a sentence on its own line is an instruction; a title has no full stop.
  if (other.sign == Sign::Asks) {
    return is_head && piece.sign >= Sign::Short && ends_in(piece.text, kFullStops);
  }
  return is_head || piece.sign == Sign::SetApart || other.sign <= Sign::Short;
}

}  // namespace

QuestionSplit split_question(std::string_view message) {
  QuestionSplit split{.text = std::string(message)};
  const std::string_view content = trimmed(message);
  // A question is the smaller part of its message. So the two pieces cannot overlap.
  const auto if_small = [&](const Candidate& piece) {
    return 2 * piece.text.size() < content.size() ? piece : Candidate();
  };
  const Candidate head = if_small(head_of(content));
  const Candidate tail = if_small(tail_of(content));
  const auto take = [&](const Candidate& piece) {
    split.question.insert(0, std::string(piece.text) + (split.question.empty() ? "" : "\n\n"));
    if (piece.sign < Sign::Introduces) { return; }
    split.text.replace(static_cast<std::size_t>(piece.text.data() - message.data()),
                       piece.text.size(),
                       static_cast<std::size_t>(std::ranges::count(piece.text, '\n')), '\n');
  };
  if (is_taken(tail, head, false)) { take(tail); }
  if (is_taken(head, tail, true)) { take(head); }
  return split;
}

}  // namespace murmur::openai
