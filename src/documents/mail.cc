#include "documents/mail.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/mime.h"
#include "base/numbers.h"
#include "base/percent.h"
#include "base/say.h"
#include "base/text.h"
#include "documents/markup/formats.h"
#include "documents/text/characters.h"
#include "documents/text/encoding.h"

namespace murmur::extract {
namespace {

/// A mail, or one of its parts.
struct MailPart {
  std::map<std::string, std::string> fields;  // by their names in lower case
  std::string_view body;

  explicit MailPart(std::string_view rest) {
    if (rest.starts_with("\uFEFF")) { rest.remove_prefix(3); }
    if (rest.starts_with("From ")) { take_until(rest, '\n'); }  // of a mailbox
    std::string repeated;
    std::string* open = &repeated;
    while (!rest.empty()) {
      body = rest;
      std::string_view line = take_until(rest, '\n');
      if (line.ends_with('\r')) { line.remove_suffix(1); }
      if (line.empty()) { break; }
      if (line[0] != ' ' && line[0] != '\t') {
        if (line.find(':') >= line.find(' ')) { return; }  // the empty line is missing
        const auto [field, is_new] = fields.try_emplace(lowered(take_until(line, ':')));
        open = is_new ? &field->second : &repeated;
      }
      *open += line;
    }
    body = rest;
  }

  [[nodiscard]] std::string_view operator[](const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : trimmed(found->second);
  }
  /// Returns a field's first word in lower case.
  [[nodiscard]] std::string kind_in(const std::string& name) const {
    const std::string_view field = (*this)[name];
    return header_token(field.substr(0, field.find(';')));
  }
};

std::string from_quoted_printable(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const std::size_t sign = std::min(text.find('='), text.size());
    bytes += text.substr(0, sign);
    if (sign == text.size()) { break; }
    text.remove_prefix(sign + 1);
    const std::size_t next = std::min(text.find_first_not_of(" \t\r"), text.size());
    if (const auto byte = as_number<std::uint8_t>(text.substr(0, 2), 16); byte && text.size() > 1) {
      bytes += static_cast<char>(*byte);
      text.remove_prefix(2);
    } else if (next == text.size() || text[next] == '\n') {
      take_until(text, '\n');
    } else {
      bytes += '=';
    }
  }
  return bytes;
}

std::string decoded_text(std::string_view bytes, std::string_view charset) {
  const Result<Decoded> text = decode(bytes, lowered(charset));
  return text ? text->text : to_valid_utf8(bytes);
}

std::size_t next_encoded_word(std::string_view text) {
  for (std::size_t at = text.find("=?"); at != text.npos; at = text.find("=?", at + 2)) {
    const std::size_t end = text.find_first_of("? ", at + 2);
    if (end != text.npos && is_among(lowered(text.substr(end, 3)), "?b? ?q?")) { return at; }
  }
  return text.npos;
}

/// Decodes the words like "=?utf-8?Q?K=C3=B6ln?=" in a field (RFC 2047).
std::string field_text(std::string_view rest) {
  std::string text;
  std::string bytes;  // of words that follow each other, because a character may be in two
  std::string_view charset;
  while (!rest.empty()) {
    const std::string_view plain = rest.substr(0, next_encoded_word(rest));
    if (bytes.empty() || !trimmed(plain).empty()) {
      text += decoded_text(std::exchange(bytes, {}), charset);
      text += decoded_text(plain, "");
    }
    rest.remove_prefix(plain.size());
    if (rest.empty()) { break; }
    rest.remove_prefix(2);
    // A word in ISO 2022 ends by switching back, and a second switch right after it is an error.
    if (!rest.starts_with(charset) || contains(charset, "2022")) {
      text += decoded_text(std::exchange(bytes, {}), charset);
    }
    charset = take_until(rest, '?');
    const bool is_base64 = lowered(take_until(rest, '?')) == "b";
    std::string word(take_before(rest, "?="));
    std::ranges::replace(word, '_', ' ');
    bytes += is_base64 ? from_loose_base64(word).value_or(word) : from_quoted_printable(word);
  }
  return text + decoded_text(bytes, charset);
}

/// Returns a parameter that may be encoded, and in pieces (RFC 2231).
std::string long_parameter(std::string_view field, const std::string& name) {
  std::map<std::string, std::string> all = header_parameters(field);
  std::string value = all[name + "*"];
  bool is_encoded = !value.empty();
  for (std::size_t i = 0; i < all.size(); ++i) {
    const std::string key = name + "*" + std::to_string(i);
    if (all.contains(key)) { value += all[key]; }
    if (all.contains(key + "*")) { value += all[key + "*"]; }
    is_encoded = is_encoded || all.contains(key + "*");
  }
  if (!is_encoded) { return field_text(value.empty() ? all[name] : value); }
  std::string_view rest = value;
  const std::string_view charset = take_until(rest, '\'');
  take_until(rest, '\'');
  return decoded_text(percent_decoded(rest), charset);
}

class MailReader {
 public:
  MailReader(const ReadFile& read, TextBuilder& out) : read_(read), out_(out) {}

  void read_message(std::string_view bytes) {
    const MailPart mail(bytes);
    out_.add_heading(field_text(mail["subject"]), 1);
    for (const std::string name : {"From", "To", "Cc", "Date"}) {
      const std::string value = field_text(mail[lowered(name)]);
      if (!value.empty()) { out_.add(name + ": " + value); }
      out_.end_line();
    }
    read_part(mail, 0);
    for (const auto& [name, file] : std::exchange(attachments_, {})) { out_.add_file(name, file); }
  }

 private:
  static constexpr int kDepthMax = 20;

  std::vector<MailPart> parts_of(const MailPart& whole) {
    const std::string border = "\n--" + header_parameters(whole["content-type"])["boundary"];
    // The line feed before the body belongs to the first border.
    std::string_view rest(whole.body.data() - 1, whole.body.size() + 1);
    std::vector<MailPart> parts;
    const auto take_part = [&] {
      std::size_t end = rest.find(border);
      while (end != rest.npos) {  // a longer border is that of an inner part
        const std::string_view after = rest.substr(end + border.size());
        if (after.starts_with("--") || after.find_first_not_of(" \t\r") >= after.find('\n')) {
          break;
        }
        end = rest.find(border, end + 1);
      }
      const std::string_view part = rest.substr(0, end);
      rest.remove_prefix(std::min(rest.size(), part.size() + border.size()));
      return part.ends_with('\r') ? part.substr(0, part.size() - 1) : part;
    };
    for (take_part(); !rest.empty() && !rest.starts_with("--");) {
      take_until(rest, '\n');
      parts.emplace_back(take_part());
    }
    if (rest.empty()) { out_.note(say("text_may_be_missing")); }
    return parts;
  }

  void read_part(const MailPart& part, int depth) {
    const std::string type = part.kind_in("content-type");
    if (!type.starts_with("multipart/") || depth > kDepthMax) { return read_content(part, type); }
    std::vector<MailPart> parts = parts_of(part);
    if (type == "multipart/alternative") {  // the last form with any text is the richest
      const std::uint32_t size = out_.size();
      bool has_form = false;
      for (auto it = parts.rbegin(); it != parts.rend() && out_.size() == size; ++it) {
        const std::string kind = it->kind_in("content-type");
        if (kind.starts_with("multipart/") || is_among(kind, " text/html text/plain")) {
          has_form = true;
          read_part(*it, depth + 1);
        }
      }
      // An invitation has its time and place only there.
      if (has_form) {
        std::erase_if(parts, [](const MailPart& it) {
          return it.kind_in("content-type") != "text/calendar";
        });
      }
    }
    for (const MailPart& inner : parts) {
      if (!out_.is_full()) { read_part(inner, depth + 1); }
    }
  }

  void read_content(const MailPart& part, const std::string& type) {
    if (type.ends_with("-signature")) { return; }
    std::string name = long_parameter(part["content-disposition"], "filename");
    if (name.empty()) { name = long_parameter(part["content-type"], "name"); }
    const bool is_attached = !name.empty() || part.kind_in("content-disposition") == "attachment";
    name = "Attachment " + (name.empty() ? "(" + type + ")" : name);
    const std::string coding = part.kind_in("content-transfer-encoding");
    std::optional<std::string> bytes = std::string(part.body);
    if (coding == "base64") { bytes = from_loose_base64(part.body); }
    if (coding == "quoted-printable") { bytes = from_quoted_printable(part.body); }
    if (!bytes) { return out_.note(say("text_may_be_missing")); }
    if (is_attached || !is_among(type, " text/plain text/html")) {
      Hint hint = hint_of(name, type == "text/plain" ? "" : type);
      hint.charset = charset_in(part["content-type"]);
      attachments_.emplace_back(name, read_(*bytes, hint));
      return;
    }
    const Result<Decoded> text = decode(*bytes, charset_in(part["content-type"]));
    if (!text) { return out_.note(say("text_may_be_missing")); }
    for (const Sentence& note : text->notes) { out_.note(note); }
    out_.end_paragraph();
    if (type == "text/html") { return read_html(text->text, out_); }
    add_plain(text->text, header_parameters(lowered(part["content-type"])));
  }

  /// In flowed text, a space at a line's end says that the line goes on (RFC 3676).
  void add_plain(std::string_view rest, std::map<std::string, std::string> parameters) {
    std::string text;
    while (!rest.empty()) {
      text += take_until(rest, '\n');
      const bool goes_on = parameters["format"] == "flowed" && text.ends_with(' ');
      if (goes_on && parameters["delsp"] == "yes") { text.pop_back(); }
      if (!goes_on) { text += '\n'; }
    }
    out_.add(trimmed(text), {.is_verbatim = true});
  }

  const ReadFile& read_;
  TextBuilder& out_;
  std::vector<std::pair<std::string, Result<document::Source>>> attachments_;
};

}  // namespace

bool looks_like_mail(std::string_view bytes) {
  const MailPart mail(bytes.substr(0, 64U << 10U));
  return !mail["from"].empty() &&
         !(mail["mime-version"].empty() && mail["received"].empty() && mail["message-id"].empty());
}

void read_mail(std::string_view bytes, const ReadFile& read, TextBuilder& out) {
  MailReader reader(read, out);
  const bool is_mailbox = bytes.starts_with("From ");
  while (!bytes.empty() && !out.is_full()) {
    std::size_t end = is_mailbox ? bytes.find("\nFrom ") : bytes.npos;
    while (end != bytes.npos && !looks_like_mail(bytes.substr(end + 1))) {
      end = bytes.find("\nFrom ", end + 1);
    }
    reader.read_message(bytes.substr(0, end));
    bytes.remove_prefix(std::min(end, bytes.size() - 1) + 1);
  }
}

}  // namespace murmur::extract
