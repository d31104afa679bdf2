#include "server/jobs/job_service.h"

#include <optional>
#include <utility>

#include "api/attachments/file_parts.h"
#include "api/batches/batch_line.h"
#include "api/chat/chat_request.h"
#include "api/chat/chat_translation.h"
#include "api/chat/plan_options.h"
#include "server/chat/chat.h"
#include "server/chat/model_name.h"

namespace murmur::http {
namespace {

/// A request that a plan answers, as a chat completion.
struct PlannedLine {
  openai::ChatRequest request;
  bool has_files = false;
};

std::optional<PlannedLine> planned_line(std::string_view sent, openai::ApiFormat api_format) {
  const openai::DetachOptions options{.api_format = api_format,
                                      .names_plan = [](const std::string&) { return true; },
                                      .body_bytes_max = openai::kBatchLineBytesMax,
                                      .takes_pictures = true};
  auto detached = openai::detach_files(std::string(sent), options);
  if (!detached) { return std::nullopt; }
  if (api_format != openai::ApiFormat::Chat) {
    auto chat = openai::to_chat_body(api_format, detached->body, openai::Attachments::Told);
    if (!chat) { return std::nullopt; }
    detached->body = *std::move(chat);
  }
  auto request = openai::RequestBody(detached->body).chat();
  if (!request) { return std::nullopt; }
  return PlannedLine{*std::move(request), !detached->files.empty()};
}

LineNeeds::Kind kind_of_needs(const PlannedLine& line, const moa::Plan& plan) {
  const bool asks_no_peer = plan.layers == 0 || line.request.murmur.fan_out == 0U;
  if (asks_no_peer || prompt::generations_in(line.request.chat.form) > 1) {
    return LineNeeds::Kind::OwnModel;
  }
  const bool takes_one =
      plan.strategy == moa::Strategy::kAuto || plan.strategy == moa::Strategy::kFast;
  return takes_one && !line.has_files ? LineNeeds::Kind::OneMember : LineNeeds::Kind::Several;
}

}  // namespace

LineNeeds line_needs(std::string_view path, std::string_view body,
                     const NodeService::Status& status, const moa::Plan& default_plan,
                     const std::string& unknown_model) {
  const auto api_format = openai::batch_format(path).value_or(openai::ApiFormat::Whole);
  const auto head = openai::RequestBody(body).head(api_format);
  if (!head) { return {}; }
  const auto named = plan_for(head->model, api_format, status, unknown_model, default_plan);
  if (!named) {
    const std::string name = listed_name(head->model, api_format, status);
    const bool is_own = name.empty() || name == "local" || name == status.local_model;
    return {.kind = is_own ? LineNeeds::Kind::OwnModel : LineNeeds::Kind::Named};
  }
  if (api_format != openai::ApiFormat::Chat && !has_chat(api_format)) { return {}; }
  const std::optional<PlannedLine> line = planned_line(body, api_format);
  if (!line) { return {}; }
  const openai::RunOptions& options = line->request.murmur;
  const moa::Plan plan =
      openai::with_options(openai::with_implied_strategy(*named, options), options);
  LineNeeds needs{.kind = kind_of_needs(*line, plan)};
  if (needs.kind == LineNeeds::Kind::OwnModel) { return needs; }
  needs.asked =
      moa::asked_by(prompt::question_of(*line->request.chat.prompt.conversation), plan.kind);
  const prompt::AnswerFormPtr& form = line->request.chat.form;
  needs.topic = {needs.asked.wanted, needs.asked.script, form && form->offers_tools};
  return needs;
}

}  // namespace murmur::http
