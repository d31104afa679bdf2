#include "conversation_fit.h"

#include <map>
#include <string>
#include <utility>

#include "base/trim.h"

namespace murmur {
namespace {

std::string role_of(const common_json& message) {
  const auto role = message.at("role").get<std::string>();
  return role == "developer" ? "system" : role;
}

/// Returns null for an assistant message without content.
common_json content_of(const common_json& message) {
  const bool is_silent = role_of(message) == "assistant" && !message.contains("content");
  return is_silent ? common_json() : message.at("content");
}

bool is_taken(const std::string& type, const Media& taken) {
  if (type == "text") { return true; }
  if (type == "image_url") { return taken.images; }
  if (type == "input_audio") { return taken.audio; }
  return (type == "input_video" || type == "video_url") && taken.video;
}

std::string in_words(const common_json& part, const std::string& type) {
  if (type == "refusal") { return part.value("refusal", ""); }
  if (type == "image_url") { return "(a picture that cannot be shown here)"; }
  return "(an attachment that cannot be shown here)";
}

common_json as_parts(const common_json& content) {
  if (content.is_array()) { return content; }
  common_json parts = common_json::array();
  if (content.is_string()) { parts.push_back({{"type", "text"}, {"text", content}}); }
  return parts;
}

/// Advances `at` past each of the content's texts; returns false if one is missing.
bool skip_texts(std::string_view prompt, std::size_t& at, const common_json& content) {
  for (const common_json& part : as_parts(content)) {
    const std::string text = part.value("text", "");
    const std::string_view words = trimmed(text);
    at = prompt.find(words, at);
    if (at == std::string_view::npos) { return false; }
    at += words.size();
  }
  return true;
}

}  // namespace

void replace_old_media(common_json& messages, const Media& taken) {
  std::size_t newest = messages.size();
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (role_of(messages.at(i)) == "user") { newest = i; }
  }
  for (std::size_t i = 0; i < messages.size(); ++i) {
    common_json& message = messages.at(i);
    if (i == newest || !message.contains("content") || !message.at("content").is_array()) {
      continue;
    }
    for (common_json& part : message.at("content")) {
      const std::string type = part.value("type", "");
      if (!is_taken(type, taken)) {
        part = common_json{{"type", "text"}, {"text", in_words(part, type)}};
      }
    }
  }
}

bool has_all_texts(std::string_view prompt, const common_json& messages, bool knows_tools) {
  std::map<std::string, std::size_t> after{{"system", 0}, {"user", 0}};
  if (!knows_tools) { after["tool"] = 0; }
  for (const common_json& message : messages) {
    const auto at = after.find(role_of(message));
    if (at != after.end() && !skip_texts(prompt, at->second, content_of(message))) { return false; }
  }
  return true;
}

}  // namespace murmur
