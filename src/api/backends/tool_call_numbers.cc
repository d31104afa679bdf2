#include "api/backends/tool_call_numbers.h"

#include <algorithm>

#include "api/json/member_edit.h"

namespace murmur::openai {
namespace {

constexpr JsonReader::Limits kNumberedLimits{.depth = 64, .values = 200'000};
constexpr std::uint64_t kNone = UINT64_MAX;
constexpr std::uint64_t kNumberMax = 127;
constexpr std::size_t kPiecesMax = 128;  // calls, and answers, per chunk

std::string with_member(const Field& object, std::string_view name, std::string_view json) {
  return MemberEdit().set(name, json).apply(object.json());
}

}  // namespace

std::uint64_t ToolCallNumbers::number_of(const Field& piece, Calls& calls) {
  const std::uint64_t sent = piece["index"].whole_number(0, kNumberMax).value_or(kNone);
  const std::string id(piece["id"].text().value_or(""));
  // Only the first piece of a call has its name, so a name starts a new call if there is no number.
  const bool is_first = sent == kNone && piece["function"]["name"].exists();
  const auto same = std::find_if(calls.rbegin(), calls.rend(), [&](const Call& call) {
    if (!id.empty() && !call.id.empty()) { return call.id == id; }
    return call.sent == sent && !is_first;
  });
  if (same != calls.rend()) {
    if (same->id.empty()) { same->id = id; }
    return same->number;
  }
  const auto is_taken = [&](std::uint64_t number) {
    return std::any_of(calls.begin(), calls.end(),
                       [&](const Call& call) { return call.number == number; });
  };
  std::uint64_t number = sent == kNone ? 0 : sent;
  while (is_taken(number)) { ++number; }
  calls.push_back({.sent = sent, .number = number, .id = id});
  return number;
}

std::string ToolCallNumbers::renumber(const Field& pieces, Calls& calls) {
  std::string json = "[";
  bool is_right = true;
  for (const Field& piece : pieces.items(kPiecesMax)) {
    const std::uint64_t number = number_of(piece, calls);
    is_right = is_right && piece["index"].whole_number(0, kNumberMax) == number;
    if (json.size() > 1) { json += ','; }
    json += with_member(piece, "index", std::to_string(number));
  }
  return is_right ? "" : json + ']';
}

std::string ToolCallNumbers::corrected(const Field& choice) {
  const Field pieces = choice["delta"]["tool_calls"];
  if (!pieces.first().exists()) { return ""; }
  Calls& calls = calls_[choice["index"].whole_number(0, kNumberMax).value_or(0)];
  const std::string numbered = renumber(pieces, calls);
  if (numbered.empty()) { return ""; }
  return with_member(choice, "delta", with_member(choice["delta"], "tool_calls", numbered));
}

std::string ToolCallNumbers::apply(std::string_view chunk) {
  if (chunk.find("\"tool_calls\"") == chunk.npos) { return std::string(chunk); }
  JsonReader reader(chunk, kNumberedLimits);
  std::string choices;
  bool is_right = true;
  for (const Field& choice : reader.root()["choices"].items(kPiecesMax)) {
    const std::string other = corrected(choice);
    is_right = is_right && other.empty();
    if (!choices.empty()) { choices += ','; }
    choices += other.empty() ? choice.json() : other;
  }
  if (reader.problem() || is_right) { return std::string(chunk); }
  return MemberEdit().set("choices", '[' + choices + ']').apply(chunk);
}

}  // namespace murmur::openai
