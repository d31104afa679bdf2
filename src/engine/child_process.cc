#include "engine/child_process.h"

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cerrno>
#include <string_view>
#include <system_error>

namespace murmur::engine {
namespace asio = boost::asio;
using boost::system::error_code;

namespace {
constexpr Duration kEndMax = std::chrono::seconds(1);  // for a child that was killed
}  // namespace

/// Shared with the pending operations, so that a late completion can check `closed`.
struct ChildProcess::State : std::enable_shared_from_this<State> {
  State(const asio::any_io_executor& executor, Handlers to_call)
      : end(executor),
        output(executor),
        grace_timer(executor),
        handlers(std::move(to_call)),
        lines(handlers.on_line) {}

  void watch() {
    end.async_wait(platform::Readable::wait_read, [self = shared_from_this()](error_code error) {
      if (!error && !self->exited) { self->reap(); }
    });
  }

  /// Waits before it reads: an asynchronous read would hold bytes that reap() could not see.
  void read() {
    output.async_wait(platform::Readable::wait_read, [self = shared_from_this()](error_code error) {
      if (error || self->closed || self->exited) { return; }
      const error_code read = self->read_some();
      if (!read || read == asio::error::would_block) { self->read(); }
    });
  }

  error_code read_some() {
    error_code error;
    const std::size_t bytes = output.read_some(asio::buffer(buffer), error);
    lines.feed(std::string_view(buffer.data(), bytes));
    return error;
  }

  void reap() {
    // Asio can report a descriptor as ready that is not, if it was opened while events of a closed
    // one were still queued. The child must not be killed for that.
    if (!child.has_ended()) { return watch(); }
    const ChildExit exit = child.reap();
    exited = true;
    if (closed) { return; }
    grace_timer.cancel();
    read_the_rest();
    handlers.on_exit(exit);
  }

  /// Reads what the child wrote before its end from the pipe, which holds 64 KiB. The number of
  /// reads is limited, because a grandchild may still write to the pipe.
  void read_the_rest() {
    error_code ignored;
    // On Windows no grandchild is left, and a thread may still be passing the last bytes on.
    output.non_blocking(platform::kSystem != platform::System::Windows, ignored);
    for (int reads = 0; reads < 256 && !read_some(); ++reads) {}
    lines.finish();
    output.close(ignored);
  }

  void kill() const {
    if (!exited) { child.kill(); }
  }

  platform::Child child;
  platform::Readable end;
  platform::Readable output;
  asio::steady_timer grace_timer;
  Handlers handlers;
  OutputLines lines;
  std::array<char, 4096> buffer{};
  bool exited = false;
  bool terminating = false;
  bool closed = false;  // the owner is gone
};

Result<std::unique_ptr<ChildProcess>> ChildProcess::start(const asio::any_io_executor& executor,
                                                          ChildCommand command, Handlers handlers,
                                                          platform::StreamSocket* channel) {
  const auto lacks_descriptors = [&command] {
    return Error{"cannot run " + command.program + ": " + std::generic_category().message(errno)};
  };
  auto state = std::make_shared<State>(executor, std::move(handlers));
  const platform::File lines = platform::connect_output(state->output);
  std::pair<platform::File, platform::File> streams;
  if (channel != nullptr) { streams = platform::connect_channel(*channel); }
  if (!lines || (channel != nullptr && !(streams.first && streams.second))) {
    return lacks_descriptors();
  }
  if (channel != nullptr) { command.input = streams.first.descriptor(); }
  command.output = (channel != nullptr ? streams.second : lines).descriptor();
  command.errors = lines.descriptor();
  const auto child = platform::Child::start(command);
  if (!child) { return child.error(); }
  state->child = *child;
  if (!platform::watch_end(*child, state->end)) {
    const Error error = lacks_descriptors();
    child->kill();
    child->reap();
    return error;
  }
  state->output.non_blocking(true);  // otherwise Asio would wait inside read_some()
  state->watch();
  state->read();
  return std::unique_ptr<ChildProcess>(new ChildProcess(std::move(state)));
}

ChildProcess::~ChildProcess() {
  state_->closed = true;
  error_code ignored;
  state_->grace_timer.cancel();
  state_->output.close(ignored);
  if (state_->exited) { return; }
  state_->kill();
  // Otherwise watch() reaps it when its driver lets it go.
  if (!platform::ends_within(pid(), kEndMax) && !state_->child.has_ended()) { return; }
  state_->child.reap();
  state_->exited = true;
  state_->end.close(ignored);
}

void ChildProcess::terminate(Duration grace) {
  if (state_->exited || state_->terminating) { return; }
  state_->terminating = true;
  state_->child.terminate();
  state_->grace_timer.expires_after(grace);
  state_->grace_timer.async_wait([state = state_](error_code error) {
    if (!error && !state->closed) { state->kill(); }
  });
}

void ChildProcess::kill() { state_->kill(); }

bool ChildProcess::running() const { return !state_->exited; }
int ChildProcess::pid() const { return state_->child.id(); }
bool ChildProcess::is_stopped() const { return running() && state_->child.is_stopped(); }
const std::deque<std::string>& ChildProcess::last_lines() const { return state_->lines.last(); }

void OutputLines::feed(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    line_ += bytes.substr(0, std::min(end, kLineBytesMax - line_.size()));
    if (end == std::string_view::npos) { return; }
    end_line();
    bytes.remove_prefix(end + 1);
  }
}

void OutputLines::finish() {
  if (!line_.empty()) { end_line(); }
}

void OutputLines::end_line() {
  if (line_.ends_with('\r')) { line_.pop_back(); }
  if (!line_.empty()) {
    if (last_.size() == kLinesKept) { last_.pop_front(); }
    last_.push_back(line_);
    if (on_line_) { on_line_(line_); }
  }
  line_.clear();
}

}  // namespace murmur::engine
