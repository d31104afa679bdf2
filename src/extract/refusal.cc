#include "extract/refusal.h"

#include "document/document.h"

namespace murmur::extract {

Refusal too_much_text() {
  return too_large("has more text than the limit of " + std::to_string(document::kTokensMax) +
                   " tokens");
}

}  // namespace murmur::extract
