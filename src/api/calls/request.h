#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "api/json/json_reader.h"
#include "api/json/json_writer.h"

// Reads a chat completion's tools and schemas. Each function requires a JSON object.

namespace murmur::calls {

using openai::Field;
using openai::JsonReader;
using openai::JsonWriter;
using openai::MemberEdit;

inline constexpr JsonReader::Limits kCallLimits{.depth = 128, .values = 2'000'000};

struct Call {
  std::string id;  ///< empty in all pieces of a streamed call but the first, like the name
  std::string name;
  std::string arguments;  ///< JSON, once the call is complete
};
/// Returns the call as an entry of `tool_calls` in a chunk.
[[nodiscard]] std::string to_json(const Call& call, std::size_t index);
/// Returns a chunk with its only choice and that one's delta changed.
[[nodiscard]] std::string with_delta(std::string_view chunk, const Field& choice,
                                     const MemberEdit& delta, MemberEdit of_choice = {});

[[nodiscard]] std::string_view name_of(const Field& tool);
[[nodiscard]] std::string_view description_of(const Field& tool);
[[nodiscard]] Field parameters_of(const Field& tool);
/// Returns whether the model decides about calls, so that it must see the tools.
[[nodiscard]] bool offers_tools(const Field& request);
/// Returns the tools that `tool_choice` lets the model call: none, the named one, those of
/// "allowed_tools", or all.
[[nodiscard]] std::vector<Field> allowed_tools(const Field& request);
/// Returns the same if `tool_choice` demands a call, and otherwise none. Reports a problem if the
/// request has no such tool.
[[nodiscard]] std::vector<Field> demanded_tools(const Field& request);
/// Returns the schema of the answer, in any of the forms that llama-server takes; it may be
/// missing.
[[nodiscard]] Field answer_schema(const Field& request);
/// Returns the calls whose results end the conversation; none after a message of the user.
[[nodiscard]] std::vector<Call> last_calls(const Field& request);

/// Returns the request as a model should read it. Results stand in the order of their calls, since
/// few templates show ids. Earlier calls have letters in place of escapes. The last question
/// explains the fields of the answer's schema.
[[nodiscard]] std::string readable(std::string request);

/// Keeps lists as hashes of their owner and items, by a hash of the sorted list.
using ToolOrders = std::map<std::uint64_t, std::vector<std::uint64_t>>;
/// Returns the request with its tools, and the values of their enums, in the order in which they
/// first came. So a client that shuffles them keeps its cache. Models choose worse among tools that
/// are sorted by name.
[[nodiscard]] std::string in_first_order(std::string request, std::uint64_t owner,
                                         ToolOrders& known);
/// Returns the request with a note of the user's at its end, so that all before it stays in the
/// cache. An answer that is to be continued gets none.
[[nodiscard]] std::string with_note(std::string_view request, std::string_view note);

}  // namespace murmur::calls
