#pragma once

// All that other modules use of this library.

#include "api/calls/exchange.h"      // IWYU pragma: export
#include "api/calls/request.h"       // IWYU pragma: export
#include "api/calls/schema.h"        // IWYU pragma: export
#include "api/calls/text_grammar.h"  // IWYU pragma: export
