#include "models/names.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include "base/numbers.h"
#include "base/result.h"
#include "models/catalogue.h"
#include "models/url.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

constexpr std::string_view kExtension = ".gguf";
constexpr std::size_t kNumberDigits = 5;
constexpr std::size_t kNameBytesMax = 128;

char upper(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }
bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return upper(c) >= 'A' && upper(c) <= 'Z'; }
bool is_letter_or_digit(char c) { return is_letter(c) || is_digit(c); }
bool is_name_character(char c) {
  return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_' || c == '+';
}

std::string upper_case(std::string_view text) {
  std::string upper_text(text);
  std::transform(upper_text.begin(), upper_text.end(), upper_text.begin(), upper);
  return upper_text;
}

std::string_view without_extension(std::string_view file) {
  const std::size_t bytes = kExtension.size();
  const bool has =
      file.size() > bytes && is_same_name(file.substr(file.size() - bytes), kExtension);
  return has ? file.substr(0, file.size() - bytes) : file;
}

/// Recognises "Q4_K_M", "IQ2_XXS", "TQ1_0", "F16", "BF16", "MXFP4_MOE"; in capitals.
bool is_quant(std::string_view word) {
  constexpr std::array<std::string_view, 4> kWhole{"F16", "BF16", "F32", "FP16"};
  if (std::find(kWhole.begin(), kWhole.end(), word) != kWhole.end()) { return true; }
  if (word.starts_with("MXFP4")) { return true; }
  if (word.starts_with('I') || word.starts_with('T')) { word.remove_prefix(1); }
  const bool begins = word.size() >= 2 && word[0] == 'Q' && is_digit(word[1]);
  return begins && (word.size() == 2 || word[2] == '_') && word.back() != '_';
}

}  // namespace

std::optional<SplitName> split_name(std::string_view file) {
  const std::string_view stem = without_extension(file);
  constexpr std::string_view kOf = "-of-";
  constexpr std::size_t kTailBytes = 1 + kNumberDigits + kOf.size() + kNumberDigits;
  if (stem.size() == file.size() || stem.size() <= kTailBytes) { return std::nullopt; }
  const std::string_view tail = stem.substr(stem.size() - kTailBytes);
  if (tail[0] != '-' || tail.substr(1 + kNumberDigits, kOf.size()) != kOf) { return std::nullopt; }
  const auto index = as_number<std::uint32_t>(tail.substr(1, kNumberDigits));
  const auto count = as_number<std::uint32_t>(tail.substr(1 + kNumberDigits + kOf.size()));
  if (!index || !count || *index < 1 || *index > *count || *count > kSplitFilesMax) {
    return std::nullopt;
  }
  return SplitName{std::string(stem.substr(0, stem.size() - kTailBytes)), *index, *count};
}

std::string split_file(std::string_view stem, std::uint32_t index, std::uint32_t count) {
  MURMUR_ASSERT(index >= 1 && index <= count && count <= kSplitFilesMax);
  std::array<char, 32> tail{};
  std::snprintf(tail.data(), tail.size(), "-%05u-of-%05u.gguf", index, count);
  return std::string(stem) + tail.data();
}

std::string stem_of(std::string_view file) {
  const auto split = split_name(file);
  return split ? split->stem : std::string(without_extension(file));
}

std::string_view base_name(std::string_view path) {
  const std::size_t slash =
      path.find_last_of(platform::kSystem == platform::System::Windows ? "/\\" : "/");
  return slash == path.npos ? path : path.substr(slash + 1);
}

std::string quant_of(std::string_view stem) {
  const std::string text = upper_case(stem);
  std::string found;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of("-.", begin), text.size());
    // A quant may follow an underscore inside a word: "model_Q4_K_M".
    for (std::size_t at = begin; at < end; at = std::min(text.find('_', at), end) + 1) {
      const std::string word = text.substr(at, end - at);
      if (!is_quant(word)) { continue; }
      const bool is_dynamic = at == begin && at >= 3 && text.compare(at - 3, 3, "UD-") == 0;
      found = (is_dynamic ? "UD-" : "") + word;
      break;
    }
    begin = end + 1;
  }
  return found;
}

bool is_same_name(std::string_view a, std::string_view b) { return upper_case(a) == upper_case(b); }

bool is_safe_path(std::string_view path) {
  constexpr std::size_t kPathBytesMax = 1024;
  if (path.empty() || path.size() > kPathBytesMax) { return false; }
  const bool printable = std::all_of(path.begin(), path.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= ' ' && byte != 0x7f && c != '\\';
  });
  if (!printable) { return false; }
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view segment = path.substr(begin, end - begin);
    if (segment.empty() || segment == "." || segment == "..") { return false; }
    begin = end + 1;
  }
  return true;
}

bool is_model_name(std::string_view name) {
  return !name.empty() && name.size() <= kNameBytesMax && is_letter_or_digit(name.front()) &&
         std::ranges::all_of(name, is_name_character);
}

std::string model_name(std::string_view text) {
  std::string name;
  for (const char c : text.substr(0, kNameBytesMax)) {
    if (is_letter_or_digit(c) || !name.empty()) { name += is_name_character(c) ? c : '_'; }
  }
  return name.empty() ? "model" : name;
}

bool is_repo(std::string_view text) {
  constexpr std::size_t kPartBytesMax = 96;
  const std::size_t slash = text.find('/');
  if (slash == text.npos) { return false; }
  const auto is_part = [](std::string_view part) {
    return std::ranges::all_of(part, is_name_character) && part.size() <= kPartBytesMax &&
           !part.empty() && part != "." && part.find("..") == part.npos;
  };
  return is_part(text.substr(0, slash)) && is_part(text.substr(slash + 1));
}

namespace {

Result<Reference> file_reference(std::string_view text) {
  const auto url = parse_url(std::string(text));
  if (!url) { return Error{"\"" + std::string(text) + "\": " + url.error().message}; }
  const std::string address = without_query(*url);
  const std::string_view file = base_name(address);
  if (stem_of(file).size() == file.size() || stem_of(file).empty()) {
    return Error{"\"" + address + "\": is not a *.gguf file"};
  }
  return Reference(FileReference{*url});
}

/// Converts the URL of a repository's page on the hub, from a browser or for other programs, into
/// "OWNER/NAME[:QUANT]"; returns anything else unchanged.
std::string_view without_hub(std::string_view text) {
  std::string_view rest = text;
  for (const std::string_view front : {std::string_view("https://"), std::string_view("www.")}) {
    if (rest.starts_with(front)) { rest.remove_prefix(front.size()); }
  }
  const std::string_view host = rest.substr(0, rest.find('/'));
  if ((host != "huggingface.co" && host != "hf.co") || host == rest) { return text; }
  rest.remove_prefix(host.size() + 1);
  rest = rest.substr(0, std::min(rest.find('?'), rest.find("/tree/main")));
  if (rest.ends_with('/')) { rest.remove_suffix(1); }
  return is_repo(rest.substr(0, rest.find(':'))) ? rest : text;
}

}  // namespace

Result<Reference> parse_reference(std::string_view given) {
  const std::string_view text = without_hub(given);
  if (text.find("://") != text.npos) { return file_reference(text); }
  if (const std::size_t at = text.find('@');
      at != text.npos && at + 1 < text.size() && is_model_name(text.substr(0, at))) {
    return Reference(
        MemberReference{std::string(text.substr(0, at)), std::string(text.substr(at + 1))});
  }
  // In Ollama's names the size follows the colon, and a quant follows that: "qwen3:4b-q8_0".
  const std::size_t hyphen = text.rfind('-');
  const bool has_quant = hyphen != text.npos && !quant_of(text.substr(hyphen + 1)).empty();
  const std::string_view sized = has_quant ? text.substr(0, hyphen) : text;
  const bool is_tagged = sized.find(':') != text.npos && find_known(sized) != nullptr;
  const std::size_t colon = !is_tagged ? text.find(':') : has_quant ? hyphen : text.npos;
  const std::string_view place = text.substr(0, colon);
  const std::string quant(colon == text.npos ? "" : text.substr(colon + 1));
  const bool quant_missing = colon != text.npos && quant.empty();
  if (const KnownModel* const known = find_known(place); known != nullptr && !quant_missing) {
    return Reference(HubReference{std::string(known->repo),
                                  quant.empty() ? std::string(known->quant) : quant,
                                  std::string(known->weights)});
  }
  if (!is_repo(place) || quant_missing) {
    return Error{"\"" + std::string(text) +
                 "\" is not a model: give OWNER/NAME[:QUANT] from the hub, the URL of a .gguf "
                 "file, a folder of safetensors, or a name from the list that murmur pull shows"};
  }
  return Reference(HubReference{std::string(place), quant});
}

}  // namespace murmur::models
