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

// The system's tool holds the lock while `cat` reads our pipe, which even a kill closes. It runs in
// the background of a shell that ends at once, so there is no child to wait for later.
std::shared_ptr<void> stay_awake() {
  constexpr bool kIsMac = kSystem == System::MacOs;
  // Desktops obey "sleep". Without a login, logind usually grants only "idle".
  constexpr const char* kScript =
      kIsMac ? R"(exec 3<&0; "$0" -i cat <&3 &)" : R"(exec 3<&0; for what in idle:sleep idle; do
                    "$0" --what=$what --who=Murmur --why="It is working" cat && break; done <&3 &)";
  const auto tool = find_on_path(kIsMac ? "caffeinate" : "systemd-inhibit");
  auto [its_end, our_end] = File::pipe();
  // A container's first process would inherit the tool.
  if (!tool || !our_end || own_process_id() == 1) { return nullptr; }
  const Result<Child> shell = Child::start({.program = "/bin/sh",
                                            .arguments = {"-c", kScript, *tool},
                                            .niceness = 0,
                                            .input = its_end.descriptor(),
                                            .outlives_us = true,
                                            .shares_session = true});
  // reap() would kill the tool.
  while (shell && ::waitpid(shell->id(), nullptr, 0) < 0 && errno == EINTR) {}
  return std::make_shared<File>(std::move(our_end));
}

}  // namespace murmur::platform
