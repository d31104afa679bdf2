#include "daemon/jobs/stage.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <sstream>
#include <string>

#include "batches/jobs/batch_work.h"
#include "batches/jobs/store.h"
#include "platform/files.h"

namespace murmur::daemon {
namespace {

/// A batch whose validation and finalization take several steps each. Every tenth line is bad.
class StagedBatch {
 public:
  static constexpr int kLines = 60;
  /// Gets the number of a step that has run, and says what happens before its commit.
  enum class Mishap { None, Fault, Crash };
  using Mishaps = std::function<Mishap(int step)>;

  StagedBatch() {
    std::string text;
    for (int i = 0; i < kLines; ++i) {
      text += R"({"custom_id":"r)" + std::to_string(i) + R"(","method":")" +
              (i % 10 == 9 ? "GET" : "POST") + R"(","url":"/v1/embeddings","body":{"input":")" +
              std::string(20'000, 'x') + "\"}}\n";
    }
    change([&](jobs::Database& database) {
      jobs::append_content(database, "in", text);
      jobs::add_file(database, {"in", "", "in", "batch", std::ssize(text), 1, 100});
      jobs::add_batch(database, {.id = "b", .endpoint = "/v1/embeddings", .input_file_id = "in"});
    });
  }

  void change(const std::function<void(jobs::Database&)>& work) {
    EXPECT_FALSE(disk_.value().perform(jobs::Access::Add, work));
  }
  jobs::BatchRecord record() {
    jobs::BatchRecord found;
    change([&](jobs::Database& it) { found = jobs::find_batch(it, "", "b", 1).value(); });
    return found;
  }

  void finish(std::shared_ptr<Stage> (*make)(const jobs::BatchRecord&), const Mishaps& mishaps) {
    std::shared_ptr<Stage> stage = make(record());
    for (bool is_complete = false; !is_complete && steps_ < 1000;) {
      const Mishap mishap = mishaps(steps_++);
      const auto fault = disk_.value().perform(jobs::Access::Continue, [&](jobs::Database& it) {
        is_complete = stage->step(it, 1);
        if (mishap != Mishap::None) { it.fail(jobs::fault_of(jobs::Fault::Kind::Full, "")); }
      });
      is_complete = is_complete && !fault;
      stage->settle(fault);
      if (mishap != Mishap::Crash) { continue; }
      disk_.emplace(config_);
      stage = make(record());
    }
  }

  /// Answers the first 40 lines, and lets the others expire.
  void run(const Mishaps& mishaps) {
    finish(make_validation, mishaps);
    change([](jobs::Database& database) {
      for (int i = 0; i < 40; ++i) {
        jobs::add_result(database, "b", i, {true, std::to_string(i) + std::string(20'000, ' ')});
      }
      jobs::begin_finalizing(database, "b", jobs::BatchStatus::Expired, "", 1);
    });
    finish(make_finalization, mishaps);
  }

  std::string content(const std::string& id) {
    std::string text;
    change([&](jobs::Database& it) { text = jobs::read_content(it, id, 0, 1 << 30); });
    return text;
  }
  [[nodiscard]] std::string contents() const { return config_.folder + "/contents"; }
  [[nodiscard]] std::ptrdiff_t files() const {
    return std::distance(std::filesystem::directory_iterator(contents()), {});
  }
  [[nodiscard]] int steps() const { return steps_; }

 private:
  ScratchFolder scratch_ = ScratchFolder::make().value();
  jobs::StoreConfig config_{.folder = scratch_.path() + "/jobs"};
  std::optional<jobs::Disk> disk_{std::in_place, config_};
  int steps_ = 0;
};

StagedBatch::Mishap no_mishap(int /*step*/) { return StagedBatch::Mishap::None; }

TEST(Stages, AFaultOrACrashAtAnyStepChangesNoResult) {
  using enum StagedBatch::Mishap;
  StagedBatch calm;
  calm.run(no_mishap);
  const jobs::BatchRecord expected = calm.record();
  EXPECT_EQ(expected.status, jobs::BatchStatus::Expired);
  EXPECT_EQ(expected.total, 60);
  EXPECT_EQ(expected.completed, 36);
  EXPECT_EQ(expected.failed, 24);
  const std::string output = calm.content(expected.output_file_id);
  const std::string errors = calm.content(expected.error_file_id);
  std::istringstream numbers(output);
  for (int i = 0, number = -1; i < 40; i += i % 10 == 8 ? 2 : 1) {
    numbers >> number;
    EXPECT_EQ(number, i);
  }
  EXPECT_EQ(std::ranges::count(errors, '\n'), 24);
  ASSERT_GE(calm.steps(), 7);

  for (int at = 0; at < 2 * calm.steps(); ++at) {
    SCOPED_TRACE(at);
    StagedBatch batch;
    const StagedBatch::Mishap mishap = at % 2 == 0 ? Fault : Crash;
    batch.run([=](int step) { return step == at / 2 ? mishap : None; });
    const jobs::BatchRecord record = batch.record();
    EXPECT_EQ(record.failed, expected.failed);
    EXPECT_EQ(record.problems.size(), 6);
    EXPECT_TRUE(batch.content(record.output_file_id) == output);
    EXPECT_EQ(batch.content(record.error_file_id), errors);
    EXPECT_EQ(batch.files(), 3);
  }
}

TEST(Stages, ABatchThatIsCancelledDuringValidationEndsWithoutLines) {
  StagedBatch batch;
  batch.finish(make_validation, [&](int step) {
    if (step == 1) {
      batch.change([](jobs::Database& it) { jobs::cancel_batch(it, "", "b", 1); });
    }
    return StagedBatch::Mishap::None;
  });
  EXPECT_EQ(batch.record().status, jobs::BatchStatus::Cancelled);
  EXPECT_EQ(batch.record().total, 0);
}

TEST(Stages, AnInputThatWasDeletedIsValidatedButOneThatIsDamagedFails) {
  StagedBatch deleted;
  deleted.change([](jobs::Database& it) { jobs::delete_file(it, "", "in", 1); });
  deleted.finish(make_validation, no_mishap);
  EXPECT_EQ(deleted.record().total, 60);
  EXPECT_EQ(deleted.files(), 0);

  StagedBatch damaged;
  std::filesystem::resize_file(damaged.contents() + "/in", 100'000);
  damaged.finish(make_validation, no_mishap);
  EXPECT_EQ(damaged.record().status, jobs::BatchStatus::Failed);
  EXPECT_EQ(damaged.record().problems.at(0).code, "file_damaged");
}

}  // namespace
}  // namespace murmur::daemon
