#include "api/calls/questions.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <span>
#include <tuple>
#include <utility>

#include "api/calls/wording.h"
#include "base/hash.h"
#include "base/text.h"

namespace murmur::calls {
namespace {

using Example = std::pair<std::string_view, std::string_view>;

constexpr std::string_view kAboutMessage =
    "Classify each message that a user sends to an assistant. Reply with one word.\n"
    "request: the user wants the assistant to do, stop or change something now, also if "
    "it is said politely or indirectly.\n"
    "question: the user wants information, advice, a calculation or a text.\n"
    "prohibition: the user says that something should not be done.\n"
    "remark: the user only tells or quotes something.\n"
    "if: the user wants something done only under a condition.";
constexpr std::string_view kIntents = R"(["request","if","question","prohibition","remark"])";
constexpr auto kMessages = std::to_array<Example>({
    {"Archive these mails.", "request"},
    {"Is the printer still running?", "question"},
    {"Bitte lösche die Datei nicht.", "prohibition"},
    {"My boss wrote \"cancel the booking\" in his note.", "remark"},
    {"Would you mind stopping the upload?", "request"},
    {"Mark invoice as paid", "request"},
    {"If the disk is full, empty the bin.", "if"},
    {"Que signifie « ferme la fenêtre » ?", "question"},
    {"I never told you to send it.", "prohibition"},
    {"Detén la descarga y apaga el portátil.", "request"},
    {"Find the median of 3, 8 and 9.", "question"},
    {"No reminder for that, thank you.", "prohibition"},
    {"Schreib Anna auf die Gästeliste.", "request"},
    {"Ayer le dije que imprimiera el informe.", "remark"},
    {"Buch den Flug, wenn er unter 90 Euro kostet.", "if"},
    {"Continue Nightly Backup", "request"},
    {"Könntest du das Fenster minimieren?", "request"},
    {"Ne redémarre jamais le serveur.", "prohibition"},
    {"Write a poem that begins with \"Stop the clock\".", "question"},
    {"Alarm off.", "request"},
});

constexpr std::string_view kAboutTool =
    "Classify each tool by what it does. Reply with one word.\n"
    "reads: it only finds, calculates or returns information.\n"
    "changes: it changes, sends, starts or stops something.\n"
    "terminal: it runs command lines.";
constexpr std::string_view kEffects = R"(["reads","changes","terminal"])";
constexpr auto kTools = std::to_array<Example>({
    {"send_mail: Sends a mail to a person.", "changes"},
    {"order_status: Tells where an order is.", "reads"},
    {"sh: Runs a command and returns its output.", "terminal"},
    {"SlideBack: Shows the slide before", "changes"},
    {"convert: Converts miles to kilometres.", "reads"},
    {"find_and_print: Finds a file and prints it", "changes"},
    {"simulate_loan: Generates the payments of a loan.", "reads"},
    {"CartPut: Put an item into the cart", "changes"},
});

constexpr std::string_view kAboutDeed =
    "Can the tool do what the user asks for, or a part of it? Reply with yes or no.";
constexpr std::string_view kAboutFit =
    "Is the tool made for what the user asks for? It may be used several times. Reply with yes or "
    "no.";
constexpr std::size_t kDeedExamples = 9;  // the others are about information only
constexpr auto kFits = std::to_array<Example>({
    {"Tool: city_distance: Returns the distance between two cities.\n"
     "User: How far is the moon?",
     "no"},
    {"Tool: search_hotels: Searches for hotels.\n"
     "User: Find me a cheap hotel in Rome.",
     "yes"},
    {"Tool: square_area: Calculates the area of a square.\n"
     "User: What is the volume of a cube of side 3?",
     "no"},
    {"Tool: restart: Restarts a machine.\n"
     "User: Starte den Drucker neu und lösche den Auftrag.",
     "yes"},
    {"Tool: results: Returns the results of a tournament.\n"
     "User: Who won the cup in 2010, and in 2014?",
     "yes"},
    {"Tool: add_note: Adds a note.\n"
     "User: Book me a taxi.",
     "no"},
    {"Tool: status: Returns the current state of machines.\n"
     "User: Läuft der Drucker noch?",
     "yes"},
    {"Tool: book_price: Returns the price of a book.\n"
     "User: Who wrote Faust?",
     "no"},
    {"Tool: solve: Solves a linear equation.\n"
     "User: Solve 2x + 3 = 9, to two decimals.",
     "yes"},
    {"Tool: span: Calculates the load of a bridge.\n"
     "User: Who built this bridge?",
     "no"},
    {"Tool: rod_mass: Calculates the mass of a rod.\n"
     "User: Find the weight of two iron rods, one of 2 m and one of 5 m. Then do the same for "
     "copper.",
     "yes"},
});

constexpr std::string_view kAboutTarget =
    "An assistant often picks a similar thing when the one that the user asks for does not exist. "
    "Check its work. Reply with right or wrong.";
constexpr std::string_view kAboutThing =
    "A user gives a command. Does it name the given thing, also in other words, or does it name "
    "another thing or another place? Reply with same or other.";
struct Pick {
  std::string_view target;
  std::string_view message;
  bool is_right = false;
};
constexpr auto kPicks = std::to_array<Pick>({
    {"Laser Jet, Office", "Restart the printer in the office.", true},
    {"Drucker, Büro", "Starte den Scanner neu.", false},
    {"Office Printer, Office", "Restart the printer in the archive.", false},
    {"Laptop", "Apaga el portátil.", true},
    {"Photo Folder", "Delete the tax folder.", false},
    {"Dinner Booking, Harbour", "Cancel the harbour table.", true},
    {"Kundenkarte", "Sperr die Kreditkarte.", false},
    {"Wall Screen, Lobby", "Stop the lobby video.", true},
    {"Cuenta de Luis", "Cierra la cuenta de Ana.", false},
    {"Backup-Server, Labor", "Stopp den Rechner im Labor.", true},
    {"Company Van, Depot", "Book the truck.", false},
    {"Editor, Desktop", "Make the text larger.", true},
    {"Etikettendrucker, Versand", "Leere den Drucker im Lager.", false},
    {"Mobiltelefon, Werkstatt", "Lad das Handy auf.", true},
});

constexpr std::string_view kAboutWord =
    "Is the word in the text, or is it an exact translation of a word in the text? Reply with yes "
    "or no.";
constexpr auto kWords = std::to_array<Example>({
    {"Text: Prints a file\nWord: Datei", "yes"},
    {"Text: Restarts a machine\nWord: scanner", "no"},
    {"Text: Cancels an order\nWord: pedido", "yes"},
    {"Text: Closes an account\nWord: Sparbuch", "no"},
    {"Text: Books a vehicle\nWord: camión", "no"},
    {"Text: Sets the size of a window\nWord: taille", "yes"},
});

std::string as_picked(const Pick& it) {
  return "The assistant picked: " + std::string(it.target) +
         "\nThe user had said: " + std::string(it.message);
}

std::string as_thing(const Pick& it) {
  std::string thing(it.target);
  if (const std::size_t at = thing.find(", "); at != std::string::npos) {
    thing.replace(at, 2, " (").push_back(')');
  }
  return "Thing: " + thing + "\nCommand: " + std::string(it.message);
}

std::string question_with(std::string_view instruction, std::span<const Example> examples,
                          std::string_view text, std::string_view words) {
  JsonWriter out;
  const auto add = [&](std::string_view role, std::string_view content) {
    out.begin_object().member("role", role).member("content", content).end_object();
  };
  out.begin_object().key("words").raw(words).key("messages").begin_array();
  add("system", instruction);
  for (const auto& [said, word] : examples) {
    add("user", said);
    add("assistant", word);
  }
  add("user", text);
  return out.end_array().end_object().take();
}

constexpr std::size_t kTextBytesMax = 200;

std::string shown(const Field& tool) {
  return std::string(name_of(tool)) + ": " +
         std::string(utf8_prefix(description_of(tool), kTextBytesMax));
}

/// Returns a question about a pick. `words` has the answers for a right one and for a wrong one.
std::string question_about(const Pick& pick, std::string_view instruction,
                           std::string (*text_of)(const Pick&), const Example& words) {
  std::array<std::string, kPicks.size()> texts;
  std::array<Example, kPicks.size()> examples;
  for (std::size_t i = 0; i < kPicks.size(); ++i) {
    texts.at(i) = text_of(kPicks.at(i));
    examples.at(i) = {texts.at(i), kPicks.at(i).is_right ? words.first : words.second};
  }
  JsonWriter list;
  list.begin_array().value(words.first).value(words.second).end_array();
  return question_with(instruction, examples, text_of(pick), list.take());
}

}  // namespace

const std::vector<double>* Questions::odds_for(std::string question) {
  const auto found = answers_.find(question);
  if (found != answers_.end()) { return &found->second; }
  open_ = std::move(question);
  return nullptr;
}

bool Questions::answer(std::string_view reply) {
  constexpr double kLeastShare = 0.02;
  JsonReader reader(reply, {});
  std::vector<double> odds;
  for (const Field& it : reader.root().child("odds").entries()) {
    odds.push_back(it.if_number().value_or(0));
  }
  const double sum = std::accumulate(odds.begin(), odds.end(), 0.0);
  if (sum < kLeastShare || odds.size() != JsonReader(open_, {}).root()["words"].size()) {
    open_.clear();
    return false;
  }
  for (double& it : odds) { it /= sum; }
  answers_[std::exchange(open_, {})] = std::move(odds);
  return true;
}

std::optional<Intent> Questions::intent_of(std::string_view message) {
  constexpr double kLikely = 0.4;  // sentences that ask for no action stay well below
  const auto* const odds = odds_for(question_with(kAboutMessage, kMessages, message, kIntents));
  if (odds == nullptr) { return std::nullopt; }
  const auto [command, condition, question, prohibition, remark] =
      std::tie((*odds)[0], (*odds)[1], (*odds)[2], (*odds)[3], (*odds)[4]);
  if (command >= kLikely) { return Intent::Command; }
  if (command + condition >= kLikely) { return Intent::Unclear; }
  if (question >= std::max(prohibition, remark)) { return Intent::Question; }
  return prohibition >= remark ? Intent::Prohibition : Intent::Remark;
}

std::optional<Effect> Questions::effect_of(const Field& tool) {
  constexpr double kSure = 0.8;
  constexpr double kVerySure = 0.95;
  constexpr double kHardly = 0.02;
  constexpr std::size_t kKnownMax = 4096;
  const std::string text = shown(tool);
  TraceHash hash;
  hash.add(owner_);
  hash.add(text);
  if (const auto known = known_.find(hash.value()); known != known_.end()) { return known->second; }
  const auto* const odds = odds_for(question_with(kAboutTool, kTools, text, kEffects));
  if (odds == nullptr) { return std::nullopt; }
  const auto [reads, changes, runs] = std::tie((*odds)[0], (*odds)[1], (*odds)[2]);
  // To take a tool for harmless is the worse mistake.
  Effect effect = reads >= kVerySure ? Effect::Reads : Effect::Unclear;
  if (changes >= kSure) { effect = Effect::Changes; }
  if (runs >= kSure) { effect = Effect::Any; }
  if (effect == Effect::Unclear && reads >= kSure) {  // advice on its use may speak of changes
    const auto* const brief =
        odds_for(question_with(kAboutTool, kTools, first_sentence_of(text), kEffects));
    if (brief == nullptr) { return std::nullopt; }
    if ((*brief)[0] >= kSure && (*brief)[1] < kHardly) { effect = Effect::Reads; }
  }
  if (known_.size() == kKnownMax) { known_.clear(); }
  return known_[hash.value()] = effect;
}

std::optional<bool> Questions::fits(const Field& tool, std::string_view message, Fit least) {
  // Models doubt the right tool far more than they trust another.
  constexpr std::array kLeast{0.005, 0.15, 0.5};
  const std::string text = "Tool: " + shown(tool) + "\nUser: " + std::string(message);
  const auto* const odds = odds_for(question_with(kAboutFit, kFits, text, R"(["yes","no"])"));
  if (odds == nullptr) { return std::nullopt; }
  return odds->front() >= kLeast.at(std::to_underlying(least));
}

std::optional<bool> Questions::can_do(const Field& tool, std::string_view command, bool is_likely) {
  constexpr double kPossible = 0.125;
  std::array<std::string, kDeedExamples> texts;
  std::array<Example, kDeedExamples> examples;
  for (std::size_t i = 0; i < kDeedExamples; ++i) {
    const auto [text, word] = kFits.at(i);
    const std::size_t gap = text.find('\n');
    texts.at(i).append(text.substr(gap + 1)).append("\n").append(text.substr(0, gap));
    examples.at(i) = {texts.at(i), word};
  }
  const auto ask = [&](std::string_view description) {
    const std::string text =
        "User: " + std::string(command) + "\nTool: " + std::string(description);
    const auto* const odds = odds_for(question_with(kAboutDeed, examples, text, R"(["yes","no"])"));
    return odds == nullptr ? std::nullopt : std::optional(odds->front() >= kPossible);
  };
  const std::string whole = shown(tool);
  const auto answer = ask(is_likely ? first_sentence_of(whole) : whole);
  return answer == false ? ask(whole) : answer;
}

std::optional<bool> Questions::is_meant(std::string_view target, std::string_view message) {
  constexpr double kPossible = 0.3;
  constexpr double kSure = 0.85;
  const Pick pick{utf8_prefix(target, kTextBytesMax), message};
  const auto* odds = odds_for(question_about(pick, kAboutTarget, as_picked, {"right", "wrong"}));
  if (odds != nullptr && odds->front() >= kPossible && odds->front() < kSure) {
    odds = odds_for(question_about(pick, kAboutThing, as_thing, {"same", "other"}));
  }
  return odds == nullptr ? std::nullopt : std::optional(odds->front() >= kPossible);
}

std::optional<bool> Questions::may_be_meant(std::string_view target, std::string_view message) {
  constexpr double kConceivable = 0.1;
  const Pick pick{utf8_prefix(target, kTextBytesMax), message};
  const auto* odds = odds_for(question_about(pick, kAboutTarget, as_picked, {"right", "wrong"}));
  return odds == nullptr ? std::nullopt : std::optional(odds->front() >= kConceivable);
}

std::optional<bool> Questions::is_word_of(const Field& tool, std::string_view word) {
  const std::string_view text = first_sentence_of(utf8_prefix(description_of(tool), kTextBytesMax));
  const std::string question = "Text: " + std::string(text) + "\nWord: " + std::string(word);
  const auto* const odds = odds_for(question_with(kAboutWord, kWords, question, R"(["yes","no"])"));
  return odds == nullptr ? std::nullopt : std::optional(odds->front() > odds->back());
}

}  // namespace murmur::calls
