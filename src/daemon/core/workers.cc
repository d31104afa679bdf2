#include "daemon/core/workers.h"

#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <utility>

namespace murmur::daemon {

struct Workers::Pool {
  boost::asio::thread_pool threads{2};  // so that one large table does not hold up every other
};

Workers::Workers(boost::asio::any_io_executor executor) : executor_(std::move(executor)) {}

Workers::~Workers() = default;

void Workers::run(std::function<void()> work, std::function<void()> done) {
  if (!pool_) { pool_ = std::make_shared<Pool>(); }
  auto finish = [pool = std::weak_ptr(pool_), done = std::move(done)] {
    if (!pool.expired()) { done(); }
  };
  // The executor must not run out of work meanwhile.
  const auto home =
      boost::asio::prefer(executor_, boost::asio::execution::outstanding_work.tracked);
  boost::asio::post(pool_->threads,
                    [work = std::move(work), finish = std::move(finish), home]() mutable {
                      std::exchange(work, nullptr)();
                      boost::asio::post(home, std::move(finish));
                    });
}

}  // namespace murmur::daemon
