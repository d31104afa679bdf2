#include "api/json/member_edit.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "base/assert.h"

namespace murmur::openai {
namespace {

/// Returns the position after the closing quote of the string that starts at `at`.
std::size_t end_of_string(std::string_view json, std::size_t at) {
  for (++at; json[at] != '"'; ++at) {
    if (json[at] == '\\') { ++at; }
  }
  return at + 1;
}

/// Returns the position of the comma or bracket after the member that starts at `at`.
std::size_t end_of_member(std::string_view json, std::size_t at) {
  std::size_t depth = 0;
  while (true) {
    switch (json[at]) {
      case '"': at = end_of_string(json, at); continue;
      case '{':
      case '[': ++depth; break;
      case ',':
        if (depth == 0) { return at; }
        break;
      case '}':
      case ']':
        if (depth == 0) { return at; }
        --depth;
        break;
      default: break;
    }
    ++at;
  }
}

/// Returns whether `quoted`, a name with its quotes and escapes, is one of `names`.
bool is_one_of(std::string_view quoted, const std::vector<std::string_view>& names) {
  const auto is_one = [&](std::string_view name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  if (quoted.find('\\') == quoted.npos) { return is_one(quoted.substr(1, quoted.size() - 2)); }
  return is_one(boost::json::parse(quoted).get_string());
}

}  // namespace

MemberEdit& MemberEdit::set(std::string_view name, std::string_view value) {
  if (json_.size() > 1) { json_ += ','; }
  json_.append("\"").append(name).append("\":").append(value);
  return remove(name);
}

MemberEdit& MemberEdit::remove(std::string_view name) {
  names_.push_back(name);
  return *this;
}

std::string MemberEdit::apply(std::string_view object) const {
  constexpr std::string_view kSpace = " \t\r\n";
  std::string out = json_;
  out.reserve(object.size() + out.size() + 1);
  std::size_t at = object.find('{');
  MURMUR_ASSERT(at != object.npos);
  do {
    const std::size_t start = object.find_first_not_of(kSpace, at + 1);
    at = end_of_member(object, start);
    if (start == at) { break; }  // "{}"
    const std::string_view member = object.substr(start, at - start);
    if (is_one_of(member.substr(0, end_of_string(member, 0)), names_)) { continue; }
    if (out.size() > 1) { out += ','; }
    out += member;
  } while (object[at] == ',');
  out += '}';
  return out;
}

}  // namespace murmur::openai
