#include "daemon/process/process_setup.h"

#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "daemon/process/log_format.h"

namespace murmur::daemon {

void raise_descriptor_limit() {
  constexpr rlim_t kEnough = 65536;  // if the hard limit is a thousand million
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) { return; }
  const rlim_t wanted = std::min(limit.rlim_max, kEnough);
  if (limit.rlim_cur >= wanted) { return; }
  limit.rlim_cur = wanted;
  setrlimit(RLIMIT_NOFILE, &limit);  // if this fails, connections wait for free descriptors
}

void set_up_log(const std::string& name, const std::string& level) {
  auto log = spdlog::stderr_color_st(name);
  log->set_formatter(log_format());
  log->set_level(spdlog::level::from_str(level));
  spdlog::set_default_logger(std::move(log));
}

}  // namespace murmur::daemon
