#include "engine/gguf_check.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/say.h"

namespace murmur::engine {
namespace {

constexpr std::uint32_t kMagic = 0x46554747;  // "GGUF"
constexpr std::uint64_t kEntriesMax =
    65'536;  // metadata entries, and tensors; real models have 1,000
constexpr std::uint64_t kArrayMax = 1U << 24U;
constexpr std::uint32_t kDimensionsMax = 4;
constexpr std::uint64_t kAlignmentDefault = 32;
constexpr std::size_t kTextKept = 256;
constexpr std::size_t kSizesKept = 256;  // real models have some 30
constexpr std::size_t kTemplateMax = 16U << 10U;

enum ValueType : std::uint32_t { kUint16 = 2, kUint32 = 4, kString = 8, kArray = 9, kUint64 = 10 };

struct TensorType {
  std::uint32_t id;
  std::uint64_t values_per_block;
  std::uint64_t bytes_per_block;
};

/// ggml's tensor types by number (enum ggml_type). For types newer than this table, only the start
/// of the data is checked.
constexpr std::array<TensorType, 35> kTensorTypes = {{
    {0, 1, 4},      {1, 1, 2},      {2, 32, 18},   {3, 32, 20},    {6, 32, 22},    {7, 32, 24},
    {8, 32, 34},    {9, 32, 36},    {10, 256, 84}, {11, 256, 110}, {12, 256, 144}, {13, 256, 176},
    {14, 256, 210}, {15, 256, 292}, {16, 256, 66}, {17, 256, 74},  {18, 256, 98},  {19, 256, 50},
    {20, 32, 18},   {21, 256, 110}, {22, 256, 82}, {23, 256, 136}, {24, 1, 1},     {25, 1, 2},
    {26, 1, 4},     {27, 1, 8},     {28, 1, 8},    {29, 256, 56},  {30, 1, 2},     {34, 256, 54},
    {35, 256, 66},  {39, 32, 17},   {40, 64, 36},  {41, 128, 18},  {42, 64, 18},
}};

/// Returns a tensor's size in bytes; saturates, because the file's dimensions may be arbitrary.
std::uint64_t tensor_bytes(std::uint32_t type, std::uint64_t values) {
  const auto* const found = std::ranges::find(kTensorTypes, type, &TensorType::id);
  if (found == kTensorTypes.end()) { return 0; }
  std::uint64_t bytes = 0;
  const std::uint64_t blocks = values / found->values_per_block;
  const bool over = __builtin_mul_overflow(blocks, found->bytes_per_block, &bytes);
  return over ? UINT64_MAX : bytes;
}

std::uint64_t saturating_sum(std::uint64_t a, std::uint64_t b) {
  return a > UINT64_MAX - b ? UINT64_MAX : a + b;
}

Error damaged(const char* what) { return Error{say("model_damaged", what)}; }

Error truncated(std::uint64_t size, std::uint64_t needed) {
  return Error{needed == 0 ? say("model_head_truncated", size)
                           : say("model_truncated", size, needed)};
}

Error too_long(const std::string& key) {
  return Error{"has more than " + std::to_string(kTemplateMax) + " bytes in " + key +
               "; give the model a shorter template"};
}

/// Recognises a file that only supplements a model by its metadata; empty: a model.
struct AccessoryKind {
  std::string_view said;  ///< value of general.type or general.architecture
  std::string_view name;
};
constexpr std::array<AccessoryKind, 7> kAccessories{{{"mmproj", "an image or sound projector"},
                                                     {"clip", "an image or sound projector"},
                                                     {"adapter", "a LoRA adapter"},
                                                     {"imatrix", "an importance matrix"},
                                                     {"eagle3", "a drafter"},
                                                     {"dflash", "a drafter"},
                                                     {"gemma4-assistant", "a drafter"}}};

/// Returns whether a key of the metadata gives a size of recurrent layers.
bool is_about_recurrent_layers(std::string_view key) {
  // The last two are hybrid architectures that have no key of their own for it.
  constexpr std::array<std::string_view, 6> kMarks{".ssm.", ".wkv.",      ".shortconv.",
                                                   ".kda.", "deepseek4.", "minimax-01."};
  return std::ranges::any_of(kMarks, [key](auto mark) { return key.find(mark) != key.npos; });
}

/// Parses the head of a file in one pass.
class HeadParser {
 public:
  HeadParser(std::istream& in, std::uint64_t size) : reader_(in, size), size_(size) {}

  Result<GgufSummary> run() {
    if (auto counted = read_counts(); !counted) { return counted.error(); }
    for (std::uint64_t i = 0; i < entries_; ++i) {
      if (auto read = read_entry(); !read) { return read.error(); }
    }
    for (std::uint64_t i = 0; i < tensors_; ++i) {
      if (auto read = read_tensor(); !read) { return read.error(); }
    }
    return check_end();
  }

 private:
  Result<void> read_counts() {
    const auto magic = reader_.number<std::uint32_t>();
    if (magic != kMagic) { return Error{say("model_not_gguf")}; }
    const auto version = reader_.number<std::uint32_t>();
    tensors_ = reader_.number<std::uint64_t>();
    entries_ = reader_.number<std::uint64_t>();
    if (reader_.failed()) { return truncated(size_, 0); }
    if (version < 2 || version > 3) {
      return Error{
          "has GGUF version " + std::to_string(version) +
          ", but only versions 2 and 3 (little-endian) are supported; convert the model again"};
    }
    if (entries_ > kEntriesMax || tensors_ > kEntriesMax) { return damaged("impossible counts"); }
    return {};
  }

  Result<void> read_entry() {
    const std::string key = reader_.string(kTextKept);
    const auto type = reader_.number<std::uint32_t>();
    if (reader_.failed()) { return truncated(size_, 0); }
    if (key == "general.sampling.temp") { summary_.has_temperature = true; }
    if (type == kString) {
      const bool is_template = key.starts_with("murmur.");
      std::string text = reader_.string(is_template ? kTemplateMax + 1 : kTextKept);
      if (is_template && text.size() > kTemplateMax) { return too_long(key); }
      keep_text(key, std::move(text));
    } else if (type == kUint32 || type == kUint64) {
      keep_number(
          key, type == kUint32 ? reader_.number<std::uint32_t>() : reader_.number<std::uint64_t>());
    } else if (type == kArray) {
      return skip_array();
    } else if (gguf_value_bytes(type) > 0) {
      if (key == "split.count" && type == kUint16) {
        files_ = reader_.number<std::uint16_t>();
      } else {
        reader_.skip(gguf_value_bytes(type));
      }
    } else {
      return damaged("unknown type of metadata");
    }
    if (reader_.failed()) { return truncated(size_, 0); }
    return {};
  }

  Result<void> skip_array() {
    const auto type = reader_.number<std::uint32_t>();
    const auto count = reader_.number<std::uint64_t>();
    if (reader_.failed()) { return truncated(size_, 0); }
    if (count > kArrayMax) { return damaged("impossible length of an array"); }
    if (type == kString) {
      for (std::uint64_t i = 0; i < count && !reader_.failed(); ++i) {
        reader_.skip(reader_.number<std::uint64_t>());
      }
    } else if (gguf_value_bytes(type) > 0) {
      reader_.skip(count * gguf_value_bytes(type));
    } else {
      return damaged("unknown type of array");
    }
    if (reader_.failed()) { return truncated(size_, 0); }
    return {};
  }

  Result<void> read_tensor() {
    const std::string name = reader_.string(kTextKept);
    has_classifier_ = has_classifier_ || name == "cls.weight" || name == "cls.output.weight";
    const auto dimensions = reader_.number<std::uint32_t>();
    if (!reader_.failed() && dimensions > kDimensionsMax) { return damaged("too many dimensions"); }
    std::uint64_t values = 1;
    std::uint64_t rows = 1;
    for (std::uint32_t i = 0; i < dimensions; ++i) {
      const auto length = reader_.number<std::uint64_t>();
      if (i == 1) { rows = length; }
      if (__builtin_mul_overflow(values, length, &values)) {
        return damaged("impossible size of a tensor");
      }
    }
    const auto type = reader_.number<std::uint32_t>();
    const auto offset = reader_.number<std::uint64_t>();
    if (reader_.failed()) { return truncated(size_, 0); }
    summary_.parameters = saturating_sum(summary_.parameters, values);
    data_bytes_ = std::max(data_bytes_, saturating_sum(offset, tensor_bytes(type, values)));
    summary_.tensors.push_back({name, type, rows, tensor_bytes(type, values)});
    return {};
  }

  [[nodiscard]] std::string accessory() const {
    for (const std::string& said : {type_, summary_.architecture}) {
      const auto* const kind = std::ranges::find(kAccessories, said, &AccessoryKind::said);
      if (kind != kAccessories.end()) { return std::string(kind->name); }
    }
    // The first file of a split model may have no tensors.
    return tensors_ == 0 && files_ < 2 ? "a vocabulary without a model" : "";
  }

  Result<GgufSummary> check_end() {
    summary_.accessory = accessory();
    // Only the first of several files describes the model.
    if (summary_.architecture.empty() && summary_.accessory.empty() && files_ < 2) {
      return damaged("no general.architecture");
    }
    if (alignment_ == 0 || alignment_ > (1U << 20U)) { return damaged("impossible alignment"); }
    summary_.is_reranker =
        summary_.pooling == Pooling::Rank || (summary_.pooling == Pooling::None && has_classifier_);
    summary_.context_tokens = size_of(".context_length");
    summary_.bytes = std::min(data_bytes_, size_) * files_;
    note_shape();
    const std::uint64_t data_begin =
        (reader_.position() + alignment_ - 1) / alignment_ * alignment_;
    const std::uint64_t needed =
        tensors_ == 0 ? reader_.position() : saturating_sum(data_begin, data_bytes_);
    if (needed > size_) { return truncated(size_, needed); }
    return summary_;
  }

  void note_shape() {
    summary_.files = files_;
    summary_.layers = size_of(".block_count");
    summary_.width = size_of(".embedding_length", size_of(".vision.projection_dim"));
    summary_.state_bytes = size_of(".ssm.inner_size") * sizeof(float) *
                           (size_of(".ssm.state_size") + size_of(".ssm.conv_kernel"));
    summary_.layers_sharing = size_of(".attention.shared_kv_layers");
    summary_.has_sliding_window = size_of(".attention.sliding_window") > 0;
    const std::uint64_t heads = std::max<std::uint64_t>(1, size_of(".attention.head_count"));
    const auto values_of_head = [&](std::uint64_t width) {
      return size_of(".attention.key_length", width / heads) +
             size_of(".attention.value_length", width / heads);
    };
    summary_.bytes_per_token = summary_.layers * size_of(".attention.head_count_kv", heads) *
                               values_of_head(size_of(".embedding_length")) * 2;
    summary_.head_size = std::gcd(size_of(".attention.key_length", summary_.width / heads),
                                  size_of(".attention.value_length", summary_.width / heads));
    summary_.attention = heads * values_of_head(summary_.width);
    // Between a sixth and half of the layers then see the whole context.
    if (summary_.has_sliding_window) { summary_.attention /= 4; }
    if (const std::uint64_t experts = size_of(".expert_count"); experts > 0) {
      const std::uint64_t used = std::min(experts, size_of(".expert_used_count", experts));
      summary_.share_of_experts = static_cast<double>(used) / static_cast<double>(experts);
    }
  }

  void keep_text(const std::string& key, std::string text) {
    if (key == "general.type") {
      type_ = std::move(text);
    } else if (key == "general.name") {
      summary_.name = std::move(text);
    } else if (key == "general.architecture") {
      summary_.architecture = std::move(text);
    } else if (key == "tokenizer.chat_template") {
      summary_.has_chat_template = true;
    } else if (key == "murmur.aggregate_template") {
      summary_.aggregate_template = std::move(text);
    } else if (key == "murmur.select_template") {
      summary_.select_template = std::move(text);
    }
  }

  void keep_number(const std::string& key, std::uint64_t number) {
    if (key == "general.alignment") { alignment_ = number; }
    if (key == "general.file_type") { summary_.file_type = number; }
    if (number > 0 && is_about_recurrent_layers(key)) { summary_.is_recurrent = true; }
    if (key.ends_with(".pooling_type") && number <= static_cast<std::uint64_t>(Pooling::Rank)) {
      summary_.pooling = static_cast<Pooling>(number);
    }
    // The key begins with the architecture's name, which may come later in the file.
    if (sizes_.size() < kSizesKept) { sizes_.emplace(key, number); }
  }

  /// Returns a number of the model's architecture, or `otherwise` if the file does not have it.
  [[nodiscard]] std::uint64_t size_of(const char* suffix, std::uint64_t otherwise = 0) const {
    const auto found = sizes_.find(summary_.architecture + suffix);
    return found == sizes_.end() ? otherwise : found->second;
  }

  GgufReader reader_;
  std::uint64_t size_;
  std::uint64_t entries_ = 0;
  std::uint64_t tensors_ = 0;
  std::uint64_t alignment_ = kAlignmentDefault;
  std::uint64_t files_ = 1;       // parts of a split model
  std::string type_;              // general.type
  std::uint64_t data_bytes_ = 0;  // from the start of the data to the end of the last tensor
  std::map<std::string, std::uint64_t> sizes_;
  bool has_classifier_ = false;
  GgufSummary summary_;
};

/// Returns what is wrong with `path` before its content is read.
std::optional<Error> obstacle(const std::string& path) {
  std::error_code error;
  const auto status = std::filesystem::status(path, error);
  if (status.type() == std::filesystem::file_type::not_found) {
    return Error{path + ": no such file; give the path of a model in GGUF format"};
  }
  if (error) { return Error{path + ": cannot be read: " + error.message()}; }
  if (status.type() != std::filesystem::file_type::regular) {
    return Error{path + ": is not a file; give the path of a model in GGUF format"};
  }
  return std::nullopt;
}

/// Looks for a projector under any name with "mmproj", as makers give them. It counts if it has the
/// model's width, and the folder has no other model than this one in other quants.
void find_makers_projector(const std::filesystem::path& model, GgufSummary& summary) {
  const std::string stem = model.stem().string().substr(0, model.stem().string().find("-00001-"));
  const std::string family = stem.substr(0, stem.find_last_of("-."));
  std::set<std::filesystem::path> projectors;
  bool is_alone = true;
  std::error_code error;
  for (std::filesystem::directory_iterator it(model.parent_path(), error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = it->path().filename().string();
    if (!name.ends_with(".gguf")) { continue; }
    const bool projects = name.find("mmproj") != std::string::npos;
    is_alone = is_alone && (projects || name.starts_with(family));
    if (projects && it->path() != model) { projectors.insert(it->path()); }
  }
  for (const std::filesystem::path& file : projectors) {
    const std::string name = file.filename().string();
    const bool is_anothers =
        name.starts_with(kProjectorPrefix) &&
        exists(file.parent_path() / name.substr(kProjectorPrefix.size()), error);
    if (is_anothers && !is_alone) { continue; }
    std::ifstream in(file, std::ios::binary);
    const auto head = HeadParser(in, file_size(file, error)).run();
    if (!head) { continue; }
    const bool is_certain = is_alone && !is_anothers && head->width == summary.width;
    (is_certain ? summary.projector : summary.doubtful_projector) = file.string();
    if (is_certain) { return; }
  }
}

/// Looks beside the model, and beside each file on the way of its links.
void find_projector(const std::filesystem::path& model, GgufSummary& summary) {
  std::error_code error;
  std::vector way{absolute(model, error)};
  while (is_symlink(way.back(), error)) {  // the file was opened, so the links end
    way.push_back(way.back().parent_path() / read_symlink(way.back(), error));
  }
  for (std::filesystem::path file : way) {
    const std::string stem = file.stem().string();
    file.replace_filename(projector_file(stem.substr(0, stem.rfind("-00001-of-"))));
    if (summary.projector.empty() && exists(file, error)) { summary.projector = file.string(); }
  }
  for (const std::filesystem::path& file : way) {
    if (summary.projector.empty()) { find_makers_projector(file, summary); }
  }
  const std::uint64_t bytes = std::filesystem::file_size(summary.projector, error);
  summary.projector_bytes = error ? 0 : bytes;
}

}  // namespace

Result<GgufSummary> parse_gguf(std::istream& in, std::uint64_t size) {
  return HeadParser(in, size).run();
}

Result<GgufSummary> check_gguf(const std::string& path) {
  if (auto error = obstacle(path)) { return *error; }
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    return Error{path + ": cannot be read: " + std::generic_category().message(errno) +
                 "; check its permissions"};
  }
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(path, error);
  if (error) { return Error{path + ": cannot be read: " + error.message()}; }
  auto summary = parse_gguf(in, size);
  if (!summary) { return Error{say("file_refused", path, summary.error().message)}; }
  find_projector(path, *summary);
  return summary;
}

std::string GgufReader::string(std::size_t bytes_max) {
  const auto length = number<std::uint64_t>();
  if (failed_ || length > size_ - position_) {
    failed_ = true;
    return {};
  }
  std::string text(static_cast<std::size_t>(std::min<std::uint64_t>(length, bytes_max)), '\0');
  if (!take(text.size())) { return {}; }
  in_.read(text.data(), static_cast<std::streamsize>(text.size()));
  failed_ = !in_;
  skip(length - text.size());
  return text;
}

void GgufReader::skip(std::uint64_t bytes) {
  if (bytes == 0 || !take(bytes)) { return; }
  // Read over short distances instead of seeking: a seek would drop the stream's buffer, and a
  // vocabulary has 100,000 strings.
  constexpr std::uint64_t kReadInstead = 4096;
  if (bytes <= kReadInstead) {
    in_.ignore(static_cast<std::streamsize>(bytes));
  } else {
    in_.seekg(static_cast<std::streamoff>(bytes), std::ios::cur);
  }
  failed_ = !in_;
}

}  // namespace murmur::engine
