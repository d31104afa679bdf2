#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "answers/language/document.h"
#include "answers/trace/reading_report.h"
#include "base/result.h"
#include "base/say.h"

namespace murmur::http {

/// Turns files into documents and keeps them in memory for later requests. All calls are on the
/// node's thread.
class DocumentService {
 public:
  /// The largest file that add() accepts: 50 MiB and a little.
  static constexpr std::size_t kFileBytesMax = std::size_t{52} << 20U;
  /// The longest time that a file may wait and then be read.
  static constexpr std::chrono::seconds kAddTimeMax{360};

  struct Stored {
    std::string
        id;  ///< File::stored_id, or "doc-" and a SHA-256 prefix of the bytes and their format
    document::DocumentPtr document;
  };

  /// Work that has not ended. Destroying it abandons the work; `done` may destroy it. It must not
  /// outlive the service.
  class Pending {
   public:
    virtual ~Pending() = default;
  };

  /// An error names the file, the cause and the cure. It is TooLarge for a limit on bytes, tokens,
  /// memory or time, and Busy if too many files wait to be read. A file whose format is not
  /// supported, or that is damaged, locked or without text, has Failed.
  using Done = std::function<void(Result<Stored>)>;

  virtual ~DocumentService() = default;

  struct File {
    std::string owner;  ///< see Request::owner; no other one gets its document
    std::string name;   ///< may be empty; the content decides the format first
    /// May be empty. "text/plain" says that the bytes are text, whatever they look like.
    std::string media_type;
    std::string bytes;
    std::string stored_id = {};  ///< under /v1/files, if it is from there; it then gets no other id
    /// It is in an earlier turn: if it was refused then, that may be repeated without an attempt.
    bool is_repeated = false;
    /// Goes into the id of a guest's file, so that the content does not give the id away. Empty:
    /// the service takes a secret of its own.
    std::string salt = {};
  };

  /// Reads a file. `done` is called once, after add() has returned, and never after the Pending is
  /// destroyed.
  [[nodiscard]] virtual std::unique_ptr<Pending> add(File file, Done done) = 0;

  /// Returns the document, or null if this owner has none with that id, or it had to make room.
  [[nodiscard]] virtual document::DocumentPtr find(const std::string& owner,
                                                   const std::string& id) = 0;
  /// Drops the documents with this id or stored id. Returns whether there was one.
  virtual bool forget(const std::string& owner, const std::string& id) = 0;

  /// Tells that a member has begun a page, or else ended it.
  using OnPage = std::function<void(const moa::ReadingProgress&)>;
  /// Recognises the text of a document that is Document::scanned. `done` is as for add(), but its
  /// error lacks the file's name. The new document takes the place of the old one. Unless it
  /// `may_share`, no other device sees a page.
  [[nodiscard]] virtual std::unique_ptr<Pending> recognise(
      document::DocumentPtr document, bool may_share, OnPage on_page,
      std::function<void(Result<document::DocumentPtr>)> done) = 0;

  struct Compared {
    std::vector<document::Named> files;  ///< with their closeness to the question, as far as known
    std::string model = {};              ///< empty: no device has an embedding model
    std::vector<Sentence> notes = {};
  };
  /// Compares the meaning of a question with that of each passage. It waits only a few seconds for
  /// their vectors, which are completed afterwards. Without a question it only begins with those.
  /// Returns null, and never calls `done`, if there is nothing to compare with.
  [[nodiscard]] virtual std::unique_ptr<Pending> compare(std::vector<document::Named> files,
                                                         std::string question, bool may_share,
                                                         std::function<void(Compared)> done) = 0;
};

}  // namespace murmur::http
