#include "platform/desktop.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "platform/file.h"
#include "platform/files.h"
#include "platform/posix/desktop.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

constexpr const char* kUnit = "murmur.service";

std::string unit_folder() { return user_folder("XDG_CONFIG_HOME", "/.config") + "/systemd/user"; }

/// Quotes a word for ExecStart, as systemd.syntax(7) and systemd.service(5) say.
std::string unit_word(const std::string& word) {
  std::string quoted = "\"";
  for (const char c : word) {
    if (c == '\\' || c == '"') { quoted += '\\'; }
    if (c == '%' || c == '$') { quoted += c; }
    quoted += c == '\n' ? std::string("\\n") : std::string(1, c);
  }
  return quoted + "\"";
}

/// A package manager, and its names for poppler, tesseract, certificates and vulkan.
struct Manager {
  const char* program;
  const char* command;
  std::array<const char*, 4> packages;
  const char* language_prefix;  ///< of the packages with Tesseract's languages
};
constexpr auto kManagers = std::to_array<Manager>(
    {{"apt",
      "apt install",
      {"poppler-utils", "tesseract-ocr", "ca-certificates", "mesa-vulkan-drivers"},
      "tesseract-ocr-"},
     {"dnf",
      "dnf install",
      {"poppler-utils", "tesseract", "ca-certificates", "mesa-vulkan-drivers"},
      "tesseract-langpack-"},
     {"zypper",
      "zypper install",
      {"poppler-tools", "tesseract-ocr", "ca-certificates-mozilla", "libvulkan1"},
      "tesseract-ocr-traineddata-"},
     {"pacman",
      "pacman -S",
      {"poppler", "tesseract", "ca-certificates", "vulkan-driver"},
      "tesseract-data-"}});

}  // namespace

Result<std::string> install_service(const std::vector<std::string>& command) {
  std::string start;
  for (const std::string& word : command) { start += (start.empty() ? "" : " ") + unit_word(word); }
  std::string for_cron;
  for (const std::string& word : command) {
    for_cron += " '";
    for (const char c : word) {
      const bool is_special = c == '\'' || c == '%';  // the second one to cron itself
      for_cron += is_special ? std::string("'\\") + c + "'" : std::string(1, c);
    }
    for_cron += "'";
  }
  if (const auto running = run_tool({"systemctl", "--user", "daemon-reload"}); !running) {
    return Error{"no systemd runs for this user (" + running.error().message +
                 "); log in directly, not through su or sudo, or add this line with crontab -e: "
                 "@reboot" +
                 for_cron};
  }
  const std::string path = unit_folder() + "/" + kUnit;
  // Status 2 is a mistake in the configuration, which does not heal by itself.
  const std::string unit =
      "[Unit]\nDescription=Murmur\nStartLimitIntervalSec=0\n\n"
      "[Service]\nExecStart=" +
      start +
      "\nKillMode=mixed\nOOMPolicy=continue\nRestart=on-failure\nRestartSec=5\n"
      "RestartPreventExitStatus=2\n\n[Install]\nWantedBy=default.target\n";
  Result<void> done = make_private_folders(unit_folder());
  if (done) { done = write_private_file(path, unit); }
  if (done) { done = run_tool({"systemctl", "--user", "enable", kUnit}); }
  if (done) { done = run_tool({"systemctl", "--user", "restart", kUnit}); }
  if (!done) { return done.error(); }
  const Result<void> lingers = run_tool({"loginctl", "--no-ask-password", "enable-linger"});
  const std::string when =
      lingers ? "with this machine"
              : "when you log in; to start it with the machine: sudo loginctl enable-linger $USER";
  return {boost::system::in_place_value,
          "the node starts now, and " + when + "\nits log: journalctl --user-unit murmur\n"};
}

Result<std::string> uninstall_service() {
  const std::string path = unit_folder() + "/" + kUnit;
  if (!status_of(path)) { return Error{"no service is installed: there is no " + path}; }
  const Result<void> stopped = run_tool({"systemctl", "--user", "disable", "--now", kUnit});
  if (!stopped) { return stopped.error(); }
  remove_file(path);
  return {boost::system::in_place_value, "the node has stopped, and no longer starts by itself\n"};
}

std::string install_command(const std::string& package) {
  constexpr std::array<std::string_view, 4> kNames{"poppler", "tesseract", "certificates",
                                                   "vulkan"};
  const auto index = static_cast<std::size_t>(std::ranges::find(kNames, package) - kNames.begin());
  for (const Manager& manager : kManagers) {
    if (find_on_path(manager.program)) {
      return "sudo " + std::string(manager.command) + " " + manager.packages.at(index);
    }
  }
  return "install your system's package for " + package;
}

std::string language_command(const std::string& language) {
  for (const Manager& manager : kManagers) {
    if (!find_on_path(manager.program)) { continue; }
    std::string command =
        "sudo " + std::string(manager.command) + " " + manager.language_prefix + language;
    if (command.starts_with("sudo apt")) { std::ranges::replace(command, '_', '-'); }
    return command;
  }
  return "put " + language + ".traineddata into Tesseract's folder tessdata";
}

std::string firewall_advice(const std::vector<std::string>& ports) {
  const Result<std::string> ufw = read_file("/etc/ufw/ufw.conf", 1U << 16U);
  const bool has_ufw = ufw && ufw->find("\nENABLED=yes") != std::string::npos;
  if (!has_ufw && !run_tool({"systemctl", "is-active", "firewalld"})) { return ""; }
  std::string command = has_ufw ? "" : "sudo firewall-cmd --permanent";
  for (const std::string& port : ports) {
    command += has_ufw ? "sudo ufw allow " + port + " && " : " --add-port=" + port;
  }
  return command + (has_ufw ? "sudo ufw reload" : " && sudo firewall-cmd --reload");
}

std::string gpu_advice() {
  constexpr const char* kDevice = "/dev/dri/renderD128";
  if (!status_of(kDevice) && !status_of("/dev/nvidiactl")) { return ""; }
  if (!status_of(own_program().parent_path() / "../lib/murmur/libggml-vulkan.so")) {
    return "take an archive, or install micromamba and run scripts/install again";
  }
  if (status_of(kDevice) && !may_write(kDevice)) {
    return "you may not use it; run sudo usermod -aG render $USER, and log in again";
  }
  return "it needs a recent Vulkan driver: " + install_command("vulkan");
}

}  // namespace murmur::platform
