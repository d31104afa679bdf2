#include "daemon/indexing/recognition.h"

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "base/mime.h"
#include "base/text.h"

namespace murmur::daemon {
namespace {

/// A device gets no more pages after so many failures in a row.
constexpr unsigned kScanFailuresMax = 3;

class Recognition final : public http::DocumentService::Pending {
 public:
  using Done = std::function<void(Result<document::Document>)>;

  Recognition(boost::asio::any_io_executor executor, Chores& chores, document::DocumentPtr document,
              http::DocumentService::OnPage on_page, Done done)
      : executor_(std::move(executor)),
        chores_(chores),
        document_(std::move(document)),
        scanned_(*document_->scanned),
        on_page_(std::move(on_page)),
        done_(std::move(done)) {}

  void begin(bool may_share) {
    chores_.find_workers(may_share, true,
                         [this, alive = std::weak_ptr(alive_)](const std::vector<Worker>& workers) {
                           if (alive.expired()) { return; }
                           for (const Worker& worker : workers) {
                             if (worker.pages > 0) { devices_.push_back({worker}); }
                             lanes_ += worker.pages;
                           }
                           go_on();
                         });
  }

 private:
  struct Device {
    Worker worker;
    std::uint32_t busy = 0;
    unsigned failures = 0;
  };
  struct Page {
    std::uint32_t number = 0;
    std::shared_ptr<const std::string> picture;
    std::set<const Device*> tried = {};
    bool is_open = false;
    Sentence trouble = {};  ///< of the last attempt
  };

  [[nodiscard]] static bool may_take(const Device& device, const Page& page) {
    return device.failures < kScanFailuresMax && !page.tried.contains(&device);
  }

  void go_on() {
    std::erase_if(pages_, [this](const Page& page) {
      const bool is_over = !page.is_open && std::ranges::none_of(devices_, [&](const Device& it) {
        return may_take(it, page);
      });
      if (is_over) { note_trouble(page.number, page.trouble); }
      return is_over;
    });
    for (Device& device : devices_) {
      for (Page& page : pages_) {
        if (!page.is_open && device.busy < device.worker.pages && may_take(device, page)) {
          start(device, page);
        }
      }
    }
    const bool has_device = std::ranges::any_of(
        devices_, [](const Device& it) { return it.failures < kScanFailuresMax; });
    // A second attempt begins with the one page that shows whether anything has changed.
    const bool is_testing = scanned_.was_tried && next_ == 1 && (!pages_.empty() || troubled_ != 0);
    const bool has_more = has_device && next_ < scanned_.pages.size() && !is_testing;
    if (child_) { return; }
    if (has_more && pages_.size() < 2 * lanes_) { return make_picture(scanned_.pages[next_++]); }
    if (pages_.empty()) { finish(); }
  }

  void make_picture(std::uint32_t number) {
    if (extract::is_scannable(*scanned_.bytes)) {
      pages_.push_back({number, scanned_.bytes});
      return go_on();
    }
    const std::string hint = extract::to_word(
        {.format = extract::Hint::Format::Picture, .charset = std::to_string(number)});
    child_ = Extraction::of_bytes(
        executor_, {}, hint, scanned_.bytes, [this, number](Result<std::string> picture) {
          child_.reset();
          if (picture) {
            pages_.push_back({number, std::make_shared<const std::string>(*std::move(picture))});
          } else {
            note_trouble(number, picture.error().message);
          }
          go_on();
        });
  }

  void start(Device& device, Page& page) {
    ++device.busy;
    page.is_open = true;
    page.tried.insert(&device);
    tell(device, page.number, moa::ReadingProgress::State::Reading);
    chores_.run(
        device.worker, {Chore::Kind::Words, language_, page.picture},
        [this, alive = std::weak_ptr(alive_), &device, &page](const Result<std::string>& reply) {
          if (!alive.expired()) { take(device, page, reply); }
        });
  }

  void take(Device& device, Page& page, const Result<std::string>& reply) {
    --device.busy;
    page.is_open = false;
    const std::uint32_t number = page.number;
    device.failures = reply ? 0 : device.failures + 1;
    if (reply) {
      std::string_view table = *reply;
      std::string_view head = take_before(table, "\n").substr(0, 64);
      const std::string used(take_before(head, " "));
      tables_[number] = table;
      makers_[number] = device.worker.name;
      page.trouble = extract::lacking_language(printable(head));
      language_ = head.empty() ? used : std::string(head);
      if (head.empty()) {
        pages_.remove_if([number](const Page& it) { return it.number == number; });
      }
    } else if (!tables_.contains(number)) {
      const Sentence& cause = reply.error().message;
      page.trouble =
          device.worker.member ? say("not_recognised", device.worker.name + ": " + cause) : cause;
    }
    tell(device, number, moa::ReadingProgress::State::Stopped);
    go_on();
  }

  /// Pages are no parts, so none counts as read by a device.
  void tell(const Device& device, std::uint32_t page, moa::ReadingProgress::State state) const {
    const auto count = static_cast<std::uint32_t>(scanned_.pages.size());
    if (on_page_) {
      on_page_({device.worker.name,
                state,
                {page},
                std::max(count, std::ranges::max(scanned_.pages)),
                static_cast<std::uint32_t>(tables_.size()),
                count,
                std::nullopt});
    }
  }

  void note_trouble(std::uint32_t page, const Sentence& trouble) {
    if (troubled_ == 0) { troubled_ = page; }
    if (!trouble.empty() && (trouble_.empty() || troubled_ == page)) { trouble_ = trouble; }
  }

  void finish() {
    if (devices_.empty()) { note_trouble(scanned_.pages.front(), say("tesseract_missing")); }
    if (scanned_.was_tried && troubled_ == scanned_.pages.front()) { return end(*document_); }
    if (tables_.empty()) {
      if (document_->source.text == extract::kOnlyScans) { return end(Error{trouble_}); }
      return end(with_notes(*document_));
    }
    const auto input =
        std::make_shared<const std::string>(extract::with_words(tables_, *scanned_.bytes));
    const std::string hint = extract::to_word({.format = extract::Hint::Format::Recognised});
    child_ = Extraction::of_document(
        executor_, {}, hint, input, [this](Result<document::Document> document) {
          if (!document) { return end(trouble_.empty() ? document.error() : Error{trouble_}); }
          end(with_notes(*std::move(document)));
        });
  }

  [[nodiscard]] document::Document with_notes(document::Document document) const {
    std::map<std::string, std::size_t> counts;
    for (const auto& [page, name] : makers_) { ++counts[name]; }
    std::vector<Sentence> shares;
    shares.reserve(counts.size());
    for (const auto& [name, count] : counts) {
      shares.emplace_back(name + " " + std::to_string(count));
    }
    std::vector<Sentence>& gaps = document.source.gaps;
    if (!shares.empty()) { gaps.insert(gaps.begin(), say("text_recognised", shares)); }
    document.scanned = nullptr;
    if (troubled_ == 0) { return document; }
    const std::size_t missing = scanned_.pages.size() - tables_.size();
    gaps.push_back(missing > 0 ? say("pages_not_recognised", missing, trouble_) : trouble_);
    document::Scanned again{scanned_.bytes, scanned_.pages, true};
    std::stable_partition(again.pages.begin(), again.pages.end(),
                          [this](std::uint32_t page) { return page == troubled_; });
    document.scanned = std::make_shared<const document::Scanned>(std::move(again));
    return document;
  }

  void end(Result<document::Document> outcome) {
    std::exchange(done_, nullptr)(std::move(outcome));
  }

  boost::asio::any_io_executor executor_;
  Chores& chores_;
  document::DocumentPtr document_;
  const document::Scanned& scanned_;
  http::DocumentService::OnPage on_page_;
  Done done_;
  std::vector<Device> devices_;  // the weakest first
  std::size_t lanes_ = 0;        // pages that all of them take at once
  std::size_t next_ = 0;         // of scanned_.pages
  std::list<Page> pages_;        // that have a picture, and no final words
  std::unique_ptr<Extraction> child_;
  std::string language_;  // of the last page
  std::map<std::uint32_t, std::string> tables_;
  std::map<std::uint32_t, std::string> makers_;
  std::uint32_t troubled_ = 0;  // the first page that went wrong
  Sentence trouble_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace

std::unique_ptr<http::DocumentService::Pending> start_recognition(
    const boost::asio::any_io_executor& executor, Chores& chores, document::DocumentPtr document,
    bool may_share, http::DocumentService::OnPage on_page,
    std::function<void(Result<document::Document>)> done) {
  auto recognition = std::make_unique<Recognition>(executor, chores, std::move(document),
                                                   std::move(on_page), std::move(done));
  recognition->begin(may_share);
  return recognition;
}

}  // namespace murmur::daemon
