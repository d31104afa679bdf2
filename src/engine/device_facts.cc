#include "engine/device_facts.h"

#include <boost/asio/steady_timer.hpp>
#include <iomanip>
#include <optional>
#include <sstream>
#include <utility>

#include "base/byte_text.h"
#include "engine/child_process.h"
#include "net/asio.h"

namespace murmur::engine {
namespace asio = boost::asio;
namespace {

constexpr Duration kSpeedMeasuringMax = std::chrono::minutes(1);

/// Takes a line such as "12 21500000000 q4_K", and ignores all others.
void take_speed(const std::string& line, split::Speeds& into) {
  std::istringstream words(line);
  split::WeightType type = 0;
  double bytes_per_s = 0;
  if (words >> type >> bytes_per_s && bytes_per_s > 0) { into[type] = bytes_per_s; }
}

/// Returns how the command has failed; empty: it has not.
asio::awaitable<std::string> run_measurement(asio::any_io_executor executor, ChildCommand command,
                                             OutputLines::OnLine on_line) {
  std::optional<ChildExit> exit;
  asio::steady_timer ended(executor, kSpeedMeasuringMax);
  const auto on_exit = [&](const ChildExit& how) {
    exit = how;
    ended.cancel();
  };
  const auto child =
      ChildProcess::start(executor, std::move(command), {std::move(on_line), on_exit});
  if (!child) { co_return "did not start: " + child.error().message; }
  co_await ended.async_wait(net::kNoThrow);
  if (!exit) { co_return "did not finish within a minute"; }
  if (!exit->by_signal && exit->number == 0) { co_return ""; }
  const auto& lines = (*child)->last_lines();
  co_return "ended with " + to_string(*exit) + (lines.empty() ? "" : ": " + lines.back());
}

}  // namespace

asio::awaitable<Result<split::Speeds>> measure_speeds(asio::any_io_executor executor,
                                                      std::string program, std::uint32_t threads) {
  split::Speeds speeds;
  ChildCommand command{.program = std::move(program),
                       .arguments = {"engine", "--measure-speed", "--threads",
                                     std::to_string(threads), "--details"}};
  OutputLines::OnLine take = [&](const std::string& line) { take_speed(line, speeds); };
  const std::string fault = co_await run_measurement(executor, std::move(command), std::move(take));
  if (fault.empty() && !speeds.empty()) { co_return speeds; }
  co_return Error{"cannot measure this device's speed: the engine " +
                  (fault.empty() ? "printed none" : fault)};
}

void Gpu::take(const std::string& line) {
  constexpr std::uint64_t kSpareMax = 1U << 30U;  // for the screen, as llama.cpp leaves it
  std::istringstream words(line);
  std::string kind;
  words >> kind >> std::ws;
  if (kind == "fault") { std::getline(words, fault); }
  if (kind != "card") { return; }
  split::Card it;
  words >> it.device >> it.bytes >> it.shares_memory >> it.speeds[split::kUsualType] >>
      it.speeds[split::kPrefill + split::kUsualType] >> speedup >> std::ws;
  it.spare_bytes = std::min(it.bytes / 4, kSpareMax);
  it.bytes -= it.spare_bytes;
  if (std::getline(words, it.name)) { card = std::move(it); }
}

std::string Gpu::in_words() const {
  if (!card) { return fault; }
  std::ostringstream text;
  text << std::fixed << std::setprecision(1) << card->name << ", with "
       << rounded_down_size(card->bytes) << " for models, is " << speedup
       << " times as fast as the processor";
  return text.str();
}

asio::awaitable<Gpu> measure_gpu(asio::any_io_executor executor, std::string program) {
  constexpr int kGpusMax = 4;
  Gpu best;
  bool has_more = true;
  for (int rank = 0; has_more && rank < kGpusMax && !best.is_worth_using(); ++rank) {
    has_more = false;
    Gpu gpu;
    ChildCommand command{
        .program = program,
        .arguments = {"engine", "--measure-gpu", std::to_string(rank), "--details"}};
    OutputLines::OnLine take = [&](const std::string& line) {
      has_more = has_more || line == "more GPUs";
      gpu.take(line);
    };
    const auto fault = co_await run_measurement(executor, std::move(command), std::move(take));
    if (!fault.empty()) { gpu = {.fault = "its test " + fault}; }
    if (rank == 0 || (gpu.card && (!best.card || gpu.speedup > best.speedup))) { best = gpu; }
  }
  co_return best;
}

}  // namespace murmur::engine
