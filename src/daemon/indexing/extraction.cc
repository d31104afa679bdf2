#include "daemon/indexing/extraction.h"

#include <boost/asio/post.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include <utility>

#include "base/numbers.h"
#include "base/say.h"
#include "documents/pack.h"
#include "engine/child_process.h"
#include "net/asio.h"

namespace murmur::daemon {

constexpr Duration kIdleMax = 1s;
/// A child has one limit of time for all its files, so it gets no more after this much of it.
constexpr Duration kSeriesTimeMax = 2s;

/// Shared with the pending operations, so that a late completion finds `done` empty.
struct Extraction::State : std::enable_shared_from_this<State> {
  explicit State(const net::asio::any_io_executor& executor) : channel(executor), timer(executor) {}

  void begin(Duration time_max) {
    const auto self = shared_from_this();
    began_at = net::Clock::now();
    const auto buffer = net::asio::buffer(*input);
    net::asio::async_write(
        channel, buffer, [self, bytes = std::move(input)](net::error_code, std::size_t) {
          net::error_code ignored;  // the child's exit says more than an error here
          if (!self->is_series) {
            self->channel.shutdown(net::asio::socket_base::shutdown_send, ignored);
          }
        });
    is_series ? read_size() : read_rest(extract::kPackedBytesMax);
    timer.expires_after(time_max);
    timer.async_wait([self, time_max](net::error_code error) {
      if (error) { return; }
      const auto seconds = std::chrono::ceil<std::chrono::seconds>(time_max).count();
      // With its low priority, the child is also slow while other programs use all cores.
      self->end(Error{say("file_too_slow", seconds), Error::Kind::TooLarge});
    });
  }

  void read_size() {
    constexpr std::size_t kLineBytesMax = 1024;
    net::asio::async_read_until(
        channel, net::asio::dynamic_buffer(output, kLineBytesMax), '\n',
        [self = shared_from_this()](net::error_code, std::size_t line) {
          const auto size = as_number<std::size_t>(self->output.substr(0, line - 1));
          self->output.erase(0, line);
          self->read_rest(std::min(size.value_or(SIZE_MAX), extract::kPackedBytesMax));
        });
  }

  void read_rest(std::size_t bytes_max) {
    net::asio::async_read(
        channel, net::asio::dynamic_buffer(output, bytes_max),
        [self = shared_from_this(), bytes_max](net::error_code error, std::size_t) {
          if (!error) {
            return bytes_max < extract::kPackedBytesMax ? self->end_one_of_series()
                                                        : self->end(extract::too_much_text());
          }
          self->has_read_all = true;
          self->end_if_complete();
        });
  }

  void end_one_of_series() {
    const Done<std::string> call = std::exchange(done, nullptr);
    if (!call) { return; }
    busy += net::Clock::now() - began_at;
    timer.expires_after(kIdleMax);
    timer.async_wait([self = shared_from_this()](net::error_code error) {
      if (!error && !self->done) { self->close(); }
    });
    call({boost::system::in_place_value, std::exchange(output, {})});
  }

  void end_if_complete() {
    if (!done || !has_read_all || !exit) { return; }
    if (!exit->by_signal && exit->number == 0) {
      return end({boost::system::in_place_value, std::move(output)});
    }
    if (exit->was_killed()) { return end(extract::too_large(say("over_device"))); }
    end(Error{say("file_reader_ended", engine::to_string(*exit))});
  }

  void end(Result<std::string> outcome) {
    const Done<std::string> call = std::exchange(done, nullptr);
    close();
    if (call) { call(std::move(outcome)); }
  }

  void close() {
    done = nullptr;
    timer.cancel();
    net::error_code ignored;
    channel.close(ignored);
    if (!child || !child->running()) { return child.reset(); }
    // Destroying a child that runs would block the thread, so the timer keeps it until its exit.
    child->kill();
    timer.expires_at(net::asio::steady_timer::time_point::max());
    timer.async_wait([self = shared_from_this()](net::error_code) {});
  }

  platform::StreamSocket channel;
  net::asio::steady_timer timer;
  std::unique_ptr<engine::ChildProcess> child;
  std::shared_ptr<const std::string> input;
  std::string output;
  bool has_read_all = false;
  bool is_series = false;
  net::Clock::time_point began_at;
  net::Clock::duration busy{0};  // with the files of a series that have ended
  std::optional<engine::ChildExit> exit;
  Done<std::string> done;
};

namespace {

/// Returns a function that unpacks a child's output for `done`.
template <class Value>
Extraction::Done<std::string> unpacking(std::optional<Result<Value>> (*unpack)(std::string_view),
                                        Extraction::Done<Value> done) {
  return [unpack, done = std::move(done)](const Result<std::string>& output) {
    if (!output) { return done(output.error()); }
    done(unpack(*output).value_or(Error{say("file_reader_ended", "an invalid answer")}));
  };
}

}  // namespace

std::unique_ptr<Extraction> Extraction::of_document(const net::asio::any_io_executor& executor,
                                                    const Program& program, const std::string& hint,
                                                    std::shared_ptr<const std::string> bytes,
                                                    Done<document::Document> done) {
  auto workers = std::make_unique<Workers>(executor);
  auto unpack = [workers = workers.get(), done = std::move(done)](Result<std::string> output) {
    const auto document = std::make_shared<Result<document::Document>>();
    const auto keep = [document](Result<document::Document> it) { *document = std::move(it); };
    workers->run(
        std::bind_front(unpacking<document::Document>(extract::unpack, keep), std::move(output)),
        [document, done] { done(std::move(*document)); });
  };
  std::unique_ptr<Extraction> extraction =
      start(executor, program, hint, std::move(bytes), std::move(unpack));
  extraction->workers_ = std::move(workers);
  return extraction;
}

std::unique_ptr<Extraction> Extraction::of_next(std::unique_ptr<Extraction> last,
                                                const net::asio::any_io_executor& executor,
                                                const Program& program, const std::string& hint,
                                                std::shared_ptr<const std::string> bytes,
                                                Done<document::Document> done) {
  if (bytes->size() >= program.series_bytes_max) {
    return of_document(executor, program, hint, std::move(bytes), std::move(done));
  }
  auto input = std::make_shared<const std::string>(std::to_string(bytes->size()) + " " + hint +
                                                   "\n" + *bytes);
  Done<std::string> unpack = unpacking(extract::unpack, std::move(done));
  if (!last || !last->state_->is_series || !last->state_->channel.is_open() ||
      last->state_->busy > kSeriesTimeMax) {
    return start(executor, program, std::string(extract::kSeries), std::move(input),
                 std::move(unpack));
  }
  last->state_->input = std::move(input);
  last->state_->done = std::move(unpack);
  last->state_->begin(program.time_max);
  return last;
}

std::unique_ptr<Extraction> Extraction::of_bytes(const net::asio::any_io_executor& executor,
                                                 const Program& program, const std::string& hint,
                                                 std::shared_ptr<const std::string> bytes,
                                                 Done<std::string> done) {
  return start(executor, program, hint, std::move(bytes),
               unpacking(extract::unpack_bytes, std::move(done)));
}

std::unique_ptr<Extraction> Extraction::start(const net::asio::any_io_executor& executor,
                                              const Program& program, const std::string& hint,
                                              std::shared_ptr<const std::string> bytes,
                                              Done<std::string> done) {
  const auto state = std::make_shared<State>(executor);
  state->done = std::move(done);
  state->is_series = hint == extract::kSeries;
  std::unique_ptr<Extraction> extraction(new Extraction(state));
  engine::ChildCommand command{.program = program.path,
                               .arguments = program.arguments,

                               .starts_at_once = true};
  command.arguments.push_back(hint);
  const auto on_exit = [weak = std::weak_ptr(state)](const engine::ChildExit& exit) {
    const std::shared_ptr<State> self = weak.lock();
    self->exit = exit;
    self->done ? self->end_if_complete() : self->close();
  };
  auto child =
      engine::ChildProcess::start(executor, command, {.on_exit = on_exit}, &state->channel);
  if (!child) {
    net::asio::post(executor, [state, cause = child.error().message] {
      state->end(Error{say("file_not_now", cause), Error::Kind::Busy});
    });
    return extraction;
  }
  state->child = *std::move(child);
  state->input = std::move(bytes);
  state->begin(program.time_max);
  return extraction;
}

Extraction::~Extraction() { state_->close(); }

}  // namespace murmur::daemon
