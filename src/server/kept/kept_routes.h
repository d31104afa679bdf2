#pragma once

#include <memory>
#include <vector>

#include "server/jobs/answer.h"
#include "server/jobs/job_service.h"

namespace murmur::http {

class HeldAnswers;
class KeyedRoutes;
class ResponseRoutes;
class RouteFamily;

/// The routes whose work outlives its connection: requests with an Idempotency-Key or Murmur-Hold,
/// and background responses. All of a node's servers for users share one. Destroying it cancels
/// that work; the executor must no longer run then.
class KeptRoutes {
 public:
  /// Takes up the background responses that earlier processes left. `jobs` must outlive it.
  KeptRoutes(const AnswerPlace& place, JobService& jobs);
  ~KeptRoutes();
  KeptRoutes(const KeptRoutes&) = delete;
  KeptRoutes& operator=(const KeptRoutes&) = delete;

  /// Returns the ServerConfig::families.
  [[nodiscard]] std::vector<RouteFamily*> families() const;

 private:
  std::unique_ptr<KeyedRoutes> keyed_;
  std::unique_ptr<HeldAnswers> held_;
  std::unique_ptr<ResponseRoutes> responses_;
};

}  // namespace murmur::http
