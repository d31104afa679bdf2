#include "platform/machine.h"

#include <libproc.h>
#include <mach/mach.h>
#include <sys/sysctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>

#include "platform/gpu_memory.h"

namespace murmur::platform {
namespace {

/// Returns 0 if the kernel has no such number. A shorter one fills the low bytes.
std::uint64_t kernel_number(const char* name) {
  std::uint64_t number = 0;
  std::size_t size = sizeof(number);
  return ::sysctlbyname(name, &number, &size, nullptr, 0) == 0 ? number : 0;
}

std::string kernel_words(const char* name) {
  std::array<char, 256> text{};
  std::size_t size = text.size() - 1;
  return ::sysctlbyname(name, text.data(), &size, nullptr, 0) == 0 ? text.data() : "";
}

/// Each call of mach_host_self() adds a reference to the port.
host_t own_host() {
  static const host_t kHost = ::mach_host_self();
  return kHost;
}

// host_statistics() would answer from a cache when it is asked this often.
std::optional<Cores::Times> core_times() {
  natural_t cores = 0;
  processor_info_array_t ticks = nullptr;
  mach_msg_type_number_t count = 0;
  timespec own{};
  if (::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &own) != 0 ||
      ::host_processor_info(own_host(), PROCESSOR_CPU_LOAD_INFO, &cores, &ticks, &count) !=
          KERN_SUCCESS) {
    return std::nullopt;
  }
  std::int64_t idle = 0;
  for (natural_t core = 0; core < cores; ++core) {
    idle += static_cast<natural_t>(ticks[core * CPU_STATE_MAX + CPU_STATE_IDLE]);
  }
  ::vm_deallocate(mach_task_self(), reinterpret_cast<vm_address_t>(ticks), count * sizeof(*ticks));
  const Duration tick = Duration(std::chrono::seconds(1)) / ::sysconf(_SC_CLK_TCK);
  return Cores::Times{idle * tick, std::chrono::seconds(own.tv_sec) + Duration(own.tv_nsec)};
}

}  // namespace

std::optional<std::uint64_t> free_memory_bytes() {
  vm_statistics64_data_t pages{};
  mach_msg_type_number_t count = HOST_VM_INFO64_COUNT;
  if (::host_statistics64(own_host(), HOST_VM_INFO64, reinterpret_cast<host_info64_t>(&pages),
                          &count) != KERN_SUCCESS) {
    return std::nullopt;
  }
  // Speculative pages are counted both as free and as those of files.
  const std::uint64_t unused =
      pages.free_count - std::min(pages.free_count, pages.speculative_count);
  return (unused + pages.purgeable_count + pages.external_page_count) * vm_kernel_page_size;
}

std::optional<std::uint64_t> total_memory_bytes() {
  const std::uint64_t bytes = kernel_number("hw.memsize");
  return bytes > 0 ? std::optional(bytes) : std::nullopt;
}

std::uint64_t reserved_gpu_bytes(const std::string& /*address*/) { return 0; }

std::uint64_t own_memory_of(int process) {
  rusage_info_v2 use{};
  ::proc_pid_rusage(process, RUSAGE_INFO_V2, reinterpret_cast<rusage_info_t*>(&use));
  return use.ri_phys_footprint;
}

Cores own_cores() {
  const auto count = [](const std::string& name) {
    return static_cast<std::uint32_t>(kernel_number(name.c_str()));
  };
  const std::uint32_t all = std::max(1U, count("hw.physicalcpu"));
  // The engine's threads wait for each other, so "Efficiency" cores would hold up the others. The
  // M5 Pro and Max have "Super" cores above their "Performance" cores.
  std::uint32_t fast = 0;
  for (std::uint32_t i = 0; i < count("hw.nperflevels"); ++i) {
    const std::string level = "hw.perflevel" + std::to_string(i);
    if (i > 0 && kernel_words((level + ".name").c_str()) != "Performance") { break; }
    fast = std::min(all, fast + count(level + ".physicalcpu"));
  }
  const std::uint32_t usable = fast > 0 ? fast : all;
  return {std::max(1U, count("hw.logicalcpu")), usable, all - usable, core_times};
}

std::string device_type() {
  if (kernel_number("kern.hv_vmm_present") != 0) { return "virtual"; }
  // Newer models are all called "Mac14,2" and the like.
  return kernel_words("hw.model").starts_with("MacBook") ? "laptop" : "";
}

std::string processor_name() { return kernel_words("machdep.cpu.brand_string"); }

}  // namespace murmur::platform
