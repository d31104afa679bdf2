#include "api/documents/detach.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "api/chat/chat_translation.h"
#include "api/documents/file_parts.h"
#include "api/documents/long_input.h"
#include "api/json/member_edit.h"
#include "base/say.h"
#include "base/trim.h"

namespace murmur::openai {
namespace {

bool has_value(const Field& object, std::string_view name, std::string_view value) {
  return object.child(name).is_text() && object.child(name).text() == value;
}

std::vector<Field> entries_of(const Field& list) {
  return list.is_list() ? list.items(list.size()) : std::vector<Field>();
}

std::string_view conversation_member(ApiFormat api_format) {
  return api_format == ApiFormat::Responses ? "input" : "messages";
}

std::string as_json_text(std::string_view text) { return JsonWriter().value(text).take(); }

/// Returns the object with another value, given as JSON, for one member. Does not write the former
/// value, which may be large.
std::string with_new_value(const Field& object, std::string_view name, std::string_view json) {
  JsonWriter out;
  write_same_members(out.begin_object(), object, {name});
  return out.key(name).raw(json).end_object().take();
}

std::string as_json_list(const std::vector<std::string>& entries) {
  JsonWriter out;
  out.begin_array();
  for (const std::string& entry : entries) { out.raw(entry); }
  return out.end_array().take();
}

/// Takes the parts that are files out of a conversation.
class FileTaker {
 public:
  FileTaker(ApiFormat api_format, bool takes_texts)
      : api_format_(api_format),
        takes_texts_(takes_texts) {}

  /// Returns the conversation without them, as JSON.
  Result<std::string, ApiError> take_from(const std::vector<Field>& entries) {
    std::size_t newest_turn = entries.size();
    while (newest_turn > 0 && !is_user(entries[newest_turn - 1])) { --newest_turn; }
    while (newest_turn > 0 && is_user(entries[newest_turn - 1])) { --newest_turn; }
    std::vector<std::string> kept;
    for (std::size_t i = 0; i < entries.size() && !error_; ++i) {
      if (!is_user(entries[i])) { has_question_ = false; }
      const bool ends_turn = i + 1 == entries.size() || !is_user(entries[i + 1]);
      const Place place{
          std::string(conversation_member(api_format_)) + "[" + std::to_string(i) + "]",
          i < newest_turn, ends_turn};
      if (auto message = without_files(entries[i], place)) { kept.push_back(*std::move(message)); }
    }
    if (error_) { return *error_; }
    return as_json_list(kept);
  }

  [[nodiscard]] std::vector<AttachedFile>& files() { return files_; }

 private:
  struct Place {
    std::string path;
    bool is_old = false;
    bool ends_turn = false;  // no user message follows directly
  };

  static bool is_user(const Field& message) { return has_value(message, "role", "user"); }

  /// Returns nothing if the message had only files, and its neighbour has the question.
  std::optional<std::string> without_files(const Field& message, const Place& place) {
    const Field content = message.child("content");
    const bool may_attach = is_user(message) || has_value(message, "role", "system") ||
                            has_value(message, "role", "developer");
    if (!may_attach || !content.is_list()) {
      has_question_ = is_user(message);
      return message.json();
    }
    const std::size_t files_before = files_.size();
    std::vector<std::string> kept = take_parts(entries_of(content), place);
    has_question_ = has_question_ && is_user(message);
    if (files_.size() == files_before) { return message.json(); }
    if (is_user(message) && place.ends_turn && !has_question_) {
      kept.push_back(text_part(kDefaultQuestion));
    }
    if (kept.empty()) { return std::nullopt; }
    return with_new_value(message, "content", as_json_list(kept));
  }

  std::vector<std::string> take_parts(const std::vector<Field>& parts, const Place& place) {
    std::vector<std::string> kept;
    for (std::size_t i = 0; i < parts.size() && !error_; ++i) {
      const Field text = parts[i].child("text");
      const Field context = parts[i].child("context");
      if (take(parts[i], place.path + ".content[" + std::to_string(i) + "]", place.is_old)) {
        if (context.is_text()) { kept.push_back(text_part(*context.text())); }
      } else if (!text.is_text() || !trimmed(*text.text()).empty()) {
        kept.push_back(parts[i].json());
        has_question_ = true;
      }
    }
    return kept;
  }

  bool take(const Field& part, const std::string& param, bool is_old) {
    if (!has_value(part, "type", file_part_type(api_format_))) { return false; }
    if (is_inline(part) && !(takes_texts_ && text_of_document(part))) { return false; }
    auto file = read_file_part(api_format_, part, param);
    if (!file) {
      if (!is_old) { error_ = file.error(); }
      return !is_old;
    }
    file->is_old = is_old && file->id.empty();
    files_.push_back(*std::move(file));
    return true;
  }

  static bool is_inline(const Field& part) {
    return has_value(part.child("source"), "type", "text") ||
           has_value(part.child("source"), "type", "content");
  }

  [[nodiscard]] std::string text_part(std::string_view text) const {
    JsonWriter out;
    out.begin_object().member("type", api_format_ == ApiFormat::Responses ? "input_text" : "text");
    return out.member("text", text).end_object().take();
  }

  ApiFormat api_format_;
  bool takes_texts_;
  bool has_question_ = false;  // among the latest user messages that follow each other
  std::vector<AttachedFile> files_;
  std::optional<ApiError> error_;
};

/// Returns whether one of Anthropic's messages has a document that is more than text.
bool has_document_file(const Field& message) {
  return std::ranges::any_of(entries_of(message.child("content")), [](const Field& part) {
    const Field source = part.child("source");
    return has_value(part, "type", "document") &&
           (has_value(source, "type", "base64") || has_value(source, "type", "file"));
  });
}

bool is_for_plan(const Field& body, const DetachOptions& options) {
  const Field model = body.child("model");
  return options.names_plan(std::string(model.is_text() ? *model.text() : ""));
}

Result<void, ApiError> take_files(Detached& request, const DetachOptions& options) {
  JsonReader reader(request.body, kTranslationLimits);
  const Field root = reader.root();
  const std::string_view member = conversation_member(options.api_format);
  const std::vector<Field> entries = entries_of(root.child(member));
  const bool takes_texts = (is_for_plan(root, options) && root.child("tools").size() == 0) ||
                           std::ranges::any_of(entries, has_document_file);
  FileTaker taker(options.api_format, takes_texts);
  const auto kept = taker.take_from(entries);
  if (!kept) { return kept.error(); }
  if (taker.files().empty()) { return {}; }
  request.body = MemberEdit().set(member, *kept).apply(request.body);
  request.body.shrink_to_fit();
  request.files = std::move(taker.files());
  return {};
}

/// Takes the texts out of a request that no context could hold.
class LongTextTaker {
 public:
  LongTextTaker(std::size_t text_bytes_max, std::vector<AttachedFile>& files)
      : text_bytes_max_(text_bytes_max),
        files_(files) {}

  /// Returns a text, or a list of parts, as JSON with only the question of each long text.
  std::string content(const Field& given, prompt::Role role) {
    if (given.is_text() && given.size() > text_bytes_max_) {
      LongMessage split = split_long_message(role, *given.text());
      files_.push_back(std::move(split.file));
      return as_json_text(split.rest);
    }
    if (!given.is_list()) { return given.json(); }
    std::vector<std::string> entries;
    for (const Field& entry : entries_of(given)) { entries.push_back(inside(entry, role)); }
    return as_json_list(entries);
  }

 private:
  /// Does the same for a message or a part.
  std::string inside(const Field& object, prompt::Role role) {
    const Field own_role = object.child("role");
    if (own_role.is_text()) { role = prompt::role_from(*own_role.text()).value_or(role); }
    const std::string_view name = object.child("content").exists() ? "content" : "text";
    if (!object.is_object() || !object.child(name).exists()) { return object.json(); }
    return with_new_value(object, name, content(object.child(name), role));
  }

  std::size_t text_bytes_max_;
  std::vector<AttachedFile>& files_;
};

ApiError body_too_large(Sentence message) {
  return {.status = 413, .message = std::move(message), .code = "request_too_large"};
}

Result<void, ApiError> take_long_texts(Detached& request, const DetachOptions& options) {
  constexpr std::size_t kLongShare = 16;
  JsonReader reader(request.body, kTranslationLimits);
  const Field root = reader.root();
  if (reader.problem()) {
    return body_too_large(say("body_too_large", options.body_bytes_max) +
                          " without its files, and " + reader.problem()->message);
  }
  if (is_for_plan(root, options) && reads_long_input(root)) {
    LongTextTaker taker(options.body_bytes_max / kLongShare, request.files);
    MemberEdit edit;
    for (const std::string_view name : {"system", "instructions"}) {
      if (root[name].exists()) { edit.set(name, taker.content(root[name], prompt::Role::System)); }
    }
    for (const std::string_view name : {"messages", "input", "prompt"}) {
      if (root[name].exists()) { edit.set(name, taker.content(root[name], prompt::Role::User)); }
    }
    request.body = edit.apply(request.body);
    request.body.shrink_to_fit();
  }
  if (request.body.size() <= options.body_bytes_max) { return {}; }
  return body_too_large(say("texts_too_large", options.body_bytes_max));
}

bool mentions_file_part(std::string_view body, ApiFormat api_format) {
  const std::string_view type = file_part_type(api_format);
  return !type.empty() && body.find('"' + std::string(type) + '"') != std::string_view::npos;
}

}  // namespace

bool may_have_files(std::string_view body, const DetachOptions& options) {
  return body.size() > options.body_bytes_max || mentions_file_part(body, options.api_format);
}

Result<Detached, ApiError> detach_files(std::string body, const DetachOptions& options) {
  Detached request{std::move(body)};
  Result<void, ApiError> taken;
  if (mentions_file_part(request.body, options.api_format)) {
    taken = take_files(request, options);
  }
  if (taken && request.body.size() > options.body_bytes_max) {
    taken = take_long_texts(request, options);
  }
  if (!taken) { return taken.error(); }
  return request;
}

}  // namespace murmur::openai
