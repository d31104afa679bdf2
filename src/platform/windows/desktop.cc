#include "platform/desktop.h"

#include "platform/windows/win32.h"
// It needs that one first.
#include <shellapi.h>

#include <array>
#include <system_error>

#include "platform/power.h"
#include "platform/process.h"

namespace murmur::platform {
namespace {

// A real service would need an administrator, and the user's password for the user's data.
constexpr const wchar_t* kAtLogin = L"Software\\Microsoft\\Windows\\CurrentVersion\\Run";
constexpr const wchar_t* kEntry = L"Murmur";

bool shell_opens(const std::wstring& what, const std::wstring& arguments, int shown) {
  constexpr INT_PTR kErrorMax = 32;
  return reinterpret_cast<INT_PTR>(::ShellExecuteW(nullptr, L"open", what.c_str(),
                                                   arguments.c_str(), nullptr, shown)) > kErrorMax;
}

}  // namespace

bool has_own_console() {
  std::array<DWORD, 2> processes{};
  return ::GetConsoleProcessList(processes.data(), processes.size()) == 1;
}

bool open_in_browser(const std::string& url) { return shell_opens(wide(url), L"", SW_SHOWNORMAL); }

Result<std::string> install_service(const std::vector<std::string>& command) {
  const std::wstring line = command_line(command);
  if (line.size() >= MAX_PATH) {
    return Error{"Windows starts no command of over 260 letters at login; use shorter paths"};
  }
  const LSTATUS status =
      ::RegSetKeyValueW(HKEY_CURRENT_USER, kAtLogin, kEntry, REG_SZ, line.c_str(),
                        static_cast<DWORD>((line.size() + 1) * sizeof(wchar_t)));
  if (status != ERROR_SUCCESS) {
    return Error{"cannot write to the registry: " + std::system_category().message(status)};
  }
  const bool runs =
      shell_opens(wide(command.front()), command_line({command.begin() + 1, command.end()}),
                  SW_SHOWMINNOACTIVE);
  return {boost::system::in_place_value,
          std::string("the node starts ") + (runs ? "now, and " : "") +
              "when you log in, with a window for its log; closing that stops it\n"};
}

Result<std::string> uninstall_service() {
  if (::RegDeleteKeyValueW(HKEY_CURRENT_USER, kAtLogin, kEntry) != ERROR_SUCCESS) {
    return Error{"no service is installed"};
  }
  return {boost::system::in_place_value,
          "the node no longer starts by itself; murmur stop ends the one that runs\n"};
}

std::string install_command(const std::string& package) {
  if (package == "certificates") { return "run Windows Update, or name a file in SSL_CERT_FILE"; }
  return package == "poppler"
             ? "winget install oschwartz10612.Poppler"
             : "winget install UB-Mannheim.TesseractOCR, and add its folder to PATH";
}

std::string language_command(const std::string& language) {
  return "run Tesseract's installer again, and choose the language " + language;
}

std::string firewall_advice(const std::vector<std::string>& /*ports*/) {
  const std::string rule = "\n           netsh advfirewall firewall ";
  const std::string program = " dir=in program=\"" + own_program().string() + "\"";
  // A cancelled prompt leaves blocking rules, which win over any that allows.
  return "mark your network as private in Settings, and run both as administrator:" + rule +
         "delete rule name=all" + program + rule +
         "add rule name=Murmur action=allow profile=private" + program;
}

std::string gpu_advice() {
  return "if this device has a graphics card, install its maker's newest driver, which has Vulkan";
}

std::shared_ptr<void> stay_awake() {
  static char held = 0;
  ::SetThreadExecutionState(ES_CONTINUOUS | ES_SYSTEM_REQUIRED);
  return {&held, [](void* /*held*/) { ::SetThreadExecutionState(ES_CONTINUOUS); }};
}

bool runs_on_battery() {
  SYSTEM_POWER_STATUS power{};
  return ::GetSystemPowerStatus(&power) != 0 && power.ACLineStatus == AC_LINE_OFFLINE;
}

}  // namespace murmur::platform
