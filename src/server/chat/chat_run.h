#pragma once

#include <functional>
#include <memory>

#include "api/attachments/long_input.h"
#include "server/chat/reply.h"
#include "server/http/document_service.h"

namespace murmur::http {

class DocumentRun;

/// Submits a client's chat, and starts it again if a message turns out to be too long. Only files
/// and such messages get a DocumentRun. Destroying it abandons whatever is under way.
class ChatRun final : public ReplySink {
 public:
  struct Order {
    prompt::ChatGeneration chat;
    moa::Plan plan;
    bool reads_long_input = false;
    bool appends_sources = true;
    bool expects_reading = false;  ///< the client has attached a file, or named an option for that
    std::string supervisor = {};
    /// Called when it holds no file's bytes any more.
    std::function<void()> on_files_read = [] {};
    std::string owner = {};  ///< see Request::owner
  };

  /// The services and the reply must outlive it.
  ChatRun(NodeService& service, DocumentService& documents, Reply& reply, Order order);
  ~ChatRun() override;
  ChatRun(const ChatRun&) = delete;
  ChatRun& operator=(const ChatRun&) = delete;

  /// Reads the files, if there are any, and then submits the run. The reply may have ended when
  /// this returns.
  void start(std::vector<openai::AttachedFile> files);

  void on_piece(const prompt::Delta& delta) override;
  void on_proposal_piece(const moa::ProposalPiece& it) override { reply_.on_proposal_piece(it); }
  void on_progress(const moa::Progress& progress) override { reply_.on_progress(progress); }
  void on_reading(const moa::ReadingNews& news) override { sink_->on_reading(news); }
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace) override;

 private:
  /// Returns the part about files. The first call puts it between this run and the reply.
  DocumentRun& reading();
  /// Makes documents of the messages that the usual context would not hold.
  void take_long_messages(std::vector<openai::AttachedFile>& files);
  void submit();
  /// Returns whether the run starts again.
  bool retry_after(const Failure& overflow);

  NodeService& service_;
  DocumentService& documents_;
  Reply& reply_;
  Order order_;
  std::unique_ptr<DocumentRun> reading_;
  ReplySink* sink_ = &reply_;
  std::optional<RequestId> request_;  // set while the node works on it
  std::size_t runs_ended_ = 0;
  bool keeps_old_turns_ = false;  // for once, although the client allows to drop them
  bool has_output_ = false;
};

}  // namespace murmur::http
