#include "lending/worker.h"

#include <unistd.h>

#include <boost/asio/local/connect_pair.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <filesystem>
#include <fstream>
#include <utility>

#include "lending/lendable.h"
#include "platform/private_folder.h"

namespace murmur::lending {
namespace {

std::uint64_t quota_in(const std::string& folder, std::uint64_t limit_bytes) {
  namespace fs = std::filesystem;
  std::error_code ec;
  const fs::space_info disk = fs::space(folder, ec);
  if (ec) { return 0; }
  std::uint64_t cached = 0;
  for (fs::recursive_directory_iterator entry(folder, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    std::error_code no_file;
    const std::uint64_t size = entry->file_size(no_file);
    if (!no_file) { cached += size; }
  }
  return cache_quota(limit_bytes, cached, disk.available);
}

}  // namespace

Result<std::unique_ptr<engine::ChildProcess>> start_worker(
    const WorkerConfig& config, std::uint64_t bytes, std::uint64_t limit_bytes,
    net::StreamSocket& channel, engine::ChildProcess::Handlers handlers) {
  const Result<void> made = make_private_folders(config.cache_folder);
  if (!made) { return made.error(); }
  boost::asio::local::stream_protocol::socket ours(channel.get_executor());
  boost::asio::local::stream_protocol::socket theirs(channel.get_executor());
  boost::system::error_code ec;
  boost::asio::local::connect_pair(ours, theirs, ec);
  if (ec) { return Error{"cannot make a socket: " + ec.message()}; }
  channel = std::move(ours);
  const engine::ChildCommand command{
      .program = config.program,
      .arguments = {"engine", "--lend-worker", "--memory", std::to_string(bytes), "--threads",
                    std::to_string(config.threads), "--cache", config.cache_folder, "--cache-bytes",
                    std::to_string(quota_in(config.cache_folder, limit_bytes))},
      .channel = theirs.native_handle()};
  return engine::ChildProcess::start(channel.get_executor(), command, std::move(handlers));
}

std::uint64_t memory_of(const engine::ChildProcess& worker) {
  if (!worker.running()) { return 0; }
  std::ifstream pages("/proc/" + std::to_string(worker.pid()) + "/statm");
  std::uint64_t all = 0;
  std::uint64_t resident = 0;
  std::uint64_t of_files = 0;  // these count as free already
  pages >> all >> resident >> of_files;
  if (!pages || of_files > resident) { return 0; }
  return (resident - of_files) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace murmur::lending
