#include "server/attachments/document_run.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "answers/prompt/token_estimate.h"
#include "answers/reading/report.h"
#include "answers/reading/text/focus.h"
#include "answers/tuning.h"
#include "api/attachments/long_input.h"
#include "api/attachments/markup_filter.h"
#include "api/attachments/reading_json.h"
#include "base/say.h"
#include "server/attachments/pictures.h"

namespace murmur::http {
namespace {

constexpr std::size_t kUsualContext = moa::kTuning.reading.usual_context;

openai::ApiError unfiltered_answer(const std::string& field) {
  return {.message = field +
                     ": cannot be used with documents, because links and images that a document "
                     "puts into such an answer would stay active; leave it out, or ask for JSON",
          .param = field,
          .code = {}};
}

/// Returns whether any member may get pieces of the documents. A supervisor must not.
bool may_share(const DocumentRun::Order& order) {
  const moa::Plan& plan = order.plan;
  return plan.layers > 0 && plan.fan_out > 0 && order.supervisor.empty() &&
         !plan.strategy.name.starts_with("minion");
}

}  // namespace

DocumentRun::DocumentRun(NodeService& service, DocumentService& documents, Reply& reply,
                         Order order)
    : service_(service),
      reply_(reply),
      order_(std::move(order)),
      documents_(documents),
      loader_(documents, order_.owner, may_share(order_), [this](const moa::ReadingProgress& news) {
        if (order_.plan.trace == moa::TraceLevel::Stream) { reply_.on_reading(news); }
      }) {}

DocumentRun::~DocumentRun() {
  if (request_) { service_.abandon(*request_); }
}

bool DocumentRun::show_pictures(std::vector<openai::AttachedFile>& files) {
  const NodeService::Status status = service_.status();
  moa::Plan& plan = order_.plan;
  const bool may_ask_peer = may_share(order_) && prompt::generations_in(order_.chat.form) == 1;
  const bool can_see = status.sees || (status.peer_sees && may_ask_peer);
  // A file counts as an untrusted document, whose guards only the reading has.
  const bool has_file = !std::ranges::all_of(files, &openai::AttachedFile::is_picture_part);
  const bool needs_guard = has_file && (openai::reading_form(order_.chat.form).withholds_tools ||
                                        !openai::field_against_filter(order_.chat.form).empty());
  if (plan.strategy.reads_documents || needs_guard) { return false; }
  Illustrated shown;
  if (can_see) {
    shown = with_pictures(*order_.chat.prompt.conversation, files, documents_, order_.owner);
  }
  if (!shown.conversation && !has_file) {
    if (!files.back().is_old) {
      reply_.refuse({.message = can_see ? say("pictures_unfit", prompt::kPicturesMax,
                                              prompt::kPictureBytesMax >> 20U)
                                        : say("nobody_sees"),
                     .param = files.back().param,
                     .code = {}});
      return true;
    }
    shown.left_out = static_cast<std::uint32_t>(std::exchange(files, {}).size());
  }
  unseen_ = shown.left_out;
  if (unseen_ > 0) { reply_.leave_out_attachments(unseen_); }
  if (!shown.conversation) { return false; }
  if (has_file) { reading_instead_.emplace(order_, std::move(files)); }
  order_.chat.prompt.conversation = std::move(shown.conversation);
  order_.reads_long_input = false;
  order_.on_files_read();
  // One member answers: the others could not check what it has seen.
  if (!plan.strategy.chooses_members) { plan.strategy = moa::Strategy::kAuto; }
  plan.kind = moa::Wanted::Anything;
  plan.needs_sight = true;
  is_plain_text_ = order_.chat.form == nullptr;
  submit();
  return true;
}

void DocumentRun::take_long_messages(std::vector<openai::AttachedFile>& files) {
  prompt::ConversationPtr& conversation = order_.chat.prompt.conversation;
  const openai::Overflow sizes{prompt::estimated_tokens(*conversation), kUsualContext};
  if (sizes.prompt_tokens <= sizes.context_tokens) { return; }
  auto shortened = openai::without_long_messages(
      *conversation, sizes,
      order_.chat.sampling.truncates ? openai::OldTurns::MayBeDropped : openai::OldTurns::Stay);
  if (!shortened) { return; }
  order_.reads_long_input = false;
  conversation = std::make_shared<const prompt::Conversation>(std::move(shortened->conversation));
  std::ranges::move(shortened->files, std::back_inserter(files));
}

void DocumentRun::start(std::vector<openai::AttachedFile> files) {
  if (!files.empty() && show_pictures(files)) { return; }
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
  load(std::move(files));
}

void DocumentRun::load(std::vector<openai::AttachedFile> files) {
  loader_.load(std::move(files), [this](const std::optional<openai::ApiError>& error) {
    order_.on_files_read();
    if (error) { return reply_.refuse(*error); }
    if (loader_.left_out() > 0) { reply_.leave_out_attachments(loader_.left_out()); }
    compared_ = {loader_.documents()};
    const std::string question(prompt::question_of(*order_.chat.prompt.conversation));
    comparing_ = documents_.compare(compared_.files, question, may_share(order_),
                                    [this](DocumentService::Compared compared) {
                                      compared_ = std::move(compared);
                                      submit();
                                    });
    if (!comparing_) { submit(); }
  });
}

void DocumentRun::submit() {
  prompt::ChatGeneration chat = order_.chat;
  moa::Plan plan = order_.plan;
  if (keeps_old_turns_) { chat.sampling.truncates = false; }
  if (!loader_.documents().empty()) {
    openai::ReadingForm reading = openai::reading_form(chat.form);
    chat.form = reading.form;
    is_plain_text_ = reading.form == nullptr;
    withholds_tools_ = reading.withholds_tools;
    document::Focus focus =
        document::focus_on(compared_.files, prompt::question_of(*chat.prompt.conversation));
    focus_notes_ = std::move(focus.notes);
    const NodeService::Status status = service_.status();
    const std::size_t context_max = std::max<std::size_t>(
        kUsualContext, status.context_is_automatic ? 0 : status.plan_context_tokens());
    plan.documents =
        std::make_shared<const moa::Documents>(moa::Documents{.files = std::move(focus.files),
                                                              .stay_here = plan.layers == 0,
                                                              .supervisor = order_.supervisor,
                                                              .fields = std::move(reading.fields),
                                                              .opening = loader_.opening(),
                                                              .context_max = context_max});
  }
  const std::size_t ended_before = runs_ended_;
  const RequestId request = service_.submit_prompt(std::move(chat), std::move(plan), *this);
  if (runs_ended_ == ended_before) { request_ = request; }
}

void DocumentRun::on_piece(const prompt::Delta& delta) {
  has_output_ = has_output_ || delta.has_output();
  if (!is_plain_text_) {
    answer_characters_ += openai::count_code_points(delta.text);
    return reply_.on_piece(delta);
  }
  prompt::Delta disarmed = delta;
  disarmed.text = text_filter_.add(delta.text);
  disarmed.reasoning = reasoning_filter_.add(delta.reasoning);
  answer_characters_ += openai::count_code_points(disarmed.text);
  reply_.on_piece(disarmed);
}

void DocumentRun::on_proposal_piece(const moa::ProposalPiece& piece) {
  reply_.on_proposal_piece(piece);
}

void DocumentRun::on_progress(const moa::Progress& progress) { reply_.on_progress(progress); }

void DocumentRun::on_reading(const moa::ReadingNews& news) {
  if (const auto* const report = std::get_if<moa::ReadingReport>(&news)) {
    report_ = *report;
  } else {
    reply_.on_reading(news);
  }
}

void DocumentRun::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                         const moa::RunTrace* trace) {
  ++runs_ended_;
  request_.reset();
  const auto* const failure = std::get_if<Failure>(&end);
  if (failure == nullptr) {
    conclude_reading();
  } else if (failure->kind == FailureKind::ContextExceeded && retry_after(*failure)) {
    return;
  } else if (failure->kind == FailureKind::NoProposals && reading_instead_ && !has_output_) {
    auto [order, files] = *std::move(reading_instead_);
    reading_instead_.reset();
    order_ = std::move(order);
    unseen_ = 0;
    return load(std::move(files));
  }
  if (trace == nullptr || unseen_ == 0) { return reply_.on_end(end, trace); }
  moa::RunTrace remarked = *trace;
  remarked.remarks.push_back(say("files_unseen", unseen_));
  reply_.on_end(end, &remarked);
}

bool DocumentRun::retry_after(const Failure& overflow) {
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
  load(std::move(shortened->files));
  return true;
}

void DocumentRun::conclude_reading() {
  prompt::Delta last{.text = text_filter_.finish(), .reasoning = reasoning_filter_.finish()};
  if (report_) {
    std::vector<Sentence>& notes = report_->notes;
    notes.insert(notes.end(), loader_.notes().begin(), loader_.notes().end());
    notes.insert(notes.end(), focus_notes_.begin(), focus_notes_.end());
    if (report_->way == "lookup" || report_->way.starts_with("minion")) {
      report_->embedder = compared_.model;
      notes.insert(notes.end(), compared_.notes.begin(), compared_.notes.end());
    }
    if (withholds_tools_) { notes.emplace_back(say("tools_withheld")); }
    if (report_->found) {
      std::vector<openai::NativeCitation> citations = loader_.locate(report_->citations);
      for (openai::NativeCitation& it : citations) {
        it.answer_end = answer_characters_ + openai::count_code_points(last.text);
      }
      reply_.cite(std::move(citations));
    }
    if (is_plain_text_ && order_.appends_sources) { last.text += openai::sources_text(*report_); }
  }
  if (last.has_output()) { reply_.on_piece(last); }
  if (report_) { reply_.on_reading(*std::move(report_)); }
}

}  // namespace murmur::http
