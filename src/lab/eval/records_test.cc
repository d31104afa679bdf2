#include "lab/eval/records.h"

#include <gtest/gtest.h>

namespace murmur::eval {
namespace {

TEST(Records, AreCommaSeparatedValues) {
  Record record{.question = "a, \"b\"",
                .skill = "sums",
                .setting = {moa::Strategy::kBest, 1, 3},
                .node = "node-1",
                .model = "qwen"};
  record.right = true;
  record.path = "vote";
  record.latency_s = 1.5;
  record.texts = 4;
  record.tokens = 80;
  EXPECT_EQ(to_csv({record, {.question = "c"}}),
            "question,skill,plan,layers,fan_out,node,model,repeat,right,path,latency_s,"
            "texts,tokens,samples,aggregator\n"
            "\"a, \"\"b\"\"\",sums,best,1,3,node-1,qwen,0,true,vote,1.5,4,80,0,own\n"
            "c,,auto,0,0,,,0,,,,0,0,0,own\n");
}

TEST(Records, TextsDoNotBecomeFormulas) {
  const std::string csv = to_csv({{.question = "=1+1", .skill = "@a", .model = " +b\x1b"},
                                  {.question = "-5", .skill = "-5+A1", .model = "a;=1"}});
  EXPECT_EQ(csv.substr(csv.find('\n') + 1),
            "'=1+1,'@a,auto,0,0,,' +b?,0,,,,0,0,0,own\n"
            "-5,'-5+A1,auto,0,0,,\"a;=1\",0,,,,0,0,0,own\n");
}

}  // namespace
}  // namespace murmur::eval
