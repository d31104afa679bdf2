#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace murmur::openai {

/// The forms of a conversation that chat templates may need, from the usual one to the most
/// restricted. With a form that it does not support, a template fails or drops texts.
enum class Shape {
  AsItIs,
  EarlySystem,  ///< system texts after an answer are in the messages of users or tools
  Alternating,  ///< instead: no two neighbours with the same role, no empty message
  SystemFirst,  ///< both, and the other system texts in one message at the start
  NoSystem,     ///< also: the system texts are in a user message at the start
  NoTools,      ///< also: tool calls and their results are described in words
};

/// The forms to try, in this order, if a conversation does not work as it is.
inline constexpr std::array kFittingShapes{Shape::EarlySystem, Shape::Alternating,
                                           Shape::SystemFirst, Shape::NoSystem, Shape::NoTools};

/// Converts `messages`, a JSON list as in chat completions, and returns such a list. Returns
/// nothing if a message has no role or content, or if a call's arguments are not JSON.
[[nodiscard]] std::optional<std::string> messages_in_shape(std::string_view messages, Shape shape);

/// Converts the messages of a request's body; returns the body unchanged if that fails.
[[nodiscard]] std::string body_in_shape(std::string body, Shape shape);
/// Returns the next shape after `tried` that changes the messages of `body`; nothing if none does.
[[nodiscard]] std::optional<Shape> next_shape(std::string_view body, Shape tried);

}  // namespace murmur::openai
