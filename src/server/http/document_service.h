#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "answers/document/document.h"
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
    std::string id;  ///< "doc-" and a SHA-256 prefix of the bytes and their format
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

  /// Reads a file. `name` and `media_type` may be empty; the content decides first. The media type
  /// kPlainText says that the bytes are text, whatever they look like. `done` is called once, after
  /// add() has returned, and never after the Pending is destroyed.
  [[nodiscard]] virtual std::unique_ptr<Pending> add(std::string name, std::string media_type,
                                                     std::string bytes, Done done) = 0;
  static constexpr std::string_view kPlainText = "text/plain";

  /// Like add(), for a file of an earlier turn: if it was refused then, the refusal may be repeated
  /// without another attempt.
  [[nodiscard]] virtual std::unique_ptr<Pending> add_again(std::string name, std::string media_type,
                                                           std::string bytes, Done done) {
    return add(std::move(name), std::move(media_type), std::move(bytes), std::move(done));
  }

  /// Returns the document, or null if the id is unknown or its document had to make room.
  [[nodiscard]] virtual document::DocumentPtr find(std::string_view id) = 0;
};

}  // namespace murmur::http
