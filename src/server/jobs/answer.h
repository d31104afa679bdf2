#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "answers/run/strategy.h"
#include "api/attachments/file_parts.h"
#include "base/failure.h"
#include "base/ids.h"
#include "server/http/document_service.h"
#include "server/http/response.h"
#include "server/http/server_context.h"
#include "server/http/service.h"

// Answers a request that has no connection, in the same way as one that has.

namespace murmur::http {

class Reply;

/// The node that answers. Its services must outlive every PendingAnswer.
struct AnswerPlace {
  boost::asio::any_io_executor executor;  ///< of the node's thread
  NodeService& service;
  DocumentService* documents = nullptr;  ///< null: a request cannot bring files
  std::string unknown_model = {};        ///< as in ServerConfig
  Limits limits = {};
  std::function<void(const std::string& line)> on_failed = [](const std::string&) {};  ///< likewise
};

struct AnswerOrder {
  std::string owner = {};  ///< see Request::owner
  std::string path;        ///< of chat completions, or one that has a relay_format()
  std::string body;
  std::string id;  ///< follows "chatcmpl-" or "resp_" in the answer's id
  /// Whether a client can erase it from the prompt caches by that id. A chat whose turns each had
  /// such an id would fill the filter of its sources, and then match every deletion.
  bool is_erased_by_id = true;
  /// Empty: it is interactive work. A request for the local model ignores the members.
  std::optional<moa::Background> background = {};
  ClientId client = {};
  /// That of the client's request. Empty: the work comes from the store, which knows only `owner`.
  std::optional<prompt::Custody> custody = {};
  /// The files that take_files() has taken out of the body. Without any, the body may hold some.
  std::vector<openai::AttachedFile> files = {};
  /// If set, the body is answered as it is, and this gets the bytes of its event stream, as they
  /// come, if it asks for one. Otherwise the body's `stream` and `background` are ignored.
  std::function<void(std::string_view events)> on_events = {};
};

struct Answered {
  /// As a client would have got it. After a stream: status 200 without a body, even if it failed.
  Response response;
  /// Set unless it succeeded. FailureKind::BadRequest also stands for any fault of the body.
  std::optional<FailureKind> failure = {};
  // After a success:
  std::string member =
      {};  ///< the name of the node that wrote it; may be empty for interactive work
  std::string model = {};
  prompt::Usage usage = {};
  std::string text = {};  ///< openai::answer_text(); empty for a stream and for other routes
};

/// A request that is under way. Destroying it cancels the request. Its callbacks may destroy it.
class PendingAnswer {
 public:
  virtual ~PendingAnswer() = default;
  /// Returns the error if the request has already failed, before any event; otherwise null.
  [[nodiscard]] virtual const Response* refusal() const = 0;
  /// Returns the answer's writer, which knows its form. Null if the route has made none.
  [[nodiscard]] virtual const Reply* reply() const = 0;
  /// Adds a sign of life to a stream that has not ended. A later failure is then an event.
  virtual void sign_of_life() = 0;
};

/// Submits a request. `done` is called once, after this function has returned. No callback is
/// called after the PendingAnswer is destroyed. All of it happens on the node's thread.
[[nodiscard]] std::unique_ptr<PendingAnswer> start_answer(AnswerPlace place, AnswerOrder order,
                                                          std::function<void(Answered)> done);

}  // namespace murmur::http
