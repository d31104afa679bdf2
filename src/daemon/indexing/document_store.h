#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <cstddef>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/language/document.h"
#include "base/say.h"
#include "base/time.h"
#include "daemon/indexing/chores.h"
#include "daemon/indexing/extraction.h"
#include "daemon/indexing/meaning.h"
#include "documents/child.h"
#include "server/http/document_service.h"

namespace murmur::daemon {

/// Documents by id, in a limited amount of memory. The least recently used ones make room; the
/// newest stays even if it exceeds the limit alone.
class DocumentCache {
 public:
  explicit DocumentCache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void add(const std::string& id, document::DocumentPtr document);
  /// Returns null for an unknown id. A hit counts as a use.
  [[nodiscard]] document::DocumentPtr find(std::string_view id);

  /// Drops the documents whose ids begin like this. Returns whether there was one.
  bool erase(std::string_view prefix);
  /// Puts a document in the place of an older one, if that is still there.
  void replace(const document::DocumentPtr& old, const document::DocumentPtr& document);

  /// Returns about how much memory a document takes.
  [[nodiscard]] static std::size_t bytes_of(const document::Document& document);

 private:
  struct Entry {
    std::string id;
    document::DocumentPtr document;
  };

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::list<Entry> entries_;  // the most recently used first
  std::map<std::string_view, std::list<Entry>::iterator> by_id_;
};

struct DocumentStoreConfig {
  Extraction::Program program = {};
  std::size_t children_max = 2;

  Duration wait_max = extract::kTimeMax;  ///< for a child to become free
  /// The limits on files that have been added, and have neither ended nor been abandoned.
  std::size_t pending_max = 1024;
  std::size_t pending_bytes_max = 256U << 20U;
  std::size_t kept_bytes_max = 256U << 20U;
  std::size_t refusals_max = 1024;  ///< the latest ones are kept for repeated files
  Chores::Device device = {};
};

/// The node's documents. It hashes each file in small steps, and has a child process read it unless
/// an equal one is known or being read.
class DocumentStore final : public http::DocumentService {
 public:
  explicit DocumentStore(boost::asio::any_io_executor executor, DocumentStoreConfig config = {});
  ~DocumentStore() override;

  [[nodiscard]] std::unique_ptr<Pending> add(File file, Done done) override;
  [[nodiscard]] document::DocumentPtr find(const std::string& owner,
                                           const std::string& id) override;
  bool forget(const std::string& owner, const std::string& id) override;
  [[nodiscard]] std::unique_ptr<Pending> recognise(
      document::DocumentPtr document, bool may_share, OnPage on_page,
      std::function<void(Result<document::DocumentPtr>)> done) override;
  [[nodiscard]] std::unique_ptr<Pending> compare(std::vector<document::Named> files,
                                                 std::string question, bool may_share,
                                                 std::function<void(Compared)> done) override {
    return meaning_.compare(std::move(files), std::move(question), may_share, std::move(done));
  }

  [[nodiscard]] Chores& chores() { return chores_; }

 private:
  struct Upload;
  struct Job;
  class Ticket;
  using Outcome = Result<document::Document>;

  void hash_next(const std::shared_ptr<Upload>& upload);
  void enqueue(const std::shared_ptr<Upload>& upload);
  void start_jobs();
  void on_extracted(const std::shared_ptr<Job>& job, Outcome outcome);
  void end(const std::shared_ptr<Job>& job, const Result<Stored>& result);
  void answer(Upload& upload, Result<Stored> result);
  void release(Upload& upload);

  boost::asio::any_io_executor executor_;
  DocumentStoreConfig config_;
  DocumentCache cache_;
  Chores chores_{executor_, config_.device};
  Meaning meaning_{executor_, chores_};
  std::list<std::shared_ptr<Job>> jobs_;  // running and waiting, oldest first
  /// The child that has read the last file well, and that file's owner. Only the same owner's next
  /// file goes to it, since a file might have taken it over.
  std::pair<std::string, std::unique_ptr<Extraction>> idle_;
  using Refused = std::pair<std::string, Error>;
  std::deque<Refused> refusals_;  // with their files' ids, oldest first
  std::size_t pending_ = 0;
  std::size_t pending_bytes_ = 0;
  /// Ends with the store. A Pending that the executor's own end destroys later checks it.
  std::shared_ptr<DocumentStore*> self_ = std::make_shared<DocumentStore*>(this);
};

}  // namespace murmur::daemon
