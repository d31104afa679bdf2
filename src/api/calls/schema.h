#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

// Rewrites JSON Schema, which has many ways to say one thing, for readers that know only one.

namespace murmur::calls {

/// The depth beyond which this library leaves a schema or a value as it is.
inline constexpr std::size_t kDepthMax = 128;

/// Returns the same schema in its plain form: each part is an object, and each reference is
/// "#/$defs/NAME", with `prefix` before a number as its NAME. A reference without a target takes
/// any value. An object that lists no properties takes any.
[[nodiscard]] boost::json::object plain_schema(const boost::json::value& schema,
                                               std::string_view prefix = {});

/// Returns the target of a plain schema's reference, or null if `part` has none.
[[nodiscard]] const boost::json::object* target_of(const boost::json::object& part,
                                                   const boost::json::object& root);

/// Calls `change` with each part of a plain schema, the outer ones first.
void change_parts(boost::json::object& schema,
                  const std::function<void(boost::json::object&)>& change);

/// Returns a plain schema whose patterns llama.cpp's grammars understand, as far as possible.
/// Schemas of one grammar need different prefixes. Requires valid JSON.
[[nodiscard]] std::string schema_for_grammar(std::string_view schema, std::string_view prefix = {});

/// Gives the arguments of a call their schema's types, where a model has put quotes around a
/// number, a list or the like, or has left them off a text. Returns all else byte for byte.
[[nodiscard]] std::string with_schema_types(std::string arguments, std::string_view schema);

/// Returns a line "- NAME: DESCRIPTION" for each part of a schema that has a description.
[[nodiscard]] std::string descriptions_in(std::string_view schema);

}  // namespace murmur::calls
