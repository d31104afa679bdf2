#include "documents/refusal.h"

#include "answers/document/document.h"
#include "base/say.h"

namespace murmur::extract {

Refusal too_much_text() { return too_large(say("over_tokens", document::kTokensMax)); }

}  // namespace murmur::extract
