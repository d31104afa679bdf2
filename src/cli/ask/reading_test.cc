#include <gtest/gtest.h>

#include "cli/ask/reading_view.h"
#include "cli/terminal/layout.h"

namespace murmur::cli {
namespace {

using PartState = moa::ReadingProgress::State;
using std::chrono::seconds;

TEST(ReadingBoard, ShowsEachNodesPartsAndCountsDownTheTimeLeft) {
  ReadingBoard board;
  board.note({"a", PartState::Reading, {1, 2, 3, 7}, 60, 0, 8, {}}, seconds(0));
  board.note({"b", PartState::Reading, {4}, 60, 0, 8, {}}, seconds(0));
  board.note({"b", PartState::Read, {4}, 60, 1, 8, seconds(20)}, seconds(5));
  const std::vector<std::string> lines = board.lines(80, 24, seconds(8));
  ASSERT_EQ(lines.size(), 3);
  EXPECT_TRUE(lines[0].ends_with("read 1 of 8 parts (60 in all), about 17 s left")) << lines[0];
  EXPECT_EQ(lines[1], "  a reads parts 1-3, 7");
  EXPECT_EQ(lines[2], "  b has read 1");
  EXPECT_EQ(board.lines(10, 3, seconds(8)).size(), 2);
  EXPECT_LT(display_width(board.lines(10, 3, seconds(8))[0]), 10);
}

TEST(ReadingBoard, ShowsTheLatestPassagesAndThePromptsProgress) {
  ReadingBoard board;
  moa::ReadingProgress progress{"a", PartState::Reading, {4}, 60, 0, 1, seconds(20)};
  for (const char* quote : {"Replaced.", "It\nends\x1b."}) {
    progress.passages = {{.file = "a.pdf", .page = 4, .quote = quote}};
    board.note(progress, seconds(0));
  }
  progress.passages.clear();
  board.note(progress, seconds(0));
  board.note_writer({.layer = 0, .node = "a", .state = "pending", .prefill = {{100, 400}}});
  const std::vector<std::string> lines = board.lines(80, 24, seconds(5));
  ASSERT_EQ(lines.size(), 6);
  EXPECT_TRUE(lines[0].ends_with("reading 1 part (60 in all), about 15 s left")) << lines[0];
  EXPECT_EQ(lines[2], "  a reads the prompt: 100 of 400 tokens");
  EXPECT_EQ(lines[4], "  a.pdf, page 4");
  EXPECT_EQ(lines[5], "    \"It ends .\"");
}

TEST(QuestionAhead, IsOnlyForShortTextsAndPlansOfOneCall) {
  const AttachedFile file{.name = "a.txt", .id = "doc-1", .tokens = 2000};
  const std::optional<Question> ahead = question_ahead({.system = "Be brief.", .files = {file}});
  ASSERT_TRUE(ahead);
  EXPECT_EQ(ahead->system, "Be brief.");
  EXPECT_EQ(ahead->prompt, "…");
  EXPECT_EQ(ahead->max_tokens, 1U);
  EXPECT_EQ(ahead->plan, "local");
  EXPECT_FALSE(question_ahead({.files = {file, file}}));
  EXPECT_FALSE(question_ahead({.plan = "read-all", .files = {file}}));
  EXPECT_FALSE(question_ahead({.files = {file}, .supervisor = "desk"}));
  EXPECT_FALSE(question_ahead({.files = {{.name = "a.png", .id = "doc-2"}}}));
  EXPECT_FALSE(question_ahead({.files = {{.path = "library:home", .id = "library-1"}}}));
}

TEST(ReadingText, IsEmptyIfNothingWasRead) { EXPECT_EQ(reading_text({.parts = 60}, 80), ""); }

TEST(ReadingText, HasSourcesReadersAndNotesWithoutControlCharacters) {
  const Result<AnswerEvent> event = parse_answer_event(R"({"murmur":{"reading":{
    "way":"lookup","found":true,"parts":60,"parts_read":3,"reranker":null,"supervisor":null,
    "readers":[{"node":"a","parts":2},{"node":"b","parts":1}],"notes":["Page 3\u001b is a scan."],
    "citations":[{"file":"a.pdf","page":4,"line":null,"heading":"Term","quote":"It\nends\u001b."},
                 {"file":"b.md","page":null,"line":9,"heading":null,"quote":"Yes."}]}}})");
  ASSERT_TRUE(event && event->reading);
  moa::ReadingReport miss = event->reading->report;
  EXPECT_FALSE(misses_reranker(miss));
  miss.found = false;
  EXPECT_TRUE(misses_reranker(miss));
  EXPECT_EQ(reading_text(event->reading->report, 80),
            "Sources:\n"
            "  a.pdf, page 4\n"
            "    \"It ends .\"\n"
            "  b.md, line 9\n"
            "    \"Yes.\"\n"
            "Read 3 of 60 parts: a 2, b 1.\n"
            "Note: Page 3 is a scan.\n");
}

}  // namespace
}  // namespace murmur::cli
