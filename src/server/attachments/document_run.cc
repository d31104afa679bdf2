#include "server/attachments/document_run.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "answers/language/focus.h"
#include "answers/trace/reading_report.h"
#include "answers/tuning.h"
#include "api/attachments/markup_filter.h"
#include "api/attachments/reading_json.h"
#include "api/chat/request_fields.h"
#include "base/say.h"
#include "server/attachments/pictures.h"

namespace murmur::http {
namespace {

/// Returns whether members may help with the files. Those for a named model stay here.
bool may_share(const ChatRun::Order& order) {
  return order.plan.layers > 0 && may_get(order.plan.custody, {prompt::Recipient::Role::Helper});
}

}  // namespace

DocumentRun::DocumentRun(NodeService& service, DocumentService& documents, Reply& reply,
                         ChatRun::Order& order, std::function<void()> submit)
    : service_(service),
      reply_(reply),
      order_(order),
      submit_(std::move(submit)),
      documents_(documents),
      loader_(documents, order_.owner, may_share(order_), [this](const moa::ReadingProgress& news) {
        if (order_.plan.trace == moa::TraceLevel::Stream) { reply_.on_reading(news); }
      }) {}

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
      const Sentence blind =
          status.peer_sees ? say("nobody_sees")
                           : Sentence(files.back().param + ": " + std::string(openai::kOnlyText));
      reply_.refuse({.message = can_see ? say("pictures_unfit", prompt::kPicturesMax,
                                              prompt::kPictureBytesMax >> 20U)
                                        : blind,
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
  submit_();
  return true;
}

void DocumentRun::load(std::vector<openai::AttachedFile> files) {
  const auto is_attached = [](const openai::AttachedFile& it) { return !it.param.empty(); };
  if (std::ranges::any_of(files, is_attached)) { order_.expects_reading = true; }
  loader_.load(std::move(files), [this](const std::optional<openai::ApiError>& error) {
    order_.on_files_read();
    if (error) { return reply_.refuse(*error); }
    if (loader_.left_out() > 0) { reply_.leave_out_attachments(loader_.left_out()); }
    compared_ = {loader_.documents()};
    const std::string question(prompt::question_of(*order_.chat.prompt.conversation));
    comparing_ = documents_.compare(compared_.files, question, may_share(order_),
                                    [this](DocumentService::Compared compared) {
                                      compared_ = std::move(compared);
                                      submit_();
                                    });
    if (!comparing_) { submit_(); }
  });
}

void DocumentRun::attach_to(prompt::ChatGeneration& chat, moa::Plan& plan) {
  if (loader_.documents().empty()) { return; }
  plan.custody.sources.add(loader_.sources());
  openai::ReadingForm reading = openai::reading_form(chat.form);
  chat.form = reading.form;
  is_plain_text_ = reading.form == nullptr;
  withholds_tools_ = reading.withholds_tools;
  document::Focus focus =
      document::focus_on(compared_.files, prompt::question_of(*chat.prompt.conversation));
  focus_notes_ = std::move(focus.notes);
  const NodeService::Status status = service_.status();
  const std::size_t context_max =
      std::max<std::size_t>(moa::kTuning.reading.usual_context,
                            status.context_is_automatic ? 0 : status.plan_context_tokens());
  plan.documents =
      std::make_shared<const moa::Documents>(moa::Documents{.files = std::move(focus.files),
                                                            .supervisor = order_.supervisor,
                                                            .fields = std::move(reading.fields),
                                                            .opening = loader_.opening(),
                                                            .context_max = context_max,
                                                            .is_unasked = !order_.expects_reading});
}

void DocumentRun::on_piece(const prompt::Delta& delta) {
  if (delta.has_output()) { reading_instead_.reset(); }
  if (!is_plain_text_ || delta.is_disarmed) {
    answer_characters_ += openai::count_code_points(delta.text);
    return reply_.on_piece(delta);
  }
  prompt::Delta disarmed = delta;
  disarmed.text = text_filter_.add(delta.text);
  disarmed.reasoning = reasoning_filter_.add(delta.reasoning);
  answer_characters_ += openai::count_code_points(disarmed.text);
  reply_.on_piece(disarmed);
}

void DocumentRun::on_reading(const moa::ReadingNews& news) {
  if (const auto* const report = std::get_if<moa::ReadingReport>(&news)) {
    report_ = *report;
  } else {
    reply_.on_reading(news);
  }
}

void DocumentRun::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                         const moa::RunTrace* trace) {
  const auto* const failure = std::get_if<Failure>(&end);
  if (failure == nullptr) {
    conclude_reading();
  } else if (failure->kind == FailureKind::NoProposals && reading_instead_) {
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
    if (!order_.expects_reading) {
      const std::uint64_t unread =
          report_->tokens - std::min(report_->tokens, report_->tokens_read);
      last.truncated.tokens = static_cast<std::uint32_t>(unread);
    } else if (is_plain_text_ && order_.appends_sources) {
      last.text += openai::sources_text(*report_);
    }
  }
  if (last.has_output() || last.truncated.any()) { reply_.on_piece(last); }
  if (report_) { reply_.on_reading(*std::move(report_)); }
}

}  // namespace murmur::http
