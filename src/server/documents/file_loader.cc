#include "server/documents/file_loader.h"

#include <algorithm>
#include <utility>

#include "api/documents/file_parts.h"
#include "base/printable.h"
#include "base/say.h"
#include "base/trim.h"
#include "base/utf8.h"

namespace murmur::http {

openai::ApiError to_api_error(const DocumentService::Refusal& refusal, std::string param) {
  using Kind = DocumentService::Refusal::Kind;
  if (refusal.kind == Kind::Busy) {
    return openai::to_api_error({.kind = FailureKind::QueueFull, .message = refusal.message});
  }
  const bool is_too_large = refusal.kind == Kind::TooLarge;
  return {.status = is_too_large ? 413U : 400U,
          .message = refusal.message,
          .param = std::move(param),
          .code = is_too_large ? "document_too_large" : "document_unreadable"};
}

std::string shown_name(std::string_view name) {
  constexpr std::size_t kNameBytesMax = 512;
  const std::string line = printable(trimmed(name));
  return line.empty() ? "document" : std::string(utf8_prefix(line, kNameBytesMax));
}

void FileLoader::load(std::vector<openai::AttachedFile> files, Done done) {
  files_ = std::move(files);
  done_ = std::move(done);
  next_ = 0;
  // All ids first: a missing one is reported at once, and new files cannot push the others out.
  found_.clear();
  for (const openai::AttachedFile& file : files_) {
    found_.push_back(file.id.empty() ? nullptr : service_.find(file.id));
    if (!file.id.empty() && !found_.back()) { return end(openai::document_not_found(file)); }
  }
  go_on();
}

void FileLoader::go_on() {
  while (next_ < files_.size() && found_[next_]) {
    if (!keep({files_[next_].id, found_[next_]})) { return; }
  }
  if (next_ == files_.size()) { return end(std::nullopt); }
  openai::AttachedFile& file = files_[next_];
  const auto add = file.is_old ? &DocumentService::add_again : &DocumentService::add;
  pending_ = (service_.*add)(shown_name(file.name), file.media_type, std::move(file.bytes),
                             [this](const auto& read) { on_read(read); });
}

void FileLoader::on_read(const Result<DocumentService::Stored, DocumentService::Refusal>& read) {
  if (read) {
    if (keep(*read)) { go_on(); }
    return;
  }
  const openai::AttachedFile& file = files_[next_];
  if (!file.is_old || read.error().kind == DocumentService::Refusal::Kind::Busy) {
    return end(to_api_error(read.error(), file.param));
  }
  notes_.push_back(say("file_left_out", read.error().message));
  ++left_out_;
  ++next_;
  go_on();
}

bool FileLoader::keep(const DocumentService::Stored& stored) {
  const document::DocumentPtr& document = stored.document;
  const openai::AttachedFile& file = files_[next_++];
  const auto is_equal = [&](const document::Named& known) {
    return known.document == document || (known.document->hash == document->hash &&
                                          known.document->source.text == document->source.text);
  };
  if (std::ranges::any_of(documents_, is_equal)) { return true; }
  const std::string given = shown_name(file.name);
  tokens_ += document->tokens;
  if (tokens_ > document::kTokensMax) {
    end(to_api_error({DocumentService::Refusal::Kind::TooLarge,
                      say("files_too_long", given, tokens_, document::kTokensMax)},
                     file.param));
    return false;
  }
  std::string name = given;
  while (origins_.contains(name)) { name += " (" + std::to_string(documents_.size() + 1) + ")"; }
  origins_[name] = {file.param.empty() ? "" : stored.id, next_ - 1, document};
  documents_.push_back({std::move(name), document});
  if (!file.note.empty()) { notes_.push_back(file.note); }
  return true;
}

std::vector<openai::NativeCitation> FileLoader::locate(
    const std::vector<moa::Citation>& citations) const {
  std::vector<openai::NativeCitation> located;
  for (const moa::Citation& citation : citations) {
    const auto found = origins_.find(citation.file);
    if (found == origins_.end() || found->second.id.empty()) { continue; }
    const Origin& origin = found->second;
    located.push_back({citation, origin.id, origin.index,
                       openai::characters_before(citation, origin.document->source.text)});
  }
  return located;
}

void FileLoader::end(std::optional<openai::ApiError> error) {
  files_.clear();
  std::exchange(done_, nullptr)(std::move(error));
}

}  // namespace murmur::http
