#pragma once

#include <string>
#include <string_view>

// These functions examine the words of a message for a decision. They do not ask the model.

namespace murmur::calls {

[[nodiscard]] std::string folded(std::string_view text);
[[nodiscard]] bool is_in(const std::string& folded_text, std::string_view part);

/// Returns a message with an X in place of what it quotes, unless that is all of it.
[[nodiscard]] std::string without_quotations(std::string_view message);
[[nodiscard]] std::string_view first_sentence_of(std::string_view text);
[[nodiscard]] std::string_view last_sentence_of(std::string_view text);

/// Returns "one sentence", and names the message's language if two detectors agree on it. A model
/// otherwise answers in the English of the note.
[[nodiscard]] std::string one_sentence_like(std::string_view message);

/// Returns whether a command has its deed from the first sentence of a tool's description, and
/// every other word from there or from a call's arguments. Words such as "the" do not count.
[[nodiscard]] bool spells_out(std::string_view command, std::string_view description,
                              std::string_view arguments);

/// Returns whether a value may be something that the text says in another form: a text that shares
/// a word with it, or a number where it has any.
[[nodiscard]] bool may_come_from(std::string_view text, std::string_view value, bool is_number);

}  // namespace murmur::calls
