#include "giving_way.h"

#include <llama.h>
#include <murmur_hooks.h>
#include <server-context.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "computing_routes.h"
#include "engine_threads.h"
#include "hooks.h"
#include "job.h"
#include "partners.h"

namespace murmur {
namespace {

GivingWay& giving_way() {
  static auto* one = new GivingWay();  // a thread may still compute while the process ends
  return *one;
}

std::int32_t decode_while_wanted(llama_context* context, const hooks::Step& step) {
  if (OwnGraphs::exists()) { return step.run(); }  // not the server's step
  using Clock = std::chrono::steady_clock;
  static constexpr auto kLookEvery =
      std::chrono::milliseconds(20);  // ggml asks after each operation
  constexpr std::int32_t kAborted = 2;
  constexpr std::int32_t kFailed = -3;
  static std::atomic<Clock::time_point> next_look;
  next_look = Clock::now() + kLookEvery;
  const auto should_stop = [](void*) {
    const Clock::time_point now = Clock::now();
    if (now < next_look.load()) { return false; }
    next_look = now + kLookEvery;
    return giving_way().is_step_unwanted();
  };
  giving_way().begin_step();
  llama_set_abort_callback(context, should_stop, nullptr);
  const std::int32_t result = partners::decode(step);
  // The server would repeat an aborted step. After a failed one it frees the slots.
  return result == kAborted ? kFailed : result;
}

}  // namespace

std::shared_ptr<void> GivingWay::enter(HasHungUp has_hung_up) {
  const std::scoped_lock lock(mutex_);
  const auto request = open_.insert(open_.end(), {std::move(has_hung_up)});
  return {&*request, [this, request](void*) {
            const std::scoped_lock leaving(mutex_);
            open_.erase(request);
          }};
}

void GivingWay::begin_step() {
  const std::scoped_lock lock(mutex_);
  step_is_background_ = !open_.empty();
  for (Request& request : open_) {
    request.is_in_step = true;
    step_is_background_ = step_is_background_ && request.has_hung_up;
  }
}

bool GivingWay::is_step_unwanted() {
  const std::scoped_lock lock(mutex_);
  return step_is_background_ && std::ranges::all_of(open_, [](const Request& request) {
           return !request.is_in_step || request.has_hung_up();
         });
}

void count_open_requests(server_routes& routes) {
  for (const auto route : kComputingRoutes) {
    routes.*route = [handler = std::move(routes.*route)](const server_http_req& request) {
      const bool is_background = request.job->context.is_background;
      std::shared_ptr<void> open =
          giving_way().enter(is_background ? request.should_stop : nullptr);
      server_http_res_ptr response = handler(request);
      if (response->is_stream()) {
        response->next = [open, next = std::move(response->next)](std::string& chunk) {
          return next(chunk);
        };
      }
      return response;
    };
  }
}

void install_decode_hook() { hooks::decode.set(decode_while_wanted); }

}  // namespace murmur
