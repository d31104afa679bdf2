#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.h"
#include "lab/sim/names.h"
#include "lab/sim/observer.h"

namespace murmur::sim {

/// A broken promise.
struct Violation {
  Instant at;
  std::string checker;  ///< its name
  std::string what;
};

/// Checks one promise of a world after every step. It keeps its own records of the nodes' input and
/// output, so that its findings do not depend on the state that it checks.
class Checker : public Observer {
 public:
  explicit Checker(std::string_view name) : name_(name) {}

  /// Returns the first violation; later ones may be its consequences.
  [[nodiscard]] const std::optional<Violation>& violation() const { return violation_; }

 protected:
  void object(Instant at, std::size_t host, std::string_view what) {
    if (violation_) { return; }
    violation_ = {at, std::string(name_), node_name(host) + ": " + std::string(what)};
  }

 private:
  std::string_view name_;
  std::optional<Violation> violation_;
};

/// Returns a text such as "job 17" for the message of a checker.
template <class Id>
[[nodiscard]] std::string numbered(std::string_view what, Id id) {
  return std::string(what) + " " + std::to_string(id.value);
}

}  // namespace murmur::sim
