#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "answers/prompt/generation.h"

namespace murmur::openai {

/// Disarms the images, links and raw HTML in a stream of Markdown (CommonMark with GitHub's
/// tables). A document can make a model write them, and a client that shows an image sends its URL
/// away.
///
/// A space takes the effect from each: `! [a] (url)`, `[a] : url`, `< img>`. Code spans and fenced
/// code pass unchanged. So that every renderer sees code in the same places, a fence loses its
/// indentation, and backticks are escaped if their line does not close them, or if a URL, a label
/// or a table's cell may take one of a pair. The output does not depend on how the text is cut into
/// pieces.
class MarkupFilter {
 public:
  /// Returns the text that can go out now. Holds back a few kB at most.
  [[nodiscard]] std::string add(std::string_view piece);
  /// Returns the rest, and closes a fence that is still open.
  [[nodiscard]] std::string finish();

 private:
  std::string release(bool is_end);
  // These write the start of `line`, and return how many bytes they used: 0 if they need more of
  // it. `is_whole`: no more of it can be seen.
  std::size_t pass_fence(std::string_view line, bool is_whole);
  std::size_t pass_span(std::string_view line, bool is_whole);
  void pass_text(char byte);
  void follow_word(char byte);

  std::string held_;
  std::string out_;
  std::string fence_;  // the marks that opened it; empty: outside
  bool at_line_start_ = true;
  char previous_ = '\n';
  bool is_escaped_ = false;       // a backslash escapes the next character
  bool is_after_escape_ = false;  // one escaped the previous character
  bool line_has_words_ = false;   // so no definition of a link can begin in it
  bool may_define_ = false;       // the open bracket may begin such a definition
  std::string word_end_;          // the last bytes of the current word, in lower case
  bool may_be_address_ = false;   // a renderer may read the rest of this word as a link
};

/// Returns a text as one line in which no Markdown or HTML takes effect.
[[nodiscard]] std::string escaped_markup(std::string_view text);

/// The form of an answer about documents.
struct ReadingForm {
  prompt::AnswerFormPtr form;  ///< null: any text will do
  bool withholds_tools = false;
  std::string fields = {};  ///< as in moa::Documents
};

/// Takes the tools out of a client's form, which may be null, so that no instruction in a document
/// can call one. They stay if the client demands a call: that is extraction into a schema.
[[nodiscard]] ReadingForm reading_form(const prompt::AnswerFormPtr& form);

/// Returns "n" or "logprobs" if that field makes free text pass as the engine's own events, whose
/// markup cannot be disarmed. Otherwise empty.
[[nodiscard]] std::string_view field_against_filter(const prompt::AnswerFormPtr& form);

}  // namespace murmur::openai
