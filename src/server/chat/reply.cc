#include "server/chat/reply.h"

#include "api/chat/overflow.h"
#include "api/chat/truncation.h"
#include "api/documents/reading_json.h"
#include "api/json/member_edit.h"

namespace murmur::http {

void Reply::on_piece(const prompt::Delta& delta) {
  truncated_.add(delta.truncated);
  if (!delta.truncated.any() || delta.has_output()) { add(delta); }
}

void Reply::on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
                   const moa::RunTrace* trace) {
  ended_ = true;
  if (const auto* failure = std::get_if<Failure>(&end)) {
    end_with(client_format_ ? openai::in_words_of(*client_format_, *failure) : *failure);
    return;
  }
  const auto& done = std::get<prompt::GenerationEnd>(end);
  truncated_.add(done.truncated);
  finish(done, trace);
  std::optional<Response>& whole = out_.whole();
  if (truncated_.any() && whole && whole->status == 200) {
    whole->body = openai::with_truncated(whole->body, truncated_);
    whole->more_headers += header_lines();
  }
}

void Reply::on_reading(const moa::ReadingNews& news) {
  if (const auto* const progress = std::get_if<moa::ReadingProgress>(&news)) {
    show_reading(*progress);
  } else {
    reading_ = std::get<moa::ReadingReport>(news);
  }
}

void Reply::refuse(const openai::ApiError& error) {
  ended_ = true;
  if (out_.started()) { return end_with(openai::to_failure(error)); }
  out_.end(retry_if_busy(error_response(error, client_format_.value_or(openai::ApiFormat::Chat))));
}

std::string Reply::with_reading(std::string json, const moa::RunTrace* trace) const {
  if (!reading_) { return json; }
  return openai::MemberEdit().set("murmur", openai::murmur_json(trace, reading())).apply(json);
}

std::string Reply::header_lines() const {
  if (!truncated_.any()) { return {}; }
  return std::string(openai::kTruncatedHeader) + ": " + openai::to_header(truncated_) + "\r\n";
}

void Reply::event(std::string_view before, std::string_view json, std::string_view after) {
  if (told_ == truncated_) { return out_.append(before, json, after); }
  told_ = truncated_;
  out_.append(before, openai::with_truncated(json, truncated_), after);
}

void Reply::end_with(const Failure& failure) {
  failure_ = failure.kind;
  fail(failure);
}

void Reply::fail(const Failure& failure) {
  if (!out_.started()) {
    out_.end(failure_response(failure));
    return;
  }
  event(openai::to_json(openai::to_api_error(failure)));
  out_.end();
}

}  // namespace murmur::http
