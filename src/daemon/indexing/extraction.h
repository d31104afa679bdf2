#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "answers/language/document.h"
#include "base/time.h"
#include "daemon/core/workers.h"
#include "documents/child.h"
#include "documents/extract.h"
#include "platform/process.h"

namespace murmur::daemon {

/// A child process that turns one file into a document (documents/child.h). Destroying it kills the
/// child and all that it has started.
class Extraction {
 public:
  template <class Value>
  using Done = std::function<void(Result<Value>)>;

  /// The command, to which the word of a file's hint is added, and its time.
  struct Program {
    std::string path = platform::program_to_restart();
    std::vector<std::string> arguments = {std::string(extract::kChildCommand)};
    Duration time_max = extract::kTimeMax;
    /// A child stays for the next file if it has only had files below this size.
    std::size_t series_bytes_max = 256U << 10U;
  };

  /// Calls `done` once and later, unless the result is destroyed before; `done` may destroy it. If
  /// no child can be started, the error is Busy.
  [[nodiscard]] static std::unique_ptr<Extraction> of_document(
      const boost::asio::any_io_executor& executor, const Program& program, const std::string& hint,
      std::shared_ptr<const std::string> bytes, Done<document::Document> done);
  /// Does the same for one of many small files, which cost far less than the start of a child.
  /// `last` is null or has ended. Its child is used again, unless it has been idle for a second.
  [[nodiscard]] static std::unique_ptr<Extraction> of_next(
      std::unique_ptr<Extraction> last, const boost::asio::any_io_executor& executor,
      const Program& program, const std::string& hint, std::shared_ptr<const std::string> bytes,
      Done<document::Document> done);
  /// The same for a step of text recognition.
  [[nodiscard]] static std::unique_ptr<Extraction> of_bytes(
      const boost::asio::any_io_executor& executor, const Program& program, const std::string& hint,
      std::shared_ptr<const std::string> bytes, Done<std::string> done);
  ~Extraction();
  Extraction(const Extraction&) = delete;
  Extraction& operator=(const Extraction&) = delete;

 private:
  struct State;
  [[nodiscard]] static std::unique_ptr<Extraction> start(
      const boost::asio::any_io_executor& executor, const Program& program, const std::string& hint,
      std::shared_ptr<const std::string> bytes, Done<std::string> done);
  explicit Extraction(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
  std::unique_ptr<Workers> workers_;  // check a large answer
};

}  // namespace murmur::daemon
