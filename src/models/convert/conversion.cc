#include "models/convert/conversion.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <utility>

#include "base/numbers.h"
#include "engine/child_process.h"
#include "platform/process.h"

namespace murmur::models {
namespace {

void discard_part(const std::string& path) {
  if (auto part = PartFile::open(path)) { part->discard(); }
}

}  // namespace

Conversion::Conversion(const Store& store, const PullPlan& plan, Watch watch)
    : store_(store),
      plan_(plan),
      watch_(std::move(watch)),
      path_(store.path_of(plan.manifest.name + ".gguf")),
      unrounded_path_(path_ + ".unrounded") {
  checkpoint_.name = plan.manifest.name;
  for (const PlannedFile& file : plan.files) {
    checkpoint_.paths[file.source] =
        plan.folder.empty() ? store.path_of(file.name) + ".part" : plan.folder + "/" + file.source;
  }
}

std::string Conversion::version() const {
  return plan_.manifest.source() + "@" + plan_.manifest.revision;
}

bool Conversion::needs_checkpoint() const {
  auto part = PartFile::open(unrounded_path_);
  if (!part) { return true; }
  if (part->origin().source == version() && part->origin().bytes == part->bytes()) { return false; }
  part->discard();
  return true;
}

Result<void> Conversion::read_config() {
  const auto text = checkpoint_.read(kConfigFile);
  if (!text) { return refuse(text.error()); }
  if (ChatModel::is_named_in(*text)) { return {}; }
  const auto config = parse_encoder_config(*text);
  if (!config) { return refuse(config.error()); }
  if (config->pooling != engine::Pooling::Rank && !checkpoint_.paths.contains(kPoolingFile)) {
    return refuse({"it has no " + std::string(kPoolingFile)});
  }
  if (plan_.manifest.quant != kEncoderQuant) {
    return refuse({"such a model is only converted to " + std::string(kEncoderQuant)});
  }
  encoder_ = *config;
  return {};
}

Result<void> Conversion::prepare() {
  if (encoder_) { return {}; }
  auto model = ChatModel::describe(checkpoint_);
  if (!model) { return refuse(model.error()); }
  chat_model_ = *std::move(model);
  // The unrounded file lies beside the download, and later beside the result.
  const std::uint64_t weights = plan_.bytes().value_or(0);
  std::uint64_t needed = 2 * weights;
  for (const UnfinishedModel& kept : store_.unfinished()) {
    if (kept.name == plan_.manifest.name) { needed -= std::min(kept.bytes, weights); }
  }
  return room_for(store_, needed);
}

Result<ManifestFile> Conversion::convert() {
  Result<void> done;
  if (encoder_ || chat_model_) { done = write_part(encoder_ ? path_ : unrounded_path_); }
  if (done && !encoder_) {
    discard_sources();
    done = quantise();
  }
  if (done) { return finish(); }
  discard_part(path_);
  return done.error();
}

Result<void> Conversion::write_part(const std::string& path) {
  auto part = PartFile::open(path);
  if (!part) { return part.error(); }
  Result<void> written = part->restart();
  if (!written) { return written; }
  const auto whole = static_cast<double>(plan_.bytes().value_or(1));
  const WriteBytes write = [&](std::string_view bytes) {
    const double share = std::min(1.0, static_cast<double>(part->bytes()) / whole);
    const bool goes_on = watch_(PullProgress::Step::Converting, share);
    written = goes_on ? part->append(bytes) : Result<void>(Error{"stopped"});
    return written;
  };
  Result<void> converted;
  if (encoder_) { converted = convert_encoder(checkpoint_, *encoder_, write); }
  if (chat_model_) { converted = chat_model_->convert(checkpoint_, write); }
  if (!converted) {
    part->discard();
    // After a stop or a full disk, the next pull needs the download.
    return written ? refuse(converted.error()) : written.error();
  }
  if (const auto synced = part->finish(); !synced) { return synced.error(); }
  return part->set_origin({.source = version(), .bytes = part->bytes()});
}

Result<void> Conversion::quantise() {
  boost::asio::io_context context;
  double share = 0;
  std::string complaint;
  std::optional<engine::ChildExit> exit;
  const auto on_line = [&](const std::string& line) {
    const auto number = as_number<double>(line);
    share = number.value_or(share);
    if (!number) { complaint = line; }
  };
  const auto child =
      engine::ChildProcess::start(context.get_executor(),
                                  {.program = platform::program_to_restart(),
                                   .arguments = {"engine", "--quantise", unrounded_path_ + ".part",
                                                 path_ + ".part", plan_.manifest.quant}},
                                  {on_line, [&](const engine::ChildExit& end) { exit = end; }});
  if (!child) { return child.error(); }
  while (!exit) {
    if (!watch_(PullProgress::Step::Quantising, share)) { return Error{"stopped"}; }
    context.run_for(std::chrono::milliseconds(100));
  }
  if (!exit->by_signal && exit->number == 0) { return {}; }
  if (auto room = room_for(store_, 1U << 20U); !room) { return room; }
  return Error{"cannot quantise " + checkpoint_.name + ": " +
               (complaint.empty() ? engine::to_string(*exit) : complaint) +
               "; the same command tries again, and murmur rm deletes what is kept"};
}

Result<ManifestFile> Conversion::finish() {
  auto part = PartFile::open(path_);
  if (!part) { return part.error(); }
  const auto hashed = part->hash_kept([this] { return watch_(PullProgress::Step::Finishing, 1); });
  if (!hashed) { return hashed.error(); }
  const auto hash = part->finish();
  if (!hash) { return hash.error(); }
  if (const auto whole = part->become_whole(); !whole) { return whole.error(); }
  discard_sources();
  discard_part(unrounded_path_);
  return ManifestFile{checkpoint_.name + ".gguf", part->bytes(), *hash};
}

Error Conversion::refuse(const Error& why) {
  discard_sources();
  return Error{
      (plan_.folder.empty() ? plan_.manifest.repo : plan_.folder) +
      " has no GGUF model, and is not a Llama, a SmolLM3, a Granite, a cross-encoder or an "
      "embedding model that can be converted: " +
      why.message + "; look for a repository with GGUF in its name"};
}

void Conversion::discard_sources() {
  for (const PlannedFile& file : plan_.files) { discard_part(store_.path_of(file.name)); }
}

}  // namespace murmur::models
