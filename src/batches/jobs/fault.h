#pragma once

#include <boost/assert/source_location.hpp>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/say.h"

namespace murmur::jobs {

/// The reason why the store could not do a piece of work. Nothing of that work was stored.
struct Fault {
  enum class Kind {
    Full,       ///< the disk has no room
    OverLimit,  ///< the store holds as much as it may
    ReadOnly,   ///< the disk or the folder cannot be written
    Damaged,    ///< the database or a file is not what was written
    TooNew,     ///< a newer release wrote the database
    Failed,     ///< any other error of the disk
  };
  Kind kind = Kind::Failed;
  Sentence message;  ///< names the cause and the cure
};

/// Returns the identifier for JSON and metrics, for example "disk_full".
[[nodiscard]] std::string_view to_string(Fault::Kind kind);

/// Describes a failed system call on a file in `folder`.
[[nodiscard]] Fault fault_of_errno(int number, const std::string& folder);
/// Describes a fault of that kind. `detail` is the cause for Damaged and Failed, and the limit in
/// MiB for OverLimit.
[[nodiscard]] Fault fault_of(Fault::Kind kind, const std::string& folder,
                             const std::string& detail = "");

/// Lets Result<T, Fault>::value() stop the process, as for Error.
[[noreturn]] inline void throw_exception_from_error(const Fault& fault,
                                                    const boost::source_location& where) {
  assertion_failed(fault.message.text().c_str(), where.file_name(), static_cast<int>(where.line()));
}

}  // namespace murmur::jobs
