#include "platform/desktop.h"

#include <sys/wait.h>

#include <cerrno>

#include "base/text.h"
#include "platform/file.h"
#include "platform/posix/desktop.h"
#include "platform/power.h"
#include "platform/process.h"

namespace murmur::platform {

Result<void> run_tool(std::vector<std::string> command) {
  const std::string name = command.front();
  const auto program = find_on_path(name);
  if (!program) { return Error{"this system has no " + name}; }
  command.erase(command.begin());
  const File errors = File::in_memory();
  const auto child = Child::start({.program = *program,
                                   .arguments = std::move(command),
                                   .niceness = 0,
                                   .starts_at_once = true,
                                   .errors = errors.descriptor()});
  if (!child) { return child.error(); }
  const ChildExit exit = child->reap();
  if (!exit.by_signal && exit.number == 0) { return {}; }
  std::string complaint(200, '\0');
  (void)errors.read_at(0, complaint);
  complaint.resize(
      std::min(complaint.size(), complaint.find_first_of(std::string_view("\n\0", 2))));
  return Error{name + " failed: " + (complaint.empty() ? to_string(exit) : printable(complaint))};
}

bool has_own_console() { return false; }

bool open_in_browser(const std::string& url) {
  const auto opener = find_on_path(kSystem == System::MacOs ? "open" : "xdg-open");
  // Not reaped: it may last as long as the browser.
  return opener &&
         Child::start({.program = *opener, .arguments = {url}, .niceness = 0, .outlives_us = true});
}

// A tool holds its lock while `cat` reads our pipe, which even a kill closes. It runs in the
// background of a shell that ends at once, so there is no child to wait for later.
std::shared_ptr<void> stay_awake() {
  // The lock "idle" would keep KDE's screen unlocked. GNOME's timer obeys only its own session's
  // locks. A user may log in during the work, so logind is asked until it agrees, and GNOME's lock
  // is taken anew before the last one ends.
  constexpr const char* kOnLinux = R"(exec 3<&0
    a_minute_passes() { timeout 60 cat; [ $? = 124 ]; }
    until systemd-inhibit --what=sleep --who=Murmur --why="It is working" cat; do
      a_minute_passes || break
    done <&3 &
    command -v gnome-session-inhibit && while :; do
      gnome-session-inhibit --inhibit suspend --app-id Murmur --reason "It is working" \
        timeout 90 cat <&3 &
      a_minute_passes || break
    done <&3 &)";
  constexpr const char* kScript =
      kSystem == System::MacOs ? "exec 3<&0; caffeinate -i cat <&3 &" : kOnLinux;
  auto [its_end, our_end] = File::pipe();
  // A container's first process would inherit the tools.
  if (!our_end || own_process_id() == 1) { return nullptr; }
  const Result<Child> shell = Child::start({.program = "/bin/sh",
                                            .arguments = {"-c", kScript},
                                            .niceness = 0,
                                            .input = its_end.descriptor(),
                                            .outlives_us = true,
                                            .shares_session = true});
  // reap() would kill the tool.
  while (shell && ::waitpid(shell->id(), nullptr, 0) < 0 && errno == EINTR) {}
  return std::make_shared<File>(std::move(our_end));
}

}  // namespace murmur::platform
