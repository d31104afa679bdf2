#include "call.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

namespace murmur::guessing {
namespace {

using together::Channel;
using together::Kind;

/// A member takes background jobs in their order, and a second opinion shall come first.
constexpr auto kCallDelay = std::chrono::milliseconds(200);
constexpr std::size_t kLanes = 4;

/// The text that a helper has received, and not yet given to its model.
class Inbox {
 public:
  void fill(const Channel& channel, const std::function<void()>& on_text) {
    for (bool is_open = true; is_open;) {
      const auto more = parse_pieces(channel.receive(Kind::Text, 1, kTextBytesMax).value_or(""));
      on_text();
      const std::scoped_lock lock(mutex_);
      is_open = is_open_ = more && text_.size() <= kPiecesMax;
      if (more) { text_.insert(text_.end(), more->begin(), more->end()); }
      changed_.notify_all();
    }
  }

  /// Returns nothing once the call is over.
  std::optional<Pieces> take(bool waits) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return !waits || !is_open_ || !text_.empty(); });
    if (!is_open_) { return std::nullopt; }
    return std::exchange(text_, {});
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  Pieces text_;
  bool is_open_ = true;
};

}  // namespace

Call::Call(std::string place, std::string ticket)
    : running_(
          std::async(std::launch::async, &Call::run, this, std::move(place), std::move(ticket))) {}

Call::~Call() { end(); }

void Call::end() {
  const std::scoped_lock lock(mutex_);
  is_over_ = true;
  changed_.notify_all();
}

void Call::run(const std::string& place, const std::string& ticket) {
  const auto has_ended = [this] { return is_over_; };
  if (std::unique_lock lock(mutex_); changed_.wait_for(lock, kCallDelay, has_ended)) { return; }
  const Channel channel(place, ticket);
  const auto sending = std::async(std::launch::async, [&] { send_text(channel); });
  const auto receiving = std::async(std::launch::async, [&] { receive_trees(channel); });
  std::unique_lock lock(mutex_);
  changed_.wait(lock, has_ended);
  channel.hang_up();
}

void Call::send_text(const Channel& channel) {
  std::size_t sent = 0;
  for (bool is_open = channel.send(Kind::Hello, kGreeting); is_open;) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return is_over_ || sent < text_.size(); });
    if (is_over_) { return; }
    const auto more = std::span(text_).subspan(sent, std::min(text_.size() - sent, kPiecesMax));
    const std::string bytes = bytes_of(more);
    sent += more.size();
    lock.unlock();
    is_open = channel.send(Kind::Text, bytes);
  }
  end();
}

void Call::receive_trees(const Channel& channel) {
  constexpr std::size_t kTreesPerPiece = 64;  // more than any guesser has steps for
  std::size_t trees = 0;
  while (auto tree = parse_tree(channel.receive(Kind::Guesses, 1, kTreeBytesMax).value_or(""))) {
    const std::scoped_lock lock(mutex_);
    if (tree->after > text_.size() || ++trees > kTreesPerPiece * text_.size()) { break; }
    tree_ = *std::move(tree);
    changed_.notify_all();
  }
  end();
}

void Call::tell(const Pieces& more) {
  const std::scoped_lock lock(mutex_);
  text_.insert(text_.end(), more.begin(), more.end());
  changed_.notify_all();
}

Line Call::line(Duration patience) {
  std::unique_lock lock(mutex_);
  if (patience > Duration()) {
    changed_.wait_for(lock, patience, [this] { return is_over_ || tree_.after == text_.size(); });
  }
  return line_after(tree_, text_of(std::span(text_).subspan(tree_.after)));
}

bool Call::is_over() {
  const std::scoped_lock lock(mutex_);
  return is_over_;
}

bool Call::has_answered() {
  const std::scoped_lock lock(mutex_);
  return tree_.after > 0;
}

void answer_call(Guesser& guesser, const Channel& channel, const std::function<void()>& on_text) {
  Inbox inbox;
  const auto receiving = std::async(std::launch::async, [&] { inbox.fill(channel, on_text); });
  const auto listen = [&](bool waits) {
    const std::optional<Pieces> more = inbox.take(waits);
    if (more) { guesser.confirm(*more); }
    return more.has_value();
  };
  if (const std::optional<Pieces> prompt = inbox.take(true)) {
    guesser.start(*prompt);
    std::fprintf(stderr, "guessing: %zu tokens to read\n", guesser.unread());
  }
  for (bool has_work = true; listen(!has_work);) {
    has_work = guesser.step(kLanes, [&] { return listen(false); });
    const Tree tree = guesser.tree();
    if (!guesser.is_behind() && !channel.send(Kind::Guesses, bytes_of(tree))) { break; }
  }
  channel.hang_up();
}

}  // namespace murmur::guessing
