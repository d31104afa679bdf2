#include "lab/commands/eval/eval_command.h"

#include <gtest/gtest.h>

namespace murmur::study {
namespace {

TEST(Hardware, NamesTheProcessorAndItsCores) {
  EXPECT_EQ(processor_in("processor\t: 0\nmodel name\t: Some  CPU @ 2GHz\nflags : fpu\n"),
            "Some CPU @ 2GHz");
  EXPECT_EQ(processor_in("processor : 0\n"), "");
  EXPECT_NE(hardware().find(" core"), std::string::npos);
}

}  // namespace
}  // namespace murmur::study
