#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/result.h"
#include "platform/file.h"
#include "platform/process.h"

// For the worker that computes what another device sends. The functions exist only if kCanConfine.

namespace murmur::platform {

inline constexpr bool kCanConfine = kSystem == System::Linux;

/// Closes all descriptors but the standard streams, and erases the environment, which may hold the
/// owner's keys.
void forget_inheritance();

/// Restricts this process for good to computing, and to the descriptors that are already open.
///
/// It can start threads, but it cannot open files or sockets, run programs, fork, make memory
/// executable, or signal or trace other processes; such calls fail with EPERM. Its address space
/// can grow by `more_bytes`. It leaves no core dump, and is the first that the kernel kills when
/// memory runs out. After an error the process is not confined, and must not go on.
[[nodiscard]] Result<void> confine(std::uint64_t more_bytes);

/// Keeps threads from reserving addresses that they never use, so that the limit can be tight.
void make_threads_small(std::size_t stack_bytes);
/// Returns whether a standard stream is a socket, and makes it blocking.
[[nodiscard]] bool take_socket(int stream);
/// Runs `serve` in a copy of this process, without its input and output, which a later confine()
/// does not touch. Returns our end of its socket. Requires a single thread.
[[nodiscard]] File split_off(const std::function<void(int socket)>& serve);
/// Writes a file's pages to the disk, and takes them out of memory.
void drop_pages(const File& file);

}  // namespace murmur::platform
