#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "answers/prompt/generation.h"
#include "api/attachments/file_parts.h"
#include "server/http/document_service.h"

namespace murmur::http {

/// A conversation whose messages have their pictures, for a model that sees.
struct Illustrated {
  prompt::ConversationPtr conversation;  ///< null: the files are to be read as documents
  std::uint32_t left_out = 0;            ///< files of earlier turns
};

/// Puts a request's pictures into their messages, if the last turn with files has only pictures.
/// Leaves out earlier documents, and earlier pictures beyond prompt::kPicturesMax and
/// prompt::kPictureBytesMax.
[[nodiscard]] Illustrated with_pictures(const prompt::Conversation& conversation,
                                        const std::vector<openai::AttachedFile>& files,
                                        DocumentService& uploads, const std::string& owner);

}  // namespace murmur::http
