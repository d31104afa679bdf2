#include "api/chat/token_odds.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>
#include <utility>

#include "api/json/json_writer.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

constexpr std::size_t kOddsTokenBytesMax = 256;
constexpr double kLogprobOfNever = -9999;  // as OpenAI writes it

void add_odds(const Field& entry, std::vector<prompt::TokenOdds>& odds) {
  const Field token = entry.child("token");
  const std::optional<double> logprob = entry.child("logprob").if_number();
  if (!token.is_text() || !logprob) { return; }
  odds.push_back({std::string(utf8_prefix(token.text().value_or(""), kOddsTokenBytesMax)),
                  std::exp(std::min(*logprob, 0.0))});
}

void write_odds_members(JsonWriter& out, const prompt::TokenOdds& odds) {
  out.member("token", odds.token);
  out.member("logprob", std::max(std::log(odds.probability), kLogprobOfNever));
}

void write_odds(JsonWriter& out, const prompt::Delta& delta) {
  const auto written = std::ranges::find(delta.odds, delta.text, &prompt::TokenOdds::token);
  out.key("logprobs").begin_object().key("content").begin_array().begin_object();
  write_odds_members(out, written == delta.odds.end() ? prompt::TokenOdds{delta.text} : *written);
  out.key("top_logprobs").begin_array();
  for (const prompt::TokenOdds& odds : delta.odds) {
    write_odds_members(out.begin_object(), odds);
    out.end_object();
  }
  out.end_array().end_object().end_array().end_object();
}

}  // namespace

std::vector<prompt::TokenOdds> read_odds(const Field& choice) {
  std::vector<prompt::TokenOdds> odds;
  const Field tokens = choice.child("logprobs").child("content");
  if (!tokens.is_list()) { return odds; }
  const Field first = tokens.first();
  for (const Field& other : first.child("top_logprobs").entries()) { add_odds(other, odds); }
  if (odds.empty()) { add_odds(first, odds); }
  std::ranges::stable_sort(odds, std::greater{}, &prompt::TokenOdds::probability);
  odds.resize(std::min(odds.size(), prompt::kOddsMax));
  return odds;
}

std::string odds_chunk(const CompletionHead& head, const prompt::Delta& delta) {
  JsonWriter out;
  out.begin_object().member("id", head.id).member("object", "chat.completion.chunk");
  out.member("created", head.created_s).member("model", head.model);
  out.key("choices").begin_array().begin_object().member("index", std::uint64_t{0});
  out.key("delta").begin_object().member("content", delta.text).end_object();
  write_odds(out, delta);
  out.key("finish_reason").null().end_object().end_array().end_object();
  return out.take();
}

}  // namespace murmur::openai
