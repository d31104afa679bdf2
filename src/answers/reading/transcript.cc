#include "answers/reading/transcript.h"

#include <algorithm>
#include <map>
#include <string>

#include "answers/language/language.h"
#include "answers/reading/prompts.h"
#include "base/hash.h"
#include "base/text.h"

namespace murmur::moa {
namespace {

/// A page that was cut out of a file numbers its passages anew, so it has another key.
std::uint64_t key_of_file(const document::Named& file) {
  TraceHash hash;
  hash.add(file.document->hash);
  hash.add(file.name + file.place.text());
  hash.add(file.document->passages.size());
  return hash.value();
}

}  // namespace

Transcript::Transcript(Inquiry& inquiry, const ReadingMemory& memory)
    : inquiry_(&inquiry),
      turns_(inquiry.turn_keys().size()) {
  const document::Collection& collection = inquiry.collection();
  std::map<std::uint64_t, document::Range> files;
  for (std::size_t i = 0; i < collection.files().size(); ++i) {
    files.emplace(key_of_file(collection.files()[i]), collection.passages_of_file(i));
  }
  for (std::size_t turn = 0; turn + 1 < turns_.size(); ++turn) {
    const auto last = memory.last_read(inquiry.turn_keys()[turn]);
    if (!last) { continue; }
    turns_[turn].asks_fact = last->shown.asks_fact;
    for (const auto& stretches : last->shown.blocks) {
      Block block;
      for (const ShownTexts::Stretch it : stretches) {
        const auto file = files.find(it.file);
        if (file == files.end() || file->second.first + it.end > file->second.end) { continue; }
        block.push_back({file->second.first + it.first, file->second.first + it.end});
      }
      if (!block.empty()) { turns_[turn].blocks.push_back(std::move(block)); }
    }
  }
  if (tokens() > inquiry.room()) { clear(); }
}

void Transcript::clear() {
  for (Turn& turn : turns_) { turn.blocks.clear(); }
}

bool Transcript::is_whole_file(const Block& block) const {
  const document::Collection& collection = inquiry_->collection();
  return block == Block{collection.passages_of_file(collection.file_of(block.front().first))};
}

void Transcript::show_all() {
  const document::Collection& collection = inquiry_->collection();
  std::set<Block> shown;
  for (Turn& turn : turns_) {
    std::erase_if(turn.blocks,
                  [&](const Block& it) { return !is_whole_file(it) || !shown.insert(it).second; });
  }
  unread_.clear();
  shows_all_ = true;
  for (std::size_t i = 0; i < collection.files().size(); ++i) {
    const Block file{collection.passages_of_file(i)};
    if (shown.contains(file)) { continue; }
    (collection.files()[i].is_new ? turns_.back() : turns_.front()).blocks.push_back(file);
    unread_.push_back(file.front());
  }
}

void Transcript::show(const std::vector<std::uint32_t>& passages) {
  std::vector<std::uint32_t> added = passages;
  std::erase_if(added, [shown = this->passages()](auto it) { return shown.contains(it); });
  std::uint64_t needed = tokens();
  for (const std::uint32_t it : added) { needed += inquiry_->collection().at(it).tokens; }
  if (needed > inquiry_->room()) {
    clear();
    added = passages;
  }
  unread_ = as_ranges(inquiry_->collection(), std::move(added));
  if (!unread_.empty()) { turns_.back().blocks.push_back(unread_); }
}

std::set<std::uint32_t> Transcript::passages() const {
  std::set<std::uint32_t> all;
  for (const Turn& turn : turns_) {
    for (const Block& block : turn.blocks) {
      for (const document::Range range : block) {
        for (std::uint32_t i = range.first; i < range.end; ++i) { all.insert(i); }
      }
    }
  }
  return all;
}

std::vector<document::Range> Transcript::ranges() const {
  const std::set<std::uint32_t> all = passages();
  return as_ranges(inquiry_->collection(), {all.begin(), all.end()});
}

std::uint64_t Transcript::tokens() const {
  std::uint64_t sum = 0;
  for (const document::Range range : ranges()) { sum += inquiry_->collection().tokens_of(range); }
  return sum;
}

prompt::Conversation Transcript::conversation(std::string_view ask) const {
  const document::Collection& collection = inquiry_->collection();
  prompt::Conversation messages = inquiry_->conversation("", inquiry_->question());
  if (!ask.empty()) { messages.resize(messages.size() - inquiry_->later().size()); }
  constexpr std::size_t kSampleBytes = 1000;
  const auto& files = collection.files();
  const std::string_view language = document::language_of(
      files.empty() ? "" : utf8_prefix(files.front().document->source.text, kSampleBytes));
  auto turn = turns_.begin();
  for (prompt::Message& message : messages) {
    if (message.role != prompt::Role::User) { continue; }
    std::string text;
    for (const Block& block : turn->blocks) {
      text += is_whole_file(block) ? whole_file(collection, collection.file_of(block[0].first))
                                   : as_data(excerpt_of(collection, block));
    }
    if (turn->asks_fact) {
      message.content = shows_all_ ? question_about_whole(message.content, language, !text.empty())
                                   : final_question(message.content, language);
    }
    if (++turn == turns_.end()) {
      message.content = ask.empty() ? inquiry_->rules() + message.content : std::string(ask);
    }
    message.content.insert(0, text);
  }
  return messages;
}

void Transcript::remember(ReadingMemory& memory) const {
  const document::Collection& collection = inquiry_->collection();
  for (std::size_t turn = 0; turn < turns_.size(); ++turn) {
    ShownTexts shown{.asks_fact = turns_[turn].asks_fact};
    for (const Block& block : turns_[turn].blocks) {
      auto& stretches = shown.blocks.emplace_back();
      for (const document::Range range : block) {
        const std::size_t file = collection.file_of(range.first);
        const std::uint32_t first = collection.passages_of_file(file).first;
        stretches.push_back(
            {key_of_file(collection.files()[file]), range.first - first, range.end - first});
      }
    }
    memory.read(inquiry_->turn_keys()[turn], inquiry_->leader().node, std::move(shown));
  }
  memory.read(inquiry_->chat_key(), inquiry_->leader().node);
}

}  // namespace murmur::moa
