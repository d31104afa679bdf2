#include "models/supply.h"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iterator>
#include <map>

#include "base/hash.h"
#include "models/pull.h"
#include "platform/files.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

struct HubAnswer {
  std::uint64_t bytes = 0;
  std::int64_t minute = 0;  ///< since 1970
};
using HubAnswers = std::map<std::string, HubAnswer, std::less<>>;

std::int64_t present_minute() {
  return std::chrono::system_clock::now().time_since_epoch() / std::chrono::minutes(1);
}

/// Another server, or a token, may give other answers.
std::uint64_t mark_of(const Hub& hub) {
  TraceHash hash;
  hash.add(hub.endpoint + " " + hub.token);
  return hash.value();
}

/// The file has the hub's mark, and then a line "MODEL BYTES MINUTE" for each answer.
HubAnswers answers_of(const Store& store, const Hub& hub) {
  std::ifstream file(store.path_of("hub"));
  HubAnswers answers;
  std::uint64_t mark = 0;
  if (!(file >> mark) || mark != mark_of(hub)) { return answers; }
  HubAnswer answer;
  bool has_granted = false;
  for (std::string model; file >> model >> answer.bytes >> answer.minute;) {
    answers[model] = answer;
    has_granted = has_granted || answer.bytes > 0;
  }
  // A hub that refuses everything may be a portal's page or a proxy's, which soon passes.
  const std::int64_t now = present_minute();
  const std::int64_t oldest = now - (has_granted ? 24 * 60 : 15);
  std::erase_if(answers,
                [&](auto& it) { return it.second.minute < oldest || it.second.minute > now; });
  return answers;
}

HubAnswers answers_of(const Store& store) {
  const Result<Hub> hub = find_hub(process_environment);
  return hub ? answers_of(store, *hub) : HubAnswers();
}

std::uint64_t program_bytes() {
  return platform::status_of(platform::program_to_restart()).value_or(platform::FileStatus()).bytes;
}

}  // namespace

void note_failed_trial(const Store& store, const std::string& model) {
  std::string text = std::to_string(program_bytes()) + "\n" + model + "\n";
  for (const std::string& it : failed_trials(store)) { text += it + "\n"; }
  (void)write_private_file(store.path_of("failed"), text);
}

std::vector<std::string> failed_trials(const Store& store) {
  std::ifstream file(store.path_of("failed"));
  std::uint64_t program = 0;
  if (!(file >> program) || program != program_bytes()) { return {}; }
  return {std::istream_iterator<std::string>(file), {}};
}

void note_supply(const Store& store, const Hub& hub, std::string_view model, std::uint64_t bytes) {
  HubAnswers answers = answers_of(store, hub);
  answers[std::string(model)] = {bytes, present_minute()};
  std::string text = std::to_string(mark_of(hub)) + "\n";
  for (const auto& [name, it] : answers) {
    text += name + " " + std::to_string(it.bytes) + " " + std::to_string(it.minute) + "\n";
  }
  if (make_private_folders(store.folder())) {
    (void)write_private_file(store.path_of("hub"), text);
  }
}

bool is_refused(const Store& store, std::string_view model) {
  const HubAnswers answers = answers_of(store);
  const auto answer = answers.find(model);
  return answer != answers.end() && answer->second.bytes == 0;
}

std::vector<KnownModel> obtainable_models(const Store& store,
                                          const std::vector<std::string>& held) {
  constexpr std::ptrdiff_t kRefusalsOfAMirror = 3;
  constexpr std::ptrdiff_t kRefusalsMax = 12;
  const HubAnswers answers = answers_of(store);
  std::vector<KnownModel> models = allowed_catalogue();
  // A hub that refuses several is asked only for the models that have a second source, as long as
  // it may have the smallest of those.
  const auto smallest = std::ranges::find_if(models, [](auto& it) { return !it.weights.empty(); });
  const bool has_weights = smallest != models.end() && !is_refused(store, smallest->name);
  const bool asks_all = std::ranges::count_if(answers, [](const auto& it) {
                          return it.second.bytes == 0;
                        }) < (has_weights ? kRefusalsOfAMirror : kRefusalsMax);
  std::vector<KnownModel> obtainable;
  for (KnownModel& model : models) {
    const auto answer = answers.find(model.name);
    const bool is_held = std::ranges::count(held, model.name) > 0;
    const bool is_answered = answer != answers.end();
    if (is_answered && !is_held) { model.hub_bytes = answer->second.bytes; }
    const bool is_likely = asks_all || (has_weights && !model.weights.empty());
    if (is_held || (is_answered ? model.hub_bytes > 0 : is_likely)) { obtainable.push_back(model); }
  }
  return obtainable;
}

const KnownModel* first_unasked(const Store& store, const std::vector<std::string>& models) {
  const HubAnswers answers = answers_of(store);
  for (const std::string& name : models) {
    const KnownModel* const known = find_known(name);
    if (known != nullptr && known->quality > 0 && !answers.contains(known->name)) { return known; }
  }
  return nullptr;
}

HubReply ask_hub(const Store& store, const KnownModel& model) {
  const std::vector names{std::string(model.name)};
  const Result<Hub> hub = find_hub(process_environment);
  if (!hub) { return {false, hub.error().message}; }
  if (first_unasked(store, names) == nullptr) { return {true}; }
  const auto bytes = download_size(model, *hub, store);
  if (bytes || bytes.error().is_refusal) {
    note_supply(store, *hub, model.name, bytes ? *bytes : 0);
  }
  return {first_unasked(store, names) == nullptr, bytes ? Sentence() : bytes.error().message};
}

void forget_refusals(const Store& store) {
  if (std::ranges::any_of(answers_of(store), [](auto& it) { return it.second.bytes == 0; })) {
    platform::remove_file(store.path_of("hub"));
  }
}

}  // namespace murmur::models
