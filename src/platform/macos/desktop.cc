#include "platform/desktop.h"

#include <dlfcn.h>
#include <unistd.h>

#include <thread>

#include "platform/file.h"
#include "platform/files.h"
#include "platform/posix/desktop.h"
#include "platform/power.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

std::string agents_folder() { return home_folder() + "/Library/LaunchAgents"; }
std::string agent_file() { return agents_folder() + "/murmur.node.plist"; }
std::string own_domain() { return "gui/" + std::to_string(::getuid()); }

std::string plist_string(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    const bool is_markup = c == '&' || c == '<' || c == '>';
    escaped += is_markup ? "&#" + std::to_string(int{c}) + ";" : std::string(1, c);
  }
  return "<string>" + escaped + "</string>";
}

/// `bootout` returns before the job has gone, and until then `bootstrap` fails.
void stop_agent() {
  const std::string job = own_domain() + "/murmur.node";
  (void)run_tool({"launchctl", "bootout", job});  // it may not be loaded
  // launchd kills what has not ended after 20 seconds.
  for (int second = 0; second < 25 && run_tool({"launchctl", "print", job}); ++second) {
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

}  // namespace

Result<std::string> install_service(const std::vector<std::string>& command) {
  const std::string log = home_folder() + "/Library/Logs/murmur.log";
  std::string plist =
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<plist version=\"1.0\"><dict>\n"
      "<key>Label</key><string>murmur.node</string>\n"
      "<key>ProcessType</key><string>Interactive</string>\n"  // or it is throttled
      "<key>ProgramArguments</key><array>";
  for (const std::string& word : command) { plist += plist_string(word); }
  // launchd's own PATH lacks Homebrew's programs.
  plist += "</array>\n<key>EnvironmentVariables</key><dict><key>PATH</key>" +
           plist_string(variable("PATH")) + "</dict>\n<key>StandardErrorPath</key>" +
           plist_string(log) +
           "\n<key>RunAtLoad</key><true/>\n<key>KeepAlive</key>"
           "<dict><key>SuccessfulExit</key><false/></dict>\n</dict></plist>\n";
  stop_agent();  // an earlier one
  Result<void> done = make_private_folders(agents_folder());
  if (done) { done = write_private_file(agent_file(), plist); }
  if (!done) { return done.error(); }
  done = run_tool({"launchctl", "bootstrap", own_domain(), agent_file()});
  if (!done) {
    return Error{done.error().message + ". The service starts when you log in at the Mac's screen"};
  }
  const std::string permission =
      "from macOS 15, it reaches other devices only with a permission of its own: allow murmur in "
      "System Settings > Privacy & Security > Local Network. If it is not listed and murmur peers "
      "shows nobody else, run murmur service uninstall, and start it in Terminal\n";
  return {boost::system::in_place_value,
          "the node starts now, and when you log in\n" + permission + "its log: " + log + "\n"};
}

Result<std::string> uninstall_service() {
  if (!status_of(agent_file())) { return Error{"no service is installed"}; }
  stop_agent();
  remove_file(agent_file());
  return {boost::system::in_place_value, "the node has stopped, and no longer starts by itself\n"};
}

std::string install_command(const std::string& package) {
  return "brew install " + (package == "certificates" ? "ca-certificates" : package);
}

std::string language_command(const std::string& /*language*/) {
  return "brew install tesseract-lang";
}

std::string firewall_advice(const std::vector<std::string>& /*ports*/) {
  return "allow murmur, or its terminal, in System Settings: under Network > Firewall, and under "
         "Privacy & Security > Local Network";
}

std::string gpu_advice() {
  return "the archive needs macOS 14 for Metal; scripts/install builds for this Mac";
}

bool runs_on_battery() {
  constexpr double kUnlimited = -2;  // kIOPSTimeRemainingUnlimited
  // Loaded when needed, so that a build needs no framework of Apple's.
  static void* const kKit = ::dlopen("/System/Library/Frameworks/IOKit.framework/IOKit", RTLD_LAZY);
  void* const left = kKit == nullptr ? nullptr : ::dlsym(kKit, "IOPSGetTimeRemainingEstimate");
  return left != nullptr && reinterpret_cast<double (*)()>(left)() != kUnlimited;
}

}  // namespace murmur::platform
