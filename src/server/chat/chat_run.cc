#include "server/chat/chat_run.h"

#include <algorithm>
#include <iterator>

#include "answers/prompt/token_estimate.h"
#include "answers/tuning.h"
#include "server/attachments/document_run.h"

namespace murmur::http {
namespace {

openai::ApiError unfiltered_answer(const std::string& field) {
  return {.message = field +
                     ": cannot be used with documents, because links and images that a document "
                     "puts into such an answer would stay active; leave it out, or ask for JSON",
          .param = field,
          .code = {}};
}

}  // namespace

ChatRun::ChatRun(NodeService& service, DocumentService& documents, Reply& reply, Order order)
    : service_(service),
      documents_(documents),
      reply_(reply),
      order_(std::move(order)) {}

ChatRun::~ChatRun() {
  if (request_) { service_.abandon(*request_); }
}

DocumentRun& ChatRun::reading() {
  if (!reading_) {
    reading_ =
        std::make_unique<DocumentRun>(service_, documents_, reply_, order_, [this] { submit(); });
    sink_ = reading_.get();
  }
  return *reading_;
}

void ChatRun::take_long_messages(std::vector<openai::AttachedFile>& files) {
  prompt::ConversationPtr& conversation = order_.chat.prompt.conversation;
  const openai::Overflow sizes{prompt::estimated_tokens(*conversation),
                               moa::kTuning.reading.usual_context};
  if (sizes.prompt_tokens <= sizes.context_tokens) { return; }
  auto shortened = openai::without_long_messages(
      *conversation, sizes,
      order_.chat.sampling.truncates ? openai::OldTurns::MayBeDropped : openai::OldTurns::Stay);
  if (!shortened) { return; }
  order_.reads_long_input = false;
  conversation = std::make_shared<const prompt::Conversation>(std::move(shortened->conversation));
  std::ranges::move(shortened->files, std::back_inserter(files));
}

void ChatRun::start(std::vector<openai::AttachedFile> files) {
  if (order_.plan.custody.audience == prompt::Audience::Device) { order_.supervisor.clear(); }
  if (!files.empty() && reading().show_pictures(files)) { return; }
  // An ordinary prompt would show the whole text to a supervisor.
  if (files.empty() && order_.plan.strategy.reads_documents) {
    if (auto shortened = openai::without_pasted_texts(*order_.chat.prompt.conversation)) {
      order_.chat.prompt.conversation =
          std::make_shared<const prompt::Conversation>(std::move(shortened->conversation));
      files = std::move(shortened->files);
    }
  }
  if (const std::string field(openai::field_against_filter(order_.chat.form)); !field.empty()) {
    if (!files.empty()) { return reply_.refuse(unfiltered_answer(field)); }
    order_.reads_long_input = false;
  }
  if (order_.reads_long_input && service_.status().context_is_automatic) {
    take_long_messages(files);
  }
  // Truncation would drop the document of an earlier turn without an error to react to.
  keeps_old_turns_ = order_.reads_long_input && order_.chat.sampling.truncates &&
                     openai::may_forget_long_message(*order_.chat.prompt.conversation,
                                                     service_.status().plan_context_tokens());
  if (!files.empty()) { return reading().load(std::move(files)); }
  order_.on_files_read();
  submit();
}

void ChatRun::submit() {
  prompt::ChatGeneration chat = order_.chat;
  moa::Plan plan = order_.plan;
  if (keeps_old_turns_) { chat.sampling.truncates = false; }
  if (reading_) { reading_->attach_to(chat, plan); }
  const std::size_t ended_before = runs_ended_;
  const RequestId request = service_.submit_prompt(std::move(chat), std::move(plan), *this);
  if (runs_ended_ == ended_before) { request_ = request; }
}

void ChatRun::on_piece(const prompt::Delta& delta) {
  has_output_ = has_output_ || delta.has_output();
  sink_->on_piece(delta);
}

void ChatRun::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                     const moa::RunTrace* trace) {
  ++runs_ended_;
  request_.reset();
  const auto* const failure = std::get_if<Failure>(&end);
  const bool overflowed = failure != nullptr && failure->kind == FailureKind::ContextExceeded;
  if (overflowed && retry_after(*failure)) { return; }
  sink_->on_end(end, trace);
}

bool ChatRun::retry_after(const Failure& overflow) {
  using enum openai::OldTurns;
  if (has_output_ || !order_.reads_long_input) { return false; }
  const bool kept_old_turns = std::exchange(keeps_old_turns_, false);
  const bool truncates = order_.chat.sampling.truncates;
  auto shortened = openai::without_long_messages(
      *order_.chat.prompt.conversation,
      openai::overflow_in(overflow.message)
          .value_or(openai::Overflow{.context_tokens = service_.status().plan_context_tokens()}),
      kept_old_turns ? MayBeDropped : (truncates ? WereDropped : Stay));
  if (!shortened) {
    if (kept_old_turns) { submit(); }
    return kept_old_turns;
  }
  order_.reads_long_input = false;
  order_.chat.prompt.conversation =
      std::make_shared<const prompt::Conversation>(std::move(shortened->conversation));
  reading().load(std::move(shortened->files));
  return true;
}

}  // namespace murmur::http
