#pragma once

#include <chat.h>

namespace murmur {

/// Finds tool calls without the tags that the model's template asks for: small models often leave
/// them out. If the whole text of `answer` is such calls, as JSON, returns them as tool calls.
/// While more may come (`is_partial`), holds back a text that may still become calls. `format` is
/// that of the answer; its parser has the names of the request's tools.
[[nodiscard]] common_chat_msg with_untagged_calls(common_chat_msg answer, bool is_partial,
                                                  const common_chat_parser_params& format);

}  // namespace murmur
