#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>
#include <string>

#include "answers/document/document.h"
#include "base/time.h"
#include "documents/extract.h"
#include "engine/spawn.h"

namespace murmur::daemon {

/// A child process that turns one file into a document (documents/child.h). Destroying it kills the
/// child and all that it has started.
class Extraction {
 public:
  using Done = std::function<void(Result<document::Document>)>;

  /// Calls `done` once and later, unless the result is destroyed before; `done` may destroy it.
  [[nodiscard]] static Result<std::unique_ptr<Extraction>> start(
      const boost::asio::any_io_executor& executor, engine::ChildCommand command, std::string bytes,
      Duration time_max, Done done);
  ~Extraction();
  Extraction(const Extraction&) = delete;
  Extraction& operator=(const Extraction&) = delete;

 private:
  struct State;
  explicit Extraction(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace murmur::daemon
