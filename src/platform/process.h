#pragma once

#include <cstdint>
#include <ctime>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"

// This process and its children.

namespace murmur::platform {

enum class System : std::uint8_t { Linux, MacOs, Windows };
#if defined(_WIN32)
inline constexpr System kSystem = System::Windows;
#elif defined(__APPLE__)
inline constexpr System kSystem = System::MacOs;
#else
inline constexpr System kSystem = System::Linux;
#endif

inline constexpr const char* kHomeVariable = kSystem == System::Windows ? "USERPROFILE" : "HOME";

/// The name by which a program such as pdftotext reads the file that is its standard input.
inline constexpr const char* kInputPath =
    kSystem == System::Linux ? "/proc/self/fd/0" : (kSystem == System::MacOs ? "/dev/fd/0" : "-");

/// Leads from the folder of `murmur` to that with lib and share. A double click must find it at
/// once.
inline constexpr const char* kFromProgramToRoot = kSystem == System::Windows ? "." : "..";

/// The numbers of POSIX, which exit codes use on every system.
inline constexpr int kKillSignal = 9;
inline constexpr int kPipeSignal = 13;

/// A program to run as a child.
struct ChildCommand {
  std::string program;                 ///< path; not looked up in PATH
  std::vector<std::string> arguments;  ///< without argv[0], which is the program's name
  int niceness = 10;                   ///< added to ours, so that the user's own work has priority
  /// Environment variables with this prefix are not inherited; empty: all are.
  std::string dropped_environment;
  /// Does not wait for its turn to lower its session's priority, which can take half a second.
  bool starts_at_once = false;
  std::string directory = {};  ///< its current folder; empty: ours
  /// The descriptors that become its standard streams, which the caller still owns; -1: nothing.
  int input = -1;
  int output = -1;
  int errors = -1;
  std::uint64_t memory_bytes_max = 0;  ///< 0: no limit of its own; macOS has none
  std::uint64_t file_bytes_max = 0;    ///< for each file that it writes; Windows has none
  bool outlives_us = false;
  bool shares_session = false;  ///< and so its priority among the sessions
};

/// How a child ended.
struct ChildExit {
  bool by_signal = false;
  int number = 0;  ///< the signal's number, or the exit code

  [[nodiscard]] bool was_killed() const { return by_signal && number == kKillSignal; }
};
/// Returns "signal 9 (Killed)" or "exit code 1".
[[nodiscard]] std::string to_string(const ChildExit& exit);

/// A running program. It is valid until reap(), and so are its copies.
class Child {
 public:
  /// Starts a program that inherits nothing but its three streams, with no signal ignored or
  /// blocked. Ctrl-C at the terminal does not reach it. It is killed when this process ends, and on
  /// Linux already when the calling *thread* does. An error names the program and the cause.
  [[nodiscard]] static Result<Child> start(const ChildCommand& command);

  [[nodiscard]] int id() const { return id_; }
  /// Asks it to end, as SIGTERM does.
  void terminate() const;
  /// Kills it and everything that it started.
  void kill() const;
  [[nodiscard]] bool has_ended() const;
  /// Returns whether a signal such as SIGSTOP holds it.
  [[nodiscard]] bool is_stopped() const;
  /// Waits for its end, and kills what it has left running.
  ChildExit reap() const;  // NOLINT(modernize-use-nodiscard): some callers have killed it

 private:
  int id_ = 0;
  [[maybe_unused]] void* process_ = nullptr;  // the handles of Windows
  [[maybe_unused]] void* job_ = nullptr;
};

/// Goes on as another program, with the same streams. Returns only if it cannot be started.
[[nodiscard]] Error become(const std::string& program, const std::vector<std::string>& arguments);

/// Asks a process of Murmur to end, as SIGTERM does. The error is the system's reason.
[[nodiscard]] Result<void> ask_to_stop(int process);
/// Returns whether a process has ended, or does within this time.
[[nodiscard]] bool ends_within(int process, Duration time);

/// Call it first in main(). A closed pipe or a limit on the size of files then only fails the
/// write, ask_to_stop() arrives as SIGTERM, and the console speaks UTF-8.
void prepare_process();
/// Returns the signals that end a command: SIGINT, SIGTERM and, where it exists, SIGHUP.
[[nodiscard]] std::vector<int> ending_signals();
/// Raises the limit of open descriptors for this process and its children, as far as it may.
void allow_descriptors(std::uint64_t wanted);
/// Lets this process take so much more memory and so much core time. It leaves no core dump, and
/// is the first to be killed when memory runs out.
void limit_this_process(std::uint64_t more_bytes, Duration core_time);
/// Has large blocks of memory go back to the system as soon as they are freed.
void return_freed_memory();
/// Gives the calling thread a name for tools such as top.
void name_this_thread(const char* name);

[[nodiscard]] int own_process_id();
/// Returns the file of this program.
[[nodiscard]] std::filesystem::path own_program();
/// Returns a path that starts this program again; on Linux also after an update has replaced it.
[[nodiscard]] std::string program_to_restart();
/// Returns the file name of the program that is called so: "murmur.exe" on Windows.
[[nodiscard]] inline std::string program_file(std::string_view name) {
  return std::string(name) + (kSystem == System::Windows ? ".exe" : "");
}
/// Looks for a program in the absolute folders of `search_path`, by default of PATH.
[[nodiscard]] std::optional<std::string> find_on_path(const std::string& name,
                                                      std::optional<std::string> search_path = {});

/// Returns an environment variable; empty if it is not set.
[[nodiscard]] std::string variable(const char* name);
/// Requires that no other thread runs.
void set_variable(const char* name, const std::string& value);
/// Returns the user's home folder; empty if there is none.
[[nodiscard]] std::string home_folder();
/// Returns the folder that an XDG variable names, or else `below_home`; on Windows the user's local
/// application data instead. Empty if there is none.
[[nodiscard]] std::string user_folder(const char* xdg_variable, std::string_view below_home);
[[nodiscard]] std::tm local_time(std::time_t time);

}  // namespace murmur::platform
