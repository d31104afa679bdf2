#pragma once

#include "api/json/json_reader.h"

namespace murmur::openai {

/// Names the use of a schema. Agents offer tools with maxima that no model reaches, so those of a
/// tool may have any size.
enum class SchemaUse { Answer, Tool };

/// Reports a problem for a JSON schema that llama.cpp could only convert into a grammar at too high
/// a cost. Even a short one can be expensive: nested `$ref`s, unions of unions, repetitions, and
/// lists of types within lists of types. The engine decides whether the schema is valid. Source:
/// common/json-schema.cpp and common/json-schema-to-grammar.cpp.
void check_schema(const Field& schema, SchemaUse use);

}  // namespace murmur::openai
