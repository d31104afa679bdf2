#include "openai/truncation.h"

#include <algorithm>
#include <vector>

#include "openai/chat_translation.h"
#include "openai/member_edit.h"

namespace murmur::openai {
namespace {

bool is_system_message(const Field& message) {
  return message["role"].text() == "system" || message["role"].text() == "developer";
}

std::size_t json_bytes(const Field& field) { return field.exists() ? field.json().size() : 0; }

std::size_t message_bytes(const Field& message) {
  constexpr std::size_t kTemplateBytes = 20;  // five tokens mark a message and its role
  return kTemplateBytes + text_in(message["content"], Attachments::Told).size() +
         json_bytes(message["tool_calls"]);
}

/// Returns the index of the first message that stays. `other_bytes` are those of the tools.
std::size_t first_kept(const std::vector<Field>& messages, std::size_t other_bytes,
                       std::size_t bytes_max) {
  struct Turn {
    std::size_t first_message;
    std::size_t bytes_before;
  };
  std::vector<Turn> turns;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (messages[i]["role"].text() == "user") { turns.push_back({i, bytes}); }
    (is_system_message(messages[i]) ? other_bytes : bytes) += message_bytes(messages[i]);
  }
  const std::size_t room = bytes_max - std::min(bytes_max, other_bytes);
  if (turns.size() < 2 || bytes <= room) { return 0; }
  const auto after_dropping = [&](std::size_t dropped) {
    return std::ranges::lower_bound(turns.begin(), turns.end() - 1, dropped, {},
                                    &Turn::bytes_before);
  };
  const std::size_t excess = bytes - room;
  const std::size_t step = room / 2 + 1;
  // The turn before the last one is worth more than the cache.
  const auto cached = std::min(after_dropping((excess / step + 1) * step), turns.end() - 2);
  return std::max(after_dropping(excess), cached)->first_message;
}

}  // namespace

bool allows_truncation(std::string_view body) {
  if (body.find("\"truncation\"") == body.npos) { return false; }
  return JsonReader(body, kTranslationLimits).root()["truncation"].text() == "auto";
}

TruncatedChat truncated(std::string_view body, std::size_t bytes_max) {
  JsonReader reader(body, kTranslationLimits);
  const std::vector<Field> messages = reader.root()["messages"].items(kEntriesMax);
  const std::size_t first = first_kept(messages, json_bytes(reader.root()["tools"]), bytes_max);
  MemberEdit edit;
  edit.remove("truncation");
  if (first == 0) { return {edit.apply(body)}; }
  JsonWriter kept;
  kept.begin_array();
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (i >= first || is_system_message(messages[i])) { kept.raw(messages[i].json()); }
  }
  kept.end_array();
  return {edit.set("messages", kept.take()).apply(body), true};
}

}  // namespace murmur::openai
