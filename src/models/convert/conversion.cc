#include "models/convert/conversion.h"

#include <utility>

#include "platform/read_file.h"

namespace murmur::models {
namespace {

constexpr std::size_t kEncoderConfigBytesMax = 1U << 20U;
constexpr std::size_t kTokenizerBytesMax = 64U << 20U;

}  // namespace

Conversion::Conversion(const Store& store, const PullPlan& plan)
    : repo_(plan.manifest.repo),
      path_(store.path_of(plan.manifest.name + ".gguf")) {
  for (const PlannedFile& file : plan.files) { sources_.push_back(store.path_of(file.name)); }
  checkpoint_.name = plan.manifest.name;
  checkpoint_.weights_path = sources_.at(2) + ".part";
}

Result<void> Conversion::read_config() {
  const auto text = read_file(sources_.at(0) + ".part", kEncoderConfigBytesMax);
  if (!text) { return refuse(text.error()); }
  const auto config = parse_encoder_config(*text);
  if (!config) { return refuse(config.error()); }
  checkpoint_.config = *config;
  return {};
}

Result<ManifestFile> Conversion::convert(const std::function<bool()>& go_on) {
  auto tokenizer = read_file(sources_.at(1) + ".part", kTokenizerBytesMax);
  if (!tokenizer) { return refuse(tokenizer.error()); }
  checkpoint_.tokenizer = *std::move(tokenizer);
  auto part = PartFile::open(path_);
  if (!part) { return part.error(); }
  if (const auto written = write_into(*part, go_on); !written) {
    part->discard();
    return written.error();
  }
  const auto hash = part->finish();
  if (!hash) { return hash.error(); }
  if (const auto whole = part->become_whole(); !whole) { return whole.error(); }
  discard_sources();
  return ManifestFile{checkpoint_.name + ".gguf", part->bytes(), *hash};
}

Result<void> Conversion::write_into(PartFile& part, const std::function<bool()>& go_on) {
  Result<void> written = part.restart();
  if (!written) { return written; }
  const auto converted = convert_cross_encoder(checkpoint_, [&](std::string_view bytes) {
    written = go_on() ? part.append(bytes) : Result<void>(Error{"stopped"});
    return written;
  });
  // After a stop or a full disk, the next pull needs the parts.
  if (converted || !written) { return written; }
  return refuse(converted.error());
}

Error Conversion::refuse(const Error& why) {
  discard_sources();
  return Error{repo_ + " has no GGUF model, and is not a cross-encoder that can be converted: " +
               why.message + "; look for a repository with GGUF in its name"};
}

void Conversion::discard_sources() {
  for (const std::string& source : sources_) {
    if (auto part = PartFile::open(source)) { part->discard(); }
  }
}

}  // namespace murmur::models
