#include "daemon/core/core_loop.h"

#include <boost/asio/post.hpp>
#include <utility>

namespace murmur::daemon {

CoreLoop::CoreLoop(const boost::asio::any_io_executor& executor, node::Setup setup, Perform perform)
    : executor_(executor),
      name_(setup.self.name),
      core_(std::move(setup)),
      perform_(std::move(perform)),
      timer_(executor) {}

Instant CoreLoop::now() const { return Instant(std::chrono::steady_clock::now() - started_at_); }

void CoreLoop::tell(node::Input input) {
  inbox_.push_back(std::move(input));
  if (stepping_) { return; }
  stepping_ = true;
  node::Effects effects;
  while (!inbox_.empty()) {
    const node::Input next = std::move(inbox_.front());
    inbox_.pop_front();
    effects.clear();
    core_.step(now(), next, effects);
    perform_(effects);
  }
  stepping_ = false;
  arm_timer();
  report_idle();
  after_steps_();
}

void CoreLoop::drain(std::function<void()> on_idle) {
  draining_ = true;
  on_idle_.push_back(std::move(on_idle));
  tell(node::DrainStarted{});
}

void CoreLoop::arm_timer() {
  const Instant next = core_.next_deadline().at;
  if (next == armed_for_) { return; }
  armed_for_ = next;
  timer_.cancel();
  if (next == Instant::never()) { return; }
  timer_.expires_at(started_at_ + next.since_start());
  timer_.async_wait([this](const boost::system::error_code& ec) {
    if (ec) { return; }
    armed_for_ = Instant::never();
    tell(node::DeadlineReached{});
  });
}

void CoreLoop::report_idle() {
  if (!core_.idle()) { return; }
  for (auto& done : std::exchange(on_idle_, {})) { boost::asio::post(executor_, std::move(done)); }
}

}  // namespace murmur::daemon
