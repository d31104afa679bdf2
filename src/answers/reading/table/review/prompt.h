#pragma once

#include <string>
#include <string_view>

#include "answers/prompt/generation.h"
#include "answers/reading/table/review/question.h"

// How a model is asked for a query.

namespace murmur::table {

/// Small models lose their way in these longer queries, unless a grammar leads them.
enum class Shape { Any, Share, Difference, Choice, Neighbour };

/// Returns the words for a model. Their beginning is the same for all sheets. The writer of a
/// second query gets other words, or an equal model would only repeat the first.
[[nodiscard]] prompt::Conversation conversation_for(const Question& question, bool is_second,
                                                    std::string_view advice);

/// Returns the grammar of queries, in llama.cpp's notation. It always allows NONE, and the
/// beginnings of other calculations, which parse_query() refuses: a model that was forced away from
/// the one that it wants would give a wrong number.
[[nodiscard]] std::string grammar_for(const Question& question, bool is_second, Shape shape);

/// Describes a column to a model, with all of its texts if it has at most so many.
[[nodiscard]] std::string column_line(const Column& column, std::size_t texts_max);

}  // namespace murmur::table
