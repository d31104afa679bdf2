#pragma once

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>
#include <string>
#include <utility>

#include "base/assert.h"
#include "base/sentence.h"

namespace murmur {

/// An error that is not our bug, described for the person who can fix it.
struct Error {
  Sentence message;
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
