#include "daemon/indexing/document_store.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <optional>
#include <utility>

#include "documents/pack.h"

namespace murmur::daemon {
namespace {

/// The child is a shell command. With `cat`, a packed document comes back as itself.
class DocumentStoreTest : public testing::Test {
 protected:
  using Kind = Error::Kind;

  struct Call {
    std::unique_ptr<DocumentStore::Pending> pending;
    std::optional<Result<DocumentStore::Stored>> result;

    [[nodiscard]] DocumentStore::Stored stored() const {
      return result && *result ? **result : DocumentStore::Stored{};
    }
    [[nodiscard]] bool is_refused(Kind kind, const std::string& beginning) const {
      return result && !*result && result->error().kind == kind &&
             result->error().message.starts_with(beginning);
    }
  };

  static std::string packed(std::string text) {
    return extract::pack(document::index({.text = std::move(text)}));
  }

  void open(const std::string& command, DocumentStoreConfig config = {}) {
    config.program.path = "/bin/sh";
    config.program.arguments = {"-c", command};
    config.program.series_bytes_max = 0;
    store_.emplace(io_.get_executor(), std::move(config));
  }

  Call& add(std::string bytes, std::string name = "a.txt") {
    Call& call = calls_.emplace_back();
    call.pending =
        store_->add({"anna", std::move(name), "", std::move(bytes)}, [&call](auto result) {
          call.result = std::move(result);
          call.pending.reset();
        });
    EXPECT_FALSE(call.result);
    return call;
  }

  const Call& ended(const Call& call) {
    io_.restart();
    while (!call.result && io_.run_one() > 0) {}
    return call;
  }

  static bool has_children() { return ::waitpid(-1, nullptr, WNOHANG) >= 0 || errno != ECHILD; }

  bool leaves_children() {
    io_.restart();
    io_.run();
    return has_children();
  }

  boost::asio::io_context io_;
  std::optional<DocumentStore> store_;
  std::list<Call> calls_;
};

TEST_F(DocumentStoreTest, ReadsEqualFilesOnce) {
  open("cat");
  const std::string bytes = packed("Hello." + std::string(3U << 20U, '\n'));
  const Call& first = add(bytes);
  const auto stored = ended(add(bytes, "b.txt")).stored();
  ASSERT_TRUE(stored.document);
  EXPECT_TRUE(stored.id.starts_with("doc-"));
  EXPECT_EQ(first.stored().document, stored.document);
  EXPECT_EQ(ended(add(bytes)).stored().document, stored.document);
  EXPECT_EQ(store_->find("anna", stored.id), stored.document);
  EXPECT_NE(ended(add(bytes, "a.html")).stored().id, stored.id);
  EXPECT_EQ(store_->find("anna", "doc-0"), nullptr);
  EXPECT_EQ(store_->find("ben", stored.id), nullptr);
  EXPECT_FALSE(store_->forget("ben", stored.id));
  EXPECT_TRUE(store_->forget("anna", stored.id));
  EXPECT_EQ(store_->find("anna", stored.id), nullptr);
}

TEST_F(DocumentStoreTest, TheLeastRecentlyUsedDocumentMakesRoom) {
  open("cat", {.kept_bytes_max = 2 * DocumentCache::bytes_of(document::index({.text = "One."}))});
  const std::string one = ended(add(packed("One."))).stored().id;
  const std::string two = ended(add(packed("Two."))).stored().id;
  EXPECT_TRUE(store_->find("anna", one));
  const std::string six = ended(add(packed("Six."))).stored().id;
  EXPECT_TRUE(store_->find("anna", one));
  EXPECT_FALSE(store_->find("anna", two));
  EXPECT_TRUE(store_->find("anna", six));
}

TEST_F(DocumentStoreTest, ARefusalNamesEachFile) {
  open("cat");
  const Call& first = add(extract::pack(Error{"is a scan"}), "a.pdf");
  const Call& second = add(extract::pack(Error{"is a scan"}), "");
  EXPECT_TRUE(ended(second).is_refused(Kind::Failed, "the file is a scan"));
  EXPECT_TRUE(first.is_refused(Kind::Failed, "a.pdf is a scan"));
  const Call& huge = add(std::string(DocumentStore::kFileBytesMax + 1, 'a'));
  EXPECT_TRUE(ended(huge).is_refused(Kind::TooLarge, "a.txt has more than 52 MB"));
}

TEST_F(DocumentStoreTest, TheLatestRefusalsAreRepeatedForFilesOfEarlierTurns) {
  open("exit $(($$ % 255 + 1))", {.refusals_max = 1});  // each child fails in its own way
  const auto reason = [&](const Call& call) { return ended(call).result.value().error().message; };
  const auto again = [&](std::string bytes) {
    Call& call = calls_.emplace_back();
    call.pending = store_->add({"anna", "a.txt", "", std::move(bytes), "", true},
                               [&call](auto result) { call.result = std::move(result); });
    return reason(call);
  };
  const std::string first = reason(add("x"));
  EXPECT_EQ(again("x"), first);
  const std::string second = reason(add("x"));
  EXPECT_NE(second, first);
  again("y");
  EXPECT_NE(again("x"), second);
}

TEST_F(DocumentStoreTest, SurvivesAChildThatCrashesLiesOrNeverEnds) {
  open("kill -TERM $$");
  EXPECT_TRUE(ended(add("x")).is_refused(Kind::Failed, "a.txt could not be read"));
  open("cat");
  EXPECT_TRUE(ended(add("nonsense")).is_refused(Kind::Failed, "a.txt could not be read"));
  open("cat /dev/zero");
  EXPECT_TRUE(ended(add("x")).is_refused(Kind::TooLarge, "a.txt has more text"));
  open("tail -f /dev/null", {.program = {.time_max = 0s}});
  EXPECT_TRUE(ended(add("x")).is_refused(Kind::TooLarge, "a.txt takes more than"));
  EXPECT_FALSE(leaves_children());
}

TEST_F(DocumentStoreTest, AbandoningAFileKillsItsChildAndStartsTheNext) {
  open("case $0 in h*) tail -f /dev/null;; *) cat;; esac", {.children_max = 1});
  Call& stuck = add("x", "a.html");
  const Call& next = add(packed("Next."));
  io_.poll();
  EXPECT_TRUE(has_children());
  EXPECT_FALSE(next.result);
  stuck.pending.reset();
  EXPECT_TRUE(ended(next).stored().document);
  EXPECT_FALSE(leaves_children());
  EXPECT_FALSE(stuck.result);
}

TEST_F(DocumentStoreTest, AFileIsStillReadForThoseWhoStay) {
  open("cat");
  Call& leaving = add(packed("Both."));
  const Call& staying = add(packed("Both."));
  io_.run_one();
  leaving.pending.reset();
  EXPECT_TRUE(ended(staying).stored().document);
}

TEST_F(DocumentStoreTest, WaitingIsLimitedInTimeAndBytes) {
  open("tail -f /dev/null", {.children_max = 1, .wait_max = 0s, .pending_bytes_max = 4});
  const Call& running = add("a");
  EXPECT_TRUE(ended(add("b")).is_refused(Kind::Busy, "a.txt has to wait"));
  add("a");
  EXPECT_TRUE(ended(add("ccc")).is_refused(Kind::Busy, "a.txt has to wait"));
  EXPECT_FALSE(running.result);
  store_.reset();
  EXPECT_FALSE(leaves_children());
}

}  // namespace
}  // namespace murmur::daemon
