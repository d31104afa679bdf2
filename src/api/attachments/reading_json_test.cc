#include "api/attachments/reading_json.h"

#include <gtest/gtest.h>

namespace murmur::openai {
namespace {

moa::ReadingReport fruitless_reading() {
  return {.way = "minions",
          .found = false,
          .citations = {{.file = "<a>.md", .line = 4, .quote = "x\n\ny"}},
          .parts = 60,
          .parts_read = 24,
          .readers = {{"desk", 24}},
          .supervisor = moa::Supervision{"attic", "large", {70, 9}, 2},
          .notes = {"page 3 has no text"}};
}

TEST(ReadingText, WithoutAnAnswerTheCitationsAreTheClosestPassages) {
  EXPECT_EQ(sources_text(fruitless_reading()),
            "\n\nClosest passages:\n[1] &lt;a>.md, line 4: \"x y\"\n"
            "Read 24 of 60 parts.\nNote: page 3 has no text");
}

TEST(ReadingText, OnlyTheNodesOwnTextIsRemovedFromAnAnswer) {
  EXPECT_EQ(without_sources("A\n\nB" + sources_text(fruitless_reading()) + "\n"), "A\n\nB");
  EXPECT_EQ(without_sources("A" + sources_text({})), "A");
  for (const std::string_view own : {"A\n\nSources:\n[1] a book", "A\n\nRead 2 of the parts.",
                                     "A\n\nRead 1 of 2 parts.\nThen rest.", ""}) {
    EXPECT_EQ(without_sources(own), own);
  }
}

TEST(ReadingJson, AClientReadsWhatTheNodeWrote) {
  const moa::ReadingReport report = fruitless_reading();
  const std::string json = murmur_json(nullptr, &report);
  EXPECT_NE(json.find(R"("page":null,"line":4,"heading":null)"), std::string::npos);
  const moa::ReadingReport read = read_reading_report(JsonReader(json, {}).root()["reading"]);
  EXPECT_EQ(sources_text(read), sources_text(report));
  EXPECT_EQ(read.supervisor.value().usage.prompt_tokens, 70U);

  const moa::ReadingProgress progress{.state = moa::ReadingProgress::State::Stopped, .at = {2, 5}};
  const moa::ReadingProgress seen =
      read_reading_progress(JsonReader(murmur_json(progress), {}).root()["reading_progress"]);
  EXPECT_EQ(seen.state, progress.state);
  EXPECT_EQ(seen.at, progress.at);
  EXPECT_FALSE(seen.left);
}

}  // namespace
}  // namespace murmur::openai
