#include "engine/gguf_check.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "platform/files.h"

namespace murmur::engine {
namespace {

/// Writes valid or invalid GGUF bytes field by field.
class Bytes {
 public:
  template <class Integer>
  Bytes& number(Integer value) {
    for (std::size_t i = 0; i < sizeof(value); ++i) {
      data_.push_back(static_cast<char>(static_cast<std::uint64_t>(value) >> (8 * i)));
    }
    return *this;
  }
  Bytes& text(const std::string& value) {
    number(std::uint64_t{value.size()});
    data_ += value;
    return *this;
  }
  Bytes& raw(const std::string& value) {
    data_ += value;
    return *this;
  }
  Bytes& pad(std::size_t alignment) {
    data_.resize((data_.size() + alignment - 1) / alignment * alignment);
    return *this;
  }
  [[nodiscard]] const std::string& data() const { return data_; }

 private:
  std::string data_;
};

Bytes head(std::uint64_t tensors, std::uint64_t entries, std::uint32_t version = 3) {
  return Bytes().raw("GGUF").number(version).number(tensors).number(entries);
}

Bytes& architecture(Bytes& bytes) {
  return bytes.text("general.architecture").number(8U).text("llama");
}

/// A small but complete model: six entries, one tensor of 2 x 32 values in Q8_0.
std::string valid_model() {
  Bytes bytes = head(1, 6);
  architecture(bytes);
  bytes.text("general.name").number(8U).text("Tiny");
  bytes.text("llama.context_length").number(4U).number(512U);
  bytes.text("llama.pooling_type").number(4U).number(3U);
  bytes.text("tokenizer.ggml.tokens").number(9U).number(8U).number(std::uint64_t{2});
  bytes.text("a").text("b");
  bytes.text("tokenizer.chat_template").number(8U).text("{{ messages }}");
  bytes.text("weight").number(2U).number(std::uint64_t{32}).number(std::uint64_t{2});
  bytes.number(8U).number(std::uint64_t{0}).pad(32).raw(std::string(68, 'x'));
  return bytes.data();
}

Result<GgufSummary> parse(const std::string& bytes) {
  std::istringstream in(bytes);
  return parse_gguf(in, bytes.size());
}

std::string complaint(const std::string& bytes) {
  const auto result = parse(bytes);
  return result ? "accepted" : result.error().message;
}

/// Returns the kind of accessory for a file with this text in its metadata.
std::string accessory_of(const std::string& key, const std::string& value,
                         std::uint64_t tensors = 1) {
  Bytes bytes = head(tensors, key == "general.architecture" ? 1 : 2);
  if (key != "general.architecture") { architecture(bytes); }
  bytes.text(key).number(8U).text(value);
  if (tensors == 1) {
    bytes.text("weight").number(1U).number(std::uint64_t{1}).number(0U).number(std::uint64_t{0});
    bytes.pad(32).raw("abcd");
  }
  const auto summary = parse(bytes.data());
  return summary ? summary->accessory : summary.error().message.text();
}

TEST(GgufCheck, DistinguishesAModelFromAnAccessory) {
  EXPECT_EQ(accessory_of("general.type", "model"), "");
  EXPECT_EQ(accessory_of("general.type", "mmproj"), "an image or sound projector");
  EXPECT_EQ(accessory_of("general.architecture", "clip"), "an image or sound projector");
  EXPECT_EQ(accessory_of("general.architecture", "clip", 0), "an image or sound projector");
  EXPECT_EQ(accessory_of("general.type", "adapter"), "a LoRA adapter");
  EXPECT_EQ(accessory_of("general.type", "imatrix"), "an importance matrix");
  EXPECT_EQ(accessory_of("general.architecture", "eagle3"), "a drafter");
  EXPECT_EQ(accessory_of("general.architecture", "dflash"), "a drafter");
  EXPECT_EQ(accessory_of("general.architecture", "gemma4-assistant"), "a drafter");
  EXPECT_EQ(accessory_of("general.name", "x", 0), "a vocabulary without a model");
}

/// Writes a model or a projector of this width, without tensors of any use.
void write_of_width(const std::filesystem::path& file, std::uint32_t width) {
  const bool projects = file.string().find("mmproj") != std::string::npos;
  Bytes bytes = head(1, 2);
  bytes.text("general.architecture").number(8U).text(projects ? "clip" : "llama");
  bytes.text(projects ? "clip.vision.projection_dim" : "llama.embedding_length");
  bytes.number(4U).number(width).text("weight").number(1U).number(std::uint64_t{8});
  bytes.number(0U).number(std::uint64_t{0}).pad(32).raw(std::string(32, '\0'));
  std::ofstream(file, std::ios::binary) << bytes.data();
}

TEST(GgufCheck, TakesAMakersProjectorOnlyIfItCanBeNoOtherModels) {
  const ScratchFolder scratch = ScratchFolder::make().value();
  const std::filesystem::path folder = scratch.path();
  const auto owl = [&] { return check_gguf((folder / "Owl-4B-Q4_K_M.gguf").string()).value(); };
  const std::string projector = (folder / "mmproj-F16.gguf").string();
  write_of_width(folder / "Owl-4B-Q4_K_M.gguf", 64);
  write_of_width(folder / "Owl-4B-Q8_0.gguf", 64);
  write_of_width(projector, 64);
  EXPECT_EQ(owl().projector, projector);

  write_of_width(projector, 128);
  EXPECT_EQ(owl().projector, "");
  EXPECT_EQ(owl().doubtful_projector, projector);

  write_of_width(projector, 64);
  write_of_width(folder / "Lark-4B-Q8_0.gguf", 64);
  EXPECT_EQ(owl().projector, "");
  EXPECT_EQ(owl().doubtful_projector, projector);

  std::filesystem::rename(projector, folder / "mmproj-Lark-4B-Q8_0.gguf");
  EXPECT_EQ(owl().projector + owl().doubtful_projector, "");
}

TEST(GgufCheck, RecognisesRecurrentLayersByTheirSizes) {
  for (const char* key :
       {"qwen35.ssm.state_size", "rwkv7.wkv.head_size", "lfm2.shortconv.l_cache"}) {
    Bytes bytes = head(0, 2);
    architecture(bytes).text(key).number(4U).number(3U);
    EXPECT_TRUE(parse(bytes.data()).value().is_recurrent) << key;
  }
  EXPECT_FALSE(parse(valid_model()).value().is_recurrent);
}

TEST(GgufCheck, KnowsTheMemoryOfTheModelAndOfAToken) {
  Bytes bytes = head(0, 5);
  bytes.text("llama.block_count").number(4U).number(24U);
  architecture(bytes).text("llama.embedding_length").number(4U).number(896U);
  bytes.text("llama.attention.head_count").number(4U).number(14U);
  bytes.text("llama.attention.head_count_kv").number(4U).number(2U);
  EXPECT_EQ(parse(bytes.data()).value().bytes_per_token, 12'288U);
  EXPECT_EQ(parse(valid_model()).value().bytes, 68U);
}

TEST(GgufCheck, RecognisesARerankerByItsPoolingOrItsClassifier) {
  Bytes pooled = head(0, 2);
  architecture(pooled).text("llama.pooling_type").number(4U).number(4U);
  EXPECT_TRUE(parse(pooled.data()).value().is_reranker);
  Bytes classifying = head(1, 1);
  architecture(classifying).text("cls.output.weight").number(1U).number(std::uint64_t{1});
  classifying.number(0U).number(std::uint64_t{0}).pad(32).raw("1234");
  EXPECT_TRUE(parse(classifying.data()).value().is_reranker);
  EXPECT_FALSE(parse(valid_model()).value().is_reranker);
}

TEST(GgufCheck, TheFirstFileOfASplitModelMayHaveNoTensors) {
  Bytes bytes = head(0, 2);
  architecture(bytes);
  bytes.text("split.count").number(2U).number(std::uint16_t{3});
  const auto summary = parse(bytes.data());
  ASSERT_TRUE(summary) << summary.error().message;
  EXPECT_EQ(summary->accessory, "");
}

TEST(GgufCheck, ReadsAModelsMetadata) {
  const auto summary = parse(valid_model());
  ASSERT_TRUE(summary.has_value()) << summary.error().message;
  EXPECT_EQ(summary->name, "Tiny");
  EXPECT_EQ(summary->architecture, "llama");
  EXPECT_EQ(summary->context_tokens, 512U);
  EXPECT_EQ(summary->pooling, Pooling::Last);
  EXPECT_TRUE(summary->has_chat_template);
}

TEST(GgufCheck, ReadsAModelsPromptTemplates) {
  Bytes bytes = head(0, 3);
  architecture(bytes);
  const std::string longer_than_other_texts(1000, 'a');
  bytes.text("murmur.aggregate_template").number(8U).text(longer_than_other_texts);
  bytes.text("murmur.select_template").number(8U).text("which?");
  const auto summary = parse(bytes.data());
  ASSERT_TRUE(summary.has_value()) << summary.error().message;
  EXPECT_EQ(summary->aggregate_template, longer_than_other_texts);
  EXPECT_EQ(summary->select_template, "which?");
}

TEST(GgufCheck, RefusesAPromptTemplateThatIsTooLong) {
  Bytes bytes = head(0, 2);
  architecture(bytes);
  bytes.text("murmur.select_template").number(8U).text(std::string(20'000, 'a'));
  EXPECT_NE(complaint(bytes.data()).find("murmur.select_template"), std::string::npos);
}

TEST(GgufCheck, RefusesEveryTruncation) {
  const std::string whole = valid_model();
  for (std::size_t length = 0; length < whole.size(); ++length) {
    const auto result = parse(whole.substr(0, length));
    ASSERT_FALSE(result.has_value()) << "of " << length << " bytes";
    const std::string expected = length < 4 ? "not a GGUF" : "is truncated";
    EXPECT_NE(result.error().message.find(expected), std::string::npos) << length;
  }
}

TEST(GgufCheck, SaysHowManyBytesAreMissing) {
  const std::string whole = valid_model();
  EXPECT_EQ(complaint(whole.substr(0, whole.size() - 1)),
            "is truncated: it has " + std::to_string(whole.size() - 1) + " bytes and needs " +
                std::to_string(whole.size()) + "; download it again");
}

TEST(GgufCheck, RefusesForeignFilesAndVersions) {
  EXPECT_NE(complaint("PK\3\4 and so on").find("not a GGUF model"), std::string::npos);
  EXPECT_NE(complaint(head(0, 0, 1).data()).find("GGUF version 1"), std::string::npos);
  EXPECT_NE(complaint(head(0, 0, 0x03000000).data()).find("little-endian"), std::string::npos);
}

TEST(GgufCheck, SurvivesHostileCountsAndLengths) {
  constexpr std::uint64_t kHuge = UINT64_MAX;
  EXPECT_NE(complaint(head(kHuge, 0).data()).find("impossible counts"), std::string::npos);
  EXPECT_NE(complaint(head(0, kHuge).data()).find("impossible counts"), std::string::npos);
  EXPECT_NE(complaint(head(0, 1).number(kHuge).data()).find("truncated"), std::string::npos);
  EXPECT_NE(complaint(head(0, 1).text("k").number(8U).number(kHuge).data()).find("truncated"),
            std::string::npos);
  Bytes array = head(0, 1).text("k").number(9U).number(10U).number(kHuge);
  EXPECT_NE(complaint(array.data()).find("array"), std::string::npos);
  Bytes strings = head(0, 1).text("k").number(9U).number(8U).number(std::uint64_t{1'000'000});
  EXPECT_NE(complaint(strings.data()).find("truncated"), std::string::npos);
}

TEST(GgufCheck, RefusesInvalidTypesAndShapes) {
  EXPECT_NE(complaint(head(0, 1).text("k").number(77U).data()).find("damaged"), std::string::npos);
  EXPECT_NE(complaint(head(0, 1).text("k").number(9U).number(9U).number(std::uint64_t{1}).data())
                .find("array"),
            std::string::npos);
  EXPECT_NE(complaint(head(1, 0).text("t").number(99U).data()).find("dimensions"),
            std::string::npos);
  Bytes shape = head(1, 0).text("t").number(2U);
  shape.number(UINT64_MAX).number(UINT64_MAX).number(0U).number(std::uint64_t{0});
  EXPECT_NE(complaint(shape.data()).find("tensor"), std::string::npos);
}

TEST(GgufCheck, RefusesATensorBeyondTheEndForAnyOffset) {
  Bytes bytes = head(1, 1);
  architecture(bytes).text("t").number(1U).number(std::uint64_t{4}).number(0U).number(UINT64_MAX);
  EXPECT_NE(complaint(bytes.data()).find("truncated"), std::string::npos);
}

TEST(GgufCheck, NamesAPathThatIsMissingOrNotAFile) {
  EXPECT_NE(check_gguf("/nowhere/x.gguf").error().message.find("/nowhere/x.gguf: no such file"),
            std::string::npos);
  EXPECT_NE(check_gguf("/tmp").error().message.find("/tmp: is not a file"), std::string::npos);
}

TEST(GgufCheck, ReadsAFileFromDisk) {
  const auto path = std::filesystem::temp_directory_path() /
                    ("murmur_gguf_check_" + std::to_string(::getpid()) + ".gguf");
  std::ofstream(path, std::ios::binary) << valid_model();
  const auto summary = check_gguf(path.string());
  std::filesystem::remove(path);
  ASSERT_TRUE(summary.has_value()) << summary.error().message;
  EXPECT_EQ(summary->name, "Tiny");
}

}  // namespace
}  // namespace murmur::engine
