#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "answers/language/document.h"
#include "answers/prompt/generation.h"
#include "base/say.h"
#include "base/time.h"

// The documents of a request, and the news that its client gets about their reading. Parts are
// counted through all files of a request, from 1.

namespace murmur::moa {

/// A place that supports the answer. Code copied its texts from the document.
struct Citation {
  std::string file;
  std::uint32_t page = 0;  ///< from 1; 0: the file has no pages
  std::uint32_t line = 0;  ///< from 1; 0: its lines are not known
  std::string heading;     ///< the last one before the quotation; may be empty
  std::string quote;
  std::string before;  ///< the text directly before and after it, for showing the passage
  std::string after;
  bool is_unsure = false;  ///< text recognition was unsure of a word in the quotation
};

/// A line in the result of a calculation. Numbers have a point and no unit; dates are ISO 8601.
struct ResultLine {
  std::vector<std::string> cells;
};

/// The work of one node.
struct ReaderShare {
  std::string node;
  std::uint32_t parts = 0;  ///< of which it read all or some
};

/// The work of the model that led the readers. It saw only their extracts.
struct Supervision {
  std::string node;
  std::string model;
  prompt::Usage usage;
  std::uint32_t rounds = 0;
};

/// Comes once, directly before the end of an answer.
struct ReadingReport {
  /// "whole", "lookup", "read-all", "count", "table", "rewrite", "minions" or "minion"
  std::string way;
  bool found = true;  ///< false: the answer says that it was not found
  /// If nothing was found, these are the passages that came closest.
  std::vector<Citation> citations;
  std::uint32_t parts = 0;
  std::uint32_t parts_read = 0;  ///< of which a model read all or some, or which code counted
  std::uint64_t tokens = 0;      ///< estimated, of all documents
  std::uint64_t tokens_read = 0;
  std::vector<ReaderShare> readers;
  Duration reading_time{0};  ///< that the readers took for their prompts, summed
  std::string reranker;      ///< the model that ordered passages; empty: none did
  std::optional<Supervision> supervisor;
  std::vector<Sentence> notes;          ///< for the user: gaps in a file, a member left out
  Sentence opening = {};                ///< code's own words for the answer; else empty
  std::vector<ResultLine> result = {};  ///< of a calculation on a table
  std::string embedder = {};            ///< the model that searched by meaning; empty: none did
  std::string language = {};            ///< of the chat, as language_of() names it
  std::vector<ResultLine> other_result = {};  ///< of a second calculation that is just as likely
};

/// Comes whenever a node begins or ends some parts, if the client watches (TraceLevel::Stream).
struct ReadingProgress {
  enum class State { Reading, Read, Stopped };  ///< Stopped: it failed, or was not needed
  std::string node;
  State state = State::Reading;
  std::vector<std::uint32_t> at;  ///< the parts, ascending
  std::uint32_t parts = 0;
  std::uint32_t parts_read = 0;
  std::uint32_t parts_planned = 0;      ///< to read as far as is known now, those read included
  std::optional<Duration> left;         ///< until those are read; empty: not known yet
  std::vector<Citation> passages = {};  ///< the best that a search found, as their reading begins
};

using ReadingNews = std::variant<ReadingProgress, ReadingReport>;

/// The documents that a question is about, and the client's wishes for reading them. The run's
/// conversation does not contain their text.
struct Documents {
  /// At least one, each with a passage.
  std::vector<document::Named> files;
  /// The member that leads `minions` and `minion`, by name. Empty: the strongest.
  std::string supervisor = {};
  /// The things that the client's schema asks for, in words: "name, price (in euros), date". Empty:
  /// it has no schema.
  std::string fields = {};
  /// The first lines of a message that is read as a document, if they may be instructions.
  std::string opening = {};
  /// A member reads as if its context had at most this many tokens, because reading takes time.
  std::size_t context_max = SIZE_MAX;
  /// The client has not asked for any reading, so a model must word even what code has found.
  bool is_unasked = false;
};

}  // namespace murmur::moa
