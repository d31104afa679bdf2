#include "api/attachments/file_parts.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "api/attachments/long_input.h"
#include "api/chat/chat_translation.h"
#include "api/chat/request_fields.h"
#include "api/json/json_writer.h"
#include "base/mime.h"
#include "base/say.h"
#include "base/text.h"

namespace murmur::openai {
namespace {

using FileOrError = Result<AttachedFile, ApiError>;

std::string_view string_at(const Field& object, std::string_view name) {
  return object.child(name).if_text().value_or("");
}

ApiError bad_file_part(const std::string& param, std::string_view why) {
  return {.message = param + ": " + std::string(why), .param = param, .code = {}};
}

ApiError url_refusal(const std::string& param) {
  return bad_file_part(param,
                       "is a URL, and a node fetches nothing; download the file and send its "
                       "bytes in base64");
}

/// `data` is base64, alone or in a data URL (RFC 2397).
FileOrError with_data(AttachedFile file, std::string_view data, const std::string& param) {
  constexpr std::string_view kScheme = "data:";
  if (data.starts_with("http://") || data.starts_with("https://")) { return url_refusal(param); }
  if (data.starts_with(kScheme)) {
    const std::string_view head = data.substr(0, data.find(','));
    if (head.size() == data.size() || !head.ends_with(";base64")) {
      return bad_file_part(param, "must have the form data:TYPE;base64,BYTES");
    }
    file.media_type = head.substr(kScheme.size(), head.find(';') - kScheme.size());
    data.remove_prefix(head.size() + 1);
  }
  std::optional<std::string> bytes = from_loose_base64(data);
  if (!bytes || bytes->empty()) { return bad_file_part(param, "must be a file's bytes in base64"); }
  file.bytes = *std::move(bytes);
  return file;
}

/// Returns whether a node's /v1/files may have given the id. OpenAI's ids have the same prefix, and
/// stay unreadable parts, which an earlier turn may have.
bool may_be_stored(std::string_view id) {
  constexpr std::string_view kPrefix = "file-";
  constexpr std::size_t kDigits = 24;
  return id.starts_with(kPrefix) && id.size() == kPrefix.size() + kDigits &&
         id.find_first_not_of("0123456789abcdef", kPrefix.size()) == std::string_view::npos;
}

FileOrError with_id(AttachedFile file, std::string_view id) {
  constexpr std::size_t kIdBytesMax = 100;
  file.id = utf8_prefix(id, kIdBytesMax);
  if (!id.starts_with("doc-") && !id.starts_with(kLibraryPrefix) && !may_be_stored(id)) {
    return document_not_found(file);
  }
  return file;
}

/// `fields` has the same members in both of OpenAI's APIs.
FileOrError read_openai_file(const Field& fields, const std::string& param) {
  AttachedFile file{.name = std::string(string_at(fields, "filename")), .param = param};
  if (fields.child("file_data").exists()) {
    return with_data(std::move(file), string_at(fields, "file_data"), param + ".file_data");
  }
  if (const std::string_view id = string_at(fields, "file_id"); !id.empty()) {
    return with_id(std::move(file), id);
  }
  if (fields.child("file_url").exists()) { return url_refusal(param + ".file_url"); }
  return bad_file_part(param, "must have file_data, or a file_id from POST /murmur/documents");
}

/// Returns the text of one of Anthropic's documents, without its pictures; nothing if it has none.
std::optional<std::string> text_of_document(const Field& part) {
  const Field source = part.child("source");
  const std::string_view type = string_at(source, "type");
  if (type != "text" && type != "content") { return std::nullopt; }
  const Field content = source.child(type == "text" ? "data" : "content");
  std::string text(content.if_text().value_or(""));
  for (const Field& block : content.entries()) {
    text.append(text.empty() ? "" : "\n\n").append(string_at(block, "text"));
  }
  if (trimmed(text).empty()) { return std::nullopt; }
  return text;
}

FileOrError read_anthropic_document(const Field& block, const std::string& param) {
  const Field source = block.child("source");
  const std::string_view type = string_at(source, "type");
  AttachedFile file{.name = std::string(string_at(block, "title")), .param = param};
  file.may_be_cited = block.child("citations").child("enabled").json() != "false";
  if (std::optional<std::string> text = text_of_document(block)) {
    std::size_t at = 0;
    for (const Field& it : source.child("content").entries()) {
      file.blocks.push_back(at);
      at += string_at(it, "text").size();
      at += at > 0 ? 2 : 0;
    }
    file.media_type = kPlainTextType;
    file.bytes = *std::move(text);
    return file;
  }
  if (type == "base64") {
    file.media_type = string_at(source, "media_type");
    return with_data(std::move(file), string_at(source, "data"), param + ".source.data");
  }
  if (type == "file") { return with_id(std::move(file), string_at(source, "file_id")); }
  if (type == "url") { return url_refusal(param + ".source"); }
  return bad_file_part(param + ".source.type", "must be base64, text, content or file");
}

/// Returns the base64 or the URL of a part that is a picture, in any API.
std::optional<std::string_view> picture_in(const Field& part) {
  const std::string_view type = string_at(part, "type");
  if (type != "image_url" && type != "input_image" && type != "image") { return std::nullopt; }
  const Field source = part.child(type == "image" ? "source" : "image_url");
  if (source.is_text()) { return source.text(); }
  return string_at(source, source.child("data").exists() ? "data" : "url");
}

FileOrError read_picture_part(std::string_view data, const std::string& param) {
  return with_data({.name = "picture", .param = param, .is_picture_part = true}, data, param);
}

/// Returns the type that a part with a file has in this API; empty if the API has none.
std::string_view file_part_type(ApiFormat api_format) {
  if (api_format == ApiFormat::Chat) { return "file"; }
  if (api_format == ApiFormat::Responses) { return "input_file"; }
  return api_format == ApiFormat::Messages ? "document" : "";
}

/// Reads a part of that type, whose path is `param`. Refuses a URL, and an id that no node gave.
FileOrError read_file_part(ApiFormat api_format, const Field& part, const std::string& param) {
  if (api_format == ApiFormat::Messages) { return read_anthropic_document(part, param); }
  if (api_format == ApiFormat::Responses) { return read_openai_file(part, param); }
  return read_openai_file(part.child("file"), param + ".file");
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

std::string text_part(ApiFormat api_format, std::string_view text) {
  JsonWriter out;
  out.begin_object().member("type", api_format == ApiFormat::Responses ? "input_text" : "text");
  return out.member("text", text).end_object().take();
}

/// Takes the parts that are files out of a conversation.
class FileTaker {
 public:
  FileTaker(ApiFormat api_format, bool has_tools, bool takes_texts, bool takes_pictures)
      : api_format_(api_format),
        has_tools_(has_tools),
        takes_texts_(takes_texts),
        takes_pictures_(takes_pictures) {}

  /// Returns the conversation without them, as JSON.
  Result<std::string, ApiError> take_from(const std::vector<Field>& entries) {
    std::size_t newest_turn = entries.size();
    while (newest_turn > 0 && !is_user(entries[newest_turn - 1])) { --newest_turn; }
    while (newest_turn > 0 && is_user(entries[newest_turn - 1])) { --newest_turn; }
    std::vector<std::string> kept;
    for (std::size_t i = 0; i < entries.size() && !error_; ++i) {
      if (!is_user(entries[i])) { has_question_ = false; }
      if (is_answer(entries[i]) && (i == 0 || !is_answer(entries[i - 1]))) { ++answers_; }
      const bool ends_turn = i + 1 == entries.size() || !is_user(entries[i + 1]);
      const Place place{
          std::string(conversation_member(api_format_)) + "[" + std::to_string(i) + "]",
          i < newest_turn, ends_turn};
      if (auto message = without_files(entries[i], place)) { kept.push_back(*std::move(message)); }
    }
    if (error_) { return *error_; }
    return as_json_list(kept);
  }

  /// Takes the `images` of one of Ollama's messages or prompts. Returns whether it has any.
  bool take_images(const Field& object, const std::string& path, bool is_old) {
    const auto images = takes_pictures_ ? object.child("images").entries() : std::vector<Field>();
    for (const Field& image : images) {
      keep(read_picture_part(image.if_text().value_or(""), path + "images"), is_old);
    }
    return !images.empty();
  }

  [[nodiscard]] std::vector<AttachedFile>& files() { return files_; }

 private:
  struct Place {
    std::string path;
    bool is_old = false;
    bool ends_turn = false;  // no user message follows directly
  };

  static bool is_user(const Field& message) { return string_at(message, "role") == "user"; }
  static bool is_answer(const Field& message) {
    return string_at(message, "role") == "assistant" ||
           string_at(message, "type") == "function_call";
  }

  /// Returns nothing if the message had only files, and its neighbour has the question.
  std::optional<std::string> without_files(const Field& message, const Place& place) {
    const Field content = message.child("content");
    const bool may_attach = is_user(message) || string_at(message, "role") == "system" ||
                            string_at(message, "role") == "developer";
    if (!may_attach || !content.is_list()) {
      has_question_ = is_user(message);
      const bool has_images = may_attach && take_images(message, place.path + ".", place.is_old);
      return has_images ? with_new_value(message, "images", "[]") : message.json();
    }
    const std::size_t files_before = files_.size();
    std::vector<std::string> kept = take_parts(content.entries(), place);
    has_question_ = has_question_ && is_user(message);
    if (files_.size() == files_before) { return message.json(); }
    if (is_user(message) && place.ends_turn && !has_question_) {
      kept.push_back(text_part(api_format_, kDefaultQuestion));
    }
    if (kept.empty()) { return std::nullopt; }
    return with_new_value(message, "content", as_json_list(kept));
  }

  std::vector<std::string> take_parts(const std::vector<Field>& parts, const Place& place) {
    std::vector<std::string> kept;
    std::size_t text_bytes = 0;
    for (std::size_t i = 0; i < parts.size() && !error_; ++i) {
      const Field text = parts[i].child("text");
      const Field context = parts[i].child("context");
      if (take(parts[i], place.path + ".content[" + std::to_string(i) + "]", place.is_old)) {
        if (!error_) { files_.back().text_before = text_bytes; }
        if (context.is_text()) { kept.push_back(text_part(api_format_, *context.text())); }
      } else if (!text.is_text() || !trimmed(*text.text()).empty()) {
        kept.push_back(parts[i].json());
        if (text.is_text()) { text_bytes += text.size() + (text_bytes > 0 ? 1 : 0); }
        has_question_ = true;
      }
    }
    return kept;
  }

  bool take(const Field& part, const std::string& param, bool is_old) {
    if (const auto picture = picture_in(part); picture && takes_pictures_) {
      return keep(read_picture_part(*picture, param), is_old);
    }
    if (part.child("type").if_text() != file_part_type(api_format_)) { return false; }
    if (is_inline(part)) { return take_inline(part, param, is_old); }
    return keep(read_file_part(api_format_, part, param), is_old);
  }

  /// Beside tools, nothing of a document may stay in its message. Each picture becomes a file.
  bool take_inline(const Field& part, const std::string& param, bool is_old) {
    std::vector<Field> pictures = part.child("source").child("content").entries();
    std::erase_if(pictures, [](const Field& it) { return string_at(it, "type") == "text"; });
    if (!has_tools_ && !(takes_texts_ && pictures.empty())) { return false; }
    const std::size_t before = files_.size();
    if (text_of_document(part)) { keep(read_anthropic_document(part, param), is_old); }
    for (const Field& it : pictures) {
      const std::string_view data = picture_in(it).value_or("");
      keep(with_data({.name = "picture", .param = param}, data, param + ".source.content"), false);
    }
    return error_ || files_.size() > before;
  }

  bool keep(FileOrError file, bool is_old) {
    if (!file) {
      if (!is_old) { error_ = file.error(); }
      return !is_old;
    }
    file->is_old = is_old;
    file->answers_before = answers_;
    files_.push_back(*std::move(file));
    return true;
  }

  static bool is_inline(const Field& part) {
    return string_at(part.child("source"), "type") == "text" ||
           string_at(part.child("source"), "type") == "content";
  }

  ApiFormat api_format_;
  bool has_tools_;
  bool takes_texts_;
  bool takes_pictures_;
  std::size_t answers_ = 0;
  bool has_question_ = false;  // among the latest user messages that follow each other
  std::vector<AttachedFile> files_;
  std::optional<ApiError> error_;
};

/// Returns whether one of Anthropic's messages has a document that is more than text.
bool has_document_file(const Field& message) {
  return std::ranges::any_of(message.child("content").entries(), [](const Field& part) {
    const Field source = part.child("source");
    return string_at(part, "type") == "document" &&
           (string_at(source, "type") == "base64" || string_at(source, "type") == "file");
  });
}

bool is_for_plan(const Field& body, const DetachOptions& options) {
  return options.names_plan(std::string(string_at(body, "model")));
}

Result<void, ApiError> take_files(Detached& request, const DetachOptions& options) {
  JsonReader reader(request.body, kTranslationLimits);
  const Field root = reader.root();
  const std::string_view member = conversation_member(options.api_format);
  const std::vector<Field> entries = root.child(member).entries();
  const bool takes_texts =
      is_for_plan(root, options) || std::ranges::any_of(entries, has_document_file);
  const bool takes_pictures = is_for_plan(root, options)
                                  ? options.takes_pictures
                                  : request.body.size() > options.body_bytes_max;
  const bool has_tools = root.child("tools").size() > 0 ||
                         request.body.find(R"("tool_addition")") != std::string::npos;
  FileTaker taker(options.api_format, has_tools, takes_texts, takes_pictures);
  const bool is_prompt = options.api_format == ApiFormat::OllamaPrompt;
  if (is_prompt) { taker.take_images(root, "", false); }
  const auto kept = taker.take_from(entries);
  if (!kept) { return kept.error(); }
  if (taker.files().empty()) { return {}; }
  request.body = MemberEdit().set(is_prompt ? "images" : member, *kept).apply(request.body);
  request.body.shrink_to_fit();
  request.files = std::move(taker.files());
  return {};
}

/// Takes pictures out of a body, the oldest first, until it has lost `excess_bytes`.
struct PictureDropper {
  std::string words;  ///< the part that replaces a picture; empty: the picture loses only its data
  std::size_t excess_bytes = SIZE_MAX;
  std::uint32_t replaced = 0;

  /// Returns a body, or a value in its list with this name, as JSON.
  std::string without(const Field& it, std::string_view list = {}) {
    constexpr std::array<std::string_view, 5> kLists{"messages", "input", "content", "output",
                                                     "images"};
    if (list == "images" && words.empty()) { return R"("")"; }
    if (const std::size_t bytes = picture_in(it).value_or("").size();
        bytes > words.size() && excess_bytes > 0) {
      if (words.empty()) { return R"({"type":)" + it.child("type").json() + "}"; }
      excess_bytes -= std::min(excess_bytes, bytes - words.size());
      ++replaced;
      return words;
    }
    if (!it.is_object()) { return it.json(); }
    JsonWriter out;
    out.begin_object();
    for (const std::string_view name : it.keys()) {
      const Field member = it.child(name);
      std::vector<std::string> kept;
      if (std::ranges::count(kLists, name) > 0) {
        for (const Field& entry : member.entries()) { kept.push_back(without(entry, name)); }
      }
      out.key(name).raw(kept.empty() ? member.json() : as_json_list(kept));
    }
    return out.end_object().take();
  }
};

/// A run shows none of the pictures that are still in the body, but refuses or counts them.
void drop_pictures(Detached& request, const DetachOptions& options) {
  JsonReader reader(request.body, kTranslationLimits);
  if (reader.problem()) { return; }
  PictureDropper dropper;
  if (request.files.empty() && !options.only_counts && !is_for_plan(reader.root(), options)) {
    dropper = {text_part(options.api_format, words_for_attachment("image")),
               request.body.size() - options.body_bytes_max};
  }
  request.body = dropper.without(reader.root());
  request.pictures_replaced = dropper.replaced;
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
    for (const Field& entry : given.entries()) { entries.push_back(inside(entry, role)); }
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
  if (!options.only_counts && is_for_plan(root, options) && reads_long_input(root)) {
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

bool mentions_picture(std::string_view body) { return body.find("\"image") != body.npos; }

bool mentions_file_part(std::string_view body, const DetachOptions& options) {
  if (options.only_counts) { return false; }
  const bool is_large = body.size() > options.body_bytes_max;
  if ((options.takes_pictures || is_large) && mentions_picture(body)) { return true; }
  const std::string_view type = file_part_type(options.api_format);
  return !type.empty() && body.find('"' + std::string(type) + '"') != std::string_view::npos;
}

}  // namespace

ApiError document_not_found(const AttachedFile& file) {
  return {.status = 404,
          .message = say("document_not_found", printable(file.id)),
          .param = file.param,
          .code = "document_not_found"};
}

bool may_have_files(std::string_view body, const DetachOptions& options) {
  return body.size() > options.body_bytes_max || mentions_file_part(body, options);
}

Result<Detached, ApiError> detach_files(std::string body, const DetachOptions& options) {
  Detached request{options.only_counts ? body : std::exchange(body, {})};
  const auto is_too_large = [&] { return request.body.size() > options.body_bytes_max; };
  Result<void, ApiError> taken;
  if (mentions_file_part(request.body, options)) { taken = take_files(request, options); }
  if (taken && is_too_large() && mentions_picture(request.body)) {
    drop_pictures(request, options);
  }
  if (taken && is_too_large()) { taken = take_long_texts(request, options); }
  if (!taken) { return taken.error(); }
  if (options.only_counts) { request.body = std::move(body); }
  return request;
}

}  // namespace murmur::openai
