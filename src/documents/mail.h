#pragma once

#include <functional>
#include <string_view>

#include "answers/language/document.h"
#include "documents/extract.h"
#include "documents/text/text_builder.h"

namespace murmur::extract {

/// Returns whether a file begins with the header of a saved mail.
[[nodiscard]] bool looks_like_mail(std::string_view bytes);

using ReadFile = std::function<Result<document::Source>(std::string_view bytes, const Hint& hint)>;

/// Adds a mail (RFC 5322 and MIME), or each mail of a mailbox: its sender, recipients, date and
/// subject, its body, and then its attachments as `read` returns them.
void read_mail(std::string_view bytes, const ReadFile& read, TextBuilder& out);

}  // namespace murmur::extract
