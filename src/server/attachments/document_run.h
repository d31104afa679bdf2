#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "api/attachments/file_parts.h"
#include "api/attachments/markup_filter.h"
#include "server/attachments/file_loader.h"
#include "server/chat/chat_run.h"

namespace murmur::http {

/// The part of a ChatRun that is about files: it waits for them, disarms the answer's markup and
/// appends its sources. A client that expects no reading gets only a model's words. Destroying it
/// abandons the loading.
class DocumentRun final : public ReplySink {
 public:
  /// The references must outlive it. It changes `order`, and calls `submit` when that can run.
  DocumentRun(NodeService& service, DocumentService& documents, Reply& reply, ChatRun::Order& order,
              std::function<void()> submit);
  DocumentRun(const DocumentRun&) = delete;
  DocumentRun& operator=(const DocumentRun&) = delete;

  /// Returns whether it has submitted the run to a member that sees, or refused it.
  bool show_pictures(std::vector<openai::AttachedFile>& files);
  /// Adds files to those of earlier calls. Then it submits the run, or refuses it.
  void load(std::vector<openai::AttachedFile> files);
  /// Gives the loaded documents to a run that is about to be submitted.
  void attach_to(prompt::ChatGeneration& chat, moa::Plan& plan);

  void on_piece(const prompt::Delta& delta) override;
  void on_reading(const moa::ReadingNews& news) override;
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace) override;

 private:
  void conclude_reading();

  NodeService& service_;
  Reply& reply_;
  ChatRun::Order& order_;
  std::function<void()> submit_;
  DocumentService& documents_;
  FileLoader loader_;
  std::unique_ptr<DocumentService::Pending> comparing_;
  DocumentService::Compared compared_;

  // The request as it came, in case no member looks at its files.
  std::optional<std::pair<ChatRun::Order, std::vector<openai::AttachedFile>>> reading_instead_;
  std::uint32_t unseen_ = 0;  // files of earlier turns

  bool is_plain_text_ = false;  // the answer is about documents, and has no form
  bool withholds_tools_ = false;
  openai::MarkupFilter text_filter_;
  openai::MarkupFilter reasoning_filter_;
  std::optional<moa::ReadingReport> report_;
  std::vector<Sentence> focus_notes_;
  std::size_t answer_characters_ = 0;
};

}  // namespace murmur::http
