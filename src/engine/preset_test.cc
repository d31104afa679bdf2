#include "engine/preset.h"

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

namespace murmur::engine {
namespace {

boost::json::value with_tutor(const std::string& body, bool is_default = false) {
  constexpr const char* kTutor =
      R"({"system":"Teach.","options":{"temperature":0.2,"stop":["x"],"num_predict":9,"num_ctx":8}})";
  return boost::json::parse(with_preset(body, kTutor, is_default));
}

TEST(Preset, FillsWhatARequestLeavesOpen) {
  EXPECT_EQ(with_tutor(R"({"messages":[{"role":"user","content":"Hi"}],"temperature":0.7})", true),
            boost::json::parse(R"({"temperature":0.2,"stop":["x"],"max_tokens":9,"messages":[
                {"role":"system","content":"Teach."},{"role":"user","content":"Hi"}]})"));
}

TEST(Preset, LeavesWhatARequestSets) {
  const std::string body =
      R"({"messages":[{"role":"system","content":"Own."}],"temperature":1,"stop":[],"max_tokens":3})";
  EXPECT_EQ(with_tutor(body), boost::json::parse(body));
}

TEST(Preset, IsTheSameForAllFilesOfAModel) {
  for (const char* file : {"a-1.5b.gguf", "mmproj-a-1.5b.gguf", "a-1.5b-00002-of-00003.gguf"}) {
    EXPECT_EQ(preset_path(file), "a-1.5b.link.json");
  }
}

}  // namespace
}  // namespace murmur::engine
