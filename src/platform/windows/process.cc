#include "platform/process.h"

#include "platform/windows/win32.h"
// The others need that one first.
#include <fcntl.h>
#include <io.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <system_error>
#include <thread>

#include "platform/desktop.h"
#include "platform/file.h"

namespace murmur::platform {
namespace {

constexpr UINT kKilledCode = 128 + kKillSignal;

Error last_error() {
  note_failure();
  return Error{std::generic_category().message(errno)};
}

/// The event that stands for SIGTERM. Only its user and administrators can set it.
std::wstring stop_event(int process) { return L"Local\\murmur-stop-" + std::to_wstring(process); }

/// Returns a job whose processes are killed when its last handle closes, as it does when we end.
Handle job_with(std::uint64_t memory_bytes_max) {
  Handle job = owned(::CreateJobObjectW(nullptr, nullptr));
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits{.ProcessMemoryLimit = memory_bytes_max};
  limits.BasicLimitInformation.LimitFlags =
      JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION |
      (memory_bytes_max > 0 ? JOB_OBJECT_LIMIT_PROCESS_MEMORY : 0);
  ::SetInformationJobObject(job.get(), JobObjectExtendedLimitInformation, &limits, sizeof(limits));
  return job;
}

std::wstring environment_without(const std::wstring& dropped) {
  const std::unique_ptr<wchar_t, decltype(&::FreeEnvironmentStringsW)> ours(
      ::GetEnvironmentStringsW(), ::FreeEnvironmentStringsW);
  std::wstring block;
  for (std::wstring_view entry = ours.get(); !entry.empty(); entry = entry.end() + 1) {
    if (dropped.empty() || !entry.starts_with(dropped)) { block.append(entry).push_back(L'\0'); }
  }
  return block + L'\0';
}

/// Starts the program suspended, with no other handles than its streams.
bool create(const ChildCommand& command, DWORD flags, PROCESS_INFORMATION& made) {
  const File null = File::open("NUL", File::kRead | File::kWrite | File::kShared);
  std::vector<Handle> copies;
  std::vector<HANDLE> streams;
  for (const int given : {command.input, command.output, command.errors}) {
    HANDLE& copy = streams.emplace_back();
    ::DuplicateHandle(::GetCurrentProcess(), handle_of(given >= 0 ? given : null.descriptor()),
                      ::GetCurrentProcess(), &copy, 0, TRUE, DUPLICATE_SAME_ACCESS);
    copies.push_back(owned(copy));
  }
  SIZE_T size = 0;
  ::InitializeProcThreadAttributeList(nullptr, 1, 0, &size);
  std::vector<char> attributes(size);
  STARTUPINFOEXW start{{.cb = sizeof(start),
                        .dwFlags = STARTF_USESTDHANDLES,
                        .hStdInput = streams[0],
                        .hStdOutput = streams[1],
                        .hStdError = streams[2]},
                       reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(attributes.data())};
  ::InitializeProcThreadAttributeList(start.lpAttributeList, 1, 0, &size);
  ::UpdateProcThreadAttribute(start.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST,
                              streams.data(), streams.size() * sizeof(HANDLE), nullptr, nullptr);
  std::vector<std::string> words = command.arguments;
  words.insert(words.begin(), command.program);
  flags |= CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT;
  const bool has_started =
      ::CreateProcessW(wide(command.program).c_str(), command_line(words).data(), nullptr, nullptr,
                       TRUE, flags, environment_without(wide(command.dropped_environment)).data(),
                       command.directory.empty() ? nullptr : wide(command.directory).c_str(),
                       &start.StartupInfo, &made) != 0 ||
      note_failure();
  ::DeleteProcThreadAttributeList(start.lpAttributeList);
  return has_started;
}

/// Lets a suspended process run, in the job if there is one. A process that could outlive us by
/// mistake does not run.
bool resume_in(HANDLE job, const PROCESS_INFORMATION& made) {
  const bool is_held =
      job == nullptr || ::AssignProcessToJobObject(job, made.hProcess) != 0 || note_failure();
  if (is_held) {
    ::ResumeThread(made.hThread);
  } else {
    ::TerminateProcess(made.hProcess, 1);
  }
  ::CloseHandle(made.hThread);
  return is_held;
}

/// Closing the window, logging off and Ctrl-Break ask the program to end. Windows ends it when this
/// returns, or after five seconds.
BOOL WINAPI on_console_event(DWORD event) {
  if (event == CTRL_C_EVENT) { return FALSE; }  // the C library makes SIGINT of it
  (void)std::raise(SIGTERM);
  if (event != CTRL_BREAK_EVENT) { ::Sleep(INFINITE); }
  return TRUE;
}

void prepare_console() {
  for (const int stream : {kInput, kOutput, kErrors}) { (void)::_setmode(stream, _O_BINARY); }
  for (const int stream : {kOutput, kErrors}) {
    DWORD mode = 0;
    if (::GetConsoleMode(handle_of(stream), &mode) != 0) {
      ::SetConsoleMode(handle_of(stream), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
    }
  }
  if (DWORD mode = 0; has_own_console() && ::GetConsoleMode(handle_of(kInput), &mode) != 0) {
    // A click would select text, and the next line of the log would wait for that to end.
    ::SetConsoleMode(handle_of(kInput),
                     (mode | ENABLE_EXTENDED_FLAGS) & ~DWORD{ENABLE_QUICK_EDIT_MODE});
  }
  static const UINT kCodePage = ::GetConsoleOutputCP();
  ::SetConsoleOutputCP(CP_UTF8);
  (void)std::atexit([] { (void)std::fflush(nullptr), ::SetConsoleOutputCP(kCodePage); });
  ::SetConsoleCtrlHandler(on_console_event, TRUE);
}

}  // namespace

std::wstring command_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    const bool is_bare = !word.empty() && word.find_first_of(" \t\n\v\"*?") == std::string::npos;
    line += line.empty() ? "" : " ";
    if (is_bare) {
      line += word;
      continue;
    }
    // Backslashes are doubled only before a quotation mark.
    std::size_t backslashes = 0;
    line += '"';
    for (const char c : word) {
      if (c == '"') { line.append(backslashes + 1, '\\'); }
      backslashes = c == '\\' ? backslashes + 1 : 0;
      line += c;
    }
    line.append(backslashes, '\\').push_back('"');
  }
  return wide(line);
}

std::string to_string(const ChildExit& exit) {
  if (exit.by_signal) { return "killed"; }
  std::array<char, 32> text{};
  // A crash has a status such as 0xC0000005, which is known by its hexadecimal digits.
  (void)std::snprintf(text.data(), text.size(), exit.number < 0 ? "status 0x%X" : "exit code %d",
                      exit.number);
  return text.data();
}

Result<Child> Child::start(const ChildCommand& command) {
  Handle job = command.outlives_us ? owned(nullptr) : job_with(command.memory_bytes_max);
  PROCESS_INFORMATION made{};
  const DWORD priority = command.niceness > 0 ? BELOW_NORMAL_PRIORITY_CLASS : 0;
  const bool has_started = (job || command.outlives_us || note_failure()) &&
                           create(command, DETACHED_PROCESS | priority, made) &&
                           resume_in(job.get(), made);
  Handle process = owned(made.hProcess);
  if (!has_started) {
    return Error{"cannot run " + command.program + ": " + std::generic_category().message(errno)};
  }
  Child child;
  child.id_ = static_cast<int>(made.dwProcessId);
  child.process_ = process.release();
  child.job_ = job.release();
  return child;
}

void Child::terminate() const {
  if (!ask_to_stop(id_)) { kill(); }  // it is not Murmur's, or has only just started
}

void Child::kill() const {
  job_ != nullptr ? ::TerminateJobObject(job_, kKilledCode)
                  : ::TerminateProcess(process_, kKilledCode);
}

bool Child::has_ended() const { return ::WaitForSingleObject(process_, 0) != WAIT_TIMEOUT; }
bool Child::is_stopped() const { return false; }

ChildExit Child::reap() const {
  DWORD code = 0;
  ::WaitForSingleObject(process_, INFINITE);
  ::GetExitCodeProcess(process_, &code);
  kill();
  const Handle process = owned(process_);
  const Handle job = owned(job_);
  return code == kKilledCode ? ChildExit{true, kKillSignal}
                             : ChildExit{false, static_cast<int>(code)};
}

// Windows cannot replace a process, so this one stays, and passes on the exit code.
Error become(const std::string& program, const std::vector<std::string>& arguments) {
  const Handle job = job_with(0);
  PROCESS_INFORMATION made{};
  const ChildCommand command{.program = program,
                             .arguments = arguments,
                             .input = kInput,
                             .output = kOutput,
                             .errors = kErrors};
  const DWORD flags = ::GetConsoleCP() == 0 ? DETACHED_PROCESS : 0;  // or it would open a window
  if (!create(command, flags, made) || !resume_in(job.get(), made)) {
    return Error{std::generic_category().message(errno)};
  }
  (void)std::signal(SIGINT, SIG_IGN);  // the other program gets it, too
  DWORD code = 0;
  ::WaitForSingleObject(made.hProcess, INFINITE);
  ::GetExitCodeProcess(made.hProcess, &code);
  std::exit(static_cast<int>(code));  // NOLINT(concurrency-mt-unsafe): the other thread only waits
}

Result<void> ask_to_stop(int process) {
  const Handle event = owned(::OpenEventW(EVENT_MODIFY_STATE, FALSE, stop_event(process).c_str()));
  if (!event || ::SetEvent(event.get()) == 0) { return last_error(); }
  return {};
}

bool ends_within(int process, Duration time) {
  const Handle watched = owned(::OpenProcess(SYNCHRONIZE, FALSE, static_cast<DWORD>(process)));
  const auto milliseconds = static_cast<DWORD>(time / std::chrono::milliseconds(1));
  return !watched || ::WaitForSingleObject(watched.get(), milliseconds) == WAIT_OBJECT_0;
}

void prepare_process() {
  ::SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX);  // no window waits for a click
  prepare_console();
  HANDLE stop = ::CreateEventW(nullptr, FALSE, FALSE, stop_event(own_process_id()).c_str());
  std::thread([stop] {
    while (::WaitForSingleObject(stop, INFINITE) == WAIT_OBJECT_0) { (void)std::raise(SIGTERM); }
  }).detach();
}

std::vector<int> ending_signals() { return {SIGINT, SIGTERM}; }
void allow_descriptors(std::uint64_t /*wanted*/) {}  // sockets have no such limit

// The parent's timer bounds the time.
void limit_this_process(std::uint64_t more_bytes, Duration /*core_time*/) {
  ::AssignProcessToJobObject(job_with(more_bytes).release(), ::GetCurrentProcess());
}

void return_freed_memory() {}  // the system does so by itself

void name_this_thread(const char* /*name*/) {}
int own_process_id() { return static_cast<int>(::GetCurrentProcessId()); }

std::filesystem::path own_program() {
  std::wstring path(32768, L'\0');
  path.resize(::GetModuleFileNameW(nullptr, path.data(), static_cast<DWORD>(path.size())));
  return path;
}

std::string program_to_restart() { return own_program().string(); }

void set_variable(const char* name, const std::string& value) { ::_putenv_s(name, value.c_str()); }

std::tm local_time(std::time_t time) {
  std::tm local{};
  ::localtime_s(&local, &time);
  return local;
}

}  // namespace murmur::platform
