#include "api/chat/truncation.h"

#include <algorithm>
#include <array>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "api/chat/chat_translation.h"
#include "api/json/json_writer.h"

namespace murmur::openai {
namespace {

constexpr std::array kTruncatedParts{std::pair{"messages", &prompt::Truncated::messages},
                                     std::pair{"tokens", &prompt::Truncated::tokens},
                                     std::pair{"attachments", &prompt::Truncated::attachments},
                                     std::pair{"tools", &prompt::Truncated::tools}};

std::size_t tokens_of_json(const Field& field) {
  return field.exists() ? prompt::estimated_tokens(field.json()) : 0;
}

std::size_t tokens_of_message(const Field& message) {
  return prompt::kTokensAroundMessage +
         prompt::estimated_tokens(text_in(message["content"], Attachments::Told)) +
         tokens_of_json(message["tool_calls"]);
}

}  // namespace

bool allows_truncation(std::string_view body) {
  if (body.find("\"truncation\"") == body.npos) { return false; }
  return JsonReader(body, kTranslationLimits).root()["truncation"].text() == "auto";
}

TruncatableChat::TruncatableChat(std::string_view body)
    : rest_(MemberEdit().remove("truncation").remove("messages").apply(body)) {
  JsonReader reader(body, kTranslationLimits);
  const Field root = reader.root();
  fixed_tokens_ = tokens_of_json(root["tools"]);
  for (const Field& field : root["messages"].items(kEntriesMax)) {
    const std::string_view role = field["role"].text().value_or("");
    const bool is_system = role == "system" || role == "developer";
    messages_.push_back({field.json(), tokens_of_message(field), is_system, role == "user"});
    if (is_system) { fixed_tokens_ += messages_.back().tokens; }
  }
  for (const char* name : {"max_tokens", "max_completion_tokens"}) {
    const double limit = root[name].if_number().value_or(0);
    if (limit >= 1 && limit <= UINT32_MAX) { max_tokens_ = static_cast<std::size_t>(limit); }
  }
}

std::vector<TruncatableChat::Cut> TruncatableChat::cuts(std::size_t block_tokens) const {
  std::vector<Cut> turns(1);  // at first each has only its own tokens
  bool has_question = false;
  std::uint32_t before = 0;
  std::size_t tokens = fixed_tokens_;
  for (std::size_t i = 0; i < messages_.size(); ++i) {
    if (messages_[i].is_system) { continue; }
    if (messages_[i].begins_turn && std::exchange(has_question, true)) {
      turns.push_back({.first_message = i, .dropped = before});
    }
    turns.back().estimated_tokens += messages_[i].tokens;
    tokens += messages_[i].tokens;
    ++before;
  }
  std::vector<Cut> cuts;
  std::size_t in_block = 0;
  for (std::size_t i = 0; i < turns.size(); ++i) {
    const std::size_t own = turns[i].estimated_tokens;
    const std::size_t left = turns.size() - i;
    if (i == 0 || in_block + own > block_tokens || left <= 2) {
      cuts.push_back({turns[i].first_message, tokens, turns[i].dropped, left});
      in_block = 0;
    }
    in_block += own;
    tokens -= own;
  }
  std::ranges::reverse(cuts);
  return cuts;
}

std::string TruncatableChat::body(const Cut& cut) const {
  JsonWriter kept;
  kept.begin_array();
  for (std::size_t i = 0; i < messages_.size(); ++i) {
    if (i >= cut.first_message || messages_[i].is_system) { kept.raw(messages_[i].json); }
  }
  kept.end_array();
  return MemberEdit().set("messages", kept.take()).apply(rest_);
}

TruncatableChat TruncatableChat::with_next_turn(std::string_view answer) && {
  constexpr std::size_t kMoreTokens = 64;
  const auto add = [this](std::string_view role, std::string_view text) {
    JsonWriter out;
    out.begin_object().member("role", role).member("content", text).end_object();
    messages_.push_back({out.take(), prompt::kTokensAroundMessage + prompt::estimated_tokens(text),
                         false, role == "user"});
  };
  std::string question;
  const std::size_t tokens = kMoreTokens + (messages_.empty() ? 0 : messages_.back().tokens);
  for (std::size_t i = 0; i < tokens; ++i) { question += " and"; }
  add("assistant", answer);
  add("user", question);
  return std::move(*this);
}

std::string to_header(const prompt::Truncated& truncated) {
  std::string value;
  for (const auto& [name, part] : kTruncatedParts) {
    if (truncated.*part == 0) { continue; }
    value.append(value.empty() ? "" : ", ").append(name).append("=");
    value += std::to_string(truncated.*part);
  }
  return value;
}

std::string with_truncated(std::string_view json, const prompt::Truncated& truncated) {
  if (!json.starts_with('{')) { return std::string(json); }
  JsonWriter out;
  out.begin_object();
  for (const auto& [name, part] : kTruncatedParts) {
    if (truncated.*part > 0) { out.member(name, truncated.*part); }
  }
  out.end_object();
  return MemberEdit().set(kTruncatedMember, out.take()).apply(json);
}

prompt::Truncated read_truncated(const Field& object) {
  prompt::Truncated truncated;
  const Field member = object[kTruncatedMember];
  if (!member.exists()) { return truncated; }
  for (const auto& [name, part] : kTruncatedParts) {
    truncated.*part = member[name].count(0, UINT32_MAX).value_or(0);
  }
  return truncated;
}

}  // namespace murmur::openai
