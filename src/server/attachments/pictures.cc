#include "server/attachments/pictures.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/encoding.h"
#include "platform/pictures.h"

namespace murmur::http {
namespace {

/// Returns the user's message that a file came with; null if there is none.
prompt::Message* message_of(const openai::AttachedFile& file, prompt::Conversation& messages) {
  prompt::Message* found = nullptr;
  std::size_t answers = 0;
  bool was_answer = false;
  for (prompt::Message& message : messages) {
    const bool is_answer = message.role == prompt::Role::Assistant;
    if (!std::exchange(was_answer, is_answer) && is_answer) { ++answers; }
    if (message.role != prompt::Role::User) { continue; }
    found = &message;
    if (file.is_old && answers >= file.answers_before) { break; }
  }
  return found;
}

}  // namespace

Illustrated with_pictures(const prompt::Conversation& conversation,
                          const std::vector<openai::AttachedFile>& files, DocumentService& uploads,
                          const std::string& owner) {
  auto messages = std::make_shared<prompt::Conversation>(conversation);
  std::size_t shown = 0;
  std::size_t room = prompt::kPictureBytesMax;
  for (std::size_t i = files.size(); i-- > 0;) {
    const openai::AttachedFile& file = files[i];
    const auto upload = file.bytes.empty() ? uploads.find(owner, file.id) : nullptr;
    const std::string& bytes = upload && upload->picture ? *upload->picture : file.bytes;
    const std::string type(platform::picture_type_of(bytes));
    prompt::Message* const message = message_of(file, *messages);
    if (type.empty() || message == nullptr || shown == prompt::kPicturesMax ||
        bytes.size() > room) {
      // A turn with too many pictures was read as a scanned document, and its follow-ups are too.
      if (file.answers_before == files.back().answers_before) { return {}; }
      continue;
    }
    ++shown;
    room -= bytes.size();
    message->pictures.insert(message->pictures.begin(),
                             "data:" + type + ";base64," + to_base64(bytes));
    message->picture_places.insert(message->picture_places.begin(), file.text_before);
    if (message->content == openai::kDefaultQuestion) {
      message->content = "Describe the picture.";
    }
  }
  return {std::move(messages), static_cast<std::uint32_t>(files.size() - shown)};
}

}  // namespace murmur::http
