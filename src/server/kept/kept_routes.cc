#include "server/kept/kept_routes.h"

#include "server/kept/held_answers.h"
#include "server/kept/keyed_routes.h"
#include "server/kept/response_routes.h"

namespace murmur::http {

KeptRoutes::KeptRoutes(const AnswerPlace& place, JobService& jobs)
    : keyed_(std::make_unique<KeyedRoutes>(place, jobs)),
      held_(std::make_unique<HeldAnswers>(place)),
      responses_(std::make_unique<ResponseRoutes>(place, jobs)) {}

KeptRoutes::~KeptRoutes() = default;

std::vector<RouteFamily*> KeptRoutes::families() const {
  return {keyed_.get(), held_.get(), responses_.get()};
}

}  // namespace murmur::http
