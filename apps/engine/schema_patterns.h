#pragma once

#include <json.h>

namespace murmur {

/// Writes out the classes \d, \w and \s in each "pattern" of a JSON schema, such as [0-9] for \d,
/// and drops needless backslashes within brackets. llama.cpp's grammars know neither: it would
/// accept any string instead, without an error.
void write_out_classes(common_json& schema);

}  // namespace murmur
