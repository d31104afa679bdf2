#include "extract/refusal.h"

#include "base/say.h"
#include "document/document.h"

namespace murmur::extract {

Refusal too_much_text() { return too_large(say("over_tokens", document::kTokensMax)); }

}  // namespace murmur::extract
