#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"
#include "node/split/placement.h"

namespace murmur::engine {

/// Runs `PROGRAM engine --measure-speed`, which takes a few seconds. `threads` is as in
/// EngineConfig.
[[nodiscard]] boost::asio::awaitable<Result<split::Speeds>> measure_speeds(
    boost::asio::any_io_executor executor, std::string program, std::uint32_t threads);

struct Gpu {
  std::optional<split::Card> card = {};  ///< empty: there is none that works
  double speedup = 0;                    ///< factor compared with the processor
  std::string fault = {};                ///< empty if the backend has simply found no GPU

  /// A GPU that is hardly faster is not worth its memory and its driver.
  [[nodiscard]] bool is_worth_using() const { return card && speedup >= 1.2; }
  /// Returns its name, memory and speed, or else its fault.
  [[nodiscard]] std::string in_words() const;
  /// Takes a line of `murmur engine --measure-gpu --details`, and ignores a driver's.
  void take(const std::string& line);
};

/// Lets `program` check and measure the GPU in a separate process, because a driver may crash or
/// hang. If it fails or is not worth using, the next one is tried. Each takes a few seconds, at
/// most a minute.
[[nodiscard]] boost::asio::awaitable<Gpu> measure_gpu(boost::asio::any_io_executor executor,
                                                      std::string program);

}  // namespace murmur::engine
