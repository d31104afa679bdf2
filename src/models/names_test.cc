#include "models/names.h"

#include <gtest/gtest.h>

namespace murmur::models {
namespace {

TEST(ModelNames, ASplitFilesNameHasItsIndexAndCount) {
  const auto split = split_name("big-Q4_K_M-00002-of-00003.gguf");
  ASSERT_TRUE(split);
  EXPECT_EQ(split->stem, "big-Q4_K_M");
  EXPECT_EQ(split->index, 2U);
  EXPECT_EQ(split->count, 3U);
  EXPECT_EQ(split_file(split->stem, 3, 3), "big-Q4_K_M-00003-of-00003.gguf");
}

TEST(ModelNames, OtherFilesAreWholeModels) {
  for (const char* const whole :
       {"x.gguf", "x-00004-of-00003.gguf", "x-00000-of-00003.gguf", "x-2-of-3.gguf",
        "-00001-of-00002.gguf", "x-00001-of-00002", "x-0000a-of-00002.gguf"}) {
    EXPECT_FALSE(split_name(whole)) << whole;
  }
  EXPECT_EQ(stem_of("x.GGUF"), "x");
  EXPECT_EQ(stem_of("x-00001-of-00002.gguf"), "x");
}

TEST(ModelNames, ContainTheQuant) {
  EXPECT_EQ(quant_of("qwen2.5-1.5b-instruct-q4_k_m"), "Q4_K_M");
  EXPECT_EQ(quant_of("Qwen3-0.6B-Q8_0"), "Q8_0");
  EXPECT_EQ(quant_of("Llama-3.2-1B-Instruct-IQ3_M"), "IQ3_M");
  EXPECT_EQ(quant_of("Qwen3-4B-UD-Q4_K_XL"), "UD-Q4_K_XL");
  EXPECT_EQ(quant_of("model.Q5_K_S"), "Q5_K_S");
  EXPECT_EQ(quant_of("some_model_Q4_0"), "Q4_0");
  EXPECT_EQ(quant_of("gemma-3-1b-it-BF16"), "BF16");
  EXPECT_EQ(quant_of("gpt-oss-20b-mxfp4"), "MXFP4");
  EXPECT_EQ(quant_of("tiny-1"), "");
  EXPECT_EQ(quant_of("Qwen3"), "");
}

TEST(ModelNames, AServersPathMustStayInsideItsFolder) {
  for (const char* const bad : {"", "/etc/passwd", "../x.gguf", "a/../../x.gguf", "a//b", "a/",
                                "..\\x.gguf", "a\nb.gguf", "./x", "."}) {
    EXPECT_FALSE(is_safe_path(bad)) << bad;
  }
  for (const char* const good : {"x.gguf", "Q8_0/x y (1).gguf", "a/..b"}) {
    EXPECT_TRUE(is_safe_path(good)) << good;
  }
}

TEST(ModelNames, NeedNoQuotes) {
  EXPECT_TRUE(is_model_name("qwen2.5-1.5b_q4+x"));
  for (const char* const bad : {"", ".hidden", "-flag", "a b", "a/b", "a;b", "naïve"}) {
    EXPECT_FALSE(is_model_name(bad)) << bad;
  }
  EXPECT_EQ(model_name("My Model (v2)"), "My_Model__v2_");
  EXPECT_EQ(model_name("..x"), "x");
  EXPECT_EQ(model_name("./-"), "model");
  EXPECT_TRUE(is_model_name(model_name(std::string(500, 'x'))));
}

std::string hub(std::string_view text) {
  const auto reference = parse_reference(text);
  if (!reference) { return "refused"; }
  const auto* const read = std::get_if<HubReference>(&*reference);
  return read == nullptr ? "a file" : read->repo + " " + read->quant;
}

TEST(Reference, IsARepositoryWithOrWithoutAQuant) {
  EXPECT_EQ(hub("Qwen/Qwen3-0.6B-GGUF"), "Qwen/Qwen3-0.6B-GGUF ");
  EXPECT_EQ(hub("Qwen/Qwen3-0.6B-GGUF:Q8_0"), "Qwen/Qwen3-0.6B-GGUF Q8_0");
}

TEST(Reference, MayBeTheAddressOfARepositorysPage) {
  for (const char* const page :
       {"https://huggingface.co/Qwen/Qwen3-0.6B-GGUF", "huggingface.co/Qwen/Qwen3-0.6B-GGUF/",
        "hf.co/Qwen/Qwen3-0.6B-GGUF", "https://www.huggingface.co/Qwen/Qwen3-0.6B-GGUF/tree/main",
        "https://huggingface.co/Qwen/Qwen3-0.6B-GGUF?show_file_info=x.gguf"}) {
    EXPECT_EQ(hub(page), "Qwen/Qwen3-0.6B-GGUF ") << page;
  }
  EXPECT_EQ(hub("hf.co/Qwen/Qwen3-0.6B-GGUF:Q8_0"), "Qwen/Qwen3-0.6B-GGUF Q8_0");
  EXPECT_EQ(hub("https://huggingface.co/Qwen/Qwen3-0.6B-GGUF/blob/main/x.gguf"), "a file");
  EXPECT_EQ(hub("https://elsewhere.example/Qwen/Qwen3-0.6B-GGUF"), "refused");
}

TEST(Reference, MayBeAShortName) {
  EXPECT_EQ(hub("Qwen3-0.6b"), "Qwen/Qwen3-0.6B-GGUF Q8_0");
  EXPECT_EQ(hub("llama-3.2-1b-instruct:Q8_0"), "bartowski/Llama-3.2-1B-Instruct-GGUF Q8_0");
}

TEST(Reference, MayHaveItsSizeAsATag) {
  for (const auto& [tagged, name] : {std::pair{"qwen3.5:4b", "qwen3.5-4b"},
                                     {"Qwen3:4B", "qwen3-4b"},
                                     {"qwen3:30b", "qwen3-30b-a3b"},
                                     {"qwen3:30b-a3b", "qwen3-30b-a3b"},
                                     {"llama3.2:1b", "llama-3.2-1b-instruct"},
                                     {"gemma4:e2b", "gemma-4-e2b-it"},
                                     {"granite3.3:8b", "granite-3.3-8b"},
                                     {"qwen3.5:4b-q8_0", "qwen3.5-4b:q8_0"},
                                     {"qwen2.5:3b-instruct-q4_0", "qwen2.5-3b-instruct:q4_0"}}) {
    EXPECT_NE(hub(tagged), "refused") << tagged;
    EXPECT_EQ(hub(tagged), hub(name));
  }
  for (const char* const other : {"qwen3:1b", "qwen:34b", "qwen3:4b-instruct", "qwen3:4b-thinking",
                                  "qwen3.5", "qwen3.5:", "gemma3:1b-pt"}) {
    EXPECT_EQ(hub(other), "refused") << other;
  }
}

TEST(Reference, MayBeTheUrlOfAFile) {
  const auto reference = parse_reference("https://h/a/x.gguf?download=true");
  ASSERT_TRUE(reference);
  EXPECT_EQ(std::get<FileReference>(*reference).url, "https://h/a/x.gguf?download=true");
}

TEST(Reference, AnythingElseIsRefused) {
  for (const char* const bad : {"", "no-such-name", "a/b/c", "a/", "/b", "../x", "a/..",
                                "a/b:", "qwen3-0.6b:", "https://h/page.html", "https://h/",
                                "ftp://h/x.gguf", "a b/c", "https://h/.gguf"}) {
    EXPECT_EQ(hub(bad), "refused") << bad;
  }
}

}  // namespace
}  // namespace murmur::models
