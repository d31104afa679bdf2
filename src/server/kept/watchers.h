#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace murmur::http {

/// The connections that wait for news of something.
class Watchers {
 public:
  /// A connection watches for as long as it holds this.
  using Watch = std::shared_ptr<std::function<void()>>;

  /// `wake` is a Connection::waker().
  [[nodiscard]] Watch add(std::function<void()> wake) {
    std::erase_if(watches_, [](const auto& watch) { return watch.expired(); });
    Watch watch = std::make_shared<std::function<void()>>(std::move(wake));
    watches_.emplace_back(watch);
    return watch;
  }
  void wake() const {
    for (const auto& watch : watches_) {
      if (const Watch held = watch.lock()) { (*held)(); }
    }
  }
  [[nodiscard]] bool any() const {
    return std::ranges::any_of(watches_, [](const auto& watch) { return !watch.expired(); });
  }

 private:
  std::vector<std::weak_ptr<std::function<void()>>> watches_;
};

}  // namespace murmur::http
