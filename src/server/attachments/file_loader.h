#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/prompt/custody.h"
#include "api/attachments/file_parts.h"
#include "api/attachments/reading_json.h"
#include "api/chat/api_error.h"
#include "base/result.h"
#include "base/say.h"
#include "server/http/asio.h"
#include "server/http/document_service.h"
#include "server/http/response.h"
#include "server/http/routes.h"
#include "server/http/send.h"
#include "server/http/server_context.h"

namespace murmur::http {

/// Returns the HTTP form of a refusal. `param` is the file's path in the request.
[[nodiscard]] openai::ApiError to_api_error(const Error& refusal, std::string param = {});
/// Returns a client's name for a file as one short line that is not empty.
[[nodiscard]] std::string shown_name(std::string_view name);

/// Turns the files of one request into documents, one after the other, so that a folder does not
/// fill the service's queue. Destroying it abandons the work.
class FileLoader {
 public:
  using Done = std::function<void(std::optional<openai::ApiError>)>;

  /// The service must outlive it. `may_share` and `on_page` are for DocumentService::recognise().
  FileLoader(DocumentService& service, std::string owner, bool may_share,
             DocumentService::OnPage on_page)
      : service_(service),
        owner_(std::move(owner)),
        may_share_(may_share),
        on_page_(std::move(on_page)) {}

  /// Adds files to those of earlier calls, which must have ended. Calls `done` once, now or later.
  void load(std::vector<openai::AttachedFile> files, Done done);

  /// Returns the documents in the order of their files. Equal ones are there once, and no two have
  /// the same name.
  [[nodiscard]] const std::vector<document::Named>& documents() const { return documents_; }
  /// Returns those of the citations that are from the client's files, and not from its messages.
  [[nodiscard]] std::vector<openai::NativeCitation> locate(
      const std::vector<moa::Citation>& citations) const;
  /// Returns the documents' ids as uploads, also for files that came with the request.
  [[nodiscard]] const prompt::Sources& sources() const { return sources_; }
  /// Returns moa::Documents::opening.
  [[nodiscard]] const std::string& opening() const { return opening_; }
  /// Returns sentences for the report.
  [[nodiscard]] const std::vector<Sentence>& notes() const { return notes_; }
  /// Returns how many files of earlier turns could not be read.
  [[nodiscard]] std::uint32_t left_out() const { return left_out_; }

 private:
  void go_on();
  void on_read(const Result<DocumentService::Stored>& read);
  void recognise(const DocumentService::Stored& stored);
  /// Ends the current file. Returns false, after `done`, if the documents are too long together.
  bool keep(const DocumentService::Stored& stored);
  void end(std::optional<openai::ApiError> error);

  DocumentService& service_;
  std::string owner_;
  bool may_share_;
  DocumentService::OnPage on_page_;
  std::vector<openai::AttachedFile> files_;
  std::vector<document::DocumentPtr> found_;  // for each file; null unless it has an id
  std::size_t next_ = 0;
  Done done_;
  std::unique_ptr<DocumentService::Pending> pending_;

  std::vector<document::Named> documents_;
  struct Origin {
    std::string id;  // empty: it is not cited
    std::size_t index = 0;
    document::DocumentPtr document;
    std::string sent;  // its bytes, if the client gave them as a text
    std::vector<std::size_t> blocks;
  };
  std::map<std::string, Origin> origins_;  // by the document's name
  prompt::Sources sources_;
  std::uint64_t tokens_ = 0;
  std::string opening_;
  std::vector<Sentence> notes_;
  std::uint32_t left_out_ = 0;
};

// Bodies with files are much larger than others. What follows bounds their memory, and keeps their
// parsing off the node's thread.

/// Returns the limit on the body of a request, of which only the head is needed.
[[nodiscard]] std::size_t body_bytes_max(const Request& request, const ServerContext& context);

/// A request's share of Limits::file_bytes_in_all. The context must outlive it.
class FileMemory {
 public:
  explicit FileMemory(ServerContext& context) : context_(context) {}
  ~FileMemory() { release(); }
  FileMemory(const FileMemory&) = delete;
  FileMemory& operator=(const FileMemory&) = delete;

  /// Takes a share for the request's body. Returns the refusal if there is no room.
  [[nodiscard]] std::optional<Response> take(const Request& request);
  /// Does the same for further bytes of a request to `path`.
  [[nodiscard]] std::optional<Response> add(std::size_t bytes, std::string_view path);
  void release();

 private:
  ServerContext& context_;
  std::size_t bytes_ = 0;
};

/// Takes the files out of a request's body (openai::detach_files()). If there are some, `memory`
/// holds their share afterwards. All arguments must outlive the coroutine.
[[nodiscard]] asio::awaitable<Result<std::vector<openai::AttachedFile>, Response>> take_files(
    Request& request, ServerContext& context, FileMemory& memory);

inline constexpr std::string_view kUploadPath = "/murmur/documents";
inline constexpr std::string_view kLibraryPath = "/murmur/library";

/// Returns whether the body of a request for this path is the bytes of a file.
[[nodiscard]] inline bool takes_a_file(std::string_view path) {
  return path == kUploadPath || path == kLibraryPath;
}

/// Returns the answer to a DELETE of an `object`, which erases it from the prompt caches.
/// The sentences tell of other copies that `remain`.
[[nodiscard]] Response deleted_response(std::string_view object, const std::string& id,
                                        std::vector<Sentence> remain = {});

/// Starts POST /murmur/documents?name=NAME, whose body is a file, or DELETE with ?id=ID. The
/// response comes in `out`, now or later; `out` must outlive the result, which may be null.
/// Destroying that abandons the work.
[[nodiscard]] std::unique_ptr<DocumentService::Pending> start_upload(Request request,
                                                                     DocumentService* documents,
                                                                     Outbox& out);

}  // namespace murmur::http
