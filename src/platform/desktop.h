#pragma once

#include <string>
#include <vector>

#include "base/result.h"

// What a user meets outside Murmur: the browser, the start with the machine, other packages.

namespace murmur::platform {

/// Returns whether the program was started by a double click, and so has a console of its own.
[[nodiscard]] bool has_own_console();
/// Returns whether it could start a browser.
[[nodiscard]] bool open_in_browser(const std::string& url);

/// Makes this command start from now on without a terminal, and starts it. Replaces an earlier one.
/// Both return lines for the user; an error has its cure.
[[nodiscard]] Result<std::string> install_service(const std::vector<std::string>& command);
[[nodiscard]] Result<std::string> uninstall_service();

/// Returns the command that installs "poppler", "tesseract", "certificates" or "vulkan" here.
[[nodiscard]] std::string install_command(const std::string& package);
/// Returns how to install a language of Tesseract, such as "chi_sim", here.
[[nodiscard]] std::string language_command(const std::string& language);
/// Returns how to let ports ("8412/tcp") through a firewall that is on; empty if none is known.
[[nodiscard]] std::string firewall_advice(const std::vector<std::string>& ports);
/// Returns why the bundled engine finds no GPU, and the cure; empty if the device shows none.
[[nodiscard]] std::string gpu_advice();

}  // namespace murmur::platform
