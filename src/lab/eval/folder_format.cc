#include "lab/eval/folder_format.h"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <regex>
#include <utility>

#include "lab/eval/json_lines.h"
#include "platform/text_files.h"

namespace murmur::eval {
namespace {

namespace json = boost::json;

constexpr std::size_t kSubjectBytesMax = 1U << 20U;
constexpr std::size_t kSubjectLineBytesMax = 16U << 10U;  // 32 nodes with the longest file names

/// Parses " a.gguf:HASH b c.gguf:HASH". A name may have spaces and colons.
json::array format1_models(const std::string& text) {
  static const std::regex kHash(":([0-9a-f]{16})(?= |$)");
  json::array models;
  for (std::sregex_iterator found(text.begin(), text.end(), kHash), end; found != end; ++found) {
    const std::string name = found->prefix().str();
    // With "./", Windows takes no "b:" for a drive.
    const std::filesystem::path file = "./" + (name.empty() ? name : name.substr(1));
    models.push_back(json::object{{"model", file.stem().string()}, {"hash", found->str(1)}});
  }
  return models;
}

}  // namespace

std::optional<json::object> read_subject_file(const std::string& folder) {
  const auto text = read_text_file(folder + "/evaluation.json", kSubjectBytesMax);
  boost::system::error_code error;
  json::value subject = text ? json::parse(*text, error) : json::value();
  if (!subject.is_object()) { return std::nullopt; }
  return std::move(subject.get_object());
}

std::optional<json::object> parse_format1_subject(std::string_view line) {
  static const std::regex kSubject(
      R"(murmur eval of ([^:]{1,64}): dataset (\d{1,20}), seed (\d{1,10}), )"
      R"(temperature (\d\.\d{6}), max tokens (\d{1,10}), models)");
  std::match_results<std::string_view::const_iterator> parts;
  if (!std::regex_search(line.begin(), line.end(), parts, kSubject,
                         std::regex_constants::match_continuous)) {
    return std::nullopt;
  }
  return json::object{{"version", parts.str(1)},
                      {"dataset_hash", parts.str(2)},
                      {"seed", std::stoll(parts.str(3))},
                      {"temperature", std::stod(parts.str(4))},
                      {"max_tokens", std::stoll(parts.str(5))},
                      {"models", format1_models(parts.suffix().str())}};
}

Result<Trial> parse_format1_trial(std::string_view json_line) {
  boost::system::error_code error;
  json::value value = json::parse(json_line, error);
  if (error || !value.is_object()) { return Error{"is not a JSON object"}; }
  json::object& trial = value.get_object();
  const auto node = trial["node"].to_number<std::uint32_t>(error);
  if (error) { return Error{"is not a trial: its node is not a number"}; }
  trial["node"] = node_name(node);
  trial["missing_proposals"] = 0;
  return parse_trial(json::serialize(trial));
}

std::optional<StoredEvaluation> stored_evaluation(const std::string& folder) {
  std::ifstream trials(folder + "/trials.jsonl", std::ios::binary);
  std::string first(kSubjectLineBytesMax, '\0');
  trials.getline(first.data(), static_cast<std::streamsize>(first.size()));
  if (trials.gcount() == 0) { return std::nullopt; }
  first.resize(first.find('\0'));

  StoredEvaluation stored{.format = FolderFormat::SubjectInTrials};
  std::optional<json::object> subject = parse_format1_subject(first);
  if (subject) {
    std::string trial;
    if (!std::getline(trials, trial) || trials.eof()) { return std::nullopt; }
  } else {
    subject = read_subject_file(folder);
    if (!subject) { return std::nullopt; }
    stored.format = subject->contains("format") ? FolderFormat::Current : FolderFormat::ExactKeys;
  }
  stored.version = text_at(*subject, "version").value_or("");
  if (const json::array* const models = (*subject)["models"].if_array()) {
    stored.nodes = models->size();
  }
  return stored;
}

}  // namespace murmur::eval
