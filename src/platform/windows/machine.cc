#include "platform/machine.h"

#include <algorithm>

#include "platform/core_choice.h"
#include "platform/gpu_memory.h"
#include "platform/process.h"
#include "platform/windows/win32.h"
// These need the headers of Windows.
#include <psapi.h>
#include <tlhelp32.h>

namespace murmur::platform {
namespace {

std::optional<MEMORYSTATUSEX> memory_status() {
  MEMORYSTATUSEX status{.dwLength = sizeof(status)};
  return ::GlobalMemoryStatusEx(&status) != 0 ? std::optional(status) : std::nullopt;
}

Duration duration_of(FILETIME time) {
  return Duration(100 * ((std::int64_t{time.dwHighDateTime} << 32U) | time.dwLowDateTime));
}

std::optional<Cores::Times> system_times() {
  FILETIME idle{};
  FILETIME unused{};
  FILETIME in_kernel{};
  FILETIME in_program{};
  if (::GetSystemTimes(&idle, &unused, &unused) == 0 ||
      ::GetProcessTimes(::GetCurrentProcess(), &unused, &unused, &in_kernel, &in_program) == 0) {
    return std::nullopt;
  }
  return Cores::Times{duration_of(idle), duration_of(in_kernel) + duration_of(in_program)};
}

std::uint64_t working_set_of(DWORD process) {
  const Handle handle = owned(::OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, 0, process));
  PROCESS_MEMORY_COUNTERS use{};
  if (handle) { ::K32GetProcessMemoryInfo(handle.get(), &use, sizeof(use)); }
  return use.WorkingSetSize;  // with mapped files, which do not count as free while they are in use
}

}  // namespace

std::optional<std::uint64_t> free_memory_bytes() {
  const auto status = memory_status();
  return status ? std::optional(status->ullAvailPhys) : std::nullopt;
}

std::optional<std::uint64_t> total_memory_bytes() {
  const auto status = memory_status();
  return status ? std::optional(status->ullTotalPhys) : std::nullopt;
}

// This is what the Task Manager calls "hardware reserved".
std::uint64_t reserved_gpu_bytes(const std::string& /*address*/) {
  ULONGLONG kibibytes = 0;
  if (::GetPhysicallyInstalledSystemMemory(&kibibytes) == 0) { return 0; }
  const std::uint64_t installed = kibibytes * 1024;
  return installed - std::min(installed, total_memory_bytes().value_or(installed));
}

std::uint64_t own_memory_of(int process) {
  if (process <= 0) { return 0; }
  std::uint64_t bytes = working_set_of(static_cast<DWORD>(process));
  // After become(), the process only waits for the engine that suits the processor.
  const Handle all = owned(::CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0));
  PROCESSENTRY32W it{.dwSize = sizeof(it)};
  for (BOOL found = ::Process32FirstW(all.get(), &it); found != 0;
       found = ::Process32NextW(all.get(), &it)) {
    // Another program may name an earlier parent with the same number.
    const bool is_engine = std::wstring_view(std::data(it.szExeFile)).starts_with(L"engine-");
    if (is_engine && it.th32ParentProcessID == static_cast<DWORD>(process)) {
      bytes += working_set_of(it.th32ProcessID);
    }
  }
  return bytes;
}

// Of this process's group of processors, which has up to 64 threads.
Cores own_cores() {
  DWORD size = 0;
  ::GetLogicalProcessorInformation(nullptr, &size);
  std::vector<SYSTEM_LOGICAL_PROCESSOR_INFORMATION> parts(
      size / sizeof(SYSTEM_LOGICAL_PROCESSOR_INFORMATION));
  if (::GetLogicalProcessorInformation(parts.data(), &size) == 0) { parts.clear(); }
  ULONG_PTR with_level_3 = 0;
  for (const auto& it : parts) {
    if (it.Relationship == RelationCache && it.Cache.Level == 3) {
      with_level_3 |= it.ProcessorMask;
    }
  }
  // Intel's low-power cores lack that cache, and run at little more than half of the clock.
  std::vector<std::uint64_t> speeds;
  for (const auto& it : parts) {
    if (it.Relationship != RelationProcessorCore) { continue; }
    speeds.push_back((it.ProcessorMask & with_level_3) != 0 ? 100 : 55);
  }
  SYSTEM_INFO system{};
  ::GetSystemInfo(&system);
  const std::uint32_t usable = cores_worth_using(speeds);
  const std::uint32_t all = std::max(1U, static_cast<std::uint32_t>(speeds.size()));
  return {system.dwNumberOfProcessors, usable, all - usable, system_times};
}

std::string device_type() {
  SYSTEM_POWER_STATUS power{};
  if (::GetSystemPowerStatus(&power) == 0 || power.BatteryFlag == BATTERY_FLAG_UNKNOWN) {
    return "";
  }
  return (power.BatteryFlag & BATTERY_FLAG_NO_BATTERY) != 0 ? "desktop" : "laptop";
}

std::string processor_name() { return variable("PROCESSOR_IDENTIFIER"); }

}  // namespace murmur::platform
