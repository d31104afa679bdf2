#pragma once

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>
#include <string>
#include <utility>

#include "base/say.h"

/// Stops the process if one of our own invariants is broken, in release builds too: a node that
/// continued with wrong state would silently give wrong answers. Not for bad input, which returns a
/// Result.
#define MURMUR_ASSERT(condition)          \
  (static_cast<bool>(condition) ? void(0) \
                                : ::murmur::assertion_failed(#condition, __FILE__, __LINE__))

namespace murmur {

[[noreturn]] void assertion_failed(const char* condition, const char* file, int line);

/// An error that is not our bug, described for the person who can fix it.
struct Error {
  /// The kind tells a caller what it can do.
  enum class Kind : unsigned char {
    Failed,       ///< nothing: the same attempt would fail again
    TooLarge,     ///< send less
    Busy,         ///< try again later
    Unreachable,  ///< the same, or try elsewhere: there was no answer at all
  };
  Sentence message;
  Kind kind = Kind::Failed;
};

/// Called by value() if there is no value, which is our own bug: stops the process. Boost.System
/// finds this function by argument-dependent lookup.
[[noreturn]] inline void throw_exception_from_error(const Error& error,
                                                    const boost::source_location& where) {
  assertion_failed(error.message.text().c_str(), where.file_name(), static_cast<int>(where.line()));
}

/// A value, or the error that explains why there is none. Use it for bad input, dead peers and full
/// disks. A planned outcome such as a full queue has a type of its own, and our own bugs are for
/// MURMUR_ASSERT.
template <class T, class E = Error>
using Result = boost::system::result<T, E>;

}  // namespace murmur
