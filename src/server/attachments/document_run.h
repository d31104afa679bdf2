#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/attachments/file_parts.h"
#include "api/attachments/markup_filter.h"
#include "server/attachments/file_loader.h"
#include "server/chat/reply.h"
#include "server/http/service.h"

namespace murmur::http {

/// A client's run that has documents, or may get some. It stands between the node and the reply:
/// it waits for the files, starts the run again if a message turns out to be too long, disarms the
/// answer's markup and appends its sources. Destroying it abandons whatever is under way.
class DocumentRun final : public ReplySink {
 public:
  struct Order {
    prompt::ChatGeneration chat;
    moa::Plan plan;
    bool reads_long_input = false;
    bool appends_sources = true;
    std::string supervisor = {};
    /// Called when it holds no file's bytes any more.
    std::function<void()> on_files_read = [] {};
    std::string owner = {};  ///< see Request::owner
  };

  /// The services and the reply must outlive it.
  DocumentRun(NodeService& service, DocumentService& documents, Reply& reply, Order order);
  ~DocumentRun() override;
  DocumentRun(const DocumentRun&) = delete;
  DocumentRun& operator=(const DocumentRun&) = delete;

  /// Reads the files, if there are any, and then submits the run. The reply may have ended when
  /// this returns.
  void start(std::vector<openai::AttachedFile> files);

  void on_piece(const prompt::Delta& delta) override;
  void on_proposal_piece(const moa::ProposalPiece& piece) override;
  void on_progress(const moa::Progress& progress) override;
  void on_reading(const moa::ReadingNews& news) override;
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace) override;

 private:
  /// Returns whether it has submitted the run to a member that sees, or refused it.
  bool show_pictures(std::vector<openai::AttachedFile>& files);
  /// Makes documents of the messages that the usual context would not hold.
  void take_long_messages(std::vector<openai::AttachedFile>& files);
  void load(std::vector<openai::AttachedFile> files);
  void submit();
  /// Returns whether the run starts again.
  bool retry_after(const Failure& overflow);
  void conclude_reading();

  NodeService& service_;
  Reply& reply_;
  Order order_;
  DocumentService& documents_;
  FileLoader loader_;
  std::unique_ptr<DocumentService::Pending> comparing_;
  DocumentService::Compared compared_;

  std::optional<RequestId> request_;  // set while the node works on it
  std::size_t runs_ended_ = 0;
  bool keeps_old_turns_ = false;  // for once, although the client allows to drop them
  bool has_output_ = false;

  // The request as it came, in case no member looks at its files.
  std::optional<std::pair<Order, std::vector<openai::AttachedFile>>> reading_instead_;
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
