#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "answers/trace/trace.h"
#include "api/chat/chat_request.h"
#include "node/wire/model_offer.h"

// The messages by which a node uses a member's models: see docs/dev/peer_protocol.md.
namespace murmur::openai {

inline constexpr std::string_view kOffersPath = "/murmur/offers";
inline constexpr std::string_view kJobPath = "/murmur/job";
/// The path of a plain request that only loads or unloads its model.
inline constexpr std::string_view kLoadPath = "/api/generate";

[[nodiscard]] std::string offers_json(const std::vector<wire::ModelOffer>& offers);
/// Leaves out offers whose name could not be shown.
[[nodiscard]] std::vector<wire::ModelOffer> read_offers(std::string_view json);

/// One generation by a model that was named: a client's own request, or one that a run composed.
struct NamedJob {
  std::string model;
  std::variant<prompt::PlainGeneration, wire::Propose> work;
};
[[nodiscard]] std::string job_text(const NamedJob& job);
/// Returns the format of an engine's route, or nothing if members may not use it.
using FormatOfPath = std::optional<ApiFormat> (*)(std::string_view path);
/// Checks the body like that of a user.
[[nodiscard]] Result<NamedJob, ApiError> read_job(std::string_view text, FormatOfPath format_of);
[[nodiscard]] wire::Propose as_proposal(const prompt::ChatGeneration& chat);

/// One line of a job's answer. Either of the last two ends it.
using JobNews = std::variant<prompt::Delta, moa::Progress, prompt::GenerationEnd, Failure>;
[[nodiscard]] std::string news_line(const JobNews& news);
/// Returns a Failure for a line that is not valid.
[[nodiscard]] JobNews read_news(std::string_view line);

}  // namespace murmur::openai
