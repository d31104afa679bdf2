#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "server/http/service.h"

namespace murmur::http {

/// Stands between a route and the node, for one request at a time. Marks the request as background
/// work, and notes how it ended.
class ServiceTap final : public NodeService, private ReplySink {
 public:
  /// Without `background`, requests pass unchanged. The service must outlive it.
  ServiceTap(NodeService& service, std::optional<moa::Background> background)
      : service_(service),
        background_(std::move(background)) {}

  /// Returns the end of the last request, if that succeeded.
  [[nodiscard]] const std::optional<prompt::GenerationEnd>& end() const { return end_; }
  [[nodiscard]] std::optional<FailureKind> failure() const { return failure_; }
  /// Returns the name of the node that wrote the answer; empty if that is not known.
  [[nodiscard]] const std::string& writer() const { return writer_; }

  RequestId submit_prompt(prompt::ChatGeneration chat, moa::Plan plan, ReplySink& sink) override;
  RequestId submit_plain(prompt::PlainGeneration plain, ReplySink& sink) override;
  RequestId submit_proposal(wire::Propose propose, ReplySink& sink) override {
    return service_.submit_proposal(std::move(propose), sink);
  }
  void abandon(RequestId request) override { service_.abandon(request); }
  void judge(RunId run, std::optional<bool> is_right,
             std::function<void(std::optional<Failure>)> done) override {
    service_.judge(run, is_right, std::move(done));
  }
  [[nodiscard]] Status status() const override { return service_.status(); }
  [[nodiscard]] std::string metrics() const override { return service_.metrics(); }
  [[nodiscard]] wire::Load load() const override { return service_.load(); }
  [[nodiscard]] moa::Plan default_plan() const override { return service_.default_plan(); }
  void query(std::string path, std::shared_ptr<const std::string> body,
             std::function<void(std::variant<openai::EngineReply, Failure>)> done) override {
    service_.query(std::move(path), std::move(body), std::move(done));
  }

 private:
  void begin(ReplySink& sink);
  void on_piece(const prompt::Delta& delta) override { sink_->on_piece(delta); }
  void on_proposal_piece(const moa::ProposalPiece& piece) override {
    sink_->on_proposal_piece(piece);
  }
  void on_progress(const moa::Progress& progress) override { sink_->on_progress(progress); }
  void on_reading(const moa::ReadingNews& news) override { sink_->on_reading(news); }
  void on_end(const std::variant<prompt::GenerationEnd, Failure>& end,
              const moa::RunTrace* trace) override;

  NodeService& service_;
  std::optional<moa::Background> background_;
  ReplySink* sink_ = nullptr;
  bool hides_trace_ = false;  // it was requested only to find the writer
  std::optional<prompt::GenerationEnd> end_;
  std::optional<FailureKind> failure_;
  std::string writer_;
};

}  // namespace murmur::http
