#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/use_future.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/byte_text.h"
#include "cli/ask/node_request.h"
#include "cli/command.h"
#include "cli/models/find_model.h"
#include "cli/options/options.h"
#include "cli/terminal/output.h"
#include "daemon/process/running_nodes.h"
#include "daemon/settings/data_folder.h"
#include "daemon/settings/node_config.h"
#include "engine/device_facts.h"
#include "engine/launch.h"
#include "net/own_address.h"
#include "net/own_networks.h"
#include "platform/desktop.h"
#include "platform/machine.h"
#include "platform/pictures.h"
#include "platform/process.h"
#include "platform/sockets.h"

namespace murmur::cli {
namespace {

/// Prints the findings as they come.
class Checkup {
 public:
  enum class State : std::uint8_t { Ok, Note, Missing, Blocked };

  void say(State state, const std::string& subject, const std::string& finding,
           const std::string& cure = "") {
    constexpr std::array kNames{"ok       ", "note     ", "missing  ", "blocked  "};
    output_.write(kNames.at(static_cast<std::size_t>(state)) + subject + ": " + finding + "\n");
    if (!cure.empty()) { output_.write("         cure: " + cure + "\n"); }
    is_blocked_ = is_blocked_ || state == State::Blocked;
  }
  [[nodiscard]] bool is_blocked() const { return is_blocked_; }

 private:
  Output output_{platform::kOutput};
  bool is_blocked_ = false;
};
using Finding = Checkup::State;

template <class Value>
Value awaited(boost::asio::io_context& context, boost::asio::awaitable<Value> work) {
  auto value = boost::asio::co_spawn(context, std::move(work), boost::asio::use_future);
  context.restart();
  context.run();
  return value.get();
}

void check_engine(Checkup& checkup) {
  boost::asio::io_context context;
  const std::string program = platform::program_to_restart();
  const auto speeds = awaited(context, engine::measure_speeds(context.get_executor(), program, 0));
  if (!speeds) {
    return checkup.say(Finding::Blocked, "engine", speeds.error().message,
                       "unpack the whole archive for this system again, or use --engine URL");
  }
  checkup.say(Finding::Ok, "engine",
              "computes; cores for it: " + std::to_string(platform::own_cores().usable));
  const engine::Gpu gpu = awaited(context, engine::measure_gpu(context.get_executor(), program));
  if (gpu.card) {
    return checkup.say(Finding::Ok, "GPU",
                       gpu.in_words() + (gpu.is_worth_using() ? "" : ", so it is not used"));
  }
  checkup.say(Finding::Note, "GPU",
              "none that the engine can use" + (gpu.fault.empty() ? "" : ": " + gpu.fault),
              platform::gpu_advice());
}

void check_memory(Checkup& checkup) {
  constexpr std::uint64_t kForASmallModel = 1'000'000'000;
  const std::uint64_t free = platform::free_memory_bytes().value_or(0);
  const bool is_short = free < kForASmallModel;
  checkup.say(
      is_short ? Finding::Note : Finding::Ok, "memory",
      rounded_down_size(free) + " of " +
          rounded_down_size(platform::total_memory_bytes().value_or(0)) + " are free",
      is_short ? "close other programs, or let the others answer: murmur join --model none" : "");
}

void check_folder(Checkup& checkup, const Result<std::string>& folder) {
  if (!folder) { return checkup.say(Finding::Blocked, "data folder", folder.error().message); }
  std::error_code error;
  if (const std::string last = daemon::last_start_in(*folder).model; daemon::is_missing(last)) {
    checkup.say(Finding::Note, "model", daemon::missing_model_text(last));
  }
  std::filesystem::path there = std::filesystem::absolute(*folder, error);
  if (exists(there, error) && !daemon::in_use(*folder)) {
    const auto opened = daemon::DataFolder::open(*folder);  // its errors have their cures
    if (!opened) { return checkup.say(Finding::Blocked, "data folder", opened.error().message); }
  }
  while (!exists(there, error) && there.has_relative_path()) { there = there.parent_path(); }
  if (!platform::may_write(there.string())) {
    return checkup.say(Finding::Blocked, "data folder", there.string() + " cannot be written",
                       "choose another folder with --data");
  }
  constexpr std::uint64_t kForAModel = 2'000'000'000;
  const std::uint64_t room = std::filesystem::space(there, error).available;
  checkup.say(
      room < kForAModel ? Finding::Note : Finding::Ok, "data folder",
      *folder + ", with " + rounded_down_size(room) + " free",
      room < kForAModel ? "make room for a model, or choose another folder with --data" : "");
}

void check_helpers(Checkup& checkup) {
  struct Helper {
    const char* program;
    const char* package;
    const char* loss;
  };
  for (const auto& [program, package, loss] :
       {Helper{"pdftotext", "poppler", "PDFs cannot be read"},
        Helper{"tesseract", "tesseract", "scans and photos need another device"}}) {
    const auto path = platform::find_on_path(program);
    checkup.say(path ? Finding::Ok : Finding::Missing, program, path.value_or(loss),
                path ? "" : platform::install_command(package));
  }
  const std::string heic = platform::heic_trouble();
  checkup.say(heic.empty() ? Finding::Ok : Finding::Note, "iPhone photos",
              heic.empty() ? "libheif reads them" : heic,
              heic.empty() ? "" : "install that if your system has it, or export them as JPEG");
  boost::asio::ssl::context tls(boost::asio::ssl::context::tls_client);
  const bool trusts = platform::trust_system_authorities(tls.native_handle());
  checkup.say(trusts ? Finding::Ok : Finding::Missing, "certificates",
              trusts ? "the system's" : "models cannot be downloaded",
              trusts ? "" : platform::install_command("certificates"));
}

/// Returns why the port cannot be had.
boost::system::error_code try_port(std::uint16_t port, bool is_udp) {
  namespace ip = boost::asio::ip;
  boost::asio::io_context context;
  ip::tcp::acceptor streams(context);
  if (!is_udp) { return platform::bind_listener(streams, {ip::address_v4::loopback(), port}); }
  ip::udp::socket datagrams(context, ip::udp::v4());
  boost::system::error_code taken;
  datagrams.bind({ip::udp::v4(), port}, taken);
  return taken;
}

void check_network(Checkup& checkup, std::uint16_t page_port) {
  const std::vector<net::OwnAddress> own = net::own_addresses();
  checkup.say(own.empty() ? Finding::Missing : Finding::Ok, "network",
              own.empty() ? "no address, so no other device can be reached"
                          : own.front().address + " (" + own.front().interface + ")",
              own.empty() ? "connect to your Wi-Fi or a cable" : "");
  const auto nodes = own_nodes();
  const std::string page = std::to_string(page_port);
  const auto ours =
      std::ranges::find_if(nodes, [&](const auto& it) { return it.url.ends_with(":" + page); });
  if (ours != nodes.end()) {
    checkup.say(Finding::Ok, "port " + page, "your node's page, at " + ours->url);
  } else if (const auto taken = try_port(page_port, false); !taken) {
    checkup.say(Finding::Ok, "port " + page, "free for the page");
  } else {
    checkup.say(Finding::Blocked, "port " + page,
                taken == boost::asio::error::address_in_use
                    ? "another program has it"
                    : "the system withholds it: " + taken.message(),
                "choose another one with --port");
  }
  const std::string gossip = std::to_string(daemon::kGossipPort);
  if (nodes.empty() && try_port(daemon::kGossipPort, true)) {
    checkup.say(Finding::Note, "port " + gossip, "it is not free, so the node takes any other",
                "behind a firewall, choose one with --gossip ADDRESS:PORT");
  }
  const std::string advice = platform::firewall_advice(
      {gossip + "/udp", gossip + "/tcp", std::to_string(daemon::kPeerPort) + "/tcp",
       std::to_string(net::kPairingPort) + "/udp", page + "/tcp"});  // the last is for phones
  if (!advice.empty()) {
    checkup.say(Finding::Note, "firewall", "it may keep other devices out", advice);
  }
}

}  // namespace

int doctor_command(const CommandLine& line) {
  Options options(
      {"doctor",
       "Checks what a node needs on this device, and says the cure for all that is missing or\n"
       "blocked. Exits with 1 if something is blocked, so that no node could start.",
       "[FLAGS]", "murmur doctor"});
  std::string data_folder;
  std::uint16_t port = daemon::NodeConfig().port;
  options.add({"--data", "FOLDER", "The node's data folder; default: the usual one"},
              text_into(data_folder));
  options.add({"--port", "N", "The port of the node's page"}, integer_into(port, 1, UINT16_MAX));
  if (const auto stop = options.parse_flags(line)) { return report(*stop); }
  Checkup checkup;
  check_helpers(checkup);
  check_folder(checkup, data_folder_or_default(data_folder));
  check_network(checkup, port);
  check_memory(checkup);
  check_engine(checkup);
  return checkup.is_blocked() ? kFailed : kDone;
}

}  // namespace murmur::cli
