#include "daemon/device/model_pull.h"

#include <spdlog/spdlog.h>

#include <atomic>
#include <boost/asio/post.hpp>
#include <utility>

#include "base/byte_text.h"
#include "base/say.h"
#include "base/text.h"
#include "models/pull.h"

namespace murmur::daemon {

struct ModelPull::Pull {
  http::PullView view;             // on the executor's thread
  bool converts = false;           // likewise
  std::atomic<bool> stop = false;  // the only thing that both threads use
};

ModelPull::ModelPull(boost::asio::any_io_executor executor, std::string folder,
                     std::function<void()> on_end)
    : executor_(std::move(executor)),
      folder_(std::move(folder)),
      on_end_(std::move(on_end)) {}

std::optional<int> ModelPull::finish() {
  stop();
  if (thread_.joinable()) { thread_.join(); }
  return exit_code_;
}

std::optional<http::PullView> ModelPull::view() const {
  return pull_ == nullptr ? std::nullopt : std::optional(pull_->view);
}

Sentence ModelPull::progress() const {
  if (pull_ == nullptr || !pull_->view.running) { return {}; }
  const http::PullView& it = pull_->view;
  const Sentence pulling = say("still_pulling", printable(it.model));
  if (!it.trouble.empty()) { return say("about", pulling, it.trouble); }
  if (it.whole == 0) { return pulling; }
  const std::string share = std::to_string(100 * it.done / it.whole) + "%";
  return say("about", pulling,
             share + (pull_->converts ? " converted" : " (" + rounded_up_size(it.whole) + ")"));
}

Result<void> ModelPull::start(const std::string& name, std::uint64_t reserve_bytes) {
  if (pull_ != nullptr && pull_->view.running) {
    return Error{say("still_pulling", pull_->view.model)};
  }
  const auto stored = models::Store(folder_).find(name);
  const bool is_again = stored && stored->name == name && stored->manifest;
  const auto what = models::parse_reference(is_again ? stored->manifest->source() : name);
  if (!what) { return what.error(); }
  const auto hub = models::find_hub(models::process_environment);
  if (!hub) { return hub.error(); }

  launch(name, [request = models::PullRequest{*what, is_again ? name : ""}, hub = *hub,
                store = models::Store(folder_, reserve_bytes)](const models::PullWatch& watch) {
    const auto log = [](const std::string& line) { spdlog::info("{}", line); };
    const auto pulled = models::pull(request, hub, store, {log, watch});
    return pulled ? Sentence() : pulled.error().message;
  });
  return {};
}

void ModelPull::start(FirstPull first, FirstHandlers handlers) {
  launch(first.name, [this, first, handlers = std::move(handlers)](const models::PullWatch& watch) {
    bool has_bytes = false;
    bool goes_on = true;
    const Result<std::string, int> path =
        first.get(first.name, [&](const models::PullProgress& progress) {
          if (progress.done > 0 && !std::exchange(has_bytes, true)) {
            boost::asio::post(executor_, handlers.on_first_bytes);
          }
          goes_on = watch(progress);
          return goes_on;
        });
    if (path) {
      boost::asio::post(executor_, std::bind_front(handlers.on_done, *path));
    } else {
      exit_code_ = path.error();
      boost::asio::post(executor_, goes_on ? handlers.on_failed : handlers.on_stopped);
    }
    return Sentence();
  });
}

void ModelPull::forgive() {
  if (thread_.joinable()) { thread_.join(); }
  exit_code_.reset();
}

void ModelPull::launch(const std::string& name,
                       std::function<Sentence(const models::PullWatch&)> work) {
  if (thread_.joinable()) { thread_.join(); }  // it has ended
  pull_ = std::make_shared<Pull>();
  pull_->view = {.model = name, .running = true};
  thread_ = std::thread([this, pull = pull_, work = std::move(work)] {
    const Sentence failure = work([&](const models::PullProgress& progress) {
      boost::asio::post(executor_, [pull, progress] {
        pull->view.done = progress.done;
        pull->view.whole = progress.whole.value_or(0);
        pull->view.from = progress.from;
        pull->view.trouble = progress.trouble;
        using enum models::PullProgress::Step;
        pull->converts = progress.step == Converting || progress.step == Quantising;
        if (pull->converts) {  // the bar fills again
          const auto whole = static_cast<double>(pull->view.whole);
          pull->view.done = static_cast<std::uint64_t>(progress.share * whole);
        }
      });
      return !pull->stop;
    });
    boost::asio::post(executor_, [this, pull, error = pull->stop ? Sentence() : failure] {
      pull->view.running = false;
      pull->view.error = error;
      pull->view.was_stopped = pull->stop;
      on_end_();
    });
  });
}

void ModelPull::stop() {
  if (pull_ != nullptr) { pull_->stop = true; }
}

}  // namespace murmur::daemon
